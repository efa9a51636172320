import { type EntityKey, entityKey } from '../../../model/entity.ts';
import { isPageOnlyPlan, type Plan, type PlanStep } from '../../../model/plan.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { type AgentStateForGuard, failedChecksOfPlan } from '../../guard/guard.ts';
import type { Candidate } from '../candidate.ts';

/** A denial that expires within this time does not count as blocking. */
const soonMs = 60_000;

/**
 * What a plan must wait for before it can run, soonest first: nothing, an approval, time to pass, or a change in the
 * cluster.
 */
export const waits = { nothing: 0, people: 1, time: 2, change: 3 } as const;

export type Wait = (typeof waits)[keyof typeof waits];

/**
 * What a plan with these failed checks must wait for: nothing, an approval, time to pass, or a change in the cluster.
 */
export function waitFor(obstacles: readonly GuardCheck[]): Wait {
  const denials = obstacles.filter(({ effect }) => effect === 'deny').map(({ retryAfterMs }) => retryAfterMs);
  if (denials.includes(null)) return waits.change;
  if (denials.some((waitMs) => (waitMs ?? 0) > soonMs)) return waits.time;
  return obstacles.some(({ effect }) => effect === 'ask') ? waits.people : waits.nothing;
}

export const runsUnattended = ({ obstacles }: Candidate): boolean => waitFor(obstacles) === waits.nothing;

const isOnlyEarly = ({ code }: GuardCheck): boolean => code === 'GUARD_NOT_DUE';

/** As `runsUnattended`, and also true for a prevention that only waits for its moment. */
export const willRunUnattended = ({ obstacles }: Candidate): boolean =>
  waitFor(obstacles.filter((check) => !isOnlyEarly(check))) === waits.nothing;

/** In mode `observe`, the agent shows what it would ask for. */
export const obstaclesInAnyMode = ({ obstacles }: Candidate): GuardCheck[] =>
  obstacles.filter(({ code, effect }) => code !== 'GUARD_MODE' || effect !== 'deny');

/** Why the guard or an engine denies a candidate for more than a short wait. */
export function lastingDenialOf(candidate: Candidate): Statement | null {
  const denial = obstaclesInAnyMode(candidate).find((check) => !isOnlyEarly(check) && waitFor([check]) > waits.people);
  return denial === undefined ? null : templated('{0}: {1}', denial.name, denial.why);
}

/** A start that waits for a dependency must not hold up the drain that would bring that dependency back. */
export function waitAmong({ draft, obstacles }: Candidate, rivals: readonly Candidate[]): Wait {
  const drains = (rival: Candidate) =>
    rival.evidence === 'slo' && rival.draft.steps.every(({ action }) => action.name === 'node.drain');
  const awaitsDrain = obstacles.some(({ name }) => name === 'limits.needs') && rivals.some(drains);
  return awaitsDrain || isPageOnlyPlan(draft) ? waits.time : waitFor(obstacles);
}

/** Whether a plan has no more to wait for than another. */
export function isAsReady(agent: AgentStateForGuard, plan: Plan, other: Plan, nowMs: number): boolean {
  return waitFor(failedChecksOfPlan(agent, plan, nowMs)) <= waitFor(failedChecksOfPlan(agent, other, nowMs));
}

/** Limits that depend on one target's history, and so do not affect other targets. */
const ofOneTarget = /(limits\.breaker|limits\.changeBudget\.perTarget|cooldown)$/;

/**
 * The plan's targets that the guard would block even on their own. Empty if a cluster-wide limit blocks them all, since
 * other targets would fare no better.
 */
export function blockedTargets(agent: AgentStateForGuard, plan: Plan, nowMs: number): ReadonlySet<EntityKey> {
  const keyOf = ({ action }: PlanStep) => entityKey(action.target);
  // A target whose circuit breaker is open counts as blocked, so that the other targets need not wait for its approval.
  const blocks = (obstacles: readonly GuardCheck[]) =>
    waitFor(obstacles) >= waits.time || obstacles.some(({ name }) => name.endsWith('limits.breaker'));
  const ofWhole = failedChecksOfPlan(agent, plan, nowMs);
  if (!blocks(ofWhole)) return new Set();
  const alone = plan.steps.map((step) => ({
    step,
    obstacles: plan.steps.length === 1 ? ofWhole : failedChecksOfPlan(agent, { ...plan, steps: [step] }, nowMs),
  }));
  const blocked = alone.filter(({ obstacles }) => blocks(obstacles));
  const keys = new Set(blocked.map(({ step }) => keyOf(step)));
  const isOwn = blocked.every(({ obstacles }) => blocks(obstacles.filter(({ name }) => ofOneTarget.test(name))));
  return isOwn || keys.size < new Set(plan.steps.map(keyOf)).size ? keys : new Set();
}
