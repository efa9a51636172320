import { type ActionName, actionEntryOf } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { MoveBasis } from '../../../model/plans/moves.ts';
import { statement } from '../../../model/statement.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import type { Fault } from '../moves/fault.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { type CandidatePlanStep, candidateWithoutPlaybook } from '../proposals/bind-candidate.ts';
import { candidateVariantsOf } from '../proposals/candidate-actions.ts';
import { composeProposalPlan } from '../proposals/compose.ts';
import { allowedActionValues } from '../proposals/values.ts';
import { partsOfMove } from './draft-move.ts';

const stepPlaybook = 'move-step';

export const isCatalogueStep = ({ playbook }: PlanDraft): boolean => playbook === stepPlaybook;

/**
 * One action with the checks and the default value of a playbook that has it. No playbook rescales a job, so its
 * parallelism is doubled. Null if the checks do not hold, or no engine can do it.
 */
export function catalogueStepOf(scope: Fault, action: ActionName, target: EntityRef): CandidatePlanStep | null {
  const [written] = candidateVariantsOf(scope, action, target);
  if (written !== undefined || action !== 'job.rescale') return written ?? null;
  const space = allowedActionValues(action, target, scope.facts);
  const params = space?.parse(space.defaults.at(-1) ?? '');
  const plain = params ? candidateWithoutPlaybook(scope, action, target, params, space) : null;
  return plain && executingIntegrationOf(scope.agent.monitor, plain.step.action) ? plain : null;
}

/** The plan for a `step` of the menu. It is timed and verified like a proposal of the same step. */
export function draftStep(scope: Fault, action: ActionName, target: EntityRef, basis: MoveBasis): PlanDraft | null {
  const candidate = catalogueStepOf(scope, action, target);
  if (candidate === null) return null;
  const proposed = composeProposalPlan(scope, [candidate], { source: 'model', by: null, reason: null });
  const { steps, checks, verification, cooldownMs, backOffMs = cooldownMs } = proposed;
  const { action: spec } = candidate.step;
  return {
    ...partsOfMove(scope, steps, basis),
    ...{ steps, checks, verification, cooldownMs, backOffMs },
    playbook: stepPlaybook,
    summary: statement('each', { all: [statement('action', { spec }), basis.why] }),
    risk: actionEntryOf(spec).risk,
  };
}
