import { badRatioOf } from '../../../model/telemetry/sli.ts';
import type { HealthScope } from '../../analyze/health/scope.ts';
import { slisJudging } from '../../analyze/slis/application-state.ts';
import { slisBeside } from '../../analyze/slis/bad-work.ts';
import { isWorkSucceeding, readSli } from '../../analyze/slis/read-sli.ts';
import type { SliChange } from '../../analyze/slis/sli-change.ts';
import type { TrialGoal } from './trial-goal.ts';

/** One SLI of a plan's applications, before the plan and since its change took effect. */
export interface SliTrial extends SliChange {
  /** Its work is known to pass through what the plan changed, or is for. */
  readonly isServed: boolean;
  /** It can confirm and fail this trial. Weak counts can do so only where nothing better showed the fault. */
  readonly isDecisive: boolean;
}

/** What the counts say of a trial. */
export interface TrialWork {
  /** The most telling first. */
  readonly slis: readonly SliTrial[];
  /** Work counts from this time. */
  readonly sinceMs: number;
}

/** A repair is counted if the SLI that was bad now shows good work. */
export const confirmsRepair = ({ before, after, isDecisive }: SliTrial): boolean =>
  isDecisive && !after.sli.cannotConfirm && before.state === 'bad' && isWorkSucceeding(after);

export function readTrialWork(goal: TrialGoal, { telemetry }: HealthScope, sinceMs: number): TrialWork {
  const scope = telemetry?.analysis.context;
  if (!scope || !goal.workingIds?.length) return { slis: [], sinceMs };
  const { changedIds, workingIds, fixedAtMs, onsetMs = fixedAtMs } = goal;
  const served = slisJudging(scope, [...changedIds, ...workingIds]);
  const slis = [...new Set([...served, ...slisBeside(scope, changedIds)])].map((sli) => ({
    // Read anew each time, because the counts of the last seconds before the plan arrive after it.
    before: goal.badSlis.get(sli.id) ?? readSli({ ...scope, nowMs: fixedAtMs }, sli, { onsetMs }),
    after: readSli(scope, sli, { sinceMs, onsetMs }),
    isServed: served.includes(sli),
  }));
  const isWeakEnough = goal.restsOnText && !slis.some(({ before }) => before.state === 'bad' && before.sli.isTrusted);
  const hasBeenBad = ({ before, after }: SliChange) => before.state === 'bad' || after.state === 'bad';
  const rankOf = (sli: SliTrial) =>
    8 * Number(hasBeenBad(sli) && !isWorkSucceeding(sli.after)) +
    4 * Number(sli.before.state === 'bad') +
    2 * Number(sli.isDecisive) +
    (badRatioOf(sli.before.counts) || 0);
  return {
    sinceMs,
    slis: slis
      .map((found) => ({ ...found, isDecisive: found.before.sli.isTrusted || isWeakEnough }))
      .filter((sli) => sli.isServed || hasBeenBad(sli))
      .sort((a, b) => rankOf(b) - rankOf(a)),
  };
}
