import type { IncidentId } from '../model/entity.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { approvalCardOf } from '../views/approval-card/approval-card.ts';
import { findEntities } from '../views/impact.ts';
import { ownerReadAccess } from '../views/investigation.ts';
import type { ViewReader } from './source.ts';

/** The views of an agent in this process. */
export const localViews = (api: AgentApi): ViewReader => ({
  entities: async (query) => api.entities(query),
  brief: async (id) => api.brief(id as IncidentId, ownerReadAccess),
  traffic: async () => api.traffic?.() ?? null,
  card: async (id) => approvalCardOf(api, id, (incidentId) => api.newLogLines(incidentId, ownerReadAccess)),
  async entity(key) {
    const inventory = api.inventory();
    const entity = inventory && findEntities(inventory, key)[0];
    return entity ? api.entity(entity) : null;
  },
});
