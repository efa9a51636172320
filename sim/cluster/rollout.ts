import { okActionResponse, partialActionResponse } from '../../model/actions/action-answer.ts';
import { scheduleHealthChecks } from './cluster.ts';
import type { SimInstance, SimWorkload } from './instance.ts';
import { healthCheckEveryMs, isSimInstanceHealthy, startSimInstance } from './instances.ts';
import type { SimOperationCallback, SimOperationResult } from './operation-result.ts';
import { placeNewInstance } from './placement.ts';
import type { RolloutSpec } from './spec.ts';
import type { SimClusterState } from './state.ts';
import { restartSimInstance, retireSimInstance } from './stopping.ts';

const stepMs = 1000;
const graceMs = 5000;
/** The default `progressDeadlineSeconds` of a Deployment. */
const progressDeadlineMs = 600_000;

/**
 * Brings a workload's instances to its version, by its strategy. They keep their ids: surge instances stand in for them
 * meanwhile, and go at the end. A version that never becomes ready gets no further than the first batch.
 */
export function rollOutByStrategy(
  state: SimClusterState,
  workload: SimWorkload,
  strategy: RolloutSpec,
  done: SimOperationCallback = () => {},
): void {
  const { version, instances } = workload;
  const replaced = new Set<SimInstance>();
  let progressAtMs = state.kernel.nowMs();
  workload.rollout = 'rolling';
  for (const extra of instances.slice(workload.desired)) if (!extra.ready) retireSimInstance(state, extra);
  const isOld = (instance: SimInstance) => instance.version !== version;
  const isAvailable = (instance: SimInstance) =>
    isSimInstanceHealthy(state, instance) &&
    (isOld(instance) ? !replaced.has(instance) : state.kernel.nowMs() - instance.startedAtMs >= healthCheckEveryMs);
  const step = (): SimOperationResult | null => {
    if (workload.version !== version) return partialActionResponse(`overtaken by ${workload.version}`);
    const own = instances.slice(0, workload.desired).filter(({ node, vacant }) => node.powered && !vacant);
    if (own.every((instance) => !isOld(instance) && isAvailable(instance))) {
      for (const extra of instances.slice(workload.desired)) retireSimInstance(state, extra);
      workload.rollout = undefined;
      return okActionResponse(`${replaced.size} replaced by ${version}`);
    }
    const isRolling = strategy.strategy === 'rolling';
    if (isRolling) addSurge(state, workload, strategy.maxSurge);
    let spare = instances.filter(isAvailable).length - (isRolling ? workload.desired - strategy.maxUnavailable : 0);
    for (const instance of own) {
      if (!isOld(instance) || replaced.has(instance) || (isAvailable(instance) && spare-- <= 0)) continue;
      replaced.add(instance);
      instance.generation++;
      restartSimInstance(state, instance, graceMs, () => {});
      progressAtMs = state.kernel.nowMs();
    }
    if (state.kernel.nowMs() - progressAtMs < progressDeadlineMs + (workload.spec.startMs ?? 0)) return null;
    workload.rollout = 'stuck';
    return partialActionResponse(`${replaced.size} replaced by ${version}, which does not become ready`);
  };
  const end = state.kernel.every(stepMs, state.kernel.nowMs() + 1, () => {
    const result = step();
    if (result === null) return;
    end();
    done(result);
  });
}

function addSurge(state: SimClusterState, workload: SimWorkload, maxSurge: number): void {
  while (workload.instances.length < workload.desired + Math.min(maxSurge, workload.desired)) {
    const instance = placeNewInstance(state, workload);
    if (instance === null) return;
    scheduleHealthChecks(state, [instance]);
    startSimInstance(state, instance);
  }
}
