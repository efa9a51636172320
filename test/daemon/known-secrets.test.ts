import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { redactText } from '../../agent/knowledge/redact.ts';
import { parseConfig } from '../../config/config.ts';
import { openStateDir, stateFiles } from '../../config/state-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { keepKnownSecrets, learnOwnSecrets, recallKnownSecrets } from '../../daemon/keep-known-secrets.ts';
import type { ContainerSettings } from '../../engines/docker/container.ts';
import { learnContainerSecrets } from '../../engines/docker/container-secrets.ts';
import { toCachedKubeObject } from '../../engines/kubernetes/conditions/cached-form.ts';
import type { KubernetesObject } from '../../engines/kubernetes/objects.ts';
import { customCommandText } from '../../model/actions/custom-action.ts';
import { redactName } from '../../model/secrets/in-names.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { KnownSecrets, knownSecrets } from '../../model/secrets/known-secrets.ts';
import { learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import { minuteMs } from '../../model/time.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { declared } from '../custom-actions/fixture.ts';

const isMasked = (value: string) => redactText(`cannot parse ${value} here`) === 'cannot parse [secret] here';

function runContainer(Id: string, config: object): void {
  learnContainerSecrets({ Id, Name: `/${Id}`, Config: { Image: 'app:1', Labels: {}, ...config } } as ContainerSettings);
}

test.each([
  ['POSTGRES_PASSWORD', '$', 'Fig1a2bleaf'],
  ['DB_PASS', '$', 'hunter22'],
  ['JWT_SECRET', '$', 'my-very-own-phrase'],
  ['ADMIN_PW', '$', 'mysecretpassword'],
  ['HASH_SALT', '$', 'Fig2a2bleaf'],
  ['NEO4J_AUTH', 'neo4j/$', 'Fig3a2bleaf'],
  ['DATABASE_URL', 'postgres://app:$@db/app', 'Fig4a2bleaf'],
  ['REDIS_URL', 'redis://:$@cache/0', 'Fig5a2bleaf'],
  ['BROKER', 'amqp://app:Fig%236a%2Fleaf@mq', 'Fig#6a/leaf'],
  ['DATA_SOURCE_NAME', 'app:$@tcp(db:3306)/app', 'Fig7a2bleaf'],
  ['JAVA_OPTS', '-Da.token=Oak1a2bleaf -Db.password=$ -Xmx1g', 'Fig8a2bleaf'],
  ['API_KEYS', 'Oak2a2bleaf,$', 'Fig9a2bleaf'],
  ['CHECK_URL', 'https://checks.invalid/$', '0f8fad5b-d9cb-469f-a165-70867728950e'],
])('the secret of %s is masked where nothing names it', (name, form, secret) => {
  expect(isMasked(secret)).toBe(false);
  runContainer(name, { Env: [`${name}=${form.replace('$', secret)}`] });
  expect(isMasked(secret)).toBe(true);
});

test('so are those in a command, a health check and a label', () => {
  runContainer('cache', {
    Cmd: ['redis-server', '--requirepass', 'Elm1a2bleaf'],
    Healthcheck: { Test: ['CMD-SHELL', 'mysqladmin ping -pElm2a2bleaf'] },
    Labels: { 'traefik.http.middlewares.a.basicauth.users': 'admin:Elm3a2bleaf' },
  });
  expect(['Elm1a2bleaf', 'Elm2a2bleaf', 'Elm3a2bleaf'].map(isMasked)).toEqual([true, true, true]);
});

test('Kubernetes specs and ConfigMaps are read too, and the names that they refer to stay', () => {
  const env = [
    { name: 'PORT', value: 'Ash1a2bleaf' },
    { name: 'PGPASSWORD', value: 'Ash1a2bleaf' },
    { name: 'DB_SECRET', value: 'login-7h9k2m5bt4' },
    { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'login-7h9k2m5bt4', key: 'token' } } },
  ];
  const metadata = { name: 'api', namespace: 'shop' };
  const spec = { template: { spec: { containers: [{ name: 'api', image: 'api:1', env }] } } };
  const cached = toCachedKubeObject('deployments', { metadata, spec } as unknown as KubernetesObject);
  const data = { 'app.ini': 'port = 1\npassword = Ash2a2bleaf\n' };
  toCachedKubeObject('configmaps', { metadata, data } as unknown as KubernetesObject);
  expect(JSON.stringify(cached)).not.toContain('Ash1');
  expect(['Ash1a2bleaf', 'Ash2a2bleaf', 'login-7h9k2m5bt4'].map(isMasked)).toEqual([true, true, false]);
});

test('escaped and encoded forms are masked, and a pattern does not cut a known secret in two', () => {
  const secret = 'p@ss "w0rd"&<é>/9';
  learnSettingSecrets('PASSWORD', secret);
  const forms = [
    encodeURIComponent(secret),
    String(new URLSearchParams({ a: secret })).slice(2),
    JSON.stringify(secret).slice(1, -1),
    Buffer.from(secret).toString('hex'),
  ];
  expect(forms.filter((form) => !isMasked(form))).toEqual([]);
  for (const user of ['a', 'ab', 'abc'])
    expect(knownSecrets.mask(Buffer.from(`${user}:${secret}`).toString('base64'))).toMatch(/^.{3,6}\[secret\].{0,3}$/);
  expect(redactText(`password=${secret} refused`)).toBe('password=[secret] refused');
});

test('a weak password leaves names and sentences as they are', () => {
  const passwords = [
    'postgres',
    'password',
    'orders-db',
    'refused',
    'connection refused',
    '5432',
    'shop_app',
    'swordfish',
  ];
  runContainer('orders-db', {
    Image: 'postgres:16',
    Env: [...passwords.map((value) => `DB_PASSWORD=${value}`), 'URL=mysql://shop_app:shop_app@sql/shop'],
  });
  const line =
    'postgres at orders-db:5432: connection refused; password authentication failed for user "postgres", shop_app';
  expect(redactText(line)).toBe(line);
  expect(redactText('{"password": "other"}')).toBe('{"password": "[secret]"}');
  expect(redactText('invalid integer "swordfish"')).toBe('invalid integer "[secret]"');
});

test.each([
  ['GIT_SHA', '9fceb02d0ae598e95dc970b74767f19372d61af8'],
  ['ROUTING_KEY', 'orders.created'],
  ['PASSWORD_FILE', '/run/secrets/db'],
  ['PWD', '/srv/app'],
  ['DB_PASSWORD', '$UNSET_VALUE'],
  ['TOKEN_SERVICE', 'http://tokens:8080'],
])('the value of %s is no secret', (name, value) => {
  learnSettingSecrets(name, value);
  expect(redactText(`cannot use "${value}"`)).toContain(value);
});

test('a token in a link is hidden, and the id of a record stays', () => {
  const [hex, uuid] = ['5d41402abc4b2a76b9719d911017c592', '7c9e6679-7425-40de-944b-e07fc1f90ae7'];
  for (const path of ['/password/reset', '/reset-password', '/auth/reset/MTI', 'https://hc-ping.com'])
    for (const token of [hex, uuid]) expect(redactText(`GET ${path}/${token} 500`)).toBe(`GET ${path}/[secret] 500`);
  for (const line of [
    `GET http://api/shipping/${uuid}`,
    `/orders/${hex}/confirm`,
    '/api/push/notifications',
    'pod/token-api/token-api-7d9f8b6c5-x2x9z',
  ])
    expect(redactText(line)).toBe(line);
  expect(redactObjectSecrets(`https://a.invalid/${uuid}`, 'URL')).toBe('https://a.invalid/[secret]');
  expect(redactObjectSecrets(`https://a.invalid/${uuid}/v2.0`, 'ISSUER')).toContain(uuid);
});

test('a masked value gets no pseudonym, which would show two passwords as equal', () => {
  expect(redactName('Server=db;Password=[secret];', () => 'pseudonym')).toBe('Server=db;Password=[secret];');
});

test('any strong value is found at any place, and is not kept', async () => {
  const text = fc.string({ maxLength: 300, size: 'max' });
  const property = fc.property(text, text, text, (before, middle, after) => {
    const [known, secret] = [new KnownSecrets(), `§1a${middle}b2¶`];
    known.add(secret);
    expect(known.mask(before + secret + after)).toBe(`${before}[secret]${after}`);
    expect(JSON.stringify(known.forms())).not.toContain('§');
  });
  await fc.assert(property, { seed: 1 });
});

test('a full table forgets rotated values, and keeps those that are still reported', () => {
  const known = new KnownSecrets(100);
  for (let round = 0; round < 100; round++) {
    known.add(`Old#${round}value`);
    known.readOnce('db', () => known.add('Live#1value'));
  }
  expect(known.forms().length).toBeLessThanOrEqual(100);
  expect(known.mask('Old#0value Old#99value Live#1value')).toBe('Old#0value [secret] [secret]');
});

test("the agent's own secrets are masked before their first use, and a rotated one also after a restart", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'secrets-'));
  const notify = { webhook: { url: 'https://pager.invalid/?token=Yew1a2bleaf', tokenFile: 'token' } };
  const text = JSON.stringify({
    version: 1,
    cluster: { id: 'c' },
    stateDir: 'state',
    integrations: [{ kind: 'sim' }],
    notify,
  });
  const parsed = parseConfig(text, join(folder.path, 'homeostat.yaml'), { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const [{ config }, clock] = [parsed, new SimulationKernel(0)];
  const start = () => keepKnownSecrets({ config, time: { clock, timer: clock }, logger: pino({ level: 'silent' }) });
  openStateDir(config);
  writeFileSync(join(folder.path, 'token'), 'Yew2a2bleaf\n');
  const stop = start();
  writeFileSync(join(folder.path, 'token'), 'Yew3a2bleaf\n');
  clock.runUntilMs(minuteMs);
  expect(['Yew1a2bleaf', 'Yew2a2bleaf', 'Yew3a2bleaf'].map(isMasked)).toEqual([true, true, true]);
  stop();
  expect(readFileSync(stateFiles(config.stateDir).secretHashes, 'utf8')).not.toMatch(/leaf"|"digest/);
  // Displacing it stands for a new process.
  for (let count = 0; count < 20_000 && isMasked('Yew2a2bleaf'); count++) knownSecrets.add(`Other#${count}value`);
  expect(isMasked('Yew2a2bleaf')).toBe(false);
  recallKnownSecrets(config);
  expect(declared({ name: 'a', workload: 'web', exec: ['echo', 'Yew2a2bleaf'] }).definitions).toMatchObject([
    { command: 'echo [secret]' },
  ]);
  start()();
  expect(isMasked('Yew2a2bleaf')).toBe(true);
});

test("the password in an action's command and the path of a receiver's URL are the agent's own secrets", () => {
  const text = JSON.stringify({
    version: 1,
    cluster: { id: 'c' },
    stateDir: 'state',
    integrations: [{ kind: 'sim' }],
    notify: {
      webhookUrl: 'https://pager.invalid/notifications/Box1a2bleaf',
      heartbeat: { url: 'https://a.invalid/Box2a2bleaf' },
    },
    actions: [{ name: 'dump', workload: 'web', exec: ['dump', '--password', 'Box3a2bleaf'] }],
  });
  const parsed = parseConfig(text, '/homeostat.yaml', { kinds: builtInIntegrations });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  learnOwnSecrets(parsed.config);
  expect(['Box1a2bleaf', 'Box2a2bleaf', 'Box3a2bleaf', 'notifications'].map(isMasked)).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test("a secret that becomes known later is masked where an action's command is shown", () => {
  const [definition] = declared({ name: 'a', workload: 'web', exec: ['echo', 'Fir1a2bleaf'] }).definitions;
  learnSettingSecrets('PASSWORD', 'Fir1a2bleaf');
  expect(customCommandText(definition!, {})).toBe('echo [secret]');
});
