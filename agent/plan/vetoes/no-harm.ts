import { showsOnlyWarnings } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { templated } from '../../../model/statement.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { vitalsAt } from '../../analyze/services/readings.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import type { Veto } from '../candidate.ts';
import type { Fault } from '../moves/fault.ts';
import { isCulprit, workloadsBehind } from '../moves/workload-facts.ts';

export const noHarm: Veto = ({ effect, evidence }, { fault, incident }) => {
  if (effect === null || fault === null) return null;
  // A burst keeps a healthy service busy, but does not stop or kill it.
  const isCertain = evidence === 'fact' && (effect.kind === 'restart' || effect.kind === 'memory');
  const isMinor = showsOnlyWarnings(incident) && !fault.symptoms.some(({ kind }) => kind === 'counter-started');
  return (isMinor && !isCertain) || (evidence === 'guess' && mayBeNoise(fault, effect.workloadId))
    ? templated(phrase('no harm is measured yet'))
    : null;
};

/** An alert may be about anything, such as a certificate, a log may be noisy, and clients may send less. */
function mayBeNoise(fault: Fault, targetId: string): boolean {
  const { symptoms, services, onsetMs } = fault;
  const isWell = (id: string) => workHealthOf(services, id, 0, onsetMs)?.isCounted === true;
  const isHarmless = (signal: Signal) =>
    signal.kind === 'alert' || (isTextSignal(signal) && workloadsBehind(fault, signal).every(isWell));
  const isOnlyQuiet = isCulprit(fault, targetId) && symptoms.every(({ kind }) => kind === 'traffic-lost');
  return symptoms.every(isHarmless) || (isOnlyQuiet && vitalsAt(services, targetId).donePerS > 0);
}
