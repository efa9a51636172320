import { entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { isDoubt, type RecordedStop, type Signal, type SignalKind } from '../../../model/signal.ts';
import { sum } from '../../../model/statistics.ts';
import { dayMs, hourMs, minuteMs } from '../../../model/time.ts';
import { clientsOf, fellowClientsOf } from '../../analyze/activity/witnesses.ts';
import { promptInjectionDetectorName } from '../../analyze/detectors/log-anomalies.ts';
import { isCountedHarm } from '../../analyze/incidents/harm.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { calleesOf, servicesBehind, workloadRef } from '../../analyze/services/service-graph.ts';
import { showsHarm } from '../../analyze/signals/meaning.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { repliesOf } from '../../knowledge/model-advice.ts';
import { isPredicted } from './news.ts';

/*
 * An anomaly is something unusual that no count and no engine shows to be a fault: less output, errors in a log, or a doubt.
 * Outsiders can cause one, and a healthy application has some, so questions about anomalies have budgets of their own.
 */

const dropKinds: readonly SignalKind[] = [
  'activity-stopped',
  'log-vanished',
  'traffic-lost',
  'counter-stopped',
  'level-low',
];
const errorMetrics: readonly (string | null)[] = ['call.failures', 'work.errors'];

/** What the answers that found no harm may cost in an hour, and what one costs at least. */
const harmless = { tokensPerHourMax: 30_000, tokensMin: 5_000 };
/** An anomaly that was harmless before is asked about again once it has lasted this much longer, or this long. */
const repeated = { factor: 1.5, afterMsMax: 15 * minuteMs };

const busierFactor = 4;

export const raisedSignalsOf = ({ signals }: Knowledge, { signalIds }: Incident): Signal[] =>
  signalIds.flatMap((id) => signals.get(id) ?? []).filter(({ severity }) => severity !== 'info');

/** Whether a signal says only that there is less in logs, CPU or traffic, while no demand for that work is seen. */
export function isBareDrop(scope: ServiceScope, { kind, entity, harm, stop }: Signal): boolean {
  if (!dropKinds.includes(kind)) return false;
  // Behind known callers, lost traffic is reported only while they are busy.
  if (kind === 'traffic-lost') return clientsOf(scope.topology, entity.id).length === 0;
  return !harm || (stop !== undefined && !stop.isPartial && isDemandGuessed(scope, entity.id, stop));
}

/**
 * Whether all that shows a demand is the log of a far busier workload, which is not known to give this one any work. Its
 * requests are then mostly of other kinds, and would go on if those that made the output had paused.
 */
function isDemandGuessed(
  scope: ServiceScope,
  workloadId: string,
  { demand, seenInId, meterPerS }: RecordedStop,
): boolean {
  const { monitor, topology, nowMs } = scope;
  const { witnessId = workloadId, isFromText } = demand;
  const linked = [workloadId, seenInId].flatMap((id) => [
    id,
    ...clientsOf(topology, id),
    ...calleesOf(topology, id),
    ...fellowClientsOf(scope, id),
  ]);
  if (!isFromText || linked.includes(witnessId)) return false;
  const templates = monitor.logHistory.workloads.get(entityKey(workloadRef(witnessId)))?.recurring.values() ?? [];
  const linesPerS = sum([...templates].map(({ counts }) => counts.between(nowMs - minuteMs, nowMs))) / 60;
  return linesPerS > busierFactor * meterPerS;
}

function isAnomalous(scope: ServiceScope, signal: Signal): boolean {
  const { kind, metric, model, condition } = signal;
  if (isBareDrop(scope, signal)) return true;
  if (showsHarm(signal) || kind === 'alert' || model === promptInjectionDetectorName || condition?.advisory)
    return false;
  return isTextSignal(signal) || kind === 'counter-started' || (kind !== 'bad-work' && errorMetrics.includes(metric));
}

/** Whether an incident rests only on anomalies. A SEV4 may also have lesser signals beside one. */
export function isAnomaly(scope: ServiceScope, incident: Incident, signals: readonly Signal[]): boolean {
  const anomalous = signals.filter((signal) => isAnomalous(scope, signal));
  const isAll = anomalous.length === signals.length || incident.severity === 4;
  return anomalous.length > 0 && isAll && !isPredicted(signals) && !isCountedHarm(scope, signals);
}

/** Whether an anomaly that has shown no harm so far is worth a request now. */
export function isWorthAsking(
  scope: ServiceScope,
  knowledge: Knowledge,
  incident: Incident,
  signals: readonly Signal[],
): boolean {
  // A healthy application fails no probe, and each failure is asked about only twice.
  if (signals.some(({ kind }) => kind === 'suspect-probe')) return true;
  // Most releases log something new, and must leave room for errors and stops.
  const share = signals.every(({ kind }) => kind === 'differs-after-change') ? 0.5 : 1;
  const costs = harmlessCostsSince(knowledge, scope.nowMs - hourMs);
  if (costs.length > 0 && sum(costs) + Math.max(...costs) > share * harmless.tokensPerHourMax) return false;
  return signals.some(isDoubt) || scope.nowMs - incident.openedAtMs >= usualMsOf(scope, knowledge, signals);
}

function harmlessCostsSince({ drafts }: Knowledge, fromMs: number): number[] {
  return [...drafts.values()]
    .flat()
    .filter(({ atMs, draft }) => atMs > fromMs && draft?.advice?.isAboutAnomaly && !draft.advice.isHarmed)
    .map(({ promptTokens, completionTokens }) => Math.max(harmless.tokensMin, promptTokens + completionTokens));
}

/** How long these signals may last without a question, because the model found them harmless in the last day, and since the last change. */
function usualMsOf({ topology, nowMs }: ServiceScope, knowledge: Knowledge, signals: readonly Signal[]): number {
  const workloadIds = signals.flatMap(({ entity }) => servicesBehind(topology, entity));
  const changes = topology.inventory.recordedChanges?.filter((one) =>
    one.workloadIds.some((id) => workloadIds.includes(id)),
  );
  const fromMs = Math.max(nowMs - dayMs, ...(changes ?? []).map(({ atMs }) => atMs));
  const lastedMs = [...knowledge.drafts.keys()].flatMap((id) => {
    const earlier = knowledge.incidents.get(id);
    if (!earlier?.resolvedAtMs || earlier.openedAtMs < fromMs) return [];
    const replies = repliesOf(knowledge, id);
    const wasHarmless = replies.length > 0 && replies.every(({ isHarmed }) => !isHarmed);
    const isSame = signals.every((signal) => earlier.signalIds.includes(signal.id));
    return wasHarmless && isSame ? earlier.resolvedAtMs - earlier.openedAtMs : [];
  });
  return Math.min(repeated.afterMsMax, repeated.factor * Math.max(0, ...lastedMs));
}
