import { describe, expect, test } from 'vitest';
import { ChangeHistory, templateDiff } from '../../../engines/kubernetes/history/history.ts';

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

/** The changes after an object went through these states. */
function changesOf(kind: string, first: object, ...later: object[]) {
  const history = new ChangeHistory();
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
    const history = new ChangeHistory();
    history.record('Service', object({ spec: {} }), null, 0);
    expect(history.of(ref('Service'))).toMatchObject([
      { revertible: false, fields: [{ before: '"web"', after: null }] },
    ]);
  });

  test('keeps ten changes of an object, for a day', () => {
    const history = new ChangeHistory();
    for (let n = 0; n < 30; n += 1) history.record('ConfigMap', null, object({ data: { n: `${n}` } }), n);
    expect(history.of(ref('ConfigMap')).map(({ atMs }) => atMs)).toEqual([29, 28, 27, 26, 25, 24, 23, 22, 21, 20]);
    history.record('Service', null, object({}), 25 * 3_600_000);
    expect(history.of(ref('ConfigMap'))).toEqual([]);
  });

  test('compares the templates of ReplicaSets and ControllerRevisions', () => {
    const [older, newer] = [template({ image: 'web:1' }), template({ image: 'web:2' })];
    const fields = [{ path: 'spec.template.spec.containers[name=app].image', before: '"web:1"', after: '"web:2"' }];
    expect(templateDiff(older, newer)).toEqual(fields);
    expect(templateDiff({ data: older }, { data: newer })).toEqual(fields);
  });
});
