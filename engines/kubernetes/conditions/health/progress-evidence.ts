import { type Pod, statusConditionOf } from '../../objects.ts';
import { locateFields } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { statusConditionsOf } from '../statuses.ts';

function podsLabelled(graph: DiagnosisGraph, { metadata }: KubeCustomResource, key: string, value = metadata.name) {
  const index = graph.once(`pods of ${metadata.namespace} by ${key}`, () =>
    Map.groupBy(graph.all<Pod>('pods', metadata.namespace), (pod) => pod.metadata.labels?.[key]),
  );
  return index.get(value) ?? [];
}

const latestAtMs = (objects: unknown, path: string): number =>
  Math.max(0, ...locateFields(objects, path).map(({ value }) => Date.parse(`${value}`) || 0));

/** An application waits for its operator only once its driver has ended. Until then it is queued or runs. */
export function sparkDriverRanAtMs(graph: DiagnosisGraph, application: KubeCustomResource): number {
  const drivers = podsLabelled(graph, application, 'sparkoperator.k8s.io/app-name').filter(
    ({ metadata }) => metadata.labels?.['spark-role'] === 'driver',
  );
  const haveEnded = drivers.every(({ status }) => status.phase === 'Succeeded' || status.phase === 'Failed');
  return (haveEnded && latestAtMs(drivers, 'status.containerStatuses.state.terminated.finishedAt')) || graph.nowMs;
}

/** A pending JobManager or TaskManager is queued, or has a diagnosis of its own. */
export function flinkProgressedAtMs(graph: DiagnosisGraph, resource: KubeCustomResource): number {
  const podsOf = (component: string) =>
    podsLabelled(graph, resource, 'app').filter(({ metadata }) => metadata.labels?.component === component);
  const pods = podsOf('jobmanager');
  return [...pods, ...podsOf('taskmanager')].some(({ status }) => status.phase === 'Pending')
    ? graph.nowMs
    : latestAtMs(pods, 'status.conditions.lastTransitionTime');
}

const clusterLabel = 'strimzi.io/cluster';

/**
 * Strimzi writes a status only at the end of a rolling update, so each replaced pod counts as progress. A topic, user,
 * connector or node pool also waits for its cluster.
 */
export function strimziProgressedAtMs(graph: DiagnosisGraph, resource: KubeCustomResource): number {
  const { kind, metadata } = resource;
  const rolledAtMs = (name?: string) =>
    latestAtMs(podsLabelled(graph, resource, clusterLabel, name), 'metadata.creationTimestamp');
  if (!/(Topic|User|Connector|NodePool)$/.test(kind)) return rolledAtMs();
  const name = metadata.labels?.[clusterLabel];
  const cluster = graph
    .once('custom resources by kind', () => Map.groupBy(graph.snapshot.custom, (one) => one.kind))
    .get(kind === 'KafkaConnector' ? 'KafkaConnect' : 'Kafka')
    ?.find((one) => one.metadata.name === name && one.metadata.namespace === metadata.namespace);
  const isHeld = cluster && statusConditionOf(statusConditionsOf(cluster), 'Ready')?.status !== 'True';
  return isHeld ? graph.nowMs : rolledAtMs(name);
}
