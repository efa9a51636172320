import { isGenericMitigation, type Plan } from '../plan.ts';

/** Who chose a plan. A proposal that the agent offers again keeps its first proposer, so that the same limits bind. */
export type Chooser =
  | 'rules'
  /** The rules repeat a repair that has ended the same fault more than once, or that counted work has confirmed. */
  | 'precedent'
  /** The rules repeat what an operator did once before the fault ended, which may have been chance. */
  | 'sighting'
  /** The language model chose from the menu: a plan that has a playbook's checks, or a move that no playbook made. */
  | 'model-playbook'
  | 'model-move'
  /** The language model, an MCP client or an operator proposed the steps. */
  | 'model-proposal'
  | 'mcp'
  | 'person';

type ChosenPlan = Pick<Plan, 'origin' | 'proposal' | 'move'>;

export function chooserOf({ origin, proposal, move }: ChosenPlan): Chooser {
  if (proposal !== undefined) return proposal.source === 'model' ? 'model-proposal' : proposal.source;
  if (origin === 'model') return move === undefined ? 'model-playbook' : 'model-move';
  if (origin === 'rules' && move?.source === 'operator') return move.isConfirmed ? 'precedent' : 'sighting';
  return origin;
}

export const isChosenByRules = (plan: ChosenPlan): boolean =>
  ['rules', 'precedent', 'sighting'].includes(chooserOf(plan));

/** Whether the language model chose a plan from the menu. What it proposes beyond the menu does not count. */
export const isChosenByModel = (plan: ChosenPlan): boolean =>
  ['model-playbook', 'model-move'].includes(chooserOf(plan));

/** Whether the rules drafted a plan from symptoms alone. It stays a guess when the model chooses it too. */
export const isGuess = (plan: Plan): boolean => plan.move?.source === 'guess' || isGenericMitigation(plan);

/** What the model says about a plan that it wrote; undefined for any other plan. */
export const writtenClaimsOf = ({ proposal }: Pick<Plan, 'proposal'>) => proposal?.written;
