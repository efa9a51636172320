import { type ActionName, actionEntryOf } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import { type CandidateAction, candidateActionsMax } from '../../../model/plans/proposal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { decideVerdictWithoutHints } from '../../guard/decide.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { acceptsTargetKind, type CandidatePlanStep, candidateWithValue, playbookCandidates } from './bind-candidate.ts';
import { composeProposalPlan } from './compose.ts';
import type { ProposalContext } from './context.ts';
import { customMovesFor } from './custom-moves.ts';
import { entitiesRelevantToIncident } from './neighbours.ts';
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

const valuesMax = 5;
/** Maximum number of candidates that the guard evaluates. */
const evaluatedMax = 40;
/** Score decay for each further candidate with the same action, so that one action cannot fill the list. */
const repeatFactor = 0.85;
/**
 * Lowers the rank of an action that the guard denies. It stays listed, because it may pass after another step or a
 * rehearsal.
 */
const deniedFactor = 0.5;

const anyone: Proposer = { source: 'person', by: null, reason: null };

/** The candidate actions for an incident, most promising first. A model sees the owner's only if the policy opts in. */
export function candidateOffersFor(
  context: ProposalContext,
  reader: 'person' | 'model' = 'model',
): CandidateActionOffer[] {
  const steps = context.agent.options.playbooks.flatMap((playbook) => playbook.steps);
  const actions = [...new Set(steps.map(({ action }) => action))].filter(
    (action) => action !== 'person.page' && !actionEntryOf(action).namedOnly,
  );
  const relevant = entitiesRelevantToIncident(context);
  const candidates = actions.flatMap((action) =>
    relevant
      .filter(({ entity }) => acceptsTargetKind(action, entity))
      .filter(({ entity }) => action !== 'workload.scale' || gainsByReplicas(entity, context))
      .map(({ entity, weight }) => ({ weight, variants: candidateVariantsOf(context, action, entity) }))
      .flatMap(({ weight, variants }) =>
        variants[0] === undefined ? [] : { variants, score: weight * variants[0].fit },
      )
      .toSorted(byScore)
      .map(({ variants, score }, index) => ({ variants, score: score * repeatFactor ** index })),
  );
  const seesCustom = reader === 'person' || context.agent.guard.policy.limits.widerRepairs?.includes('custom-actions');
  return [...candidates, ...(seesCustom ? customMovesFor(context, relevant) : [])]
    .toSorted(byScore)
    .slice(0, evaluatedMax)
    .map(({ variants, score }) => {
      const offer = candidateOfferOf(context, variants);
      return { offer, score: isDenied(offer.verdict) ? score * deniedFactor : score };
    })
    .toSorted(byScore)
    .slice(0, candidateActionsMax)
    .map(({ offer }) => offer);
}

/** A bare pod has no template from which to make replicas, and a second data store would not have the data. */
function gainsByReplicas({ id }: EntityRef, { topology }: ProposalContext): boolean {
  const workload = topology.workloads.get(id);
  return !workload?.isDataStore && !(topology.instances.has(id) && workload?.version === null);
}

const byScore = (a: { readonly score: number }, b: { readonly score: number }) => b.score - a.score;

/**
 * Whether the guard denies the action on its merits. Mode `observe` denies everything, so the verdict without that mode
 * is used.
 */
const isDenied = ({ effect, wouldEffect }: Verdict) => (wouldEffect ?? effect) === 'deny';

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
