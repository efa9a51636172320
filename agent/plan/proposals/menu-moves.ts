import { actionEntryOf, isCustomAction } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { isPreparationStep } from '../../../model/plan.ts';
import { candidateActionsMax } from '../../../model/plans/proposal.ts';
import type { ListedChoice } from '../menu/choices.ts';
import { incidentMenuOf } from '../menu/incident-menu.ts';
import { byNearnessIn, suspectsOf } from '../menu/suspects.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import {
  type CandidateActionOffer,
  candidateOfferOf,
  candidateVariantsOf,
  isDenied,
  valuesMax,
} from './candidate-actions.ts';
import { resolveStep } from './compile.ts';
import type { ProposalContext } from './context.ts';
import { customMovesFor } from './custom-moves.ts';
import { isProposalRefusal } from './refusal.ts';
import { typedStepsOf } from './typed-steps.ts';

/** Bounds the number of moves that the guard evaluates for one listing. */
const evaluatedMax = 30;

/**
 * The menu as moves that `plan propose` accepts, the nearest to the fault first and the denied ones last. Entries that
 * differ only in their size are one move with several values.
 * @param reader `client` is an MCP client. It sees the owner's actions only if the policy opts in.
 */
export function movesOfMenu(
  agent: AgentStateForPlanner,
  context: ProposalContext,
  reader: 'person' | 'client',
): CandidateActionOffer[] {
  const { entries, workloadIds } = incidentMenuOf(agent, context);
  const ordered = entries.toSorted(byNearnessIn(context));
  const steps = ordered.flatMap((entry) => proposableStepsOf(agent, context, entry));
  const moves = [
    ...Map.groupBy(steps, ({ step: { action } }) => `${action.name} ${entityKey(action.target)}`).values(),
  ];
  const seesCustom = reader === 'person' || agent.guard.policy.modelMoves;
  // The menu holds an owner's action only with its defaults, but a proposer may choose among its values.
  const custom = seesCustom ? customMovesFor(context, workloadIds, suspectsOf(context)) : [];
  return [...moves.slice(0, 1), ...custom, ...moves.slice(1)]
    .slice(0, evaluatedMax)
    .map((sizes) => candidateOfferOf(context, custom.includes(sizes) ? sizes : withDefaultValues(context, sizes)))
    .sort((a, b) => Number(isDenied(a.verdict)) - Number(isDenied(b.verdict)))
    .slice(0, candidateActionsMax);
}

/** Each step is resolved as a typed one would be, so that what is listed can be proposed. */
function proposableStepsOf(
  agent: AgentStateForPlanner,
  context: ProposalContext,
  entry: ListedChoice,
): CandidatePlanStep[] {
  const steps = (entry.draft?.steps ?? []).filter((step) => !isPreparationStep(step));
  // Restarting many replicas in turn is no single move, and the menu lists those with a symptom singly.
  if (entry.choice.action === 'restart' && !entry.isOfRules && steps.length > 1) return [];
  const listed = steps
    .filter(({ action }) => !isCustomAction(action) && !actionEntryOf(action).namedOnly)
    .slice(0, valuesMax);
  return typedStepsOf(agent, { steps: listed, atMs: context.nowMs }).flatMap((typed) => {
    const resolved = resolveStep(context, typed, []);
    return isProposalRefusal(resolved) ? [] : resolved;
  });
}

/** A step without a value gets the first that is listed, so the defaults of `plan propose` come before the menu's sizes. */
function withDefaultValues(context: ProposalContext, sizes: readonly CandidatePlanStep[]): CandidatePlanStep[] {
  const defaults = sizes
    .slice(0, 1)
    .flatMap(({ step: { action } }) => candidateVariantsOf(context, action.name, action.target));
  const all = [...defaults, ...sizes];
  return all.filter(({ value }, index) => all.findIndex((one) => one.value === value) === index).slice(0, valuesMax);
}
