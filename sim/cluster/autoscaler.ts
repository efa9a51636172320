import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { SimWorkload } from './instance.ts';
import { isSimInstanceHealthy } from './instances.ts';
import { trueMetricValue } from './measure.ts';
import type { SimOperationResult } from './operation-result.ts';
import type { SimClusterState } from './state.ts';

/* The defaults of a HorizontalPodAutoscaler. */
const syncEveryMs = 15_000;
const stabilizationMs = 300_000;
const targetCpuRatio = 0.8;

/** Null for a workload without an autoscaler. */
export function autoscalerBoundsOf({
  spec: { replicas, minReplicas = replicas, maxReplicas },
  raisedFloor,
}: SimWorkload) {
  return maxReplicas === undefined
    ? null
    : { floor: raisedFloor ?? minReplicas, ceiling: Math.max(replicas, maxReplicas) };
}

/** As on Kubernetes, scaling out raises the floor, and scaling in restores the owner's. Null without an autoscaler. */
export function setAutoscalerFloor(state: SimClusterState, id: string, to: number): SimOperationResult | null {
  const workload = state.workloads.get(id);
  const bounds = workload && autoscalerBoundsOf(workload);
  if (!workload || !bounds) return null;
  if (to > bounds.ceiling) return refusedActionResponse(`${to} replicas exceed maxReplicas ${bounds.ceiling}`);
  const { replicas, minReplicas = replicas } = workload.spec;
  workload.raisedFloor = to >= bounds.floor && to > minReplicas ? to : undefined;
  return okActionResponse(`the minimum is ${workload.raisedFloor ?? minReplicas}`);
}

export function startAutoscalers(state: SimClusterState, scale: (id: string, to: number) => void): void {
  for (const workload of state.workloads.values()) {
    const declared = autoscalerBoundsOf(workload);
    if (declared === null) continue;
    let recent = [workload.desired];
    state.kernel.every(syncEveryMs, state.kernel.nowMs() + syncEveryMs, () => {
      recent = [...recent, neededReplicas(state, workload)].slice(-stabilizationMs / syncEveryMs);
      const to = Math.min(declared.ceiling, Math.max(workload.raisedFloor ?? declared.floor, ...recent));
      if (to !== workload.desired) scale(workload.id, to);
    });
  }
}

function neededReplicas(state: SimClusterState, { id, spec, instances }: SimWorkload): number {
  const { backlog, cpu = backlog === undefined ? targetCpuRatio : undefined } = spec.scaleOn ?? {};
  const usedRequests = instances
    .filter((instance) => isSimInstanceHealthy(state, instance))
    .reduce(
      (sum, { cpuRatio, cpuLimitCores }) => sum + cpuRatio * (cpuLimitCores / (spec.cpuRequest || cpuLimitCores)),
      0,
    );
  const depth = trueMetricValue(state, { kind: 'workload', id }, 'queue.depth') ?? 0;
  return Math.ceil(Math.max(cpu === undefined ? 0 : usedRequests / cpu, backlog === undefined ? 0 : depth / backlog));
}
