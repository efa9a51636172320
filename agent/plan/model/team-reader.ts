import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { incidentEntities } from '../../knowledge/incident-entities.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import { owningTeamOf } from '../../monitor/domains.ts';
import { isInInventory, workloadOrSelf } from '../../monitor/inventory-index.ts';

/** For each team that an incident involves, one of its entities. */
export function teamsOfIncident(
  knowledge: Knowledge,
  inventory: Inventory | null,
  incident: Incident,
): Map<string, EntityRef> {
  const teams = new Map<string, EntityRef>();
  for (const entity of incidentEntities(knowledge, incident)) {
    const team = owningTeamOf(entity, inventory)?.team;
    // A workload outlives its instances, and only the owner of an entity that exists is known.
    if (team !== undefined && teams.get(team)?.kind !== 'workload') teams.set(team, workloadOrSelf(entity, inventory));
  }
  return teams;
}

/** The model reads what an operator of the incident's teams may read, so no log line can send it into another team's data. */
export function readerOfTeams(inventory: Inventory | null, teams: ReadonlyMap<string, EntityRef>) {
  return {
    id: 'agent',
    mayRead(entity: EntityRef | null): boolean {
      if (entity === null || inventory === null || !inventory.domains?.length) return inventory !== null;
      const owner = owningTeamOf(entity, inventory);
      return owner === null ? entity.kind !== 'resource' && isInInventory(entity, inventory) : teams.has(owner.team);
    },
  };
}
