import { expect, test } from 'vitest';
import { kubeChangeToClusterEvents } from '../../../engines/kubernetes/change-events.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { toCachedCustomResource } from '../../../engines/kubernetes/conditions/health/cached-status.ts';
import { diagnoseCustomResources } from '../../../engines/kubernetes/conditions/health/custom-health.ts';
import { objectMeta, ownedBy, secondsAgo } from './objects.ts';
import { snapshotOfRecording } from './recorded.ts';

const nowMs = Date.parse(secondsAgo(0));
const template = { spec: { containers: [{ name: 'app' }] } };
const deployment = (spec: object, metadata: object = {}) => ({
  metadata: objectMeta('fn', metadata),
  spec: { template, ...spec },
  status: {},
});

function found(listed: object[], objects: object = {}, changes: object[] = []) {
  const custom = listed.map((one) => toCachedCustomResource(one as never));
  const snapshot = snapshotOfRecording({ nowMs, objects, logs: {} }, { custom, changesOf: () => changes as never });
  return diagnoseCustomResources(new DiagnosisGraph(snapshot)).map(({ object, reason }) => `${object.kind} ${reason}`);
}

const scaledObject = ({ active = 'True', ageS = 211, spec = {}, annotations = {} }) => ({
  apiVersion: 'keda.sh/v1alpha1',
  kind: 'ScaledObject',
  metadata: objectMeta('fn', { annotations, managedFields: [{ time: secondsAgo(ageS) }] }),
  spec: { scaleTargetRef: { name: 'fn' }, ...spec },
  status: {
    conditions: [
      { type: 'Ready', status: 'True' },
      { type: 'Active', status: active },
    ],
  },
});

test.each([
  [{}, 0, true],
  [{}, 1, false],
  [{ ageS: 210 }, 0, false],
  [{ spec: { pollingInterval: 600 } }, 0, false],
  [{ spec: { scaleTargetRef: { kind: 'Rollout', name: 'fn' } } }, 0, false],
  [{ annotations: { 'autoscaling.keda.sh/paused-replicas': '0' } }, 0, false],
  [{ active: 'False' }, 0, false],
  [{ active: 'False', spec: { minReplicaCount: 1 } }, 0, true],
  [{ active: 'False', spec: { minReplicaCount: 1, idleReplicaCount: 0 } }, 0, false],
])('a ScaledObject %j over %i replicas is stalled: %s', (given, replicas, isStalled) => {
  const scaledobjects = [scaledObject(given)];
  expect(found(scaledobjects, { scaledobjects, deployments: [deployment({ replicas })] })).toEqual(
    isStalled ? ['ScaledObject NoProgress'] : [],
  );
});

test('a Deployment that has just been scaled to zero, by KEDA or by a person, is not stalled', () => {
  const [listed, deployments] = [[scaledObject({})], [deployment({ replicas: 0 })]];
  expect(found(listed, { deployments, scaledobjects: [scaledObject({ active: 'False' })] })).toEqual([]);
  const change = { atMs: nowMs - 25_000, fields: [{ path: 'spec.replicas' }] };
  expect(found(listed, { deployments, scaledobjects: listed }, [change])).toEqual([]);
});

const apiVersion = 'serving.knative.dev/v1';
const waiting = (kind: string, reason: string, minutes: number, metadata: object = {}) => ({
  apiVersion,
  kind,
  metadata: objectMeta('fn', metadata),
  status: { conditions: [{ type: 'Ready', status: 'Unknown', reason, lastTransitionTime: secondsAgo(60 * minutes) }] },
});

test.each([
  ['IngressNotConfigured', 21, true],
  ['IngressNotConfigured', 20, false],
  ['RolloutInProgress', 300, false],
])(
  'a Knative Service at %s for %i min is stalled: %s; its Route only stands in for it',
  (reason, minutes, isStalled) => {
    const route = waiting('Route', reason, minutes, { uid: 'route', ...ownedBy('Service', 'fn') });
    expect(found([waiting('Service', reason, minutes), route])).toEqual(isStalled ? ['Service NoProgress'] : []);
    expect(found([route])).toEqual(isStalled ? ['Route NoProgress'] : []);
  },
);

test.each([
  [600, ['Service NoProgress']],
  [3_600, []],
])(
  'a Revision that has been starting for 40 min, with a progress deadline of %i s: %j',
  (progressDeadlineSeconds, causes) => {
    const ownerReferences = [{ apiVersion, kind: 'Revision', name: 'fn-1', controller: true }];
    const deployments = [
      deployment({ progressDeadlineSeconds }, { ownerReferences, creationTimestamp: secondsAgo(2_400) }),
    ];
    expect(found([waiting('Service', 'RevisionMissing', 40)], { deployments })).toEqual(causes);
  },
);

test.each([
  ['Reachable', ['PodAutoscaler TimedOut']],
  ['Unreachable', []],
])('the failed autoscaler of a Revision that is %s: %j', (reachability, causes) => {
  const type = { apiVersion: 'autoscaling.internal.knative.dev/v1alpha1', kind: 'PodAutoscaler' };
  const status = { conditions: [{ type: 'Ready', status: 'False', reason: 'TimedOut' }] };
  expect(found([{ ...type, metadata: objectMeta('fn'), spec: { reachability }, status }])).toEqual(causes);
});

test.each([
  [0, [], 'KEDA', { controller: 'KEDA' }],
  [0, [], undefined, {}],
  [2, [], 'KEDA', {}],
  [0, ['kubectl-edit'], 'KEDA', { tool: 'kubectl-edit' }],
])('scaling to %i, with the field managers %j and under %s, was done by %j', (to, managers, platform, who) => {
  const managedFields = managers.map((manager) => ({ manager, fieldsV1: { 'f:replicas': true } }));
  const change = {
    before: deployment({ replicas: 1 }),
    after: deployment({ replicas: to }, { generation: 2, managedFields }),
  };
  const [event] = kubeChangeToClusterEvents(
    'deployments',
    change as never,
    () => null,
    () => platform,
  );
  expect(event!.attributes).toEqual({ from: 1, to, ...who });
});
