import { expiryConditionsOf } from '../../../model/actions/overrides.ts';
import { entityKey } from '../../../model/entity.ts';
import { type ConditionFunction, requireTopology } from './condition-facts.ts';
import { requireEngineReporting } from './group-facts.ts';

export const overrideConditionFunctions: ConditionFunction[] = [
  {
    signature: 'entity.hasCondition(Entity, string): bool',
    means: 'an engine reports a condition of this type for the entity; unknown while the engine is silent',
    call(facts, entity, type) {
      requireEngineReporting(facts, entity);
      const { conditions = [] } = requireTopology(facts).inventory;
      return conditions.some(
        (one) => one.type === type && !one.suspected && entityKey(one.entity) === entityKey(entity),
      );
    },
  },
  {
    signature: 'queue.extensionHolds(Entity): bool',
    means:
      'the agent has extended a retention limit for the queue, and its unread records are measured to be within it',
    call(facts, entity) {
      requireEngineReporting(facts, entity);
      const { queues, inventory } = requireTopology(facts);
      const extended = queues.get(entity.id)?.extendedRetention ?? [];
      // An extension that only postpones the expiry has still helped, and must not be undone.
      const isReached = expiryConditionsOf(entity.id, inventory).some(({ object, field, dueAtMs = 0 }) =>
        extended.some(
          ({ topic, setting, limit }) =>
            topic === object.name &&
            setting === field?.path &&
            (Number(field.value) !== limit || dueAtMs <= facts.nowMs),
        ),
      );
      return extended.length > 0 && !isReached;
    },
  },
];
