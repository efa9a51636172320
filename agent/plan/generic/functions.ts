import { isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { median } from '../../analyze/detectors/statistics.ts';
import { isSloRecovering, sloTrend } from '../../analyze/health/slo-trend.ts';
import { consumersOf, queuesReadBy, queuesWrittenBy } from '../../monitor/topology.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireTopology,
} from '../conditions/condition-facts.ts';
import { scaleOutCeiling } from '../conditions/needed-instances.ts';
import { workloadInstances } from '../conditions/workload-functions.ts';
import { cpuSaturationRatio, itemCostRatioSinceRollout, replicaCpuRatios } from './workload-load.ts';

export const mitigationConditionFunctions: ConditionFunction[] = [
  {
    signature: 'slo.recovering(string): bool',
    means: 'the SLO with this id is met and not heading for a violation, or its indicator is recovering',
    call: (facts, id) => {
      const slo = facts.analysis.context?.slos.find((one) => one.id === id);
      const trend = slo === undefined ? null : sloTrend(facts, slo);
      if (trend === null) throw new NoDataError(statement('few-samples'));
      return isSloRecovering(trend);
    },
  },
  {
    signature: 'workload.costSinceRollout(string): double',
    means: 'time per successful item, divided by what it was before the current version started; 1 where unknown',
    call: (facts, id) => itemCostRatioSinceRollout(facts, id) ?? 1,
  },
  {
    signature: 'workload.saturated(string): bool',
    means: 'at least half of its ready replicas are known to use 90 % of their CPU limit',
    call: (facts, id) => median(replicaCpuRatios(facts, id)) >= cpuSaturationRatio,
  },
  {
    signature: 'workload.onlyNewestReady(string): bool',
    means: 'only the newest replica of the workload is ready',
    call: (facts, id) => {
      const [newest, ...others] = workloadInstances(facts, id).toSorted(
        (a, b) => (b.startedAtMs ?? 0) - (a.startedAtMs ?? 0),
      );
      return newest !== undefined && isInstanceReady(newest) && !others.some(isInstanceReady);
    },
  },
  {
    signature: 'workload.scaledOut(string): double',
    means: 'desired replicas plus as many as are ready (one where none is), at most one per partition',
    call: scaledOut,
  },
  {
    signature: 'workload.spreadOut(string): double',
    means: 'twice the number of replicas on the node that has most of them',
    call: (facts, id) =>
      2 *
      Math.max(
        0,
        ...[...Map.groupBy(workloadInstances(facts, id), ({ nodeId }) => nodeId).values()].map((on) => on.length),
      ),
  },
  {
    signature: 'workload.consumerLoad(string): double',
    means: 'CPU utilization of the busiest consumer of the workload’s messages',
    call: (facts, id) => {
      const topology = requireTopology(facts);
      const consumers = queuesWrittenBy(topology, id).flatMap((queue) => consumersOf(topology, queue.id));
      const ratios = consumers.flatMap((consumer) => replicaCpuRatios(facts, consumer.id));
      if (ratios.length === 0) throw new NoDataError(statement('few-samples'));
      return Math.max(...ratios);
    },
  },
];

/**
 * The replica count for a scale-out that is tried without a diagnosis. It is at most double the current count, because
 * the guard would deny undoing a larger increase.
 */
function scaledOut(facts: PlaybookConditionFacts, id: string): number {
  const topology = requireTopology(facts);
  const own = workloadInstances(facts, id);
  const ready = own.filter(isInstanceReady).length;
  const desired = topology.workloads.get(id)?.desired ?? own.length;
  if (ready === 0) return desired + 1;
  const read = queuesReadBy(topology, id);
  const partitions =
    read.length === 0 ? Infinity : read.reduce((sum, queue) => sum + (queue.partitions ?? Infinity), 0);
  return Math.min(scaleOutCeiling(facts, id), desired + Math.max(0, Math.min(ready, partitions - ready)));
}
