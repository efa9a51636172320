import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { secondMs } from '../../../model/time.ts';
import { levelsOf, seriesFor } from '../../analyze/services/readings.ts';
import { trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import { consumersOf, queuesReadBy } from '../../monitor/topology.ts';
import { type EvidenceCase, replicasIn } from './evidence-case.ts';

/** The periods since its start in which an instance got work done, for each measure that can tell it from its peers. */
export function goodPeriodsOf(instance: Instance, given: EvidenceCase): WorkPeriod[][] {
  const { id, workloadId, startedAtMs } = instance;
  const span = { fromMs: startedAtMs ?? 0, toMs: given.nowMs };
  const peersMayWork = replicasIn(given, workloadId).some((peer) => peer.id !== id && isInstanceReady(peer));
  const isOwn = ({ instanceId }: WorkPeriod) =>
    instanceId ? instanceId === id : instance.ready !== false || !peersMayWork;
  const counted = trustedSlisOf(given, workloadId).map((sli) => given.monitor.work.periods(sli.id, span).filter(isOwn));
  const own = seriesFor(given, { kind: 'instance', id }, 'work.completed');
  // An acknowledgement is not good work, but it is progress.
  const acknowledged = queuesReadBy(given.topology, workloadId)
    .filter((queue) => consumersOf(given.topology, queue.id).length === 1)
    .flatMap((queue) => seriesFor(given, { kind: 'queue', id: queue.id }, 'queue.dequeued'));
  const isCounted = own.length > 0 || counted.some(({ length }) => length > 0);
  const completed = (isCounted || instance.ready === false ? own : acknowledged).map((series) =>
    levelsOf(given, series, span.fromMs, span.toMs).map(({ atMs, value }): WorkPeriod => {
      const lengthMs = given.monitor.series.cadenceMs[series] ?? 0;
      return { fromMs: atMs - lengthMs, toMs: atMs, good: (value * lengthMs) / secondMs, bad: 0 };
    }),
  );
  return [...counted, ...completed]
    .map((periods) => periods.filter(({ good }) => good > 0))
    .filter(({ length }) => length > 0);
}
