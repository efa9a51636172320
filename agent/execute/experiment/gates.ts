import { chooserOf } from '../../../model/plans/chooser.ts';
import { restoresLogin } from '../../../model/plans/experiment.ts';
import {
  clearsChange,
  type ExperimentFinding,
  type ExperimentState,
  isUnproven,
} from '../../../model/plans/experiment-state.ts';
import type { Statement } from '../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { reportOfLongTask } from '../../guard/evidence/long-task.ts';
import { migrationBefore } from '../../knowledge/briefing/dangers.ts';
import { type Execution, type ExecutionTransitionContext, isUnattended } from '../execution.ts';
import { whyNotInPlace } from '../judge/attempt-evidence.ts';
import { withReadTimeMs } from '../requests.ts';
import { failExecution } from '../undo.ts';
import { compareExperiment, findingOf, watchMsMax } from './compare.ts';
import { failureOf } from './outcome.ts';
import { readExperiment, replicasOf, workScopeOf } from './readings.ts';

const pollMs = 2 * secondMs;
const startsWithinMs = 3 * minuteMs;
const placedWithinMs = 15 * secondMs;

/**
 * Holds back the rest of a step until its canary is judged.
 * @returns whether the step must not go on now
 */
export function awaitCanary(turn: ExecutionTransitionContext): boolean {
  const { execution, context } = turn;
  const { experiment } = execution;
  if (experiment?.stage !== 'canary' || experiment.finding || execution.purpose !== 'apply' || !execution.call?.ok)
    return false;
  const scope = workScopeOf(context);
  const finding = scope && judgeCanary(turn, experiment, scope);
  // The wait does not count against the step's timeout.
  execution.stepBeganAtMs = context.nowMs;
  if (finding !== null) return returnsOn(turn, experiment, finding);
  execution.nextAtMs = context.nowMs + pollMs;
  return true;
}

function judgeCanary(
  { execution, context }: ExecutionTransitionContext,
  experiment: ExperimentState,
  scope: ServiceScope,
): ExperimentFinding | null {
  const reading = readExperiment({ execution, context }, experiment, scope);
  // A restarted agent has to count anew.
  const waitedMs = context.nowMs - Math.max(execution.lastEffectAtMs, execution.beganAtMs);
  const finding = reading && compareExperiment(reading);
  if (finding !== null) return finding;
  // With no room for a further replica, only the whole workload can be tried.
  const hasNoRoom = replicasOf(scope, execution.plan.blastRadius.workloads).some(({ nodeId }) => nodeId === null);
  if (reading === null && hasNoRoom && waitedMs >= placedWithinMs) return findingOf('unmeasured');
  return waitedMs < withReadTimeMs(startsWithinMs + (reading ? watchMsMax : 0), context)
    ? null
    : findingOf('undecided');
}

/** After the last step, compares the workloads with their own last minute. Verification runs meanwhile. */
export function watchWholeExperiment(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const { experiment, phase, wasProposed, stopWhy, settled } = execution;
  if (experiment?.stage !== 'whole' || phase !== 'verifying' || wasProposed || stopWhy !== null) return;
  const scope = settled?.isJudged ? null : workScopeOf(context);
  const reading = scope && readExperiment(turn, experiment, scope);
  const finding = reading && compareExperiment(reading);
  // Whoever has changed the target since then owns it, also if the agent was away and saw no event.
  if (!reading || !finding || whyNotInPlace(execution, scope.topology) !== null) return;
  // What happens later is no longer the undo's doing. After a dependency's outage, its harm may still have to show.
  const isFinal = isUnproven(finding.result) && !reading.outage;
  if (execution.settled && (reading.watchedMs >= watchMsMax || isFinal)) execution.settled.isJudged = true;
  const earlier = experiment.finding?.result;
  if (finding.result !== 'worse' && (earlier === 'better' || earlier === 'recovered')) return;
  // Without unchanged replicas beside it, a slow cure looks like none, so this alone clears no change.
  const isDoubtful = clearsChange(finding.result) && !clearsChange(earlier);
  if (!isDoubtful || mustReturn(turn, finding)) returnsOn(turn, experiment, finding);
}

/** An earlier login may have been revoked, and an earlier version may not work with migrated data. */
const mayBeUnusable = ({ execution: { plan }, context: { knowledge } }: ExecutionTransitionContext): boolean =>
  restoresLogin(plan) ||
  (chooserOf(plan) !== 'person' && knowledge !== undefined && migrationBefore(knowledge, plan).length > 0);

/** A return replaces the replicas again. That is not worth a long task, unless the undo has done harm. */
function wouldEndLongTask({ execution, context }: ExecutionTransitionContext): boolean {
  const scope = workScopeOf(context);
  return scope !== null && reportOfLongTask(scope, execution.plan.blastRadius.workloads) !== null;
}

/** An approver may keep an undo that proves nothing, unless the earlier state fails too and may never work again. */
const mustReturn = (turn: ExecutionTransitionContext, { result }: ExperimentFinding): boolean =>
  result === 'worse' ||
  (isUnproven(result) && isUnattended(turn) && !wouldEndLongTask(turn)) ||
  (result === 'alike' && mayBeUnusable(turn));

/**
 * The judge may find that no work succeeds before the comparison has ended. The earlier state then fails alike.
 * @returns whether the undo is being taken back for that
 */
export function returnsAfterFailure(turn: ExecutionTransitionContext, why: Statement): boolean {
  const { experiment, settled } = turn.execution;
  const finding = { result: 'alike', why } as const;
  const isOpen = experiment?.stage === 'whole' && !experiment.finding && settled?.hasFailures === false;
  return isOpen && mustReturn(turn, finding) && returnsOn(turn, experiment, finding);
}

/** Notes a finding, and begins to restore the state before the undo if the finding calls for that. */
function returnsOn(turn: ExecutionTransitionContext, experiment: ExperimentState, finding: ExperimentFinding): boolean {
  turn.execution.experiment = { ...experiment, finding };
  const returns = mustReturn(turn, finding);
  if (returns) failExecution(turn, failureOf(finding));
  return returns;
}

/** The call after a judged canary changes the other replicas. */
export const nextStageOf = ({ experiment, purpose }: Execution): ExperimentState | null =>
  experiment?.stage === 'canary' && (experiment.finding || purpose === 'undo')
    ? { ...experiment, stage: 'whole' }
    : experiment;
