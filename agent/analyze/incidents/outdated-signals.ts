import { entityKey } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { isRouteSignal } from '../../../model/telemetry/route.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { ServiceScope } from '../services/readings.ts';
import { servicesBehind } from '../services/service-graph.ts';
import { isPushed, isTextSignal } from '../signals/trust.ts';
import { applicationStateOf } from '../slis/application-state.ts';
import { readSli } from '../slis/read-sli.ts';
import { slisCovering } from './harm.ts';
import { sameOnsetMs } from './timing.ts';

/** Work must have been good for two scrapes. A signal that outlasts the usual window of a rate shows another fault. */
const goodForMs = { min: 30 * secondMs, max: 5 * minuteMs };

/** A restart fails work for up to two scrapes. The end of that says nothing about the version that it started. */
const faultMsMin = 45 * secondMs;

const errorMetrics: readonly (string | null)[] = ['call.failures', 'work.errors'];
const durationMetrics: readonly (string | null)[] = ['call.duration', 'work.duration', 'work.latency'];

/** Whether a signal rests on an average or on a tail of the log, which go on showing a fault after it has ended. */
function trailsItsFault(signal: Signal): boolean {
  const { kind, metric, condition } = signal;
  // Good totals say nothing of one route, or of the kind of work that a suspect probe does.
  if (isRouteSignal(signal) || kind === 'suspect-probe') return false;
  if (isPushed(signal) || kind === 'alert' || condition?.security !== undefined) return false;
  if (kind === 'counter-started' || condition?.type === 'errors-logged' || isTextSignal(signal)) return true;
  return errorMetrics.includes(metric) || (kind === 'level-high' && durationMetrics.includes(metric));
}

/** When the counted work of a workload was bad, if it has been good since. Only an SLI that saw a fault can see its end. */
function pastFaultsOf(scope: ServiceScope, workloadId: string): { fromMs: number; toMs: number; wasLate: boolean }[] {
  const readings = slisCovering(scope, workloadId).map((sli) => readSli(scope, sli));
  if (applicationStateOf(readings) !== 'good') return [];
  return readings.flatMap(({ sli, state, sinceMs }) => {
    const goodMs = scope.nowMs - sinceMs;
    if (state !== 'good' || goodMs < goodForMs.min || goodMs > goodForMs.max) return [];
    const before = readSli({ ...scope, nowMs: sinceMs }, sli);
    if (before.state !== 'bad' || sinceMs - before.sinceMs < faultMsMin) return [];
    return { fromMs: before.sinceMs, toMs: sinceMs, wasLate: before.reason === 'late' };
  });
}

/**
 * Returns a test for the signals that counted good work has overtaken: they began with a fault of their workload's work,
 * and that work is good again. They neither keep an incident open nor open one.
 */
export function outdatedSignalFilter(scope: ServiceScope): (signal: Signal) => boolean {
  const faultsByEntity = new Map<string, ReturnType<typeof pastFaultsOf>>();
  return (signal) => {
    const { entity, sinceMs } = signal;
    if (!trailsItsFault(signal)) return false;
    const faults =
      faultsByEntity.get(entityKey(entity)) ??
      servicesBehind(scope.topology, entity).flatMap((id) => pastFaultsOf(scope, id));
    faultsByEntity.set(entityKey(entity), faults);
    // Work that no longer fails may still be slow.
    const alike = faults.filter(({ wasLate }) => wasLate || !durationMetrics.includes(signal.metric));
    return alike.some(({ fromMs, toMs }) => sinceMs >= fromMs - sameOnsetMs && sinceMs <= toMs);
  };
}
