import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineActionResponse, FreshFactsResponse } from '../../../agent/ports.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { kubernetesIntegration } from '../../../engines/kubernetes/integration.ts';
import type { KubernetesObject, Pod } from '../../../engines/kubernetes/objects.ts';
import type { KubernetesApi } from '../../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { lastPart } from '../../contract/watch-collector.ts';
import { startKubeApiServer } from '../../servers/kube-apiserver.ts';
import { until } from '../../servers/until.ts';

const pods = '/api/v1/namespaces/kafka/pods';
const labels = { 'strimzi.io/kind': 'Kafka', 'strimzi.io/cluster': 'main', 'strimzi.io/name': 'main-kafka' };
const names = [0, 1, 2].map((n) => `main-pool-${n}`);
const containers = [{ name: 'kafka', image: 'kafka:1' }];
const conditions = [{ type: 'Ready', status: 'True' }];

/** Based on Strimzi's published CRDs, with only the fields that the agent reads. */
function definitions(served: 'v1beta2' | 'v1'): string {
  const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const properties = { selector: open, pods: { type: 'array', items: open } };
  const crd = (group: string, kind: string, spec: object) => {
    const plural = `${kind.toLowerCase()}s`;
    const schema = { openAPIV3Schema: { type: 'object', properties: { spec, status: open } } };
    const versions = ['v1beta2', 'v1'].map((name) => ({
      name,
      served: name === served,
      storage: name === served,
      schema,
    }));
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    };
  };
  const items = [
    crd('core.strimzi.io', 'StrimziPodSet', { type: 'object', required: ['selector', 'pods'], properties }),
    crd('kafka.strimzi.io', 'Kafka', open),
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/**
 * Creates a three-pod Kafka cluster with Drain Cleaner's PodDisruptionBudget, and a fake Strimzi operator that
 * reconciles on demand.
 */
async function imitateOperator(api: KubernetesApi) {
  const post = (path: string, body: object) => api.request({ method: 'POST', path, body }) as Promise<KubernetesObject>;
  const make = (apiVersion: string, kind: string, name: string, spec: object) =>
    post(`/apis/${apiVersion}/namespaces/kafka/${kind.toLowerCase()}s`, {
      apiVersion,
      kind,
      metadata: { name, labels },
      spec,
    });
  await post('/api/v1/namespaces', { metadata: { name: 'kafka' } });
  for (const name of ['node-0', 'node-1', 'node-2', 'spare'])
    await post('/api/v1/nodes', { metadata: { name }, status: { conditions } });
  await until('Kafka is served', () => make('kafka.strimzi.io/v1beta2', 'Kafka', 'main', {}));
  const [apiVersion, kind, selector] = ['core.strimzi.io/v1beta2', 'StrimziPodSet', { matchLabels: labels }];
  const declared = names.map((name) => ({ metadata: { name, labels }, spec: { containers } }));
  const set = await make(apiVersion, kind, 'main-pool', { selector, pods: declared });
  await make('policy/v1', 'PodDisruptionBudget', 'main-kafka', { selector, minAvailable: 3 });
  const ownerReferences = [{ apiVersion, kind, name: 'main-pool', uid: set.metadata.uid, controller: true }];
  const pod = (name: string) => api.request({ path: `${pods}/${name}` }) as Promise<Pod>;
  const remove = (name: string) =>
    api.request({ method: 'DELETE', path: `${pods}/${name}`, body: { gracePeriodSeconds: 0 } });
  const reconcile = async () => {
    for (const [n, name] of names.entries()) {
      const old = await pod(name).catch(() => null);
      if (old !== null && old.metadata.annotations?.['strimzi.io/manual-rolling-update'] !== 'true') continue;
      if (old !== null) await remove(name);
      const spec = { containers, nodeName: old === null ? `node-${n}` : 'spare' };
      await post(pods, { metadata: { name, labels, ownerReferences }, spec });
      const state = { running: { startedAt: new Date().toISOString() } };
      const containerStatuses = [{ ...containers[0], imageID: '', ready: true, restartCount: 0, state }];
      const value = { phase: 'Running', conditions, containerStatuses };
      const body = Object.entries(value).map(([key, one]) => ({ op: 'add', path: `/status/${key}`, value: one }));
      await api.request({ method: 'PATCH', path: `${pods}/${name}/status`, body });
    }
  };
  await reconcile();
  return { post, pod, remove, reconcile };
}

/** Opens the Kubernetes integration with only a kubeconfig. */
async function openAgent(kubeconfig: string) {
  const context = { ...systemTime, pathOf: (path: string) => path, kept: { read: () => null, write: () => {} } };
  const open = await kubernetesIntegration.open(
    kubernetesIntegration.settings.parse({ kubeconfig, kubelets: 'none' }),
    context as never,
  );
  if (!open.ok) throw new Error(JSON.stringify(open));
  const { collector, actuator } = open;
  await new Promise<void>((seen) =>
    collector.start(
      ([first]) => first?.kind === 'inventory' && seen(),
      () => {},
    ),
  );
  let count = 0;
  return {
    close: collector.stop,
    async see() {
      const request = { entities: [{ kind: 'workload', id: 'kafka/main-pool' }], timeoutMs: 30_000 } as const;
      const facts = await new Promise<FreshFactsResponse>((done) => collector.readFacts(request, done));
      if (!facts.ok) throw new Error(facts.message);
      return lastPart(facts.observations)!;
    },
    async act(spec: ActionSpec, generation: string | null = null) {
      count += 1;
      const timeoutMs = spec.name === 'instance.restart' ? 6_000 : 30_000;
      const call = { actionId: `D-${count}.1`, incidentId: 'INC-1', spec, epoch: 1, generation, timeoutMs } as const;
      return {
        answer: await new Promise<EngineActionResponse>((done) => actuator!.apply(call, done)),
        readBack: (ageMs = 0, mayWithdraw = true) =>
          new Promise<EngineActionResponse>((done) =>
            actuator!.readBack({ ...call, mayWithdraw }, Date.now() - ageMs, done),
          ),
      };
    },
  };
}

/**
 * Creates a Deployment with an earlier revision.
 * @returns the version of that revision
 */
async function deploy(post: (path: string, body: object) => Promise<KubernetesObject>, name: string, more: object) {
  const specOf = (image: string) => ({
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'app', image }] } },
  });
  const apps = '/apis/apps/v1/namespaces/kafka';
  const { metadata } = await post(`${apps}/deployments`, { metadata: { name, ...more }, spec: specOf('app:2') });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid: metadata.uid, controller: true }];
  const old = { name: `${name}-old`, labels: { 'pod-template-hash': 'old' }, ownerReferences };
  await post(`${apps}/replicasets`, { metadata: old, spec: specOf('app:1') });
  return 'app:1 (old)';
}

export async function startFakeStrimzi() {
  const server = await startKubeApiServer();
  const kubectl = (args: string, input = '') => server.kubectl(['-n', 'kafka', ...args.split(' ')], input);
  try {
    kubectl('apply --validate=false -f -', definitions('v1beta2'));
    kubectl('wait --for=condition=Established crd --all');
    const api = await connectToKubernetes({ kubeconfig: server.kubeconfig });
    const operator = await imitateOperator(api);
    const agent = await openAgent(server.kubeconfig);
    const findHelm = ['-c', './build helm >&2 && . ./settings.sh && printf %s "$programs/helm"'];
    return {
      ...operator,
      ...agent,
      kubectl,
      kubeconfig: server.kubeconfig,
      helm: execFileSync('bash', findHelm, {
        cwd: join(import.meta.dirname, '../../../examples/kubernetes'),
        encoding: 'utf8',
      }),
      deploy: (name: string, metadata: object) => deploy(operator.post, name, metadata),
      async upgrade() {
        kubectl('apply --validate=false -f -', definitions('v1'));
        for (const group of ['core', 'kafka'])
          await until('v1 is served', () => api.request({ path: `/apis/${group}.strimzi.io/v1` }));
      },
      kubeconfigOf(account: string) {
        kubectl(`create serviceaccount ${account}`);
        const users = [{ name: 'test', user: { token: kubectl(`create token ${account}`).trim() } }];
        const file = join(server.folder, account);
        writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(server.kubeconfig, 'utf8')), users }));
        return file;
      },
      stop: () => Promise.try(agent.close).finally(server.stop),
    };
  } catch (error) {
    await server.stop();
    throw error;
  }
}

export type FakeStrimzi = Awaited<ReturnType<typeof startFakeStrimzi>>;
