import { isCustomAction } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { conditionFacts } from '../conditions/condition-facts.ts';
import { allowedActionValues } from './values.ts';

/** The steps of a plan as an operator would type them for `plan propose`. */
export function typedStepsOf(
  { monitor, analysis, knowledge }: AgentStateForGuard,
  { steps, atMs }: Pick<Plan, 'steps' | 'atMs'>,
): ProposedStep[] {
  const facts = conditionFacts({ monitor, analysis, knowledge, holds: [], nowMs: atMs });
  return steps.map(({ action }) => ({
    action: action.name,
    target: entityKey(action.target),
    value: isCustomAction(action)
      ? null
      : (allowedActionValues(action.name, action.target, facts)?.format(action) ?? null),
  }));
}
