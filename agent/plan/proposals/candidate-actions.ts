import { type ActionName, actionEntryOf } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import type { CandidateAction } from '../../../model/plans/proposal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { decideVerdictWithoutHints } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { type CandidatePlanStep, candidateWithValue, playbookCandidates } from './bind-candidate.ts';
import { composeProposalPlan } from './compose.ts';
import type { ProposalContext } from './context.ts';
import { allowedActionValues } from './values.ts';

/** An action on a target that an operator or the LLM could propose, with suggested values such as replica counts. */
export interface CandidateActionOffer {
  /** The plan of the first variant. */
  readonly plan: Plan;
  /** The action with each suggested value, the default first. */
  readonly variants: readonly [CandidatePlanStep, ...CandidatePlanStep[]];
  /** The guard's verdict on the first variant alone, before any rehearsal. */
  readonly verdict: Verdict;
}

export const valuesMax = 5;

const anyone: Proposer = { source: 'person', by: null, reason: null };

/**
 * Whether the guard denies the action on its merits. Mode `observe` denies everything, so the verdict without that mode
 * is used.
 */
export const isDenied = ({ effect, wouldEffect }: Verdict) => (wouldEffect ?? effect) === 'deny';

/**
 * The action with each suggested value: first those that playbooks compute, then the defaults. Empty if no playbook's
 * preconditions hold.
 */
export function candidateVariantsOf(
  context: ProposalContext,
  action: ActionName,
  target: EntityRef,
): CandidatePlanStep[] {
  const space = allowedActionValues(action, target, context.facts);
  const written = playbookCandidates(context, action, target, space);
  const [best] = written;
  if (best === undefined) return [];
  const defaults = space?.defaults.flatMap((value) => candidateWithValue(context, best, value, space) ?? []) ?? [];
  const all = [...written, ...defaults];
  return all.filter(({ value }, index) => all.findIndex((one) => one.value === value) === index).slice(0, valuesMax);
}

/**
 * Evaluates each variant of a candidate action and drops those that the guard denies. If all are denied, all are kept.
 */
export function candidateOfferOf(
  context: ProposalContext,
  variants: readonly CandidatePlanStep[],
): CandidateActionOffer {
  const evaluated = variants.map((candidate) => {
    const plan = composeProposalPlan(context, [candidate], anyone);
    return {
      move: candidate,
      plan,
      verdict: evaluatePlan(context.agent, plan, 'apply', context.nowMs, undefined, decideVerdictWithoutHints)!,
    };
  });
  const allowed = evaluated.filter(({ verdict }) => !isDenied(verdict));
  const [first, ...others] = allowed.length > 0 ? allowed : evaluated;
  return {
    variants: [first!.move, ...others.map(({ move: candidate }) => candidate)],
    plan: first!.plan,
    verdict: first!.verdict,
  };
}

export function describeCandidate(
  { variants, verdict }: CandidateActionOffer,
  index: number,
): CandidateAction<Statement> {
  const [{ step, playbook }] = variants;
  const ruleToAdd = verdict.checks.find((check) => check.ruleToAdd)?.ruleToAdd;
  return {
    id: `A${index + 1}`,
    action: step.action.name,
    target: entityKey(step.action.target),
    effect: verdict.effect,
    values: variants.flatMap(({ value }) => value ?? []),
    risk: actionEntryOf(step.action).risk,
    reversible: step.undo !== null,
    deniedBecause: verdict.effect === 'deny' ? verdict.why : null,
    ...(ruleToAdd && { ruleToAdd }),
    ...(playbook && { playbook: playbook.name }),
  };
}
