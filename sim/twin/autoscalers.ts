import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { statement } from '../../model/statement.ts';
import { mean } from '../../model/statistics.ts';
import { withRoomFor } from './added-instances.ts';
import { simulateInstanceUp } from './advance.ts';
import type { SimulatedClusterState } from './branch.ts';
import type { FlowModel, TwinAutoscaler } from './flow-model.ts';
import { TwinMetricHistory } from './history.ts';
import type { SampledScenario } from './sampled-scenario.ts';

/** An autoscaler's metric is unknown. Most follow the CPU, and overlook replicas that wait. */
const reactsShare = { computing: 0.85, waiting: 0.25 };
const computingRatio = 0.6;
/** An autoscaler that has let work wait for this long does not see it. */
const overlookedAfterMs = 120_000;
/** Bounds the size of the model under a generous ceiling. */
const growthMax = 4;

/** Adds the autoscalers of queue consumers that have room left, and the replicas that they could start. */
export function withAutoscalers(given: FlowModel, snapshot: ClusterSnapshot): FlowModel {
  return given.inventory.workloads.reduce((model, { id, desired, autoscaler }): FlowModel => {
    if (autoscaler === undefined || autoscaler.ceiling <= desired) return model;
    const own = model.instances.filter(({ workloadId, works }) => workloadId === id && works);
    const queue = own[0]?.consumes ?? -1;
    if ((model.queues[queue]?.ageMs ?? overlookedAfterMs) >= overlookedAfterMs) return model;
    const history = new TwinMetricHistory(snapshot);
    const cpu = mean(own.map((replica) => history.latest({ kind: 'instance', id: replica.id }, 'cpu.utilization')));
    const ceiling = Math.min(autoscaler.ceiling, growthMax * desired);
    const larger = withRoomFor(model, id, ceiling);
    const spares = larger.instances.flatMap(({ workloadId, isAdded }, i) => (workloadId === id && isAdded ? i : []));
    const scaler: TwinAutoscaler = {
      queue,
      desired,
      spares: spares.slice(0, ceiling - desired),
      reactsShare: cpu >= computingRatio ? reactsShare.computing : reactsShare.waiting,
    };
    const assumption = statement('autoscaler-may-react', { workload: id, ceiling });
    return { ...larger, autoscalers: [...model.autoscalers, scaler], assumptions: [...model.assumptions, assumption] };
  }, given);
}

/** Once per period, an autoscaler whose queue is behind doubles the replicas, as a Kubernetes HPA may by default. */
export function autoscale(
  model: FlowModel,
  branch: SimulatedClusterState,
  scenario: SampledScenario,
  fromMs: number,
): void {
  for (const [a, { queue, desired, spares }] of model.autoscalers.entries()) {
    const everyMs = scenario.autoscalesEveryMs[a] ?? Number.POSITIVE_INFINITY;
    if (fromMs < everyMs || fromMs % everyMs >= model.stepMs || (branch.ageMs[queue] ?? 0) < model.stepMs) continue;
    const unused = spares.filter((i) => branch.upFromMs[i] === Number.POSITIVE_INFINITY);
    for (const i of unused.slice(0, desired + spares.length - unused.length)) {
      const spare = model.instances[i];
      if (spare) simulateInstanceUp(branch, spare, i, fromMs + (scenario.startMs[i] ?? 0));
    }
  }
}
