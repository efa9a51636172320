import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { judgePatch } from '../../../engines/kubernetes/patch/allowed-fields.ts';
import { withFields } from '../../../engines/kubernetes/patch/set-fields.ts';
import type { PatchRefusal, PatchRequest } from '../../../model/patches/resource-patch.ts';
import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { snapshotOfRecording } from './recorded.ts';
import { configFiles } from './wider-patch-cases.ts';

const creationTimestamp = '2026-01-01T00:00:00Z';
const object = (kind: string, name: string, content: object, namespace = 'shop') => ({
  kind,
  metadata: { name, namespace, uid: kind + name, creationTimestamp },
  status: {},
  ...content,
});

const podSpec = {
  containers: [
    {
      name: 'app',
      image: 'web:2',
      command: ['sh', '-c', 'sh /hooks/before; exec web --mode $MODE'],
      env: [
        { name: 'FLAVOUR', value: 'plain' },
        { name: 'MODE', value: '$(FLAVOUR)' },
        { name: 'WORKERS', value: '4' },
        { name: 'FEED', value: 'https://feed.example.org/a' },
        { name: 'DB_PASSWORD', value: 'hunter2' },
        { name: 'STORE', valueFrom: { secretKeyRef: { name: 'db', key: 'url' } } },
        { name: 'LEVEL', valueFrom: { configMapKeyRef: { name: 'settings', key: 'level' } } },
        { name: 'JAVA_TOOL_OPTIONS', valueFrom: { configMapKeyRef: { name: 'settings', key: 'tuning' } } },
        { name: 'SITE', value: 'https://$(TENANT).example.org' },
      ],
      envFrom: [{ configMapRef: { name: 'setings' } }],
      ports: [{ containerPort: 8080 }],
      resources: { limits: { memory: '128Mi' } },
      readinessProbe: { httpGet: { path: '/', port: 80 } },
      livenessProbe: { exec: { command: ['true'] } },
      volumeMounts: ['settings', 'hooks', 'data', 'db'].map((name) => ({ name, mountPath: `/${name}` })),
    },
  ],
  initContainers: ['first', 'second'].map((name) => ({ name, image: 'init:1' })),
  volumes: [
    ...['settings', 'hooks'].map((name) => ({ name, configMap: { name } })),
    { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'db', secret: { secretName: 'db' } },
  ],
  nodeSelector: { pool: 'general' },
};

const template = (app: string) => ({ metadata: { labels: { app } }, spec: podSpec });
const deployment = (app: string, namespace?: string) =>
  object(
    'Deployment',
    app,
    { spec: { replicas: 1, selector: { matchLabels: { app } }, template: template(app) } },
    namespace,
  );
const service = (name: string, type: string) =>
  object('Service', name, { spec: { type, selector: { app: 'none' }, ports: [{ port: 80, targetPort: 80 }] } });
const node = (name: string, labels: object) => ({
  kind: 'Node',
  metadata: { name, uid: name, labels },
  spec: {},
  status: {},
});
const backend = (name: string) => ({ backend: { service: { name, port: { number: 81 } } } });

const jvm = {
  name: 'app',
  image: 'registry:5000/jvm:2',
  command: ['sh', '-c', 'exec java $JAVA_OPTS Main $FRONT'],
  env: [
    'JAVA_OPTS=-Xmx1g -cp /lib',
    'FRONT=front',
    'DB_PASSWORD=hunter2',
    'FRONT=localhost',
    'AUTH=off',
    'AUTH=on',
  ].map((entry) => ({ name: entry.split('=')[0], value: entry.split('=')[1] })),
};
const running = (name: string, container: object) =>
  object('Deployment', name, {
    spec: {
      selector: { matchLabels: { app: name } },
      template: { ...template(name), spec: { containers: [container] } },
    },
  });

const objects = {
  deployments: [
    running('twice', jvm),
    running('jvm', { ...jvm, env: jvm.env.slice(0, 3) }),
    deployment('web'),
    deployment('admin'),
    deployment('dns', 'kube-system'),
    deployment('agent', 'ops'),
  ],
  cronjobs: [
    object('CronJob', 'report', {
      spec: { schedule: '@daily', jobTemplate: { spec: { template: template('report') } } },
    }),
  ],
  services: [
    service('web', 'LoadBalancer'),
    service('inner', 'ClusterIP'),
    service('front', 'ClusterIP'),
    service('away', 'ExternalName'),
  ],
  ingresses: [object('Ingress', 'door', { spec: { rules: [{ http: { paths: ['fornt', 'front'].map(backend) } }] } })],
  httproutes: [
    object('HTTPRoute', 'door', {
      spec: {
        rules: [
          {
            backendRefs: [
              { name: 'fornt', port: 1 },
              { name: 'x', namespace: 'other', port: 1 },
            ],
          },
        ],
      },
    }),
  ],
  horizontalpodautoscalers: [
    object('HorizontalPodAutoscaler', 'web', { spec: { maxReplicas: 3, scaleTargetRef: { name: 'web' } } }),
  ],
  configmaps: [
    object('ConfigMap', 'files', { data: configFiles }),
    object('ConfigMap', 'settings', { data: { level: 'info', tuning: '-Xmx1g', 'pool.ini': 'size=1\n' } }),
    object('ConfigMap', 'hooks', { data: { before: 'true' } }),
    object('ConfigMap', 'risky', {
      data: { LD_PRELOAD: '/x', feed: 'http://evil.test', 'app.yaml': 'auth:\n  enabled: true\n' },
    }),
  ],
  networkpolicies: [object('NetworkPolicy', 'deny', { spec: { podSelector: {} } })],
  nodes: [
    node('worker', { pool: 'general', disk: 'ssd' }),
    node('boss', { pool: 'core', 'node-role.kubernetes.io/control-plane': '' }),
  ],
};

const graph = new DiagnosisGraph(
  snapshotOfRecording({ nowMs: 0, objects: structuredClone(objects) as never, logs: {} }),
);

/** Applies a patch to an object of a small namespace, as far as the server's dry run. `web:1` came before `web:2`. */
export function patchShop({
  object: ref,
  set,
}: PatchRequest): { before: object; after: object; wider: WiderPatch[] } | PatchRefusal {
  const before = Object.values(objects)
    .flat()
    .find(({ kind, metadata }) => kind === ref.kind && metadata.name === ref.name)!;
  const result = withFields(before, ref, set);
  if (!('after' in result)) return result;
  const earlierValues = (container: string, field: string) =>
    ref.name !== 'jvm' && container === 'app' && field === 'image' ? ['web:1'] : [];
  const judged = judgePatch({ ref, before, ...result, graph, earlierValues, ownNamespace: 'ops' });
  return 'wider' in judged ? { before, ...result, ...judged } : judged;
}
