import type { ReportedCondition } from '../../../model/condition.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import { isReady } from '../../../model/inventory.ts';
import type { ConditionSignal, Signal } from '../../../model/signal.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { SignalGroup } from './anchor.ts';
import { byDepth, ownersOf, reachOf, rootsOf } from './coverage.ts';

/**
 * Regroups the detectors' signals around conditions: one group for each root condition, with the conditions and signals
 * that it explains. What a lost node explains stays with that node.
 */
export function groupByCondition(
  groups: readonly SignalGroup[],
  signals: readonly ConditionSignal[],
  topology: Topology,
): readonly SignalGroup[] {
  if (signals.length === 0) return groups;
  const outages = groups.filter(isOutage);
  const roots = rootsOf(
    signals.map(({ condition }) => condition),
    topology,
  );
  const byRoot = Map.groupBy(signals, ({ condition }) => roots.get(condition)!);
  const led = new Map<EntityKey, SignalGroup>();
  const claims = new Map<EntityKey, SignalGroup>();
  const placed = [...byRoot.keys()].sort(byDepth).flatMap((lead) => {
    const key = entityKey(lead.entity);
    const outage = outages.find((group) => isLostWith(group, lead, topology));
    const group = outage ?? led.get(key) ?? { anchor: lead.entity, signals: [], lead };
    if (outage === undefined) led.set(key, group);
    group.signals.push(...byRoot.get(lead)!);
    return byRoot.get(lead)!.map(({ condition }) => ({ condition, group }));
  });
  // An entity's own condition has the first claim to its signals.
  for (const keysOf of [({ entity }: ReportedCondition) => [entityKey(entity)], reachOf])
    for (const { condition, group } of placed)
      for (const key of keysOf(condition)) if (!claims.has(key)) claims.set(key, group);
  const claimOn = (entity: EntityRef) => ownersOf(entity, topology).flatMap((key) => claims.get(key) ?? [])[0];
  const rest = groups.flatMap((group) => {
    if (outages.includes(group)) return group;
    const left: Signal[] = [];
    for (const signal of group.signals)
      ((claimOn(group.anchor) ?? claimOn(signal.entity))?.signals ?? left).push(signal);
    return left.length === 0 ? [] : { ...group, signals: left };
  });
  return [...led.values(), ...rest];
}

export function isOutage({ signals }: SignalGroup): boolean {
  return signals.some(({ kind }) => kind === 'node-down' || kind === 'inventory-collapsed');
}

/** Whether the condition is about the lost nodes, or about instances that fail only there. */
function isLostWith({ anchor, signals }: SignalGroup, { entity, layer }: ReportedCondition, topology: Topology) {
  const down = new Set(signals.filter(({ kind }) => kind === 'node-down').map((one) => one.entity.id));
  if (entityKey(anchor) === entityKey(entity) || (entity.kind === 'node' && down.has(entity.id))) return true;
  if (layer === 'configuration') return false;
  const members =
    entity.kind === 'instance' ? [topology.instances.get(entity.id) ?? []].flat() : membersOf(entity, topology);
  const isLost = ({ nodeId }: (typeof members)[number]) => down.has(nodeId ?? '');
  return members.some(isLost) && members.every((one) => isLost(one) || isReady(one) || one.nodeId === null);
}

function membersOf({ kind, id }: EntityRef, { instancesOfWorkload }: Topology) {
  return kind === 'workload' || kind === 'job' ? (instancesOfWorkload.get(id) ?? []) : [];
}
