import type { AgentState } from '../agent/agent-state.ts';
import { isInInventory } from '../agent/monitor/inventory-index.ts';
import type { Clock } from '../agent/ports.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { currentDisplayLanguage } from '../model/messages/language.ts';
import { timeZone } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { entityView, permittedActions } from '../views/entities/entity.ts';
import { entityListView } from '../views/entities/list.ts';
import { entitySourcesOf } from '../views/entities/sources.ts';
import type { PermittedAction } from '../views/entities/types.ts';
import { tellingKeysOf, trafficView } from '../views/map/traffic.ts';
import { measureCluster } from './measure-cluster.ts';
import { measuredStatusOf } from './measured-status.ts';

/** Front ends poll an entity, and each of its actions costs a run of the guard. */
const verdictsReuseMs = 5_000;

/** The part of the agent API that lists and shows entities. */
export function entityQueries(
  agent: () => AgentState,
  inventory: () => Inventory | null,
  clock: Clock,
): Pick<AgentApi, 'entities' | 'entity' | 'measuredCluster' | 'traffic' | 'changeChecks'> {
  const verdicts = new Map<string, PermittedAction[]>();
  let verdictsOf = '';
  const permittedOn = (entity: EntityRef, nowMs: number) => {
    const { knowledge, guard } = agent();
    const state = [Math.floor(nowMs / verdictsReuseMs), knowledge.changes, guard.policy.hash, guard.stop].join();
    if (state !== verdictsOf) verdicts.clear();
    verdictsOf = state;
    const key = [currentDisplayLanguage(), timeZone(), entityKey(entity)].join();
    if (!verdicts.has(key)) verdicts.set(key, permittedActions(agent(), entity, nowMs));
    return verdicts.get(key)!;
  };
  const sourcesOf = (seen: Inventory, nowMs: number) =>
    entitySourcesOf(agent(), seen, nowMs, measuredStatusOf(agent(), nowMs).applications);
  return {
    measuredCluster: () => measureCluster(agent(), clock.nowMs()),
    changeChecks: () => agent().analysis.changeChecks.byChangeId,
    traffic(keys) {
      const seen = inventory();
      const { monitor, knowledge } = agent();
      return (
        seen && trafficView({ monitor, inventory: seen, nowMs: clock.nowMs() }, keys ?? tellingKeysOf(seen, knowledge))
      );
    },
    entities(query) {
      const seen = inventory();
      return seen && entityListView(sourcesOf(seen, clock.nowMs()), query);
    },
    entity(entity, knowledge = agent().knowledge) {
      const [seen, nowMs] = [inventory(), clock.nowMs()];
      if (seen === null || !isInInventory(entity, seen)) return null;
      return {
        ...entityView(agent(), { ...sourcesOf(seen, nowMs), knowledge }, entity),
        permitted: permittedOn(entity, nowMs),
      };
    },
  };
}
