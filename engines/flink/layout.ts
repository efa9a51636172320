import type { Job } from '../../model/cluster/job.ts';
import type { StreamLayout } from '../../model/cluster/layout.ts';
import { type FlinkCluster, type FlinkRunDetails, repeatedCheckpointFailureMessage } from './api.ts';
import type { FlinkRunSummary } from './runs.ts';

/**
 * Timings for the twin, measured on Flink 2.3:
 * - `startMs`: until a new TaskManager registers
 * - `givesUpAfterMs`: until Flink drops a dead TaskManager
 * - `deployMs`: until a job that has its task slots is running
 */
const timing = { startMs: [4_000, 9_000], givesUpAfterMs: 16_000, deployMs: 10_000 } as const;
/**
 * Lower bound for the estimated checkpoint interval. The agent estimates the interval from the age of the last
 * checkpoint.
 */
const checkpointEveryMsMin = 10_000;
export const defaultWatermarkLagLimitMs = 30_000;

/** Checkpoint ages, parallelism and lag of a job. */
export type FlinkJobProgress = ReturnType<typeof checkpointTimingOf> &
  Pick<StreamLayout, 'parallelism' | 'parallelismMin' | 'busyRatio' | 'behindMs' | 'lateAfterMs'> & {
    readonly isLooping: boolean;
  };

/**
 * Returns the age of the last checkpoint and savepoint, and the estimated checkpoint interval. If there is no
 * checkpoint or savepoint, its age is the age of the run.
 */
export function checkpointTimingOf(listed: FlinkRunSummary, run: FlinkRunDetails) {
  const { completed, savepoint } = run.latest;
  const ageMs = (one: typeof completed) => Math.max(0, run.now - (one?.trigger_timestamp ?? listed['start-time']));
  const succeed = completed != null && repeatedCheckpointFailureMessage(run) === null;
  return {
    sinceCheckpointMs: ageMs(completed),
    sinceSavepointMs: ageMs(savepoint),
    checkpointEveryMs: succeed ? Math.max(checkpointEveryMsMin, ageMs(completed)) : null,
  };
}

interface Processes {
  readonly taskManagers: FlinkCluster['taskManagers'];
  /** Hosts of all TaskManagers, including those that Flink no longer lists. */
  readonly hosts: readonly string[];
  /** Id of the JobManager if it has no standby, otherwise null. */
  readonly soleJobManagerId: string | null;
}

/**
 * Describes which processes a Flink job runs on. The job is assumed to run on every TaskManager with slots in use,
 * because the agent does not query slot assignments.
 */
export function flinkJobLayoutOf(
  { id, state }: Job,
  { isLooping, ...progress }: FlinkJobProgress,
  { taskManagers, hosts, soleJobManagerId }: Processes,
): StreamLayout {
  const listed = hosts.map((host) => taskManagers.find((one) => one.host === host));
  const slots = listed.map((one) => (one ?? taskManagers[0])?.slotsNumber ?? progress.parallelism);
  const busy = listed.flatMap((one, i) => (one !== undefined && one.freeSlots < one.slotsNumber ? i : []));
  return {
    kind: 'stream',
    of: { kind: 'job', id },
    state: state === 'failed' ? state : isLooping ? 'looping' : 'running',
    ...(soleJobManagerId === null
      ? { members: hosts, slots, coordinator: null }
      : { members: [...hosts, soleJobManagerId], slots: [...slots, 0], coordinator: hosts.length }),
    runsOn: state === 'running' ? busy : [],
    ...progress,
    ...timing,
  };
}
