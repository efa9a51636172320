import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import { consumersOf, type Topology } from '../../monitor/topology.ts';
import type { BriefSources } from './sources.ts';

/** The signals of an incident, also those that have cleared. */
export const signalsOf = ({ knowledge }: BriefSources, incident: Incident | null): Signal[] =>
  incident?.signalIds.flatMap((id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? []) ?? [];

/** For each queue and job, what an edge links it with in either direction. */
const linksOf = memoizeWeak((edges: Topology['inventory']['edges']) => {
  const ends = edges
    .flatMap(({ from, to }) => [
      { own: from, other: to },
      { own: to, other: from },
    ])
    .filter(({ own }) => own.kind === 'queue' || own.kind === 'job');
  return Map.groupBy(ends, ({ own }) => entityKey(own));
});

/** The workloads that an entity is a part of, runs, or is served by. */
export function workloadsConcernedBy(topology: Topology, entity: EntityRef): string[] {
  const { kind, id } = entity;
  const ofInstance = (instanceId: string) => workloadsConcernedBy(topology, { kind: 'instance', id: instanceId });
  const linked = () =>
    (linksOf(topology.inventory.edges).get(entityKey(entity)) ?? []).flatMap(({ other }) =>
      other.kind === 'queue' || other.kind === 'job' || other.kind === 'node'
        ? []
        : workloadsConcernedBy(topology, other),
    );
  switch (kind) {
    case 'workload':
      return [id];
    case 'instance': {
      // A replica that has been removed is known only by its id, which is that of its workload and a number.
      const workloadId = topology.instances.get(id)?.workloadId ?? id.replace(/-\d+$/, '');
      return topology.workloads.has(workloadId) ? [workloadId] : [];
    }
    case 'node':
      return [...new Set(topology.instancesOfNode.get(id)?.map(({ workloadId }) => workloadId))];
    case 'replica-group':
      return [...new Set(topology.groups.get(id)?.members.flatMap(({ instanceId }) => ofInstance(instanceId)))];
    case 'queue':
      return [...new Set([...consumersOf(topology, id).map((consumer) => consumer.id), ...linked()])];
    case 'job':
      return [...new Set([topology.jobs.get(id)?.workloadId || [], linked()].flat())];
    default:
      return [];
  }
}

/** Whether a workload belongs to the monitoring or to the cluster itself, is ready, and is not what the incident is about. */
export function isBystander({ instancesOfWorkload }: Topology, incident: Incident | null, id: string): boolean {
  const isOwn = incident?.entity.id === id || incident?.workloadIds?.includes(id);
  return infrastructureName.test(id) && !isOwn && instancesOfWorkload.get(id)?.every(isInstanceReady) === true;
}
