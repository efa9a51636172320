import { addCosts, type Cost, timesCost } from './cost.ts';
import type { EntityRef } from './entity.ts';
import type { GroupControl } from './node-group.ts';
import { addServerless, type ServerlessStatus, type ServerlessTally } from './serverless.ts';
import type { Statement } from './statement.ts';

/** What turns a load into a number of members. */
export interface Sizing {
  /** Load that fills one member; null where it is not known. */
  readonly perMember: number | null;
  /** How full members are planned to be under the load that is covered. */
  readonly busyRatio: number;
  readonly partitions: number | null;
  /** Zones of which one may be lost; 1 where none may. */
  readonly zones: number;
  readonly floor: number;
  readonly ceiling: number;
}

/** What a workload's own history says of it. Null is unknown, and the evidence says why. */
export interface CapacityModel {
  readonly perMember: number | null;
  /** Under the highest load that it has served well. */
  readonly latencyMs: number | null;
  readonly startUpMs: number | null;
  /** More members than these do not help. */
  readonly usefulMax: number | null;
  readonly evidence: readonly Statement[];
}

/** What decides the count: the forecast, the load of this moment, or nothing, so that it does not go down. */
export type Basis = 'forecast' | 'reactive' | 'hold';

export interface Usage {
  readonly memberMs: number;
  /** Time in which more arrived than the members could serve. */
  readonly shortMs: number;
}

/** What happened in a stretch of time, beside what would have. Of a cluster the members are its nodes that are awake. */
export interface Tally {
  readonly fromMs: number;
  readonly forMs: number;
  readonly had: Usage;
  /** Had the plan been followed, by cover: `p95`. Of a cluster: had all nodes been `awake`. */
  readonly would: Readonly<Record<string, Usage>>;
  readonly membersMax: number;
  readonly sloLostMs: number;
  readonly memberHour: Cost;
  readonly serverless?: ServerlessTally;
}

/** How the capacity of one workload or job stands. */
export interface CapacityStatus {
  readonly acts: boolean;
  readonly cover: string;
  readonly basis: Basis;
  readonly why: Statement;
  readonly members: number;
  /** Beside an autoscaler: its floor. */
  readonly planned: number;
  readonly hasAutoscaler: boolean;
  readonly load: number | null;
  readonly unit: string;
  readonly model: CapacityModel;
  readonly sizing: Sizing;
  /** The highest load to be covered in each of the next 24 hours; empty without a forecast. */
  readonly hours: readonly number[];
  /** Of a serverless service, whose `planned` is its warm replicas. */
  readonly serverless?: ServerlessStatus;
}

/** How a node group stands. */
export interface NodeGroupStatus {
  readonly acts: boolean;
  readonly control: GroupControl['by'];
  /** Those that are paid for or ordered. */
  readonly nodes: number;
  readonly starting: number;
  readonly planned: number;
  readonly why: Statement;
  /** What keeps it below the count that it needs. */
  readonly heldBy: 'ceiling' | 'quota' | 'back-off' | null;
  readonly floor: number;
  readonly ceiling: number | null;
  readonly quotaLeft: number | null;
  /** From ordering a node until it is ready. */
  readonly startMs: number;
  readonly isStartMeasured: boolean;
  /** What the agent has created or reserved, and nothing uses. */
  readonly unused: readonly Statement[];
}

export interface CapacityRecord {
  readonly type: 'capacity';
  readonly atMs: number;
  readonly entity: EntityRef;
  /** Null for the nodes of a cluster, and for a node group. */
  readonly status: CapacityStatus | null;
  readonly nodeGroup?: NodeGroupStatus;
  /** Since the record before it. */
  readonly tally: Tally;
}

/** One is written at least this often while an entity is planned for. */
export const capacityToldEveryMs = 15 * 60_000;

export const coverName = (ratio: number): string => `p${Number((100 * ratio).toFixed(2))}`;

/** Two stretches as one, at their mean price. */
export function addTallies(a: Tally, b: Tally): Tally {
  const add = (one: Usage | undefined, other: Usage): Usage => ({
    memberMs: (one?.memberMs ?? 0) + other.memberMs,
    shortMs: (one?.shortMs ?? 0) + other.shortMs,
  });
  const forMs = a.forMs + b.forMs;
  const share = forMs === 0 ? 1 : b.forMs / forMs;
  // Before a cover was tried, it is taken to have done as what happened.
  const would = Object.entries(b.would).map(([cover, usage]) => [cover, add(a.would[cover] ?? a.had, usage)]);
  const serverless = addServerless(a.serverless, b.serverless);
  return {
    fromMs: a.fromMs,
    forMs,
    had: add(a.had, b.had),
    would: Object.fromEntries(would),
    membersMax: Math.max(a.membersMax, b.membersMax),
    sloLostMs: a.sloLostMs + b.sloLostMs,
    memberHour: addCosts(timesCost(a.memberHour, 1 - share), timesCost(b.memberHour, share)),
    ...(serverless && { serverless }),
  };
}
