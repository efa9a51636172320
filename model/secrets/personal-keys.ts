/*
 * The keys under which programs write personal data, and what a value of each must look like. Many keys have another use,
 * as `name`, `address` and `pin` have, and only their value tells.
 */

export interface PersonalKind {
  /** Alternatives of a regular expression. `_` stands for any separator of words, or for none. */
  readonly keys: string;
  /** The personal value with which the words begin, if any. */
  readonly valueIn: (words: string) => string | undefined;
  /** Whether the value is recognizable enough to be hidden in a sentence, as in `phone 555 0100 200`. */
  readonly isFoundInProse?: true;
}

const digitsOf = (text: string): number => text.replace(/\D/g, '').length;

const codeWord = String.raw`(?:[A-Z]{1,6}[ -]){0,2}[A-Za-z]*\d[A-Za-z\d]*`;
const code = new RegExp(`^[+(#]{0,2}${codeWord}(?:[ ./()-]{1,3}${codeWord})*(?:[ -][A-Z]{1,3}$)?`);
/** Addresses of hosts, versions, durations and sizes. */
const measure = /^(?:(?:\d{1,3}\.){3}\d{1,3}(?![\d.])|v?\d\.\d+\.\d+$|[\d.]+ ?(?:[mnµ]?s|[KMG]i?B)$|0x)/;

const codeOf =
  (digitsMin: number, form = /^/) =>
  (words: string) => {
    const found = code.exec(words)?.[0] ?? '';
    return digitsOf(found) >= digitsMin && form.test(found) && !measure.test(found) ? found : undefined;
  };

const month = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}`;
const datePart = String.raw`(?:\d{1,8}(?:st|nd|rd|th|[년월일年月日])?|${month})`;
const date = new RegExp(
  String.raw`^(?:[\w.]{1,20}\([\d, ]+\)|(?:[a-z]{3,9},? (?=\d|${month}))?${datePart}(?:(?:[ ,./-]{1,2}|(?<=[年月]))${datePart}){0,2})`,
  'i',
);

const namePart = String.raw`(?:\p{Lu}\p{Ll}[\p{L}\p{M}]*|\p{Lu}['’]\p{L}+)(?:['’-]\p{L}+)*`;
const namePrefix = String.raw`(?:(?:van|von|der?|den|del|di|da|dos|du|la|le|bin|al|el)[ -]|\p{Lu}\.? |(?:Mrs?|Ms|Dr|Prof)\. )`;
const fullName = new RegExp(
  String.raw`^(?:(?:\p{Lu}\. |(?:Mrs?|Ms|Dr|Prof)\. )${namePart}|${namePart}(?=,? ))(?:,? ${namePrefix}{0,3}${namePart}){0,4}`,
  'u',
);
const nameInCapitals = /^\p{Lu}[\p{Lu}'’.-]*(?:,? \p{Lu}[\p{Lu}'’.-]*){1,3}$/u;
/** A Korean sentence ends in one of the two syllables. */
const caselessName = /^\p{Lo}[\p{Lo}\p{M}]{0,11}(?: [\p{Lo}\p{M}]{1,12}){0,2}(?<![다요])$/u;

/** Two or more capitalized words, or a few letters of a script that has no capitals. */
function fullNameIn(words: string): string | undefined {
  const found = fullName.exec(words)?.[0];
  if (found?.includes(' ')) return found;
  return (words.length > 1 && caselessName.test(words)) || nameInCapitals.test(words) ? words : undefined;
}

const oneName = new RegExp(`^${namePart}$`, 'u');
const anyWords = (words: string) => (/[\p{L}\d]/u.test(words) ? words : undefined);

/** A house number and a proper name. No address of a host or of memory has both. */
const isStreet = (words: string): boolean =>
  /^[\p{L}\d#][\p{L}\d'’./-]*,? /u.test(words) &&
  !measure.test(words) &&
  /(?:^|[ #])\d[\d/-]{0,8}\p{L}{0,2}(?:[ ,]|$)/u.test(words) &&
  /\p{Lu}\p{Ll}|\p{Lo}|\b(?:street|road|avenue|lane|rue|STREET|ROAD|AVENUE|ST|RD|AVE)\b/u.test(words);

const people =
  'customer|patient|(?:card_|account_|policy_)?holder|recipient|sender|buyer|payer|payee|beneficiary|employee|' +
  'applicant|passenger|student|guest|person|contact|spouse';
const number = '(?:_(?:numbers?|num|no|nr|id|code))?';

/** The first kind that has a key is that key's. */
export const personalKinds: readonly PersonalKind[] = [
  {
    keys:
      `(?:ssn|social_(?:security|insurance)|national_(?:id|identity|insurance)|nino|tax(?:payer)?_(?:id|number|file|code)|` +
      `passport|driv(?:er|er'?s|ing)_licen[cs]e|id_card|identity_(?:card|number)|id_number|personal_(?:id|number)|` +
      `resident_(?:registration|id|number)|medical_record|mrn|nhs|medicare|insurance|aadhaa?r|cpf|dni|bsn|pesel|rrn|personnummer|` +
      `steuer_id|codice_fiscale|iban|bank_account|(?:account|acct|routing|dl|license)_(?:number|num|no)|sort_code|imei|imsi|iccid|nir|` +
      `(?:tele|cell_|mobile_)?phones?|telefon[eo]?|mobile|msisdn|fax|whatsapp)${number}|` +
      '주민(?:등록)?번호|전화(?:번호)?|휴대폰|연락처|계좌번호|카드번호|여권번호',
    valueIn: codeOf(5),
    isFoundInProse: true,
  },
  { keys: `(?:tel|cell|sin|tin|itin|nin|nie|nif|contact_number)${number}`, valueIn: codeOf(7) },
  {
    keys: `(?:(?:credit_|debit_)?card|cc|pan)${number}`,
    valueIn: (words) => /^(?:\d{12,19}|\d{4}(?:[ -]\d{4,6}){2,3})(?![\w-])/.exec(words)?.[0],
    isFoundInProse: true,
  },
  {
    keys: `(?:cv[vc]2?|csc)${number}|security_code`,
    valueIn: (words) => /^\d{3,4}\b/.exec(words)?.[0],
    isFoundInProse: true,
  },
  {
    keys: `(?:pin|t?otp)${number}|(?:verification|recovery|backup|reset|mfa|2fa|sms|one_time)_code`,
    valueIn: codeOf(4),
  },
  {
    keys: 'card_exp(?:iry|iration)?(?:_date)?|(?:zip|post|postal)_code|zip|plz|licen[cs]e_plate|우편번호',
    valueIn: codeOf(2, /^[\dA-Z /-]+$/),
  },
  { keys: 'salary', valueIn: (words) => /^\d[\d,.]+\d/.exec(words)?.[0] },
  { keys: 'latitude|longitude', valueIn: (words) => /^-?\d{1,3}\.\d{3,}/.exec(words)?.[0] },
  {
    keys: 'dob|(?:date_of_)?birth(?:_date|day|_year)?|born(?:_on)?|geburtsdatum|naissance|nacimiento|생년월일',
    valueIn: (words) => [date.exec(words)?.[0]].find((found = '') => digitsOf(found) >= 4),
    isFoundInProse: true,
  },
  {
    keys:
      `(?:first|last|middle|given|family|maiden|sur|fore|legal|real|billing|shipping|${people})_names?|[fl]name|` +
      'name_on_card|card_holder|vorname|nachname|apellidos?|prenom|성명|고객명|' +
      '(?:street|home|billing|shipping|postal|mailing|delivery|residential)_addr(?:ess)?(?:_?[12])?|' +
      'street(?:_name|_?[12])?|address_(?:line_?)?[12]|strasse|city|birth_?place|place_of_birth|' +
      '(?:patient|medical|clinical)_(?:diagnosis|condition|history|notes?)|medications?|allergies|religion|ethnicity',
    valueIn: anyWords,
  },
  {
    keys: `${people}|(?:given|family)(?=\\\\*["'])|(?:first|last)(?=\\\\*["'])`,
    valueIn: (words) => fullNameIn(words) ?? (oneName.test(words) ? words : undefined),
    isFoundInProse: true,
  },
  { keys: '(?:full|user|display|nick)?name|user|author|owner|member|cn|nombre|nom|이름', valueIn: fullNameIn },
  {
    keys: 'addr(?:ess)?|adresse|direccion|line_?[12]|(?:ship|bill|deliver)_to|주소',
    valueIn: (words) => (isStreet(words) || /^\p{Lo}{4,}\d/u.test(words) ? words : undefined),
    isFoundInProse: true,
  },
];

/** Before `name`, these words show that a thing is meant, whose title may look like a person's name. */
export const thingBeforeName =
  /(?:service|app|application|job|task|step|thread|process|host|node|cluster|queue|topic|pool|file|table|class|logger|span|event|metric|alert|rule|check|test|product|project|os|error)[ _.-]?$/i;
