import { isMetricsRelay } from '../../model/cluster/entity-alias.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { MetricSample } from '../../model/observation.ts';
import { watchedCounterOf } from '../../model/telemetry/watched-counter.ts';
import { type Topology, topologyOf } from './topology.ts';

export { isMetricsRelay };

const wordsOf = (text: string): string[] => text.toLowerCase().match(/[a-z][a-z\d]+/g) ?? [];
const nameOf = (id: string): string => id.slice(id.lastIndexOf('/') + 1);

/** Workloads by the word that ends their name, as `scheduler` ends `etl-airflow-scheduler`. */
const byLastWord = memoizeWeak((topology: Topology) =>
  Map.groupBy(topology.workloads.keys(), (id) => wordsOf(nameOf(id)).at(-1)),
);

/** The workloads that a text mentions by a word that is theirs alone. */
export function workloadsNamedIn(topology: Topology, text: string): string[] {
  return [...new Set(wordsOf(text))].flatMap((word) => {
    const [id, other] = byLastWord(topology).get(word) ?? [];
    return id !== undefined && other === undefined ? id : [];
  });
}

/** A relay's counter describes the one workload that its name mentions, such as `airflow_scheduler_heartbeat`. */
export function counterSubjectOf(inventory: Inventory, reporterId: string, metric: string): string {
  const [id, other] = isMetricsRelay(reporterId) ? workloadsNamedIn(topologyOf(inventory), metric) : [];
  return id !== undefined && other === undefined ? id : reporterId;
}

export function withCounterSubject(inventory: Inventory | null, sample: MetricSample): MetricSample {
  const counter = watchedCounterOf(sample.name);
  if (counter === undefined || inventory === null) return sample;
  const id = counterSubjectOf(inventory, sample.entity.id, counter.metric);
  return id === sample.entity.id ? sample : { ...sample, entity: { kind: 'workload', id } };
}
