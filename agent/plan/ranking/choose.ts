import { entityKey } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import { isWorseThanDoingNothing, twinResolutionMs } from '../../guard/rehearsed.ts';

/**
 * Chooses the first of the rehearsed candidates, with two exceptions:
 * - A plan that the twin predicts to be worse than doing nothing comes last.
 * - A later plan for the same cause wins if it saves clearly more SLO time.
 */
export function chooseByRehearsal(candidates: readonly Plan[]): Plan {
  const notWorse = candidates.filter((plan) => !isWorseThanDoingNothing(plan.rehearsal));
  const [first, ...others] = notWorse.length > 0 ? notWorse : candidates;
  if (first === undefined) throw new Error('a decision needs a candidate');
  return others.reduce((best, plan) => (savesMore(plan, best) ? plan : best), first);
}

function savesMore(plan: Plan, other: Plan): boolean {
  if (other.undoes !== undefined) return false;
  if (plan.rehearsal.status !== 'rehearsed' || other.rehearsal.status !== 'rehearsed') return false;
  if (plan.rehearsal.service !== undefined || other.rehearsal.service !== undefined) return false;
  if (plan.cause.kind !== other.cause.kind || entityKey(plan.cause.entity) !== entityKey(other.cause.entity))
    return false;
  const [own, theirs] = [plan.rehearsal.spared, other.rehearsal.spared];
  return own[0] - theirs[0] >= -twinResolutionMs && own[1] - theirs[1] > minGainRatio * other.rehearsal.doNothing[1];
}

/**
 * A lower-ranked plan wins only if the extra SLO violation time that it avoids exceeds this share of the violation time
 * expected without any action.
 */
const minGainRatio = 0.2;
