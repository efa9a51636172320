import { wildcardMatcher } from '../agent/monitor/sources.ts';
import type { RecordedChange } from '../model/changes/recorded-change.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { Observation } from '../model/observation.ts';
import type { SourceScope } from '../model/telemetry/source-scope.ts';
import { sanitizeConditions, sanitizeRecordedChange } from './sanitize-conditions.ts';

type Filter = (observation: Observation) => Observation;

/**
 * Returns a filter that applies `change` to each inventory that lists conditions (problems reported by an engine). The
 * same input yields the same object, so caches keyed by object identity stay valid.
 */
function onList(key: 'conditions' | 'recordedChanges', change: (part: InventoryPart) => InventoryPart): Filter {
  const changed = memoizeWeak(change);
  return (observation) =>
    observation?.kind === 'inventory' && Array.isArray(observation.part?.[key])
      ? { ...observation, part: changed(observation.part) }
      : observation;
}

/**
 * Returns a filter that drops malformed conditions (problems reported by an engine), so that they do not get the whole
 * inventory rejected.
 */
export function createInvalidConditionFilter(onInvalid: () => void): Filter {
  let hadInvalid = false;
  return onList('conditions', (part) => {
    const { conditions, invalid } = sanitizeConditions(part.conditions!);
    if (invalid > 0 && !hadInvalid) onInvalid();
    hadInvalid = invalid > 0;
    return { ...part, conditions };
  });
}

/**
 * Returns a filter that limits an integration's conditions (reported problems) to the entities in its configured scope.
 * It also removes other entities from each condition's `explains` list.
 */
export function createConditionScopeFilter(scope: SourceScope | undefined): Filter {
  if (!scope?.entities) return (observation) => observation;
  const matches = wildcardMatcher(scope.entities);
  const isWithin = (entity: EntityRef) => matches(entityKey(entity));
  return onList('conditions', (part) => ({
    ...part,
    conditions: part
      .conditions!.filter(({ entity }) => isWithin(entity))
      .map((one) => ({ ...one, explains: one.explains.filter(isWithin) })),
  }));
}

/** Returns a filter that cleans an integration's change history, and limits it to the configured scope. */
export function createRecordedChangeFilter(scope: SourceScope | undefined): Filter {
  const matches = wildcardMatcher(scope?.entities ?? ['*']);
  const isWithin = ({ entity, workloadIds }: RecordedChange) =>
    matches(entityKey(entity)) || (workloadIds.length > 0 && workloadIds.every((id) => matches(`workload/${id}`)));
  return onList('recordedChanges', (part) => ({
    ...part,
    recordedChanges: (part.recordedChanges ?? []).filter(isWithin).map(sanitizeRecordedChange),
  }));
}
