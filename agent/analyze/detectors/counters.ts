import { flatMap } from '../../../model/collections/flat-map.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { mean, quantile } from '../../../model/statistics.ts';
import { countsOwnWork } from '../../../model/telemetry/sli.ts';
import { type WatchedCounter, watchedCounterOf } from '../../../model/telemetry/watched-counter.ts';
import { minuteMs } from '../../../model/time.ts';
import { isCountedByDraft } from '../../monitor/drafted-profiles.ts';
import { type SeriesId, seriesLabelsOf } from '../../monitor/series-store.ts';
import { isInOutage, missedEventsMin } from '../activity/stops.ts';
import { suspectChangesOf } from '../diagnose/suspect-changes.ts';
import {
  historyMs,
  type Level,
  levelsOf,
  recentLevels,
  serviceDetectorName,
  valuesOf,
  vitalsAt,
  vitalsBefore,
} from '../services/readings.ts';
import { namespaceOf, sendersOf } from '../services/service-graph.ts';
import { hasLasted, trailingRun } from '../services/symptoms.ts';
import { findOpenIncidentSignal } from '../signals/exclusions.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { applicationStateOf, slisServedBy } from '../slis/application-state.ts';
import { slisBeside } from '../slis/bad-work.ts';
import { isInLull } from '../slis/demand.ts';
import { readSli } from '../slis/read-sli.ts';

/** The findings as of each counter's newest sample. */
export type CounterFindings = Map<SeriesId, Finding>;

/** A rate covers at least this long, so it has been zero for as long when it first shows. */
const windowMs = minuteMs;
const failuresMin = 5;
/** A single burst of failures stays in the rate for one window. */
const lastsMs = { steady: 28_000, failures: windowMs, started: 28_000 };
const baselineSamplesMin = 4;
/** One fault stops many counters of a service. The first to stop say the most. */
const namedMax = 3;
/** A counter that began after the agent may belong to a batch that simply ends. */
const provenMs = 10 * minuteMs;

const texts = {
  steady: phrase('the counter {0} has stopped; it usually grows by {1} a minute'),
  started: phrase('the counter {0} has started to grow, from {1} to {2} a minute'),
  failures: phrase('the counter {0} shows {2} failures a minute; it usually shows {1}'),
};

/** Finds steady counters that stop and counters of failures that start, in programs that have no profile. */
export function findCounterSymptoms(
  context: AnalysisContext,
  found: CounterFindings,
  touched: readonly SeriesId[],
): Finding[] {
  for (const id of touched) {
    const counter = watchedCounterOf(context.monitor.series.names.metricOf(id));
    if (counter === undefined) continue;
    const finding = judge(context, id, counter, found.get(id));
    if (finding === undefined) found.delete(id);
    else found.set(id, finding);
  }
  for (const id of found.keys()) if (recentLevels(context, id).length === 0) found.delete(id);
  const alike = Map.groupBy(found.values(), ({ kind, entity }) => `${kind} ${entity.id}`);
  return flatMap(alike.values(), (findings) => findings.slice(0, namedMax));
}

function judge(context: AnalysisContext, id: SeriesId, counter: WatchedCounter, last?: Finding): Finding | undefined {
  const { entity, metric } = seriesLabelsOf(context.monitor.series, id);
  const levels = levelsOf(context, id, context.nowMs - historyMs, Infinity);
  const isSteady = counter.role === 'steady';
  const kind = isSteady ? 'counter-stopped' : 'counter-started';
  const known = (last ?? findOpenIncidentSignal(context.exclusions, kind, entity, metric))?.numbers?.usual;
  const usual =
    known?.[isSteady ? 'high' : 'low'] ??
    (isSteady ? steadyRateOf(context, entity, levels) : failureRateOf(context, levels));
  const run = trailingRun(levels, (value) => (isSteady ? value === 0 && usual > 0 : value > 3 * usual));
  const [first, newest] = [run[0], run.at(-1)];
  if (first === undefined || newest === undefined) return undefined;
  if (counter.role === 'started' && isWorkGood(context, entity.id)) return undefined;
  if (known == null && !isSignificant(context, entity.id, counter, run, usual)) return undefined;
  const perMinute = (perS: number) => Number((60 * perS).toPrecision(2));
  const range = isSteady ? { low: usual / 2, high: usual } : { low: usual, high: 2 * usual };
  return {
    kind,
    entity,
    metric,
    sinceMs: last?.sinceMs ?? first.atMs - (isSteady ? windowMs : 0),
    score: 10,
    severity: 'warning',
    model: serviceDetectorName,
    explanation: templated(texts[counter.role], counter.metric, perMinute(usual), perMinute(newest.value)),
    numbers: { value: newest.value, unit: '{event}/s', usual: { ...range, of: 'recent' }, peers: null },
  };
}

/** A counter that starts may count a new feature as well as refusals. */
function isWorkGood(context: AnalysisContext, workloadId: string): boolean {
  const slis = slisServedBy(context, [workloadId]).filter(countsOwnWork);
  return applicationStateOf(slis.map((sli) => readSli(context, sli))) === 'good';
}

/** NaN unless it has grown without a pause, for long enough. An earlier outage is no pause. */
function steadyRateOf({ monitor, exclusions }: AnalysisContext, entity: EntityRef, levels: readonly Level[]): number {
  const before = levels.slice(0, levels.findLastIndex(({ value }) => value > 0) + 1);
  const [fromMs, toMs] = [before[0]?.atMs ?? 0, before.at(-1)?.atMs ?? 0];
  const isProven = toMs - fromMs >= provenMs || fromMs - (monitor.beganAtMs ?? 0) <= 2 * windowMs;
  const outages = [
    ...(exclusions?.spans.get(entityKey(entity)) ?? []),
    ...(monitor.activity.of(entity.id)?.outages ?? []),
  ];
  const values = valuesOf(before.filter(({ atMs, value }) => value > 0 || !isInOutage(outages, atMs - windowMs, atMs)));
  return isProven && values.length >= baselineSamplesMin && quantile(values, 0.1) > 0
    ? quantile(values, 0.5)
    : Number.NaN;
}

/** Most programs export such a counter only after its first failure. */
function failureRateOf({ monitor, nowMs }: AnalysisContext, levels: readonly Level[]): number {
  const isNew = (levels[0]?.atMs ?? 0) > Math.max(nowMs - provenMs, (monitor.beganAtMs ?? 0) + windowMs);
  if (isNew) return 0;
  const before = valuesOf(levels.filter(({ atMs }) => atMs < nowMs - 2 * windowMs));
  return before.length < baselineSamplesMin ? Number.NaN : quantile(before, 0.5);
}

function isSignificant(
  context: AnalysisContext,
  workloadId: string,
  { role, metric }: WatchedCounter,
  run: readonly Level[],
  usual: number,
): boolean {
  const sinceMs = run[0]?.atMs ?? context.nowMs;
  // A neighbour that has just started may be an unknown dependency, whose outage the rate still shows.
  const started = context.inventory.instances
    .filter(
      (instance) =>
        (instance.startedAtMs ?? 0) > sinceMs && namespaceOf(instance.workloadId) === namespaceOf(workloadId),
    )
    .map((instance) => instance.workloadId);
  const writers = [workloadId, ...sendersOf(context.topology, workloadId), ...started];
  if (isHarmlessDifference(context, workloadId, sinceMs)) return false;
  if (!hasLasted(context, writers, run, lastsMs[role])) return false;
  const spanS = (context.nowMs - sinceMs) / 1_000;
  if (role !== 'steady') return (mean(valuesOf(run)) - usual) * spanS >= failuresMin;
  // Where requests or tasks are measured and have ended too, the rules for those decide. A draft's measure is this
  // very counter, and so is no second witness.
  const isIdle =
    !isCountedByDraft(context.monitor, metric) &&
    vitalsAt(context, workloadId).donePerS < vitalsBefore(context, workloadId, sinceMs).donePerS / 2;
  return (
    !isIdle &&
    usual * (spanS + windowMs / 1_000) >= missedEventsMin &&
    !isInLull(context, workloadId, sinceMs - windowMs)
  );
}

/** A release may count other things than the last did. While its work is counted as good, only its check lists that. */
function isHarmlessDifference(context: AnalysisContext, workloadId: string, sinceMs: number): boolean {
  if (suspectChangesOf(context, workloadId, { sinceMs, of: 'unmeasured' }).length === 0) return false;
  const readings = slisBeside(context, [workloadId])
    .filter(({ isTrusted, source }) => isTrusted && source !== 'probe')
    .map((sli) => readSli(context, sli, { onsetMs: sinceMs }));
  return readings.some(({ sli }) => sli.workloadId === workloadId) && readings.every(({ state }) => state === 'good');
}
