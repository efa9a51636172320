import { beforeAll, expect, test } from 'vitest';
import { actuatorContract } from '../../contract/actuator-contract.ts';
import { doctorOutputOf } from '../../servers/integration-driver.ts';
import { type CapacityApis, type CapacityDriver, capacityContractFixture, kubeCondition } from './capacity-apis.ts';

const reserve = (id: string, nodes: number) =>
  ({ name: 'node-group.reserve', target: { kind: 'node-group', id }, params: { nodes } }) as const;
const settings = { placeholders: { namespace: 'default' } };
const allocatable = { cpu: '4', memory: '16Gi' };

let [apis, driver] = [] as unknown as [CapacityApis, CapacityDriver];

const seen = async (id: string, by = driver) => (await by.see()).nodeGroups!.find((one) => one.id === id)!;
const jobsOf = async (id: string) =>
  (await apis.list('Job')).filter(({ metadata }) => metadata.name.startsWith(`headroom-${id}-`));
const claimSpec = {
  nodeClassRef: { group: 'karpenter.kwok.sh', kind: 'KWOKNodeClass', name: 'any' },
  requirements: [],
};
const template = { spec: claimSpec };
const createNodeClaim = (name: string, status: object) =>
  apis.make('NodeClaim', { name, labels: { 'karpenter.sh/nodepool': name.slice(0, -6) } }, { spec: claimSpec, status });

async function pool(name: string, spec: object = {}) {
  await apis.make('NodePool', { name }, { spec: { template, ...spec }, status: { resources: allocatable } });
  await createNodeClaim(`${name}-aaaaa`, {
    allocatable,
    conditions: [kubeCondition('Launched', 'True')],
  });
}

export function headroomTests(started: () => CapacityApis, kubernetes: () => CapacityDriver): void {
  beforeAll(async () => {
    apis = started();
    driver = await apis.open('karpenter', settings);
    await pool('contract');
    await apis.make('PriorityClass', { name: 'homeostat-headroom' }, { value: -5, preemptionPolicy: 'Never' });
  });

  const reserved = async () => Number((await jobsOf('contract'))[0]?.spec.parallelism ?? 0);
  actuatorContract('Karpenter', () => ({
    ...capacityContractFixture(driver),
    effective: async () => reserve('contract', (await reserved()) + 1),
    onUnknownTarget: reserve('none', 1),
    generation: () => 'headroom',
    mark: async () => String(await reserved()),
  }));

  reservations();
  reports(kubernetes);
  changingPools();
}

function reservations(): void {
  test('headroom is one expiring Job within the pool’s limits, and is released', async () => {
    await pool('small', {
      limits: { cpu: '16' },
      template: { spec: { ...claimSpec, taints: [{ key: 'batch', effect: 'NoSchedule' }] } },
    });
    expect(await driver.act(reserve('small', 4))).toMatch(/^refused: .*allow 3 more nodes; 4 were requested/);
    await Promise.all([driver.act(reserve('small', 3)), driver.act(reserve('small', 3))]);
    const pod = {
      priorityClassName: 'homeostat-headroom',
      nodeSelector: { 'karpenter.sh/nodepool': 'small' },
      tolerations: [{ key: 'batch' }],
      containers: [{ resources: { requests: { cpu: '3', memory: '12Gi' } } }],
    };
    expect(await jobsOf('small')).toMatchObject([
      { spec: { parallelism: 3, activeDeadlineSeconds: 3_600, template: { spec: pod } } },
    ]);
    expect(await seen('small')).toMatchObject({ control: { by: 'headroom', reserved: 3 }, desired: 1, max: 4 });
    expect((await seen('small')).reservedReady).toBe(0);
    const { name, creationTimestamp: startTime } = (await jobsOf('small'))[0]!.metadata;
    await apis.set('Job', `${name}/status`, { '/status': { startTime, active: 3, ready: 2 } });
    expect((await seen('small')).reservedReady).toBe(2);
    expect(await driver.act(reserve('small', 0))).toMatch(/^ok/);
    expect(await jobsOf('small')).toEqual([]);
  });

  test('a Job that has expired holds nothing, and is replaced', async () => {
    await driver.act(reserve('small', 2));
    const [{ metadata }] = (await jobsOf('small')) as [Awaited<ReturnType<typeof jobsOf>>[number]];
    const expired = { type: 'FailureTarget', status: 'True', reason: 'DeadlineExceeded' };
    await apis.set('Job', `${metadata.name}/status`, {
      '/status': { startTime: metadata.creationTimestamp, conditions: [expired] },
    });
    expect((await seen('small')).control).toEqual({ by: 'headroom', reserved: 0 });
    expect(await driver.act(reserve('small', 2))).toMatch(/^ok/);
    expect((await jobsOf('small')).map((job) => job.metadata.uid === metadata.uid)).toEqual([false]);
  });

  test('placeholders that real pods could not preempt are refused, and `doctor` says so', async () => {
    await apis.make('PriorityClass', { name: 'normal' }, { value: 0 });
    const wrong = { kubeconfig: apis.kubeconfig, placeholders: { namespace: 'default', priorityClass: 'normal' } };
    expect(await (await apis.open('karpenter', wrong)).act(reserve('small', 3))).toMatch(/^refused: .*the value 0/);
    expect(await doctorOutputOf('karpenter', wrong)).toContain('WARN PriorityClass normal has the value 0');
  });

  test('a Cluster Autoscaler group is the nodes with its labels', async () => {
    await apis.make(
      'Node',
      { name: 'gke-1', labels: { pool: 'gke' } },
      { status: { capacity: allocatable, allocatable } },
    );
    const other = await apis.open('cluster-autoscaler', {
      ...settings,
      groups: { gke: { nodeSelector: { pool: 'gke' }, max: 3 } },
    });
    expect(
      [await other.act(reserve('gke', 3)), await other.act(reserve('gke', 2))].map((result) => result.split(':')[0]),
    ).toEqual(['refused', 'ok']);
    expect(await seen('gke', other)).toMatchObject({ control: { reserved: 2 }, members: [{ names: ['gke-1'] }] });
  });
}

function reports(kubernetes: () => CapacityDriver): void {
  test('placeholders are neither workloads nor jobs, and their label hides no other pod', async () => {
    const { metadata, spec } = (await jobsOf('small'))[0]!;
    const template = spec.template as { metadata: object; spec: object };
    const ownerReferences = [
      { apiVersion: 'batch/v1', kind: 'Job', name: metadata.name, uid: metadata.uid, controller: true },
    ];
    await apis.make(
      'Pod',
      { ...template.metadata, name: `${metadata.name}-x`, ownerReferences },
      { spec: template.spec },
    );
    await apis.make(
      'Pod',
      { name: 'headroom-real', labels: metadata.labels },
      { spec: { containers: [{ name: 'a', image: 'a' }] } },
    );
    const { instances, workloads, jobs, conditions } = await kubernetes().see();
    expect(instances!.map(({ name }) => name)).toEqual(['headroom-real']);
    expect(JSON.stringify([workloads, jobs, conditions])).not.toContain('headroom-small');
  });

  test('failed launches, sold-out capacity and spot interruptions are reported', async () => {
    await pool('spot');
    await createNodeClaim('spot-bbbbb', {
      conditions: [kubeCondition('Launched', 'Unknown', 'VCPULimitExceeded')],
    });
    await createNodeClaim('spot-ccccc', {
      conditions: [kubeCondition('Launched', 'Unknown', 'AwaitingReconciliation')],
    });
    const warn = (name: string, reason: string) =>
      apis.make('Event', { name }, { type: 'Warning', reason, involvedObject: { kind: 'NodeClaim', name } });
    const notice = await warn('spot-aaaaa', 'SpotInterrupted');
    await warn('spot-zzzzz', 'InsufficientCapacityError');
    const interruptionAtMs = Date.parse(notice.metadata.creationTimestamp) + 120_000;
    expect(await seen('spot')).toMatchObject({
      failure: { cause: 'no-capacity' },
      members: [{ interruptionAtMs }, { state: 'failed', failure: { cause: 'quota-exceeded' } }, { state: 'starting' }],
    });
    expect((await seen('small')).failure).toBeUndefined();
  });
}

function changingPools(): void {
  test('cores and bytes are reserved as asked, in a Job that is replaced only for pods of another size', async () => {
    await pool('sized');
    const order = async (nodes: number, pods: number, cpuCores: number) => {
      const headroom = { pods, cpuCores, memoryBytes: pods * 2 ** 30 };
      expect(await driver.act({ ...reserve('sized', nodes), params: { nodes, ...headroom } })).toMatch(/^ok/);
      expect(await seen('sized')).toMatchObject({ control: { reserved: nodes }, headroom, nodeSize: { cpuCores: 4 } });
      return (await jobsOf('sized'))[0]!.metadata;
    };
    const { uid, name, creationTimestamp: startTime } = await order(2, 7, 4.9);
    await apis.set('Job', `${name}/status`, { '/status': { startTime, active: 7, ready: 3 } });
    expect((await seen('sized')).headroomReady).toEqual({ cpuCores: 2.1, memoryBytes: 3 * 2 ** 30 });
    expect((await order(1, 3, 2.1)).uid).toBe(uid);
    expect((await order(1, 3, 0)).uid).not.toBe(uid);
  });

  test('a reservation in a pool of mixed sizes keeps its node size until it is released', async () => {
    const large = { allocatable: { cpu: '64', memory: '256Gi' } };
    await pool('mixed');
    await createNodeClaim('mixed-bbbbb', large);
    expect(await driver.act(reserve('mixed', 2))).toMatch(/^ok/);
    await createNodeClaim('mixed-ccccc', large);
    expect((await seen('mixed')).nodeSize).toEqual({ cpuCores: 4, memoryBytes: 2 ** 34 });
    expect(await driver.act(reserve('mixed', 0))).toMatch(/^ok/);
    expect((await seen('mixed')).nodeSize).toEqual({ cpuCores: 64, memoryBytes: 2 ** 38 });
  });

  test('the failure of a NodePool is current for as long as it is not ready', async () => {
    const ready = kubeCondition('Ready', 'False');
    await apis.make('NodePool', { name: 'broken' }, { spec: { template }, status: { conditions: [ready] } });
    expect((await seen('broken')).failure!.atMs).toBeGreaterThan(Date.parse(ready.lastTransitionTime));
    await apis.set('NodePool', 'broken/status', { '/status/conditions/0/status': 'True' });
    expect((await seen('broken')).failure).toBeUndefined();
  });
}
