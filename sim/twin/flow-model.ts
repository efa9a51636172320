import type { InstanceState, Inventory, WorkloadRole } from '../../model/inventory.ts';
import type { EngineTiming } from '../../model/simulation/cluster-snapshot.ts';
import type { Statement } from '../../model/statement.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { Station } from './queueing.ts';

/*
 * An instance in the twin's model, in which messages arrive, wait in queues, and are processed by instances that can be
 * up or down. Its numbers are estimated from recent metrics.
 */

export interface TwinInstance {
  readonly id: string;
  readonly workloadId: string;
  readonly nodeId: string;
  /** Index of the instance's node; -1 if the node is not in the inventory. */
  readonly node: number;
  readonly role: WorkloadRole;
  readonly state: InstanceState;
  readonly shape: EngineTiming;
  /** Index of the queue that the instance consumes; -1 for none. */
  readonly consumes: number;
  readonly works: boolean;
  /** Whether the instance is a stuck consumer: it makes no progress, but messages are still assigned to it. */
  readonly holdsMessages: boolean;
  /** Time without progress; 0 for a working instance. */
  readonly silentMs: number;
  /** For each service that the instance calls, the indexes of its instances. At least one of each must be up. */
  readonly needs: readonly (readonly number[])[];
  /** The same for services whose outage is too recent to tell whether it needs them. */
  readonly mayNeed?: readonly (readonly number[])[];
  /**
   * Items that the instance can process per time step: now (`perStep`), and when healthy after a restart
   * (`healthyPerStep`).
   */
  readonly perStep: number;
  readonly healthyPerStep: number;
  /** Items that the instance could process per time step with its previous version; set only to rehearse a rollback. */
  readonly formerPerStep?: number;
  /** How long the instance has run at its current speed. */
  readonly slowForMs: number;
  /** Whether the instance's node or its own interface loses packets. */
  readonly isLossy?: boolean;
  /**
   * Set if packet loss slows this consumer: the fraction of its normal throughput that remains, and how long the loss
   * has lasted.
   */
  readonly link?: { readonly share: number; readonly sinceMs: number };
  /** It exists only once a plan or an autoscaler starts it. */
  readonly isAdded?: true;
  /** Whether its speed is that of its queue's worker pool. */
  readonly isPooled?: true;
  /** Share of attempts that fail and are retried; `perStep` counts only successful ones. */
  readonly retriedShare: number;
  /** Current memory usage; NaN if unknown. */
  readonly memoryBytes: number;
  readonly baseBytes: number;
  readonly limitBytes: number;
  readonly growthPerStep: number;
  readonly growthSdPerStep: number;
  readonly healthyGrowthPerStep: number;
}

export interface TwinQueue {
  readonly id: string;
  readonly depth: number;
  readonly ageMs: number;
  /** Lower and upper bound on how much the oldest message's age has grown since it was last measured. */
  readonly unseenAgeMs: readonly [number, number];
  /** Message age when there is no backlog. */
  readonly restAgeMs: number;
  readonly paused: boolean;
  /** The time from which a poison message blocks one partition; infinite if there is none. */
  readonly stuckFromMs: number;
  /** Number of partitions, each with one consumer; null if all consumers share the queue. */
  readonly partitions: number | null;
  /** Actual throughput during a backlog, as a share of the consumers' capacity. */
  readonly efficiency: number;
  readonly arrivals: ArrivalModel;
  /** Indexes of the queue's consumer and producer instances. */
  readonly readers: readonly number[];
  readonly writers: readonly number[];
  readonly groups: readonly number[];
  /** Whether the queue currently accepts and delivers nothing. */
  readonly blocked: boolean;
  /** The message key that overloads one partition; null if none is known. */
  readonly hotKey: HotKey | null;
  readonly pool?: WorkerPool;
  /** Whether clients send again what the producers did not take. A task that was refused is not queued later. */
  readonly isResent: boolean;
  /** The most that its consumers finish per step, however many they are. */
  readonly limitPerStep?: number;
}

/** The workers of a task queue, measured as a whole. Speeds are in tasks per worker and step. */
export interface WorkerPool {
  /**
   * All but the first have a backlog. `saturated` workers do at least their usual work. `blocked` ones wait for a
   * dependency, `idle` ones have no task in progress, and `stalled` ones finish next to nothing for an unknown reason.
   */
  readonly state: 'keeps-up' | 'saturated' | 'slow' | 'blocked' | 'idle' | 'stalled';
  readonly arrivals: ArrivalModel;
  readonly doneEach: number;
  /** An estimate for a healthy worker, and a lower bound. */
  readonly healthyEach: number;
  readonly provenEach: number;
  /** How many tasks a worker runs at once. */
  readonly slotsEach: number;
  /** Standard deviation of the logarithm of the estimated speed. */
  readonly speedSd: number;
  /** The depth up to which the queue has no backlog. */
  readonly calmDepth: number;
  /** Whether the speed rests on assumed headroom. The real one is then more likely higher than lower. */
  readonly isAssumed: boolean;
}

export interface TwinAutoscaler {
  readonly queue: number;
  readonly desired: number;
  /** Indexes of the instances that it can add. */
  readonly spares: readonly number[];
  /** The probability that a backlog shows in its metric. */
  readonly reactsShare: number;
}

/** A service that a request passes, with its measured load. */
export interface RequestHop {
  readonly replicas: readonly number[];
  readonly slotsEach: number;
  readonly station: Station;
}

/** An SLO on the errors or the latency of a service, as one plan affects it. */
export interface TwinRequestSlo {
  readonly slo: Slo;
  /** Whether the plan acts on the service or on one that it calls. */
  readonly isTargeted: boolean;
  /** The instances of each of those services. At least one of each must be up. */
  readonly needs: readonly (readonly number[])[];
  /** The same for services whose outage is too recent to tell whether requests need them. */
  readonly mayNeed: readonly (readonly number[])[];
  /** Whether a service is down that the indicator does not show yet. */
  readonly lags: boolean;
  /** The indicator now, and the services whose capacity is known. */
  readonly value: number;
  readonly hops: readonly RequestHop[];
  /** A violation while they are up. It ends once `freshMin` of the `servers` run a new process. */
  readonly fault: {
    readonly servers: readonly number[];
    readonly freshMin: number;
    readonly assumption: Statement;
  } | null;
  /** The workload whose rollback this SLO can judge. */
  readonly revertedId?: string | undefined;
}

/** All messages with one key go to one partition, and so to one consumer. */
export interface HotKey {
  /** Index, among the queue's consumers, of the one that currently has the key. */
  readonly reader: number;
  /** Share of the messages that have the key, 0..1. */
  readonly share: number;
  /** How long the key has been hot, in 10 s steps. */
  readonly steps: number;
}

/** Model of a queue's arrivals per step: the current rate, its drift, and how long that rate has lasted. */
export interface ArrivalModel {
  readonly level: number;
  /** The arrival rate before its latest sudden change; equal to `level` if there was none. */
  readonly before: number;
  readonly regimeSteps: number;
  readonly slopePerStep: number;
  /**
   * Random variation per time step, as standard deviations: of the count around the arrival rate (`noise`), and of the
   * rate itself (`walk`).
   */
  readonly noise: number;
  readonly walk: number;
  /** Set if single tasks arrive at random: the standard error of `level`. */
  readonly levelSd?: number;
}

export interface TwinReplicaGroup {
  readonly id: string;
  readonly members: readonly number[];
  readonly leader: number;
  readonly quorum: number;
  /** Durations of the group's past leader failovers. */
  readonly failoversMs: readonly number[];
}

/** A workload that the consumers of one or more queues call for every item. */
export interface TwinDownstreamService {
  readonly id: string;
  /** Indexes of the service's instances, and of the queues whose consumers call it. */
  readonly servers: readonly number[];
  readonly queues: readonly number[];
  /** Number of consumer items per time step that one instance of this service can handle. */
  readonly itemsPerServer: number;
}

export interface TwinQueueSlo {
  readonly slo: Slo;
  readonly queue: number;
  readonly of: 'age' | 'depth';
}

export interface TwinNode {
  readonly id: string;
  /** Free disk space; infinite if unknown. */
  readonly freeBytes: number;
  /** Bytes written to the disk in the recent history. */
  readonly grownBytes: number;
  readonly growthPerStep: number;
  readonly growthSdPerStep: number;
}

export interface FlowModel {
  readonly stepMs: number;
  readonly inventory: Inventory;
  readonly instances: readonly TwinInstance[];
  readonly queues: readonly TwinQueue[];
  readonly groups: readonly TwinReplicaGroup[];
  readonly services: readonly TwinDownstreamService[];
  readonly nodes: readonly TwinNode[];
  readonly slos: readonly TwinQueueSlo[];
  readonly autoscalers: readonly TwinAutoscaler[];
  readonly requests: readonly TwinRequestSlo[];
  readonly assumptions: readonly Statement[];
}
