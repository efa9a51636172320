import { type Signal, signalTraits } from '../../../model/signal.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { serviceDetectorName } from '../services/readings.ts';
import { isAlertSymptom, isPushed } from './trust.ts';

/**
 * Whether a signal shows that something is wrong.
 * @param evidence `trusted` leaves out log text, pushed telemetry, advice, and metrics that may be high without trouble.
 * `any` leaves out only hints and notices of a change, and suits a proposal that a person will review.
 */
export function showsFault(signal: Signal, evidence: 'trusted' | 'any' = 'trusted'): boolean {
  const { kind, metric, severity, condition } = signal;
  const { alone, from } = signalTraits[kind] ?? {};
  if (severity === 'info' || alone === 'hint') return false;
  if (evidence === 'any') return kind !== 'changed';
  if (isPushed(signal) || condition?.advisory) return false;
  if (from === 'text') return kind === 'alert';
  return alone === undefined || wellKnownMetric(metric)?.alone === 'trouble';
}

/**
 * Whether a signal shows by itself that work is harmed: its detector says so, most of a service's work keeps failing, or
 * it is the owner's critical alert. Anybody may push telemetry, so that never does.
 */
export function showsHarm(signal: Signal): boolean {
  if (isPushed(signal)) return false;
  if (signal.harm) return true;
  return signal.severity === 'critical' && (signal.model === serviceDetectorName || isAlertSymptom(signal));
}
