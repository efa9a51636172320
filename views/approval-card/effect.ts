import { twinResolutionMs } from '../../agent/guard/rehearsed.ts';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import { isSameEntity } from '../../model/entity.ts';
import { formatCost } from '../../model/messages/en/capacity.ts';
import { t } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { percentText } from '../../model/text.ts';
import { signalChart } from '../briefing.ts';
import { predictedEffectText } from '../format-amounts.ts';
import { helpsText, sparedMsOf, sparedText } from '../situation/benefit.ts';
import { chartOf, lineTo, roughDuration } from '../situation/chart.ts';
import type { SituationSources } from '../situation/sources.ts';
import type { SituationChart, SituationImpact } from '../situation/types.ts';

export function expectLines(sources: SituationSources, plan: Plan): string[] {
  const { steps, gain, costPerHour } = plan;
  const { rehearsal } = currentRehearsalOf(plan);
  const lines = [
    ...(gain ? [helpsText(sources, plan)] : []),
    sparedText(plan) ?? '',
    ...steps.flatMap(({ predict }) => (predict ? predictedEffectText(predict) : [])),
    ...(costPerHour ? [t`cost per hour: ${formatCost(costPerHour, 'exceptZero')}`] : []),
  ];
  if (rehearsal.status !== 'rehearsed') return lines;
  const [sparedMs, lostMs] = [rehearsal.spared[1], rehearsal.withPlan[1]];
  if (sparedMs <= -twinResolutionMs) lines.push(t`in the rehearsal it adds ${roughDuration(-sparedMs)} of loss`);
  else if (sparedMsOf(plan) === 0 && lostMs >= twinResolutionMs)
    lines.push(t`in the rehearsal, this alone does not reduce the loss`);
  return lines;
}

/** A rehearsal gets older only if its plan was rejected, or no agent runs. */
const currentForMs = 6 * 60_000;

/** What the twin expects if the plan does not run. */
export function waitingLines(plan: Plan, hasImpact: boolean, nowMs: number): string[] {
  const { rehearsal, atMs } = currentRehearsalOf(plan);
  if (rehearsal.status !== 'rehearsed') return [];
  if (nowMs - atMs > currentForMs) return [t`last rehearsed ${roughDuration(nowMs - atMs)} ago`];
  const { doNothing, horizonMs, recoversAlone, service } = rehearsal;
  const [lost, horizon] = [roughDuration(doNothing[1]), roughDuration(horizonMs)];
  if (doNothing[1] < twinResolutionMs) return hasImpact ? [] : [t`the rehearsal found no loss within ${horizon}`];
  return [
    service ? t`about ${lost} of downtime in the next ${horizon}` : t`about ${lost} of SLO loss in the next ${horizon}`,
    ...(recoversAlone >= 0.5 ? [t`doing nothing recovers in ${percentText(recoversAlone)} of the samples`] : []),
  ];
}

/** The series that the plan should move, with a straight line to the value and the time that it predicts. */
export function effectChart(
  sources: SituationSources,
  plan: Plan,
  impacts: readonly SituationImpact[],
): SituationChart | null {
  const predict = plan.steps.find((step) => step.predict)?.predict;
  const charts = impacts.flatMap(({ chart }) => chart ?? []);
  const predicted =
    predict &&
    (charts.find(({ entity, metric }) => metric === predict.metric && isSameEntity(entity, predict.entity)) ??
      chartOf(sources, { ...predict, limit: null }));
  // A prediction is a bound. A line towards one that already holds would point the wrong way.
  if (predict && predicted && predicted.measured.at(-1)![1] < predict.value === (predict.becomes === 'below'))
    return predicted;
  if (predict && predicted)
    return {
      ...predicted,
      withPlan: lineTo(predicted.measured.at(-1)!, [sources.nowMs + predict.withinMs, predict.value]),
    };
  const { chart, kind } = impacts.find((one) => one.chart) ?? {};
  const incident = sources.knowledge.incidents.get(plan.incidentId);
  if (!chart) return incident ? signalChart(sources, incident) : null;
  const { rehearsal } = currentRehearsalOf(plan);
  if (
    kind !== 'slo-missed' ||
    chart.limit === null ||
    rehearsal.status !== 'rehearsed' ||
    rehearsal.service ||
    sparedMsOf(plan) === 0
  )
    return chart;
  // The SLO is missed now, so the loss with the plan is the time until it is met again.
  return { ...chart, withPlan: lineTo(chart.measured.at(-1)!, [sources.nowMs + rehearsal.withPlan[1], chart.limit]) };
}
