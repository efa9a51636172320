import type { Job } from '../../model/inventory.ts';
import type { StreamLayout } from '../../model/layout.ts';
import { type Cluster, checkpointFailure, type Run } from './api.ts';
import type { Listed } from './runs.ts';

/** As measured on 2.3: a TaskManager registers, a dead one is still counted, a job that has its slots runs. */
const timing = { startMs: [4_000, 9_000], givesUpAfterMs: 16_000, deployMs: 10_000 } as const;
/** The interval is not asked for: it is at least the age of the last checkpoint, and seldom less than this. */
const checkpointEveryMsMin = 10_000;
export const usuallyLateAfterMs = 30_000;

/** How far a job has come. */
export type Progress = ReturnType<typeof checkpointsOf> &
  Pick<StreamLayout, 'parallelism' | 'parallelismMin' | 'busyRatio' | 'behindMs' | 'lateAfterMs'> & {
    readonly isLooping: boolean;
  };

/** Without one of its own, a run goes back to where it began. */
export function checkpointsOf(listed: Listed, run: Run) {
  const { completed, savepoint } = run.latest;
  const ageMs = (one: typeof completed) => Math.max(0, run.now - (one?.trigger_timestamp ?? listed['start-time']));
  const succeed = completed != null && checkpointFailure(run) === null;
  return {
    sinceCheckpointMs: ageMs(completed),
    sinceSavepointMs: ageMs(savepoint),
    checkpointEveryMs: succeed ? Math.max(checkpointEveryMsMin, ageMs(completed)) : null,
  };
}

interface Processes {
  readonly taskManagers: Cluster['taskManagers'];
  /** Of those too that Flink no longer lists. */
  readonly hosts: readonly string[];
  /** The JobManager, where it has no standby. */
  readonly alone: string | null;
}

/** Which job has which slot is not asked: each is taken to run on every TaskManager that is at work. */
export function layoutOf(
  { id, state }: Job,
  { isLooping, ...progress }: Progress,
  { taskManagers, hosts, alone }: Processes,
): StreamLayout {
  const listed = hosts.map((host) => taskManagers.find((one) => one.host === host));
  const slots = listed.map((one) => (one ?? taskManagers[0])?.slotsNumber ?? progress.parallelism);
  const atWork = listed.flatMap((one, i) => (one !== undefined && one.freeSlots < one.slotsNumber ? i : []));
  return {
    kind: 'stream',
    of: { kind: 'job', id },
    state: state === 'failed' ? state : isLooping ? 'looping' : 'running',
    ...(alone === null
      ? { members: hosts, slots, coordinator: null }
      : { members: [...hosts, alone], slots: [...slots, 0], coordinator: hosts.length }),
    runsOn: state === 'running' ? atWork : [],
    ...progress,
    ...timing,
  };
}
