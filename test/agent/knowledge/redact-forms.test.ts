import { expect, test } from 'vitest';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { redactionForms } from '../../../bench/redaction/forms.ts';
import { createLogger } from '../../../daemon/logger.ts';
import { createSecretPseudonymizer } from '../../../daemon/safe-names.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { withoutConfigSecrets } from '../../../model/secrets/secret-patterns.ts';

const multiLine = ['- name: DB_PASS\n  value: §', 'token: |\n  a\n  §\nport: 1', '- --password\n- §'];
const awkward = ['password="a \\" §"', 'password="cut §', 'password=a,b;c&§', '\x1b[36mtoken\x1b[0m=§'];
const matchers = ['up{api_key!="§"}', 'up{token=~"§"}', 'password == "§"'];
const escaped = [
  String.raw`body={\x22password\x22:\x22§\x22,\x22page\x22:2}`,
  String.raw`{"body":"{\u0022api_key\u0022:\u0022§\u0022}"}`,
  String.raw`form-data; name="password"\r\n\r\n§\r\n--end`,
  String.raw`form-data; name=\x22password\x22\x0D\x0A\x0D\x0A§\x0D\x0A--end`,
];
const ownForms = [...multiLine, ...awkward, ...matchers, ...escaped, 'sent AUTH default §'];

test.each([...redactionForms('reported'), ...redactionForms('vendors'), ...ownForms])(
  'the secret in %j is hidden, and a second pass changes nothing',
  (form) => {
    for (const redact of [redactText, withoutConfigSecrets]) {
      const clean = redact(form.replaceAll('§', 'MADEUP42'));
      expect(clean).not.toContain('MADEUP');
      expect(redact(clean)).toBe(clean);
    }
  },
);

test.each(redactionForms('ordinary'))('%j is left alone', (line) => {
  expect(redactText(line)).toBe(line);
});

test('personal data is hidden in a body that nginx has escaped, and the other fields stay', () => {
  expect(redactText(String.raw`{\x22last_name\x22:\x22Okafor\x22,\x22plan\x22:\x22basic\x22}`)).toBe(
    String.raw`{\x22last_name\x22:\x22[secret]\x22,\x22plan\x22:\x22basic\x22}`,
  );
});

test('the fields around a secret survive, also in nested JSON', () => {
  const body = (password: string) => JSON.stringify({ body: JSON.stringify({ password, user: 'app' }) });
  expect(redactText(body('a "b" c'))).toBe(body('[secret]'));
  expect(redactText('db?password=abc&ssl=true refused')).toBe('db?password=[secret]&ssl=true refused');
});

test('a spec shows the settings that only describe a secret', () => {
  const shown = { PASSWORD_FILE: '/run/db', TOKEN_TTL: '60', AUTH_URL: 'http://auth:8080/a', secretName: 'db' };
  expect(redactObjectSecrets({ ...shown, dbPass: 'word' }, '')).toEqual({ ...shown, dbPass: '[secret]' });
});

test('error prose gets no pseudonym, but a name keeps the one that it is stored under', () => {
  const text = 'token: no space left';
  const hidden = createSecretPseudonymizer(Buffer.from('key')).hide({ detail: [text], id: text });
  expect(hidden).toEqual({ detail: [text], id: expect.stringContaining('secret~') });
});

test("the agent's own log is redacted in messages and fields", () => {
  const lines: unknown[] = [];
  const logger = createLogger('info', { write: (line) => lines.push(JSON.parse(line)) });
  logger.warn({ problem: { text: 'DB_PASS=word' } }, 'postgres://app:word@db');
  expect(lines).toMatchObject([{ problem: { text: 'DB_PASS=[secret]' }, msg: 'postgres://[secret]@db' }]);
});

test('a password at the point where a kept log line is cut is hidden', () => {
  const monitor = createMonitor({ clusterId: 'shop', integrations: [] });
  const entity = { kind: 'instance', id: 'web-1' } as const;
  const text = `${'x '.repeat(89)}postgres://app:MADEUP42@db`;
  ingestObservations(monitor, 0, [{ kind: 'log', source: 'docker', observedAtMs: 0, severity: 'info', entity, text }]);
  expect(monitor.logs.lastLines(entity)).toEqual([expect.stringMatching(/\[secret\]@db$/)]);
});

test('a JSON object under the name of a secret is hidden whole', () => {
  expect(redactText('{"password":{"value":"hunter22"},"id":1}')).toBe('{"password":[secret],"id":1}');
});

test.each([
  ['Ma@de/up', 'db:5432/x'],
  ['Ma@de,u@p', 'db/x'],
  ['word', 'db/x?user=a@b'],
  ['word', 'db:80/@scope'],
  ['word', 'registry/app@sha256:ab'],
])('the password %s is hidden whole, and %s is kept', (password, address) => {
  expect(withoutConfigSecrets(`db://app:${password}@${address}`)).toBe(`db://[secret]@${address}`);
});

test.each([
  ['pwd=§;uid=sa', '{my}}Qazz;wordTl2!}'],
  ['pwd=§;uid=sa', '{a{b"c}};Tail6q}'],
  ['uid=sa;pwd=§', '{my}};Tail6q}'],
  ['Password="§";uid=sa', 'ab""cd;Tail7q'],
  ['Password="§";uid=sa', '""ab"" cd""'],
  [String.raw`{"dsn":"Password=\"§\";uid=sa"}`, String.raw`ab\"\"cd;Tail7q`],
  ['msg="bad password="§"" level="warn"', 'abc'],
  ['password=§ user=bob', 'abc&Tail8q'],
  ['password=§ user=bob', 'abc,Tail8q'],
  ['password=§ user=bob', 'abc;Tail8q'],
  ['Password=§;User Id=sa', 'abc'],
  ['user%5Bpassword%5D=§&user%5Bplan%5D=basic', 'x1'],
  ['user[password]=§&user[plan]=basic', 'x1'],
  ['recovery_code=§ user=bob', 'abcd-efgh'],
  ['backup_codes=§ user=bob', '[11112222, 33334444]'],
  ['GET /query?q=CREATE+USER+reader+WITH+PASSWORD+%27§%27&db=a', 'Infl8x+Pw'],
  ['GET /?query=ALTER%20USER%20a%20IDENTIFIED%20BY%20%27§%27 200', 'a%27%27b'],
  ["ERR unknown command 'AUTH', with args beginning with: '§' ", 'Red9Pwzz'],
  ['ERR unknown command `auth`, with args beginning with: `app`, `§`, ', 'swordfish'],
  ["ERR unknown command 'HELLO', with args beginning with: '3' 'AUTH' 'default' '§' 'SETNAME' 'web'", 'Red9Pwzz'],
  ['[{"value":"§","name":"DB_PASSWORD"},{"value":"eu","name":"REGION"}]', String.raw`Vn9\"Pwzzq`],
  [String.raw`{\"Value\": \"§\", \"Key\": \"api_token\"}`, 'Vn9Pwzzq'],
  ['name="REGION" value="eu" name="DB_PASSWORD" value="§"', 'Vn9Pwzzq'],
  ['echo § | docker login -u bob --password-stdin', 'Dck9Pwzz'],
  [`printf '%s' "§" | helm registry login r --password-stdin`, 'two words'],
])('in %j, all of the value %j is hidden, and nothing else', (form, value) => {
  expect(redactText(form.replace('§', value))).toBe(form.replace('§', '[secret]'));
});

test('each field of a nested form is judged by itself', () => {
  expect(redactText('user%5Bpassword%5D=x1&user%5Bemail%5D=ann%40example.org&page=2')).toMatch(
    /^user%5Bpassword%5D=\[secret]&user%5Bemail%5D=\[\w+]&page=2$/,
  );
});

test.each([
  'backup_code=0 recovery codes generated',
  'echo "$TOKEN" | docker login -u bob --password-stdin',
  'echo start; cat token.txt | docker login -u bob --password-stdin',
  "ERR unknown command 'HELLO', with args beginning with: '3' ",
  '{"value":"/run/secrets/db","name":"DB_PASSWORD_FILE"}',
])('%j holds no secret', (line) => {
  expect(redactText(line)).toBe(line);
});
