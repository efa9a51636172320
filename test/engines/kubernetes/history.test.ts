import { describe, expect, test } from 'vitest';
import { KubeChangeHistory } from '../../../engines/kubernetes/history/change-history.ts';
import { KubeRevertCandidates } from '../../../engines/kubernetes/history/change-list.ts';
import { diffPodTemplates } from '../../../engines/kubernetes/history/describe-update.ts';
import { kubernetesStorePart } from '../../../engines/kubernetes/store-parts.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { verbatimStatement } from '../../../model/statement.ts';

let version = 0;
function object(body: object, metadata: object = {}) {
  version += 1;
  return {
    metadata: { name: 'web', namespace: 'shop', uid: 'u', resourceVersion: `${version}`, ...metadata },
    ...body,
  };
}
const ref = (kind: string) => ({ kind, namespace: 'shop', name: 'web' });
const template = (app: object) => ({ spec: { template: { spec: { containers: [{ name: 'app', ...app }] } } } });

/** Returns the recorded changes after an object has gone through the given states. */
function changesOf(kind: string, first: object, ...later: object[]) {
  const history = new KubeChangeHistory();
  history.seen(kind, first);
  for (const [index, one] of later.entries()) history.record(kind, null, one, index);
  return history.of(ref(kind));
}

describe('the change history', () => {
  test('names list items by their merge key, and the manager that wrote the field', () => {
    const env = (value: string) =>
      template({
        env: [
          { name: 'A', value: '1' },
          { name: 'DB', value },
        ],
      });
    const item = { 'k:{"name":"app"}': { 'f:env': { 'k:{"name":"DB"}': { 'f:value': {} } } } };
    const managedFields = [
      {
        manager: 'kubectl-set',
        time: '1',
        fieldsV1: { 'f:spec': { 'f:template': { 'f:spec': { 'f:containers': item } } } },
      },
      { manager: 'helm', time: '2', fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
    ];
    expect(changesOf('Deployment', object(env('db')), object(env('bd'), { managedFields }))).toMatchObject([
      {
        by: 'kubectl-set',
        revertible: true,
        fields: [{ path: 'spec.template.spec.containers[name=app].env[name=DB].value', before: '"db"', after: '"bd"' }],
      },
    ]);
  });

  test('ignores status, bookkeeping and what an autoscaler does', () => {
    const annotations = { 'deployment.kubernetes.io/revision': '2' };
    const managedFields = [{ manager: 'kube-controller-manager', fieldsV1: { 'f:spec': { 'f:replicas': {} } } }];
    const states = [
      object({ spec: { replicas: 1 }, status: { ready: 1 } }, { annotations }),
      object({ spec: { replicas: 2 } }, { managedFields }),
    ];
    expect(changesOf('Deployment', object({ spec: { replicas: 1 } }), ...states)).toEqual([]);
  });

  test('shows only the changed lines of a file', () => {
    const [before, after] = ['a\nport 80\nz', 'a\nport 81\nz'].map((text) => object({ data: { 'app.conf': text } }));
    expect(changesOf('ConfigMap', before!, after!)[0]!.fields).toEqual([
      { path: 'data["app.conf"]', before: '"…\\nport 80\\n…"', after: '"…\\nport 81\\n…"' },
    ]);
  });

  test.each([
    { env: [{ name: 'DB_PASSWORD', value: 'hunter2' }] },
    { env: [{ name: 'DB_PASS', value: 'hunter2' }] },
    { env: [{ name: 'URL', value: 'postgres://app:hunter2@db/shop' }] },
    { env: [{ name: 'URL', value: 'redis://:hunter2@cache' }] },
    { env: [{ name: 'URL', value: 'app:hunter2@tcp(db:3306)/shop' }] },
    { env: [{ name: 'CONF', value: 'user: app\npassword: my hunter2\n' }] },
    { env: [{ name: 'CONF', value: 'token: |\n  hunter2\n' }] },
    { env: [{ name: 'CONF', value: '<password>hunter2</password>' }] },
    { env: [{ name: 'CONF', value: 'port 1\nrequirepass hunter2' }] },
    { env: [{ name: 'X', value: 'ghp_hunter2hunter2hunter2' }] },
    { args: ['--password', 'hunter2'] },
    { args: ['--api-key=hunter2'] },
  ])('redacts %j, whether it is added or edited', (app) => {
    const edited = JSON.parse(JSON.stringify(app).replaceAll('hunter2', 'hunter3'));
    const changes = changesOf('Deployment', object(template({})), object(template(app)), object(template(edited)));
    expect(changes).toHaveLength(2);
    expect(JSON.stringify(changes)).not.toContain('hunter');
  });

  test('shows the name and key of a referenced Secret', () => {
    const env = [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'db-login', key: 'token' } } }];
    const [change] = changesOf('Deployment', object(template({})), object(template({ env })));
    expect(change!.fields[0]!.after).toBe(JSON.stringify(env));
  });

  test('a change is revertible until one of its fields changes again', () => {
    const states = [
      { a: '1', b: '1' },
      { a: '2', b: '1' },
      { a: '2', b: '2' },
      { a: '2', b: '3' },
    ].map((data) => object({ data }));
    expect(changesOf('ConfigMap', states[0]!, ...states.slice(1)).map((one) => one.revertible)).toEqual([
      true,
      false,
      true,
    ]);
  });

  test('never records a Secret, and offers no revert of RBAC or of a deletion', () => {
    expect(changesOf('Secret', object({ data: { a: '1' } }), object({ data: { a: '2' } }))).toEqual([]);
    expect(changesOf('Role', object({ rules: [1] }), object({ rules: [2] }))).toMatchObject([{ revertible: false }]);
    const history = new KubeChangeHistory();
    const awsAuth = { namespace: 'kube-system', name: 'aws-auth' };
    for (const mapRoles of ['a', 'b']) history.record('ConfigMap', null, object({ data: { mapRoles } }, awsAuth), 0);
    expect(history.of({ kind: 'ConfigMap', ...awsAuth })[0]).toMatchObject({ revertible: false });
    history.record('Service', object({ spec: {} }), null, 0);
    expect(history.of(ref('Service'))).toMatchObject([
      { revertible: false, fields: [{ before: '"web"', after: null }] },
    ]);
  });

  test.each([
    ['a mark that restrains the agent', {}, { annotations: { 'homeostat.dev/role': 'worker' } }],
    [
      'a release that must not be rolled back',
      template({ image: 'web:2' }),
      { annotations: { 'homeostat.dev/rollback': 'never' } },
    ],
    ['what an operator owns', template({ image: 'web:2' }), { ownerReferences: [{ controller: true }] }],
    [
      'a service account',
      { spec: { template: { spec: { ...template({}).spec.template.spec, serviceAccountName: 'b' } } } },
      {},
    ],
    [
      'more fields than are shown',
      template(Object.fromEntries(Array.from({ length: 21 }, (_, n) => [`f${n}`, n]))),
      {},
    ],
    ['a value that is too long to keep', template({ args: ['x'.repeat(40_000)] }), {}],
  ])('offers no revert of %s', (what, body, metadata) => {
    const first = object(template({}), what.includes('mark') ? {} : metadata);
    expect(changesOf('Deployment', first, object({ ...template({}), ...body }, metadata))).toMatchObject([
      { revertible: false },
    ]);
  });

  test('survives a restart without storing secrets, and preserves the pull requests stored by an earlier release', () => {
    let stored = '[{"actionId":"D-1.1"}]';
    const store = { read: () => JSON.parse(stored), write: (value: unknown) => (stored = JSON.stringify(value)) };
    const states = [
      { MODE: 'a', TOKEN: 'hunter2' },
      { MODE: 'b', TOKEN: 'hunter2' },
      { MODE: 'b', TOKEN: 'hunter3' },
    ].map((data) => object({ data }));
    const first = new KubeChangeHistory(kubernetesStorePart(store, 'changes'));
    first.seen('ConfigMap', states[0]!);
    for (const state of states.slice(1)) first.record('ConfigMap', null, state, 0);
    first.save();
    const next = new KubeChangeHistory(kubernetesStorePart(store, 'changes'));
    next.seen('ConfigMap', states[2]!);
    const revertible = (history: KubeChangeHistory) => history.of(ref('ConfigMap')).map((one) => one.revertible);
    expect([revertible(first), revertible(next)]).toEqual([
      [false, true],
      [false, true],
    ]);
    expect(stored).not.toContain('hunter');
    expect(kubernetesStorePart(store, 'pullRequests').read()).toEqual([{ actionId: 'D-1.1' }]);
  });

  test('a ConfigMap revert is offered with the workloads that read it, unless its condition is only suspected', () => {
    const history = new KubeChangeHistory();
    const reader = template({ envFrom: [{ configMapRef: { name: 'web' } }] });
    for (const name of ['failing', 'healthy']) history.seen('Deployment', object(reader, { name }));
    history.seen('Deployment', object(template({ args: ['web'] }), { name: 'unrelated' }));
    for (const n of ['1', '2']) history.record('ConfigMap', null, object({ data: { n } }), 0);
    const about = {
      type: 't',
      key: 'k',
      reason: null,
      summary: verbatimStatement('t'),
      evidence: [],
      confidence: 1,
      explains: [],
    };
    const entity = { kind: 'workload', id: 'shop/failing' } as const;
    const condition: Condition = {
      ...about,
      entity,
      object: ref('ConfigMap'),
      change: history.of(ref('ConfigMap'))[0]!,
    };
    const reverts = new KubeRevertCandidates(history, { nowMs: () => 0 });
    expect(reverts.offer([condition])).toMatchObject([
      {
        entity: { kind: 'resource', id: 'ConfigMap/shop/web' },
        workloadIds: ['shop/failing', 'shop/healthy'],
        rolledIds: ['shop/failing'],
      },
    ]);
    expect(reverts.offer([{ ...condition, suspected: true }])).toEqual([]);
  });

  test('keeps ten changes of an object, for a day', () => {
    const history = new KubeChangeHistory();
    for (let n = 0; n < 30; n += 1) history.record('ConfigMap', null, object({ data: { n: `${n}` } }), n);
    expect(history.of(ref('ConfigMap')).map(({ atMs }) => atMs)).toEqual([29, 28, 27, 26, 25, 24, 23, 22, 21, 20]);
    history.record('Service', null, object({}), 25 * 3_600_000);
    expect(history.of(ref('ConfigMap'))).toEqual([]);
  });

  test('compares the templates of ReplicaSets and ControllerRevisions', () => {
    const [older, newer] = [template({ image: 'web:1' }), template({ image: 'web:2' })];
    const fields = [{ path: 'spec.template.spec.containers[name=app].image', before: '"web:1"', after: '"web:2"' }];
    expect(diffPodTemplates(older, newer)).toEqual(fields);
    expect(diffPodTemplates({ data: older }, { data: newer })).toEqual(fields);
  });
});
