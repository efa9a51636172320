import { entityKey } from '../../../model/entity.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { minuteMs } from '../../../model/time.ts';
import { canonicalJson } from '../../knowledge/hash-chain.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

const pauseMsMax = 5 * minuteMs;

/**
 * Drops the drafts that would repeat what has just failed, for any incident. The guard's cooldown counts from the
 * action, so it may be over by the time that a long verification fails.
 */
export function withoutRecentFailures(
  decisions: Iterable<Decision>,
  events: readonly ClusterEvent[],
  drafts: readonly PlanDraft[],
  nowMs: number,
): readonly PlanDraft[] {
  const ageMs = ({ outcome }: Decision) => Math.abs(nowMs - outcome!.atMs);
  const recent = [...decisions].filter((one) => one.outcome !== null && ageMs(one) < pauseMsMax);
  const failed = recent.filter(({ outcome, plan }) => outcome!.result === 'failed' && !isPageOnlyPlan(plan));
  const isFull =
    recent.filter((one) => wasPartialDrain(one) && !hasNodeOpenedSince(one, events)).length >= partialDrainsMax;
  return drafts.filter((draft) => {
    // Starts of instances have a back-off of their own, and must never wait longer.
    if (draft.steps.every(({ action }) => action.target.kind === 'instance')) return true;
    if (isFull && draft.steps.some(({ action }) => action.name === 'node.drain')) return false;
    return !failed.some((one) => ageMs(one) < draft.cooldownMs && attemptOf(one.plan) === attemptOf(draft));
  });
}

/** One partial drain may be due to its node. Two suggest that no node has room, and more would only use change budget. */
const partialDrainsMax = 2;

/** Shedding another share is the same attempt. Another version or replica count is a new one. */
function attemptOf({ steps }: PlanDraft): string {
  return canonicalJson(
    steps.map(({ action: { name, target, params } }) => [
      name,
      entityKey(target),
      name === 'traffic.shed' ? null : params,
    ]),
  );
}

export function wasPartialDrain({ actions }: Decision): boolean {
  return actions
    .values()
    .some(({ spec, state, ok }) => spec.name === 'node.drain' && state === 'answered' && ok === false);
}

export function hasNodeOpenedSince({ outcome }: Decision, events: readonly ClusterEvent[]): boolean {
  return events.some(({ name, observedAtMs }) => name === 'node.uncordoned' && observedAtMs > outcome!.atMs);
}
