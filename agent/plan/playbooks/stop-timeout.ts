import { graceMsMax } from '../../../model/actions/parameters.ts';
import type { PlanStep } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import type { Topology } from '../../monitor/topology.ts';

/** Extends a step's timeout for a Kubernetes operator that restarts its instances at its own pace. */
export function withRestartDelay(step: PlanStep, { instances, instancesOfNode }: Topology): PlanStep {
  const { name, target } = step.action;
  if (name !== 'instance.restart' && name !== 'node.drain') return step;
  const restarted = name === 'node.drain' ? (instancesOfNode.get(target.id) ?? []) : [instances.get(target.id)];
  const delayMs = Math.max(0, ...restarted.map((one) => one?.restartDelayMs ?? 0));
  return delayMs === 0 ? step : { ...step, timeoutMs: step.timeoutMs + delayMs };
}

/**
 * Extends a step's grace period to the instance's configured stop timeout. Unhealthy instances are skipped, because a
 * hung process would only waste that time.
 */
export function withStopTimeout(step: PlanStep, topology: Topology, signals: readonly Signal[]): PlanStep {
  const { action } = step;
  if (action.name !== 'instance.restart' && action.name !== 'instance.stop') return step;
  const graceMs = Math.min(graceMsMax, topology.instances.get(action.target.id)?.stopTimeoutMs ?? 0);
  const longerMs = graceMs - action.params.graceMs;
  if (!(longerMs > 0) || unhealthyInstances(topology.inventory, signals).has(action.target.id)) return step;
  return { ...step, action: { ...action, params: { graceMs } }, timeoutMs: step.timeoutMs + longerMs };
}
