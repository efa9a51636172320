import type { JobThroughput } from '../../../model/capacity/throughput.ts';
import { sum } from '../../../model/statistics.ts';
import { growthOf, type JobSample, metricsOf, pendingRecords, recordsInOf, totalOf } from './sample.ts';

/** A job whose busiest vertex is less busy than this keeps up. */
const busyRatioMax = 0.8;

/** Null until there are two samples. */
export function jobThroughputOf(samples: readonly JobSample[], busiestRatio: number | null): JobThroughput | null {
  if (samples.length < 2) return null;
  // Only the last interval counts, because the one before it may be from before the fault.
  const [from, to] = samples.slice(-2) as [JobSample, JobSample];
  const steps = to.vertices
    .map((vertex, i) => {
      const { id, name, parallelism, clockMs } = vertex;
      const overMs = clockMs - from.vertices[i]!.clockMs;
      const busyRatio = growthOf(from, to, /^accumulateBusyTimeMs$/, id) / parallelism / overMs || 0;
      return { id, name, perS: (1000 * growthOf(from, to, recordsInOf(vertex), id)) / overMs, busyRatio };
    })
    .sort((a, b) => b.busyRatio - a.busyRatio);
  return {
    steps: steps.map(({ id, name, perS }) => ({ id, name, perS })),
    keepsUp: Math.max(steps[0]!.busyRatio, busiestRatio ?? 0) < busyRatioMax || isBacklogShrinking(samples),
  };
}

/** Whether the records that wait in the source and in Flink's buffers became fewer twice in a row. */
export function isBacklogShrinking(samples: readonly JobSample[]): boolean {
  const [a, b, c] = samples.slice(-3);
  return c !== undefined && metricsOf(c.vertices, pendingRecords).length > 0 && shrank(a!, b!) && shrank(b!, c);
}

function shrank(from: JobSample, to: JobSample): boolean {
  const pending = growthOf(from, to, pendingRecords);
  // A source under back pressure does not fetch, so it does not learn that its lag grows.
  const isKnown = pending < 0 || growthOf(from, to, /^accumulateBackPressuredTimeMs$/) === 0;
  return isKnown && pending + bufferedIn(to) - bufferedIn(from) < 0;
}

/** Leaves out vertices with several readers, whose output Flink does not count by reader. */
function bufferedIn({ vertices }: JobSample): number {
  const hasOneReader = (id: string) => vertices.filter(({ inputs }) => inputs.includes(id)).length === 1;
  return sum(
    vertices
      .filter(({ inputs }) => inputs.every(hasOneReader))
      .map((vertex) => {
        const sent = totalOf(
          vertices.filter(({ id }) => vertex.inputs.includes(id)),
          /^numRecordsOut$/,
        );
        return Math.max(0, sent - totalOf([vertex], /^numRecordsIn$/));
      }),
  );
}
