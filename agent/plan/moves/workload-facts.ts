import type { EntityRef } from '../../../model/entity.ts';
import { type RankedCause, stuckCauses } from '../../../model/incident.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { isClearlyAbove } from '../../analyze/diagnose/service-state.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { symptomCauses } from '../../analyze/programs/signals.ts';
import { recentMean, steadyCountersOf, usualBefore, vitalsAt } from '../../analyze/services/readings.ts';
import { callersOf, servicesBehind } from '../../analyze/services/service-graph.ts';
import type { Fault } from './fault.ts';

export const membersOf = ({ topology }: Pick<Fault, 'topology'>, id: string): readonly Instance[] =>
  topology.instancesOfWorkload.get(id) ?? [];

export const workloadsBehind = ({ services }: Fault, { entity }: { readonly entity: EntityRef }): string[] =>
  servicesBehind(services.topology, entity);

/** Whether the diagnosis has measured that a workload runs and does no work, and knows no reason for that. */
export const isStuck = (fault: Fault, id: string): boolean =>
  !(fault.cause && explainsWhy(fault.cause)) &&
  (fault.diagnosis?.causes ?? []).some(
    (cause) => !cause.suspected && stuckCauses.includes(cause.kind) && workloadsBehind(fault, cause).includes(id),
  );

/** An exporter also gets no answer if its login is refused, so a client that still works proves more. */
export function stillServes(fault: Fault, id: string): boolean {
  const members = membersOf(fault, id);
  const works = (client: string) => getsWorkDone(fault, client);
  return (
    members.some(isInstanceReady) &&
    (members.length > 1 || !isStuck(fault, id) || callersOf(fault.services.topology, id).some(works))
  );
}

export const getsWorkDone = ({ services, onsetMs }: Fault, id: string): boolean =>
  workHealthOf(services, id, 0, onsetMs)?.state === 'good' && vitalsAt(services, id).donePerS > 0;

/** Where demand is not measured, a surge shows in most of the steady counters, and stops none of them. */
export function countsMoreWork({ services, symptoms, onsetMs }: Fault, id: string): boolean {
  const mayBeRetries = symptoms.some(({ kind, entity }) => kind === 'counter-started' && entity.id === id);
  if (mayBeRetries || Number.isFinite(vitalsAt(services, id).demandPerS)) return false;
  const [now, usual] = [recentMean(services), usualBefore(services, onsetMs)];
  const counters = steadyCountersOf(services, id);
  // The surge may have begun long before its harm, so the lower samples count as usual.
  const risen = counters.filter((counter) => isClearlyAbove(now(counter, true), usual(counter, false)));
  return risen.length > counters.length / 2 && counters.every((counter) => now(counter, true) > 0);
}

/** Whether a cause says why something fails, and not only where. */
export function explainsWhy({ kind, condition }: RankedCause): boolean {
  if (condition?.program) return ['fault', 'fatal'].includes(condition.program.role);
  return kind === 'load-surge' || !symptomCauses.has(kind);
}

export const isCulprit = (fault: Fault, id: string): boolean =>
  fault.cause !== undefined && workloadsBehind(fault, fault.cause).includes(id);
