import type { EntityRef } from '../../model/entity.ts';
import { sum } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { SimClusterState } from '../cluster/state.ts';
import { attemptRequest } from './calls.ts';
import { latencyQuantileMs } from './latency.ts';
import { negligibleRatio } from './publish.ts';
import type { SimService } from './state.ts';

const tailQuantile = 0.95;

/** A workload's service, or those that consume a queue. */
export function servicesAt({ queueing }: SimClusterState, { kind, id }: EntityRef): readonly SimService[] {
  if (kind === 'queue') return queueing?.intakes.get(id)?.consumers ?? [];
  const service = kind === 'workload' ? queueing?.services.get(id) : undefined;
  return service === undefined ? [] : [service];
}

/** Null if it has no such metric, or no instance that works. */
export function measureService(service: SimService | undefined, metric: string): number | null {
  if (service === undefined || service.capacity === 0) return null;
  switch (metric) {
    case 'call.rate':
      return 1000 * (service.base.requests > 0 ? service.offered : service.consumed);
    case 'call.failures':
    case 'slo.errors':
      return Math.round(service.failedRatio * 1e7) / 1e7;
    case 'call.duration':
    case 'work.duration':
      return service.hungRatio > 0 ? attemptRequest(service).meanMs : service.latency.meanMs;
    case 'work.latency':
      return service.hungRatio > 1 - tailQuantile
        ? service.patienceMs
        : latencyQuantileMs(service.latency, tailQuantile);
    case 'work.active':
      return service.served * service.latency.meanMs + sum([...service.servers.values()].map(({ busy }) => busy));
    case 'work.completed':
      return Math.floor(service.total - service.failed);
    case 'work.errors':
      return Math.floor(service.failed);
    default:
      return null;
  }
}

/** The share of an SLO's work that never reaches the place where it is measured. Its users miss the SLO all the same. */
export function unreachedRatio(state: SimClusterState, { entity, metric, bound }: Slo): number {
  const [service] = servicesAt(state, entity);
  const queueId = entity.kind === 'queue' ? entity.id : service?.workload.spec.consumes;
  const intake = state.queueing?.intakes.get(queueId ?? '');
  if (intake !== undefined && metric.startsWith('queue.'))
    return (metric === 'queue.depth' ? intake.refused : intake.refusedForMs) >= bound ? intake.refusedRatio : 0;
  const ratio = service === undefined || service.wanted === 0 ? 0 : 1 - service.offered / service.wanted;
  return ratio > negligibleRatio ? ratio : 0;
}
