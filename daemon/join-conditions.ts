import { matcherOf } from '../agent/monitor/sources.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { Observation } from '../model/observation.ts';
import { remembered } from '../model/remembered.ts';
import type { Scope } from '../model/scope.ts';
import { cleanConditions } from './clean-conditions.ts';

type Filter = (observation: Observation) => Observation;

/** An inventory that has not changed stays the same object, and so does all that is derived from it. */
function onConditions(change: (part: InventoryPart) => InventoryPart): Filter {
  const changed = remembered(change);
  return (observation) =>
    observation?.kind === 'inventory' && Array.isArray(observation.part?.conditions)
      ? { ...observation, part: changed(observation.part) }
      : observation;
}

/** Leaves an invalid condition out, so that it does not cost the inventory that it came with. */
export function conditionCleaner(onInvalid: () => void): Filter {
  let hadInvalid = false;
  return onConditions((part) => {
    const { conditions, invalid } = cleanConditions(part.conditions!);
    if (invalid > 0 && !hadInvalid) onInvalid();
    hadInvalid = invalid > 0;
    return { ...part, conditions };
  });
}

/** Keeps the conditions about entities within `scope.entities`; they explain nothing outside it. */
export function conditionScope(scope: Scope | undefined): Filter {
  if (!scope?.entities) return (observation) => observation;
  const matches = matcherOf(scope.entities);
  const isWithin = (entity: EntityRef) => matches(entityKey(entity));
  return onConditions((part) => ({
    ...part,
    conditions: part
      .conditions!.filter(({ entity }) => isWithin(entity))
      .map((one) => ({ ...one, explains: one.explains.filter(isWithin) })),
  }));
}
