import { beforeAll, expect, test } from 'vitest';
import { clusterApiPermissions } from '../../../engines/cluster-api/permissions.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { nodeGroupGeneration } from '../../../model/capacity/node-group.ts';
import { actuatorContract } from '../../contract/actuator-contract.ts';
import { doctorOutputOf } from '../../servers/integration-driver.ts';
import { type CapacityApis, type CapacityDriver, capacityContractFixture, kubeCondition } from './capacity-apis.ts';

const [mark, minKey, maxKey] = [
  'delete-machine',
  'cluster-api-autoscaler-node-group-min-size',
  'cluster-api-autoscaler-node-group-max-size',
].map((name) => `cluster.x-k8s.io/${name}`) as [string, string, string];
const on = (name: string, id: string, params: object) =>
  ({ name: `node-group.${name}`, target: { kind: 'node-group', id }, params }) as ActionSpec;
const remove = (id: string, n = 1) => on('remove-node', id, { member: `${id}-${n}` });
const settings = { cluster: 'prod' };
const machineSpec = {
  clusterName: 'prod',
  bootstrap: { dataSecretName: 'any' },
  infrastructureRef: { kind: 'Any', name: 'any' },
};

let [apis, driver] = [] as unknown as [CapacityApis, CapacityDriver];

interface GroupOverrides {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly manager?: string;
  /** Overrides keyed by Machine index. */
  readonly machines?: Readonly<Record<number, { metadata?: object; status?: object }>>;
}

async function group(
  name: string,
  more: GroupOverrides = {},
  kind: 'MachineDeployment' | 'MachinePool' = 'MachineDeployment',
) {
  await apis.make(
    kind,
    { name, ...more.metadata },
    { spec: { clusterName: 'prod', replicas: 3, selector: {}, template: { spec: machineSpec }, ...more.spec } },
    more.manager,
  );
  await apis.set(kind, `${name}/status`, {
    '/status': { observedGeneration: 1, replicas: 3, updatedReplicas: 3, ...more.status },
  });
  const labels = {
    'cluster.x-k8s.io/cluster-name': 'prod',
    [`cluster.x-k8s.io/${kind === 'MachinePool' ? 'pool' : 'deployment'}-name`]: name,
  };
  for (const n of [0, 1, 2]) {
    const { metadata, status = { phase: 'Running', nodeRef: { name: `node-${n}` } } } = more.machines?.[n] ?? {};
    await apis.make(
      'Machine',
      { name: `${name}-${n}`, labels, ...metadata },
      { spec: { ...machineSpec, failureDomain: 'a' }, status },
    );
  }
}

/** Returns the replica count, followed by the Machines that are marked for deletion. */
async function stateOf(name: string) {
  const marked = (await apis.list('Machine')).filter(
    ({ metadata }) => metadata.name.startsWith(`${name}-`) && metadata.annotations?.[mark],
  );
  return [(await apis.get('MachineDeployment', name)).spec.replicas, ...marked.map(({ metadata }) => metadata.name)];
}

const seen = async (id: string) => (await driver.see()).nodeGroups!.find((one) => one.id === id)!;

export function clusterApiTests(started: () => CapacityApis): void {
  beforeAll(async () => {
    apis = started();
    const machineDeployments = [
      { name: 'fixed', class: 'any', replicas: 3 },
      { name: 'floored', class: 'any', metadata: { annotations: { [minKey]: '1' } } },
    ];
    await apis.make(
      'Cluster',
      { name: 'prod' },
      { spec: { topology: { class: 'any', version: 'v1.34.0', workers: { machineDeployments } } } },
    );
    await group('contract');
    driver = await apis.open('cluster-api', settings);
  });

  const replicas = async () => Number((await stateOf('contract'))[0]);
  actuatorContract('Cluster API', () => ({
    ...capacityContractFixture(driver),
    effective: async () => on('grow', 'contract', { to: (await replicas()) + 1 }),
    onUnknownTarget: on('grow', 'none', { to: 9 }),
    generation: async () => nodeGroupGeneration(await seen('contract')),
    mark: async () => String(await replicas()),
  }));

  removals();
  refusals();
  floors();
  reports();
}

function removals(): void {
  test('a removal marks the Machine and decrements once, however often and by whichever process it is repeated', async () => {
    await group('once');
    const others = await Promise.all([1, 2].map(() => apis.open('cluster-api', settings)));
    await Promise.all([driver, ...others].map((one) => one.act(remove('once'), 'D-7.1')));
    expect(await stateOf('once')).toEqual([2, 'once-1']);
    await apis.set('MachineDeployment', 'once/status', { '/status/observedGeneration': 2 });
    expect(await driver.act(remove('once'))).toMatch(/^ok/);
    expect(await driver.act(remove('once', 2))).toMatch(/^refused: .* is scaling: it has 3 Machines for 2 replicas/);
    await apis.remove('Machine', 'once-1');
    expect(await driver.act(remove('once'))).toMatch(/^ok/);
    expect(await driver.act(on('grow', 'once', { to: 1 }))).toMatch(/^ok/);
    expect(await stateOf('once')).toEqual([2]);
  });

  test('after a crash between the two writes the removal is finished, or its mark is withdrawn', async () => {
    const machines = { 1: { metadata: { annotations: { [mark]: 'true', 'homeostat.dev/removal': 'D-8.1 3' } } } };
    for (const name of ['resumed', 'replaced']) await group(name, { machines });
    expect(await driver.act(remove('resumed'), 'D-8.1')).toMatch(/^ok/);
    expect(await driver.act(remove('replaced', 2))).toMatch(/^ok/);
    expect([await stateOf('resumed'), await stateOf('replaced')]).toEqual([
      [2, 'resumed-1'],
      [2, 'replaced-2'],
    ]);
  });

  test('the documented permissions suffice, and a decrement that is forbidden leaves no mark', async () => {
    const rule = (resources: string[], verbs: string[]) => ({ apiGroups: ['cluster.x-k8s.io'], resources, verbs });
    const [read, written] = [clusterApiPermissions.types, clusterApiPermissions.written].map((all) =>
      all.map(({ plural }) => plural),
    );
    const [some, all] = [
      await apis.userWith('some', [rule(read!, ['list']), rule(['machines'], ['patch'])]),
      await apis.userWith('all', [rule(read!, ['list']), rule(written!, clusterApiPermissions.verbs)]),
    ];
    await group('rights');
    expect(await doctorOutputOf('cluster-api', { ...settings, kubeconfig: some })).toMatch(
      /WARN missing: .*patch machinedeployments\/scale/,
    );
    expect(await (await apis.open('cluster-api', { ...settings, kubeconfig: some })).act(remove('rights'))).toMatch(
      /^refused: .*forbidden/,
    );
    expect(await stateOf('rights')).toEqual([3]);
    expect(await (await apis.open('cluster-api', { ...settings, kubeconfig: all })).act(remove('rights'))).toMatch(
      /^ok/,
    );
  });
}

const inTopology = (name: string) => ({ labels: { 'topology.cluster.x-k8s.io/deployment-name': name } });
const bounds = { annotations: { [minKey]: '1', [maxKey]: '6' } };

const withHealth = (status: string) => ({
  status: { nodeRef: { name: 'node' }, conditions: [kubeCondition('NodeHealthy', status)] },
});

function refusals(): void {
  test.each<[string, GroupOverrides]>([
    ['sick', { machines: { 0: withHealth('True'), 1: withHealth('False') } }],
    ['unborn', { machines: { 1: { status: {} }, 2: { status: {} } } }],
  ])('on v1beta1 a Machine that is %s is removed if no other can go in its place', async (name, more) => {
    await group(name, more);
    expect(await driver.act(remove(name))).toMatch(/^ok/);
    expect(await stateOf(name)).toEqual([2, `${name}-1`]);
  });

  test.each<[string, GroupOverrides, RegExp]>([
    ['marked', { machines: { 0: { metadata: { annotations: { [mark]: 'yes' } } } } }, /would remove marked-0 instead/],
    ['waiting', { machines: { 0: { status: { phase: 'Provisioning' } } } }, /might remove waiting-0 instead/],
    ['unhealthy', { machines: { 2: withHealth('False') } }, /might remove unhealthy-2 instead/],
    ['rolling', { status: { updatedReplicas: 2 } }, /is in a rollout/],
    ['behind', { status: { observedGeneration: 0 } }, /has not reconciled yet/],
    ['paused', { metadata: { annotations: { 'cluster.x-k8s.io/paused': '' } } }, /is paused/],
    ['fixed', { metadata: inTopology('fixed') }, /from the topology of its Cluster/],
    ['synced', { manager: 'kustomize-controller' }, /applied by kustomize-controller/],
    ['autoscaled', { metadata: bounds }, /the autoscaler sets its replicas/],
  ])('no node is removed from a group that is %s', async (name, more, why) => {
    await group(name, more);
    const before = await stateOf(name);
    expect(await driver.act(remove(name))).toMatch(why);
    expect(await stateOf(name)).toEqual(before);
  });

  test('a MachinePool grows, and shrinks by name only where its provider honors the mark', async () => {
    for (const kind of ['AWS', 'Azure'])
      await group(
        kind.toLowerCase(),
        { spec: { template: { spec: { ...machineSpec, infrastructureRef: { kind: `${kind}MachinePool` } } } } },
        'MachinePool',
      );
    expect(await driver.act(on('remove-node', 'pool/aws', { member: 'aws-1' }))).toMatch(/^refused: .*AWSMachinePool/);
    expect(await driver.act(on('remove-node', 'pool/azure', { member: 'azure-1' }))).toMatch(/^ok/);
    expect(await driver.act(on('grow', 'pool/aws', { to: 5 }))).toMatch(/^ok/);
    expect([await seen('pool/aws'), await seen('pool/azure')]).toMatchObject([{ desired: 5 }, { desired: 2 }]);
    expect((await seen('pool/aws')).members.every(({ isProtected }) => isProtected)).toBe(true);
  });
}

function floors(): void {
  test('under the Cluster Autoscaler only the minimum moves, and an operator’s value stands', async () => {
    await group('floor', { metadata: bounds });
    const floor = (to: number) => driver.act(on('set-floor', 'floor', { to }));
    expect(await driver.act(on('grow', 'floor', { to: 5 }))).toMatch(/^refused/);
    expect([await floor(4), await floor(5), await floor(7)].map((result) => result.split(':')[0])).toEqual([
      'ok',
      'ok',
      'refused',
    ]);
    expect(await seen('floor')).toMatchObject({ control: { by: 'floor', ownerFloor: 1 }, min: 5, max: 6, desired: 3 });
    expect(await doctorOutputOf('cluster-api', { ...settings, kubeconfig: apis.kubeconfig })).toContain(
      'below its minimum of 5',
    );
    await floor(1);
    expect((await apis.get('MachineDeployment', 'floor')).metadata.annotations).toEqual(bounds.annotations);
    await floor(4);
    await apis.set('MachineDeployment', 'floor', { [`/metadata/annotations/${minKey.replace('/', '~1')}`]: '3' });
    expect(await floor(1)).toMatch(/^refused: .*configured bounds 3\.\.6/);
    await group('floored', { metadata: { ...bounds, ...inTopology('floored') } });
    expect(await driver.act(on('set-floor', 'floored', { to: 2 }))).toMatch(/^refused: .*topology/);
  });
}

function reports(): void {
  test('failures and the start time are read from v1beta1 and from v1beta2', async () => {
    const waiting = kubeCondition('InfrastructureReady', 'False', 'InstanceProvisionFailed');
    const machines = {
      1: { status: { phase: 'Failed', failureReason: 'CreateError', failureMessage: 'VcpuLimitExceeded: 32' } },
      2: { status: { phase: 'Provisioning', conditions: [{ ...waiting, message: 'InsufficientInstanceCapacity' }] } },
    };
    await group('failing', { machines });
    const createdAtMs = Date.parse((await apis.get('Machine', 'failing-0')).metadata.creationTimestamp);
    const ready = { type: 'InfrastructureReady', status: 'True', lastTransitionTime: new Date(createdAtMs + 240_000) };
    await apis.set('Machine', 'failing-0/status', { '/status/conditions': [ready] });
    const members = [
      { state: 'running', names: ['node-0'] },
      ...['quota-exceeded', 'no-capacity'].map((cause) => ({ state: 'failed', failure: { cause } })),
    ];
    expect(await seen('failing')).toMatchObject({ startMs: 240_000, zones: ['a'], members });
    await apis.serveV1beta2();
    await apis.objects.set('/apis/cluster.x-k8s.io/v1beta2/namespaces/default/machines/failing-1/status', {
      '/status': { deprecated: { v1beta1: { failureMessage: 'Quota exceeded for cores' } } },
    });
    expect(await seen('failing')).toMatchObject({ members });
    expect(await driver.act(remove('failing'))).toMatch(/^ok/);
    expect(await driver.act(remove('unhealthy'))).toMatch(/^ok/);
    expect(await doctorOutputOf('cluster-api', { cluster: 'other', kubeconfig: apis.kubeconfig })).toMatch(
      /^FAIL no Cluster other exists/,
    );
  });
}
