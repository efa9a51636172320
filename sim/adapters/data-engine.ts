import type { Job } from '../../model/cluster/job.ts';
import {
  type BatchLayout,
  type BlockLayout,
  type EngineLayout,
  type MemberIndex,
  type PartitionLayout,
  type StreamLayout,
  totalPartitionOrBlockCount,
} from '../../model/cluster/layout.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { InventoryEntities, InventoryPart, ReplicaGroup, Veto } from '../../model/inventory.ts';
import { sum } from '../../model/statistics.ts';
import type { SimEngine } from '../cluster/state.ts';

/**
 * Adds to the inventory what a real integration would report about the simulated data engine: replica groups, jobs,
 * problems, data placement, and which members are unsafe to stop.
 */
export function withSimEngineInventory(cluster: InventoryEntities, engine: SimEngine | null): InventoryPart {
  if (engine === null) return cluster;
  const layout = engine.shape.layout();
  const { replicaGroups = [], jobs = [], objections = [], complaints: conditions = [] } = partOf(layout, engine);
  const unreachable = engine.members.flatMap(({ id, works, heardAtMs }): EngineCondition[] =>
    works ? [] : [{ kind: 'unheard', entity: { kind: 'instance', id }, heardAtMs }],
  );
  const edges = jobs.flatMap(() =>
    layout.members.map((id): TopologyEdge => ({ kind: 'runs-on', from: layout.of, to: { kind: 'instance', id } })),
  );
  return {
    ...cluster,
    replicaGroups: [...cluster.replicaGroups, ...replicaGroups],
    jobs: [...cluster.jobs, ...jobs],
    edges: [...cluster.edges, ...edges],
    complaints: [...unreachable, ...conditions],
    objections,
    layouts: [layout],
  };
}

function partOf(layout: EngineLayout, engine: SimEngine): InventoryPart {
  if (layout.kind === 'partitions') return ofPartitions(layout, engine);
  if (layout.kind === 'blocks') return ofBlocks(layout, engine);
  return layout.kind === 'stream' ? ofStream(layout, engine) : ofBatch(layout, engine);
}

function ofPartitions({ of, sets, controllers }: PartitionLayout, engine: SimEngine): InventoryPart {
  const works = (member: MemberIndex) => engine.members[member]!.works;
  const count = (is: (set: (typeof sets)[number]) => boolean) => totalPartitionOrBlockCount(sets.filter(is));
  const brokers = groupOf(of.id, engine, [...engine.members.keys()], (member) => engine.members[member]!.isDrained);
  const quorum = Math.floor(controllers.length / 2) + 1;
  const voters = { ...groupOf(`${of.id}-controllers`, engine, controllers, () => false), quorum, minInSync: quorum };
  if (controllers.filter(works).length < quorum)
    return {
      replicaGroups: [{ ...brokers, hiddenBy: 'the controllers have no quorum' }, voters],
      objections: vetoesOf(engine, { QUORUM_LOST: () => true }),
    };
  const partitions = {
    all: totalPartitionOrBlockCount(sets),
    underReplicated: count(({ inSync, replicas }) => inSync.length < replicas.length),
    readOnly: count(({ leader, inSync, minInSync }) => leader >= 0 && inSync.length < minInSync),
    offline: count(({ leader }) => leader < 0),
  };
  const ratio =
    count(({ leader, replicas: [first], inSync }) => leader >= 0 && leader !== first && inSync.includes(first!)) /
    partitions.all;
  const heldBy = (member: MemberIndex) => sets.filter(({ inSync }) => inSync.includes(member));
  return {
    replicaGroups: [{ ...brokers, partitions }, voters],
    complaints: ratio > 0.1 ? [{ kind: 'unbalanced', entity: of, what: 'leaders', ratio }] : [],
    objections: vetoesOf(engine, {
      LAST_IN_SYNC: (member) => heldBy(member).some(({ inSync }) => inSync.filter(works).length === 1),
      BELOW_MIN_IN_SYNC: (member) =>
        heldBy(member).some(({ inSync, minInSync }) => inSync.filter(works).length <= minInSync),
    }),
  };
}

function ofBlocks({ of, sets, coordinators, drained }: BlockLayout, engine: SimEngine): InventoryPart {
  const liveSets = sets.map((set) => ({
    ...set,
    holders: set.holders.filter((member) => engine.members[member]!.works),
  }));
  const partitions = {
    all: totalPartitionOrBlockCount(sets),
    underReplicated: totalPartitionOrBlockCount(liveSets.filter(({ holders, wanted }) => holders.length < wanted)),
    readOnly: 0,
    offline: totalPartitionOrBlockCount(liveSets.filter(({ holders }) => holders.length === 0)),
  };
  const stores = [...engine.members.keys()].filter((member) => !coordinators.includes(member));
  return {
    replicaGroups: [{ ...groupOf(of.id, engine, stores, (member) => drained.includes(member)), partitions }],
    objections: vetoesOf(engine, {
      NO_STANDBY: (member) => coordinators.every((one) => one === member),
      ONLY_REPLICA: (member) => liveSets.some(({ holders }) => holders.length === 1 && holders[0] === member),
    }),
  };
}

function ofStream(layout: StreamLayout, engine: SimEngine): InventoryPart {
  const { of: entity, state, runsOn, parallelism, slots, behindMs, lateAfterMs, busyRatio } = layout;
  const parallelismMax = sum(slots.filter((_, member) => engine.members[member]!.works));
  const hasEnded = state === 'failed' || state === 'stopped';
  const isSaturated = behindMs > lateAfterMs && busyRatio !== null && busyRatio > 0.9;
  const job = jobOf(layout, engine, hasEnded ? state : runsOn.length > 0 ? 'running' : 'pending');
  return {
    jobs: [{ ...job, parallelism, parallelismMax, restorable: true }],
    complaints: [
      ...(state === 'looping'
        ? [{ kind: 'job-looping', entity, restarts: 5, detail: 'its state is corrupt' } as const]
        : []),
      ...(isSaturated ? [{ kind: 'job-saturated', entity, busyRatio, detail: entity.id } as const] : []),
    ],
    objections: vetoesOf(engine, { NO_STANDBY: (member) => !hasEnded && member === layout.coordinator }),
  };
}

function ofBatch(layout: BatchLayout, engine: SimEngine): InventoryPart {
  const { state, coordinator, shuffle } = layout;
  const objections = vetoesOf(engine, {
    RUNS_DRIVER: (member) => member === coordinator,
    SHUFFLE_DATA: (member) => shuffle[member]! > 0,
  });
  return { jobs: [jobOf(layout, engine, state)], objections: state === 'running' ? objections : [] };
}

function jobOf(
  { of, coordinator }: StreamLayout | BatchLayout,
  { attempts, members }: SimEngine,
  state: Job['state'],
): Job {
  return {
    id: of.id,
    workloadId: '',
    state,
    attempts,
    repeatable: coordinator === null || members[coordinator]!.works,
  };
}

function groupOf(
  id: string,
  engine: SimEngine,
  own: readonly MemberIndex[],
  isDrained: (member: MemberIndex) => boolean,
): ReplicaGroup {
  const members = own.map((member) => {
    const { id: instanceId, works } = engine.members[member]!;
    return { instanceId, online: works, inSync: works, ...(isDrained(member) && { drained: true as const }) };
  });
  return { id, members, leaderId: null, leaderless: true, quorum: 1, minInSync: 1 };
}

/** Lists the working members that are unsafe to stop, each with the first reason that applies. */
function vetoesOf(
  { members, spec }: SimEngine,
  holds: Partial<Record<Veto['code'], (member: MemberIndex) => boolean>>,
): Veto[] {
  return members.flatMap(({ id: instanceId, works }, member) => {
    const code = (Object.keys(holds) as Veto['code'][]).find((one) => works && holds[one]!(member));
    return code === undefined ? [] : { instanceId, code, of: spec.layout.of, values: {} };
  });
}
