import { workHealthOf } from '../health/work.ts';
import type { ServiceScope } from './readings.ts';
import { calleesOf, withAllCallees } from './service-graph.ts';

/**
 * Whether a dependency was unwell at that time, and all are well now. The symptoms that a service had then say nothing
 * about the version that it ran.
 */
export function wasDuringPastOutage(scope: ServiceScope, workloadId: string, atMs: number, onsetMs: number): boolean {
  const callees = [...withAllCallees(scope.topology, calleesOf(scope.topology, workloadId))];
  const hasOutage = (nowMs: number) =>
    callees.some(
      (id) => id !== workloadId && (workHealthOf({ ...scope, nowMs }, id, 0, onsetMs)?.state ?? 'good') !== 'good',
    );
  return hasOutage(atMs) && !hasOutage(scope.nowMs);
}
