import { withAllCallees } from '../../agent/analyze/services/service-graph.ts';
import { consumersOf, topologyOf } from '../../agent/monitor/topology.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import type { ToolScope } from '../../views/query/tool-scope.ts';

/** The edges into an entity and all those below it, its own first, each with its source and the state of its far end. */
export function dependenciesTool({ inventory, entity }: ToolScope): ToolFact[] {
  if (inventory === null || entity === null) return [];
  const topology = topologyOf(inventory);
  const own = (entity.kind === 'instance' && topology.instances.get(entity.id)?.workloadId) || entity.id;
  const consumers = entity.kind === 'queue' ? consumersOf(topology, own).map(({ id }) => id) : [];
  const below = withAllCallees(topology, [own, ...consumers]);
  const edges = inventory.edges.filter(({ kind }) => kind !== 'runs-on' && kind !== 'replicates');
  for (const { from, to } of edges) if (to.kind === 'queue' && below.has(from.id)) below.add(to.id);
  const stateOf = ({ kind, id }: EntityRef) => {
    const workload = kind === 'workload' ? topology.workloads.get(id) : undefined;
    const healthy = topology.instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0;
    return workload === undefined ? '' : `; ${words.members(id, healthy, workload.desired)}`;
  };
  return edges
    .filter(({ from, to }) => below.has(from.id) || to.id === own)
    .toSorted((a, b) => Number(b.from.id === own) - Number(a.from.id === own))
    .map(({ from, to, kind, source, exportsMetrics }) => ({
      id: `dependency:${from.id}:${to.id}`,
      text: `${entityKey(from)} ${exportsMetrics ? 'exports-metrics-of' : kind} ${entityKey(to)}${source ? ` (${source})` : ''}${stateOf(to.id === own ? from : to)}`,
    }));
}
