import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { PlanStep } from '../../../model/plan.ts';
import { calleesOf, servicesBehind } from '../../analyze/services/service-graph.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { isSamePlace } from '../../guard/menu-choices.ts';
import type { ProposalContext } from '../proposals/context.ts';
import type { ListedChoice } from './choices.ts';

/** The entities that an incident names: its causes, itself, and those of its signals, in that order. */
export function suspectsOf({ incident, diagnosis, signals }: ProposalContext): EntityRef[] {
  const causes = [...(diagnosis?.causes ?? []), ...(diagnosis?.suspects?.filter(({ suspected }) => !suspected) ?? [])];
  const all = [...causes, incident, ...signals].map(({ entity }) => entity);
  return [...new Map(all.map((entity) => [entityKey(entity), entity])).values()];
}

/**
 * Whether these steps leave alone every healthy replica that the incident does not name. Without `llm.plans`, a model is
 * offered no others. A dependency is no bystander, because it may look healthy and still be the cause.
 */
export function sparesBystanders(context: ProposalContext, steps: readonly Pick<PlanStep, 'action'>[]): boolean {
  const { topology, facts } = context;
  const suspects = suspectsOf(context);
  const unhealthy = unhealthyInstances(topology.inventory, facts.signals);
  const dependencies = suspects
    .flatMap((entity) => servicesBehind(topology, entity))
    .flatMap((id) => calleesOf(topology, id));
  const isSuspect = (target: EntityRef) =>
    suspects.some((entity) => entityKey(entity) === entityKey(target)) ||
    (target.kind === 'instance' && unhealthy.has(target.id)) ||
    servicesBehind(topology, target).some((id) => dependencies.includes(id));
  return steps.every(
    ({ action }) =>
      (action.target.kind !== 'instance' && action.name !== 'workload.restart') || isSuspect(action.target),
  );
}

/** Orders entries for a list that is shorter than the menu: the rules' plans, what acts on a suspect, and bystanders last. */
export function byNearnessIn(context: ProposalContext): (a: ListedChoice, b: ListedChoice) => number {
  const suspects = suspectsOf(context);
  const placeOf = memoizeWeak(({ isOfRules, choice: { target }, draft }: ListedChoice) => {
    if (isOfRules) return 0;
    if (!sparesBystanders(context, draft?.steps ?? [])) return 3;
    return target !== null && suspects.some((entity) => isSamePlace(entity, target, context.topology)) ? 1 : 2;
  });
  return (a, b) => placeOf(a) - placeOf(b);
}
