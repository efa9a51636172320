import { findEntities } from '../../views/impact.ts';
import { withShownLabels } from '../../views/inventory.ts';
import { agentFor } from '../caller-access.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { onlyEntity, throwNoInventory, throwNotFound } from './reads.ts';

export function entityHandlers({
  agent,
}: ApiDependencies): ApiHandlers<'entities' | 'entity' | 'measuredCluster' | 'traffic'> {
  const named = (name: string, parameter: string) =>
    onlyEntity(findEntities(agent.inventory() ?? throwNoInventory(), name), name, parameter);
  return {
    measuredCluster() {
      const measured = agent.measuredCluster() ?? throwNoInventory();
      const { nodes, workloads, instances } = measured.inventory;
      const shown = {
        nodes: nodes.map(withShownLabels),
        workloads: workloads.map(withShownLabels),
        instances: instances.map(withShownLabels),
      };
      return { ...measured, inventory: { ...measured.inventory, ...shown } };
    },
    traffic: () => agent.traffic?.() ?? throwNoInventory(),
    entities({ query }) {
      if (query.parent) named(query.parent, 'parent');
      return agent.entities({ ...query, reverse: query.reverse === 'true' }) ?? throwNoInventory();
    },
    entity: ({ query, context }) =>
      agentFor(agent, context.get('caller')).entity(named(query.entity, 'entity')) ??
      throwNotFound('entity', query.entity),
  };
}
