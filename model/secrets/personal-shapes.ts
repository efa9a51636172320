import creditCard from 'validator/lib/isCreditCard.js';
import iban from 'validator/lib/isIBAN.js';
import identityCard from 'validator/lib/isIdentityCard.js';
import luhnNumber from 'validator/lib/isLuhnNumber.js';

/*
 * Personal data that has no key, and is known by its checksum or by a format that nothing else has. Every repetition is
 * bounded or anchored at the start of a word, so the time is linear.
 */

interface Shape {
  readonly find: RegExp;
  /** The part of a match that is personal, from its start. The default is all of it. */
  readonly part?: (found: string) => string | undefined;
}

/** Not inside a longer id or number, nor under a key that names a measure or a position. */
const number = (source: string) =>
  new RegExp(String.raw`(?:(?<![\w+]|[\dA-Fa-f]-|\d\.|_-)|(?<=%[23][\dA-F]|\\[nrt]))(?:${source})(?![\w]|[.-]\d)`, 'g');
const passing = (isValid: (compact: string) => boolean) => (found: string) =>
  isValid(found.replace(/[ .-]/g, '')) ? found : undefined;

/** The groups of a number may be followed by another number, so the longest valid run of them counts. */
const longestPassing = (isValid: (compact: string) => boolean) => (found: string) =>
  [found, ...[...found.matchAll(/ /g)].reverse().map(({ index }) => found.slice(0, index))].find(passing(isValid));

/** Some issuers of 16 and 19 digits are in no list. */
const isCard = (digits: string): boolean =>
  digits.length >= 13 &&
  (/^(?:\d{16}|6\d{18})$/.test(digits) ? luhnNumber.default(digits) : creditCard.default(digits));
const idOf = (locale: Parameters<typeof identityCard.default>[1]) =>
  passing((compact) => identityCard.default(compact, locale));

const numbers: readonly Shape[] = [
  {
    find: number(String.raw`[A-Z]{2}\d\d(?:[A-Z\d]{11,30}|(?:[ -][A-Z\d]{4}){2,7}(?:[ -][A-Z\d]{1,3})?)`),
    part: longestPassing((compact) => iban.default(compact)),
  },
  {
    find: number(String.raw`[2-6]\d{12,18}|[2-6]\d{3}(?:[ .-]\d{4,6}){2,3}(?: \d{1,3})?`),
    part: longestPassing(isCard),
  },
  // The national numbers of China, India, Spain, Finland, Sweden and Canada.
  { find: number(String.raw`[1-8]\d{5}(?:19|20)\d{9}[\dX]`), part: idOf('zh-CN') },
  { find: number(String.raw`(?<!\d )[2-9]\d{3} \d{4} \d{4}(?! \d)`), part: idOf('IN') },
  { find: number(String.raw`[\dXYZ]\d{7}-?[A-Z]`), part: idOf('ES') },
  {
    find: number(String.raw`\d{6}[A-]\d{3}[\dA-Y]`),
    part: (found) => (identityCard.default(found, 'FI') ? found : undefined),
  },
  {
    find: number(String.raw`(?:19|20)?\d\d[01]\d[0-3]\d-\d{4}|\d{3}-\d{3}-\d{3}`),
    part: passing((digits) => luhnNumber.default(digits.slice(-10))),
  },
  // Those of the United States, Korea, Brazil, the United Kingdom and Italy are known by their format alone.
  { find: number(String.raw`\d{3}-\d\d-\d{4}|\d\d[01]\d[0-3]\d-[1-8]\d{6}|\d{3}\.\d{3}\.\d{3}-\d\d`) },
  { find: number(String.raw`[A-Z]{2}(?: \d\d \d\d \d\d |\d{6})[A-D]|[A-Z]{6}\d\d[A-EHLMPRST]\d\d[A-Z]\d{3}[A-Z]`) },
  // Telephone numbers: international, North American and Korean.
  {
    find: number(String.raw`(?:\+|%2B)[1-9](?:\d{8,14}|\d{0,2}(?:[ .-]\(?\d{1,8}\)?){2,6})`),
    part: (found) => (found.replace(/\D/g, '').length >= 10 && !/^\+\d+\.\d+(?: |$)/.test(found) ? found : undefined),
  },
  { find: number(String.raw`\(\d{3}\) ?\d{3}-\d{4}|(?:1-)?[2-9]\d\d-\d{3}-\d{4}|01\d-\d{3,4}-\d{4}`) },
];
/** Every one of `numbers` matches this, and few timestamps do. */
const numberHint =
  /\d{6}(?:\d{7}|\d?\d?-?[A-Z]|-\d{4})|[A-Z]{2}\d\d[ A-Z\d-]{4}|[A-Z]{2} \d\d \d\d |\d{3}[ .-]\d{3}|\d{3}-\d\d-\d{4}|(?:\+|%\dB)\d(?:\d{8}|\d?\d?[ .-][(\d])/;
export const hasLongNumber = (text: string): boolean => numberHint.test(text);

/** Such a number is chosen by a program, and passes a checksum one time in ten. */
const technicalKey =
  /(?:trace|span|request|offset|size|bytes|seq|sequence|inode|time|nanos|hash)(?:[_.-]?id)?\W{1,4}$/i;

/** `getty@tty1.service` is a systemd unit, `logo@2x.png` a file, and `git@example.org:` and `//app@db.example.org` are logins at a host. */
const email =
  /(?<![\p{L}\w.%+'-]|:\/\/)(?!git@)[\p{L}\w.%+'-]+(?:@|%40|\\u0040)[\p{L}\w-]+(?:\.[\p{L}\w-]+)*\.(?!(?:service|svc|png|jpe?g|webp|svg)\b)[a-z]{2,}\b(?<!\.cluster\.local)(?!:\d{2,5}\b|\.\w)/giu;
/** The name in a mail header, as in `Ada Byron <ada@example.org>`. */
const mailboxName =
  /(?<![\p{L}'-])\p{Lu}[\p{L}'.-]{0,30}(?: \p{Lu}[\p{L}'.-]{0,30}){1,3}(?=\\?"? <\[(?:email|secret)\]>)/gu;

/** @param keep names of entities, which stay */
export function withoutEmails(text: string, label: string, keep?: ReadonlySet<string>): string {
  if (!/@|%40|\\u0040/.test(text)) return text;
  const clean = text.replace(email, (found) => {
    const address = found.replace(/^(?:[ubNE]?')+/, '');
    return keep?.has(address) ? found : found.slice(0, -address.length) + label;
  });
  return clean.includes(' <[') ? clean.replace(mailboxName, '[secret]') : clean;
}

export function withoutPersonalNumbers(text: string, keep?: ReadonlySet<string>): string {
  if (!hasLongNumber(text)) return text;
  let clean = text;
  for (const { find, part } of numbers)
    clean = clean.replace(find, (found: string, at: number, all: string) => {
      const personal = part === undefined ? found : part(found);
      const stays =
        personal === undefined || keep?.has(found) || technicalKey.test(all.slice(Math.max(0, at - 20), at));
      return stays ? found : `[secret]${found.slice(personal.length)}`;
    });
  return clean;
}
