import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import type { ConditionSignal, Signal } from '../../../model/signal.ts';
import type { Topology } from '../../monitor/topology.ts';
import { compareRootLikelihood, entitiesCoveredBy, entityAndOwnerKeys, rootConditions } from './condition-coverage.ts';
import type { SignalGroup } from './group-signals.ts';

/**
 * Regroups signals by the reported fault (condition) that explains them, with one group per root cause. Signals caused
 * by a lost node stay in that node's group.
 */
export function groupSignalsByCondition(
  groups: readonly SignalGroup[],
  signals: readonly ConditionSignal[],
  topology: Topology,
): readonly SignalGroup[] {
  if (signals.length === 0) return groups;
  const outages = groups.filter(isOutageSignalGroup);
  const roots = rootConditions(
    signals.map(({ condition }) => condition),
    topology,
  );
  const byRoot = Map.groupBy(signals, ({ condition }) => roots.get(condition)!);
  const led = new Map<EntityKey, SignalGroup>();
  const groupByEntity = new Map<EntityKey, SignalGroup>();
  const assigned = [...byRoot.keys()].sort(compareRootLikelihood).flatMap((lead) => {
    const key = entityKey(lead.entity);
    const outage = outages.find((group) => isLostWith(group, lead, topology));
    const group = outage ?? led.get(key) ?? { anchor: lead.entity, signals: [], lead };
    if (outage === undefined) led.set(key, group);
    group.signals.push(...byRoot.get(lead)!);
    return byRoot.get(lead)!.map(({ condition }) => ({ condition, group }));
  });
  // An entity that has a fault of its own joins that fault's group. Any other entity joins the group of a fault that
  // affects it.
  for (const keysOf of [({ entity }: ReportedCondition) => [entityKey(entity)], entitiesCoveredBy])
    for (const { condition, group } of assigned)
      for (const key of keysOf(condition)) if (!groupByEntity.has(key)) groupByEntity.set(key, group);
  const groupFor = (entity: EntityRef) =>
    entityAndOwnerKeys(entity, topology).flatMap((key) => groupByEntity.get(key) ?? [])[0];
  const rest = groups.flatMap((group) => {
    if (outages.includes(group)) return group;
    const left: Signal[] = [];
    for (const signal of group.signals)
      ((groupFor(group.anchor) ?? groupFor(signal.entity))?.signals ?? left).push(signal);
    return left.length === 0 ? [] : { ...group, signals: left };
  });
  return [...led.values(), ...rest];
}

export function isOutageSignalGroup({ signals }: SignalGroup): boolean {
  return signals.some(({ kind }) => kind === 'node-down' || kind === 'inventory-collapsed');
}

/**
 * True if a reported fault is only an effect of a node outage: it concerns the down nodes, or instances that fail only
 * on them.
 */
function isLostWith({ anchor, signals }: SignalGroup, { entity, layer }: ReportedCondition, topology: Topology) {
  const down = new Set(signals.filter(({ kind }) => kind === 'node-down').map((one) => one.entity.id));
  if (entityKey(anchor) === entityKey(entity) || (entity.kind === 'node' && down.has(entity.id))) return true;
  if (layer === 'configuration') return false;
  const members =
    entity.kind === 'instance' ? [topology.instances.get(entity.id) ?? []].flat() : membersOf(entity, topology);
  const isLost = ({ nodeId }: (typeof members)[number]) => down.has(nodeId ?? '');
  return members.some(isLost) && members.every((one) => isLost(one) || isInstanceReady(one) || one.nodeId === null);
}

function membersOf({ kind, id }: EntityRef, { instancesOfWorkload }: Topology) {
  return kind === 'workload' || kind === 'job' ? (instancesOfWorkload.get(id) ?? []) : [];
}
