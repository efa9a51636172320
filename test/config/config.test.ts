import { expect, test } from 'vitest';
import { configJsonSchema, parseConfig } from '../../config/config.ts';
import { listConfigValuesWithOrigins } from '../../config/origins.ts';
import { type ConfigOverride, environmentOverrides } from '../../config/overrides.ts';
import { parseDurationMs, parseRatio } from '../../config/units.ts';
import { builtInIntegrations as kinds } from '../../daemon/integrations.ts';

const file = '/etc/homeostat/homeostat.yaml';
const minimal = 'version: 1\ncluster: { id: lab }\nintegrations: [{ kind: docker }]\n';

function config(text: string, overrides: readonly ConfigOverride[] = []) {
  const parsed = parseConfig(text, file, { kinds, overrides });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.config;
}

test('applies defaults to a minimal file, with a loopback API and paths relative to the file', () => {
  expect(config(minimal)).toEqual({
    file,
    cluster: { id: 'lab' },
    stateDir: '/etc/homeostat/state',
    policy: '/etc/homeostat/policy.yaml',
    playbooks: [],
    runbooks: [],
    integrations: [
      { kind: 'docker', name: 'docker', isNamed: false, settings: { socketPath: '/var/run/docker.sock' } },
    ],
    slos: [],
    models: [],
    api: { host: '127.0.0.1', port: 7070, hosts: [], tls: null },
    llm: null,
    slack: null,
    notify: {
      pagerduty: null,
      pagers: {},
      jsm: null,
      ntfy: null,
      email: null,
      telegram: null,
      teams: null,
      webhook: null,
      alertmanager: null,
      heartbeat: null,
    },
    ownLimits: { memoryBytes: 2 ** 30, cpuRatio: 0.5, callsPerMinute: 6_000 },
    audit: { anchorPath: '/etc/homeostat/state/journal.anchor', keepMs: null },
    otel: null,
  });
});

test('compiles SLOs to ratios and milliseconds', () => {
  const slos = `slos: [ { id: up, entity: { kind: workload, id: worker }, metric: ready, above: 0.5, objective: 0.999, window: 1h30m } ]`;
  expect(config(minimal + slos).slos).toEqual([
    {
      id: 'up',
      entity: { kind: 'workload', id: 'worker' },
      metric: 'ready',
      direction: 'above',
      bound: 0.5,
      target: 0.999,
      windowMs: 5_400_000,
    },
  ]);
});

test('keeps an absolute path and resolves a relative one beside the file', () => {
  const { stateDir, audit } = config(`${minimal}stateDir: /var/lib/homeostat\naudit: { anchorPath: ../anchor }\n`);
  expect([stateDir, audit.anchorPath]).toEqual(['/var/lib/homeostat', '/etc/anchor']);
});

test('the environment wins over the file, and a flag over the environment', () => {
  const environment = environmentOverrides({ HOMEOSTAT_API_PORT: '8080', HOMEOSTAT_STATE_DIR: '', HOME: '/root' });
  expect(config(`${minimal}api: { port: 1 }\n`, environment).api.port).toBe(8_080);
  const flag = { path: ['api', 'port'], value: 9_090, origin: '--port' };
  expect(config(minimal, [...environment, flag]).api.port).toBe(9_090);
});

test('an invalid environment value is a validation error', () => {
  const parsed = parseConfig(minimal, file, {
    kinds,
    overrides: environmentOverrides({ HOMEOSTAT_API_PORT: 'http' }),
  });
  expect(parsed).toMatchObject({ ok: false, problems: [{ code: 'CONFIG_VALUE' }] });
});

test('another program’s variables neither turn a model on nor change the configured one', () => {
  const overrides = environmentOverrides({ OPENAI_BASE_URL: 'http://127.0.0.1:1/v1', OPENAI_MODEL: 'other' });
  expect(config(minimal, overrides).llm).toBeNull();
  const llm = { baseUrl: 'http://127.0.0.1:2/v1', model: 'm' };
  expect(config(`${minimal}llm: ${JSON.stringify(llm)}\n`, overrides).llm).toMatchObject(llm);
});

test('names where each value came from', () => {
  const overrides = [{ path: ['stateDir'], value: '/s', origin: 'HOMEOSTAT_STATE_DIR' }];
  const known = listConfigValuesWithOrigins(`${minimal}api: { port: 1 }\n`, file, { kinds, overrides });
  const values = known.ok ? known.values : [];
  const originOf = (key: string) => values.find((value) => value.key === key)?.origin;
  expect(originOf('api.port')).toBe(`${file}:4:14`);
  expect(originOf('api.host')).toBe('default');
  expect(originOf('integrations[0].kind')).toBe(`${file}:3:24`);
  expect(originOf('integrations[0].socketPath')).toBe('default');
  expect(originOf('stateDir')).toBe('HOMEOSTAT_STATE_DIR');
});

test.each([
  ['90s', 90_000],
  ['1h30m', 5_400_000],
  ['1.5h', 5_400_000],
  ['250ms', 250],
  ['30d', 2_592_000_000],
  ['30', null],
  ['s', null],
  ['-5s', null],
  ['5 s', null],
  ['', null],
])('reads the duration %j as %s ms', (text, ms) => {
  expect(parseDurationMs(text)).toBe(ms);
});

test.each([
  ['99.9%', 0.999],
  ['0%', 0],
  [1, 1],
  ['101%', null],
  [1.1, null],
  ['x', null],
] as const)('reads the ratio %j as %s', (text, share) => {
  const parsed = parseRatio(text);
  if (share === null) expect(parsed).toBeNull();
  else expect(parsed).toBeCloseTo(share, 12);
});

test('offers a JSON Schema that refuses unknown keys', () => {
  expect(configJsonSchema(kinds)).toMatchObject({
    type: 'object',
    additionalProperties: false,
    required: ['version', 'cluster', 'integrations'],
  });
});

test.each(kinds.map(({ kind, example }) => [kind, example]))('the example of %s is valid', (kind, example) => {
  const entry = JSON.stringify([{ kind, ...example }]);
  expect(config(minimal.replace('[{ kind: docker }]', entry)).integrations[0]).toMatchObject({
    kind,
    settings: example,
  });
});

test('accepts several integrations of one kind under different names', () => {
  const three = '[{ kind: sim }, { kind: sim, name: east }, { kind: sim, name: west, seed: 2 }]';
  const { integrations } = config(minimal.replace('[{ kind: docker }]', three));
  expect(integrations.map(({ name, isNamed }) => [name, isNamed])).toEqual([
    ['sim', false],
    ['east', true],
    ['west', true],
  ]);
});
