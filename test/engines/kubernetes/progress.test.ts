import { expect, test } from 'vitest';
import {
  appPodSpec,
  appPodStatus,
  crashingPodStatus,
  diagnoseObjects,
  webController,
  webPod,
} from './failing-workload.ts';
import { objectMeta, ownedBy, secondsAgo } from './objects.ts';

const spec = appPodSpec();
const [ready, crashing] = [appPodStatus(true), crashingPodStatus()];
const clusterMeta = (name: string) => objectMeta(name, { namespace: undefined });
const node = (unschedulable = false) => ({
  metadata: clusterMeta('node-1'),
  spec: { unschedulable },
  status: { allocatable: { cpu: '8', memory: '8Gi', pods: '110' }, conditions: [{ type: 'Ready', status: 'True' }] },
});
function unscheduled(podSpec: object, why: string, metadata = {}) {
  const condition = {
    type: 'PodScheduled',
    status: 'False',
    reason: 'Unschedulable',
    message: `0/1 nodes are available: ${why}.`,
    lastTransitionTime: secondsAgo(3_600),
  };
  return webPod('web-0', { ...podSpec, nodeName: undefined }, { phase: 'Pending', conditions: [condition] }, metadata);
}

test.each([
  ['3', '25%', true],
  ['3500m', '25%', false],
  ['3', 1, false],
])(
  'a rollout from 3 to %s CPUs with maxUnavailable %s lacks only room to surge: %s',
  (cpu, maxUnavailable, isBlamed) => {
    const specs = ['3', cpu].map((one, index) =>
      appPodSpec({ image: `web:${index}`, resources: { requests: { cpu: one } } }),
    );
    const { text } = diagnoseObjects({
      nodes: [node()],
      deployments: [
        webController(specs[1]!, {
          replicas: 2,
          strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable } },
        }),
      ],
      replicasets: specs.map((one, index) => ({
        ...webController(one),
        metadata: objectMeta(`v${index}`, {
          ...ownedBy('Deployment', 'web'),
          creationTimestamp: secondsAgo(9_999 - index),
        }),
      })),
      pods: [
        ...['a', 'b'].map((name) => webPod(name, specs[0]!, ready, ownedBy('ReplicaSet', 'v0'))),
        unscheduled(specs[1]!, '1 Insufficient cpu', ownedBy('ReplicaSet', 'v1')),
      ],
    });
    expect(text).toContain('Insufficient cpu');
    expect(text.includes('maxUnavailable","value":1')).toBe(isBlamed);
  },
);

test.each([
  [1, 1, true],
  [1, 2, false],
  [0, 1, false],
])(
  'a DaemonSet with maxSurge %s and two pods for %s nodes blocks its own port: %s',
  (maxSurge, desiredNumberScheduled, isBlamed) => {
    const [onPort, owner] = [appPodSpec({ ports: [{ containerPort: 80, hostPort: 80 }] }), ownedBy('DaemonSet', 'web')];
    const { text } = diagnoseObjects({
      nodes: [node()],
      daemonsets: [
        webController(
          onPort,
          { replicas: undefined, updateStrategy: { rollingUpdate: { maxSurge } } },
          { desiredNumberScheduled },
        ),
      ],
      pods: [
        webPod('old', onPort, ready, owner),
        unscheduled(onPort, "1 node(s) didn't have free ports for the requested pod ports", owner),
      ],
    });
    expect(text).toContain('free ports');
    expect(text.includes('maxSurge')).toBe(isBlamed);
  },
);

test.each([
  ['web-0', 'old', true],
  ['web-1', 'old', false],
  ['web-0', 'new', false],
])('partition 1 holds back %s on the %s revision: %s', (name, hash, isHeld) => {
  const { conditions } = diagnoseObjects({
    statefulsets: [
      webController(
        spec,
        { replicas: 2, podManagementPolicy: 'Parallel', updateStrategy: { rollingUpdate: { partition: 1 } } },
        { updateRevision: 'web-new' },
      ),
    ],
    pods: [webPod(name, spec, crashing, { labels: { 'controller-revision-hash': `web-${hash}` } })],
  });
  expect(conditions.map(({ field }) => field?.path === 'spec.updateStrategy.rollingUpdate.partition')).toEqual([
    isHeld,
  ]);
});

test.each([
  ['OrderedReady', 'waiting for web-1.peers', [], 'web-1'],
  ['OrderedReady', 'no quorum', ['web-1'], 'web-2'],
  ['OrderedReady', 'no quorum', ['web-1', 'web-2'], undefined],
  ['OrderedReady', 'no licence', [], undefined],
  ['OrderedReady', 'ERROR relation "team_members" does not exist', [], undefined],
  ['Parallel', 'no quorum', [], undefined],
])('under %s, a pod that logs "%s" beside %j waits for %s', (podManagementPolicy, line, others, awaited) => {
  const pods = [webPod('web-0', spec, crashing), ...others.map((name) => webPod(name, spec, ready))];
  const { text } = diagnoseObjects(
    { statefulsets: [webController(spec, { replicas: 3, podManagementPolicy })], pods },
    line,
  );
  expect(text).toContain(line);
  expect(/OrderedReady creates (\S+)/.exec(text)?.[1]).toBe(awaited);
});

test.each([false, true])(
  'unready peers that do not resolve, with publishNotReadyAddresses %s',
  (publishNotReadyAddresses) => {
    const { text } = diagnoseObjects(
      {
        statefulsets: [webController(spec, { replicas: 2, serviceName: 'ring' })],
        services: [
          {
            metadata: objectMeta('ring'),
            spec: { clusterIP: 'None', selector: { app: 'web' }, publishNotReadyAddresses },
          },
        ],
        pods: ['web-0', 'web-1'].map((name) => webPod(name, spec, crashing)),
      },
      'ERROR lookup web-1.ring.shop.svc.cluster.local: no such host',
    );
    expect(text.includes('publishNotReadyAddresses')).toBe(!publishNotReadyAddresses);
  },
);

test.each([
  ['two budgets', true, ready, [{}, {}], true],
  ['two budgets without a cordon', false, ready, [{}, {}], false],
  ['a second budget for other pods', true, ready, [{}, { selector: { matchLabels: { app: 'db' } } }], false],
  ['an unready pod', true, crashing, [{}], true],
  ['AlwaysAllow', true, crashing, [{ unhealthyPodEvictionPolicy: 'AlwaysAllow' }], false],
])('eviction with %s', (_, isCordoned, status, budgets, isBlocked) => {
  const { warnings } = diagnoseObjects({
    nodes: [node(isCordoned)],
    statefulsets: [webController(spec)],
    pods: [webPod('web-0', spec, status)],
    poddisruptionbudgets: budgets.map((more, index) => ({
      metadata: objectMeta(`budget-${index}`),
      spec: { selector: {}, ...more },
      status: { currentHealthy: Number(status === ready), desiredHealthy: 1 },
    })),
  });
  expect(warnings).toMatchObject(isBlocked ? [{ type: 'deletion-stuck' }] : []);
});

test.each([
  [{}, 3_600, true],
  [{}, 200, false],
  [{ suspend: true }, 3_600, false],
  [{ concurrencyPolicy: 'Allow' }, 3_600, false],
])('a CronJob with %j that succeeded %s s ago loses its runs to Replace: %s', (more, agoS, isLost) => {
  const job = { spec: { template: { spec } } };
  const { warnings, conditions } = diagnoseObjects({
    cronjobs: [
      {
        metadata: objectMeta('web'),
        spec: { schedule: '*/5 * * * *', concurrencyPolicy: 'Replace', jobTemplate: job, ...more },
        status: { lastSuccessfulTime: secondsAgo(agoS) },
      },
    ],
    jobs: [
      {
        ...job,
        metadata: objectMeta('run', { ...ownedBy('CronJob', 'web'), creationTimestamp: secondsAgo(0) }),
        status: { active: 1 },
      },
    ],
  });
  expect([conditions, warnings]).toMatchObject([[], isLost ? [{ type: 'run-blocked' }] : []]);
});

test.each([
  ['web', true],
  ['worker', false],
])('an autoscaler counts foreign pods labelled %s: %s', (app, overlaps) => {
  const sized = appPodSpec({ resources: { requests: { cpu: '1' } } });
  const failure = {
    type: 'ScalingActive',
    status: 'False',
    reason: 'FailedGetResourceMetric',
    message: 'missing request for cpu',
    lastTransitionTime: secondsAgo(900),
  };
  const { text } = diagnoseObjects({
    statefulsets: [webController(sized)],
    pods: [webPod('web-0', sized, ready), webPod('worker', spec, ready, { labels: { app }, ownerReferences: [] })],
    horizontalpodautoscalers: [
      {
        metadata: objectMeta('web'),
        spec: { maxReplicas: 5, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web' } },
        status: { conditions: [failure] },
      },
    ],
  });
  expect(text).toContain('missing request');
  expect(/overlaps.*worker/.test(text)).toBe(overlaps);
});

test.each([
  [{ accessModes: ['ReadWriteMany'] }, 'accessModes'],
  [{ resources: { requests: { storage: '1025Mi' } } }, 'resources.requests.storage'],
  [{ resources: { requests: { storage: '1024Mi' } } }, undefined],
  [{ selector: { matchLabels: { disk: 'ssd' } } }, 'selector'],
  [{ volumeMode: 'Block' }, 'volumeMode'],
  [{ volumeName: 'disk', storageClassName: 'fast' }, 'storageClassName'],
])('a claim for %j differs from the free volume in %s', (asked, field) => {
  const shared = { accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem' };
  const mounting = appPodSpec({}, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] });
  const { text, conditions } = diagnoseObjects({
    statefulsets: [webController(mounting)],
    pods: [unscheduled(mounting, 'pod has unbound immediate PersistentVolumeClaims')],
    persistentvolumeclaims: [
      { metadata: objectMeta('data'), spec: { ...shared, ...asked }, status: { phase: 'Pending' } },
    ],
    persistentvolumes: [
      {
        metadata: clusterMeta('disk'),
        spec: { ...shared, capacity: { storage: '1Gi' } },
        status: { phase: 'Available' },
      },
    ],
  });
  expect(conditions).toMatchObject([{ type: 'volume-unavailable' }]);
  expect(/does not match its (\S+)/.exec(text)?.[1]).toBe(field);
});
