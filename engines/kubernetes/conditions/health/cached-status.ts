import { isPlainMap } from '../../../../model/collections/plain-map.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { statusConditionsOf } from '../statuses.ts';
import { healthSummaryTests } from './conventions.ts';
import { isHealthFieldPath, operatorHealthOf } from './operators.ts';
import { pendingReconciliationOf } from './stalled.ts';

const commonPaths = [
  ...Object.keys(healthSummaryTests),
  'spec.suspend|paused|replicas',
  'status.message|reason|error|finishedAt|completionTimestamp',
  'status.health.message',
  'status.nextRun|nodeName|topicName',
  'spec.terminationGracePeriod',
];

/** Reduces a custom resource to the fields that show its health. The rest is not cached: it may contain anything. */
export function toCachedCustomResource(object: KubeCustomResource): KubeCustomResource {
  const { kind, apiVersion } = object;
  const { managedFields: _, annotations = {}, ...metadata } = object.metadata;
  const { failing, impaired, idle } = operatorHealthOf(apiVersion, kind) ?? {};
  const paths = [...commonPaths, ...Object.keys({ ...failing, ...impaired, ...idle }).filter(isHealthFieldPath)];
  const steps = paths.map((path) => path.split('.').map((step) => step.split('|')));
  const { spec = {}, status } = pruned(object, steps) as KubeCustomResource;
  const kept = Object.entries(annotations).filter(([key]) =>
    /paused|hibernation|^strimzi\.io\/(managed|pause-)|^homeostat\.dev\//.test(key),
  );
  return {
    kind,
    apiVersion,
    metadata: { ...metadata, annotations: Object.fromEntries(kept) },
    spec,
    pending: pendingReconciliationOf(object),
    status: { ...status, conditions: statusConditionsOf(object) },
  };
}

function pruned(value: unknown, paths: readonly string[][][]): unknown {
  if (Array.isArray(value)) return value.map((item) => pruned(item, paths));
  if (!isPlainMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, inner]) => {
      const rest = paths.filter(([keys]) => keys?.includes(key)).map((path) => path.slice(1));
      return rest.length === 0 ? [] : [[key, pruned(inner, rest)]];
    }),
  );
}
