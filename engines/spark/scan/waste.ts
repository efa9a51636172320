import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { sparkErrorExcerpt } from '../diagnose.ts';
import { parseSparkMemoryMiB } from '../run.ts';
import type { SparkProfile } from './profile.ts';

export type SparkWaste = Pick<Condition, 'type' | 'summary' | 'field' | 'fix'>;

/** Sizing a shorter application saves nothing. */
export const sizedFromMs = 20_000;
const limits = {
  idleCoreMs: 60_000,
  busyRatio: 0.4,
  heapMiB: 2_048,
  heapRatio: 0.35,
  gcMs: 3_000,
  gcRatio: 0.15,
  files: 100,
  fileBytes: 4 * 2 ** 20,
};
const seconds = (ms: number) => Math.round(ms / 1_000);
const percent = (ratio: number) => Math.round(100 * ratio);

function heapSetting({ conf, isLocal }: SparkProfile) {
  const path = isLocal ? 'spark.driver.memory' : 'spark.executor.memory';
  return { path, value: conf[path] ?? '1g (default)' };
}

export function idleCoresWaste({
  allocatedCoreMs,
  durationMs,
  totals,
  conf,
  isLocal,
  appId,
}: SparkProfile): SparkWaste | null {
  const busyMs = totals.busyMs * (Number(conf['spark.task.cpus']) || 1);
  if (
    durationMs < sizedFromMs ||
    allocatedCoreMs - busyMs < limits.idleCoreMs ||
    busyMs >= limits.busyRatio * allocatedCoreMs
  )
    return null;
  const fixed = isLocal ? 'spark.master' : appId.startsWith('app-') ? 'spark.cores.max' : 'spark.executor.instances';
  const path =
    conf['spark.dynamicAllocation.enabled'] === 'true' && !isLocal ? 'spark.dynamicAllocation.minExecutors' : fixed;
  const advice =
    path === fixed
      ? phrase(
          'Ask for fewer cores with {0}, or set spark.dynamicAllocation.enabled on a cluster; or split the work into more partitions',
        )
      : phrase('Lower {0}, .executorIdleTimeout or .executorAllocationRatio; or split the work into more partitions');
  return {
    type: 'spark-idle-cores',
    summary: templated(
      phrase('Its cores were idle {0} % of the time: over {1} s it held {2} and used {3} on average'),
      percent(1 - busyMs / allocatedCoreMs),
      seconds(durationMs),
      (allocatedCoreMs / durationMs).toFixed(1),
      (busyMs / durationMs).toFixed(1),
    ),
    ...(conf[path] && { field: { path, value: conf[path] } }),
    fix: { text: templated(advice, path) },
  };
}

export function unusedMemoryWaste(profile: SparkProfile): SparkWaste | null {
  const field = heapSetting(profile);
  const [heapMiB = 0, peakMiB] = [parseSparkMemoryMiB(field.value), Math.ceil(profile.peakHeapBytes / 2 ** 20)];
  if (
    profile.durationMs < sizedFromMs ||
    peakMiB === 0 ||
    heapMiB < limits.heapMiB ||
    peakMiB >= limits.heapRatio * heapMiB
  )
    return null;
  // The peak is sampled, so leave twice as much.
  const enoughGiB = Math.ceil((2 * peakMiB) / 1_024);
  if (enoughGiB * 1_024 >= heapMiB) return null;
  return {
    type: 'spark-unused-memory',
    summary: templated(phrase('No executor used more than {0} MiB of its {1} MiB of heap memory'), peakMiB, heapMiB),
    field,
    fix: {
      text: templated(
        phrase(
          'If this input is typical, lower {0} to {1}g. Set its memoryOverhead to the present value, since the default shrinks with it',
        ),
        field.path,
        enoughGiB,
      ),
    },
  };
}

export function garbageCollectionWaste(profile: SparkProfile): SparkWaste | null {
  const { gcMs, runMs } = profile.totals;
  // One pause counts for every task that it stops, so it must be long for the application too.
  const ratio = Math.min(1, gcMs / Math.max(1, runMs));
  if (ratio < limits.gcRatio || Math.min(gcMs, ratio * profile.durationMs) < limits.gcMs) return null;
  const field = heapSetting(profile);
  return {
    type: 'spark-gc-pressure',
    summary: templated(
      phrase('Tasks spent {0} % of their time in garbage collection (GC): {1} s of {2} s'),
      percent(ratio),
      seconds(gcMs),
      seconds(runMs),
    ),
    field,
    fix: { text: templated(phrase('Raise {0}, lower spark.executor.cores, or cache less'), field.path) },
  };
}

const smallFileTexts = {
  read: [
    phrase('{0} read {1} small files of {2} KiB on average'),
    phrase(
      'Compact the input. Until then, lower spark.sql.files.openCostInBytes or raise spark.sql.files.maxPartitionBytes; coalesce an RDD',
    ),
  ],
  written: [
    phrase('{0} wrote {1} small files of {2} KiB on average'),
    phrase(
      'Coalesce, or repartition by the partition columns, before writing; lower spark.sql.shuffle.partitions, and check spark.sql.files.maxRecordsPerFile',
    ),
  ],
} as const;

/** The worst read and the worst write. */
export function smallFileWastes({ fileCounts }: SparkProfile): SparkWaste[] {
  const small = fileCounts
    .filter(({ files, bytes }) => bytes !== undefined && files >= limits.files && bytes / files < limits.fileBytes)
    .sort((a, b) => b.files - a.files);
  return [...Map.groupBy(small, ({ direction }) => direction).values()].map((all) => {
    const { direction, where, files, bytes } = all[0]!;
    const [summary, advice] = smallFileTexts[direction];
    return {
      type: `spark-small-files-${direction}`,
      summary: templated(summary, sparkErrorExcerpt(where), files, Math.ceil(bytes! / files / 1_024)),
      fix: { text: templated(advice) },
    };
  });
}
