import { findEntities } from '../../views/impact.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { onlyEntity, throwNoInventory, throwNotFound } from './reads.ts';

export function entityHandlers({
  agent,
}: ApiDependencies): ApiHandlers<'entities' | 'entity' | 'measuredCluster' | 'traffic'> {
  const named = (name: string, parameter: string) =>
    onlyEntity(findEntities(agent.inventory() ?? throwNoInventory(), name), name, parameter);
  return {
    measuredCluster: () => agent.measuredCluster() ?? throwNoInventory(),
    traffic: () => agent.traffic?.() ?? throwNoInventory(),
    entities({ query }) {
      if (query.parent) named(query.parent, 'parent');
      return agent.entities({ ...query, reverse: query.reverse === 'true' }) ?? throwNoInventory();
    },
    entity: ({ query }) => agent.entity(named(query.entity, 'entity')) ?? throwNotFound('entity', query.entity),
  };
}
