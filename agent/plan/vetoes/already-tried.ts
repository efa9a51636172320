import type { Action } from '../../../model/action.ts';
import { settingsOf } from '../../../model/actions.ts';
import { clearThroughputGainRatio, type Throughput } from '../../../model/capacity/throughput.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { entityKey, isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan, type PlanStep } from '../../../model/plan.ts';
import { isExperiment, wasChangedSince } from '../../../model/plans/experiment.ts';
import { isUnproven } from '../../../model/plans/experiment-state.ts';
import { onlyRestarts } from '../../../model/plans/moves.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';
import { endingOf } from '../../knowledge/attempts.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { hasRelapsedOn } from '../../knowledge/relapse.ts';
import { capacitySetBy, measureThroughput, type ThroughputQuery } from '../../monitor/throughput.ts';
import type { Candidate, Veto } from '../candidate.ts';
import { conditionFacts } from '../conditions/condition-facts.ts';
import { causeKeyOf, covers, startsStopped, targetsOfAction } from '../plan-effects.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { ownAttemptsOf, type Situation } from '../situation.ts';
import { testableEvidence } from '../sources/evidence.ts';

/** How much of a candidate's allowance an earlier attempt has used up, from 0 to 1. */
type Weight = (attempt: Decision, candidate: Candidate, situation: Situation) => number;

/** A diagnosed cure gets two tries. One that ended before its first action, as when a check changed, counts half. */
const shares = { all: 1, try: 1 / 2, unstarted: 1 / 4 };
const pauseMsMax = 5 * minuteMs;
/** An undo replaces the instances, which can end the incident and open another for the same fault. */
const patchFailureCountsMs = 6 * hourMs;
const failuresMax = 3;

/** Weighs every earlier attempt against a candidate, and drops it once its allowance is used up. */
export const alreadyTried: Veto = (candidate, situation) => {
  if (isPageOnlyPlan(candidate.draft)) return null;
  let used = 0;
  for (const attempt of situation.attempts.toReversed()) {
    // An experiment that returned for want of an approver is offered to one.
    const { outcome, approval } = attempt;
    if (outcome?.undone === 'undone' && approval?.state !== 'approved' && isUnproven(outcome.experiment)) continue;
    used += Math.max(...weights.map((weigh) => weigh(attempt, candidate, situation)));
    if (used >= shares.all) return reasonOf(attempt);
  }
  return null;
};

export const operatorTakesOver: Veto = (_candidate, situation) => {
  const { length } = ownAttemptsOf(situation).filter(
    (attempt) => isSpent(attempt) && endingOf(attempt) !== 'succeeded',
  );
  return length < failuresMax
    ? null
    : templated(phrase('{0} plans have failed or were rejected, so an operator takes over'), length);
};

const isSpent = ({ actions, approval }: Decision): boolean => actions.size > 0 || approval?.state === 'rejected';

function reasonOf(attempt: Decision): Statement {
  const { id, approval } = attempt;
  if (uselessScaleOutOf(attempt)) return templated(phrase('an earlier scale-out did not raise the throughput'));
  return templated(
    approval?.state === 'rejected' ? phrase('it was rejected as {0}') : phrase('{0} has tried it, and the fault lasts'),
    id,
  );
}

/** Without a known cause, one try shows that the target was probably wrong. */
const sameAttempt: Weight = (attempt, { draft, evidence }, situation) => {
  if (attempt.plan.incidentId !== draft.incidentId) return 0;
  if (!testableEvidence.includes(evidence)) {
    if (!covers(attempt.plan, draft)) return 0;
    if (isSpent(attempt) && endingOf(attempt) !== 'too-small') return shares.all;
  }
  if (!hasFailedAt(attempt, draft) || hasRoomSince(attempt, situation) || isLeftToBreaker(attempt, draft, situation))
    return 0;
  if (attempt.actions.size === 0) return shares.unstarted;
  const wasWrong = evidence === 'slo' && endingOf(attempt) !== 'succeeded' && endingOf(attempt) !== 'too-small';
  return wasWrong ? shares.all : shares.try;
};

/** For any incident. The guard's cooldown counts from the action, so it may be over when a long verification fails. */
const sameValues: Weight = (attempt, { draft }, { nowMs }) => {
  const { plan, outcome, approval } = attempt;
  const isPatch = draft.verification.repairs !== undefined;
  const pauseMs = isPatch ? patchFailureCountsMs : Math.min(pauseMsMax, draft.cooldownMs);
  const isRecent = outcome?.result === 'failed' && Math.abs(nowMs - outcome.atMs) < pauseMs;
  const isSettled =
    isPatch && plan.incidentId === draft.incidentId && (outcome?.result === 'failed' || approval?.state === 'rejected');
  // Starts of instances have a back-off of their own, and must never wait longer.
  if (!(isRecent || isSettled) || draft.steps.every(({ action }) => action.target.kind === 'instance')) return 0;
  return Number(valuesSetBy(plan) === valuesSetBy(draft));
};

/** An approver who wants to keep a change is not asked again for another incident. */
const keptChange: Weight = ({ plan, approval }, { draft }, { blamedChanges: [blamed] }) =>
  Number(
    approval?.state === 'rejected' && [plan, draft].every(({ undoes }) => undoes?.some(({ id }) => id === blamed?.id)),
  );

/** One partial drain may be due to its node. Two suggest that no node has room, and more would only use change budget. */
const noRoom: Weight = (attempt, { draft }, situation) => {
  const isRecent = foundNoRoom(attempt) && Math.abs(situation.nowMs - (attempt.outcome?.atMs ?? Infinity)) < pauseMsMax;
  return isRecent && targetsOfAction(draft, 'node.drain').length > 0 && !hasRoomSince(attempt, situation)
    ? shares.try
    : 0;
};

const noGain: Weight = (attempt, { draft }, { agent: { monitor, analysis }, nowMs }) =>
  Number(
    meetsSameLimit(
      attempt,
      draft,
      (query) => measureThroughput(conditionFacts({ monitor, analysis, holds: [], nowMs }), query),
      nowMs,
    ),
  );

/** A rollback and an undo lead to the same state, so neither follows the other's return, until the target changes again. */
const hasReturned: Weight = ({ plan, outcome }, { draft }, { topology: { inventory } }) => {
  const isRefuted = outcome?.experiment === 'worse' || (outcome?.experiment === 'alike' && outcome.undone === 'undone');
  if (!isRefuted || !isExperiment(draft, inventory)) return 0;
  const isAsTried = ({ action: { target } }: PlanStep) =>
    entityKey(target) in plan.footprint.targets && !wasChangedSince(target, plan.atMs, inventory);
  return Number(draft.steps.every(isAsTried));
};

const weights: readonly Weight[] = [sameAttempt, sameValues, keptChange, noRoom, noGain, hasReturned];

/**
 * Whether a plan repeats a scale-out that did not help, in the same incident or within a day. It does not once the target
 * gets clearly more done than it did then, because the limit that it met has gone.
 */
export function meetsSameLimit(
  attempt: Decision,
  { steps: [step, ...others], incidentId }: PlanDraft,
  measure: (query: ThroughputQuery) => Throughput | null,
  nowMs: number,
): boolean {
  const gainless = uselessScaleOutOf(attempt);
  if (gainless?.throughput === undefined || step === undefined || others.length > 0) return false;
  const {
    spec: { target },
    throughput: before,
  } = gainless;
  if (!isSameEntity(target, step.action.target) || (capacitySetBy(step.action) ?? 0) <= before.capacity) return false;
  if (gainless.incidentId !== incidentId && nowMs - gainless.atMs >= dayMs) return false;
  const now = measure({ target, stepId: before.step?.id });
  // Lost replicas may always be made up for.
  return now === null || (now.capacity >= before.capacity && now.perS <= before.perS * (1 + clearThroughputGainRatio));
}

/** Shedding another share is the same attempt. Another version or replica count is a new one. */
function valuesSetBy({ steps }: PlanDraft): string {
  return canonicalJson(
    steps.map(({ action }) => [
      action.name,
      entityKey(action.target),
      action.name === 'traffic.shed' ? null : (settingsOf(action).fields?.patch.diff ?? action.params),
    ]),
  );
}

/** Whether an attempt of the same incident was this attempt, and did not end the fault. */
function hasFailedAt(attempt: Decision, draft: PlanDraft): boolean {
  const { plan, relapsed } = attempt;
  const ending = endingOf(attempt);
  // Each successful restart in a rolling restart is progress.
  const hasHelped = ending === 'succeeded' && (!relapsed || plan.cause.kind === 'planned-restart');
  if (ending === 'open' || ending === 'interrupted' || hasHelped) return false;
  // A restart is the same whoever chose it. Other plans differ in their values.
  if (plan.playbook !== draft.playbook)
    return attempt.actions.size > 0 && onlyRestarts(draft) && ![plan, draft].some(startsStopped) && covers(plan, draft);
  // A zone's nodes are handled a few at a time, so tries are counted per node.
  if (draft.cause.entity.kind === 'zone' && draft.steps.every(({ action }) => action.target.kind === 'node'))
    return Object.keys(draft.footprint.targets).some((key) => key in plan.footprint.targets);
  if (!startsStopped(draft)) return causeKeyOf(plan) === causeKeyOf(draft);
  // Starts are counted per instance, so that one in a crash loop does not block the others of its batch.
  return draft.steps.every(
    ({ action: { target } }) =>
      plan.steps.some(({ action }) => action.target.id === target.id) &&
      (!relapsed || hasRelapsedOn(attempt, target.id)),
  );
}

/** The action of a decision that added capacity without raising throughput. */
function uselessScaleOutOf({ outcome, actions }: Pick<Decision, 'outcome' | 'actions'>): Action | undefined {
  if (outcome?.result !== 'failed') return undefined;
  // An agent that restarted during the undo no longer knows why it began.
  const isUseless = ['scale-out-did-not-help', 'taken-up-while-undone'].includes(outcome.why.code);
  return isUseless || outcome.undone === 'undo-failed'
    ? actions.values().find(({ throughput }) => throughput !== undefined)
    : undefined;
}

/** Whether a drain could not move everything. */
const foundNoRoom = ({ actions }: Decision): boolean =>
  actions.values().some(({ spec, state, ok }) => spec.name === 'node.drain' && state === 'answered' && ok === false);

const hasRoomSince = (attempt: Decision, { agent }: Situation): boolean =>
  foundNoRoom(attempt) &&
  agent.monitor.events.some(
    ({ name, observedAtMs }) => name === 'node.uncordoned' && observedAtMs > (attempt.outcome?.atMs ?? Infinity),
  );

/**
 * The guard must see the start that follows one that did not last, to open the breaker. Once that is open, the start
 * stays on offer, so that an operator can approve it.
 */
function isLeftToBreaker(attempt: Decision, draft: PlanDraft, situation: Situation): boolean {
  if (!startsStopped(draft)) return false;
  if (attempt.outcome?.hadEffect && attempt === ownAttemptsOf(situation).findLast((own) => hasFailedAt(own, draft)))
    return true;
  return situation.agent.knowledge.controls.some(
    ({ event, incidentId, entity }) =>
      event === 'breaker-opened' &&
      incidentId === draft.incidentId &&
      draft.steps.some(({ action }) => action.target.id === entity?.id),
  );
}
