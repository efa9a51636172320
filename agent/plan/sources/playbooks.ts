import type { PlanStep } from '../../../model/plan.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Offer } from '../candidate.ts';
import { causeKeyOf } from '../plan-effects.ts';
import { type PlanDraft, type PlanDraftingInput, proposePlans } from '../playbooks/bind-playbook.ts';
import { largestAllowedScaleOut } from '../ranking/allowed-increase.ts';
import { allowedPlanSubset, type RedraftWithFewerTargets } from '../ranking/allowed-part.ts';
import type { Situation } from '../situation.ts';
import { withNeededTrust } from './needed-trust.ts';

/** The playbooks for the diagnosed causes. A plan with several targets that the guard blocks is reduced to the part that may run. */
export function playbookPlans(situation: Situation): Offer[] {
  const { agent, nowMs } = situation;
  const allowedPartOf = (draft: PlanDraft, input: PlanDraftingInput) => {
    const playbooks = input.playbooks.filter(({ name }) => name === draft.playbook);
    const redraft: RedraftWithFewerTargets = (targets) =>
      proposePlans({ ...input, playbooks, ...targets }).drafts.find((other) => causeKeyOf(other) === causeKeyOf(draft));
    const isReducible = playbooks.some(({ steps }) => steps.some(({ reducible }) => reducible));
    const part = allowedPlanSubset(agent, draft, redraft, nowMs);
    return isReducible && part === draft ? largestAllowedScaleOut(agent, draft, redraft, nowMs) : part;
  };
  const drafts = withNeededTrust(situation, (input) =>
    proposePlans(input).drafts.map((draft) => allowedPartOf(draft, input)),
  );
  return drafts.map((draft) => ({ draft: draft.prevents === undefined ? draft : withinVolumeMax(agent, draft) }));
}

/** A smaller gain is not worth a resize, which some clouds allow only once in 6 h. */
const growthRatioMin = 1.1;

/** Enlarges a volume up to the policy's ceiling, if its playbook asks for more. */
function withinVolumeMax({ guard, monitor: { inventory } }: AgentStateForGuard, draft: PlanDraft): PlanDraft {
  const { volumeMax } = guard.policy.limits;
  if (volumeMax === undefined || inventory === null) return draft;
  const capped = (step: PlanStep): PlanStep => {
    const { action } = step;
    if (action.name !== 'storage.enlarge' || action.params.bytes <= volumeMax) return step;
    const volumes = indexInventory(inventory).instances.get(action.target.id)?.volumes;
    const bytes = volumes?.find(({ id }) => id === action.params.volumeId)?.orderedBytes ?? volumeMax;
    if (volumeMax < growthRatioMin * bytes) return step;
    return { ...step, action: { ...action, params: { ...action.params, bytes: volumeMax } } };
  };
  return { ...draft, steps: draft.steps.map(capped) };
}
