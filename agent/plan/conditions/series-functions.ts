import { type Statement, statement } from '../../../model/statement.ts';
import { smoothedSeriesValue } from '../../analyze/detectors/current-level.ts';
import { metricLimitOf } from '../../analyze/detectors/limits.ts';
import { peerComparisonSettings, peerOutlierScore } from '../../analyze/detectors/peers.ts';
import { downsampleByMedian, theilSen } from '../../analyze/detectors/statistics.ts';
import { currentForecast, tracksOf } from '../../analyze/predict/resources/tracks.ts';
import type { SeriesId } from '../../monitor/series-store.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import {
  maxSampleGapMs,
  newestSampleAgeMs,
  ratePerSecond,
  readSeriesWindow,
  type SeriesWindow,
  windowStartMs,
} from '../../monitor/series-window.ts';
import type { ConditionEntity, ConditionFunction, PlaybookConditionFacts } from './condition-facts.ts';
import { NoDataError, requireTopology } from './condition-facts.ts';
import { resolveMetricAlias } from './metric-aliases.ts';

// Older samples are too stale to count as current.
const freshWithinMs = 30_000;
// Represents "never": larger than any horizon that a condition compares with.
const neverMs = 1e15;
/** At a long scrape interval, a window is extended to hold this many. */
const trendSamplesMin = 8;

function seriesOf(facts: PlaybookConditionFacts, entity: ConditionEntity, metricName: string): SeriesId {
  const { series } = facts.monitor;
  const metric = resolveMetricAlias(metricName) ?? metricName;
  // A custom series is mostly declared for a workload, while the steps of a playbook act on its instances.
  const isCustom = resolveMetricAlias(metricName) === null;
  const id =
    findSeries(series, entity, metricName) ??
    findSeries(series, isCustom ? { kind: 'workload', id: entity.workload } : entity, metric);
  if (id === null) throw new NoDataError(statement('metric-missing', { metric: metricName, entity: entity.id }));
  const ageMs = newestSampleAgeMs(facts.monitor.series, id, facts.nowMs);
  const allowedMs = Math.max(freshWithinMs, 4 * facts.monitor.series.cadenceMs[id]!);
  if (ageMs > allowedMs)
    throw new NoDataError(statement('metric-old', { metric: metricName, entity: entity.id, ageMs }));
  return id;
}

export function requireMetricWindow(
  facts: PlaybookConditionFacts,
  entity: ConditionEntity,
  metricName: string,
  overMs: number,
): SeriesWindow {
  const { monitor, nowMs } = facts;
  const id = seriesOf(facts, entity, metricName);
  const window = readSeriesWindow(
    monitor.series,
    id,
    windowStartMs(monitor.series, id, nowMs, overMs, trendSamplesMin),
    nowMs,
  );
  const covered = window.values.length < trendSamplesMin ? 0 : window.atMs.at(-1)! - window.atMs[0]!;
  if (covered < overMs / 2)
    throw new NoDataError(statement('metric-half-known', { metric: metricName, entity: entity.id }));
  return window;
}

export const valueOrNoDataError = (value: number | null, what: Statement): number => {
  if (value === null) throw new NoDataError(what);
  return value;
};

export const metricConditionFunctions: ConditionFunction[] = [
  {
    signature: 'series.last(Entity, string): double',
    means: 'latest value of a metric, in its unit; unknown if older than 30 s',
    call: (facts, entity, metricName) =>
      valueOrNoDataError(
        lastSampleValue(facts.monitor.series, seriesOf(facts, entity, metricName)),
        statement('no-sample'),
      ),
  },
  {
    signature: 'series.limit(Entity, string): double',
    means: 'declared limit of a metric: memory limit, disk size, or the bound of its SLO',
    call: (facts, entity, metricName) =>
      valueOrNoDataError(
        metricLimitOf(
          requireTopology(facts),
          facts.analysis.context?.slos ?? [],
          entity,
          resolveMetricAlias(metricName) ?? metricName,
        ),
        statement('metric-without-limit', { metric: metricName, entity: entity.id }),
      ),
  },
  {
    signature: 'series.rate(Entity, string): double',
    means: 'growth of a counter per second over the last minute',
    call: (facts, entity, metricName) =>
      valueOrNoDataError(
        ratePerSecond(facts.monitor.series, seriesOf(facts, entity, metricName), facts.nowMs, 60_000),
        statement('few-samples'),
      ),
  },
  {
    signature: 'series.usual(Entity, string): double',
    means: 'baseline of a metric: its median over the last 20 min, excluding the latest minute and anomalous periods',
    call: (facts, entity, metricName) => {
      const baseline = facts.analysis.levels.recentOf(facts.analysis.context, seriesOf(facts, entity, metricName));
      return valueOrNoDataError(
        baseline?.center ?? null,
        statement('usual-unknown', { metric: metricName, entity: entity.id }),
      );
    },
  },
  {
    signature: 'forecast.timeToLimitMs(Entity, string): double',
    means: 'ms until a metric reaches its limit at the current trend; very large if it is not rising',
    call: (facts, entity, metricName) => {
      seriesOf(facts, entity, metricName);
      const metric = resolveMetricAlias(metricName) ?? metricName;
      if (tracksOf(facts.analysis.resources, entity, metric).length === 0)
        throw new NoDataError(statement('metric-runs-into-no-limit', { metric: metricName, entity: entity.id }));
      return currentForecast(facts.analysis.resources, entity, metric)?.limit?.crossMsP50 ?? neverMs;
    },
  },
  {
    signature: 'trend.monotonic(Entity, string, google.protobuf.Duration): bool',
    means: 'a metric has risen steadily over the given duration (Mann-Kendall z above 3)',
    call: (facts, entity, metricName, over) => {
      const window = requireMetricWindow(facts, entity, metricName, Number(over));
      const thinned = downsampleByMedian(window, 40);
      return (theilSen(thinned.atMs, thinned.values)?.z ?? 0) > 3;
    },
  },
  {
    signature: 'trend.falling(Entity, string, google.protobuf.Duration): bool',
    means: 'a metric has fallen steadily over the given duration (Mann-Kendall z below -3)',
    call: (facts, entity, metricName, over) => {
      const window = requireMetricWindow(facts, entity, metricName, Number(over));
      const thinned = downsampleByMedian(window, 40);
      return (theilSen(thinned.atMs, thinned.values)?.z ?? 0) < -3;
    },
  },
  {
    signature: 'peers.outlier(Entity, string): double',
    means: 'robust z-score of a member against the other members of its workload; negative if it is below them',
    call: peersOutlier,
  },
];

function peersOutlier(facts: PlaybookConditionFacts, entity: ConditionEntity, metricName: string): number {
  const metric = resolveMetricAlias(metricName) ?? metricName;
  const topology = requireTopology(facts);
  const peers =
    entity.kind === 'node' ? topology.inventory.nodes : (topology.instancesOfWorkload.get(entity.workload) ?? []);
  const levels = peers.flatMap((peer) => {
    const id = findSeries(facts.monitor.series, { kind: entity.kind, id: peer.id }, metric);
    const fresh =
      id !== null &&
      newestSampleAgeMs(facts.monitor.series, id, facts.nowMs) <=
        maxSampleGapMs(facts.monitor.series, id, freshWithinMs);
    const level = fresh ? smoothedSeriesValue(facts.analysis.current, id) : null;
    return level === null ? [] : [{ id: peer.id, level }];
  });
  const own = levels.find((one) => one.id === entity.id);
  const others = levels.filter((one) => one.id !== entity.id).map((one) => one.level);
  if (own === undefined || others.length < 2)
    throw new NoDataError(statement('few-peers', { metric: metricName, entity: entity.id }));
  return peerOutlierScore(
    own.level,
    others,
    peerComparisonSettings(entity.kind, metric) ?? { floorRatio: 0.15, floor: 0 },
  ).z;
}
