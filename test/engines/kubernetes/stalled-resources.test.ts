import { expect, test } from 'vitest';
import { DiagnosisGraph } from '../../../engines/kubernetes/diagnosis/graph.ts';
import { toCachedCustomResource } from '../../../engines/kubernetes/diagnosis/health/cached-status.ts';
import { diagnoseCustomResources } from '../../../engines/kubernetes/diagnosis/health/custom-health.ts';
import { cacheOfObjects, objectMeta, secondsAgo } from './objects.ts';

const spark = { apiVersion: 'sparkoperator.k8s.io/v1beta2', kind: 'SparkApplication' };
const flink = { apiVersion: 'flink.apache.org/v1beta1', kind: 'FlinkDeployment' };
const kafka = { apiVersion: 'kafka.strimzi.io/v1', kind: 'Kafka' };
const inState = (state: string) => ({ ...spark, status: { applicationState: { state } } });

function written(object: object, minutesAgo: number | null, name = 'a') {
  const managedFields = minutesAgo === null ? [] : [60 * minutesAgo, 86_400].map((s) => ({ time: secondsAgo(s) }));
  return { ...object, metadata: objectMeta(name, { creationTimestamp: secondsAgo(86_400), managedFields }) };
}

const causesOf = (...objects: object[]) =>
  diagnoseCustomResources(
    new DiagnosisGraph({
      objects: cacheOfObjects({}),
      custom: objects.map((one) => toCachedCustomResource(one as never)),
      statusCauses: [],
      logsOf: () => [],
      changesOf: () => [],
      nowMs: Date.parse(secondsAgo(0)),
    }),
  );

test.each([
  [spark, 21, true],
  [spark, 20, false],
  [spark, null, true],
  [{ ...spark, spec: { suspend: true } }, 300, false],
  [inState('PENDING_RERUN'), 300, true],
  [inState('PENDING_RERUN'), 1, false],
  [inState('PENDING_RERUN'), null, false],
  [inState('RUNNING'), 300, false],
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
  const causes = causesOf(written(spark, 30, 'later'), written(spark, 40, 'first'));
  expect(causes).toMatchObject([{ object: { name: 'first' } }]);
  expect(JSON.stringify(causes[0]!.evidence)).toContain('later');
});
