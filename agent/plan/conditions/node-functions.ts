import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { nodesOfLostFailureDomain, nodesWorthLeaving } from '../../monitor/lost-domain.ts';
import type { Topology } from '../../monitor/topology.ts';
import { type ConditionFunction, requireNode, requireTopology } from './condition-facts.ts';

export const downNodePlaybookFunctions: ConditionFunction[] = [
  {
    signature: 'node.lostAlone(Entity): bool',
    means:
      'the node is down and not cordoned, alone or with its whole zone, while all other schedulable nodes are ready',
    call: (facts, entity) =>
      nodesOfLostFailureDomain(requireTopology(facts).inventory).has(requireNode(facts, entity.node).id),
  },
  {
    signature: 'node.worthLeaving(Entity): bool',
    means: 'the same, or it is down with others that together are at most a fifth of the schedulable nodes',
    call: (facts, entity) =>
      nodesWorthLeaving(requireTopology(facts).inventory).has(requireNode(facts, entity.node).id),
  },
  {
    signature: 'node.downMs(Entity): double',
    means: 'how long the node has been down, in ms; 0 if it is up',
    call: ({ signals, nowMs }, { node }) =>
      nowMs - (signals.find(({ kind, entity }) => kind === 'node-down' && entity.id === node)?.sinceMs ?? nowMs),
  },
  {
    signature: 'node.strandsWorkload(Entity): bool',
    means: 'the node hosts an instance of a workload that has no ready replica',
    call: (facts, { node }) => strandedOn(requireTopology(facts), node).length > 0,
  },
  {
    signature: 'node.strandsStateless(Entity): bool',
    means: 'the same for a workload without data, which could be started elsewhere',
    call: (facts, { node }) => {
      const topology = requireTopology(facts);
      return strandedOn(topology, node).some(
        ({ workloadId, pinned }) => !pinned && !workloadHoldsData(topology.workloads.get(workloadId)),
      );
    },
  },
];

function strandedOn({ instancesOfNode, instancesOfWorkload }: Topology, nodeId: string): Instance[] {
  return (instancesOfNode.get(nodeId) ?? []).filter(
    ({ workloadId }) => !instancesOfWorkload.get(workloadId)?.some(isInstanceReady),
  );
}
