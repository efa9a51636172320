import type { Job } from '../../model/cluster/job.ts';
import type { BatchLayout } from '../../model/cluster/layout.ts';
import type { SparkExecutor, SparkJobProgress } from './api.ts';

/**
 * Spark timings that the twin assumes, measured on Spark 4.3. A worker starts in 20 s and gets an executor 15 s later.
 * A killed worker is noticed at once.
 */
const timing = { startMs: [20_000, 35_000], givesUpAfterMs: 1_000, deployMs: 15_000 } as const;
/**
 * An executor's speed is measured only after this many tasks. Its first task takes ten times as long, which would make
 * it look like a straggler.
 */
const warmAfterTasks = 20;

interface DriverReport {
  readonly hosts: readonly string[];
  readonly driverHost: string | undefined;
  readonly executors: readonly SparkExecutor[];
  readonly work: SparkJobProgress | undefined;
}

/**
 * Describes the stages, tasks and executors of the application's latest Spark job, for the twin. Empty until a task has
 * finished.
 */
export function sparkJobLayoutsForTwin(
  { id, state }: Job,
  { hosts, driverHost = '', executors, work }: DriverReport,
): BatchLayout[] {
  const all = executors.filter((one) => one.id !== 'driver');
  const taskMs = taskMsOf(all);
  if (work === undefined || !(taskMs > 0) || (state !== 'running' && state !== 'failed')) return [];
  const living = hosts.map((host) => all.filter((one) => one.host === host && one.isActive));
  // Stages are assumed to be of equal size, to avoid one API call per stage.
  const length = Math.max(1, work.stageIds.length - work.numSkippedStages);
  return [
    {
      kind: 'batch',
      of: { kind: 'job', id },
      state,
      members: hosts,
      coordinator: state === 'running' && hosts.includes(driverHost) ? hosts.indexOf(driverHost) : null,
      slots: living.map(
        (own, i) => sumOverExecutors(own, 'maxTasks') || (all.find(({ host }) => host === hosts[i])?.maxTasks ?? 0),
      ),
      speeds: living.map((own) =>
        sumOverExecutors(own, 'completedTasks') < warmAfterTasks ? 1 : taskMs / (taskMsOf(own) || taskMs),
      ),
      shuffle: living.map((own) => sumOverExecutors(own, 'totalShuffleWrite')),
      stages: Array.from({ length }, () => Math.ceil((work.numTasks - work.numSkippedTasks) / length)),
      tasksDone: work.numCompletedIndices,
      taskMs,
      dueInMs: 0,
      ...timing,
    },
  ];
}

type Count = 'completedTasks' | 'failedTasks' | 'maxTasks' | 'totalDuration' | 'totalShuffleWrite';
export const sumOverExecutors = (executors: readonly SparkExecutor[], of: Count): number =>
  executors.reduce((total, one) => total + one[of], 0);

function taskMsOf(executors: readonly SparkExecutor[]): number {
  const tasks = sumOverExecutors(executors, 'completedTasks');
  return tasks === 0 ? 0 : sumOverExecutors(executors, 'totalDuration') / tasks;
}
