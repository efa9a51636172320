import { z } from 'zod';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { emptyLoadHistory } from './load-forecast.ts';
import type { WorkloadLoadMetric } from './load-reading.ts';

const amount = z.number().min(0);
const loads = z.array(amount.nullable());
const bounds = z.object({ floor: amount, ceiling: amount });

/**
 * A throughput sample, taken while the replica count was stable. `how` is `full` if there was a backlog, `late` if only
 * an SLO was missed, and otherwise `well`.
 */
const sample = z.object({
  atMs: amount,
  how: z.enum(['well', 'late', 'full']),
  members: amount,
  doneEach: amount,
  cpuRatio: z.number().nullable(),
  latencyMs: z.number().nullable(),
});

const schema = z.object({
  gauge: z.custom<WorkloadLoadMetric>((text) => typeof text === 'string'),
  history: z.object({ firstSlot: z.int(), loads, usual: loads }),
  looks: z.array(sample),
  startsMs: z.array(amount),
  /** Resource limits of one replica, stored so that they are known at zero replicas too. */
  size: z.object({ cpuCores: amount.nullable(), memoryBytes: amount.nullable() }),
  /** For each day, the highest CPU and memory usage of any replica. `day` counts days since the Unix epoch. */
  peaks: z.array(z.object({ day: z.int(), cpuCores: amount, memoryBytes: amount, container: z.string().optional() })),
  /** The autoscaler's bounds as last observed (`seen`), and as last set by anyone but the agent (`owners`). */
  autoscaler: z.object({ seen: bounds, owners: bounds, seenAtMs: amount }).nullable(),
});

/** Learned state of one workload, persisted across restarts. */
export type StoredWorkloadState = z.output<typeof schema>;
export type ThroughputSample = z.output<typeof sample>;

export const workloadStateKey = (entity: EntityRef): string => `capacity ${entityKey(entity)}`;

export function emptyWorkloadState(gauge: WorkloadLoadMetric): StoredWorkloadState {
  return {
    gauge,
    history: emptyLoadHistory(),
    looks: [],
    startsMs: [],
    size: { cpuCores: null, memoryBytes: null },
    peaks: [],
    autoscaler: null,
  };
}

/** Returns null for corrupt state or another version's format; the state is then learned again. */
export function parseWorkloadState(text: string | undefined): StoredWorkloadState | null {
  return schema.safeParse(tryParseJson(text)).data ?? null;
}
