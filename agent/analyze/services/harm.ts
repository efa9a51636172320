import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { harmLastsMs } from '../../../model/signal.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { Finding } from '../signals/finding.ts';
import { historyMs, type Level, levelsOf, type ServiceScope, vitalsAt } from './readings.ts';
import { servicesBehind, taskQueuesOf, withAllCallees, withAllCallers, workloadRef } from './service-graph.ts';
import { unansweredSinceMs } from './unanswered.ts';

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

/**
 * Marks the faults of instances as harm if they have left a service where work enters without a replica that answers.
 * Such a service reports no errors, since it reports nothing.
 */
export function withOutagesAsHarm(scope: ServiceScope, findings: readonly Finding[]): Finding[] {
  const { topology, nowMs } = scope;
  const isOut = (id: string): boolean => {
    const rate = findSeries(scope.monitor.series, workloadRef(id), 'call.rate');
    if (rate === null) return false;
    const answers = (member: Instance) => isInstanceReady(member) && unansweredSinceMs(scope, member) === null;
    if (topology.instancesOfWorkload.get(id)?.some(answers)) return false;
    const served = levelsOf(scope, rate, nowMs - historyMs, nowMs).findLast(({ value }) => value > 0);
    return served !== undefined && nowMs - served.atMs >= harmLastsMs && isWhereWorkEnters(scope, id, 'errors');
  };
  return findings.map((finding) => {
    const isDown = finding.severity === 'critical' && finding.entity.kind === 'instance' && !finding.condition;
    return isDown && servicesBehind(topology, finding.entity).some(isOut) ? { ...finding, harm: true } : finding;
  });
}
