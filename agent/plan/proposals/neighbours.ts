import { isLowerCauseLayer } from '../../../model/conditions/condition.ts';
import { type EntityKey, type EntityKind, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { proposalStepsMax } from '../../../model/plans/proposal.ts';
import { calleesOf, servicesBehind, workloadRef } from '../../analyze/services/service-graph.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import { consumersOf, producersOf, queuesReadBy, replicaGroupsOfQueue, type Topology } from '../../monitor/topology.ts';
import { revertibleObjectOf } from '../vetoes/reverts.ts';
import type { ProposalContext } from './context.ts';

export interface RelevantEntity {
  readonly entity: EntityRef;
  /** Higher means closer to the fault; only the order matters. */
  readonly weight: number;
}

/** Maximum number of entities considered as action targets, which keeps the search cheap on a large cluster. */
const entitiesMax = 60;
const hops = 2;

/** The entities of an incident and their neighbours, the most relevant first, without healthy bystanders. */
export function entitiesRelevantToIncident(context: ProposalContext): RelevantEntity[] {
  const unhealthy = unhealthyInstances(context.topology.inventory, context.facts.signals);
  const found = new Map<EntityKey, RelevantEntity>();
  const add = ({ entity, weight }: RelevantEntity) => {
    if (weight > (found.get(entityKey(entity))?.weight ?? 0)) found.set(entityKey(entity), { entity, weight });
  };
  const best = () => [...found.values()].toSorted((a, b) => b.weight - a.weight).slice(0, entitiesMax);
  const own = seedsOf(context);
  const seeds = [...own, ...dependenciesOf(own, context)];
  seeds.forEach(add);
  const named = new Set(seeds.map(({ entity }) => entityKey(entity)));
  const isZonal = seeds.some(({ entity }) => entity.kind === 'zone' || entity.kind === 'site');
  const isNamed = (entity: EntityRef) => named.has(entityKey(entity)) || (isZonal && entity.kind === 'node');
  for (let hop = 0; hop < hops; hop += 1) {
    for (const from of best()) {
      // Sharing a node relates two instances only if the node itself is suspect.
      if (from.entity.kind === 'node' && !isNamed(from.entity)) continue;
      for (const { entity, weight } of neighboursOf(from.entity, context.topology, unhealthy))
        add({ entity, weight: weight * from.weight });
    }
  }
  // A fault that the engine has traced to a spec would follow its instance to any node.
  const layer = context.diagnosis?.causes[0]?.condition?.layer;
  const mayBeNode = layer === undefined || isLowerCauseLayer(layer, 'configuration');
  return best().filter(({ entity }) => {
    if (isNamed(entity)) return true;
    return entity.kind === 'instance' ? unhealthy.has(entity.id) : entity.kind !== 'node' || mayBeNode;
  });
}

/** A dependency may look healthy and still be the cause, such as a cache whose setting was changed at run time. */
function dependenciesOf(seeds: readonly RelevantEntity[], { agent, topology }: ProposalContext): RelevantEntity[] {
  if (!agent.guard.policy.limits.widerRepairs?.includes('dependencies')) return [];
  const callers = new Set(seeds.flatMap(({ entity }) => servicesBehind(topology, entity)));
  return [...new Set([...callers].flatMap((id) => calleesOf(topology, id)))].flatMap((id) => {
    const instances = (topology.instancesOfWorkload.get(id) ?? [])
      .slice(0, proposalStepsMax)
      .map(({ id }): EntityRef => ({ kind: 'instance', id }));
    return [workloadRef(id), ...instances].map((entity) => ({ entity, weight: 0.8 }));
  });
}

function seedsOf({ incident, diagnosis, signals, topology }: ProposalContext): RelevantEntity[] {
  const causes = [...(diagnosis?.causes ?? []), ...(diagnosis?.suspects?.filter(({ suspected }) => !suspected) ?? [])];
  return [
    ...causes.flatMap((cause) =>
      [cause.entity, ...revertibleObjectOf(cause, topology.inventory)].map((entity) => ({
        entity,
        weight: 1 + cause.confidence,
      })),
    ),
    { entity: incident.entity, weight: 1 },
    ...signals.map((signal) => ({ entity: signal.entity, weight: showsFault(signal, 'any') ? 1 : 0.6 })),
  ];
}

/** The entities directly connected to this one, each with a factor by which its relevance is lower. */
function neighboursOf({ kind, id }: EntityRef, topology: Topology, unhealthy: ReadonlySet<string>): RelevantEntity[] {
  const near = (of: EntityKind, items: readonly { readonly id: string }[] | undefined, weight: number) =>
    (items ?? []).map((item) => ({ entity: { kind: of, id: item.id }, weight }));
  const members = (instances: readonly Instance[] | undefined, weight: number) =>
    (instances ?? []).flatMap((one) => near('instance', [one], unhealthy.has(one.id) ? 0.9 : weight));
  switch (kind) {
    case 'instance': {
      const instance = topology.instances.get(id);
      return [
        ...near('workload', instance && [{ id: instance.workloadId }], 0.8),
        ...near('node', instance?.nodeId ? [{ id: instance.nodeId }] : [], 0.6),
        ...near('replica-group', topology.groupsOfInstance.get(id), 0.7),
      ];
    }
    case 'workload':
      return [
        ...members(topology.instancesOfWorkload.get(id), 0.3),
        ...near('queue', queuesReadBy(topology, id), 0.7),
        ...near('workload', workloadsNeededBy(topology, id), 0.6),
        ...near(
          'job',
          topology.inventory.jobs.filter(({ workloadId }) => workloadId === id),
          0.5,
        ),
      ];
    case 'queue':
      return [
        ...near('workload', consumersOf(topology, id), 0.9),
        ...near('workload', producersOf(topology, id), 0.7),
        ...near('replica-group', replicaGroupsOfQueue(topology, id), 0.5),
      ];
    case 'node':
      return members(topology.instancesOfNode.get(id), 0.7);
    case 'zone':
      return near('node', topology.nodesOfZone.get(id), 0.95);
    case 'site':
      return [
        ...near(
          'zone',
          topology.inventory.zones.filter(({ siteId }) => siteId === id),
          0.95,
        ),
      ];
    case 'replica-group':
      return members(
        topology.groups.get(id)?.members.flatMap(({ instanceId }) => topology.instances.get(instanceId) ?? []),
        0.7,
      );
    case 'job':
      return near('workload', [{ id: topology.jobs.get(id)?.workloadId ?? '' }], 0.7);
    case 'cluster':
    case 'node-group':
    case 'resource':
      return [];
    default:
      return kind satisfies never;
  }
}
