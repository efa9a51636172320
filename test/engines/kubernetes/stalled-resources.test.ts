import { expect, test } from 'vitest';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { toCachedCustomResource } from '../../../engines/kubernetes/conditions/health/cached-status.ts';
import { diagnoseCustomResources } from '../../../engines/kubernetes/conditions/health/custom-health.ts';
import { withObservedWait } from '../../../engines/kubernetes/conditions/health/stalled.ts';
import type { KubeCustomResource } from '../../../engines/kubernetes/conditions/snapshot.ts';
import { diagnoseStuckDeletion } from '../../../engines/kubernetes/conditions/statuses.ts';
import { cacheOfObjects, objectMeta, secondsAgo } from './objects.ts';

const spark = { apiVersion: 'sparkoperator.k8s.io/v1beta2', kind: 'SparkApplication' };
const flink = { apiVersion: 'flink.apache.org/v1beta1', kind: 'FlinkDeployment' };
const kafka = { apiVersion: 'kafka.strimzi.io/v1', kind: 'Kafka' };
const inState = (state: string) => ({ ...spark, status: { applicationState: { state } } });
const kafkaAt = (observedGeneration: number, type = 'Ready', reason?: string) => ({
  ...kafka,
  status: { observedGeneration, conditions: [{ type, status: 'True', reason, lastTransitionTime: secondsAgo(7_200) }] },
});
const flinkAt = (state: string, more: object = {}) => ({
  ...flink,
  status: { reconciliationStatus: { state }, ...more },
});
const backingOff = { ...inState('FAILING'), spec: { restartPolicy: { onFailureRetryInterval: 3_600 } } };
const reconciling = flinkAt('DEPLOYED', { jobStatus: { state: 'RECONCILING' } });

function written(object: object, minutesAgo: number | null, name = 'a', more: object = {}) {
  const managedFields = minutesAgo === null ? [] : [60 * minutesAgo, 86_400].map((s) => ({ time: secondsAgo(s) }));
  return {
    ...object,
    metadata: objectMeta(name, { creationTimestamp: secondsAgo(86_400), managedFields, generation: 2, ...more }),
  };
}

const cached = (one: object) => toCachedCustomResource(one as never);
const causesOf = (...objects: object[]) => diagnose(objects.map(cached));
const atMs = (minutesAgo: number) => Date.parse(secondsAgo(60 * minutesAgo));

const graphOf = (custom: KubeCustomResource[], pods: object[] = []) =>
  new DiagnosisGraph({
    objects: cacheOfObjects({ pods }),
    custom,
    statusCauses: [],
    logsOf: () => [],
    changesOf: () => [],
    nowMs: Date.parse(secondsAgo(0)),
  });
const diagnose = (custom: KubeCustomResource[], pods: object[] = []) => diagnoseCustomResources(graphOf(custom, pods));

const scheduled = (minutesAgo: number, scheduleState = 'Scheduled') => ({
  ...spark,
  kind: 'ScheduledSparkApplication',
  status: { scheduleState, nextRun: secondsAgo(60 * minutesAgo), lastRun: secondsAgo(86_400) },
});
const controlPlane = (replicas: number) => ({
  apiVersion: 'controlplane.cluster.x-k8s.io/v1beta2',
  kind: 'KubeadmControlPlane',
  status: { replicas, conditions: [{ type: 'ScalingUp', status: 'True' }] },
});
const withoutSlots = { ...flinkAt('DEPLOYED', { jobStatus: { state: 'CREATED' } }), spec: { job: {} } };

test.each([
  [scheduled(21), 300, true],
  [scheduled(20), 300, false],
  [scheduled(-600), 300, false],
  [{ ...scheduled(60), spec: { concurrencyPolicy: 'Forbid' } }, 300, false],
  [controlPlane(2), 31, true],
  [controlPlane(2), 30, false],
  [controlPlane(0), 31, false],
  [withoutSlots, 31, true],
  [spark, 21, true],
  [spark, 20, false],
  [spark, null, true],
  [{ ...spark, spec: { suspend: true } }, 300, false],
  [inState('PENDING_RERUN'), 300, true],
  [inState('PENDING_RERUN'), 1, false],
  [inState('PENDING_RERUN'), null, false],
  [inState('RUNNING'), 300, false],
  [{ ...spark, spec: { managedBy: 'kueue.x-k8s.io/multikueue' } }, 300, false],
  [backingOff, 80, false],
  [backingOff, 81, true],
  [flinkAt('UPGRADING'), 30, false],
  [flinkAt('UPGRADING'), 31, true],
  [flinkAt('DEPLOYED', { observedGeneration: 1, jobStatus: { state: 'FAILED' } }), 31, true],
  [reconciling, 300, false],
  [{ ...reconciling, spec: { job: {} } }, 31, true],
  [kafkaAt(1), 21, true],
  [kafkaAt(2), 300, false],
  [kafkaAt(1, 'ReconciliationPaused'), 300, false],
  [flink, 30, true],
  [{ ...flink, spec: { job: { state: 'suspended' } } }, 30, false],
  [{ ...flink, status: { reconciliationStatus: { state: 'DEPLOYED' } } }, 30, false],
  [kafka, 30, true],
  [{ ...kafka, status: { conditions: [{ type: 'Ready', status: 'True' }] } }, 30, false],
  [{ ...kafka, kind: 'KafkaNodePool' }, 30, false],
])('%j, last written %s min ago, is stalled: %s', (object, minutesAgo, isStalled) => {
  const found = causesOf(written(object, minutesAgo)).map(({ reason, isWarning }) => [reason, isWarning]);
  expect(found).toEqual(isStalled ? [['NoProgress', undefined]] : []);
});

test('the stalled objects of one kind are one cause', () => {
  const dismissed = written(spark, 90, 'abandoned', { annotations: { 'homeostat.dev/dismiss': 'status-failing' } });
  const causes = causesOf(dismissed, written(spark, 30, 'later'), written(spark, 40, 'first'));
  expect(causes).toMatchObject([{ object: { name: 'first' } }]);
  expect(JSON.stringify(causes[0]!.evidence)).toContain('later');
});

const pod = (labels: object, minutesAgo: number, status: object = { phase: 'Running' }) => ({
  metadata: objectMeta('pod', { labels, creationTimestamp: secondsAgo(60 * minutesAgo) }),
  spec: { containers: [] },
  status,
});
const inCluster = { 'strimzi.io/cluster': 'a' };
const driver = (phase: string, minutesAgo: number) =>
  pod({ 'sparkoperator.k8s.io/app-name': 'a', 'spark-role': 'driver' }, 300, {
    phase,
    containerStatuses: [{ name: 'a', state: { terminated: { finishedAt: secondsAgo(60 * minutesAgo) } } }],
  });

test.each([
  ['a long rolling update that replaces pods', kafkaAt(1), pod(inCluster, 20), []],
  ['one that has stopped', kafkaAt(1), pod(inCluster, 21), ['NoProgress']],
  ['one beside another cluster’s', kafkaAt(1), pod({ 'strimzi.io/cluster': 'b' }, 1), ['NoProgress']],
  ['a slow creation', kafkaAt(0, 'NotReady', 'Creating'), pod(inCluster, 5), []],
  ['a reported failure', kafkaAt(1, 'NotReady', 'TimeoutException'), pod(inCluster, 60), ['TimeoutException']],
  ['a queued TaskManager', withoutSlots, pod({ app: 'a', component: 'taskmanager' }, 60, { phase: 'Pending' }), []],
  ['a queued driver', inState('SUBMITTED'), driver('Pending', 60), []],
  ['a driver that has just ended', inState('RUNNING'), driver('Succeeded', 1), []],
  ['a driver whose end goes unnoticed', inState('RUNNING'), driver('Failed', 21), ['NoProgress']],
])('pods show progress: %s', (_, object, one, reasons) => {
  expect(diagnose([cached(written(object, 120))], [one]).map(({ reason }) => reason)).toEqual(reasons);
});

test('a topic is not stalled while its cluster is paused', () => {
  const topic = written({ ...kafka, kind: 'KafkaTopic' }, 60, 'orders', { labels: inCluster });
  expect(causesOf(topic, written(kafkaAt(2, 'ReconciliationPaused'), 60))).toEqual([]);
  expect(causesOf(topic, written(kafkaAt(2), 60))).toMatchObject([{ object: { name: 'orders' } }]);
});

const rerun = (submissionID: string) => ({ ...spark, status: { ...inState('PENDING_RERUN').status, submissionID } });

test.each([
  ['writes without progress keep the deadline', written(rerun('a'), 60), written(rerun('a'), 0), 1],
  ['a new attempt renews it', written(rerun('a'), 60), written(rerun('b'), 0), 0],
  ['a change that left no time is new', written(kafkaAt(2), 60), written(kafkaAt(2), 60, 'a', { generation: 3 }), 0],
  ['time in suspension does not count', written({ ...spark, spec: { suspend: true } }, 60), written(spark, 60), 0],
])('between listings, %s', (_, before, after, count) => {
  expect(diagnose([withObservedWait(cached(after), cached(before), atMs(0))])).toHaveLength(count);
});

const mirrorStatus = { ...kafkaAt(2).status, connectors: [{ tasks: [{ state: 'FAILED' }] }] };

test.each([
  ['FAILED', undefined, { ...kafka, kind: 'KafkaMirrorMaker2', status: mirrorStatus }],
  ['FailedValidation', undefined, scheduled(60, 'FailedValidation')],
  ['ROLLED_BACK', true, flinkAt('ROLLED_BACK', { lifecycleState: 'ROLLED_BACK' })],
])('%s is reported although no condition shows it', (reason, isWarning, object) => {
  expect(causesOf(written(object, 60)).map((one) => [one.reason, one.isWarning])).toEqual([[reason, isWarning]]);
});

test('an error is not hidden behind another stalled object', () => {
  const lost = written(flinkAt('UPGRADING', { error: 'no HA metadata' }), 40, 'lost');
  expect(JSON.stringify(causesOf(written(flinkAt('UPGRADING'), 60), lost))).toContain('no HA metadata');
});

test.each([
  [undefined, 'Unknown', 120, true],
  ['1h51m0s', 'Unknown', 120, false],
  ['1h50m', 'Unknown', 120, true],
  ['48h', 'True', 9, false],
  ['48h', 'True', 10, true],
])('deleted 2 h ago with a grace of %s, Drained=%s for %s min, is stuck: %s', (grace, status, minutes, isStuck) => {
  const claim = cached({
    apiVersion: 'karpenter.sh/v1',
    kind: 'NodeClaim',
    metadata: objectMeta('a', { deletionTimestamp: secondsAgo(7_200), finalizers: ['karpenter.sh/termination'] }),
    spec: { terminationGracePeriod: grace },
    status: { nodeName: 'n', conditions: [{ type: 'Drained', status, lastTransitionTime: secondsAgo(60 * minutes) }] },
  });
  for (const [kind, name] of Object.entries({ NodeClaim: 'a', Node: 'n' }))
    expect(diagnoseStuckDeletion(graphOf([claim]), { kind, name, namespace: null }, claim) !== null).toBe(isStuck);
});
