import { type AlertLabels, alertSubjectOf } from '../../model/alerts/alert-subject.ts';
import { type EntityNameIndex, indexEntityNames } from '../../model/cluster/entity-names.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Monitor } from './monitor.ts';

export interface EntityFromAlertLabels {
  readonly entity: EntityRef;
  /** The label that names the entity; null if none does, in which case the entity is the whole cluster. */
  readonly label: string | null;
  /** Whether any integration reports the entity. */
  readonly isKnown: boolean;
}

/** Resolves an alert's labels to the entity that it is about. */
export function entityOfAlertLabels(monitor: Monitor, labels: AlertLabels): EntityFromAlertLabels {
  const cluster = { entity: { kind: 'cluster', id: monitor.clusterId }, label: null, isKnown: true } as const;
  return alertSubjectOf(labels, namesIn(monitor)) ?? cluster;
}

/** Finds the entity of a kind by its full name, short name or address; null if none or several match. */
export function findEntityByName(monitor: Monitor, kind: EntityKind, name: string): EntityRef | null {
  return namesIn(monitor).find(kind, name);
}

const noNames = indexEntityNames({}, []);
const known = new WeakMap<Inventory, EntityNameIndex>();

function namesIn({ observedInventory, rawParts, aliases }: Monitor): EntityNameIndex {
  if (observedInventory === null) return noNames;
  const before = known.get(observedInventory);
  if (before !== undefined) return before;
  const identities = [...rawParts].flatMap(([source, { part }]) =>
    (part.identities ?? []).map(({ entity, attributes }) => {
      const id = aliases.get(source)?.get(entityKey(entity)) ?? entity.id;
      return { entity: { kind: entity.kind, id }, attributes };
    }),
  );
  const names = indexEntityNames(observedInventory, identities);
  known.set(observedInventory, names);
  return names;
}
