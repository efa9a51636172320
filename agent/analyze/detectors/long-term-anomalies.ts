import { entityKey } from '../../../model/entity.ts';
import type { SignalNumbers } from '../../../model/incidents/signal-numbers.ts';
import { statement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { MultivariateDetector } from '../algorithms/multivariate.ts';
import { fitMultivariate } from '../algorithms/multivariate-model.ts';
import { NoveltyDetector } from '../algorithms/novelty-detector.ts';
import { SeriesDetector } from '../algorithms/series-detector.ts';
import { genericAnomalySettings, machineAnomalySettings, serviceAnomalySettings } from '../algorithms/settings.ts';
import type { SeriesModels } from '../predict/models/series-models.ts';
import { forecastStepMs, forecastStepsPerDay, minuteHistoryValues } from '../predict/models/step-history.ts';
import { inIncidentSinceMs } from '../signals/exclusions.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { raisedSignals, type SignalTracks } from '../signals/lifecycle.ts';
import type { ModelsBySeries } from './level-baseline.ts';

/** Evaluates the next minute and returns the anomalous series with its score, or null if there is none. */
type StepEvaluator = (
  step: number,
) => { readonly of: SeriesModels; readonly score: number; readonly usual?: SignalNumbers['usual'] } | null;

interface Watch {
  readonly kind: keyof typeof evaluators;
  readonly series: readonly SeriesModels[];
  /**
   * First minute to evaluate. Earlier history may be interpolated from hourly means, and real data would look anomalous
   * next to it.
   */
  readonly firstStep: number;
  nextStep: number;
  evaluate: StepEvaluator | null;
  found: { readonly step: number; readonly finding: Finding } | null;
}

export interface LongTermAnomalyState {
  watches: ReadonlyMap<string, Watch>;
  chosenAtMs: number;
  /** When another detector last had a signal above `info`. */
  faultAtMs: number;
  /**
   * Long-term anomaly signals. They are tracked apart from other signals, so that no incident, cause or plan is based
   * on them.
   */
  readonly tracks: SignalTracks;
}

export function createLongTermAnomalyState(): LongTermAnomalyState {
  return { watches: new Map(), chosenAtMs: 0, faultAtMs: 0, tracks: new Map() };
}

// Maximum number of series or machines watched for long-term anomalies. Each takes up to 0.5 MB.
const watchesMax = 32;
const stepsPerTick = 32;
// An anomaly is reported only if at least this share of the recent history was measured, not filled in. One missed
// minute is enough to fall below it.
const measuredMin = 0.96;
// A finding stays for this many minutes after the last anomalous one, so that a short dip does not end the alert.
const shownSteps = serviceAnomalySettings.alert.quietRows + 3;
// An anomaly puts an SLO at risk only if the metric has moved at least this share of the way from normal to the SLO
// threshold.
const distanceToBoundRatioMin = 0.1;

/**
 * Finds anomalies by comparing one-minute means with days of history; the other detectors look back only minutes. Needs
 * a day of data first. Accuracy is documented in docs/measurements/accuracy.md.
 */
export function findLongTermAnomalies(
  context: Pick<AnalysisContext, 'nowMs' | 'slos' | 'exclusions'>,
  state: LongTermAnomalyState,
  models: ModelsBySeries,
): Finding[] {
  if (Math.abs(context.nowMs - state.chosenAtMs) >= forecastStepMs) chooseWatches(context, state, models);
  const findings: Finding[] = [];
  let budget = stepsPerTick;
  for (const watch of state.watches.values()) {
    if (watch.series[0]!.history.endStep >= Math.max(watch.nextStep, watch.firstStep + forecastStepsPerDay))
      budget -= catchUp(watch, budget, inIncidentSinceMs(context.exclusions, watch.series[0]!.entity) !== null);
    if (watch.found !== null && context.nowMs < (watch.found.step + shownSteps) * forecastStepMs)
      findings.push(watch.found.finding);
  }
  return findings;
}

/**
 * Selects the long-term anomalies that should open an incident: those in which an SLO indicator moves towards its
 * bound. Returns none during or just after a fault found by another detector, so that these slower findings do not
 * duplicate or prolong an incident.
 * @param others the signals of the other detectors
 */
export function findSlosAtRisk(
  { nowMs, slos }: Pick<AnalysisContext, 'nowMs' | 'slos'>,
  state: LongTermAnomalyState,
  anomalies: readonly Finding[],
  others: SignalTracks,
): Finding[] {
  const hasFault = raisedSignals(others).some(({ kind, severity }) => severity !== 'info' && kind !== 'slo-at-risk');
  state.faultAtMs = hasFault ? nowMs : Math.min(state.faultAtMs, nowMs);
  if (nowMs - state.faultAtMs < shownSteps * forecastStepMs) return [];
  return anomalies
    .filter((finding) => slos.some((slo) => nearsBound(finding, slo)))
    .map((finding) => ({ ...finding, kind: 'slo-at-risk', severity: 'warning' }));
}

function nearsBound({ entity, metric, numbers }: Finding, slo: Slo): boolean {
  if (!numbers?.usual || metric !== slo.metric || entityKey(entity) !== entityKey(slo.entity)) return false;
  const [sign, edge] = slo.direction === 'below' ? [1, numbers.usual.high] : [-1, numbers.usual.low];
  return sign * (numbers.value - edge) > distanceToBoundRatioMin * Math.max(0, sign * (slo.bound - edge));
}

function chooseWatches(
  { nowMs, slos }: Pick<AnalysisContext, 'nowMs' | 'slos'>,
  state: LongTermAnomalyState,
  models: ModelsBySeries,
): void {
  const indicators = new Set(slos.map(({ entity, metric }) => `${entityKey(entity)}:${metric}`));
  const kindOf = ({ key, entity }: SeriesModels): Watch['kind'] => {
    if (indicators.has(key)) return 'indicator';
    return entity.kind === 'node' || entity.kind === 'instance' ? 'machine' : 'series';
  };
  const groups = Map.groupBy(models.values(), (one) => (kindOf(one) === 'machine' ? entityKey(one.entity) : one.key));
  const firstStep = Math.floor(nowMs / forecastStepMs);
  const watches = [...groups].slice(0, watchesMax).map(([key, series]): [string, Watch] => {
    const known = state.watches.get(key);
    const isSame = known?.series.length === series.length && known.series.every((one) => series.includes(one));
    if (isSame && hasFullHistory(known)) return [key, known];
    return [key, { kind: kindOf(series[0]!), series, firstStep, nextStep: firstStep, evaluate: null, found: null }];
  });
  state.watches = new Map(watches);
  state.chosenAtMs = nowMs;
}

/**
 * False if the history of a watched series was cleared, as happens when its process restarts. The watch must then start
 * over.
 */
function hasFullHistory({ series, firstStep }: Watch): boolean {
  return series.every(({ history }) => history.length > Math.min(forecastStepsPerDay, history.endStep - firstStep));
}

/**
 * Checks the minutes of a watched series that were not yet checked, at most `budget` of them. Returns how much of the
 * budget was used.
 */
function catchUp(watch: Watch, budget: number, isInIncident: boolean): number {
  const { kind, series, firstStep, nextStep } = watch;
  const endStep = series.reduce((least, { history }) => Math.min(least, history.endStep), Number.POSITIVE_INFINITY);
  if (endStep < Math.max(nextStep, firstStep + forecastStepsPerDay) || !hasFullHistory(watch)) return 0;
  const steps = Math.min(budget, endStep + 1 - nextStep);
  for (let step = nextStep; step < nextStep + steps; step++) {
    // Skip minutes during an incident, so that the detector does not learn from them. The machine detector is exempt,
    // because it learns only at its weekly fit.
    if (isInIncident && kind !== 'machine') continue;
    watch.evaluate ??= evaluators[kind](series, firstStep);
    const anomaly = watch.evaluate(step);
    if (anomaly === null || anomaly.of.history.measuredRatio < measuredMin) continue;
    const { entity, metric, unit } = anomaly.of;
    const numbers = { value: valueAt(anomaly.of, step), unit, usual: anomaly.usual ?? null, peers: null };
    const explanation = statement('level-unusual', { metric, numbers });
    const about = { entity, metric, sinceMs: step * forecastStepMs, score: anomaly.score, explanation, numbers };
    watch.found = { step, finding: { kind: 'unusual', severity: 'info', model: `long-${kind}`, ...about } };
  }
  watch.nextStep += steps;
  // A model fit uses up the tick's whole budget, so that several expensive fits do not run in one tick.
  return kind === 'machine' && isFitDue(watch.nextStep - 1 - firstStep) && steps > 0 ? budget : steps;
}

function valueAt({ history }: SeriesModels, step: number): number {
  return history.values[history.length - 1 - (history.endStep - step)] ?? Number.NaN;
}

function indicatorEvaluator([of]: readonly SeriesModels[]): StepEvaluator {
  const detector = new SeriesDetector(serviceAnomalySettings.detector);
  return (step) => {
    const { level, atThisHour, baselineLow, baselineHigh } = detector.update(valueAt(of!, step), step * forecastStepMs);
    if (level < serviceAnomalySettings.alert.raiseAt) return null;
    const usual: SignalNumbers['usual'] =
      atThisHour === null
        ? { low: baselineLow, high: baselineHigh, of: 'recent' }
        : { ...atThisHour, of: 'hour-of-day' };
    return { of: of!, score: level, usual };
  };
}

function seriesEvaluator([of]: readonly SeriesModels[]): StepEvaluator {
  const detector = new NoveltyDetector(genericAnomalySettings);
  return (step) => {
    const score = detector.update(valueAt(of!, step), step * forecastStepMs);
    return score > 0 ? { of: of!, score } : null;
  };
}

/** The model is fitted after one day and then weekly. Daily fits were less accurate on labelled data. */
function isFitDue(stepsSeen: number): boolean {
  return stepsSeen % (7 * forecastStepsPerDay) === forecastStepsPerDay;
}

function machineEvaluator(series: readonly SeriesModels[], firstStep: number): StepEvaluator {
  let detector: MultivariateDetector | null = null;
  return (step) => {
    if (isFitDue(step - firstStep)) {
      const columns = series.map(({ history }) => minuteHistoryValues(history).subarray(0, step - history.endStep - 1));
      const rows = Math.min(step - firstStep, ...columns.map(({ length }) => length));
      const model = fitMultivariate(
        columns.map((column) => column.subarray(column.length - rows)),
        machineAnomalySettings.channels,
      );
      detector = model && new MultivariateDetector(model, machineAnomalySettings.scoreRows);
    }
    if (detector === null) return null;
    const { level, worstMetric } = detector.update(series.map((one) => valueAt(one, step)));
    return level >= machineAnomalySettings.alert.raiseAt && worstMetric >= 0
      ? { of: series[worstMetric]!, score: level }
      : null;
  };
}

const evaluators = { indicator: indicatorEvaluator, series: seriesEvaluator, machine: machineEvaluator };
