/** Why the minimum of a serverless workload cannot be raised. */
export const warmUpBlockReasons = [
  'paused',
  'idle-count',
  'managed',
  'unreadable',
  'not-ready',
  'invalid',
  'outdated',
] as const;
export type WarmUpBlock = (typeof warmUpBlockReasons)[number];

/**
 * Describes a workload that a serverless platform scales, down to zero when idle. The agent only changes its minimum
 * replica count.
 */
export interface Serverless {
  /** The platform's name, for messages. */
  readonly platform: string;
  /**
   * The service's id, which stays the same across revisions. Traffic history is stored under it. Workloads with the
   * same id split the service's traffic.
   */
  readonly serviceId: string;
  /** The workload's share of the service's traffic, from 0 to 1. */
  readonly trafficShare: number;
  /** The minimum replica count that the platform keeps without a warm-up. */
  readonly ownerMin: number;
  /** The highest minimum that the platform accepts; null if there is no limit. */
  readonly max: number | null;
  /** How long after the last request the platform removes the last replica. */
  readonly idleAfterMs: number;
  /** The minimum replica count that the agent has set; 0 if it has set none. */
  readonly warm: number;
  /** The minimum was changed after the agent set it, and the new value takes precedence. */
  readonly isOverridden?: true;
  /** Whether the platform sees demand now; absent if it does not report that. */
  readonly isActive?: boolean;
  readonly blocked?: WarmUpBlock;
}

/** The benefit and cost of keeping replicas warm over a time range. */
export interface WarmUpCounts {
  /**
   * The number of cold starts avoided: traffic arrived and found a replica that was ready only because of a warm-up.
   */
  readonly avoided: number;
  /** Total time for which replicas were kept running while the platform would have scaled to zero, in ms. */
  readonly idleMs: number;
  readonly warmUps: number;
  /** Warm-ups that ended without any traffic. */
  readonly unused: number;
}

export interface ServerlessTally {
  /** How often traffic arrived while no replica was ready. */
  readonly coldStarts: number;
  readonly had: WarmUpCounts;
  /** What the counts would have been if the recommended warm-ups had run. Only filled in `recommend` mode. */
  readonly would: WarmUpCounts;
}

export const zeroWarmUpCounts: WarmUpCounts = { avoided: 0, idleMs: 0, warmUps: 0, unused: 0 };

const addCounts = (a: WarmUpCounts, b: WarmUpCounts): WarmUpCounts => ({
  avoided: a.avoided + b.avoided,
  idleMs: a.idleMs + b.idleMs,
  warmUps: a.warmUps + b.warmUps,
  unused: a.unused + b.unused,
});

export function addServerlessTallies(a: ServerlessTally | undefined, b: ServerlessTally | undefined) {
  if (a === undefined || b === undefined) return a ?? b;
  return { coldStarts: a.coldStarts + b.coldStarts, had: addCounts(a.had, b.had), would: addCounts(a.would, b.would) };
}

export interface ServerlessStatus {
  readonly platform: string;
  /** The service's revisions that receive traffic or are still warm. */
  readonly workloadIds: readonly string[];
  /** The planned warm-up windows in the next 24 hours, predicted from the service's history. */
  readonly windows: readonly { readonly fromMs: number; readonly toMs: number }[];
}

/** Whether only serverless workloads may want replicas, so that an inventory without any instance is no sign of a fault. */
export const mayAllBeScaledToZero = (
  workloads: readonly { readonly desired: number; readonly serverless?: Serverless }[],
): boolean =>
  workloads.some(({ serverless }) => serverless) &&
  workloads.every(({ desired, serverless }) => serverless || desired === 0);
