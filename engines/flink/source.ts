import type { EngineQuerySubject } from '../../agent/integration.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Translate } from '../../model/messages/language.ts';
import type { PolledEngine, PollResult } from '../shared/polled-engine.ts';
import type { FlinkCluster } from './api.ts';
import type { ObservedFlinkJob } from './observed-job.ts';

export interface ObservedFlinkCluster {
  readonly cluster: FlinkCluster;
  readonly seen: readonly ObservedFlinkJob[];
}

/**
 * Finds and polls Flink clusters. There is one implementation for each of the settings `urls`, `kubernetes` and `yarn`.
 */
export interface FlinkClusterSource {
  readonly setting: string;
  /** Number of API calls for one full read. */
  readonly cost: number;
  /** The clusters that answered the last poll. */
  readonly observed: readonly ObservedFlinkCluster[];
  readonly remembered?: InventoryPart | null;
  /** @throws Error if it cannot list its clusters */
  poll(pace: FlinkPollPacing, signal: AbortSignal): Promise<PollResult>;
  /** Action handlers for a job that the last poll reported. */
  actionsFor(jobId: string): PolledEngine['actions'];
  describe(subject: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]>;
}

/**
 * Limits how often Flink is queried, to stay within the API call rate. Data that is younger than `everyMs` is reused.
 */
export interface FlinkPollPacing {
  readonly nowMs: number;
  readonly everyMs: number;
  readonly isForEffect: boolean;
}

/**
 * Target rate of Flink API calls. It is 40 % of the default `ownLimits.callsPerMinute`, which all integrations share.
 */
const callsPerMinute = 2_400;
const pollEveryMs = 3_000;

export function flinkPollPacingFor(cost: number, nowMs: number, isForEffect: boolean): FlinkPollPacing {
  const everyMs = (cost * 60_000) / callsPerMinute;
  return { nowMs, isForEffect, everyMs: isForEffect || everyMs <= pollEveryMs ? 0 : everyMs };
}

export const isFlinkReadDue = (readAtMs: number, { nowMs, everyMs }: FlinkPollPacing): boolean =>
  Math.abs(nowMs - readAtMs) >= everyMs;

/** A job whose cluster is unreachable: no action is allowed, and its state is unknown unless it had already ended. */
export function asJobOfUnreachableCluster({ id, workloadId, attempts, state }: Job): Job {
  const isKnown = state !== 'running' && state !== 'pending';
  return { id, workloadId, attempts, state: isKnown ? state : 'unknown', repeatable: false, restorable: false };
}
