import type { PlaybookExperience } from '../../../model/cluster/fleet.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { type ActionHistoryEntry, computeTrackRecord } from '../../knowledge/track-record.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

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

/**
 * Reorders the drafts for each cause so that those that usually fail in the fleet come last. This never affects the
 * guard's verdict.
 */
export function rankByFleetSuccessRate(
  drafts: readonly PlanDraft[],
  priors: readonly PlaybookExperience[],
  history: readonly ActionHistoryEntry[],
): readonly PlanDraft[] {
  const of = (all: readonly PlaybookExperience[], { playbook, cause }: PlanDraft) =>
    all.filter((one) => one.playbook === playbook && one.cause === cause.kind);
  const fails = (draft: PlanDraft) =>
    isLikelyToFail(of(priors, draft)) && isLikelyToFail(of(priors, draft), of(playbookOutcomeCounts(history), draft));
  const ranked = (rivals: readonly PlanDraft[]): PlanDraft[] => {
    const { sound: reliable = [], doubted: unreliable = [] } = Object.groupBy(rivals, (draft) =>
      fails(draft) ? 'doubted' : 'sound',
    );
    const [demoted] = unreliable;
    if (demoted === undefined) return reliable;
    const prior = statement('fails-in-fleet', { playbook: demoted.playbook, ...sumOutcomes(of(priors, demoted)) });
    return [
      ...reliable.map((one) => (rivals.indexOf(one) > rivals.indexOf(demoted) ? { ...one, prior } : one)),
      ...unreliable,
    ];
  };
  const causeOf = ({ cause }: PlanDraft) => `${cause.kind} ${entityKey(cause.entity)}`;
  const byCause = Map.groupBy(
    drafts.filter((draft) => !isPageOnlyPlan(draft)),
    causeOf,
  );
  for (const [cause, rivals] of byCause) byCause.set(cause, ranked(rivals));
  return drafts.map((draft) => (isPageOnlyPlan(draft) ? draft : byCause.get(causeOf(draft))!.shift()!));
}
