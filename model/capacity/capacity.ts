import type { Headroom, Resources } from '../cluster/resources.ts';
import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';
import { addBoughtTallies, type BoughtNodes, type BoughtNodesTally } from './bought-nodes.ts';
import { addCosts, type Cost, scaleCost } from './cost.ts';
import type { NodeGroupControl } from './node-group.ts';
import { addServerlessTallies, type ServerlessStatus, type ServerlessTally } from './serverless.ts';

/** The parameters that convert a load into an instance count. */
export interface CapacitySizing {
  /** The load that saturates one instance; null if unknown. */
  readonly perMember: number | null;
  /** Target utilization of the instances at the planned load. */
  readonly busyRatio: number;
  readonly partitions: number | null;
  /**
   * Number of zones to spread over, so that the workload survives the loss of one. 1 if no zone loss is planned for.
   */
  readonly zones: number;
  readonly floor: number;
  readonly ceiling: number;
}

/** A workload's capacity characteristics, learned from its history. Null means unknown, and `evidence` says why. */
export interface CapacityModel {
  readonly perMember: number | null;
  /** Latency at the highest load that the workload has served well. */
  readonly latencyMs: number | null;
  readonly startUpMs: number | null;
  /** Instance count above which scaling out does not help. */
  readonly usefulMax: number | null;
  readonly evidence: readonly Statement[];
}

/**
 * What the planned instance count is based on. `forecast`: the load forecast. `reactive`: the current load. `hold`:
 * neither is usable, so the count is not lowered.
 */
export type SizingBasis = 'forecast' | 'reactive' | 'hold';

export interface CapacityUsage {
  readonly memberMs: number;
  /** Time during which the load exceeded capacity. */
  readonly shortMs: number;
}

/**
 * Compares the capacity actually used in a time range with what the agent's capacity planning would have used. For a
 * whole cluster, capacity means the nodes that are powered on.
 */
export interface CapacityTally {
  readonly fromMs: number;
  readonly forMs: number;
  readonly had: CapacityUsage;
  /**
   * The usage that capacity planning would have produced, for each forecast percentile that it could size for, such as
   * `p95`. For a whole cluster, the key `awake` gives usage with all nodes powered on.
   */
  readonly would: Readonly<Record<string, CapacityUsage>>;
  readonly membersMax: number;
  readonly sloLostMs: number;
  readonly memberHour: Cost;
  readonly serverless?: ServerlessTally;
  readonly bought?: BoughtNodesTally;
}

/** The capacity status of one workload or job. */
export interface CapacityStatus {
  readonly acts: boolean;
  readonly cover: string;
  readonly basis: SizingBasis;
  readonly why: Statement;
  readonly members: number;
  /** The planned instance count. If the workload has an autoscaler, this is the planned autoscaler minimum. */
  readonly planned: number;
  readonly hasAutoscaler: boolean;
  readonly load: number | null;
  readonly unit: string;
  readonly model: CapacityModel;
  readonly sizing: CapacitySizing;
  /** The highest load to be covered in each of the next 24 hours; empty without a forecast. */
  readonly hours: readonly number[];
  /** Set for a serverless service, whose `planned` is its number of warm replicas. */
  readonly serverless?: ServerlessStatus;
}

export interface NodeGroupStatus {
  readonly acts: boolean;
  readonly control: NodeGroupControl['by'];
  /** Number of nodes that are billed or on order. */
  readonly nodes: number;
  readonly starting: number;
  readonly planned: number;
  readonly why: Statement;
  /** What keeps the group below the node count that it needs. */
  readonly heldBy: 'ceiling' | 'quota' | 'back-off' | null;
  readonly floor: number;
  readonly ceiling: number | null;
  readonly quotaLeft: number | null;
  /** Time from ordering a node until it is ready. */
  readonly startMs: number;
  readonly isStartMeasured: boolean;
  /** Nodes that the agent has created or reserved and that nothing uses. */
  readonly unused: readonly Statement[];
  /** Hourly cost of `nodes`. Earlier releases did not record it. */
  readonly costPerHour?: Cost;
  /** The machines differ in size, and there is only a price per node. */
  readonly isCostEstimated?: true;
  readonly headroom?: Headroom & { readonly ready: Resources };
  readonly bought?: BoughtNodes;
  /** When the machines of a reservation took all groups over the spending ceiling, and to what hourly cost. */
  readonly overspent?: { readonly atMs: number; readonly perHour: number };
}

export interface CapacityRecord {
  readonly type: 'capacity';
  readonly atMs: number;
  readonly entity: EntityRef;
  /** The workload's or job's capacity status. Null in records about a cluster's nodes or a node group. */
  readonly status: CapacityStatus | null;
  readonly nodeGroup?: NodeGroupStatus;
  /** Usage since the previous record. */
  readonly tally: CapacityTally;
}

/** Maximum interval between capacity records of an entity under capacity planning. */
export const capacityRecordIntervalMs = 15 * 60_000;

export const percentileName = (ratio: number): string => `p${Number((100 * ratio).toFixed(2))}`;

/** Merges the tallies of two time ranges, at their time-weighted mean price. */
export function mergeCapacityTallies(a: CapacityTally, b: CapacityTally): CapacityTally {
  const add = (one: CapacityUsage | undefined, other: CapacityUsage): CapacityUsage => ({
    memberMs: (one?.memberMs ?? 0) + other.memberMs,
    shortMs: (one?.shortMs ?? 0) + other.shortMs,
  });
  const forMs = a.forMs + b.forMs;
  const share = forMs === 0 ? 1 : b.forMs / forMs;
  // If `a` has no entry for a percentile, use its actual usage instead.
  const would = Object.entries(b.would).map(([cover, usage]) => [cover, add(a.would[cover] ?? a.had, usage)]);
  const serverless = addServerlessTallies(a.serverless, b.serverless);
  const bought = addBoughtTallies(a.bought, b.bought);
  return {
    fromMs: a.fromMs,
    forMs,
    had: add(a.had, b.had),
    would: Object.fromEntries(would),
    membersMax: Math.max(a.membersMax, b.membersMax),
    sloLostMs: a.sloLostMs + b.sloLostMs,
    memberHour: addCosts(scaleCost(a.memberHour, 1 - share), scaleCost(b.memberHour, share)),
    ...(serverless && { serverless }),
    ...(bought && { bought }),
  };
}
