import type { EntityRef } from '../../model/entity.ts';
import type { EngineQuerySubject } from '../integration.ts';
import { sourceIdsOf, toSourceIds } from './aliases.ts';
import { byId } from './inventory-index.ts';
import type { Monitor } from './monitor.ts';
import { snapshotListsEntity } from './owners.ts';
import { mapEntityRefId } from './rename.ts';

/** An entity's id and name in each source that knows it, by source name. */
export function entityNamesBySource(
  { rawParts, aliases }: Monitor,
  entity: EntityRef,
): Map<string, EngineQuerySubject> {
  const subjects = new Map<string, EngineQuerySubject>();
  for (const [source, { part }] of rawParts) {
    const own = mapEntityRefId(entity, toSourceIds(sourceIdsOf(aliases.get(source), [entity])));
    const instance = own.kind === 'instance' ? byId(part.instances ?? []).get(own.id) : undefined;
    if (snapshotListsEntity(part, own)) subjects.set(source, { ...own, name: instance?.name ?? own.id });
  }
  return subjects;
}
