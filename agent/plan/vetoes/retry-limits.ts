import { entityKey } from '../../../model/entity.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { wasNotEnough } from '../../../model/outcome.ts';
import { isGenericMitigation, isPageOnlyPlan } from '../../../model/plan.ts';
import { wasVerificationInterrupted } from '../../knowledge/exits.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge.ts';
import { rejectionOf } from '../../knowledge/rejected-versions.ts';
import { hasRelapsedOn } from '../../knowledge/relapse.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { hasNodeOpenedSince, wasPartialDrain } from './recent-failures.ts';

/** How often a remediation may fail for an incident before the next one is tried. */
const triesMax = 2;
/** How often a remediation may be aborted before its first action, for example because a check changed. */
const unstartedMax = 4;

/** Drops drafts that have already failed twice, or succeeded twice without ending the fault. */
export function withoutRepeatedlyFailedPlans(
  knowledge: Knowledge,
  drafts: readonly PlanDraft[],
  events: readonly ClusterEvent[] = [],
): readonly PlanDraft[] {
  const unsuccessful = [...knowledge.decisions.values()].filter(
    ({ outcome, relapsed }) =>
      outcome !== null && !wasVerificationInterrupted(outcome) && (relapsed || outcome.result !== 'succeeded'),
  );
  const triesOf = (draft: PlanDraft) =>
    unsuccessful
      .filter((earlier) => isSameAttempt(draft, earlier))
      // A drain that found no room may succeed now that a node has opened.
      .filter((earlier) => !(wasPartialDrain(earlier) && hasNodeOpenedSince(earlier, events)))
      // The guard must see the start that follows one that did not last, to open the breaker and ask.
      .filter(
        (earlier, index, all) => !(startsStopped(draft) && index === all.length - 1 && earlier.outcome?.hadEffect),
      )
      .reduce((sum, earlier) => sum + weightOf(earlier), 0);
  return drafts
    .filter((draft) => triesOf(draft) < triesMax || isPageOnlyPlan(draft) || isLeftToBreaker(knowledge, draft))
    .filter((draft) => !undoesRollback(knowledge, draft));
}

/**
 * How many of the allowed tries a past decision uses up. A failed mitigation without a diagnosis uses them all, because
 * it probably had the wrong target.
 */
function weightOf({ actions, plan, outcome }: Decision): number {
  if (actions.size === 0) return triesMax / unstartedMax;
  return isGenericMitigation(plan) && outcome?.result !== 'succeeded' && !wasNotEnough(outcome) ? triesMax : 1;
}

/** Whether a draft would deploy a version that was rolled back. If that rollback failed, an approver may want it back. */
function undoesRollback(knowledge: Knowledge, { steps }: PlanDraft): boolean {
  return steps.some(({ action }) => (rejectionOf(knowledge, action)?.standing ?? 'doubted') !== 'doubted');
}

function isSameAttempt(draft: PlanDraft, earlier: Decision): boolean {
  const { plan, outcome, relapsed } = earlier;
  // Each successful restart in a rolling restart is progress, not a repeated attempt.
  if (plan.cause.kind === 'planned-restart' && outcome?.result === 'succeeded') return false;
  if (plan.incidentId !== draft.incidentId || plan.playbook !== draft.playbook) return false;
  // A zone's nodes are handled a few at a time, so tries are counted per node.
  if (draft.cause.entity.kind === 'zone' && draft.steps.every(({ action }) => action.target.kind === 'node'))
    return Object.keys(draft.footprint.targets).some((key) => key in plan.footprint.targets);
  if (!startsStopped(draft)) return entityKey(plan.cause.entity) === entityKey(draft.cause.entity);
  // Count tries per instance, so that one crash-looping instance does not block starting the others in its batch.
  const wasTriedUnsuccessfully = (id: string) =>
    plan.steps.some(({ action }) => action.target.id === id) && (!relapsed || hasRelapsedOn(earlier, id));
  return draft.steps.every(({ action }) => wasTriedUnsuccessfully(action.target.id));
}

function startsStopped({ steps, exits = {} }: PlanDraft): boolean {
  return steps.every(({ action }) => Object.hasOwn(exits, action.target.id));
}

/**
 * Whether a draft starts an instance whose circuit breaker has opened. Such a draft is kept, so that an operator can
 * still approve it or reset the breaker.
 */
function isLeftToBreaker({ controls }: Knowledge, draft: PlanDraft): boolean {
  const opened = controls.filter(
    ({ event, incidentId }) => event === 'breaker-opened' && incidentId === draft.incidentId,
  );
  return (
    startsStopped(draft) &&
    draft.steps.some(({ action }) => opened.some(({ entity }) => entity?.id === action.target.id))
  );
}
