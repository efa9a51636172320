import type { EntityRef } from '../../../model/entity.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { eventsAbout } from '../../monitor/event-queues.ts';
import {
  isService,
  type Level,
  recentLevels,
  type ServiceScope,
  seriesFor,
  serviceDetectorName,
  valuesOf,
} from './readings.ts';
import { isTaskQueue, servicesBehind, withAllCallees } from './service-graph.ts';

/** Whether a signal says that a service or its task queue does badly, but not why. */
export function isServiceSymptom(scope: Pick<ServiceScope, 'monitor' | 'topology'>, signal: Signal): boolean {
  const { kind, entity, model, severity, condition } = signal;
  if (severity === 'info' || condition !== undefined || signal.trust === 'pushed') return false;
  if (model === serviceDetectorName || isTaskQueue(scope.topology, entity)) return true;
  if (entity.kind === 'workload' && kind === 'slo-burn') return true;
  const isAboutWork =
    entity.kind === 'workload' ? kind === 'slo-at-risk' || kind === 'trend-to-limit' : model === 'progress';
  return isAboutWork && servicesBehind(scope.topology, entity).some((id) => isService(scope, id));
}

/** Whether a signal says that a workload's output has stopped while its demand goes on. It may rest on log text. */
export const isActivityStall = ({ kind, harm }: Signal): boolean => kind === 'activity-stopped' && harm === true;

export const isOutage = ({ kind, severity }: Signal): boolean =>
  severity === 'critical' && signalTraits[kind].instance !== undefined;

/** The error ratio above which a service fails. Failing every second request is never normal. */
export const failingAbove = (usualRatio: number): number => Math.min(0.5, 2 * (usualRatio || 0) + 0.05);

/** The latency above which a service is slow. */
export const slowAbove = (usualMs: number): number => Math.max(2 * usualMs, usualMs + 100);

/** The newest levels for which a test holds without a break. */
export function trailingRun(levels: readonly Level[], holds: (value: number) => boolean): Level[] {
  return levels.slice(levels.findLastIndex(({ value }) => !holds(value)) + 1);
}

/** Time until a started replica serves, and its downtime has left the samples. */
export const startUpMs = 30_000;
/** Replicas that keep starting delay a symptom by no more than this. */
const excusedMsMax = 60_000;

/** Whether a run of bad levels has lasted `forMs`, not counting a restart of the services or of what they wait for. */
export function hasLasted(
  { topology, nowMs }: ServiceScope,
  workloadIds: readonly string[],
  run: readonly Level[],
  forMs: number,
): boolean {
  const [first, last] = [run[0], run.at(-1)];
  if (first === undefined || last === undefined) return false;
  const starts = [...withAllCallees(topology, workloadIds)].flatMap((id) => {
    const members = topology.instancesOfWorkload.get(id) ?? [];
    if (topology.workloads.get(id)?.rollout === 'rolling') return nowMs;
    return members.map(({ state, startedAtMs }) => (state === 'running' ? (startedAtMs ?? 0) : nowMs));
  });
  const settledAtMs = Math.max(first.atMs, Math.max(...starts) + startUpMs);
  return last.atMs - Math.min(settledAtMs, first.atMs + excusedMsMax) >= forMs;
}

/** A shorter queue of tasks is no backlog. */
export const taskBacklogMin = 10;

/** Whether tasks wait, and not fewer than a moment ago; null if that is not measured. */
export function isTaskQueueBehind(scope: ServiceScope, queue: EntityRef, depthMin = taskBacklogMin): boolean | null {
  const depths = seriesFor(scope, queue, 'queue.depth').flatMap((id) => valuesOf(recentLevels(scope, id)));
  const [first, last] = [depths[0], depths.at(-1)];
  if (first === undefined || last === undefined) return null;
  return last >= depthMin && last >= first;
}

/** An engine may report a rollout this long after the old replica stopped serving. */
export const rolloutSeenWithinMs = 40_000;

export const isRollout = ({ name }: ClusterEvent): boolean => name === 'workload.deployed' || name === 'config.changed';

/** A workload's changes of version or configuration, oldest first. */
export function rolloutsOf({ monitor }: Pick<ServiceScope, 'monitor'>, workloadId: string): ClusterEvent[] {
  const cancelsOut = ({ observedAtMs }: ClusterEvent) =>
    monitor.returnedExperiments.some(
      ({ workloadIds, fromMs, toMs }) =>
        workloadIds.includes(workloadId) && observedAtMs >= fromMs && observedAtMs <= toMs,
    );
  return eventsAbout(monitor, workloadId).filter((event) => isRollout(event) && !cancelsOut(event));
}

/** Just under two intervals of 15 s, so that jitter does not cost another sample. */
export const failingLastsMs = 28_000;
