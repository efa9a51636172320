import { findEntities } from '../../agent/monitor/find-entities.ts';
import { type EntityKind, type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { parseIncidentId } from './arguments.ts';

interface ResumeTarget {
  /** The name that means this target alone. */
  readonly name: string;
  readonly command:
    | { readonly type: 'release'; readonly entity: EntityRef }
    | { readonly type: 'resume-incident'; readonly incidentId: IncidentId };
}

interface Restrictions {
  /** The keys of the entities that are on hold. */
  readonly heldKeys: readonly string[];
  readonly inventory: Inventory | null;
  readonly isOpen: (id: IncidentId) => boolean;
}

/**
 * What `resume NAME` may mean; more than one target makes it ambiguous. A hold can outlast its entity, so the inventory
 * is not enough. A number can be both an incident and an entity, such as a Kafka broker.
 */
export function resumeTargets(name: string, { heldKeys, inventory, isOpen }: Restrictions): ResumeTarget[] {
  const known: string[] = (inventory === null ? [] : findEntities(inventory, name)).map(entityKey);
  const held = heldKeys.filter((key) =>
    known.length > 0 ? known.includes(key) || key === name : `/${key}`.endsWith(`/${name}`),
  );
  const entities = (held.length > 0 ? held : known).map((key): ResumeTarget => {
    const [kind, ...id] = key.split('/');
    return { name: key, command: { type: 'release', entity: { kind: kind as EntityKind, id: id.join('/') } } };
  });
  const incidentId = parseIncidentId(name);
  return incidentId !== null && (entities.length === 0 || isOpen(incidentId))
    ? [...entities, { name: incidentId, command: { type: 'resume-incident', incidentId } }]
    : entities;
}
