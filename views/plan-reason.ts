import { twinResolutionMs } from '../agent/guard/rehearsed.ts';
import { currentRehearsalOf } from '../agent/knowledge/current-rehearsals.ts';
import { confidenceLevelText } from '../model/incidents/confidence-level.ts';
import { t, term } from '../model/messages/language.ts';
import type { Rendered } from '../model/messages/render.ts';
import {
  isCapacityPlan,
  isGenericMitigation,
  isPageOnlyPlan,
  isPatchPlan,
  type Plan,
  type Rehearsal,
} from '../model/plan.ts';
import { entityDisplayName, formatPropertyOfEntity } from '../model/text.ts';

/** Whether the twin expects the same loss with the plan as without it, to within its time step. */
export function rehearsalShowsNoDifference(rehearsal: Rehearsal | Rendered<Rehearsal>): boolean {
  return rehearsal.status === 'rehearsed' && rehearsal.spared.every((ms) => Math.abs(ms) < twinResolutionMs);
}

/** Explains why a plan is proposed although its rehearsal shows no gain. Null if the rehearsal shows a gain. */
export function planReasonIfNoRehearsedGain(plan: Plan): string | null {
  const { cause } = plan;
  const { rehearsal } = currentRehearsalOf(plan);
  if (
    isPageOnlyPlan(plan) ||
    isCapacityPlan(plan) ||
    plan.kind === 'give-back' ||
    isPatchPlan(plan) ||
    plan.proposal !== undefined
  )
    return null;
  if (rehearsal.status === 'rehearsed' && rehearsal.spared[1] >= twinResolutionMs) return null;
  const entity = entityDisplayName(cause.entity);
  if (isGenericMitigation(plan))
    return t`proposed because an SLO is at risk and ${entity} is a suspect; the rehearsal is not the reason`;
  const diagnosed = formatPropertyOfEntity(term(cause.kind), entity);
  return t`proposed because of the diagnosis (${diagnosed}, ${confidenceLevelText(cause.confidence)}); the rehearsal is not the reason`;
}
