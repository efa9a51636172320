import { overrideActions } from '../../../model/actions/overrides.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { type RevertibleChange, revertibleChangesOf } from '../../../model/changes/revertible-change.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import type { RankedCause } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { containmentKindAppliedBy } from '../../../model/security/containment-kinds.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { changesRevertedBy } from '../../guard/limits/reverts.ts';
import type { Policy } from '../../policy/policy.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireTopology,
} from '../conditions/condition-facts.ts';
import { isHealthy } from '../conditions/service-functions.ts';

/**
 * False if the plan reverts a change, raises an engine's limit or contains an intrusion although no policy rule allows
 * that. Such a plan is dropped, so that on-call is paged instead.
 */
export function areOptInActionsGranted({ steps }: Pick<Plan, 'steps'>, { rules }: Policy): boolean {
  return steps
    .filter(
      ({ action: { name } }) =>
        name === 'change.revert' || name in overrideActions || containmentKindAppliedBy(name) !== undefined,
    )
    .every(({ action }) => rules.some(({ effect, grants }) => effect !== 'deny' && grants.has(action.name)));
}

/** The object whose recent change is blamed for a cause and can be reverted; empty if there is none. */
export function revertibleObjectOf(
  { condition }: RankedCause,
  { conditions, revertibleChanges = [] }: Inventory,
): EntityRef[] {
  const now = conditions?.find(({ key, entity }) => key === condition?.key && entity.id === condition.entity.id);
  if (now === undefined || now.suspected) return [];
  return revertibleChanges
    .filter(({ id, isOffered }) => isOffered && id === now.change?.id)
    .map(({ entity }) => entity);
}

/** Adds the restored fields and restarted workloads to a revert's summary for the approver. */
export function withRevertedFields(
  summary: Statement,
  actions: readonly ActionSpec[],
  inventory: Inventory,
): Statement {
  const effects = actions
    .flatMap((action) => changesRevertedBy(action, inventory))
    .flatMap(({ id, rolledIds }) => {
      const fields = inventory.conditions?.find(({ change }) => change?.id === id)?.change?.fields ?? [];
      return [
        ...fields.map(({ path, before, after }) => statement('restores-field', { path, from: after, to: before })),
        ...(rolledIds.length === 0 ? [] : [statement('restarts-readers', { workloads: rolledIds })]),
      ];
    });
  return effects.length === 0 ? summary : statement('each', { all: [summary, ...effects] });
}

function lastTried(facts: PlaybookConditionFacts, target: EntityRef): RevertibleChange {
  const tried = revertibleChangesOf(requireTopology(facts).inventory, target).filter(
    ({ triedAtMs }) => triedAtMs !== null,
  );
  const [last] = tried.toSorted((a, b) => b.triedAtMs! - a.triedAtMs!);
  if (last === undefined) throw new NoDataError(statement('no-revert-known', { target: target.id }));
  return last;
}

export const revertConditionFunctions: ConditionFunction[] = [
  {
    signature: 'change.undone(Entity): bool',
    means:
      'the recorded change of this object that the agent last undid has its earlier values, and the workloads that this recreated or replaced are ready',
    call(facts, target) {
      const { inventory, workloads } = requireTopology(facts);
      const tried = inventory.recordedChanges?.filter(
        ({ entity, triedAtMs }) => triedAtMs && isSameEntity(entity, target),
      );
      const [last] = tried?.sort((a, b) => (b.triedAtMs ?? 0) - (a.triedAtMs ?? 0)) ?? [];
      if (last === undefined) throw new NoDataError(statement('no-revert-known', { target: target.id }));
      const ids = [...(last.undo?.rolledIds ?? []), ...(last.undo?.scales ? [last.undo.scales.workloadId] : [])];
      const completeIds = ids.filter((id) => workloads.get(id)?.desired !== 0);
      const exist = completeIds.every((id) => workloads.has(id));
      return (
        last.ended?.how === 'taken-back' && exist && (completeIds.length === 0 || isHealthy(facts, { completeIds }))
      );
    },
  },
  {
    signature: 'change.faultLasts(Entity): bool',
    means: 'a condition that was attributed to the last reverted change of this object is still reported',
    call: (facts, target) => lastTried(facts, target).faultLasts,
  },
  {
    signature: 'change.workloadsAvailable(Entity): bool',
    means:
      'each workload affected by that change has 90 % of its instances ready, and no unfinished rollout; false if all are scaled to zero',
    call(facts, target) {
      const { affectedIds } = lastTried(facts, target);
      const running = affectedIds.filter((id) => requireTopology(facts).workloads.get(id)?.desired !== 0);
      const completeIds = (running.length > 0 ? running : affectedIds).filter((id) =>
        requireTopology(facts).workloads.has(id),
      );
      return isHealthy(facts, { completeIds });
    },
  },
];
