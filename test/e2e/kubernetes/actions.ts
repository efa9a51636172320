import { expect, test } from 'vitest';
import type { EngineActionResponse, FreshFactsResponse } from '../../../agent/ports.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { KubeChangeHistory } from '../../../engines/kubernetes/history/change-history.ts';
import { KubeRevertCandidates } from '../../../engines/kubernetes/history/change-list.ts';
import { kubernetesActuator } from '../../../engines/kubernetes/kubernetes-actuator.ts';
import { kubernetesCollector } from '../../../engines/kubernetes/kubernetes-collector.ts';
import { PullRequestTracker } from '../../../engines/kubernetes/pull-requests.ts';
import type { KubernetesApi } from '../../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import type { InventoryObservation } from '../../../model/observation.ts';
import { RandomStreams } from '../../../sim/twin/kernel/random.ts';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import {
  adminShell,
  appManifest,
  hpaManifest,
  kubeconfig,
  pdbManifest,
  quotaManifest,
  TestNamespace,
} from './cluster.ts';

/** Opens a collector and an actuator on one namespace, without an agent. */
export async function openKubernetesDriver(
  { name }: TestNamespace,
  file = kubeconfig,
  wrapApi = (api: KubernetesApi) => api,
) {
  const api = await connectToKubernetes({ kubeconfig: file });
  const pullRequests = new PullRequestTracker([], { ...systemTime, store: { read: () => null, write: () => {} } });
  const reverts = new KubeRevertCandidates(new KubeChangeHistory(), systemTime.clock);
  const collector = kubernetesCollector({
    open: async () => api,
    namespaces: [name],
    kubelets: 'none',
    pullRequests,
    reverts,
    ...systemTime,
  });
  const actuator = kubernetesActuator({
    open: async () => wrapApi(api),
    podInSlot: collector.podInSlot,
    pullRequests,
    reverts,
  });
  await new Promise<void>((seen) =>
    collector.start(
      ([first]) => first?.kind === 'inventory' && seen(),
      () => {},
    ),
  );
  let number = 0;
  return {
    workload: (own = 'app') => ({ kind: 'workload', id: `${name}/${own}` }) as const,
    async see(): Promise<Required<InventoryPart>> {
      const entities = [this.workload()];
      const facts = await new Promise<FreshFactsResponse>((done) =>
        collector.readFacts({ entities, timeoutMs: 30_000 }, done),
      );
      if (!facts.ok) throw new Error(facts.message);
      return (facts.observations[0] as InventoryObservation).part as Required<InventoryPart>;
    },
    /** Runs the action, reads it back, and returns `STATUS READ-BACK-STATUS: DETAIL`. */
    async act(spec: ActionSpec, generation: string | null = null): Promise<string> {
      number += 1;
      const call = {
        actionId: `D-${number}.1`,
        incidentId: 'INC-1',
        spec,
        epoch: 1,
        generation,
        timeoutMs: 30_000,
      } as const;
      const { status, detail } = await new Promise<EngineActionResponse>((done) => actuator.apply(call, done));
      const back = await new Promise<EngineActionResponse>((done) => actuator.readBack(call, 0, done));
      return `${status} ${back.status}: ${detail}`;
    },
    [Symbol.dispose]: collector.stop,
  };
}

export function ownerTests(): void {
  test('an autoscaler keeps the count: its floor is moved, and put back', async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ replicas: 3 }), hpaManifest('app', 2, 9));
    using driver = await openKubernetesDriver(space);
    const scale = (to: number) => driver.act({ name: 'workload.scale', target: driver.workload(), params: { to } });
    expect(await scale(5)).toMatch(/^ok ok: .*minReplicas from 2 to 5/);
    expect(await scale(50)).toMatch(/^refused .*50 replicas exceed maxReplicas 9 /);
    expect(await scale(3)).toMatch(/^ok .*minReplicas from 5 to 2/);
  });

  /** The test creates the objects that the RabbitMQ operator would. */
  test('what a known operator keeps is changed in the object of that; else the patch is printed', async () => {
    await using space = await TestNamespace.create();
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const [group, kind, plural] = ['rabbitmq.com', 'RabbitmqCluster', 'rabbitmqclusters'];
    const spec = {
      group,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1beta1', served: true, storage: true, schema }],
    };
    await space.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec,
    });
    const own = { apiVersion: `${group}/v1beta1`, kind };
    await until('its kind is served', 60_000, () =>
      space.apply({ ...own, metadata: { name: 'mq' }, spec: { replicas: 2 } }).then(
        () => true,
        () => false,
      ),
    );
    const ownerReferences = [
      { ...own, name: 'mq', uid: await space.get(`${plural}/mq`, '.metadata.uid'), controller: true },
    ];
    await space.start(
      appManifest({ kind: 'StatefulSet', metadata: { ownerReferences }, container: { name: 'rabbitmq' } }),
    );
    using driver = await openKubernetesDriver(space);
    const target = driver.workload();

    expect(await driver.act({ name: 'workload.scale', target, params: { to: 3 } })).toMatch(/^ok ok: RabbitmqCluster/);
    expect(
      await driver.act({ name: 'workload.set-resources', target, params: { cpuCores: null, memoryBytes: 2 ** 30 } }),
    ).toMatch(/^ok ok/);
    expect(await driver.act({ name: 'workload.restart', target, params: {} })).toMatch(
      /^refused refused: the operator of .*"op":"add"/,
    );
    await space.kubectl(`label ${plural}/mq kustomize.toolkit.fluxcd.io/name=infra`);
    expect(await driver.act({ name: 'workload.scale', target, params: { to: 5 } })).toMatch(
      /^refused refused: Flux object infra .*no repository.*"value":5/,
    );
    expect(JSON.parse(await space.get(`${plural}/mq`, '.spec'))).toEqual({
      replicas: 3,
      resources: { limits: { memory: '1Gi' } },
    });
    expect(await space.get('statefulset/app', '.metadata.generation')).toBe('1');
  });

  test('a budget that lets nobody go is told ahead, with a full quota, and the server refuses the eviction', async ({
    expect,
  }) => {
    await using space = await TestNamespace.create();
    await space.start(appManifest(), pdbManifest(2));
    // Apply the quota last: pods admitted during its first count are missed until the next count, five minutes later.
    await space.apply(quotaManifest(2));
    using driver = await openKubernetesDriver(space);
    const kinds = async () =>
      (await driver.see()).warnings.flatMap(({ about, kind }) => (about.includes(space.name) ? kind : []));
    await expect.poll(kinds, { timeout: 120_000, interval: 500 }).toEqual(['nearly-used', 'blocks-drains']);
    const { id, generation } = (await driver.see()).instances[0]!;
    const answer = await driver.act(
      { name: 'instance.restart', target: { kind: 'instance', id }, params: { graceMs: 0 } },
      generation,
    );
    expect(answer).toMatch(/^refused refused: temporarily refused .*disruption budget/);
  });
}

/** Manual edits as JSON patches, with new values in every round. */
const manualEdits: readonly ((round: number, replicas: number) => { path: string; value: unknown })[] = [
  (_, replicas) => ({ path: '/spec/replicas', value: (replicas + 1) % 3 }),
  (round) => ({ path: '/spec/template/spec/containers/0/image', value: `app:${round}` }),
  (round) => ({
    path: '/spec/template/spec/containers/0/resources',
    value: { limits: { memory: `${2 * round + 1}Mi` } },
  }),
];

export function concurrentChangeTests(): void {
  test.each([
    ['node.kubernetes.io/unreachable', /^ok ok: .*Cordon/],
    ['reserved', /^refused refused: conflict/],
  ])('a node gets the taint %s while it is being cordoned', async (key, answer) => {
    await using space = await TestNamespace.create();
    await using after = new AsyncDisposableStack();
    const id = space.name;
    await space.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: id } });
    after.defer(async () => void (await adminShell(`kubectl delete node ${id}`)));
    using driver = await openKubernetesDriver(space, kubeconfig, (api) => ({
      ...api,
      async request(request) {
        if (request.path.includes('dryRun')) await adminShell(`kubectl taint --overwrite node ${id} ${key}:NoExecute`);
        return api.request(request);
      },
    }));
    expect(await driver.act({ name: 'node.cordon', target: { kind: 'node', id }, params: {} })).toMatch(answer);
  });

  const rounds = isNightly ? 1_000 : 50;
  test(`a person changes the same workload before, between or after the requests of an act, ${rounds} times`, async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ replicas: 1, spec: { revisionHistoryLimit: 1 } }));
    const admin = await connectToKubernetes({ kubeconfig });
    const path = `/apis/apps/v1/namespaces/${space.name}/deployments/app`;
    const read = async () =>
      (await admin.request({ path })) as { metadata: { generation: number }; spec: { replicas: number } };
    let [requestsLeft, editManually] = [0, async (): Promise<unknown> => null];
    using driver = await openKubernetesDriver(space, kubeconfig, (api) => ({
      ...api,
      async request(request) {
        if (requestsLeft-- === 0) await editManually();
        return api.request(request);
      },
    }));
    const answers = new Set<boolean>();
    for (let round = 1; round <= rounds; round += 1) {
      const random = new RandomStreams(round).of('interleaving');
      const draw = (count: number) => random.below(count);
      const [before, { workloads }, target] = [await read(), await driver.see(), driver.workload()];
      const edit = manualEdits[draw(3)]!(round, before.spec.replicas);
      let [manualGeneration, manualSpec] = [0, {}];
      editManually = async () => {
        const after = (await admin.request({
          method: 'PATCH',
          path: `${path}?fieldManager=kubectl-edit`,
          body: [{ op: 'add', ...edit }],
        })) as typeof before;
        [manualGeneration, manualSpec] = [after.metadata.generation, after.spec];
      };
      const actions: ActionSpec[] = [
        { name: 'workload.scale', target, params: { to: (before.spec.replicas + 2) % 3 } },
        { name: 'workload.set-resources', target, params: { cpuCores: null, memoryBytes: 2 * round * 2 ** 20 } },
        { name: 'workload.restart', target, params: {} },
      ];
      requestsLeft = draw(7);
      const isDone = (await driver.act(actions[draw(3)]!, workloads[0]!.generation)).startsWith('ok');
      if (manualGeneration === 0) await editManually();
      const after = await read();
      expect(after.spec, `seed ${round}: the person has the last word`).toEqual(manualSpec);
      expect(after.metadata.generation - before.metadata.generation, `seed ${round}: once each`).toBe(isDone ? 2 : 1);
      answers.add(isDone);
    }
    expect(answers.size).toBe(2);
  }, 1_800_000);
}
