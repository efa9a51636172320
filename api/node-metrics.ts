import { Gauge, type Registry } from 'prom-client';
import { scaleCost } from '../model/capacity/cost.ts';
import { nodeGroupMemberStates } from '../model/capacity/node-group.ts';
import type { AgentApi } from '../views/agent-api.ts';

/**
 * Registers the node group gauges, which have no samples without node groups.
 * @returns a function that updates the gauges before a scrape
 */
export function createNodeGroupGauges(registry: Registry, agent: AgentApi): () => void {
  const gauge = (name: string, help: string, ...labels: string[]) =>
    new Gauge({ name: `homeostat_node_group_${name}`, help, labelNames: ['group', ...labels], registers: [registry] });
  const all = {
    machines: gauge('machines', 'Machines of a node group', 'state'),
    planned: gauge('planned_nodes', 'Nodes that are planned or recommended'),
    quota: gauge('quota_left_nodes', 'Nodes that still fit into the cloud quota'),
    cost: gauge('hourly_cost', 'Hourly cost of a node group, in the currency of the policy'),
    start: gauge('start_seconds', 'Measured time from ordering a node until it is ready'),
    unused: gauge('unused', 'Unused machines and reservations that the agent created'),
  };
  return () => {
    for (const one of Object.values(all)) one.reset();
    for (const { id: group, members, quotaLeft } of agent.inventory()?.nodeGroups ?? []) {
      for (const state of nodeGroupMemberStates)
        all.machines.set({ group, state }, members.filter((one) => one.state === state).length);
      if (quotaLeft !== null) all.quota.set({ group }, quotaLeft);
      const { nodeGroup, tally } = agent.knowledge().capacity.get(`node-group/${group}`)?.last ?? {};
      if (nodeGroup === undefined) continue;
      all.planned.set({ group }, nodeGroup.planned);
      all.unused.set({ group }, nodeGroup.unused.length);
      if (nodeGroup.isStartMeasured) all.start.set({ group }, nodeGroup.startMs / 1_000);
      const { money } = nodeGroup.costPerHour ?? scaleCost(tally!.memberHour, nodeGroup.nodes);
      if (money !== null) all.cost.set({ group }, money);
    }
  };
}
