import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { findSeries, lastSampleAtMs, lastSampleValue } from '../../monitor/series-store.ts';
import { median } from '../detectors/statistics.ts';
import { type DiagnosisContext, findRaisedSignal } from './hypothesis.ts';

/** An instance's newest time per item, as a multiple of the median of its workload's others. NaN if not measured. */
export function slownessAmongPeers({ monitor: { series }, topology }: DiagnosisContext, instanceId: string): number {
  const durationOf = (id: string) => {
    const found = findSeries(series, { kind: 'instance', id }, 'work.duration');
    const isOwn = found !== null && lastSampleAtMs(series, found)! >= (topology.instances.get(id)?.startedAtMs ?? 0);
    return isOwn ? lastSampleValue(series, found) : null;
  };
  const peers = topology.instancesOfWorkload.get(topology.instances.get(instanceId)?.workloadId ?? '') ?? [];
  const others = peers.filter(({ id }) => id !== instanceId).flatMap(({ id }) => durationOf(id) || []);
  return (durationOf(instanceId) ?? Number.NaN) / (others.length > 0 ? median(others) : Number.NaN);
}

/** The ratio from which the peer detector reports a slow instance. */
const slowRatio = 1.8;

/** One signal for each instance on the node that is slower than its peers. */
export function slowInstancesOn(context: DiagnosisContext, node: EntityRef): Signal[] {
  const outliers = (metric: string) =>
    (context.topology.instancesOfNode.get(node.id) ?? []).flatMap(({ id, state, startedAtMs }) => {
      const signal = findRaisedSignal(context, { kind: 'instance', id }, 'peer-outlier', metric);
      // Ignore a signal from before the instance started here: it was slow on another node.
      return signal !== undefined && state === 'running' && signal.sinceMs >= (startedAtMs ?? 0) ? signal : [];
    });
  const slow = outliers('work.duration');
  if (slow.length > 0) return slow;
  // The detector ignores a difference of a few milliseconds. It matters all the same if it keeps the instance busy.
  return outliers('cpu.utilization').filter(
    ({ entity, numbers }) =>
      numbers?.peers != null &&
      numbers.value > numbers.peers.median &&
      slownessAmongPeers(context, entity.id) >= slowRatio,
  );
}
