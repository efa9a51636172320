import type { HistoryResult, HistorySource, HistoryWindow, SteppedTimeRange } from '../../agent/ports.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import type { Observation } from '../../model/observation.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { historicalAlertsFromSeries } from './alerts.ts';
import { metricCatalogOf, refreshMetricCatalog } from './catalog.ts';
import { addLastKnownSeriesOfDownTargets, queryInventorySeries } from './inventory-queries.ts';
import { runPromqlRangeQuery } from './query.ts';
import { ServerResources } from './resources/server-resources.ts';
import { metricMappingRules } from './rules.ts';
import type { PrometheusSeries } from './series.ts';
import type { SeriesEntityLookups } from './series-entities.ts';
import { seriesSnapshotAt } from './series-snapshot.ts';
import { type PrometheusSource, queryPrometheusInventory, queryRangeSamples } from './server-reader.ts';
import { buildPrometheusSnapshot, type PrometheusSnapshot } from './snapshot.ts';

/** Upper bound for the scrape interval. Beyond it, Prometheus treats a series as stale. */
const intervalMsMax = 300_000;

/** Reads a server's stored history as the observations that the collector would have emitted at the time. */
export function prometheusHistory(source: PrometheusSource): HistorySource {
  const resources = new ServerResources(source);
  return {
    coverage: (range, signal) => availableRange(source, range, signal),
    read: (range, signal) => readHistory(source, resources, range, signal),
    async resources(nowMs, signal, emit) {
      const inventory = await queryPrometheusInventory(source, signal);
      if (!inventory.ok) return inventory;
      const snapshot = inventory.found ?? buildPrometheusSnapshot(new Map());
      const { readings, failures } = await resources.current(snapshot, nowMs, signal);
      if (readings.length === 0 && failures[0] !== undefined) return failures[0];
      emit([inventoryAt(nowMs, snapshot.part)]);
      const gaps =
        readings.length === 0
          ? []
          : await resources.backfill(snapshot, { nowMs, resources: readings.length }, signal, emit);
      emit(readings);
      const unread = (source.resources ?? [])
        .filter(({ name }) => !readings.some(({ type }) => type.name === name))
        .map(({ name }) => t`resource ${name} has no series with a limit; homeostat doctor checks its queries`);
      return { ok: true, found: [...new Set([...failures, ...gaps].map(formatHttpFailure)), ...unread] };
    },
  };
}

async function availableRange(
  source: PrometheusSource,
  range: SteppedTimeRange,
  signal: AbortSignal,
): ReturnType<HistorySource['coverage']> {
  const up = (expression: string, queriedRange: SteppedTimeRange) =>
    runPromqlRangeQuery(source, { metric: 'up', expression }, queriedRange, signal);
  // Sort the timestamps, because a sharded query returns a separate series for each shard.
  const timesIn = (counts: readonly PrometheusSeries[]) =>
    counts.flatMap(({ points }) => points.map(({ atMs }) => atMs)).sort((a, b) => a - b);
  const counts = await up('count($)', range);
  if (!counts.ok) return counts;
  const times = timesIn(counts.found);
  if (times.length === 0) return { ok: true, found: null };
  const lastMs = times.at(-1)!;
  const newest = await up('count($)', { fromMs: lastMs, toMs: range.toMs, stepMs: 60_000 });
  if (!newest.ok) return newest;
  const atMs = timesIn(newest.found).at(-1) ?? lastMs;
  // Count the scrapes per target in the last hour of data. The median gives the scrape interval.
  const scrapesPerHour = await up('quantile(0.5, count_over_time($[1h]))', {
    fromMs: atMs,
    toMs: atMs + 1,
    stepMs: 1_000,
  });
  if (!scrapesPerHour.ok) return scrapesPerHour;
  const inAnHour = scrapesPerHour.found[0]?.points[0]?.value ?? 0;
  const intervalMs = Math.min(intervalMsMax, inAnHour > 0 ? 3_600_000 / inAnHour : intervalMsMax);
  return { ok: true, found: { fromMs: times[0]!, toMs: atMs, intervalMs } };
}

async function readHistory(
  source: PrometheusSource,
  resources: ServerResources,
  range: SteppedTimeRange,
  signal: AbortSignal,
): Promise<HistoryResult<HistoryWindow>> {
  await refreshMetricCatalog(source, signal);
  const facts = await queryInventorySeries(
    (query) => runPromqlRangeQuery(source, query, range, signal),
    metricCatalogOf(source),
  );
  if (!facts.ok) return facts;
  const snapshots = snapshotsOf(facts.found, range);
  const names = namesIn([...new Set(snapshots.values())]);
  const byStep = new Map<number, Observation[]>();
  for (const [atMs, { part }] of snapshots) byStep.set(atMs, [inventoryAt(atMs, part)]);
  for (const rule of metricMappingRules) {
    const result = await queryRangeSamples(source, rule, names, { range, signal });
    if (!result.ok) return result;
    addToSteps(byStep, result.found);
  }
  const firing = await runPromqlRangeQuery(
    source,
    { metric: 'ALERTS', matchers: ['alertstate="firing"'] },
    range,
    signal,
  );
  if (!firing.ok) return firing;
  const last = [...snapshots.values()].at(-1)?.part ?? {};
  const { readings, failures } = await resources.replay({ names, part: last }, range, signal);
  if (failures[0] !== undefined) return failures[0];
  addToSteps(byStep, readings);
  const moments = [...byStep].map(([atMs, observations]) => ({ atMs, observations }));
  return {
    ok: true,
    found: { moments, alerts: historicalAlertsFromSeries(firing.found, { names, part: last, stepMs: range.stepMs }) },
  };
}

function addToSteps(byStep: ReadonlyMap<number, Observation[]>, samples: readonly Observation[]): void {
  for (const sample of samples) byStep.get(sample.observedAtMs)?.push(sample);
}

function inventoryAt(observedAtMs: number, part: InventoryPart): Observation {
  return { kind: 'inventory', source: 'prometheus', observedAtMs, part };
}

/**
 * Builds the inventory as it was at each timestamp of a range query. If no series changed, the previous inventory is
 * reused.
 */
function snapshotsOf(
  facts: readonly PrometheusSeries[],
  { stepMs }: SteppedTimeRange,
): Map<number, PrometheusSnapshot> {
  const seriesByTime = new Map<number, PrometheusSeries[]>();
  const changeTimes = new Set<number>();
  for (const { labels, points } of facts) {
    for (const [index, point] of points.entries()) {
      const at = seriesByTime.get(point.atMs) ?? [];
      seriesByTime.set(point.atMs, at);
      at.push({ labels, points: [point] });
      const before = points[index - 1];
      const isSame = before !== undefined && before.value === point.value && point.atMs - before.atMs <= stepMs;
      if (isSame) continue;
      changeTimes.add(point.atMs);
      // A series that disappears for a while changes the inventory too, so mark the first timestamp at which it was
      // missing.
      if (before !== undefined) changeTimes.add(before.atMs + stepMs);
    }
    const last = points.at(-1);
    if (last !== undefined) changeTimes.add(last.atMs + stepMs);
  }
  const snapshots = new Map<number, PrometheusSnapshot>();
  let snapshot: PrometheusSnapshot | null = null;
  for (const atMs of [...seriesByTime.keys()].sort((a, b) => a - b)) {
    if (snapshot === null || changeTimes.has(atMs))
      snapshot = buildPrometheusSnapshot(
        addLastKnownSeriesOfDownTargets(seriesSnapshotAt(seriesByTime.get(atMs)!, null)),
      );
    snapshots.set(atMs, snapshot);
  }
  return snapshots;
}

/**
 * Merges the lookup tables of all snapshots, so that a host or pod that existed at any time in the range can be found.
 */
function namesIn(snapshots: readonly PrometheusSnapshot[]): SeriesEntityLookups {
  return {
    hosts: new Map(snapshots.flatMap(({ names }) => [...names.hosts])),
    shared: new Set(snapshots.flatMap(({ names }) => [...names.shared])),
    pods: new Map(snapshots.flatMap(({ names }) => [...names.pods])),
    cpuLimits: new Map(snapshots.flatMap(({ names }) => [...(names.cpuLimits ?? [])])),
  };
}
