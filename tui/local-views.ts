import type { AgentApi } from '../views/agent-api.ts';
import { approvalCardOf } from '../views/approval-card/approval-card.ts';
import { findEntities } from '../views/impact.ts';
import type { ViewReader } from './source.ts';

/** The views of an agent in this process. */
export const localViews = (api: AgentApi): ViewReader => ({
  entities: async (query) => api.entities(query),
  card: async (id) => approvalCardOf(api, id),
  async entity(key) {
    const inventory = api.inventory();
    const entity = inventory && findEntities(inventory, key)[0];
    return entity ? api.entity(entity) : null;
  },
});
