import type { Interval80, Rehearsal, RehearsedLoss } from '../../../model/plan.ts';

type Loss = Pick<RehearsedLoss, 'doNothing' | 'withPlan'>;

/**
 * Gives all rehearsals of SLO time the same loss without action, and leaves each plan its gain. Each models only its own
 * plan's fault in detail, so the highest loss is the one that leaves out the least.
 */
export function withOneCostOfWaiting<Entry extends { readonly rehearsal: Rehearsal }>(all: readonly Entry[]): Entry[] {
  const [worst] = all
    .flatMap(({ rehearsal }) => (rehearsal.status === 'rehearsed' && !rehearsal.service ? rehearsal : []))
    .sort((a, b) => b.doNothing[1] - a.doNothing[1]);
  return all.map((entry) => {
    const { rehearsal } = entry;
    if (worst === undefined || rehearsal.status !== 'rehearsed' || rehearsal.service) return entry;
    const checkpoints = rehearsal.checkpoints.map((own, i) => rebased(own, worst.checkpoints[i] ?? own));
    const recoversAlone = Math.min(rehearsal.recoversAlone, worst.doNothing[1] > 0 ? worst.recoversAlone : 1);
    return { ...entry, rehearsal: { ...rebased(rehearsal, worst), checkpoints, recoversAlone } };
  });
}

function rebased<Own extends Loss>(own: Own, { doNothing }: Loss): Own {
  const shifted = (lostMs: number) => Math.max(0, lostMs + doNothing[1] - own.doNothing[1]);
  const withPlan: Interval80 = [shifted(own.withPlan[0]), shifted(own.withPlan[1]), shifted(own.withPlan[2])];
  return { ...own, doNothing, withPlan };
}
