import type { Action } from '../../../model/action.ts';
import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import type { Outcome } from '../../../model/outcome.ts';
import { clearsChange, type ExperimentFinding, type ExperimentState } from '../../../model/plans/experiment-state.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { badRatioOf, totalWork } from '../../../model/telemetry/sli.ts';
import { disruptionOf } from '../../guard/disruption.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { Execution, ExecutionContext, ExecutionFailure, ExecutionTransitionContext } from '../execution.ts';
import { workScopeOf } from './readings.ts';

export const failureOf = ({ result, why }: ExperimentFinding): ExecutionFailure =>
  result === 'worse' ? { result: 'failed', why, isWorse: true } : { result: 'inconclusive', why };

/** An experiment returns if it hurt or proved nothing, and so does a canary that was cut short before it had helped. */
export function experimentAfterFailure(
  { experiment, call }: Execution,
  { result, why, isWorse }: ExecutionFailure,
): ExperimentState | null {
  if (experiment === null) return null;
  if (isWorse)
    return {
      ...experiment,
      stage: 'return',
      finding: experiment.finding?.result === 'worse' ? experiment.finding : { result: 'worse', why },
    };
  const isCutShort = experiment.stage === 'canary' && call?.ok === true && experiment.finding?.result !== 'better';
  return isCutShort || result === 'inconclusive' ? { ...experiment, stage: 'return' } : experiment;
}

/** Adds what an experiment has found. A recovery that it has shown not to be the undo's doing is no success. */
export function withExperiment({ execution, context }: ExecutionTransitionContext, outcome: Outcome): Outcome {
  const { experiment, call } = execution;
  if (experiment === null) return outcome;
  const { finding } = experiment;
  if (finding && clearsChange(finding.result) && outcome.result === 'succeeded') {
    const { verifiedBy: _, ...unverified } = outcome;
    return { ...unverified, result: 'inconclusive', why: finding.why, experiment: finding.result };
  }
  const isSplit = call?.experiment?.stage === 'canary' && call.ok;
  const notes = [
    ...(finding?.result === 'worse' ? describeCost(experiment, context) : []),
    ...(finding?.result === 'better' && outcome.result !== 'succeeded' ? [finding.why] : []),
    ...(isSplit
      ? [templated(phrase('the undo had reached only one replica; check that all run the same version'))]
      : []),
  ];
  return {
    ...(finding?.work && { work: [finding.work] }),
    ...outcome,
    ...(finding && { experiment: finding.result }),
    ...(notes.length > 0 && { why: statement('each', { all: [outcome.why, ...notes] }) }),
  };
}

/** The failures beyond those that the fault would have caused. SLIs count the same work, so the worst stands for all. */
function describeCost({ work, beganAtMs }: ExperimentState, context: ExecutionContext): Statement[] {
  const history = workScopeOf(context)?.monitor.work;
  const costs = work.flatMap(({ sli, counts }) => {
    const during = history?.count(sli.id, { fromMs: beganAtMs, toMs: context.nowMs });
    return during ? { sli, during, lost: Math.round(during.bad - (badRatioOf(counts) || 0) * totalWork(during)) } : [];
  });
  const [worst] = costs.sort((a, b) => b.lost - a.lost);
  if (worst === undefined || worst.lost <= 0) return [];
  const template = phrase('it cost about {0} more failures in {1} s ({2})');
  const seconds = Math.round((context.nowMs - beganAtMs) / 1_000);
  return [templated(template, worst.lost, seconds, describeWork(worst.sli.unit, worst.during))];
}

/** An engine reports a rollout with its next poll. */
const reportedWithinMs = 5_000;

/** Keeps the diagnosis from taking a return for the newest release, which came too late to have caused the fault. */
export function noteReturn(monitor: Monitor, { experiment, ok, spec, atMs }: Action): void {
  if (experiment?.stage !== 'return' || !ok || monitor.inventory === null) return;
  const { workloadIds } = disruptionOf(spec, monitor.inventory);
  monitor.returnedExperiments = [
    ...monitor.returnedExperiments.filter(({ toMs }) => atMs - toMs < monitor.eventRetentionMs),
    { workloadIds, fromMs: experiment.beganAtMs, toMs: atMs + reportedWithinMs },
  ];
}
