import { afterAll, beforeAll, expect, test } from 'vitest';
import { KubeChangeHistory } from '../../engines/kubernetes/history/change-history.ts';
import { readKubeObjects } from '../../engines/kubernetes/reading/read-objects.ts';
import { connectToKubernetes } from '../../engines/shared/kube-connect.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { ObjectReader } from '../../model/investigation/object-reader.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { publicReadAccess, type ReadAccess } from '../../views/query/read-access.ts';
import { recordedCaseAgent } from '../investigations/fixture.ts';
import { startKubeApiServer } from '../servers/kube-apiserver.ts';

const manifests = `
{ apiVersion: v1, kind: Namespace, metadata: { name: shop } }
---
{ apiVersion: v1, kind: Secret, metadata: { name: db, namespace: shop }, stringData: { dsn: hunter2 } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: elsewhere, namespace: default } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: shop }
data: { key: hunter2, API_TOKEN: hunter2, app.yaml: "password: hunter2\\npool: 17\\n" }
binaryData: { store: hunter2A }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      volumes: [{ name: tls, secret: { secretName: web-tls } }]
      containers:
        - name: app
          image: example:1
          args: [--password, hunter2, --token=hunter2, --port=8080]
          resources: { limits: { memory: 64Mi } }
          env:
            - { name: DB_PASSWORD, value: hunter2 }
            - { name: DB_URL, value: "postgres://app:hunter2@db:5432/shop" }
            - { name: API_TOKEN, valueFrom: { secretKeyRef: { name: db, key: dsn } } }
${['bcdfg', 'hjklm', 'npqrs']
  .map(
    (pod) => `---
{ apiVersion: v1, kind: Event, metadata: { name: ${pod}, namespace: shop }, type: Warning, reason: BackOff,
  message: restarting web-${pod}, involvedObject: { kind: Pod, namespace: shop, name: web-${pod} } }`,
  )
  .join('\n')}`;

const agent = recordedCaseAgent('sim-memory-leak');
const history = new KubeChangeHistory();
const admin: ReadAccess = { id: 'admin', mayRead: () => true };
let server: Awaited<ReturnType<typeof startKubeApiServer>>;

beforeAll(async () => {
  server = await startKubeApiServer();
  server.kubectl(['apply', '-f', '-'], `---${manifests}`);
}, 240_000);
afterAll(() => server?.stop());

async function look(
  call: ToolCall,
  { access = admin, by = 'person' as 'person' | 'model', kubeconfig = server.kubeconfig } = {},
) {
  const api = await connectToKubernetes({ kubeconfig });
  const reader: ObjectReader = {
    read: (query, signal) => readKubeObjects(api, ['shop'], query, signal),
    changes: () => history.all(),
  };
  const result = await new Investigations(agent, { objects: [{ prefix: '', reader }] }).callTool(call, access, by);
  expect(JSON.stringify(result)).not.toMatch(/hunter2|last-applied|managedFields/);
  return { ...result, text: result.facts.map(({ id, text }) => `${id} ${text}`).join('\n') };
}

test('an object keeps its settings and references, loses its secrets, and shows a repeated event once', async () => {
  const { text } = await look({ tool: 'object', object: 'deploy/shop/web' });
  for (const kept of ['64Mi', '--port=8080', 'db:5432', '"dsn"', 'web-tls', '× 3']) expect(text).toContain(kept);
  expect(text.match(/BackOff/g)).toHaveLength(1);
  expect((await look({ tool: 'object', object: 'ConfigMap/web' })).text).toContain('pool: 17');
});

test('lists stay within the watched namespaces', async () => {
  const ids = async (kind?: string) => (await look({ tool: 'objects', kind })).facts.map(({ id }) => id);
  expect(await ids()).toEqual(['object:Deployment/shop/web', 'object:ConfigMap/shop/web']);
  expect(await ids('ns')).toEqual(['object:Namespace/shop']);
});

test.each([
  ['Secret/shop/db', 'never read'],
  ['ConfigMap/default/elsewhere', 'not watched'],
  ['ConfigMap/shop/../secrets/db', 'not a valid name'],
  ['ConfigMap/shop/absent', 'No such object'],
  ['Widget/shop/web', 'Deployment'],
])('%s is not shown, and the result says why', async (object, why) => {
  expect(await look({ tool: 'object', object })).toMatchObject({ facts: [], note: expect.stringContaining(why) });
});

test('a missing permission is not reported as a missing object', async () => {
  expect(
    (await look({ tool: 'object', object: 'cm/shop/web' }, { kubeconfig: server.limitedKubeconfig })).note,
  ).toContain('may not list configmaps');
});

test('specs and field diffs reach no viewer, no other team, and no model without llm.investigate', async () => {
  const get = () => JSON.parse(server.kubectl(['get', '-n', 'shop', 'deploy/web', '-o', 'json']));
  const before = get();
  server.kubectl(['set', 'env', '-n', 'shop', 'deploy/web', 'POOL=19', 'DB_PASSWORD=hunter22']);
  history.record('Deployment', before, get(), agent.queryContext().nowMs);
  const otherTeam: ReadAccess = { id: 'other', mayRead: (of) => of === null };
  for (const call of [
    { tool: 'changes', namespace: 'shop' },
    { tool: 'object', object: 'deploy/shop/web' },
  ] as const) {
    expect((await look(call)).text).toContain('POOL');
    for (const caller of [{ access: publicReadAccess('viewer') }, { access: otherTeam }, { by: 'model' as const }])
      expect((await look(call, caller)).facts).toEqual([]);
  }
});
