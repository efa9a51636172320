import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { placeOnlyCauses } from '../../../model/incidents/symptom-causes.ts';
import { type ConditionSignal, isConditionSignal, type Signal } from '../../../model/signal.ts';

/** The source of the conditions that profiles and streamed logs give. */
export const programSource = 'profiles';

export const isProgramSignal = (signal: Signal): signal is ConditionSignal =>
  isConditionSignal(signal) && signal.condition.source === programSource;

/** Whether a condition is a fault of its own, rather than a possible effect of another. */
export const isRootFault = ({ program, severity }: ReportedCondition): boolean =>
  severity < 4 && (program?.role === 'fault' || program?.role === 'fatal');

export const reachedIds = ({ entity, explains }: ReportedCondition): string[] =>
  [entity, ...explains].map(({ id }) => id);

/** Causes that say how a service fails, but not why. */
export const symptomCauses: ReadonlySet<string> = new Set([
  ...placeOnlyCauses,
  ...['idle-consumers', 'unresponsive-service'],
  ...['crash-loop', 'instance-hang', 'resource-exhaustion', 'load-surge'],
  ...['container-crashing', 'probe-failing', 'replicas-unavailable', 'status-failing', 'run-failed'],
  'blackbox-target-failing',
]);

/** Faults come before their possible effects, and a dependency before its callers, since it reaches more. */
export function deepestFirst(
  { condition: a, sinceMs }: ConditionSignal,
  { condition: b, sinceMs: otherMs }: ConditionSignal,
): number {
  return (
    Number(isRootFault(b)) - Number(isRootFault(a)) ||
    b.confidence - a.confidence ||
    b.explains.length - a.explains.length ||
    sinceMs - otherMs ||
    (a.key < b.key ? -1 : 1)
  );
}
