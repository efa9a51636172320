import { type ActionName, actionCatalogue } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Proposer } from '../../../model/plan.ts';
import { type Move, movesMax } from '../../../model/proposal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { decideBriefly } from '../../guard/decide.ts';
import { judge } from '../../guard/guard.ts';
import { type BoundMove, playbookMoves, takesKind, withValue } from './bind-move.ts';
import { composePlan } from './compose.ts';
import type { MoveContext } from './context.ts';
import { relevantEntities } from './neighbours.ts';
import { valueSpace } from './values.ts';

/** An action on a target with the values that are offered for it. */
export interface Offer {
  /** One per value, the default first. */
  readonly variants: readonly [BoundMove, ...BoundMove[]];
  /** The guard's answer to the first of them alone, before a rehearsal. */
  readonly verdict: Verdict;
}

const valuesMax = 5;
/** Candidates that the guard is asked about. */
const judgedMax = 40;
/** Each further move with the same action counts for this much of the one before, so that one action cannot fill the list. */
const repeatFactor = 0.85;
/** A denied move may still pass after another step or after its rehearsal. */
const deniedFactor = 0.5;

const anyone: Proposer = { source: 'person', by: null, reason: null };

/** The moves of an incident, the most promising first. */
export function offersFor(context: MoveContext): Offer[] {
  const steps = context.agent.options.playbooks.flatMap((playbook) => playbook.steps);
  const actions = [...new Set(steps.map(({ action }) => action))].filter(
    (action) => action !== 'person.page' && !actionCatalogue[action].namedOnly,
  );
  const relevant = relevantEntities(context);
  const candidates = actions.flatMap((action) =>
    relevant
      .filter(({ entity }) => takesKind(action, entity))
      .map(({ entity, weight }) => ({ weight, variants: variantsOf(context, action, entity) }))
      .flatMap(({ weight, variants }) =>
        variants[0] === undefined ? [] : { variants, score: weight * variants[0].fit },
      )
      .toSorted(byScore)
      .map(({ variants, score }, place) => ({ variants, score: score * repeatFactor ** place })),
  );
  return candidates
    .toSorted(byScore)
    .slice(0, judgedMax)
    .map(({ variants, score }) => {
      const offer = offerOf(context, variants);
      return { offer, score: isDenied(offer.verdict) ? score * deniedFactor : score };
    })
    .toSorted(byScore)
    .slice(0, movesMax)
    .map(({ offer }) => offer);
}

const byScore = (a: { readonly score: number }, b: { readonly score: number }) => b.score - a.score;

/** Mode `observe` denies everything, which says nothing about one move. */
const isDenied = ({ effect, wouldEffect }: Verdict) => (wouldEffect ?? effect) === 'deny';

/** One move per value: those that playbooks compute, then the usual ones. None where no playbook's checks hold. */
export function variantsOf(context: MoveContext, action: ActionName, target: EntityRef): BoundMove[] {
  const space = valueSpace(action, target, context.facts);
  const written = playbookMoves(context, action, target, space);
  const [best] = written;
  if (best === undefined) return [];
  const usual = space?.usual.flatMap((value) => withValue(context, best, value, space) ?? []) ?? [];
  const all = [...written, ...usual];
  return all.filter(({ value }, index) => all.findIndex((one) => one.value === value) === index).slice(0, valuesMax);
}

/** Leaves out the values that the guard denies, unless it denies all. */
export function offerOf(context: MoveContext, variants: readonly BoundMove[]): Offer {
  const judged = variants.map((move) => {
    const plan = composePlan(context, [move], anyone);
    return { move, verdict: judge(context.agent, plan, 'apply', context.nowMs, undefined, decideBriefly)! };
  });
  const allowed = judged.filter(({ verdict }) => !isDenied(verdict));
  const [first, ...others] = allowed.length > 0 ? allowed : judged;
  return { variants: [first!.move, ...others.map(({ move }) => move)], verdict: first!.verdict };
}

export function listMoves(context: MoveContext): Move<Statement>[] {
  return offersFor(context).map(({ variants, verdict }, index) => {
    const [{ step, playbook }] = variants;
    return {
      id: `A${index + 1}`,
      action: step.action.name,
      target: entityKey(step.action.target),
      effect: verdict.effect,
      values: variants.flatMap(({ value }) => value ?? []),
      risk: actionCatalogue[step.action.name].risk,
      reversible: step.undo !== null,
      deniedBecause: verdict.effect === 'deny' ? verdict.why : null,
      ...(playbook && { playbook: playbook.name }),
    };
  });
}
