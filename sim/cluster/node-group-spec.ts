import type { NodeGroupMember } from '../../model/capacity/node-group.ts';

/** A cloud's group of nodes. Times are ms since the start of the run. */
export interface NodeGroupSpec {
  readonly id: string;
  /** The initial nodes; new nodes copy the first. */
  readonly nodes: readonly string[];
  readonly zones: readonly string[];
  /**
   * Who sets the node count. With `agent`, the agent does. Otherwise a simulated autoscaler does, and the agent sets
   * only its minimum (`floor`) or the number of spare nodes (`headroom`).
   */
  readonly control: 'agent' | 'floor' | 'headroom';
  readonly min: number;
  /** Maximum number of machines, including failed and powered-off ones; null if there is no quota. */
  readonly quota: number | null;
  readonly pricePerHour: number | null;
  /** Shortest and longest time until a new node is ready. */
  readonly startMs: readonly [number, number];
  readonly rebalances: boolean;
  readonly soldOut: readonly { readonly zone: string; readonly fromMs: number; readonly untilMs: number }[];
  /** Which launches produce a machine that never joins the cluster. For example, `[2]` means the second launch. */
  readonly neverJoins: readonly number[];
  readonly interruptions: readonly { readonly node: string; readonly atMs: number }[];
}

/** A simulated cloud machine. Once it joins the cluster, its node has the same id. */
export interface SimMachine {
  readonly id: string;
  readonly zone: string | null;
  readonly createdAtMs: number;
  state: NodeGroupMember['state'];
  interruptionAtMs?: number;
  emptySinceMs?: number | undefined;
}

export interface SimNodeGroup {
  readonly spec: NodeGroupSpec;
  readonly beganAtMs: number;
  readonly machines: Map<string, SimMachine>;
  desired: number;
  min: number;
  reserved: number;
  launches: number;
  isRebalancing: boolean;
}
