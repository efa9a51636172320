import {
  type CapacityRecord,
  type CapacityStatus,
  type CapacityTally,
  type CapacityUsage,
  capacityRecordIntervalMs,
  mergeCapacityTallies,
  type NodeGroupStatus,
  percentileName,
} from '../../model/capacity/capacity.ts';
import type { Cost } from '../../model/capacity/cost.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Statement } from '../../model/statement.ts';
import type { CapacityContext } from './capacity-context.ts';
import { replicasAtSaturation } from './replica-count.ts';
import { ReplicaScaler, type ReplicaTarget, type ScalingInput } from './scaler.ts';
import { SimulatedReplicas } from './simulated-replicas.ts';

/** A replica count, and whether it is too low for the load. */
export interface ReplicaCountWithShortage {
  readonly members: number;
  readonly isShort: boolean;
}

export const isUnderProvisioned = (serving: number, { load, sizing }: ScalingInput): boolean =>
  serving < replicasAtSaturation(load ?? 0, sizing);

/** Quantiles simulated besides the policy's own, so that reports can show the trade-off between cost and risk. */
const comparedQuantiles = [0.5, 0.8, 0.99];

/** Runs one simulated scaler per forecast quantile, to show how many replicas each quantile would have used. */
export class ScalerSimulations {
  readonly #byCover = new Map<number, { readonly scaler: ReplicaScaler; readonly supposed: SimulatedReplicas }>();

  /**
   * Advances the simulations, and returns each one's replica count, keyed by percentile name.
   * @param members initial replica count of a new simulation
   */
  run(own: number, members: number, situation: ScalingInput): Record<string, ReplicaTarget & ReplicaCountWithShortage> {
    const results = [...new Set([own, ...comparedQuantiles])].map((cover) => {
      const trial = this.#byCover.get(cover) ?? {
        scaler: new ReplicaScaler(),
        supposed: new SimulatedReplicas(members),
      };
      this.#byCover.set(cover, trial);
      const { scaler, supposed } = trial;
      const wasShort = isUnderProvisioned(supposed.serving(situation.nowMs), situation);
      const count = scaler.decide(supposed.count, cover, { ...situation, hasAutoscaler: false });
      supposed.scale(count.members, situation.nowMs + situation.startUpMs);
      return [percentileName(cover), { ...count, isShort: wasShort }];
    });
    return Object.fromEntries(results);
  }
}

interface LedgerEntry extends Pick<CapacityTally, 'serverless' | 'bought'> {
  readonly entity: EntityRef;
  readonly status: CapacityStatus | null;
  readonly nodeGroup?: NodeGroupStatus;
  readonly had: ReplicaCountWithShortage;
  readonly would: Readonly<Record<string, ReplicaCountWithShortage>>;
  readonly missesSlo: boolean;
  readonly memberHour: Cost;
}

/**
 * Adds up replica time and time short of capacity. Emits a journal record when the scaling status changes or the
 * reporting interval ends.
 */
export class CapacityUsageRecorder {
  #updatedAtMs: number | null = null;
  #open: CapacityTally | null = null;
  #reportedSummary: string | null = null;

  record({ nowMs, policy }: CapacityContext, entry: LedgerEntry): CapacityRecord[] {
    const { entity, status, nodeGroup, had, would, missesSlo, ...more } = entry;
    // Gaps in which no planning cycle ran are not counted.
    const forMs = Math.max(0, Math.min(2 * policy.period, nowMs - (this.#updatedAtMs ?? nowMs)));
    this.#updatedAtMs = nowMs;
    const usage = (one: ReplicaCountWithShortage): CapacityUsage => ({
      memberMs: one.members * forMs,
      shortMs: one.isShort ? forMs : 0,
    });
    const increment: CapacityTally = {
      fromMs: nowMs - forMs,
      forMs,
      had: usage(had),
      would: Object.fromEntries(Object.entries(would).map(([cover, one]) => [cover, usage(one)])),
      membersMax: had.members,
      sloLostMs: missesSlo ? forMs : 0,
      ...more,
    };
    const tally = this.#open === null ? increment : mergeCapacityTallies(this.#open, increment);
    const summary = JSON.stringify([
      had.members,
      status && [status.acts, status.planned, status.hasAutoscaler, codesOf(status.why)],
      nodeGroup && [nodeGroup.acts, nodeGroup.planned, nodeGroup.starting, nodeGroup.heldBy, nodeGroup.unused],
      nodeGroup && [
        nodeGroup.headroom,
        nodeGroup.bought?.machines,
        nodeGroup.bought?.cpuCores,
        nodeGroup.bought?.released,
      ],
    ]);
    const isDue = summary !== this.#reportedSummary || tally.forMs >= capacityRecordIntervalMs;
    this.#reportedSummary = summary;
    this.#open = isDue ? null : tally;
    return isDue ? [{ type: 'capacity', atMs: nowMs, entity, status, ...(nodeGroup && { nodeGroup }), tally }] : [];
  }
}

/** Serializes a reason without its values, so that two reasons that differ only in their numbers compare equal. */
const codesOf = (why: Statement): string => JSON.stringify(why, ['code', 'values', 'why', 'all']);
