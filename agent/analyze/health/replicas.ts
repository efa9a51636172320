import { type Instance, isInstanceReady, type Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { statement, templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { wasKilledFromOutside } from '../../knowledge/exits.ts';
import type { HealthReading } from './reading.ts';
import type { HealthScope } from './scope.ts';

export const readyShareMin = 0.9;
/** The longest back-off of a kubelet, and a short run. */
const loopWithinMs = 6 * minuteMs;

/** The shortest time between an instance's recent crashes; 0 if it has not crashed repeatedly. */
export function crashIntervalMs({ exits }: Instance, nowMs: number): number {
  const times = exits.filter((exit) => !wasKilledFromOutside(exit)).map(({ atMs }) => atMs);
  const gaps = times.slice(1).flatMap((atMs, i) => (nowMs - atMs > loopWithinMs ? [] : atMs - (times[i] ?? 0)));
  const shortest = Math.min(...gaps);
  return shortest <= loopWithinMs ? shortest : 0;
}

/** Whether the engine has only just restarted an instance that keeps crashing. */
export function isJustBackFromCrash(instance: Instance, nowMs: number): boolean {
  const isNew = Math.abs(nowMs - (instance.startedAtMs ?? 0)) < steadyMsMin;
  return isNew && instance.restarts > 0 && crashIntervalMs(instance, nowMs) > 0;
}

export function readInstance({ nowMs }: HealthScope, instance: Instance): HealthReading {
  const { id, startedAtMs, unreadyByDesign } = instance;
  if (!isInstanceReady(instance) && !unreadyByDesign)
    return { state: 'bad', of: 'replicas', why: templated(phrase('{0} is not ready'), id) };
  if (isJustBackFromCrash(instance, nowMs))
    return {
      state: 'unknown',
      of: 'replicas',
      why: templated(phrase('{0} has only just restarted after crashing'), id),
    };
  return { state: 'good', of: 'replicas', why: templated(phrase('{0} is ready'), id), sinceMs: startedAtMs ?? nowMs };
}

/** @param needsAll whether nearly all replicas must be ready, and any rollout finished; otherwise one is enough */
export function readReplicas(scope: HealthScope, id: string, needsAll: boolean): HealthReading {
  const { workloads, instancesOfWorkload, nodes } = scope.topology;
  const workload = workloads.get(id);
  if (workload === undefined || workload.desired === 0) {
    const why = templated(phrase('{0} runs no instance that could show the repair'), id);
    return { state: mayIdleAtZero(workload) ? 'unknown' : 'bad', of: 'existence', why };
  }
  const members = instancesOfWorkload.get(id) ?? [];
  const readings = members.map((member) => readInstance(scope, member));
  const ready = readings.filter(({ state }) => state === 'good');
  // A node that is down is a fault of its own.
  const stranded = members.filter(({ nodeId }) => nodes.get(nodeId ?? '')?.state === 'not-ready').length;
  const wanted = Math.max(1, needsAll ? Math.ceil(readyShareMin * (workload.desired - stranded)) : 1);
  const why = statement('awaits-replicas', { workload: id, ready: ready.length, desired: workload.desired });
  if (ready.length < wanted) return { state: 'bad', of: 'replicas', why };
  if (needsAll && (workload.rollout === 'rolling' || workload.rollout === 'stuck'))
    return { state: 'bad', of: 'replicas', why: templated(phrase('the rollout of {0} has not finished'), id) };
  const starts = ready.map(({ sinceMs = 0 }) => sinceMs).sort((a, b) => a - b);
  return { state: 'good', of: 'replicas', why, sinceMs: starts[wanted - 1] ?? scope.nowMs };
}

const mayIdleAtZero = (workload: Workload | undefined): boolean =>
  workload?.serverless !== undefined || workload?.autoscaler?.floor === 0;
