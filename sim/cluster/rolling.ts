import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { SimInstance, SimWorkload } from './instance.ts';
import { isSimInstanceHealthy } from './instances.ts';
import type { SimOperationCallback, SimOperationResult } from './operation-result.ts';
import { rollOutByStrategy } from './rollout.ts';
import type { SimClusterState } from './state.ts';
import { restartSimInstance } from './stopping.ts';

/** Readiness timeout for a replaced instance, in ms: a graceful stop, a start and two health checks. */
const readyWithinMs = 30_000;
const pollIntervalMs = 1_000;
const graceMs = 5_000;

/**
 * Rolls a workload back in batches, unhealthy instances first, and waits for each batch to become ready.
 * Instances on powered-off nodes get the version when they next start. The rollback stops early if:
 * - a replaced instance does not become ready;
 * - another version is deployed meanwhile;
 * - a healthy instance is next, and more instances are down than at the start.
 */
export function rollBackWorkload(
  state: SimClusterState,
  id: string,
  version: string,
  done: SimOperationCallback,
): void {
  const workload = state.workloads.get(id);
  if (workload === undefined) {
    done(refusedActionResponse(`there is no workload ${id}`));
    return;
  }
  const { rollout, maxUnavailable = 1 } = workload.spec;
  const atOnce = Math.min(
    rollout?.maxUnavailable ?? maxUnavailable,
    workload.unavailableMax ?? Number.POSITIVE_INFINITY,
  );
  workload.unavailableMax = undefined;
  const waiting = workload.instances.filter((instance) => instance.version !== version);
  if (workload.version === version && waiting.length === 0) {
    done(okActionResponse(`was ${version}`));
    return;
  }
  if (workload.version !== version) {
    workload.previousVersion = workload.version;
    workload.version = version;
    state.emitter.event({ kind: 'workload', id }, 'workload.deployed', { version, previous: workload.previousVersion });
  }
  const downAtFirst = downOf(state, workload);
  if (rollout !== undefined && rollout.strategy !== 'compose')
    rollOutByStrategy(state, workload, { ...rollout, maxUnavailable: atOnce }, done);
  else replaceNext({ state, workload, version, waiting, replaced: [], downAtFirst, atOnce }, done);
}

interface Rollback {
  readonly state: SimClusterState;
  readonly workload: SimWorkload;
  readonly version: string;
  /** Instances that still run another version. */
  readonly waiting: SimInstance[];
  readonly replaced: SimInstance[];
  readonly downAtFirst: number;
  readonly atOnce: number;
}

function downOf(state: SimClusterState, { instances }: SimWorkload): number {
  return instances.filter((instance) => !isSimInstanceHealthy(state, instance)).length;
}

function replaceNext(rollback: Rollback, done: SimOperationCallback): void {
  const { state, version, waiting, replaced } = rollback;
  const able = waiting.filter((one) => isMember(state, one) && one.version !== version && one.node.powered);
  const down = able.filter((instance) => !isSimInstanceHealthy(state, instance));
  const batch = (down.length > 0 ? down : able).slice(0, rollback.atOnce);
  const [next] = batch;
  const end = endOf(rollback, next);
  if (end !== null || next === undefined) {
    done(end ?? okActionResponse(progressText(rollback)));
    return;
  }
  for (const instance of batch) {
    waiting.splice(waiting.indexOf(instance), 1);
    instance.generation++;
    replaced.push(instance);
    restartSimInstance(state, instance, graceMs, () => {});
  }
  waitUntilReady(rollback, batch, state.kernel.nowMs() + readyWithinMs + (rollback.workload.spec.startMs ?? 0), done);
}

/** Why the rollback must stop, or null if it can continue. */
function endOf(rollback: Rollback, next: SimInstance | undefined): SimOperationResult | null {
  const { state, workload, version, replaced, downAtFirst } = rollback;
  const soFar = progressText(rollback);
  if (workload.version !== version) return partialActionResponse(`${soFar}, overtaken by ${workload.version}`);
  const fallen = replaced.find((instance) => isMember(state, instance) && !isSimInstanceHealthy(state, instance));
  if (fallen !== undefined) return partialActionResponse(`${soFar}, ${fallen.id} is not ready`);
  const isCostly = next !== undefined && isSimInstanceHealthy(state, next);
  const down = downOf(state, workload);
  return isCostly && down > downAtFirst
    ? partialActionResponse(`${soFar}, ${down} are down, ${downAtFirst} were`)
    : null;
}

function progressText({ version, waiting, replaced }: Rollback): string {
  return `${replaced.length} of ${replaced.length + waiting.length} replaced by ${version}`;
}

function waitUntilReady(
  rollback: Rollback,
  batch: readonly SimInstance[],
  untilMs: number,
  done: SimOperationCallback,
): void {
  const { state, version } = rollback;
  const isSettled = (instance: SimInstance) =>
    !isMember(state, instance) || (instance.version === version && isSimInstanceHealthy(state, instance));
  if (batch.every(isSettled) || state.kernel.nowMs() >= untilMs) replaceNext(rollback, done);
  else state.kernel.after(pollIntervalMs, () => waitUntilReady(rollback, batch, untilMs, done));
}

function isMember(state: SimClusterState, instance: SimInstance): boolean {
  return state.instances.get(instance.id) === instance && !instance.vacant;
}
