import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityKey } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { causeOnsetMs } from '../../guard/guard.ts';
import type { Candidate } from '../candidate.ts';
import { causeKeyOf } from '../plan-effects.ts';
import { ownAttemptsOf, type Situation } from '../situation.ts';
import { causalEvidence } from '../sources/evidence.ts';
import type { Criterion } from './criterion.ts';
import { type Wait, waitFor, waits } from './readiness.ts';

/** Causes that can be treated now come first, so that one blocked target does not delay the others. */
export const byWaitOfCause: Criterion = ({ situation, rivals }, bestOf) => {
  const cures = rivals.filter(({ evidence }) => causalEvidence.includes(evidence));
  const byCause = Map.groupBy(cures, ({ plan }) => causeKeyOf(plan));
  if (byCause.size < 2) return null;
  // A check that blocks all plans does not affect their order.
  const isShared = ({ name }: GuardCheck) =>
    cures.every(({ obstacles }) => obstacles.some((check) => check.name === name));
  const waitOf = memoizeWeak(
    ({ plan, obstacles }: Candidate): Wait =>
      hasRelapsedOnOthers(plan, situation, byCause)
        ? waits.change
        : waitFor(obstacles.filter((check) => !isShared(check))),
  );
  const shared = new Map<Candidate, Wait>();
  for (const same of byCause.values()) {
    // Plans for one cause keep their order, so all take the wait of the first that can eventually run.
    const able = same.filter((cure) => waitOf(cure) !== waits.change);
    const first = bestOf(able);
    for (const cure of same) shared.set(cure, first && able.includes(cure) ? waitOf(first) : waits.change);
  }
  return (candidate) => [shared.get(candidate) ?? waits.nothing];
};

/** A playbook is deprioritized once this many targets that it remediated have become unhealthy again. */
const relapsesMax = 2;

/** If the same playbook ran on other targets since this fault began, and they are unhealthy again, the cause is elsewhere. */
function hasRelapsedOnOthers(plan: Plan, situation: Situation, unhealthy: ReadonlyMap<EntityKey, unknown>): boolean {
  const sinceMs = causeOnsetMs(situation.agent, plan, situation.nowMs);
  const again = ownAttemptsOf(situation)
    .filter(
      ({ plan: earlier, outcome }) => outcome !== null && earlier.playbook === plan.playbook && earlier.atMs > sinceMs,
    )
    .map((attempt) => causeKeyOf(attempt.plan))
    .filter((key) => key !== causeKeyOf(plan) && unhealthy.has(key));
  return new Set(again).size >= relapsesMax;
}
