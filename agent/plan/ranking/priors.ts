import type { PlaybookExperience } from '../../../model/cluster/fleet.ts';
import { isPageOnlyPlan, type Plan } from '../../../model/plan.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { type ActionHistoryEntry, computeTrackRecord } from '../../knowledge/track-record.ts';
import type { Candidate } from '../candidate.ts';
import { causeKeyOf } from '../plan-effects.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';

/** Counts this agent's remediation successes and failures by playbook and cause. */
export function playbookOutcomeCounts(history: readonly ActionHistoryEntry[]): PlaybookExperience[] {
  const own = history.filter(({ by, name }) => by === 'agent' && name !== 'person.page');
  return [...Map.groupBy(own, ({ playbook, cause }) => `${playbook} ${cause}`).values()].flatMap((actions) => {
    const { succeeded, failed } = computeTrackRecord(
      actions.map((action) => ({ ...action, counts: true })),
      0,
    );
    return succeeded + failed === 0
      ? []
      : { playbook: actions[0]!.playbook!, cause: actions[0]!.cause!, succeeded, failed };
  });
}

type Tally = Pick<PlaybookExperience, 'succeeded' | 'failed'>;

export function sumOutcomes(all: readonly Tally[]): Tally {
  const sum = (of: keyof Tally) => all.reduce((total, one) => total + one[of], 0);
  return { succeeded: sum('succeeded'), failed: sum('failed') };
}

/**
 * Results from other agents together weigh at most as much as this many local ones, because their clusters differ from
 * this one.
 */
const weightMax = 4;

function capWeight({ succeeded, failed }: Tally): Tally {
  const share = Math.min(1, weightMax / (succeeded + failed));
  return { succeeded: share * succeeded, failed: share * failed };
}

/** Whether the failure probability exceeds 2/3, by Laplace's rule of succession. */
export function isLikelyToFail(others: readonly Tally[], own: readonly Tally[] = []): boolean {
  const { succeeded, failed } = sumOutcomes([capWeight(sumOutcomes(others.map(capWeight))), ...own]);
  return failed + 1 > 2 * (succeeded + 1);
}

/** Set if a plan's playbook usually fails for this cause in the fleet. This never affects the guard's verdict. */
export function fleetDoubtOf({ playbook, cause }: PlanDraft, { agent, nowMs }: Situation): Statement | null {
  const among = (all: readonly PlaybookExperience[]) =>
    all.filter((known) => known.playbook === playbook && known.cause === cause.kind);
  const others = among(agent.planner.priors);
  const fails =
    isLikelyToFail(others) &&
    isLikelyToFail(others, among(playbookOutcomeCounts(actionHistory(agent.knowledge, nowMs))));
  return fails ? statement('fails-in-fleet', { playbook, ...sumOutcomes(others) }) : null;
}

/**
 * A candidate's plan, which says so if it has overtaken one that usually fails.
 * @param proposed in the order of their sources
 */
export function planWithPrior(candidate: Candidate, situation: Situation, proposed: readonly Candidate[]): Plan {
  const { plan } = candidate;
  if (situation.agent.planner.priors.length === 0) return plan;
  if (plan === situation.last?.plan || isPageOnlyPlan(plan) || fleetDoubtOf(plan, situation)) return plan;
  const [prior] = proposed
    .slice(0, proposed.indexOf(candidate))
    .filter(({ draft }) => draft.cause.kind === plan.cause.kind && causeKeyOf(draft) === causeKeyOf(plan))
    .flatMap(({ draft }) => fleetDoubtOf(draft, situation) ?? []);
  return prior === undefined ? plan : { ...plan, prior };
}
