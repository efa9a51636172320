import type { EntityRef } from '../../model/entity.ts';
import { type Inventory, onlyRuntimeManaged } from '../../model/inventory.ts';
import type { ClusterSnapshot, EngineTiming, SnapshotSeries } from '../../model/simulation/cluster-snapshot.ts';
import { type SnapshotChange, snapshotMetricOf } from '../../model/simulation/cluster-snapshot.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { requestMetrics } from '../../model/telemetry/slo.ts';
import { allEntities } from './find-entities.ts';
import { byId, isInInventory } from './inventory-index.ts';
import type { Monitor } from './monitor.ts';
import { partAround } from './part-around.ts';
import { allSeries, seriesLabelsOf, seriesOfEntity } from './series-store.ts';
import { readSeriesWindow } from './series-window.ts';
import { topologyOf } from './topology.ts';

const stepMs = 10_000;
/**
 * Number of 10 s samples per series in a snapshot. The 20 min are enough to include normal behaviour before an
 * incident.
 */
const steps = 120;
/** Maximum number of series in a snapshot, which limits it to about 6 MB. */
const seriesMax = 6_000;

/**
 * Metrics that the twin needs to simulate the cluster, most important first. If there are too many series, the last are
 * left out.
 */
const metricsInOrder: readonly string[] = [
  'queue.oldest_age',
  'queue.depth',
  'queue.enqueued',
  'queue.dequeued',
  ...requestMetrics,
  'call.rate',
  'work.active',
  'work.blocked',
  'work.completed',
  'work.duration',
  'memory.usage',
  'cpu.utilization',
  'disk.usage',
  'work.errors',
  'network.errors',
];

/** A larger cluster is rehearsed in parts, since the cost of each plan would otherwise grow with the cluster. */
export const wholeClusterInstancesMax = 500;

/**
 * Copies the inventory and recent series out of the monitor, so that a twin can run elsewhere. Null before the first
 * inventory.
 * @param subjects what the plans are about. Of a large cluster, only the part around them is copied.
 */
export function takeClusterSnapshot(
  monitor: Monitor,
  allSlos: readonly Slo[],
  nowMs: number,
  subjects?: readonly EntityRef[],
): ClusterSnapshot | null {
  const { inventory: whole } = monitor;
  if (whole === null) return null;
  const part =
    subjects && whole.instances.length > wholeClusterInstancesMax ? partAround(topologyOf(whole), subjects) : whole;
  const isPart = part.workloads.length < whole.workloads.length;
  const inventory = isPart ? part : whole;
  const slos = allSlos.filter(({ entity }) => !isPart || isInInventory(entity, inventory));
  const all = isPart
    ? allEntities(inventory)
        .flatMap((entity) => seriesOfEntity(monitor.series, entity))
        .map((id) => ({ id, ...seriesLabelsOf(monitor.series, id) }))
    : allSeries(monitor.series).filter(({ entity }) => isInInventory(entity, inventory));
  const selected = metricsInOrder.flatMap((metric) => all.filter((one) => one.metric === metric));
  const series = selected.slice(0, seriesMax).map((one) => resample(monitor, one, nowMs));
  return {
    atMs: nowMs,
    stepMs,
    steps,
    inventory: withoutOwnedMembers(inventory),
    shapes: shapesOf(monitor, inventory),
    slos,
    series: [...series, ...slos.flatMap((slo) => errorRatiosOf(monitor, slo, nowMs))],
    changes: changesOf(monitor, nowMs),
    leftOut: selected.length - series.length,
    ...(isPart && { workloadsLeftOut: whole.workloads.length - part.workloads.length }),
  };
}

/**
 * Removes servers that are known only from an engine's member list. They have no metrics, so the twin cannot simulate
 * them.
 */
function withoutOwnedMembers(inventory: Inventory): Inventory {
  const instances = onlyRuntimeManaged(inventory.instances);
  if (instances === inventory.instances) return inventory;
  return { ...inventory, instances, workloads: onlyRuntimeManaged(inventory.workloads) };
}

function shapesOf({ integrations, parts }: Monitor, { workloads }: Inventory): Map<string, EngineTiming> {
  return new Map(
    integrations.flatMap(({ name, shape }) => {
      const own = byId(parts.get(name)?.part.workloads ?? []);
      return shape === undefined ? [] : workloads.filter(({ id }) => own.has(id)).map(({ id }) => [id, shape] as const);
    }),
  );
}

function errorRatiosOf({ sloEvents }: Monitor, slo: Slo, nowMs: number): SnapshotSeries[] {
  const history = sloEvents.get(slo.id);
  if (history === undefined) return [];
  const values = Float64Array.from({ length: steps }, (_, step) => {
    const { errors, total } = history.over(stepMs, nowMs - (steps - 1 - step) * stepMs);
    return errors / total;
  });
  return [{ entity: slo.entity, metric: snapshotMetricOf(slo), type: 'gauge', values }];
}

function changesOf({ events }: Monitor, nowMs: number): SnapshotChange[] {
  return events
    .filter(({ name }) => name === 'workload.deployed' || name === 'workload.scaled')
    .map(({ name, entity, observedAtMs, attributes: { from, to } }) => ({
      kind: name === 'workload.scaled' ? 'scaled' : 'deployed',
      workloadId: entity.id,
      step: steps - 1 - Math.floor((nowMs - observedAtMs) / stepMs),
      replicas: typeof from === 'number' && typeof to === 'number' ? { from, to } : null,
    }));
}

function resample({ series }: Monitor, of: ReturnType<typeof allSeries>[number], nowMs: number): SnapshotSeries {
  const { id, entity, metric, type } = of;
  const values = new Float64Array(steps).fill(Number.NaN);
  const fromMs = nowMs - steps * stepMs;
  const window = readSeriesWindow(series, id, fromMs + 1, nowMs);
  const stepOf = (atMs: number) => Math.ceil((atMs - fromMs) / stepMs) - 1;
  const lastMs = window.atMs.at(-1) ?? nowMs;
  window.atMs.forEach((atMs, i) => {
    const step = stepOf(atMs);
    // Interpolate counters at evenly spaced times. Otherwise a counter scraped every 15 s would seem to alternate
    // between two rates.
    const evenMs = lastMs - (stepOf(lastMs) - step) * stepMs;
    values[step] = type === 'counter' ? counterAt(window, i, evenMs) : window.values[i]!;
  });
  return { entity, metric, type, values };
}

/**
 * Linearly interpolates a counter at a time near sample `i`. Returns the sample itself next to a reset or at either
 * end.
 */
function counterAt({ atMs, values }: ReturnType<typeof readSeriesWindow>, i: number, wantedMs: number): number {
  let from = i;
  while (from >= 0 && atMs[from]! > wantedMs) from--;
  const [low, high] = [values[from], values[from + 1]];
  if (low === undefined || high === undefined || high < low) return values[i]!;
  return low + ((high - low) * (wantedMs - atMs[from]!)) / (atMs[from + 1]! - atMs[from]!);
}
