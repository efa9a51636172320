import type { Subject } from '../agent/integration.ts';
import { type Rename, renameCall, renameObservation, renamePart, renameRef } from '../agent/monitor/rename.ts';
import type { ActionCall, FactsRequest } from '../agent/ports.ts';
import type { EntityKind, EntityRef } from '../model/entity.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { Observation } from '../model/observation.ts';
import { remembered } from '../model/remembered.ts';
import type { Slo } from '../model/slo.ts';

/**
 * The ids of an integration that was given a name begin with it: `worker-1` of `east` is `east/worker-1` to the agent
 * and to people. The integration itself knows nothing of that: its ids get the name on their way out, and lose it on
 * their way in. Only kinds of entity that it owns are its to name; what it says of others it says by the agent's ids.
 */
export interface IdPrefix {
  observed(observation: Observation): Observation;
  promised(slo: Slo): Slo;
  /** Without what belongs to others. */
  asked(request: FactsRequest): FactsRequest;
  called(call: ActionCall): ActionCall;
  questioned(subject: Subject): Subject;
}

export function prefixIds(name: string, owns: readonly EntityKind[]): IdPrefix {
  // A resource is known only from the conditions of the integration that names it.
  const owned = new Set<EntityKind>([...owns, 'resource']);
  const prefix = `${name}/`;
  const outer: Rename = (kind, id) => (owned.has(kind) ? prefix + id : id);
  const inner: Rename = (kind, id) => (owned.has(kind) && id.startsWith(prefix) ? id.slice(prefix.length) : id);
  const isOthers = ({ kind, id }: EntityRef): boolean => owned.has(kind) && !id.startsWith(prefix);
  const prefixed = remembered((part: InventoryPart) => renamePart(part, outer));

  return {
    observed: (told) =>
      told.kind === 'inventory' ? { ...told, part: prefixed(told.part) } : renameObservation(told, outer),
    promised: (slo) => ({ ...slo, id: prefix + slo.id, entity: renameRef(slo.entity, outer) }),
    asked: ({ entities, ...rest }) => ({
      ...rest,
      entities: entities.filter((entity) => !isOthers(entity)).map((entity) => renameRef(entity, inner)),
    }),
    questioned: ({ kind, id, name: filler }) => ({ kind, id: inner(kind, id), name: inner(kind, filler) }),
    called: (call) => renameCall(call, inner),
  };
}
