import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineActionResponse, FreshFactsResponse } from '../../../agent/ports.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import type { ObjectMeta } from '../../../engines/kubernetes/objects.ts';
import type { KubeRequest } from '../../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { lastPart } from '../../contract/watch-collector.ts';
import { type KubeObjects, kubeObjects } from '../../servers/controllers/objects.ts';
import { installCrds } from '../../servers/controllers/published.ts';
import { startKubeApiServer } from '../../servers/kube-apiserver.ts';
import { until } from '../../servers/until.ts';

/* A real API server with the projects' published CRDs and without any controller. The tests write what those would. */

const kinds = {
  Cluster: 'cluster.x-k8s.io/v1beta1',
  MachineDeployment: 'cluster.x-k8s.io/v1beta1',
  MachinePool: 'cluster.x-k8s.io/v1beta1',
  Machine: 'cluster.x-k8s.io/v1beta1',
  NodePool: 'karpenter.sh/v1',
  NodeClaim: 'karpenter.sh/v1',
  Revision: 'serving.knative.dev/v1',
  Route: 'serving.knative.dev/v1',
  ScaledObject: 'keda.sh/v1alpha1',
};
const builtIn = {
  Deployment: 'apps/v1',
  Job: 'batch/v1',
  PriorityClass: 'scheduling.k8s.io/v1',
  Event: 'v1',
  Node: 'v1',
  Pod: 'v1',
};
type Kind = keyof typeof kinds | keyof typeof builtIn;

const ofCluster = (kind: string) => /^(Node|PriorityClass)/.test(kind);
const pluralOf = (kind: string) => kind.toLowerCase() + (kind.endsWith('s') ? 'es' : 's');
const apiVersionOf = (kind: Kind) => ({ ...kinds, ...builtIn })[kind];

function pathOf(kind: Kind, name = ''): string {
  const root = apiVersionOf(kind) === 'v1' ? '/api/v1' : `/apis/${apiVersionOf(kind)}`;
  return `${root}${ofCluster(kind) ? '' : '/namespaces/default'}/${pluralOf(kind)}${name && `/${name}`}`;
}

const crdsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

/** Without the conversion webhook, only one version of Cluster API can be served at a time. */
async function serveClusterApi(objects: KubeObjects, version: 'v1beta1' | 'v1beta2'): Promise<void> {
  const flags = ['v1beta1', 'v1beta2'].flatMap((name, i) =>
    ['served', 'storage'].map((flag) => [`/spec/versions/${i}/${flag}`, name === version]),
  );
  for (const kind of ['Cluster', 'MachineDeployment', 'MachinePool', 'Machine'] as const) {
    await objects.set(`${crdsPath}/${pluralOf(kind)}.cluster.x-k8s.io`, Object.fromEntries(flags));
    const isServed = (name: string) => objects.list(pathOf(kind).replace('v1beta1', name)).then(Boolean, () => false);
    await until(
      `only ${version} is served`,
      async () => (await isServed(version)) && !(await isServed(version === 'v1beta1' ? 'v1beta2' : 'v1beta1')),
    );
  }
}

export interface StoredResource {
  readonly metadata: ObjectMeta;
  readonly spec: Record<string, unknown>;
}

export async function openDriver(kind: string, settings: object) {
  const integration = builtInIntegrations.find((one) => one.kind === kind)!;
  const context = {
    ...systemTime,
    pathOf: String,
    calls: { take: () => true, used: () => 0, perMinute: Infinity },
    kept: { read: () => null, write: () => {} },
  };
  const open = await integration.open(integration.settings.parse(settings), context as never);
  if (!open.ok) throw new Error(JSON.stringify(open));
  const { collector } = open;
  if (kind === 'kubernetes' || kind === 'docker')
    await new Promise<void>((seen) =>
      collector.start(
        (batch) => batch.some((observation) => observation.kind === 'inventory') && seen(),
        () => {},
      ),
    );
  return {
    actuator: open.actuator!,
    close: collector.stop,
    async see(id = 'default/any') {
      const request = { entities: [{ kind: 'workload', id }], timeoutMs: 30_000 } as const;
      const facts = await new Promise<FreshFactsResponse>((done) => collector.readFacts(request, done));
      if (!facts.ok) throw new Error(facts.message);
      return lastPart(facts.observations)!;
    },
    /** Runs the action and returns `STATUS: detail`. */
    async act(spec: ActionSpec, actionId: string = randomUUID()) {
      const call = {
        actionId: actionId as never,
        incidentId: 'INC-1',
        spec,
        epoch: 1,
        generation: null,
        timeoutMs: 30_000,
      } as const;
      const { status, detail } = await new Promise<EngineActionResponse>((done) => open.actuator!.apply(call, done));
      return `${status}: ${detail}`;
    },
  };
}

export async function startCapacityApis() {
  const server = await startKubeApiServer();
  const api = await connectToKubernetes({ kubeconfig: server.kubeconfig });
  const ask = (method: NonNullable<KubeRequest['method']>, path: string, body?: object) =>
    api.request({ method, path, ...(body && { body }) }) as Promise<StoredResource>;
  const objects = await kubeObjects(server.kubeconfig);
  const custom = Object.keys(kinds) as (keyof typeof kinds)[];
  try {
    await installCrds(server, 'cluster-api', /_(clusters|machine(s|deployments|pools))\.yaml/);
    await installCrds(server, 'karpenter', /_node(pools|claims)/);
    await installCrds(server, 'knative', /^(revision|route)/);
    await installCrds(server, 'keda', /scaledobjects/);
    await serveClusterApi(objects, 'v1beta1');
    for (const kind of custom) await until(`${kind} is served`, () => ask('GET', pathOf(kind)));
  } catch (error) {
    await server.stop();
    throw error;
  }
  return {
    ...server,
    open: (kind: string, settings: object = {}) => openDriver(kind, { kubeconfig: server.kubeconfig, ...settings }),
    async make(kind: Kind, metadata: object, rest: object = {}, manager = 'test') {
      const made = await ask('POST', `${pathOf(kind)}?fieldManager=${manager}`, {
        apiVersion: apiVersionOf(kind),
        kind,
        metadata,
        ...rest,
      });
      if (kind in kinds && 'status' in rest)
        await objects.set(pathOf(kind, `${made.metadata.name}/status`), { '/status': rest.status });
      return made;
    },
    objects,
    post: (path: string, body: object) => ask('POST', path, body),
    get: (kind: Kind, name: string) => ask('GET', pathOf(kind, name)),
    list: async (kind: Kind) => ((await ask('GET', pathOf(kind))) as unknown as { items: StoredResource[] }).items,
    remove: (kind: Kind, name: string) => ask('DELETE', pathOf(kind, name)),
    /** @param fields new values, keyed by JSON pointer */
    set: (kind: Kind, name: string, fields: Record<string, unknown>) => objects.set(pathOf(kind, name), fields),
    serveV1beta2: () => serveClusterApi(objects, 'v1beta2'),
    /** Creates a user with only these RBAC rules, waits until they apply, and returns its kubeconfig. */
    async userWith(name: string, rules: readonly object[]) {
      const [apiGroup, metadata] = ['rbac.authorization.k8s.io', { name }];
      await ask('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata });
      await ask('POST', `/apis/${apiGroup}/v1/clusterroles`, { metadata, rules });
      const [roleRef, subject] = [
        { apiGroup, kind: 'ClusterRole', name },
        { kind: 'ServiceAccount', name, namespace: 'default' },
      ];
      await ask('POST', `/apis/${apiGroup}/v1/clusterrolebindings`, { metadata, roleRef, subjects: [subject] });
      const issued = await ask('POST', `/api/v1/namespaces/default/serviceaccounts/${name}/token`, { spec: {} });
      const users = [{ name: 'test', user: (issued as unknown as { status: { token: string } }).status }];
      const kubeconfig = join(server.folder, name);
      writeFileSync(kubeconfig, JSON.stringify({ ...JSON.parse(readFileSync(server.kubeconfig, 'utf8')), users }));
      await until('the role applies', async () =>
        (await connectToKubernetes({ kubeconfig })).request({ path: pathOf('Machine') }),
      );
      return kubeconfig;
    },
  };
}

export type CapacityApis = Awaited<ReturnType<typeof startCapacityApis>>;
export type CapacityDriver = Awaited<ReturnType<CapacityApis['open']>>;

/**
 * The common fields of an `actuatorContract` fixture. The clock is 61 s behind, so that a request without a visible
 * effect counts as lost.
 */
export const capacityContractFixture = (driver: CapacityDriver) => ({
  actuator: driver.actuator,
  clock: { nowMs: () => Date.now() - 61_000 },
  passTime: null,
  unsupported: {
    name: 'node-group.park-node',
    target: { kind: 'node-group', id: 'any' },
    params: { member: 'any' },
  } as const,
  close: () => {},
});

/** A status condition with the fields that the CRDs require. */
export const kubeCondition = (type: string, status: string, reason = type, message = reason) => ({
  type,
  status,
  reason,
  message,
  lastTransitionTime: '2020-01-01T00:00:00Z',
});
