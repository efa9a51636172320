import { describe, expect, it } from 'vitest';
import { generateSlowTrace, seeds } from '../../../bench/prediction/slow/generate.ts';
import { encodeSeries, type Trace, type TraceCase, valuesOf } from '../../../bench/prediction/trace.ts';

/** What is left of the case's resource, as a share, by replica and step. It is read from the series alone. */
function headroomOf({ series }: Trace, { name, entities }: TraceCase): [step: number, share: number][] {
  const own = series.filter(({ labels }) => Object.values(labels).some((value) => entities.includes(value)));
  const pairs: Record<string, [string, string, (value: number, limit: number) => number]> = {
    disk: ['node_filesystem_avail_bytes', 'node_filesystem_size_bytes', (free, size) => free / size],
    inodes: ['node_filesystem_files_free', 'node_filesystem_files', (free, size) => free / size],
    pvc: ['kubelet_volume_stats_available_bytes', 'kubelet_volume_stats_capacity_bytes', (free, size) => free / size],
    memory: ['container_memory_working_set_bytes', 'container_spec_memory_limit_bytes', (used, max) => 1 - used / max],
    descriptors: ['process_open_fds', 'process_max_fds', (used, max) => 1 - used / max],
    connections: ['pg_stat_activity_count', 'pg_settings_max_connections', (used, max) => 1 - used / (max - 3)],
  };
  const [metric, limitMetric, headroom] = pairs[name.split('-')[0] ?? ''] ?? expect.unreachable();
  const [limit = 0] = own.filter((run) => run.name === limitMetric).flatMap(valuesOf);
  const totals = new Map<string, [step: number, total: number]>();
  for (const run of own.filter((candidate) => candidate.name === metric))
    for (const [index, value] of valuesOf(run).entries()) {
      const key = `${run.labels.name ?? run.labels.instance} ${run.from + index}`;
      totals.set(key, [run.from + index, value + (totals.get(key)?.[1] ?? 0)]);
    }
  return [...totals.values()].map(([step, total]) => [step, headroom(total, limit)]);
}

describe('the generator of slow traces', () => {
  it('labels half of the cases as failing, at the first sample without headroom', () => {
    const trace = generateSlowTrace(seeds.development);
    expect(trace.cases).toHaveLength(50);
    expect(trace.cases.filter(({ failsAt }) => failsAt !== null)).toHaveLength(25);
    for (const traceCase of trace.cases) {
      const full = headroomOf(trace, traceCase).filter(([, share]) => share <= 0);
      const firstS = full.length === 0 ? null : trace.step * Math.min(...full.map(([step]) => step));
      expect(firstS, traceCase.name).toBe(traceCase.failsAt);
    }
  });

  it('splits a series at its gaps', () => {
    const runs = encodeSeries('used', {}, 2, [Number.NaN, 4, 6, Number.NaN, 10]);
    expect(runs.map((run) => [run.from, ...valuesOf(run)])).toEqual([
      [1, 4, 6],
      [4, 10],
    ]);
  });
});
