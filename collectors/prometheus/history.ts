import type { HistoricalAlert, HistorySource, SteppedTimeRange } from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { historicalAlertsFromSeries } from './alerts.ts';
import { runPromqlRangeQuery } from './query.ts';
import { ServerResources } from './resources/server-resources.ts';
import type { PrometheusSeries } from './series.ts';
import { type PrometheusSource, queryPrometheusInventory } from './server-reader.ts';
import { buildPrometheusSnapshot } from './snapshot.ts';

/** Upper bound for the scrape interval. Beyond it, Prometheus treats a series as stale. */
const intervalMsMax = 300_000;

/** What a server knows of its past, apart from the samples that the collector polls. */
export function prometheusHistory(source: PrometheusSource): HistorySource {
  const resources = new ServerResources(source);
  return {
    coverage: (range, signal) => availableRange(source, range, signal),
    alerts: (range, signal) => readAlerts(source, range, signal),
    async resources(nowMs, signal, emit) {
      const inventory = await queryPrometheusInventory(source, signal);
      if (!inventory.ok) return inventory;
      const snapshot = inventory.found ?? buildPrometheusSnapshot(new Map());
      const { readings, failures } = await resources.current(snapshot, nowMs, signal);
      if (readings.length === 0 && failures[0] !== undefined) return failures[0];
      emit([{ kind: 'inventory', source: 'prometheus', observedAtMs: nowMs, part: snapshot.part }]);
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

/** An alert's entity is looked up in the inventory of the time at which it began to fire. */
async function readAlerts(
  source: PrometheusSource,
  range: SteppedTimeRange,
  signal: AbortSignal,
): ReturnType<HistorySource['alerts']> {
  const firing = await runPromqlRangeQuery(
    source,
    { metric: 'ALERTS', matchers: ['alertstate="firing"'] },
    range,
    signal,
  );
  if (!firing.ok) return firing;
  let nowMs = range.fromMs;
  const then = { ...source, past: { clock: { nowMs: () => nowMs }, steps: range, track() {} } };
  const byStart = Map.groupBy(firing.found, ({ points }) => points[0]?.atMs ?? range.fromMs);
  const alerts: HistoricalAlert[][] = [];
  for (const [atMs, series] of [...byStart].sort(([a], [b]) => a - b)) {
    nowMs = atMs;
    const inventory = await queryPrometheusInventory(then, signal);
    const { names, part } = (inventory.ok && inventory.found) || buildPrometheusSnapshot(new Map());
    alerts.push(historicalAlertsFromSeries(series, { names, part, stepMs: range.stepMs }));
  }
  return { ok: true, found: alerts.flat() };
}
