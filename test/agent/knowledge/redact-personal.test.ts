import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { redactionForms } from '../../../bench/redaction/forms.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { LogRedactor } from '../../../model/secrets/log-redactor.ts';
import { withoutConfigSecrets, withoutLoggedSecrets, withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { plantedValues, revealsValue } from '../../e2e/planted/values.ts';

const lineByLine = (text: string, logs = new LogRedactor()) =>
  text
    .split('\n')
    .map((line) => logs.redact('web-1', line))
    .join('\n');

const planted = plantedValues(320);

test.each([redactText, withoutConfigSecrets, lineByLine])(
  'every kind of value is masked in every notation',
  (redact) => {
    const wrong = planted.filter((one) => {
      const clean = redact(one.text);
      return revealsValue(clean, one) || redact(clean) !== clean;
    });
    expect(wrong.map(({ text }) => redact(text))).toEqual([]);
  },
);

test('the fields on both sides of a value stay', () => {
  const masked = planted.filter(({ key }) => key).map(({ text }) => redactText(text));
  expect(masked.filter((text) => !/4711.*\[(secret|email)\].*3/s.test(text) || !text.includes('attempt'))).toEqual([]);
});

test('a setting is masked by its name and value', () => {
  const shown = planted.filter(
    ({ key, secret }) => key && redactObjectSecrets(secret, key.toUpperCase()) !== '[secret]',
  );
  expect(shown).toEqual([]);
  const ordinary = { name: 'worker-1', address: '10.0.0.7:80', ZIP: 'true', BIND_ADDRESS: '0.0.0.0', CPU_PIN: '2' };
  expect(redactObjectSecrets(ordinary, '')).toEqual(ordinary);
});

/** What is masked stands between `«` and `»`. */
test.each([
  'ERROR charge failed name="«Test Customer»" card=«4111111111111111» cvv=«737» ssn=«078-05-1120» iban=«DE89370400440532013000»',
  'passphrase=«correct horse battery staple»',
  "#0 /app/db.php(12): PDO->__construct('mysql:host=db;d...', 'shop', '«open sesame»', Array)",
  "#1 /app/a.php(3): mysqli_connect('db', NULL, '«it's, (odd)»', 'shop')",
  "#2 /app/a.php(9): ldap_bind(Object(LDAP\\Connection), 'cn=admin', '«sesame»')",
  "#3 [internal function]: Redis->auth('«sesame»')",
  '{"trace":"DriverManager.getConnection(\\"jdbc:h2:mem\\", \\"sa\\", \\"«sesame»\\")"}',
  "    smtp.login('mailer', '«sesame»')",
  "requests.get(url, auth=('bot', '«sesame»')) or auth=HTTPBasicAuth('bot', '«sesame»')",
  "command: { name: 'auth', args: [ 'default', '«sesame»' ] }",
  '"command":{"name":"auth","args":["«sesame»"]}',
  "sent ('AUTH', '«sesame»'), ['auth', '«Xk29fjabc1»'] and ['HELLO', 3, 'AUTH', 'app', '«sesame»']",
  "Command '['redis-cli', '-h', 'cache', '-a', '«open sesame»', 'ping']' returned non-zero exit status 1",
  'exec ["mysqldump","-u","root","-p«sesame»","shop"] ["rabbitmqctl","add_user","app","«sesame»"]',
  '<entry key=\\u0022password\\u0022>«sesame»</entry>',
  'ran \\x27connect password=«Xk29fjabc1»\\x27,retry',
  'passphrase: «the quick brown fox»',
  'login password=«open sesame» was rejected by db',
  'password=«Xk29fjabc1» upstream answered 502',
  'password=«Tr0ub4dor horse» user=app',
  'PGPASSWORD=«Xk29fjabc1» psql -h db',
  'Name: «Ada van der Byron» Phone number: «(020) 7946 0958» Date of birth: «10 December 1985» status: 500',
  "Person(first_name='«O''Brien»', dob=«datetime.date(1985, 12, 10)», id=7)",
  'GET /find?name=«Ada+Byron»&page=2',
  '{"name":"«Jos\\u00e9 Garc\\u00eda»","id":7}',
  '{"key":"ssn","value":{"stringValue":"«912345678»"}}',
  '<entry key="password">«two words»</entry>',
  '["password"]=> string(4) "«word»"',
  '[["last_name", "«Byron»"], ["id", 7]]',
  "INSERT INTO users (id, name, password) VALUES (1, '«Ada Byron»', '«it''s, (mine)»'), (2, '«Al Kindi»', '«word»') failed",
  "OrderedDict([('password', '«word»'), ('id', 7)]) setFirstName('«Ada»')",
  "SET PASSWORD FOR 'app'@'%' = '«word»'; CREATE USER app WITH PASSWORD $$«two words»$$",
  '{"phones":["«0301234567","0307654321»"],"id":7}',
  'client_secret: «my little secret»',
  'billing address «10 Example Street, London» is invalid',
  'Patient: «BYRON, ADA»; SSN# «912 34 5678» sid=«9f86d081884c7d659a2feaa0c55ad015»',
  '{"dsn":"postgres:\\/\\/«app:word»@db/shop"} {:jwt-secret "«two words»", :port 80}',
  '| encryption_key | «9f86d081884c7d659a2feaa0c55ad015» | imsi=«001010123456789»',
  '"GET /login?password=«word» HTTP/1.1" 500 "GET /find?last_name=«Byron» HTTP/1.1" 200',
  "conninfo = 'user=app password=''«two words»'' connect_timeout=10'",
  'Key (last_name, id)=(«Byron», 7) already exists.',
  'no order of customer «Ada Byron» was found',
  'card «4111 1111 1111 1111» 500 ms, «3782 822463 10005» and «GB82 WEST 1234 5698 7654 32» EUR',
  'ids «12345678Z», «900101-1234567» and «QQ 12 34 56 C»',
  '이름=«홍길동» 전화번호=«010-1234-5678» 주문=7',
  '1700000000.1 [0 lua] "AUTH" "app" "«word»"',
])('%s', (marked) => {
  expect(redactText(marked.replace(/[«»]/g, ''))).toBe(marked.replace(/«.*?»/g, '[secret]'));
});

test.each([
  'name=worker-1 pid=4711 size=4111111111111112 at 2027-01-05 09:14:48 +0100 1798728615835',
  'trace_id=4111111111111111 blk_-4111111111111111 ratio=0.4111111111111111',
  'order 7c9e6679-7425-4111-9441-411111111111 took 1798728615835123456 ns',
  'bind: address already in use; address=db:5432 addr=0xc000123456 address: no such host',
  'service name: Order Processor, thread_name="Signal Dispatcher"',
  'column "first_name" does not exist; missing: ["first_name", "last_name"]',
  '{"last_name":"must not be blank","phone":null} first_name: is required',
  'INSERT INTO users (name, password) VALUES ($1, $2)',
  "PDO->__construct('sqlite:/data/a.db', 'shop', Object(SensitiveParameterValue)) PDO->query('a', 'b', 'c')",
  "services: ['auth', 'orders', 'db'] guard=auth('api') login(user, password) at Pool.getConnection(Pool.java:12)",
  "command: { name: 'get', args: [ 'orders' ] } ['redis-cli', '-p', '6380', 'ping'] ['mysql', '-p', 'shop']",
  'git@example.org:shop/web.git, postgres://app@db.example.org/shop and rabbit@mq-0.mq.shop.svc.cluster.local',
  '"POST /oauth/token HTTP/1.1" 401 "GET /logo@2x.png?token= HTTP/1.1" 404 WHERE password = $2',
  'password: rejected by the server',
  'cache key=orders17a was evicted; velocity=12 zip=gzip pin=v1.2.3',
])('%j is left alone', (line) => {
  expect(redactText(line)).toBe(line);
});

test('the arguments of AUTH are masked on the line after its name', () => {
  expect(lineByLine("    name: 'auth',\n    args: [ 'app', 'sesame' ]")).toMatch(/\[ 'app', '\[secret\]' \]$/);
});

test('a key is masked line by line, while errors in between and the lines of other writers stay', () => {
  const logs = new LogRedactor();
  expect(lineByLine('-----BEGIN EC PRIVATE KEY-----\nAAAAAAAA\nERROR disk full', logs)).toBe(
    '[key]\n[key]\nERROR disk full',
  );
  expect(logs.redact('web-2', 'done')).toBe('done');
  expect(lineByLine('AA==\n-----END EC PRIVATE KEY-----\ndone', logs)).toMatch(/^\[key\]\n.*\ndone$/);
});

test('a value on the line after its name is masked', () => {
  expect(lineByLine('- name: DB_PASSWORD\n  value: word\n- name: PORT\n  value: 80')).toMatch(/\[secret\]\n.*\n.*80$/);
});

test('what is remembered about the shape of a line never changes the result', async () => {
  const texts = [...planted.map(({ text }) => text), ...redactionForms('ordinary')];
  const newDigits = fc.array(fc.nat(9), { minLength: 40, maxLength: 40 });
  const property = fc.property(fc.constantFrom(...texts), newDigits, (text, digits) => {
    const other = text.replace(/\d/g, (_, at: number) => `${digits[at % digits.length]}`);
    for (const line of [other, text]) expect(withoutLoggedSecrets(line)).toBe(withoutSecrets(line));
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
