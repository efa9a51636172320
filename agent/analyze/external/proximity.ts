import { edgesFrom, edgesTo } from '../../../model/cluster/topology-edge.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { IncidentProximity } from '../../../model/incidents/incident-context.ts';
import { consumersOf, producersOf, replicaGroupsOfQueue, type Topology } from '../../monitor/topology.ts';

/** Keys of an entity and of everything that contains it, narrowest first. */
export function entityAndAncestors({ kind, id }: EntityRef, topology: Topology): EntityKey[] {
  const own: EntityKey = `${kind}/${id}`;
  switch (kind) {
    case 'instance': {
      const { workloadId, nodeId } = topology.instances.get(id) ?? {};
      return [own, ...(workloadId ? [`workload/${workloadId}` as const] : []), ...(nodeId ? nodeOf(nodeId) : [])];
    }
    case 'job': {
      const workloadId = topology.jobs.get(id)?.workloadId;
      return workloadId ? [own, `workload/${workloadId}`] : [own];
    }
    default:
      return [own];
  }

  function nodeOf(nodeId: string): EntityKey[] {
    const zoneId = topology.nodes.get(nodeId)?.zoneId;
    return [`node/${nodeId}`, ...(zoneId ? [`zone/${zoneId}` as const] : [])];
  }
}

/** The dependencies and peers of an entity whose changes may affect it. */
function neighboursOf({ kind, id }: EntityRef, topology: Topology): EntityKey[] {
  const ofQueue = (queueId: string): EntityKey[] => [
    `queue/${queueId}`,
    ...[...consumersOf(topology, queueId), ...producersOf(topology, queueId)].map(
      (one) => `workload/${one.id}` as const,
    ),
    ...replicaGroupsOfQueue(topology, queueId).flatMap((group) => membersOf(group.id)),
  ];
  const membersOf = (groupId: string): EntityKey[] =>
    (topology.groups.get(groupId)?.members ?? []).flatMap(({ instanceId }) =>
      entityAndAncestors({ kind: 'instance', id: instanceId }, topology).slice(0, 2),
    );
  if (kind === 'queue') return ofQueue(id);
  if (kind === 'replica-group') return membersOf(id);
  const { edges } = topology.inventory;
  return entityAndAncestors({ kind, id }, topology)
    .filter((key) => key.startsWith('workload/'))
    .map((key): EntityRef => ({ kind: 'workload', id: key.slice('workload/'.length) }))
    .flatMap((workload) => [...edgesFrom(edges, workload), ...edgesTo(edges, workload)])
    .flatMap(({ from, to }) => [entityKey(from), entityKey(to)]);
}

/**
 * Returns a function that rates how close an entity is to the incident's entity. A cluster-wide change is near
 * everything.
 */
export function proximityToIncident(incident: EntityRef, topology: Topology): (other: EntityRef) => IncidentProximity {
  const own = entityAndAncestors(incident, topology);
  const around = new Set([...own, ...neighboursOf(incident, topology)].filter((key) => !key.startsWith('zone/')));
  return (other) => {
    const theirs = entityAndAncestors(other, topology);
    if (own.includes(entityKey(other)) || theirs.includes(entityKey(incident))) return 'here';
    if (other.kind === 'cluster' || incident.kind === 'cluster') return 'near';
    return theirs.some((key) => around.has(key)) ? 'near' : 'elsewhere';
  };
}
