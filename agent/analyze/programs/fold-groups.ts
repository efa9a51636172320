import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { type ConditionSignal, type Signal, signalTraits } from '../../../model/signal.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { SignalGroup } from '../incidents/group-signals.ts';
import { onsetMsOf } from '../incidents/timing.ts';
import { exportedBy, servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { isTextSignal } from '../signals/trust.ts';
import { deepestFirst, isProgramSignal, isRootFault, reachedIds, symptomCauses } from './signals.ts';

/** What a runtime reports of a process whose dependency fails. */
export const knockOnKinds: readonly Signal['kind'][] = ['crash-looping', 'not-ready', 'hung'];

const isOnlyText = ({ signals }: SignalGroup) => signals.every(isTextSignal);

function mayBeEffect({ lead, signals }: SignalGroup): boolean {
  if (lead !== undefined) return symptomCauses.has(lead.type) || (lead.program !== undefined && !isRootFault(lead));
  return (
    signals.some(({ kind }) => knockOnKinds.includes(kind)) ||
    signals.every(({ kind }) => signalTraits[kind].from !== 'engine')
  );
}

function isRelated(group: SignalGroup, condition: ReportedCondition, topology: Topology): boolean {
  const { id } = condition.entity;
  const signals = group.signals.filter(({ kind }) => signalTraits[kind].from !== 'view');
  if (signals.length === 0 || group.lead?.advisory) return false;
  const servicesOf = ({ entity }: Pick<Signal, 'entity'>) => servicesBehind(topology, entity);
  if (servicesOf({ entity: group.anchor }).includes(id)) return true;
  // A warning explains no other service's trouble, and a forecast is no trouble yet.
  if (condition.severity === 4 || signals.every(({ kind }) => kind === 'trend-to-limit')) return false;
  const services = signals.flatMap(servicesOf);
  const mayBeOneFault = mayBeEffect(group) || (!isRootFault(condition) && signals.some(isProgramSignal));
  if (mayBeOneFault && reachedIds(condition).some((reached) => services.includes(reached))) return true;
  const callees = withAllCallees(topology, [id, ...exportedBy(topology, id)]);
  return signals.some((signal) =>
    isRootFault(condition)
      ? signal.kind === 'traffic-lost' && callees.has(signal.entity.id)
      : servicesOf(signal).some((other) => callees.has(other)) ||
        (signal.condition && reachedIds(signal.condition).includes(id)),
  );
}

/**
 * Puts each finding of a profile into one group with the symptoms that it explains. Log text joins one group of trusted
 * signals, but neither merges two nor changes what one is about.
 */
export function foldUnderPrograms(
  groups: readonly SignalGroup[],
  found: readonly ConditionSignal[],
  topology: Topology,
): readonly SignalGroup[] {
  return found.toSorted(deepestFirst).reduce((all, signal) => {
    const { condition } = signal;
    const related = all
      .filter((group) => isRelated(group, condition, topology))
      .sort((a, b) => onsetMsOf(a.signals) - onsetMsOf(b.signals));
    const isSure = isRootFault(condition) && !condition.suspected;
    // Failed answers measure a fault, and explain none.
    const isWeaker = (group: SignalGroup) =>
      !(signal.harm && group.lead) &&
      mayBeEffect(group) &&
      !group.signals.some(isProgramSignal) &&
      (isSure || isOnlyText(group));
    const host = related.find((group) => !isWeaker(group));
    const joined = related.filter((group) => group === host || isWeaker(group));
    const signals = [...joined.flatMap((group) => group.signals), signal];
    const group = { ...(host ?? { anchor: condition.entity, lead: condition }), signals };
    return [...all.filter((other) => !joined.includes(other)), group];
  }, groups);
}
