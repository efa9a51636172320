import { sum } from '../../../model/statistics.ts';
import type { FlinkCluster, FlinkRunDetails } from '../api.ts';
import type { FlinkResource } from './resources.ts';

/** The parallelism of a job whose spec sets none. Only a session job falls back on Flink's configuration. */
export const defaultFlinkParallelismOf = (
  { kind, spec }: FlinkResource,
  inherited: ReadonlyMap<string, string>,
): number =>
  (kind === 'FlinkSessionJob' &&
    Number(spec.flinkConfiguration.get('parallelism.default') ?? inherited.get('parallelism.default'))) ||
  1;

/**
 * The highest parallelism at which the job starts again after the operator has stopped it. It goes to every vertex that
 * has the job's, and Flink cannot restore one above its maximum. TaskManagers are started as needed, except beyond a
 * limit on slots and in a standalone session cluster.
 */
export function flinkOperatorParallelismMaxOf(
  { vertices, parallelism }: FlinkRunDetails,
  { config, taskManagers }: Pick<FlinkCluster, 'config' | 'taskManagers'>,
  deployment: FlinkResource | undefined,
): number {
  const setting = (key: string) => Number(deployment?.spec.flinkConfiguration.get(key) ?? config.get(key));
  const slotsEach = setting('taskmanager.numberOfTaskSlots') || 1;
  const isFixed = deployment?.spec.mode === 'standalone' && !deployment.spec.job;
  const slotsMax = isFixed
    ? sum(taskManagers.map(({ slotsNumber }) => slotsNumber))
    : slotsEach * Math.floor((setting('slotmanager.number-of-slots.max') || Infinity) / slotsEach);
  const used = Math.max(parallelism, sum(taskManagers.map(({ slotsNumber, freeSlots }) => slotsNumber - freeSlots)));
  return Math.min(
    parallelism + Math.max(0, slotsMax - used),
    ...vertices.filter((one) => one.parallelism === parallelism).map((one) => one.maxParallelism),
  );
}
