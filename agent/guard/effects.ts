import type { EffectKind, Settings } from '../../model/actions/effects.ts';
import { removed } from '../../model/actions/effects.ts';
import { type ActionSpec, actionEntryOf, goesBack, isKnownAction, settingsOf } from '../../model/actions.ts';
import { flatMap } from '../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type EntityKey, type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { ancestorsOf } from '../monitor/ancestors.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { disruptionOf } from './disruption.ts';
import { actionValidationError } from './parameters.ts';

/** What one action does to one entity. */
export interface Effect {
  readonly action: ActionSpec;
  readonly entity: EntityRef;
  readonly how: readonly EffectKind[];
  readonly isTarget: boolean;
  /** False for the replicas among which the engine chooses in a scale-in. */
  readonly isCertain: boolean;
  /** Empty except on the target. */
  readonly sets: Settings;
  /** Everything that the entity belongs to, from its workload up to the cluster. */
  readonly ancestors: readonly EntityRef[];
}

const computedFor = memoizeWeak((inventory: Inventory) =>
  memoizeWeak((action: ActionSpec) => effectsOfAction(action, inventory)),
);

/** The effects of actions, from their catalogue entries. They are computed once for each action and inventory. */
export function effectsOf(actions: readonly ActionSpec[], inventory: Inventory): Effect[] {
  return flatMap(actions, computedFor(inventory));
}

function effectsOfAction(action: ActionSpec, inventory: Inventory): Effect[] {
  // The parameter check denies an unknown action.
  if (!isKnownAction(action)) return [];
  const declared = actionEntryOf(action).effects;
  const impact = disruptionOf(action, inventory);
  const found = new Map<EntityKey, Effect>();
  const add = (kind: EntityKind, ids: readonly string[], how: Effect['how'] = ['touches'], more?: Partial<Effect>) => {
    for (const id of ids) {
      const entity = { kind, id };
      if (found.has(entityKey(entity))) continue;
      const ancestors = ancestorsOf(entity, inventory);
      found.set(entityKey(entity), {
        action,
        entity,
        how,
        isTarget: false,
        isCertain: true,
        sets: {},
        ancestors,
        ...more,
      });
    }
  };
  const { kind, id } = action.target;
  const ifRolled = kind === 'workload' && impact.rolledIds.includes(id) ? (declared.workload ?? []) : [];
  // A plan gets its footprint before the guard denies its malformed parameters.
  const sets = actionValidationError(action) === null ? settingsOf(action) : {};
  add(kind, [id], [...declared.target, ...ifRolled], { isTarget: true, sets });
  add('node', [...impact.nodeIds, ...impact.startedNodeIds], declared.node);
  add('instance', impact.instanceIds, declared.instance);
  const candidates = (impact.anyOf && indexInventory(inventory).instancesOfWorkload.get(impact.anyOf.workloadId)) ?? [];
  add(
    'instance',
    candidates.map((one) => one.id),
    removed,
    { isCertain: false },
  );
  add('workload', impact.rolledIds, declared.workload);
  add('workload', impact.workloadIds);
  add('instance', impact.touchedIds);
  add('zone', impact.zoneIds);
  return [...found.values()];
}

/** Whether an effect is of any of these kinds. */
export function hasEffect({ how }: Effect, ...kinds: readonly EffectKind[]): boolean {
  return kinds.some((kind) => how.includes(kind));
}

/** The ids of the entities of one kind that are affected in any of these ways. */
export function affectedIds(effects: readonly Effect[], kind: EntityKind, ...how: readonly EffectKind[]): string[] {
  const matching = effects.filter((effect) => effect.entity.kind === kind && hasEffect(effect, ...how));
  return [...new Set(matching.map(({ entity }) => entity.id))];
}

/** Every affected entity, and everything that one belongs to. */
export const affectedWithAncestors = memoizeWeak(
  (effects: readonly Effect[]): ReadonlySet<EntityKey> =>
    new Set(flatMap(effects, ({ entity, ancestors }) => [entity, ...ancestors]).map(entityKey)),
);

/** Whether the action is aimed at this entity: it is the target, or the node that a node group's action names. */
export function isSubject({ isTarget, entity }: Effect): boolean {
  return isTarget || entity.kind === 'node';
}

export const isUndoEffect = ({ sets }: Effect): boolean => goesBack(sets);
