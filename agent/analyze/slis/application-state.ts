import { type Sli, type SliState, totalWork } from '../../../model/telemetry/sli.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import { slisNear } from '../../monitor/slis/sli-index.ts';
import { producersOf } from '../../monitor/topology.ts';
import type { ServiceScope } from '../services/readings.ts';
import { sendersOf, servicesBehind, taskQueuesOf, withAllCallers } from '../services/service-graph.ts';
import { rateSliOf } from './rate-slis.ts';
import type { SliReading } from './read-sli.ts';
import { uncountedQueuesOf } from './waiting-work.ts';

/** The SLIs whose work passes through these workloads. That of a command probe may pass through all of its application. */
export function slisServedBy(scope: ServiceScope, workloadIds: readonly string[]): Sli[] {
  const { monitor, topology } = scope;
  const served = withAllCallers(topology, workloadIds);
  const queues = [...served].flatMap((id) => taskQueuesOf(topology, id));
  const producerIds = queues.flatMap((queue) => producersOf(topology, queue.id).map(({ id }) => id));
  return slisNear(monitor.work, [...served, ...producerIds]).filter(({ workloadId, isCommand, application }) => {
    if (isCommand) return workloadIds.some((id) => applicationOf(monitor, id) === application);
    const consumers = uncountedQueuesOf(scope, workloadId).flatMap((queue) => servicesBehind(topology, queue));
    return [workloadId, ...sendersOf(topology, workloadId), ...consumers].some((id) => served.has(id));
  });
}

/**
 * The SLIs by which a change to these workloads is judged. A consumer of a task queue that has no count of its own is judged
 * by its rates. An SLI that has never counted anything decides nothing.
 */
export function slisJudging(scope: ServiceScope, workloadIds: readonly string[]): Sli[] {
  const { monitor, topology, nowMs } = scope;
  const counted = slisServedBy(scope, workloadIds).filter(({ id }) =>
    monitor.work.steps(id, nowMs).some((step) => totalWork(step) > 0),
  );
  const isUncounted = (id: string) =>
    taskQueuesOf(topology, id).length > 0 &&
    !counted.some(({ workloadId, isTrusted, source }) => workloadId === id && isTrusted && source !== 'probe');
  const rates = [...withAllCallers(topology, workloadIds)]
    .filter(isUncounted)
    .flatMap((id) => rateSliOf(scope, id) ?? []);
  return [...counted, ...rates.filter(({ unit, cannotConfirm }) => unit === 'jobs' && !cannotConfirm)];
}

/** The state of an application. Anybody may push counts, so those decide only where it has no other SLI. */
export function applicationStateOf(readings: readonly SliReading[]): SliState {
  const collected = readings.filter(({ sli }) => !isPushedSli(sli));
  const deciding = collected.length > 0 ? collected : readings;
  return (['bad', 'good'] as const).find((wanted) => deciding.some(({ state }) => state === wanted)) ?? 'unknown';
}
