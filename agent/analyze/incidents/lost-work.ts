import { type Signal, signalTraits } from '../../../model/signal.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import type { ServiceScope } from '../services/readings.ts';
import { servicesBehind } from '../services/service-graph.ts';
import { failingLastsMs } from '../services/symptoms.ts';
import { slisServedBy } from '../slis/application-state.ts';
import { hasLossLasted, isMostWorkLost, isWorkLost, slisInReach } from '../slis/bad-work.ts';
import { readSli, type SliReading } from '../slis/read-sli.ts';
import { causeLateMs, onsetMsOf, sameFaultMs } from './timing.ts';

/** The workloads that these signals are about, including those whose faults a condition explains. */
export const workloadsOf = ({ topology }: ServiceScope, signals: readonly Signal[]): string[] => [
  ...new Set(
    signals
      .flatMap(({ entity, condition }) => [entity, ...(condition?.explains ?? [])])
      .flatMap((entity) => servicesBehind(topology, entity)),
  ),
];

/** Alerts that have fired since before the agent began, with nothing else to show a fault, do not explain work that goes bad later. */
export function mayExplainWork({ monitor }: ServiceScope, faults: readonly Signal[], { sinceMs }: SliReading): boolean {
  const beganAtMs = monitor.beganAtMs ?? -Infinity;
  return (
    sinceMs < beganAtMs + causeLateMs || faults.some((fault) => fault.kind !== 'alert' || fault.sinceMs >= beganAtMs)
  );
}

/**
 * The SLIs whose work is lost through an incident: in its applications, those that it serves, and those that went bad
 * with it. A forecast or a gap in telemetry loses none.
 */
export function workLostThrough(scope: ServiceScope, signals: readonly Signal[]): SliReading[] {
  const faults = signals.filter(
    ({ kind, severity, condition, trust }) =>
      severity !== 'info' &&
      trust !== 'pushed' &&
      signalTraits[kind].from !== 'view' &&
      kind !== 'trend-to-limit' &&
      !condition?.advisory,
  );
  if (faults.length === 0 || scope.monitor.work.list().length === 0) return [];
  const ids = workloadsOf(scope, faults);
  const onsetMs = onsetMsOf(faults);
  const served = slisServedBy(scope, ids);
  // Work that stops by itself may be the end of demand. It is not if something fails at the same time.
  const failures = faults.filter(
    ({ kind }) => kind !== 'counter-stopped' && kind !== 'traffic-lost' && signalTraits[kind].alone === undefined,
  );
  const hasStoppedWith = ({ sli, reason, sinceMs }: SliReading) =>
    reason === 'idle' &&
    failures.some((failure) => Math.abs(failure.sinceMs - sinceMs) <= sameFaultMs) &&
    readSli({ ...scope, nowMs: sinceMs }, sli).state === 'good';
  return slisInReach(scope, ids)
    .filter((sli) => !isPushedSli(sli))
    .map((sli) => readSli(scope, sli, { onsetMs }))
    .map((reading) => (hasStoppedWith(reading) ? ({ ...reading, state: 'bad', reason: 'stalled' } as const) : reading))
    .filter((reading) => isWorkLost(reading) && mayExplainWork(scope, faults, reading))
    .filter(({ sli, sinceMs }) => served.includes(sli) || Math.abs(sinceMs - onsetMs) <= sameFaultMs);
}

/** Work without an SLI: a steady counter has stopped, and the errors of its service show that demand has not. */
const hasStoppedWithErrors = (signals: readonly Signal[]): boolean =>
  signals.some(
    ({ kind, entity, trust }) =>
      kind === 'counter-stopped' &&
      trust !== 'pushed' &&
      signals.some((other) => other.condition?.type === 'errors-logged' && other.entity.id === entity.id),
  );

/** Whether most of some work has been lost through an incident, for longer than a restart explains. */
export const isOutageOfWork = (scope: ServiceScope, signals: readonly Signal[]): boolean =>
  hasStoppedWithErrors(signals) ||
  workLostThrough(scope, signals).some(
    (reading) => isMostWorkLost(reading) && hasLossLasted(scope, reading, failingLastsMs),
  );
