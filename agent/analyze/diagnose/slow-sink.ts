import type { EntityRef } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { readSeriesWindow } from '../../monitor/series-window.ts';
import { consumersOf } from '../../monitor/topology.ts';
import { median } from '../detectors/statistics.ts';
import { recentMs } from '../services/readings.ts';
import { type DiagnosisContext, type Hypothesis, HypothesisBuilder, wasWorkloadChanged } from './hypothesis.ts';

const baselineMs = 300_000;

/** Consumers with a backlog use all the CPU that they can. If they slow down and use less, they wait for their sink. */
export function slowSinkHypotheses(context: DiagnosisContext): Hypothesis[] {
  const { own, topology } = context;
  return own
    .filter(({ kind }) => kind === 'backlog-growing')
    .flatMap((backlog) =>
      consumersOf(topology, backlog.entity.id).flatMap(({ id }) => {
        const counts = waitingConsumersOf(context, id);
        if (counts === null) return [];
        return new HypothesisBuilder('slow-sink', { kind: 'workload', id })
          .signal(backlog, 1.5)
          .fact(true, 3, statement('consumers-wait', counts)).hypothesis;
      }),
    );
}

/** Null unless most of the workload's instances wait, and no change of it explains that. */
export function waitingConsumersOf(context: DiagnosisContext, workloadId: string) {
  const ready = context.topology.instancesOfWorkload.get(workloadId)?.filter(isInstanceReady) ?? [];
  // An instance that started during the incident has no baseline.
  const known = ready.filter(({ startedAtMs }) => (startedAtMs ?? 0) < context.incident.openedAtMs);
  const waiting = known.filter(({ id }) => isWaiting(context, { kind: 'instance', id })).length;
  const isSink = waiting > known.length / 2 && !wasWorkloadChanged(context, workloadId);
  return isSink ? { waiting, consumers: known.length } : null;
}

function isWaiting({ monitor: { series }, incident, nowMs }: DiagnosisContext, instance: EntityRef): boolean {
  const changeOf = (metric: string): number => {
    const id = findSeries(series, instance, metric);
    if (id === null) return Number.NaN;
    const before = readSeriesWindow(series, id, incident.openedAtMs - baselineMs, incident.openedAtMs).values;
    const now = readSeriesWindow(series, id, nowMs - recentMs).values;
    return before.length > 0 && now.length > 0 ? median([...now]) / median([...before]) : Number.NaN;
  };
  return changeOf('work.duration') > 1.3 && changeOf('cpu.utilization') < 0.9;
}
