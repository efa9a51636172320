import type { Instance } from '../../../model/inventory.ts';
import type { KnownInstances } from '../detectors/instance-state.ts';
import { recentMean, type ServiceScope, seriesFor } from '../services/readings.ts';
import { callersOf } from '../services/service-graph.ts';
import { rateSliOf } from '../slis/rate-slis.ts';
import { readSli } from '../slis/read-sli.ts';

/* Evidence that a process works although its health check fails. Log text is none: it must not block a repair. */

/** An idle process and its health checks use less of its CPU limit. */
const busyCpuRatio = 0.1;

/** NaN if it is not measured. */
function cpuRatioOf(scope: ServiceScope, { id, startedAtMs }: Instance): number {
  const [series] = seriesFor(scope, { kind: 'instance', id }, 'cpu.utilization');
  return series === undefined ? Number.NaN : recentMean(scope, scope.nowMs, startedAtMs ?? undefined)(series, false);
}

export const isFrozen = (scope: ServiceScope, instance: Instance): boolean =>
  instance.state !== 'running' || cpuRatioOf(scope, instance) === 0;

/** Whether an instance has not been ready since its start, and is busy, as while it replays a log or builds an index. */
export const isStartingUp = (scope: ServiceScope, known: KnownInstances, instance: Instance): boolean =>
  instance.ready === false &&
  known.get(instance.id)?.readyRunAtMs !== instance.startedAtMs &&
  cpuRatioOf(scope, instance) >= busyCpuRatio;

/** Whether a service gets its work done, however slowly; null if its rates cannot say. */
function completesWork(scope: ServiceScope, id: string, onsetMs: number): boolean | null {
  const sli = rateSliOf(scope, id);
  if (sli === null) return null;
  const { reason, hasSlowed, counts } = readSli(scope, sli, { onsetMs });
  return reason === 'failing' || hasSlowed ? false : counts.good > 0 || null;
}

/** Whether a workload or one of its clients is measured to get work done, and none of them to fail or stall. */
export function isWorkGettingDone(scope: ServiceScope, workloadId: string, onsetMs: number): boolean {
  const results = [workloadId, ...callersOf(scope.topology, workloadId)].map((id) => completesWork(scope, id, onsetMs));
  return results.includes(true) && !results.includes(false);
}
