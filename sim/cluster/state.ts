import type { EntityRef } from '../../model/entity.ts';
import type { EventName, LogLine } from '../../model/observation.ts';
import type { QueueingState } from '../queueing/state.ts';
import type { SimulationKernel } from '../twin/kernel/kernel.ts';
import type { RandomStream, RandomStreams } from '../twin/kernel/random.ts';
import type { DataPlacementSimulation } from '../twin/shapes/layout-model.ts';
import type { MessageAgeFifo } from './age-fifo.ts';
import type { FaultEffects } from './effects.ts';
import type { InstanceColumns, NodeColumns, SimConsumer, SimInstance, SimNode, SimWorkload } from './instance.ts';
import type { SimNodeGroup } from './node-group-spec.ts';
import type { PrefetchedGaussianNoise } from './normal-rows.ts';
import type { SimPackages } from './packages.ts';
import type { PartitionColumns, QueuePartitions } from './partitions.ts';
import type { EngineSpec, JobSpec, QueueSpec } from './spec.ts';

/** True state of the simulated cluster, as plain mutable data. The other files in this folder update it. */
export interface SimClusterState {
  readonly id: string;
  readonly kernel: SimulationKernel;
  readonly streams: RandomStreams;
  readonly effects: FaultEffects;
  readonly sites: Map<string, { readonly id: string; readonly kind: 'core' | 'edge' }>;
  readonly zones: Map<string, { readonly id: string; readonly siteId: string }>;
  readonly nodes: Map<string, SimNode>;
  readonly nodeGroups: Map<string, SimNodeGroup>;
  readonly workloads: Map<string, SimWorkload>;
  readonly instances: Map<string, SimInstance>;
  readonly groups: Map<string, SimRaftGroup>;
  readonly queues: Map<string, SimQueue>;
  /** The queues, grouped into independent batches that each tick processes in order (see `flow.ts`). */
  readonly queueBatches: SimQueue[][];
  /** Null in the flow model. */
  queueing: QueueingState | null;
  readonly jobs: Map<string, SimJob>;
  readonly engine: SimEngine | null;
  /**
   * Installed OS packages and available releases; null if packages are not simulated. Kept when a long run skips ahead
   * by rebuilding the cluster.
   */
  packages: SimPackages | null;
  readonly emitter: ClusterEmitter;
  /**
   * The numeric state of all nodes, stored in typed arrays for speed. The next two fields hold the same for instances
   * and partitions.
   */
  readonly nodeColumns: NodeColumns;
  readonly instanceColumns: InstanceColumns;
  readonly partitionColumns: PartitionColumns;
  /** Random noise for the instances' service times. */
  readonly serviceNoise: PrefetchedGaussianNoise;
}

/** Emits the cluster's events and log lines to telemetry. */
export interface ClusterEmitter {
  event(entity: EntityRef, name: EventName, attributes?: Record<string, string | number | boolean>): void;
  log(entity: EntityRef, severity: LogLine['severity'], text: string): void;
}

/** The Raft state of one member of a replica group. */
export interface RaftMember {
  readonly instanceId: string;
  readonly instance: SimInstance;
  term: number;
  votedFor: string | null;
  role: 'follower' | 'candidate' | 'leader';
  /**
   * The log, as one item per term: all entries after the previous item's `end`, up to this `end`, were written in
   * `term`.
   */
  log: { readonly term: number; end: number }[];
  commit: number;
  /** Time when the member last heard from a leader of its term, or granted a vote. */
  heardAtMs: number;
  timeoutMs: number;
}

export interface SimRaftGroup {
  readonly id: string;
  readonly members: RaftMember[];
  readonly quorum: number;
  readonly minInSync: number;
  /** The leader that clients see, null while there is none. */
  leaderId: string | null;
  leader: RaftMember | null;
  /** Whether the group accepts writes, as of the last tick. */
  writable: boolean;
  readonly inSync: Set<string>;
  /**
   * Time of the last tick in which the whole group was in sync. For speed, such ticks update only this field instead of
   * each member's `heardAtMs`.
   */
  settledAtMs: number;
  /** Number of log entries copied to lagging members in the last tick. */
  catchUpEntries: number;
  elections: number;
}

export interface SimQueue {
  readonly id: string;
  readonly spec: QueueSpec;
  /** The replica group that stores the messages; null if storage cannot fail. */
  readonly group: SimRaftGroup | null;
  /** Random stream for the number of arrivals. */
  readonly loadNoise: RandomStream;
  readonly partitions: QueuePartitions;
  /** Messages that clients hold because the queue did not accept them. */
  readonly clientSide: MessageAgeFifo;
  consumerPaused: boolean;
  /** The current limit, and how many messages it has deleted unread; null if they are kept for ever. */
  readonly retention: { limitMs: number; expired: number; expiredAtMs: number } | null;
  enqueued: number;
  dequeued: number;
  redelivered: number;
  retried: number;
  shed: number;
  lost: number;
  quarantined: number;
  /** Messages accepted and completed in the last tick. */
  accepted: number;
  done: number;
  retryCredit: number;
  /**
   * `transitMs` is the mean time from delivery to acknowledgement. `inTransit` is the number of delivered,
   * unacknowledged messages.
   */
  transitMs: number;
  inTransit: number;
  /** The consumer group's current members, which may include dead ones. */
  readonly consumers: Map<string, SimConsumer>;
  /**
   * Time of the last tick in which all consumers were working. For speed, such ticks update only this field instead of
   * each consumer's timestamps.
   */
  allSeenAtMs: number;
  rebalances: number;
  readonly producedBy: readonly SimWorkload[];
  readonly consumedBy: readonly SimWorkload[];
}

export interface SimJob {
  /** Set if the job was stopped before its first start. */
  suspendedSinceMs?: number;
  readonly id: string;
  readonly spec: JobSpec;
  state: 'pending' | 'running' | 'succeeded' | 'failed' | 'stopped';
  attempts: number;
  stage: number;
  /** When the previous stage ended; null before that. */
  stageEndedAtMs: number | null;
  tasksLeft: number;
  /** CPU time that each running task still needs, in ms, by instance id. */
  readonly running: Map<string, number>;
  startedAtMs: number;
  /** Attempts that are still going to fail. */
  failuresLeft: number;
}

export interface SimEngine {
  readonly spec: EngineSpec;
  readonly shape: DataPlacementSimulation;
  /** The engine's members, in the order of the layout. A restarted member does no work until `joinsAtMs`. */
  readonly members: { readonly id: string; works: boolean; isDrained: boolean; heardAtMs: number; joinsAtMs: number }[];
  attempts: number;
}
