import { describe, expect, test } from 'vitest';
import { KubeDiagnostician } from '../../../engines/kubernetes/conditions/diagnostician.ts';
import { KubeApiError } from '../../../engines/shared/kube-api.ts';
import { cacheOfObjects, objectMeta, secondsAgo, waitingPodStatus } from './objects.ts';

const nowMs = Date.parse(secondsAgo(0));
const is = (type: string, status: string, reason = '', ageS = 0, message = '') => ({
  type,
  status,
  reason,
  message,
  lastTransitionTime: secondsAgo(ageS),
});
const meta = (name: string, ageS: number, more = {}) =>
  objectMeta(name, { uid: name, creationTimestamp: secondsAgo(ageS), ...more });
const pod = (ageS: number, name = 'web', pool = 'bench', message = "didn't match Pod's node affinity/selector") => ({
  metadata: meta(name, ageS),
  spec: { nodeSelector: { pool }, containers: [{ name: 'app', image: 'a', resources: { requests: { cpu: '2' } } }] },
  status: { phase: 'Pending', conditions: [is('PodScheduled', 'False', 'Unschedulable', ageS, message)] },
});
const event = (reason: string, ageS: number, message = '') => ({
  metadata: meta(reason, ageS),
  involvedObject: { kind: 'Pod', namespace: meta('web', 0).namespace, name: 'web', uid: 'web' },
  reason,
  message,
});
const node = (pool: string, spec = {}, readyS = 60) => ({
  metadata: meta('n1', 9_000, { namespace: undefined, labels: { pool } }),
  spec,
  status: { conditions: [is('Ready', 'True', '', readyS)] },
});
const claim = (ageS: number, status = {}, spec = {}, pool = 'bench') => ({
  metadata: meta('c1', ageS, { namespace: undefined, labels: { pool } }),
  spec,
  status: {
    allocatable: { cpu: '2' },
    conditions: [is('Launched', 'True'), is('Registered', 'Unknown', 'NodeNotFound', ageS)],
    ...status,
  },
});
const machine = (cluster: string, status = {}) => ({
  metadata: meta('m1', 290, {
    labels: { pool: 'bench', 'cluster.x-k8s.io/cluster-name': cluster, 'cluster.x-k8s.io/deployment-name': 'md' },
  }),
  status,
});

type Given = Partial<Record<'pods' | 'nodes' | 'warnings' | 'events' | 'nodeclaims' | 'machines', object[]>>;

const diagnosticianOf = (objects: object, request: (request: { path: string }) => Promise<object>) =>
  new KubeDiagnostician(cacheOfObjects(objects), {
    api: { request },
    clock: { nowMs: () => nowMs },
    namespaces: [],
    history: { of: () => [] },
    statusCauses: [],
  } as never);

async function diagnose({ pods = [pod(300)], nodes = [node('beach')], warnings = [], ...listed }: Given) {
  const paths: string[] = [];
  const diagnostician = diagnosticianOf({ pods, nodes, events: warnings }, async ({ path }) => {
    paths.push(path);
    const items = listed[/(\w+)\?/.exec(path)![1] as keyof typeof listed];
    if (items === undefined) throw new KubeApiError(403, 'Forbidden', 'forbidden');
    return { items };
  });
  await diagnostician.readScaleUps(new AbortController().signal);
  return { conditions: diagnostician.conditions(), paths };
}

describe('an unschedulable pod', () => {
  const [triggered, nominated] = [event('TriggeredScaleUp', 280), event('Nominated', 280, 'on: nodeclaim/c1')];
  const refused = (ageS: number) => event('FailedScheduling', ageS, 'Failed to schedule pod, all types exceed limits');
  const joined = machine('prod', { nodeRef: { name: 'n1' } });

  test.each<[string, Given]>([
    ['the Cluster Autoscaler’s order', { events: [triggered] }],
    ['a nomination, where NodeClaims may not be listed', { events: [nominated] }],
    ['a NodeClaim that fits exactly, without an event', { nodeclaims: [claim(290)] }],
    [
      'a Machine of its cluster, although Karpenter refuses',
      { machines: [joined, machine('prod')], warnings: [refused(290)] },
    ],
    ['a Machine whose node has just become ready', { machines: [joined], nodes: [node('none', {}, 59)] }],
    ['an order for a pod like it', { pods: [pod(300), pod(200, 'other')], events: [triggered] }],
    ['an order after a first refusal', { events: [event('NotTriggerScaleUp', 295), triggered] }],
    ['an order and the other autoscaler’s refusal', { events: [nominated, event('NotTriggerScaleUp', 5)] }],
    ['one second left', { pods: [pod(899)], events: [triggered] }],
  ])('waits with %s', async (_, given) => expect((await diagnose(given)).conditions).toEqual([]));

  test.each<[string, Given]>([
    ['no autoscaler', {}],
    ['a claim of another pool', { nodeclaims: [claim(290, {}, {}, 'other')] }],
    ['a claim that is too small', { nodeclaims: [claim(290, { allocatable: { cpu: '1900m' } })] }],
    ['a tainted claim', { nodeclaims: [claim(290, {}, { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })] }],
    ['a claim that came much later', { nodeclaims: [claim(20)] }],
    ['a Machine of another cluster', { machines: [joined, machine('test')] }],
    ['a nomination to an old node', { events: [event('Nominated', 280, 'on: nodeclaim/c0, node/n1')] }],
    ['an order for a different pod', { pods: [pod(300), pod(300, 'other', 'none')], events: [triggered] }],
    [
      'an unbound volume',
      { pods: [pod(300, 'web', 'bench', 'unbound immediate PersistentVolumeClaims')], nodeclaims: [claim(290)] },
    ],
    ['a failed scale-up', { events: [triggered], warnings: [event('FailedScaleUp', 270)] }],
    ['orders and refusals by turns', { events: [event('Nominated', 10)], warnings: [refused(100)] }],
  ])('is reported with %s', async (_, given) =>
    expect((await diagnose(given)).conditions).toMatchObject([{ type: 'pod-unschedulable' }]),
  );

  test.each<[string, Given, string]>([
    ['its node is overdue', { pods: [pod(900)], nodeclaims: [claim(890)] }, 'NodeNotFound'],
    [
      'the launch fails',
      { events: [nominated], nodeclaims: [claim(290, { conditions: [is('Launched', 'Unknown', 'Unauthorized')] })] },
      'Unauthorized',
    ],
    ['its pool is at a limit', { warnings: [refused(290)] }, 'exceed limits'],
    [
      'its node is being removed',
      {
        nodes: [
          node('bench', { unschedulable: true, taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] }),
        ],
      },
      'n1',
    ],
  ])('gets no change suggested if %s', async (_, given, quote) => {
    const [condition] = (await diagnose(given)).conditions;
    expect(JSON.stringify(condition)).toContain(quote);
    expect(JSON.stringify(condition!.fix)).not.toMatch(/beach|uncordon|toleration/i);
  });

  test('has the usual time to pull its image once it has a node, and then nothing more is read', async () => {
    const status = { ...waitingPodStatus('ContainerCreating'), conditions: [is('Ready', 'False', '', 90)] };
    const pods = [{ ...pod(600), spec: { ...pod(0).spec, nodeName: 'n1' }, status }];
    expect(await diagnose({ pods, warnings: [event('FailedScheduling', 590)] })).toEqual({ conditions: [], paths: [] });
    expect((await diagnose({ pods, warnings: [event('FailedCreatePodSandBox', 80)] })).conditions).toHaveLength(1);
  });
});

const rolling = { phase: 'Running', conditions: [is('RollingOut', 'True')] };

test.each<[string, number, object, boolean]>([
  ['karpenter.sh/NodePool', 21, {}, true],
  [
    'karpenter.sh/NodePool',
    99,
    { status: { conditions: [is('Ready', 'True'), is('NodeRegistrationHealthy', 'Unknown', '', 9_000)] } },
    false,
  ],
  ['karpenter.sh/NodeClaim', 19, { status: claim(19 * 60).status }, false],
  [
    'karpenter.sh/NodeClaim',
    21,
    { status: { conditions: [is('Initialized', 'Unknown', 'StartupTaintsExist', 1_260)] } },
    true,
  ],
  ['cluster.x-k8s.io/Machine', 44, { status: { phase: 'Provisioning' } }, false],
  ['cluster.x-k8s.io/Machine', 46, { status: { phase: 'Provisioning' } }, true],
  ['cluster.x-k8s.io/Machine', 99, { status: { phase: 'Provisioning', conditions: [is('Paused', 'True')] } }, false],
  ['cluster.x-k8s.io/Cluster', 99, { status: { phase: 'Provisioned' } }, false],
  ['cluster.x-k8s.io/MachineDeployment', 31, { status: rolling }, true],
  [
    'cluster.x-k8s.io/MachineDeployment',
    99,
    { status: rolling, spec: { rollout: { strategy: { type: 'OnDelete' } } } },
    false,
  ],
])('%s, unchanged for %i min at %j, is stalled: %s', async (type, minutes, fields, isStalled) => {
  const [name, kind] = type.split('/');
  const diagnostician = diagnosticianOf({}, async () => ({
    groups: [{ name, preferredVersion: { groupVersion: `${name}/v1` } }],
    resources: [{ name: 'things', kind, namespaced: true, verbs: ['list'] }],
    items: [{ metadata: meta('one', 9_000, { managedFields: [{ time: secondsAgo(60 * minutes) }] }), ...fields }],
  }));
  await diagnostician.readCustomResources(new AbortController().signal);
  expect(diagnostician.conditions().map(({ reason }) => reason)).toEqual(isStalled ? ['NoProgress'] : []);
});
