import { harmLastsMs } from '../../../model/signal.ts';
import { type Level, type ServiceScope, vitalsAt } from './readings.ts';
import { taskQueuesOf, withAllCallees, withAllCallers } from './service-graph.ts';

/** Real failures come unevenly, so a good sample among bad ones does not start the count again. */
const badRatioMin = 0.75;
const samplesMin = 3;

/** The levels of the last `harmLastsMs` if they were bad from first to last, and otherwise none. */
export function lastingRun(levels: readonly Level[], isBad: (value: number) => boolean): Level[] {
  const beganByMs = (levels.at(-1)?.atMs ?? 0) - harmLastsMs;
  const first = Math.min(
    levels.findLastIndex(({ atMs }) => atMs <= beganByMs),
    levels.length - samplesMin,
  );
  if (first < 0) return [];
  const run = levels.slice(first);
  const bad = run.filter(({ value }) => isBad(value));
  return bad[0] === run[0] && bad.at(-1) === run.at(-1) && bad.length >= badRatioMin * run.length ? run : [];
}

/**
 * Whether work enters at a service, as far as that is measured: it takes tasks from a queue, or no caller shows what
 * its failures or delays come to.
 */
export function isWhereWorkEnters(scope: ServiceScope, workloadId: string, measure: 'errors' | 'latency'): boolean {
  const { topology } = scope;
  if (taskQueuesOf(topology, workloadId).length > 0) return true;
  const isGateway = (id: string) => topology.workloads.get(id)?.role === 'gateway';
  // Of services that call each other, neither is in front.
  const inFront = withAllCallers(topology, [workloadId]).difference(withAllCallees(topology, [workloadId]));
  return !inFront.values().some((id) => {
    if (isGateway(workloadId) && !isGateway(id)) return false;
    const { failedRatio, durationMs, tailMs } = vitalsAt(scope, id);
    return (measure === 'errors' ? [failedRatio] : [durationMs, tailMs]).some(Number.isFinite);
  });
}
