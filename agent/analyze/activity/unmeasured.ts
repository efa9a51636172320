import { isInstanceReady } from '../../../model/inventory.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { answersRequests, type ServiceScope, seriesFor } from '../services/readings.ts';
import { withAllCallees, workloadRef } from '../services/service-graph.ts';

/**
 * The running workloads of an application of which only activity is known. The work of a dependency shows in that of a
 * measured caller, but accepting a job says nothing about the worker that should process it.
 */
export function unmeasuredAmong(scope: ServiceScope, workloadIds: readonly string[], slis: readonly Sli[]): string[] {
  const { monitor, topology } = scope;
  const running = workloadIds.filter(
    (id) =>
      monitor.activity.of(id) && !topology.jobs.has(id) && topology.instancesOfWorkload.get(id)?.some(isInstanceReady),
  );
  const hasRates = (id: string) =>
    answersRequests(scope, id) ||
    queuesReadBy(topology, id).length > 0 ||
    seriesFor(scope, workloadRef(id), 'work.completed').length > 0;
  const measured = withAllCallees(topology, [...slis.map(({ workloadId }) => workloadId), ...running.filter(hasRates)]);
  return running.filter((id) => !measured.has(id));
}
