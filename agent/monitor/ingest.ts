import { memoizeWeak } from '../../model/collections/memoize.ts';
import { isSameData, withUnchangedFields } from '../../model/collections/same-data.ts';
import { entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { InventoryObservation, LogLine, MetricSample, Observation, SpanRecord } from '../../model/observation.ts';
import type { TrustLevel, UnverifiedSource } from '../../model/telemetry/trust.ts';
import { trustLevelOfIntegration } from '../integration.ts';
import { withAgentIds } from './agent-ids.ts';
import { callMetricSamples } from './calls/call-metrics.ts';
import { withCounterSubject } from './counter-subjects.ts';
import { addClusterEvent, queueSecurityEvent } from './event-queues.ts';
import { withQueriedTopology } from './evidence.ts';
import { ingestCommandRun } from './ingest-command-run.ts';
import { isSameInventoryVersion, mergeInventory, type SourceInventorySnapshot } from './merge-inventory.ts';
import {
  hasEngine,
  isSourceSilent,
  type Monitor,
  type ObservationRejectionReason,
  telemetryStoreFor,
} from './monitor.ts';
import { pruneEvents } from './prune-events.ts';
import { type PushedBatch, type PushQuotas, senderOfPushedBatch } from './push-quotas.ts';
import { redactObservation } from './redact-observation.ts';
import { mapSnapshotsToAgentIds } from './rename-parts.ts';
import { ingestReading, ingestUsageSample, noteMemory } from './resources/ingest-usage.ts';
import type { SeriesId } from './series-index.ts';
import { seriesName } from './series-name.ts';
import { clockSkewMsMax, evictSeries, findSeries, isQueriedSeries } from './series-store.ts';
import { noteSignOfLife } from './signs-of-life.ts';
import { countAccessLine } from './slis/ingest-access-logs.ts';
import { ingestWork } from './slis/ingest-work.ts';
import { addSloEvents } from './slo-events.ts';
import { ingestSample, markSourceSeen, scopeViolationOf } from './sources.ts';

/** Ingests one batch of observations. Never throws on bad data from a source. */
export function ingestObservations(
  monitor: Monitor,
  nowMs: number,
  observations: readonly Observation[],
  trust: TrustLevel = 'engine',
): void {
  monitor.beganAtMs ??= nowMs;
  const { series } = telemetryStoreFor(monitor, trust);
  if (trust === 'engine' && series.queriedCount > 0) dropSupersededSeries(monitor, observations, nowMs);
  let hasNewSnapshot = false;
  for (const raw of observations) {
    const observation = withAgentIds(monitor, raw, trust);
    const refusal =
      scopeViolationOf(monitor, series, observation, nowMs, raw) ??
      (trust === 'engine' ? null : rejectionReasonFor(monitor, nowMs, observation, trust));
    if (refusal !== null) {
      countRejectedObservations(monitor, observation.source, refusal);
      if (refusal === 'unknown-entity' && observation.kind === 'metric' && observation.entity.kind === 'workload')
        monitor.unknownWorkloads.set(observation.source, { id: observation.entity.id, atMs: nowMs });
      continue;
    }
    if (!isNoSignOfCollection(observation)) markSourceSeen(monitor.sources, observation, nowMs);
    if (observation.kind === 'inventory') hasNewSnapshot = ingestSnapshot(monitor, observation) || hasNewSnapshot;
    else storeObservation(monitor, observation, trust, nowMs);
  }
  if (hasNewSnapshot) rebuildInventory(monitor, nowMs);
  monitor.quantities.sweep(monitor.inventory, nowMs);
  pruneEvents(monitor.events, monitor.eventRetentionMs, nowMs);
}

/** Samples and snapshots are noted where they are stored. What the agent asks for does not show that a collector works. */
const isNoSignOfCollection = ({ kind }: Observation): boolean =>
  kind === 'metric' ||
  kind === 'inventory' ||
  kind === 'look' ||
  kind === 'command' ||
  kind === 'deviations' ||
  kind === 'sample' ||
  kind === 'setup';

function storeObservation(
  monitor: Monitor,
  given: Exclude<Observation, InventoryObservation>,
  trust: TrustLevel,
  nowMs: number,
): void {
  const observation = redactObservation(given, monitor.logRedactor);
  switch (observation.kind) {
    case 'metric':
      ingestMetric(monitor, observation, trust, nowMs);
      break;
    case 'event':
      addClusterEvent(monitor, observation);
      break;
    case 'log':
      ingestLine(monitor, observation, (given as LogLine).text, trust, nowMs);
      break;
    case 'alerts':
    case 'change':
      monitor.reports.push({ trust, report: observation });
      break;
    case 'look':
      monitor.looks.add(observation, nowMs);
      break;
    case 'command':
      ingestCommandRun(monitor, observation);
      break;
    case 'deviations':
      monitor.deviations.set(entityKey(observation.entity), observation);
      break;
    case 'setup':
      monitor.setups.add(observation);
      break;
    case 'disk':
      monitor.disks.set(observation.serial, { ...observation, trust });
      break;
    case 'resource':
      ingestReading(monitor, observation, trust === 'queried');
      break;
    case 'sample':
      ingestUsageSample(monitor, observation);
      break;
    case 'slo':
      addSloEvents(telemetryStoreFor(monitor, trust).sloEvents, observation);
      break;
    case 'work':
      if (!ingestWork(monitor, observation, trust))
        countRejectedObservations(monitor, observation.source, 'too-many-series');
      break;
    case 'activity':
      monitor.activity.addReading(observation, monitor.inventory, nowMs);
      break;
    case 'security':
      if (!queueSecurityEvent(monitor.security, observation, trust))
        countRejectedObservations(monitor, observation.source, 'too-much-at-once');
      break;
    case 'span':
      ingestSpan(monitor, observation, trust, nowMs);
      break;
    default:
      observation satisfies never;
  }
}

function ingestMetric(monitor: Monitor, given: MetricSample, trust: TrustLevel, nowMs: number): void {
  const { series } = telemetryStoreFor(monitor, trust);
  const sample = trust === 'queried' ? withCounterSubject(monitor.inventory, given) : given;
  const result = ingestSample(monitor.sources, series, sample, nowMs, trust === 'queried');
  if (result !== 'stored' && result !== 'reordered' && result !== 'duplicate')
    countRejectedObservations(monitor, given.source, result);
  if (result !== 'stored' || trust !== 'engine') return;
  if (sample.name === 'cpu.utilization') monitor.activity.addCpuSample(sample, monitor.inventory, nowMs);
  if (sample.name === 'memory.usage') noteMemory(monitor, sample);
}

/** A series that an engine begins to report replaces the queried one, so that no queried sample passes for the engine's. */
function dropSupersededSeries(monitor: Monitor, observations: readonly Observation[], nowMs: number): void {
  const superseded = new Set<SeriesId>();
  for (const raw of observations) {
    const sample = withAgentIds(monitor, raw);
    const id = sample.kind === 'metric' ? findSeries(monitor.series, sample.entity, seriesName(sample)) : null;
    if (id === null || !isQueriedSeries(monitor.series, id)) continue;
    if (scopeViolationOf(monitor, monitor.series, sample, nowMs, raw) === null) superseded.add(id);
  }
  evictSeries(monitor.series, superseded);
}

/** @param written the text before redaction, which is only matched against the owner's causes */
function ingestLine(monitor: Monitor, line: LogLine, written: string, trust: TrustLevel, nowMs: number): void {
  if (line.pastFromMs !== undefined) {
    monitor.activity.addPastLine(line, trust, monitor.inventory);
    monitor.logHistory.add(line, monitor.observedInventory, nowMs);
    return;
  }
  telemetryStoreFor(monitor, trust).programs.observe(
    line,
    monitor.observedInventory,
    nowMs,
    monitor.beganAtMs ?? nowMs,
  );
  countAccessLine(monitor, line, trust, nowMs);
  monitor.activity.addLine(line, trust, monitor.inventory, nowMs);
  monitor.logHistory.add(line, monitor.observedInventory, nowMs);
  if (line.isSampled) return;
  noteSignOfLife(monitor, line, trust, nowMs);
  monitor.calls.traced.addLine(line, nowMs);
  monitor.causes.observe(line, trust, monitor.observedInventory, nowMs, written);
  if (trust !== 'pushed') monitor.fatalLines.observe(line);
  if (!telemetryStoreFor(monitor, trust).logs.observe(line, nowMs))
    countRejectedObservations(monitor, line.source, 'too-much-at-once');
}

/** Adds a span to the call graph, unless it was not pushed or lacks a service name or trace context. */
function ingestSpan(monitor: Monitor, span: SpanRecord, trust: TrustLevel, nowMs: number): void {
  noteSignOfLife(monitor, span, trust, nowMs);
  if (trust !== 'pushed' || span.place === undefined || span.place.service === null) return;
  if (!monitor.calls.take(span, span.place, nowMs)) countRejectedObservations(monitor, span.source, 'too-much-at-once');
}

/** Counts the calls from traces, and ingests each service's latency and failure rate as pushed samples. */
export function ingestCallMetrics(monitor: Monitor, nowMs: number): void {
  if (!monitor.calls.tick(nowMs)) return;
  const samples = callMetricSamples(monitor.calls);
  if (samples.length > 0) ingestObservations(monitor, nowMs, samples, 'pushed');
}

export function countRejectedObservations(
  { refused }: Monitor,
  source: string,
  why: ObservationRejectionReason,
  count = 1,
): void {
  const ofSource = refused.get(source) ?? new Map<ObservationRejectionReason, number>();
  refused.set(source, ofSource);
  ofSource.set(why, (ofSource.get(why) ?? 0) + count);
}

/**
 * Returns why an observation from an unverified source is rejected, or null.
 * Inventory cannot be pushed, and events are accepted only from engines. A series is rejected if a more trusted source
 * already reports it. Future timestamps are allowed only from engines, where they reveal clock skew.
 */
function rejectionReasonFor(
  monitor: Monitor,
  nowMs: number,
  observation: Observation,
  trust: UnverifiedSource,
): ObservationRejectionReason | null {
  const { kind, observedAtMs } = observation;
  if (kind === 'inventory' || kind === 'disk' || kind === 'resource' || kind === 'slo' || kind === 'deviations')
    return trust === 'queried' ? null : 'known-better';
  if (kind === 'command') return trust === 'queried' ? null : 'known-better';
  if (kind === 'event' || kind === 'activity' || kind === 'look' || kind === 'setup' || kind === 'sample')
    return 'known-better';
  if (observedAtMs > nowMs + clockSkewMsMax) return 'ahead-of-time';
  if (kind !== 'metric') return null;
  if (
    trust === 'queried' &&
    !(monitor.observedInventory !== null && monitor.observedEntities.has(observation.entity, monitor.observedInventory))
  )
    return 'unknown-entity';
  const isKnownBetter =
    trust === 'pushed' && findSeries(monitor.series, observation.entity, seriesName(observation)) !== null;
  return isKnownBetter ? 'known-better' : null;
}

function ingestSnapshot(monitor: Monitor, observation: InventoryObservation): boolean {
  const { source, observedAtMs, part, latencyMs = 0 } = observation;
  monitor.latencyMs.set(source, latencyMs > 0 ? Math.ceil(latencyMs) : 0);
  const known = monitor.rawParts.get(source);
  // A late snapshot must not overwrite a newer one.
  if (known !== undefined && observedAtMs < known.observedAtMs) return false;
  if (known !== undefined && observedAtMs > known.observedAtMs) updateCadence(monitor, known, observedAtMs);
  monitor.rawParts.set(source, { source, observedAtMs, part: withUnchangedFields(known?.part ?? {}, part) });
  return true;
}

function updateCadence(monitor: Monitor, known: SourceInventorySnapshot, observedAtMs: number): void {
  const gapMs = observedAtMs - known.observedAtMs;
  const typicalMs = monitor.cadenceMs.get(known.source);
  monitor.cadenceMs.set(
    known.source,
    typicalMs === undefined ? gapMs : 0.8 * typicalMs + 0.2 * Math.min(gapMs, 3 * typicalMs),
  );
}

function rebuildInventory(monitor: Monitor, nowMs: number): void {
  const { clusterId, integrations, parts } = monitor;
  mapSnapshotsToAgentIds(monitor, nowMs);
  monitor.pipeline.update(parts.values(), integrations);
  const silent = new Set([...parts.keys()].filter((source) => isSourceSilent(monitor, source, nowMs)));
  if (renewUnchangedInventory(monitor, silent, nowMs)) return;
  const merge = (some: readonly SourceInventorySnapshot[], before: Inventory | null) =>
    mergeInventory(clusterId, { integrations, parts: some, silent }, before, nowMs);
  const all = [...parts.values()];
  const engines = all.filter(({ source }) => trustLevelOfIntegration(integrations, source) === 'engine');
  // Build the inventory only once an engine has reported, or if no engine is configured.
  if (engines.length > 0 || !hasEngine(integrations)) {
    const merged = merge(engines, monitor.engineInventory);
    const isSame = monitor.engineInventory !== null && isSameInventoryVersion(monitor.engineInventory, merged);
    monitor.engineInventory = isSame ? merged : { ...merged, version: merged.version + 1 };
    monitor.baseline.update(merged, engines, nowMs);
  }
  const { engineInventory } = monitor;
  const observed = engines.length === all.length ? engineInventory : merge(all, monitor.observedInventory);
  monitor.observedInventory = observed;
  monitor.inventory = engineInventory && observed && withQueriedTopology(engineInventory, observed);
}

const lastMerge = memoizeWeak((_: Monitor): { inputs: unknown } => ({ inputs: null }));

/**
 * Most snapshots repeat the last one. The inventories then stay the same objects with newer times, which keeps all that
 * is cached with them. Returns false if they must be merged again.
 */
function renewUnchangedInventory(monitor: Monitor, silent: ReadonlySet<string>, nowMs: number): boolean {
  const { rawParts, parts, inventory, engineInventory, observedInventory } = monitor;
  const snapshots = [...parts.values()];
  const inputs = [[...silent], [...rawParts.values(), ...snapshots].map(({ part }) => part)];
  const last = lastMerge(monitor);
  const isSame = isSameData(last.inputs, inputs);
  last.inputs = inputs;
  // Matching machines to nodes also depends on the time.
  if (!isSame || !inventory || !engineInventory || !observedInventory || observedInventory.nodeGroups) return false;
  for (const { observedAtMs: times } of [inventory, engineInventory, observedInventory])
    for (const { source, observedAtMs } of snapshots)
      if (Object.hasOwn(times, source)) Object.assign(times, { [source]: observedAtMs });
  const engines = snapshots.filter(({ source }) => Object.hasOwn(engineInventory.observedAtMs, source));
  monitor.baseline.update(engineInventory, engines, nowMs);
  return true;
}

/** Ingests the results of several collectors, each at its source's trust level. */
export function ingestCollectedObservations(
  monitor: Monitor,
  nowMs: number,
  observations: readonly Observation[],
): void {
  const byTrust = Map.groupBy(observations, ({ source }) => trustLevelOfIntegration(monitor.integrations, source));
  for (const [trust, batch] of byTrust) ingestObservations(monitor, nowMs, batch, trust);
}

/** Ingests pushed observations up to the sender's remaining quota. */
export function ingestPushedObservations(
  monitor: Monitor,
  nowMs: number,
  pushed: PushedBatch,
  shares: PushQuotas,
): void {
  const { source, observations } = pushed;
  const who = senderOfPushedBatch(pushed);
  const taken = observations.slice(0, shares.get(who) ?? 0);
  shares.set(who, (shares.get(who) ?? 0) - taken.length);
  ingestObservations(monitor, nowMs, taken, 'pushed');
  if (taken.length < observations.length) {
    countRejectedObservations(monitor, source, 'too-much-at-once', observations.length - taken.length);
  }
}
