import { describe, expect, test } from 'vitest';
import { findNodesDown } from '../../../agent/analyze/detectors/cluster-state.ts';
import { findInstanceStates, KnownInstances } from '../../../agent/analyze/detectors/instance-state.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { KubeDiagnostician } from '../../../engines/kubernetes/conditions/diagnostician.ts';
import {
  cacheOfObjects,
  inventoryOfObjects,
  objectMeta,
  ownedBy,
  runningPodStatus,
  secondsAgo,
  waitingPodStatus,
} from './objects.ts';

// Every case is judged from one snapshot, as by `scan` or by an agent that starts after the fault began.
type Objects = Parameters<typeof cacheOfObjects>[0];
const nowMs = Date.parse(secondsAgo(0));

function diagnosticianOf(objects: Objects, api: object = {}, changes: object[] = []) {
  const options = {
    api,
    clock: { nowMs: () => nowMs },
    namespaces: [],
    history: { of: () => changes },
    statusCauses: [],
  };
  return new KubeDiagnostician(cacheOfObjects(objects), options as never);
}

function verdictOf(diagnostician: KubeDiagnostician) {
  if (diagnostician.conditions().length > 0) return 'incident';
  return diagnostician.warnings.length > 0 ? 'warning' : 'quiet';
}

/** What the core's detectors and the diagnosis report. */
function alarmsOf(objects: Objects): string[] {
  const inventory = { replicaGroups: [], ...inventoryOfObjects(objects) };
  const topology = {
    inventory,
    instancesOfNode: Map.groupBy(inventory.instances!, ({ nodeId }) => nodeId),
    instancesOfWorkload: Map.groupBy(inventory.instances!, ({ workloadId }) => workloadId),
  };
  const context = { inventory, topology, nowMs, monitor: createMonitor({ clusterId: 'shop' }) } as never;
  return [
    ...[...findNodesDown(context), ...findInstanceStates(context, new KnownInstances())].map(({ kind }) => kind),
    ...diagnosticianOf(objects)
      .conditions()
      .map(({ type }) => type),
  ];
}

const container = { name: 'app', image: 'shop:1' };
const pod = (name: string, kind: string, status: object, meta = {}, more = {}, nodeName = 'n1') => ({
  metadata: objectMeta(name, { ...ownedBy(kind, 'web'), labels: { app: 'web' }, ...meta }),
  spec: { nodeName, containers: [{ ...container, ...more }] },
  status,
});
const controller = (name: string, replicas: number, meta = {}, image = 'shop:2') => ({
  metadata: objectMeta(name, meta),
  spec: {
    replicas,
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ ...container, image }] } },
  },
  status: { desiredNumberScheduled: replicas },
});

describe('a node that is not ready', () => {
  const node = (ageS: number, downS: number, spec = {}, ready = {}, meta = {}) => ({
    metadata: { name: 'n1', uid: 'n1', creationTimestamp: secondsAgo(ageS), ...meta },
    spec,
    status: { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: secondsAgo(downS), ...ready }] },
  });
  const tainted = (key: string) => ({ taints: [{ key, effect: 'NoSchedule' }] });
  const removed = tainted('ToBeDeletedByClusterAutoscaler');
  const shutdown = { message: 'node is shutting down' };
  const daemon = pod('web-a', 'DaemonSet', runningPodStatus(false, 3_600, 200));

  test.each([
    ['joins', node(599, 599)],
    ['waits for its network', node(200, 150, {}, { message: 'cni plugin not initialized' })],
    ['is scaled in', node(9_000, 599, removed)],
    ['is consolidated', node(9_000, 200, tainted('karpenter.sh/disrupted'), { status: 'Unknown' })],
    ['is deleted', node(9_000, 200, {}, {}, { deletionTimestamp: secondsAgo(300), finalizers: ['a.example/b'] })],
    ['shuts down after a drain', node(9_000, 200, { unschedulable: true }, shutdown)],
  ])('raises nothing while it %s', (_, one) => expect(alarmsOf({ nodes: [one], pods: [daemon] })).toEqual([]));

  test.each([
    ['never joins', node(600, 600), daemon],
    ['fails soon after joining', node(300, 100), daemon],
    ['never goes away', node(9_000, 600, removed), daemon],
    ['is only a candidate for removal', node(9_000, 200, tainted('DeletionCandidateOfClusterAutoscaler')), daemon],
    ['shuts down unannounced', node(9_000, 200, {}, shutdown), daemon],
    ['takes work with it', node(9_000, 200, removed), pod('web-0', 'StatefulSet', daemon.status)],
  ])('is down if it %s', (_, one, on) =>
    expect(alarmsOf({ nodes: [one], pods: [on] })).toEqual(expect.arrayContaining(['node-down', 'node-unhealthy'])),
  );

  test('does not hide the daemon that keeps it from joining', () => {
    const pods = [pod('web-a', 'DaemonSet', waitingPodStatus('ImagePullBackOff'))];
    expect(alarmsOf({ nodes: [node(100, 100)], pods })).toEqual(['pending', 'image-pull-failed']);
  });

  test('excuses one missing daemon while it leaves, and no more', () => {
    const pods = [pod('web-b', 'DaemonSet', runningPodStatus(true), {}, {}, 'n2')];
    const wanting = (count: number) =>
      alarmsOf({ nodes: [node(9_000, 200, removed)], pods, daemonsets: [controller('web', count)] });
    expect(wanting(2)).toEqual([]);
    expect(wanting(3)).toContain('replicas-unavailable');
  });
});

describe('an unready replica', () => {
  const [never, lost] = [runningPodStatus(false, 3_600, 3_600), runningPodStatus(false, 3_600, 300)];
  const probe = (path: string) => ({ readinessProbe: { httpGet: { path, port: 80 } } });
  const vault = (sealed: string) => ({ labels: { 'vault-active': 'false', 'vault-sealed': sealed } });
  const marked = { annotations: { 'homeostat.dev/standby': 'true' } };
  const lease = (ageS: number) => [
    { metadata: objectMeta('lock'), spec: { holderIdentity: 'web-0_1f', renewTime: secondsAgo(ageS) } },
  ];
  const second = (status: object, meta = {}, more = {}) => pod('web-1', 'StatefulSet', status, meta, more);
  const leader = pod('web-0', 'StatefulSet', runningPodStatus(true));

  test.each([
    ['an annotation', second(lost, marked), []],
    ['a probe for the leader', second(lost, {}, probe('/leader')), []],
    ["Vault's labels", second(lost, vault('false')), []],
    ['its role', second(never, { labels: { role: 'standby' } }), []],
    ["the other's Lease", second(never), lease(5)],
  ])('is a standby by %s, as long as another is ready', (_, one, leases) => {
    expect(alarmsOf({ pods: [leader, one], leases })).toEqual([]);
    expect(inventoryOfObjects({ pods: [leader, one], leases }).instances![1]!.ready).toBe(false);
    expect(alarmsOf({ pods: [one], leases })).toContain('not-ready');
  });

  test.each([
    ['shows no sign of a standby', second(never, {}, probe('/v1/status/leader')), []],
    ['is sealed', second(never, vault('true')), lease(5)],
    ['was a ready follower', second(lost), lease(5)],
    ['follows a stale Lease', second(never), lease(900)],
    ['runs a newer revision', second(never, { labels: { 'controller-revision-hash': 'new' } }), lease(5)],
    ['cannot start', second(waitingPodStatus('ErrImagePull'), marked), []],
  ])('is a signal and a finding if it %s', (_, one, leases) =>
    expect(alarmsOf({ pods: [leader, one], leases })).toHaveLength(2),
  );
});

describe('a route to a workload with no replicas', () => {
  const service = (name: string) => ({
    metadata: objectMeta(name),
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  });
  const ingress = (name: string, settings: Record<string, string> = {}) => {
    const annotations = Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]),
    );
    return {
      ingresses: [
        {
          metadata: objectMeta('in', { annotations }),
          spec: { defaultBackend: { service: { name, port: { number: 80 } } } },
        },
      ],
    };
  };
  const route = (weight: number) => ({
    httproutes: [
      { metadata: objectMeta('in'), spec: { rules: [{ backendRefs: [{ name: 'next', port: 80, weight }] }] } },
    ],
  });

  test.each<[string, boolean, Objects]>([
    ['a canary at rest', false, ingress('next', { canary: 'true', 'canary-weight': '0' })],
    ['a canary with traffic', true, ingress('next', { canary: 'true', 'canary-weight': '1' })],
    ['a canary by header', true, ingress('next', { canary: 'true', 'canary-by-header': 'beta' })],
    ['weight 0', false, route(0)],
    ['weight 1', true, route(1)],
    ['a preview', false, ingress('web-preview')],
    ['a preview with nothing live', true, { ...ingress('web-preview'), pods: [] }],
    [
      'another program named like a preview',
      true,
      { ...ingress('web-preview'), deployments: [controller('web-preview', 0, {}, 'thumbs:1')] },
    ],
  ])('%s is a fault: %s', (_, isFault, more) => {
    const alarms = alarmsOf({
      services: ['web', 'next', 'web-preview'].map(service),
      statefulsets: [controller('web', 1)],
      deployments: [controller('next', 0), controller('web-preview', 0)],
      pods: [pod('web-0', 'StatefulSet', runningPodStatus(true))],
      ...more,
    });
    expect(alarms.includes('scaled-to-zero')).toBe(isFault);
  });
});

describe('the log of a ready pod', () => {
  /** The log has 600 lines, spread over the last 50 min. */
  async function verdictOfLog(
    lineAt: (index: number) => string,
    { meta = {}, changes = [] as object[], ageS = 3_000, hasHead = true } = {},
  ) {
    const lines = Array.from({ length: 600 }, (_, index) => `${secondsAgo(3_000 - 5 * index)} ${lineAt(index)}`);
    const text = async ({ path }: { path: string }) =>
      (path.includes('tailLines') ? lines.slice(-100) : lines.slice(0, hasHead ? 200 : 0)).join('\n');
    const pods = [pod('web-0', 'StatefulSet', runningPodStatus(true), { creationTimestamp: secondsAgo(ageS) })];
    const diagnostician = diagnosticianOf({ pods, statefulsets: [controller('web', 1, meta)] }, { text }, changes);
    await diagnostician.readLogs({ reads: 5, atOnce: 1 }, new AbortController().signal);
    return verdictOf(diagnostician);
  }
  const access = (status: number) => JSON.stringify({ method: 'GET', path: '/session', status });
  const noise = (i: number) => `ERROR theme ${i} has no icon`;

  test.each<[string, string, (index: number) => string]>([
    ['some visitors without a login', 'quiet', (i) => access(i % 10 ? 200 : 401)],
    ['most visitors refused', 'incident', (i) => access(i % 10 ? 401 : 200)],
    ['server errors', 'incident', (i) => access(i % 10 ? 200 : 503)],
    ['its own calls refused', 'incident', (i) => (i % 10 ? access(200) : 'ERROR GET /rates status=401')],
    ['a probe without a user', 'quiet', (i) => `UTC [${i}] FATAL:  role "root" does not exist`],
    ['a wrong password', 'incident', (i) => `UTC [${i}] FATAL:  password authentication failed for user "shop"`],
    ["curl's server errors", 'incident', () => 'ERROR curl: (22) The requested URL returned error: 503'],
    ["Python's server errors", 'incident', () => 'ERROR HTTP Error 520: unknown'],
    ["memcached's server errors", 'incident', () => 'ERROR set: SERVER_ERROR object too large for cache'],
    ['a count of server errors', 'quiet', () => 'INFO totals: success 90, server_error 0'],
    ['rejected connections', 'incident', () => 'ERROR connection to server at "db", port 5432 failed: FATAL: no'],
    ['the same error since the start', 'warning', noise],
    ['an error that began', 'incident', (i) => (i < 50 ? 'INFO served' : noise(i))],
    ['an error of the start that came back', 'incident', (i) => (i > 10 && i < 400 ? 'INFO served' : noise(i))],
    ['an error that rose', 'incident', (i) => (i < 400 && i % 10 ? 'INFO served' : noise(i))],
    ['a new error among the old', 'incident', (i) => (i > 400 && i % 2 ? 'ERROR ledger is off' : noise(i))],
    ['one stray error among the old', 'warning', (i) => (i === 595 ? 'ERROR ledger is off' : noise(i))],
  ])('with %s: %s', async (_, verdict, lineAt) => expect(await verdictOfLog(lineAt)).toBe(verdict));

  test('steady errors are an incident if a change brought them, or if the start of the log is unknown', async () => {
    const changes = [{ object: { kind: 'StatefulSet' }, atMs: nowMs - 3_010_000, fields: [{ path: 'image' }] }];
    for (const options of [{ changes }, { ageS: 9_000 }, { hasHead: false }])
      expect(await verdictOfLog(noise, options)).toBe('incident');
  });

  test('is read even while failing pods could use up the budget or the time', async () => {
    const podOf = (name: string, status: object) => pod(name, 'StatefulSet', status, ownedBy('StatefulSet', name));
    const failing = ['a', 'b', 'c', 'd', 'e'];
    const crashed = { name: 'app', restartCount: 3, state: { terminated: { exitCode: 1 } } };
    const status = { phase: 'Running', containerStatuses: [crashed] };
    const pods = [...failing.map((name) => podOf(name, status)), podOf('web', runningPodStatus(true))];
    const statefulsets = [...failing, 'web'].map((name) => controller(name, 1));
    const read: string[] = [];
    const text = async ({ path }: { path: string }) => {
      read.push(path.replace(/.*pods\/|\/log.*/g, ''));
      return '';
    };
    await diagnosticianOf({ pods, statefulsets }, { text }).readLogs(
      { reads: 4, atOnce: 1 },
      new AbortController().signal,
    );
    expect(read).toEqual(['a', 'web', 'b', 'c']);
  });

  test('an annotation dismisses the warning, but no incident', async () => {
    const meta = { annotations: { 'homeostat.dev/dismiss': 'errors-logged' } };
    expect(await verdictOfLog(noise, { meta })).toBe('quiet');
    expect(await verdictOfLog(() => 'ERROR no space left on device', { meta })).toBe('incident');
  });
});

describe('a custom resource', () => {
  async function read(type: string, items: object[]) {
    const [name, kind] = type.split('/');
    const request = async () => ({
      groups: [{ name, preferredVersion: { groupVersion: `${name}/v1` } }],
      resources: [{ name: 'things', kind, namespaced: true, verbs: ['list'] }],
      items,
    });
    const diagnostician = diagnosticianOf({}, { request });
    await diagnostician.readCustomResources(new AbortController().signal);
    return diagnostician;
  }
  const is = (type: string, status: string, reason?: string) => ({ conditions: [{ type, status, reason }] });

  test.each<[string, object, string]>([
    ['management.cattle.io/Cluster', is('NoDiskPressure', 'True'), 'quiet'],
    ['management.cattle.io/Cluster', is('NoDiskPressure', 'False'), 'warning'],
    ['management.cattle.io/Cluster', is('Ready', 'False'), 'incident'],
    ['kubevirt.io/VirtualMachine', { printableStatus: 'Stopped', ...is('Ready', 'False') }, 'quiet'],
    ['kubevirt.io/VirtualMachine', { printableStatus: 'ErrorUnschedulable' }, 'incident'],
    ['kafka.strimzi.io/KafkaTopic', is('NotReady', 'True'), 'incident'],
    ['kafka.strimzi.io/KafkaConnector', { connectorStatus: { tasks: [{ state: 'FAILED' }] } }, 'incident'],
    ['elasticsearch.k8s.elastic.co/Elasticsearch', { health: 'red' }, 'incident'],
    ['elasticsearch.k8s.elastic.co/Elasticsearch', { health: 'yellow' }, 'quiet'],
    ['ceph.rook.io/CephCluster', { ceph: { health: 'HEALTH_ERR' } }, 'incident'],
    ['ceph.rook.io/CephCluster', { ceph: { health: 'HEALTH_WARN' } }, 'warning'],
    ['tekton.dev/PipelineRun', is('Succeeded', 'False', 'Failed'), 'quiet'],
    ['triggers.tekton.dev/EventListener', is('Ready', 'False', 'DeploymentFailed'), 'incident'],
    ['argoproj.io/Workflow', { phase: 'Failed' }, 'warning'],
    ['a.example/Thing', is('NotReady', 'False'), 'quiet'],
    ['a.example/Thing', is('NotReady', 'True'), 'warning'],
    ['a.example/Thing', is('NodeReady', 'True'), 'quiet'],
    ['a.example/Thing', is('Ready', 'False', 'Parked'), 'warning'],
    ['a.example/Thing', is('Ready', 'False', 'ProvisioningFailed'), 'incident'],
    ['a.example/Thing', is('Deployed', 'False', 'InstallFailed'), 'warning'],
    ['a.example/Thing', is('Deployed', 'True', 'NoError'), 'quiet'],
    ['a.example/Thing', { health: 'red' }, 'warning'],
    ['a.example/Thing', { state: 'NoError' }, 'quiet'],
    ['a.example/Thing', { health: [null], conditions: [null, 7] }, 'quiet'],
  ])('%s with %j: %s', async (type, status, verdict) =>
    expect(verdictOf(await read(type, [{ metadata: objectMeta('a'), status }]))).toBe(verdict),
  );

  test('is reported through its owner only if that fails too', async () => {
    const part = { metadata: objectMeta('part', ownedBy('Thing', 'whole')), status: is('Ready', 'False', 'Failed') };
    const under = async (ready: string) =>
      (
        await read('a.example/Thing', [part, { metadata: objectMeta('whole'), status: is('Ready', ready) }])
      ).conditions();
    expect(await under('False')).toMatchObject([{ object: { name: 'whole' }, evidence: [{}] }]);
    expect(await under('True')).toMatchObject([{ object: { name: 'part' } }]);
  });
});

test.each([
  ['OrderedReady', 'starts', 5, 0, false],
  ['OrderedReady', 'stays unready', 3_600, 0, true],
  ['OrderedReady', 'is ready', 3_600, 1, true],
  ['Parallel', 'starts', 5, 0, true],
])('under %s, the only pod of three %s', (podManagementPolicy, state, ageS, availableReplicas, isFault) => {
  const set = controller('web', 3);
  const alarms = alarmsOf({
    statefulsets: [
      {
        ...set,
        spec: { ...set.spec, podManagementPolicy },
        status: { replicas: 1, updatedReplicas: 1, availableReplicas },
      },
    ],
    pods: [pod('web-0', 'StatefulSet', runningPodStatus(availableReplicas > 0, ageS, ageS))],
  });
  expect([alarms.length > 0, alarms.includes('members-missing')]).toEqual([
    isFault,
    isFault && state !== 'stays unready',
  ]);
});
