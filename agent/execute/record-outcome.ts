import { isPagingAction } from '../../model/actions.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Outcome, type OutcomeResult, wasNotEnough } from '../../model/outcome.ts';
import { isPatchPlan, type Plan } from '../../model/plan.ts';
import { returnOf } from '../../model/plans/experiment.ts';
import { isReadingPlan } from '../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { totalWork } from '../../model/telemetry/sli.ts';
import { growthAfter } from '../analyze/predict/resources/relief.ts';
import { comparisonOf, describeSliChange } from '../analyze/slis/sli-change.ts';
import { wasVerificationInterrupted } from '../knowledge/exits.ts';
import { currentPlanStep, type Execution, type ExecutionTransitionContext, isUnattended } from './execution.ts';
import { withExperiment } from './experiment/outcome.ts';
import { confirmsRepair } from './judge/attempt-work.ts';
import { withDroppedJobs } from './judge/dropped-jobs.ts';
import { checkPlanPredictions } from './prediction-checks.ts';

/** How long a target stays quarantined unless an operator releases it: one year, in ms. */
const quarantineMs = 365 * 24 * 3_600_000;

/** Ends an execution after its undo has completed or failed. */
export function finishAfterUndo(
  turn: ExecutionTransitionContext,
  undone: Outcome['undone'],
  undoWhy: Statement | null,
): void {
  const { failure, achieved } = turn.execution;
  if (achieved !== null && undone !== 'undo-failed') {
    finishExecution(turn, 'succeeded', undone, achieved);
    return;
  }
  const undo = undoWhy === null ? [] : [statement('undo-ended', { why: undoWhy })];
  const all = [...(failure === null ? [] : [failure.why]), ...undo];
  finishExecution(turn, failure?.result ?? 'error', undone, all.length === 1 ? all[0]! : statement('each', { all }));
}

/** Ends a plan that an operator stopped, or whose target an operator changed. Nothing is undone. */
export function finishStoppedExecution(turn: ExecutionTransitionContext): void {
  const { applied, undoneSteps, plan, stopWhy, failure } = turn.execution;
  const done = applied.length;
  const stopped = statement('stopped-after-steps', { done, steps: plan.steps.length, why: stopWhy ?? '' });
  const why = failure === null ? stopped : statement('each', { all: [failure.why, stopped] });
  finishExecution(turn, done === 0 ? 'error' : 'inconclusive', undoneSteps > 0 ? 'undone' : 'not-needed', why);
}

/** Ends an execution with its outcome, and tells nobody. */
export function recordOutcome(
  turn: ExecutionTransitionContext,
  result: OutcomeResult,
  undone: Outcome['undone'],
  why: Statement,
): Outcome {
  const { execution, executions, context, records } = turn;
  const { decisionId, incidentId } = execution.plan;
  executions.running.delete(decisionId);
  const judged = withExperiment(turn, {
    type: 'outcome',
    decisionId,
    incidentId,
    atMs: context.nowMs,
    result,
    undone,
    ...(result !== 'succeeded' && execution.watch.hasHeld && { hadEffect: true }),
    saidWas: checkPlanPredictions(execution, context),
    ...(execution.work.length > 0 && { work: execution.work.slice(0, slisShownMax).map(comparisonOf) }),
    ...(result === 'succeeded' ? proofOf(execution, why) : { why }),
  });
  const outcome = withGrowth(turn, withDroppedJobs(turn, judged));
  records.push(outcome);
  return outcome;
}

/** Adds whether the growth that a plan was made for has stopped. */
function withGrowth({ execution, context }: ExecutionTransitionContext, outcome: Outcome): Outcome {
  const { plan, goal } = execution;
  const resources = context.telemetry?.analysis.resources;
  // The removal of a temporary replica comes later, and frees nothing.
  const actions = context.knowledge?.decisions.get(plan.decisionId)?.actions.values() ?? [];
  const actedAtMs = [...actions].findLast(({ purpose }) => purpose === 'apply')?.atMs;
  if (!plan.prevents || !resources || actedAtMs === undefined) return outcome;
  const [culprit = plan.cause.entity.id] = goal?.changedIds ?? [];
  const growth = growthAfter(resources, plan.prevents, actedAtMs, culprit);
  if (growth === undefined) return outcome;
  if (outcome.result !== 'succeeded') return { ...outcome, growth };
  const all = [growth.why, ...(growth.defect ? [growth.defect] : []), outcome.why] as const;
  return { ...outcome, growth, why: statement('each', { all }) };
}

/**
 * Records a decision's outcome, and notifies operators if the plan did not succeed. If the undo failed, the targets are
 * quarantined (held until an operator releases them). A playbook can also ask for quarantine after an inconclusive
 * result.
 */
export function finishExecution(
  turn: ExecutionTransitionContext,
  result: OutcomeResult,
  undone: Outcome['undone'],
  why: Statement,
): void {
  const { execution } = turn;
  // However it ends, a reading has repaired nothing and broken nothing.
  const isReading = isReadingPlan(execution.plan);
  const outcome = recordOutcome(turn, isReading ? 'inconclusive' : result, undone, why);
  if (outcome.dropped && undone !== 'undo-failed') {
    pageAboutOutcome(turn, outcome, []);
    return;
  }
  if (isReading || result === 'succeeded' || execution.actionsSent === 0 || wasVerificationInterrupted({ why })) return;
  // The next plan follows at once, and the incident pages if there is none.
  if (wasNotEnough({ why })) return;
  // Do not quarantine or page for a failed patch. The patch rollout handles its own retries, rollbacks and pages.
  if (isPatchPlan(execution.plan)) return;
  // The change is still outstanding, as it was before, and the ledger reminds of it.
  if (execution.plan.kind === 'give-back' && undone !== 'undo-failed') return;
  // Nobody waits for the nodes of an order that was withdrawn.
  if (execution.plan.verification.background && execution.stopWhy !== null) return;
  // Do not quarantine the targets if an operator took over. The agent already leaves a target alone for a while after a
  // manual change.
  const isInconclusive = result === 'inconclusive' && execution.stopWhy === null;
  const shouldHold = isInconclusive && execution.plan.verification.inconclusive === 'hold';
  const endsTrials = undone === 'undo-failed' && isUnattended(turn) && canBeUndone(execution.plan);
  const held = undone === 'undo-failed' || shouldHold ? quarantine(turn, why, endsTrials) : [];
  pageAboutOutcome(turn, outcome, endsTrials ? howTrialsResume(held) : []);
}

const canBeUndone = (plan: Plan): boolean => plan.steps.some((step) => returnOf(step, plan) !== null);

const howTrialsResume = (held: readonly EntityRef[]): Statement[] => [
  templated(phrase('The agent makes no further trial until you have checked this change, and released its target:')),
  ...held.map((entity) => statement('command', { command: shellQuote(['homeostat', 'resume', entityKey(entity)]) })),
];

/** @returns the targets that are now held */
function quarantine(
  { execution, context, records }: ExecutionTransitionContext,
  why: Statement,
  endsTrials: boolean,
): EntityRef[] {
  const { decisionId, incidentId } = execution.plan;
  const left = [...execution.applied, execution.stepIndex].map((index) =>
    currentPlanStep({ ...execution, stepIndex: index }),
  );
  // Leave out steps that only send a page. Their target is the whole cluster, so quarantining it would stop all
  // remediation.
  const changes = left.filter(({ action }) => !isPagingAction(action.name));
  const targets = new Map(changes.map(({ action }) => [`${action.target.kind}/${action.target.id}`, action.target]));
  for (const entity of targets.values()) {
    records.push({
      type: 'control',
      atMs: context.nowMs,
      event: 'held',
      person: null,
      entity,
      decisionId,
      incidentId,
      mode: null,
      untilMs: context.nowMs + quarantineMs,
      why: statement('quarantined', { why, ...(endsTrials && { endsTrials }) }),
    });
  }
  return [...targets.values()];
}

function pageAboutOutcome(
  { execution, requests }: ExecutionTransitionContext,
  { result, undone, why }: Outcome,
  next: readonly Statement[],
): void {
  const { decisionId, incidentId, playbook, summary } = execution.plan;
  const title = statement('plan-ended', { decision: decisionId, result, undone, summary });
  const isWorse = execution.failure?.isWorse || execution.experiment?.finding?.result === 'worse';
  const severity = undone === 'undo-failed' || isWorse ? 1 : result === 'failed' ? 3 : 2;
  const reason = { rule: playbook, code: 'PLAN_NOT_SUCCEEDED' } as const;
  requests.push({ type: 'notify', note: { severity, title, text: [why, ...next], incidentId, decisionId, reason } });
}

const slisShownMax = 4;

/** A success begins with its counts, and says so if they prove nothing. */
function proofOf({ work, verifiedBy = 'effect' }: Execution, why: Statement): Pick<Outcome, 'verifiedBy' | 'why'> {
  const shown = work.find(confirmsRepair) ?? work.find(({ after }) => totalWork(after.counts) > 0);
  const lead = [
    ...(verifiedBy === 'readiness'
      ? [templated(phrase('verified by readiness; no count shows that work was repaired'))]
      : []),
    ...(shown ? [describeSliChange(shown)] : []),
  ];
  return { verifiedBy, why: lead.length === 0 ? why : statement('each', { all: [...lead, why] }) };
}
