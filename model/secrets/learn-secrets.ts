import { isPlainMap } from '../collections/plain-map.ts';
import { couldBeName, knownSecrets } from './known-secrets.ts';
import { withoutNamedSecrets } from './named-values.ts';
import { secrecyOf } from './names.ts';
import { withoutShapedSecrets } from './shapes.ts';
import { isSecretValue, looksLikeSecret, looksRandom } from './values.ts';

const settingCharsMax = 64 * 1024;
const url =
  /\b([a-z][a-z\d+]{1,20}):\/\/(?:([^\s:@/]{0,200}):\S{0,200}@|[^\s@/]{1,200}@)?([\w.-]+)(?::\d+)?(?:\/([\w-]+))?/g;
const namingSetting = /(?:user|name|host|database|db)$/i;

/** Makes the secrets in a variable, a label or a file known to the redactor. */
export function learnSettingSecrets(name: string, setting: string): void {
  const value = setting.slice(0, settingCharsMax).trim();
  knownSecrets.readOnce(`${name}=${value}`, () => {
    const isWhole = isSecretAsWhole(name, value);
    for (const secret of [...(isWhole ? [value] : []), ...secretsWithin(value)].flatMap(partsOf))
      if (isMaskable(secret)) knownSecrets.add(secret);
    const names = [...value.matchAll(url)].flatMap(([, scheme = '', user = '', host = '', database = '']) =>
      scheme.startsWith('http') ? [user, host] : [scheme, user, host, database],
    );
    if (!isWhole && namingSetting.test(name)) names.push(value);
    // A strong password in the wrong variable is still a secret.
    for (const shown of names.filter(couldBeName)) knownSecrets.addPublicName(shown);
  });
}

/** The same for every setting in a definition, such as a pod's. `name` is the key or variable that holds it. */
export function learnObjectSecrets(value: unknown, name = ''): void {
  if (typeof value === 'string') {
    if (name === 'image') for (const part of value.split(/[/:@]/)) knownSecrets.addPublicName(part);
    else if (/^(?:name|namespace|secretName|claimName)$/.test(name)) knownSecrets.addPublicName(value);
    // A field `key` refers to an entry of a Secret, or to a label.
    else if (name !== 'key') learnSettingSecrets(name, value);
  } else if (Array.isArray(value)) {
    if (value.every((item) => typeof item === 'string')) learnSettingSecrets('', value.join(' '));
    else for (const item of value) learnObjectSecrets(item, name);
  } else if (isPlainMap(value)) {
    const { command, args } = value;
    if (Array.isArray(command) && Array.isArray(args)) learnObjectSecrets([...command, ...args]);
    for (const [key, inner] of Object.entries(value))
      learnObjectSecrets(inner, key === 'value' && typeof value.name === 'string' ? value.name : key);
  }
}

/** For a URL whose path is all that authorizes a call, as a webhook's is. Parts such as `alerts` stay readable. */
export function learnUrlSecrets(address: string): void {
  for (const part of URL.parse(address.trim())?.pathname.split('/') ?? [])
    if (looksLikeSecret(part) || (part.length >= 16 && /\d/.test(part))) knownSecrets.add(part);
}

function isSecretAsWhole(name: string, value: string): boolean {
  // `ROUTING_KEY=orders` is hidden where it is set, but that is too little reason to hide its value everywhere.
  const secrecy = secrecyOf(/[a-z]/.test(name) ? name : name.toLowerCase());
  if (secrecy === 'none' || /^\w+:\/\/|^\{\s*"/.test(value)) return false;
  return isSecretValue({ name, secrecy, value, sentenceRest: null });
}

/** The patterns find other secrets by words such as `password`, so these must stay. */
const isMaskable = (value: string): boolean =>
  !/^(?:password|passwd|passphrase|secret|credentials?|authorization|cookie|api_?key)$/i.test(value) &&
  isSecretValue({ name: '', secrecy: 'password', value, sentenceRest: null });

/** What the patterns hide. Strings that merely look random are left out: most are commits and checksums. */
function secretsWithin(text: string): string[] {
  const [lead = '', ...shown] = withoutNamedSecrets(withoutShapedSecrets(text, true), false).split('[secret]');
  let at = lead.length;
  return shown.map((next, index) => {
    const end = index === shown.length - 1 ? text.length - next.length : text.indexOf(next, at + 1);
    const secret = text.slice(at, Math.max(at, end));
    at += secret.length + next.length;
    return secret.replace(/^(["'])(.*)\1$/, '$2');
  });
}

/** A program may print only a line of a key, or the password of `user:password`, and decoded. */
function partsOf(secret: string): string[] {
  if (secret.includes('\n')) return secret.split(/\s+/).filter((line) => looksRandom(line, 16));
  const [, tail] = /^(?:[\w.%@-]{0,64}:|[a-z\d]{1,16}\/|(?:Bearer|Basic|Token) )(.+)$/.exec(secret) ?? [];
  const listed = secret.includes(',') ? secret.split(/[,:]\s*/).filter(looksLikeSecret) : [];
  // `postgres:postgres` is also the owner of a file.
  const whole = tail !== undefined && /^[a-z_-]*[:/][a-z_-]+$/.test(secret) ? [] : [secret];
  const parts = [...(secret.startsWith(':') ? [] : whole), ...(tail === undefined ? [] : [tail]), ...listed];
  return [...new Set([...parts, ...parts.map(percentDecoded)])];
}

const percentDecoded = (text: string): string =>
  text.replace(/(?:%[\da-f]{2})+/gi, (codes) => Buffer.from(codes.replaceAll('%', ''), 'hex').toString());
