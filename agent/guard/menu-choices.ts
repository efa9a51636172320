import { type EntityRef, isSameEntity } from '../../model/entity.ts';
import type { MenuChoice } from '../../model/plans/brief.ts';
import type { Topology } from '../monitor/topology.ts';

export function isSameChoice(a: MenuChoice, b: MenuChoice): boolean {
  const hasSameTarget =
    a.target === null || b.target === null ? a.target === b.target : isSameEntity(a.target, b.target);
  return a.action === b.action && a.value === b.value && hasSameTarget;
}

/** Whether an entry is the chosen one, or its first step: a workload is restarted one replica at a time. */
export const carriesOut = (entry: MenuChoice, chosen: MenuChoice, topology: Topology): boolean =>
  isSameChoice(entry, chosen) ||
  (chosen.action === 'restart' && chosen.target?.kind === 'workload' && isAlike(entry, chosen, topology));

/** Whether an entry's value says what it does, and is no size. */
const isNamedByValue = ({ action }: MenuChoice): boolean => ['playbook', 'step', 'custom'].includes(action);

/** Whether two entries apply one kind of action to one workload, though perhaps to another replica or in another size. */
export function isAlike(a: MenuChoice, b: MenuChoice, topology: Topology): boolean {
  if (isNamedByValue(a)) return isSameChoice(a, b);
  return a.action === b.action && a.target !== null && b.target !== null && isSamePlace(a.target, b.target, topology);
}

/** Whether two entities are the same, or belong to one workload. */
export function isSamePlace(a: EntityRef, b: EntityRef, topology: Topology): boolean {
  const workloadOf = ({ kind, id }: EntityRef) =>
    kind === 'workload' ? id : kind === 'instance' ? topology.instances.get(id)?.workloadId : undefined;
  return isSameEntity(a, b) || (workloadOf(a) !== undefined && workloadOf(a) === workloadOf(b));
}
