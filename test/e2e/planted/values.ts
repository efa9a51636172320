/** Made-up secrets and personal values, each in a form that real programs write. No value belongs to anybody. */
import { seededRandom } from '../../../bench/random.ts';

export interface PlantedValue {
  /** One or more lines. */
  readonly text: string;
  /** The part of `text` that must appear nowhere. */
  readonly secret: string;
  /** The key under which a setting would hold the value alone, if it has one. */
  readonly key?: string;
}

const lower = 'abcdefghijklmnopqrstuvwxyz';
const digits = '0123456789';

function luhnDigit(start: string): number {
  const doubled = [...start].reverse().map((digit, at) => (at % 2 === 0 ? Number('0246813579'[+digit]) : +digit));
  return (10 - (doubled.reduce((sum, one) => sum + one, 0) % 10)) % 10;
}

function makersOf(random: () => number) {
  const some = (from: string, count: number) =>
    Array.from({ length: count }, () => from[Math.floor(random() * from.length)]).join('');
  const word = () => Array.from({ length: 4 }, () => some('bdfgklmnprstvz', 1) + some('aeiou', 1)).join('');
  const name = () => word().replace(/./, (first) => first.toUpperCase());
  const mixed = (count: number) => some(lower + lower.toUpperCase() + digits, count);
  const card = (start = `4${some(digits, 14)}`) => start + luhnDigit(start);
  const iban = (account = some(digits, 18)) =>
    `DE${String(98n - (BigInt(`${account}131400`) % 97n)).padStart(2, '0')}${account}`;
  const inFours = (text: string) => text.replace(/.{4}(?=.)/g, '$& ');
  return {
    keyed: {
      password: () => `${mixed(9)}7!${mixed(4)}`,
      passphrase: () => `${word()} ${word()} ${word()} ${word()}`,
      db_password: () => `${word()} ${word()} ${word()}`,
      api_key: () => some('0123456789abcdef', 32),
      client_secret: () => `${mixed(20)}4`,
      access_token: () => `${some(lower + digits, 23)}5`,
      name: () => `${name()} ${name()}`,
      last_name: name,
      shipping_address: () => `${some('123456789', 3)} ${name()} Street, ${name()}`,
      address: () => `${name()}weg ${some('123456789', 2)}`,
      date_of_birth: () => `19${some('456789', 2)}-0${some('123456789', 1)}-1${some(digits, 1)}`,
      phone: () => `0${some(digits, 3)} ${some(digits, 7)}`,
      ssn: () => `9${some(digits, 8)}`,
      passport_number: () => `X${some(digits, 8)}`,
      card_number: card,
      iban,
      email: () => `${word()}.${word()}@example.org`,
    },
    unkeyed: [
      ['charge of card § was declined', () => inFours(card())],
      ['row 17,§,12.50 was skipped', () => card(`51${some(digits, 13)}`)],
      ['transfer to § bounced', () => inFours(iban())],
      ['no taxpayer § on file', () => `9${some(digits, 2)}-${some(digits, 2)}-${some(digits, 4)}`],
      ['text message to § bounced', () => `+44 7700 9${some(digits, 5)}`],
      ['cannot reach postgres://app:§@db:5432/shop', () => `${mixed(12)}3`],
      ['Server=db;User Id=app;Password=§;Encrypt=true', () => `${word()} ${word()}`],
      ['Authorization: Bearer §', () => `eyJ${mixed(17)}.eyJ${mixed(30)}.${mixed(43)}`],
      ['Cookie: theme=dark; sid=§', () => mixed(26)],
      ['push with § was refused', () => `ghp_${mixed(36)}`],
      ['mysqldump -u root -p§ shop', () => `${mixed(11)}8`],
      ["ALTER ROLE app WITH PASSWORD '§';", () => `${word()} ${word()}`],
      [`-----BEGIN PRIVATE KEY-----\n${mixed(64)}\n§==\n-----END PRIVATE KEY-----`, () => mixed(18)],
    ] satisfies [string, () => string][],
  };
}

const camel = (key: string) => key.replace(/_(.)/g, (_, first: string) => first.toUpperCase());
const pascal = (key: string) => camel(`_${key}`);

/** Each writes a key with its value among other fields. */
const notations: Readonly<Record<string, (key: string, value: string) => string>> = {
  logfmt: (key, value) => `order=4711 ${key}="${value}" attempt=3`,
  bare: (key, value) => `order=4711 ${key}=${value} attempt=3`,
  json: (key, value) => JSON.stringify({ order: 4711, [camel(key)]: value, attempt: 3 }),
  nestedJson: (key, value) => JSON.stringify({ order: 4711, body: JSON.stringify({ [key]: value }), attempt: 3 }),
  yaml: (key, value) => `order: 4711\n${key}: ${value}\nattempt: 3`,
  xml: (key, value) => `<order id="4711"><${camel(key)}>${value}</${camel(key)}><attempt>3</attempt></order>`,
  query: (key, value) => `/pay?order=4711&${key}=${encodeURIComponent(value)}&attempt=3`,
  header: (key, value) => `X-Order: 4711\nX-${key.replaceAll('_', '-')}: ${value}\nX-attempt: 3`,
  python: (key, value) => `{'order': 4711, '${key}': '${value}', 'attempt': 3}`,
  ruby: (key, value) => `{:order=>4711, :${key}=>"${value}", :attempt=>3}`,
  java: (key, value) => `Order(id=4711, ${camel(key)}=${value}, attempt=3)`,
  go: (key, value) => `&{Order:4711 ${pascal(key)}:${value} attempt:3}`,
  update: (key, value) => `UPDATE orders SET id = 4711, ${key} = '${value}' WHERE attempt = 3`,
  insert: (key, value) => `INSERT INTO orders (id, ${key}, attempt) VALUES (4711, '${value}', 3)`,
  command: (key, value) => `import --order 4711 --${key.replaceAll('_', '-')} '${value}' --attempt 3`,
};

/** Every key in every notation, then the values without a key, and so on. A shorter list is spread over all of them. */
export function plantedValues(count: number, seed = 1): PlantedValue[] {
  const { keyed, unkeyed } = makersOf(seededRandom(seed));
  const [keys, forms] = [Object.entries(keyed), Object.values(notations)];
  return Array.from({ length: count }, (_, index): PlantedValue => {
    const turn = Math.floor(index / 5);
    if (index % 5 === 4) {
      const [form, make] = unkeyed[turn % unkeyed.length]!;
      const secret = make();
      return { text: form.replace('§', secret), secret };
    }
    // The two lengths have no common divisor.
    const [[key, make], write] = [keys[(index - turn) % keys.length]!, forms[(index - turn) % forms.length]!];
    const secret = make();
    return { text: write(key, secret), secret, key };
  });
}

/** Whether the text has the value, also escaped, or one of its longer words. */
export function revealsValue(text: string, { secret }: PlantedValue): boolean {
  const words = secret.split(/[\s,]+/).filter((word) => word.length >= 8 && /^[a-z]+$/i.test(word));
  const escaped = [JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret)];
  return [secret, ...escaped, ...words].some((form) => text.includes(form));
}
