import type { Feedback, SignalShape } from '../../../../model/incidents/feedback.ts';
import { withoutTrustSuffix } from '../../signals/finding.ts';
import { rescoreBaselinesFromFeedback } from './season-selection.ts';
import type { SeriesModels } from './series-models.ts';
import { forecastStepMs, forecastStepsPerDay, minuteHistoryValues } from './step-history.ts';

/**
 * Returns the key of the forecast series that a signal is about. Returns an empty key for pushed telemetry, which is
 * never used for training.
 */
function keyOf({ series }: SignalShape): string {
  return series.endsWith('(pushed)') ? '' : withoutTrustSuffix(series);
}

export function scheduleRefit(byKey: ReadonlyMap<string, SeriesModels>, shapes: readonly SignalShape[]): void {
  for (const models of shapes.flatMap((shape) => byKey.get(keyOf(shape)) ?? [])) models.fittedAtStep = null;
}

/**
 * Returns the training values with operator feedback applied. Minutes of a confirmed incident are replaced as if they
 * were missing. Minutes marked as no incident are kept, and influence the choice of seasonal baseline. The history
 * itself is unchanged, so feedback can be withdrawn.
 */
export function trainingValuesWithFeedback(
  { key, history, season }: SeriesModels,
  feedback: readonly Feedback[],
): { readonly values: Float64Array; readonly judgedMinutes: number } {
  const known = minuteHistoryValues(history);
  const firstStep = history.endStep - known.length + 1;
  const [harmless, faulty] = [new Set<number>(), new Set<number>()];
  for (const { says, shapes } of feedback) {
    for (const { fromMs, toMs } of shapes.filter((shape) => keyOf(shape) === key)) {
      const last = Math.min(history.endStep, (toMs ?? Number.POSITIVE_INFINITY) / forecastStepMs);
      for (let step = Math.max(firstStep + 1, Math.floor(fromMs / forecastStepMs)); step <= last; step++)
        (says === 'not-an-incident' ? harmless : faulty).add(step);
    }
  }
  rescoreBaselinesFromFeedback(season, history, [...harmless]);
  const values = faulty.size === 0 ? known : known.slice();
  for (const at of [...faulty].map((step) => step - firstStep).sort((a, b) => a - b))
    values[at] = values[at - forecastStepsPerDay] ?? values[at - 1]!;
  return { values, judgedMinutes: harmless.union(faulty).size };
}
