import type {
  CommandObservation,
  MetricSample,
  ResourceReading,
  SampleObservation,
} from '../../../model/observation.ts';
import { resourceKindOf, resourceMetric, resourceOfMetric, resourceType } from '../../../model/prediction/resource.ts';
import { indexInventory } from '../inventory-index.ts';
import type { Monitor } from '../monitor.ts';
import { seriesName } from '../series-name.ts';
import { settingLimitsOf, settingOfMetric } from './limit-of.ts';
import { isFresh, type RecentUsage, reportedConnections } from './quantities.ts';

const connections = resourceMetric('connections', null);
/** A count of sockets or threads is only near to what the program counts, so its level alone is no fault. */
const approximateTypes = new Map(
  ['connections', 'ports'].map((name) => [name, resourceType(name, { fullRatio: null })]),
);
/** The sockets show a gauge's connections if they are at least this share of them. Others use a Unix socket. */
const coveredRatio = 0.7;

/** Passes the reading of an engine or a server to the predictor. */
export function ingestReading(monitor: Monitor, reading: ResourceReading, isQueried: boolean): void {
  if (reading.type.isLimitedBySetting) {
    const limit = settingOfMetric(monitor, reading.entity, reading.type.name)?.value;
    if (limit !== undefined) monitor.resources.push({ reading: { ...reading, limit }, isQueried });
    return;
  }
  monitor.resources.push({ reading, isQueried });
  const { entity, type, part, role, past, used, limit: given, observedAtMs: atMs } = reading;
  if (role !== 'usage' || past !== undefined || entity.kind !== 'instance' || type.name === 'memory') return;
  if (!isQueried) keep(monitor, reading, 'engine');
  else if (type.name === 'connections' && part === null)
    monitor.quantities.add(entity, reportedConnections, { used, given, atMs, origin: 'metric' });
}

/** Every engine reports memory as a series, and only some also as a reading. */
export function noteMemory({ quantities, inventory }: Monitor, sample: MetricSample): void {
  const { entity, value: used, observedAtMs: atMs } = sample;
  if (entity.kind !== 'instance' || inventory === null) return;
  const given = indexInventory(inventory).instances.get(entity.id)?.memoryLimitBytes || null;
  quantities.add(entity, seriesName(sample), { used, given, atMs, origin: 'engine' });
}

/**
 * Takes the limit from a gauge of a server's connections.
 * @returns whether the agent samples the same quantity itself, so that one prediction is enough
 */
export function isGaugeSampled({ quantities }: Monitor, run: CommandObservation): boolean {
  const { name, gauge, instanceId: id, observedAtMs: atMs } = run;
  if (gauge === undefined || id === undefined) return false;
  const entity = { kind: 'instance', id } as const;
  if (!/(^|-)connections(-|$)/.test(name))
    return quantities
      .of(entity)
      .entries()
      .some(([metric, usage]) => isFresh(usage, atMs) && isSameQuantity(gauge, metric, usage));
  const sampled = quantities.of(entity).get(connections);
  if (!isFresh(sampled, atMs)) return false;
  // The gauge's own session counts too, and a few may have come or gone since the sample.
  const slack = 0.1 * gauge.limit;
  const isSame = sampled.used >= coveredRatio * gauge.used - slack && gauge.used >= coveredRatio * sampled.used - slack;
  if (isSame)
    quantities.add(entity, reportedConnections, { used: gauge.used, given: gauge.limit, atMs, origin: 'gauge' });
  return isSame;
}

/** A gauge may count bytes in KiB, MiB or GiB. */
const byteUnits = [1, 2 ** 10, 2 ** 20, 2 ** 30];
/** Programs round a size, and a usage moves between a sample and the run of a gauge. Both are shares of the limit. */
const sameWithin = { limit: 0.1, used: 0.15 };

/** Whether a gauge has the limit that the kernel gives a sampled resource, and uses the same share of it. */
function isSameQuantity(gauge: { used: number; limit: number }, metric: string, usage: RecentUsage): boolean {
  const { used, given, origin } = usage;
  if (given === null || (origin !== 'engine' && origin !== 'look')) return false;
  const units = resourceKindOf(resourceOfMetric(metric)?.name ?? '')?.unit === 'By' ? byteUnits : [1];
  return (
    units.some((unit) => Math.abs(gauge.limit * unit - given) <= sameWithin.limit * given) &&
    Math.abs(gauge.used / gauge.limit - used / given) <= sameWithin.used
  );
}

/** Keeps what the sampler has found, and passes its measurements to the predictor. */
export function ingestUsageSample(monitor: Monitor, sample: SampleObservation): void {
  const { quantities } = monitor;
  const { source, observedAtMs, entity, limits, gaps, measured = [] } = sample;
  if (limits) quantities.limits.set(entity.id, limits);
  if (gaps) quantities.gaps.set(entity.id, gaps);
  for (const { resource, part, used, limit, shares } of measured) {
    const metric = resourceMetric(resource, part);
    // A node's disk is often large and nearly full on purpose.
    const type =
      approximateTypes.get(resource) ?? resourceType(resource, entity.kind === 'node' ? { fullRatio: null } : {});
    const role = resource === 'certificate' ? 'expiry' : 'usage';
    const reading = { kind: 'resource', source, observedAtMs, entity, type, part, role, used, limit } as const;
    const known = quantities.of(entity).get(metric);
    const isEnginesOwn = resource === 'threads' && isFresh(known, observedAtMs) && known.origin === 'engine';
    if (!isEnginesOwn) monitor.resources.push({ reading, isQueried: false });
    if (!isEnginesOwn && role === 'usage') keep(monitor, reading, 'look');
    if (shares) quantities.addHolders(entity, metric, observedAtMs, shares);
  }
}

function keep(monitor: Monitor, reading: ResourceReading, origin: RecentUsage['origin']): void {
  const { entity, type, part, used, limit: given, observedAtMs: atMs } = reading;
  monitor.quantities.add(entity, resourceMetric(type.name, part), { used, given, atMs, origin });
  if (type.name === 'threads' && origin === 'engine') countConnectionsByThreads(monitor, reading);
}

/** Where no sockets are counted, the threads of a server that starts one for each client stand in for them. */
function countConnectionsByThreads(monitor: Monitor, threads: ResourceReading): void {
  const { entity, observedAtMs } = threads;
  const idleThreads = settingLimitsOf(monitor, entity).find((one) => one.idleThreads !== undefined)?.idleThreads;
  const type = approximateTypes.get('connections');
  if (idleThreads === undefined || type === undefined) return;
  const counted = monitor.quantities.of(entity).get(connections);
  if (isFresh(counted, observedAtMs) && counted.origin !== 'threads') return;
  const reading = { ...threads, type, used: Math.max(0, threads.used - idleThreads), limit: null };
  monitor.resources.push({ reading, isQueried: false });
  keep(monitor, reading, 'threads');
}
