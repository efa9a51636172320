import { type Labels, subjectOf } from '../../model/alert-subject.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import { type EntityNames, entityNamesOf } from '../../model/entity-names.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Monitor } from './monitor.ts';

export interface Labelled {
  readonly entity: EntityRef;
  /** The label that names it; null where none does, so that it is about the whole cluster. */
  readonly label: string | null;
  /** Whether any integration tells of it. */
  readonly isKnown: boolean;
}

/** What an alert is about. */
export function entityOfLabels(monitor: Monitor, labels: Labels): Labelled {
  const cluster = { entity: { kind: 'cluster', id: monitor.clusterId }, label: null, isKnown: true } as const;
  return subjectOf(labels, namesIn(monitor)) ?? cluster;
}

/** The one thing of a kind that is called so, in full, in short or by its address; null where none or several are. */
export function findNamed(monitor: Monitor, kind: EntityKind, name: string): EntityRef | null {
  return namesIn(monitor).find(kind, name);
}

const noNames = entityNamesOf({}, []);
const known = new WeakMap<Inventory, EntityNames>();

function namesIn({ sight, told, aliases }: Monitor): EntityNames {
  if (sight === null) return noNames;
  const before = known.get(sight);
  if (before !== undefined) return before;
  const identities = [...told].flatMap(([source, { part }]) =>
    (part.identities ?? []).map(({ entity, attributes }) => {
      const id = aliases.get(source)?.get(entityKey(entity)) ?? entity.id;
      return { entity: { kind: entity.kind, id }, attributes };
    }),
  );
  const names = entityNamesOf(sight, identities);
  known.set(sight, names);
  return names;
}
