import { expect, test } from 'vitest';
import { KubeChangeHistory } from '../../../engines/kubernetes/history/change-history.ts';
import { protectionOf } from '../../../engines/kubernetes/history/change-traits.ts';
import { KubeRevisionTemplates } from '../../../engines/kubernetes/history/revision-templates.ts';
import { whyKubeChangeStays } from '../../../engines/kubernetes/history/undo-scope.ts';
import type { Workload } from '../../../model/inventory.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';

let version = 0;
const object = (name: string, body: object, metadata: object = {}) => ({
  metadata: {
    name,
    namespace: 'shop',
    uid: name,
    resourceVersion: `${++version}`,
    creationTimestamp: '1970-01-01T00:00:00Z',
    ...metadata,
  },
  ...body,
});
const running = (container: object) => ({
  spec: { template: { spec: { containers: [{ name: 'app', ...container }] } } },
});

function memoryStore() {
  const written = ['null'];
  return {
    read: () => JSON.parse(written.at(-1)!),
    write: (value: unknown) => written.push(JSON.stringify(value)),
    text: () => written.join(),
  };
}

test('after a restart, what was changed, created and deleted meanwhile is on record', () => {
  const [shared, sealed] = [memoryStore(), memoryStore()];
  const list = (nowMs: number, ...objects: object[]) => {
    const history = new KubeChangeHistory(shared, sealed);
    history.open('server', nowMs);
    for (const listed of objects) history.seen('ConfigMap', listed, nowMs);
    history.listed('ConfigMap', null, nowMs);
    history.save(nowMs, 'now');
    return history.entries().map(({ verb, change }) => `${change.object.name} ${verb}`);
  };
  const same = object('same', { data: { a: '1' } });
  expect(list(1_000, same, object('edited', { data: { password: 'hunter2' } }), object('gone', { data: {} }))).toEqual(
    [],
  );
  const created = object('new', {}, { creationTimestamp: '1970-01-01T00:01:00Z' });
  expect(list(90_000, same, object('edited', { data: { password: 'other' } }), created).sort()).toEqual([
    'edited updated',
    'gone deleted',
    'new created',
  ]);
  expect(shared.text()).not.toContain('hunter2');
});

test('an object that is deleted and created differently is one change', () => {
  const history = new KubeChangeHistory();
  const first = object('web', running({ command: ['web'] }));
  history.seen('Deployment', first);
  history.record('Deployment', first, null, 1_000);
  history.record('Deployment', null, object('web', running({ command: ['geo'] }), { uid: 'second' }), 3_000);
  expect(history.entries()).toMatchObject([
    { verb: 'recreated', change: { fields: [{ before: '["web"]', after: '["geo"]' }] } },
  ]);
});

function changeOf(kind: string, before: object | null, after: object | null, metadata: object = {}) {
  const history = new KubeChangeHistory();
  const [was, is] = [before, after].map((body) => body && object('web', body, metadata));
  if (was) history.seen(kind, was);
  history.record(kind, is ? null : (was ?? null), is ?? null, 1_000);
  const [entry] = history.entries();
  return renderForDisplay({
    whyNot: whyKubeChangeStays(entry!, is ?? {}) ?? null,
    protection: protectionOf(entry!) ?? null,
  });
}

const url = (password: string, port: number) =>
  running({ env: [{ name: 'URL', value: `postgres://app:${password}@db:${port}` }] });

test.each<[string, Parameters<typeof changeOf>, RegExp | null]>([
  ['a port beside a password', ['Deployment', url('hunter2', 1), url('hunter2', 2)], null],
  ['a deleted Service', ['Service', { spec: { ports: [{ port: 80 }] } }, null], null],
  ['a password', ['Deployment', url('hunter2', 1), url('rotated9', 1)], /credential/],
  ...['db:5432:app:app:PW', '"app" "PW"', 'user app on >PW ~* +@all'].map(
    (line): [string, Parameters<typeof changeOf>, RegExp] => {
      const [before, after] = ['hunter', 'rotated'].map((password) => ({
        data: { file: `${line.replace('PW', password)}\n` },
      }));
      return [`the login ${line}`, ['ConfigMap', before!, after!], /credential/];
    },
  ),
  ['a new workload', ['Deployment', null, running({})], /deletes nothing/],
  ['a deleted volume claim', ['PersistentVolumeClaim', { spec: {} }, null], /does not write/],
  ['a system namespace', ['Deployment', url('a', 1), url('a', 2), { namespace: 'kube-system' }], /system namespace/],
])('whether the change of %s is undone', (_, change, whyNot) => {
  expect(changeOf(...change).whyNot).toEqual(whyNot && expect.stringMatching(whyNot));
});

test.each<Parameters<typeof changeOf>>([
  ['NetworkPolicy', null, { spec: { podSelector: {} } }],
  [
    'ConfigMap',
    { data: { 'db.conf': 'port: 1\nmode: disabled\n' } },
    { data: { 'db.conf': 'port: 1\nmode: requireTLS\n' } },
  ],
  ['Deployment', running({}), running({ securityContext: { runAsNonRoot: true } })],
])('a %s can add a protection', (...change) => {
  expect(changeOf(...change)).toEqual({ whyNot: null, protection: expect.any(String) });
});

test.each([
  ['PGSSLMODE', 'disable', 'require', true],
  ['ROUTER_MIDDLEWARES', 'gzip', 'gzip,staff@file', true],
  ['GATE', 'none', 'sso', true],
  ['DATABASE_URL', 'postgres://db/app?sslmode=disable', 'postgres://db/app?sslmode=require', true],
  ['MONGO_URL', 'mongodb://db/app?tls=false&w=true', 'mongodb://db/app?tls=true&w=false', true],
  ['REDIS_URL', 'redis://cache:6379', 'rediss://cache:6379', true],
  ['xpack.security.enabled', 'false', 'true', true],
  ['OPTIONS', '--ssl-mode off', '--ssl-mode on', true],
  ['CONF', 'tls:\n  enabled: false\n', 'tls:\n  enabled: true\n', true],
  ['LONG', `${'x'.repeat(400)} useSSL=false`, `${'x'.repeat(400)} useSSL=true`, true],
  ['DATABASE_URL', 'postgres://db:1/app?sslmode=require', 'postgres://db:2/app?sslmode=require', false],
  ['UPSTREAM', 'https://auth:1', 'https://auth:2', false],
  ['ACCESSLOG_TTLS', '1', '2', false],
  ['CONF', 'tls:\n  enabled: true\nport: 1\n', 'tls:\n  enabled: true\nport: 2\n', false],
])('whether a change of %s is one of a protection (%#)', (name, before, after, isProtection) => {
  const setTo = (value: string) => running({ env: [{ name, value }] });
  expect(changeOf('Deployment', setTo(before), setTo(after)).protection !== null).toBe(isProtection);
});

test.each([
  [['-a', '--port=1', '-z'], '["...","--port=2","..."]'],
  [['-a', '--port', '1'], '["...","--port","2"]'],
])('of the arguments %j, only the changed one is shown', (args, after) => {
  const history = new KubeChangeHistory();
  history.seen('Deployment', object('web', running({ args })));
  history.record('Deployment', null, object('web', running({ args: args.map((arg) => arg.replace('1', '2')) })), 1_000);
  expect(history.all()).toMatchObject([{ fields: [{ after }] }]);
});

test('a rollback reports the credentials and protections that it would take back, without their values', () => {
  const release = (image: string, password: string, mode: string) =>
    running({
      image,
      env: [
        { name: 'API_TOKEN', value: password },
        { name: 'PGSSLMODE', value: mode },
      ],
    });
  const owned = {
    ownerReferences: [{ controller: true, kind: 'Deployment', name: 'web' }],
    labels: { 'pod-template-hash': 'a' },
  };
  const templates = new KubeRevisionTemplates();
  templates.note('ReplicaSet', object('web-a', release('web:1', 'hunter2', 'disable'), owned), true);
  templates.note('Deployment', object('web', release('web:2', 'hunter3', 'require')), true);
  const [workload] = templates.withRollbacks([{ id: 'shop/web', previousVersion: 'web:1 (a)' } as Workload]);
  expect(renderForDisplay(workload?.rollbacks)).toMatchObject([
    {
      toVersion: 'web:1 (a)',
      credentials: [expect.stringContaining('API_TOKEN')],
      protections: [expect.stringContaining('PGSSLMODE')],
    },
  ]);
  expect(JSON.stringify(workload)).not.toContain('hunter');
});
