import { mainContainerOf } from '../../../model/cluster/containers.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Consumer, Limit, SettingLimit } from '../../../model/prediction/limit.ts';
import { isNamedAfter } from '../../../model/prediction/name-words.ts';
import { resourceKindOf, resourceMetric, resourceOfMetric } from '../../../model/prediction/resource.ts';
import { indexInventory } from '../inventory-index.ts';
import type { Monitor } from '../monitor.ts';
import { topologyOf } from '../topology.ts';
import { consumerSince } from './consumer.ts';
import { isFresh, reportedConnections } from './quantities.ts';

/** One resource of one entity, as the predictor tracks it. */
export interface Quantity {
  readonly entity: EntityRef;
  /** As `resourceMetric` names it. */
  readonly metric: string;
  readonly isQueried: boolean;
  readonly used: number;
  /** The limit that its reading or the inventory gives. */
  readonly given: number | null;
}

/** A setting counts only what it limits. The process also needs room for its code, its buffers and fragmentation. */
const overhead = { ratio: 1.15, bytes: 32 * 2 ** 20, items: 8 };
/** A ceiling this close to a cliff protects from nothing. */
const uselessCeilingRatio = 0.9;
/** Usage that has gone this share of the way from a ceiling to a cliff is not held by that ceiling. */
const escapedRatio = 0.6;

/**
 * The limit that a quantity meets first, and who consumes it. Either is null if it is not known.
 * @param sinceMs when the growth began; without it, no consumer is looked for
 */
export function limitOf(
  monitor: Monitor,
  quantity: Quantity,
  sinceMs?: number,
): { readonly limit: Limit | null; readonly consumer: Consumer | null } {
  const usage = monitor.quantities.of(quantity.entity).get(quantity.metric);
  const own = givenLimitOf(monitor, quantity);
  const [first = own] = settingsThatLimit(monitor, quantity, own)
    .filter((setting) => holds(setting, quantity, own?.value ?? Infinity, usage?.settled ?? 0))
    .sort((a, b) => a.value - b.value);
  return { limit: first, consumer: usage && sinceMs !== undefined ? consumerSince(usage, sinceMs) : null };
}

/** The limits that the settings of a workload give, or those of an instance's workload. */
export function settingLimitsOf({ inventory, quantities }: Monitor, { kind, id }: EntityRef): readonly SettingLimit[] {
  const instance = kind === 'instance' && inventory ? indexInventory(inventory).instances.get(id) : undefined;
  return quantities.limits.get(kind === 'workload' ? id : (instance?.workloadId ?? '')) ?? [];
}

/** The setting of an entity after which a metric is named. */
export const settingOfMetric = (monitor: Monitor, entity: EntityRef, name: string): SettingLimit | undefined =>
  settingLimitsOf(monitor, entity).find(
    ({ resource, setting = '' }) => resource === 'metric' && isNamedAfter(name, setting),
  );

function givenLimitOf(monitor: Monitor, { entity, metric, given, isQueried }: Quantity): Limit | null {
  const { quantities, commands } = monitor;
  if (given !== null && !isQueried) return { value: given, kind: 'cliff', source: 'kernel', statedBy: 'kernel' };
  const stated = (value: number, isGauge: boolean): Limit =>
    isGauge
      ? { value, kind: 'cliff', source: 'gauge', statedBy: 'review' }
      : { value, kind: 'cliff', source: 'metric', statedBy: 'profile' };
  if (given !== null) {
    const name = resourceOfMetric(metric)?.name ?? '';
    if (commands.has(name.replace(/-gauge$/, ''))) return stated(given, true);
    const setting = resourceKindOf(name) ? undefined : settingOfMetric(monitor, entity, name);
    return setting?.value === given ? setting : stated(given, false);
  }
  if (metric !== resourceMetric('connections', null)) return null;
  const [counted, reported] = [metric, reportedConnections].map((name) => quantities.of(entity).get(name));
  return counted && isFresh(reported, counted.atMs) && reported.given !== null
    ? stated(reported.given, reported.origin === 'gauge')
    : null;
}

function settingsThatLimit(monitor: Monitor, { entity, metric }: Quantity, own: Limit | null): SettingLimit[] {
  const all = settingLimitsOf(monitor, entity);
  const resource = all.length === 0 || entity.kind !== 'instance' ? null : resourceOfMetric(metric);
  if (resource === null) return [];
  // What the program itself reports is in force, whatever its files say.
  if (own !== null && own.source !== 'kernel' && resource.name !== 'memory') return [];
  if (resource.name === 'memory' && resource.part !== null && !isMainContainer(monitor, entity, resource.part))
    return [];
  return all.flatMap((limit): SettingLimit | [] => {
    if (limit.resource === resource.name) return limit;
    // Such threads stop growing at the limit on connections, which has a prediction of its own.
    const { idleThreads, value } = limit;
    return resource.name === 'threads' && idleThreads !== undefined
      ? { ...limit, value: value + idleThreads, kind: 'ceiling' }
      : [];
  });
}

function isMainContainer({ inventory }: Monitor, { id }: EntityRef, name: string): boolean {
  const topology = inventory && topologyOf(inventory);
  return topology !== null && name === mainContainerOf(topology.instances.get(id)?.workloadId ?? '', topology);
}

/** Whether a setting comes before the cliff behind it, and the usage has not yet shown that it limits something else. */
function holds({ value, kind, resource }: SettingLimit, { used }: Quantity, cliff: number, settled: number): boolean {
  if (value >= (kind === 'cliff' ? cliff : uselessCeilingRatio * cliff)) return false;
  if (kind === 'unknown') return used < value;
  const least = resourceKindOf(resource)?.unit === 'By' ? overhead.bytes : overhead.items;
  const passedAt = overhead.ratio * value + (kind === 'ceiling' ? Math.max(least, settled) : least);
  return used <= Math.min(passedAt, value + escapedRatio * (cliff - value));
}
