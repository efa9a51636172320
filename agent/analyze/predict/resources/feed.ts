import type { EntityRef } from '../../../../model/entity.ts';
import type { ResourceReading } from '../../../../model/observation.ts';
import { ExhaustionPredictor } from '../../../../model/prediction/predictor.ts';
import {
  isMemoryUsage,
  resourceMetric,
  resourceOfMetric,
  resourceType,
} from '../../../../model/prediction/resource.ts';
import { minuteMs } from '../../../../model/time.ts';
import { isInInventory } from '../../../monitor/inventory-index.ts';
import { isDiskUsage } from '../../../monitor/series-name.ts';
import {
  findSeries,
  isQueriedSeries,
  lastSampleAtMs,
  lastSampleValue,
  type SeriesId,
  seriesLabelsOf,
} from '../../../monitor/series-store.ts';
import { viewSamples } from '../../../monitor/series-window.ts';
import { metricLimitOf } from '../../detectors/limits.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { noteReadingEnds } from './run-ends.ts';
import { restoreHistory } from './stored-history.ts';
import { addTrack, inheritHistory, type ResourceState, type ResourceTrack, readKindOf, trackKey } from './tracks.ts';

/** At about 7 kB each. */
const tracksMax = 50_000;
const versionsMax = 16;
const boundNoticeMs = 30 * minuteMs;

/** Adds this tick's readings and samples to the histories, and returns the tracks that have a new one. */
export function feedResources(
  context: AnalysisContext,
  state: ResourceState,
  touched: readonly SeriesId[],
): Set<ResourceTrack> {
  const { monitor, slos } = context;
  const fed = new Set<ResourceTrack>();
  for (const { reading, isQueried } of monitor.resources.splice(0)) {
    const track = feedReading(context, state, reading, isQueried);
    if (track !== null) fed.add(track);
  }
  const feed = (id: SeriesId) => {
    const track = state.bySeries.get(id) ?? trackOfSeries(context, state, id);
    if (track === null || track.isRead || (state.readKinds.size > 0 && state.readKinds.has(readKindOf(track)))) return;
    if (feedSeries(context, state, track, id)) fed.add(track);
  };
  for (const id of touched) {
    const metric = monitor.series.names.metricOf(id);
    if (isMemoryUsage(metric) || isDiskUsage(metric)) feed(id);
  }
  for (const { direction, entity, metric } of touched.length > 0 ? slos : []) {
    const id = direction === 'below' ? findSeries(monitor.series, entity, metric) : null;
    if (id !== null) feed(id);
  }
  return fed;
}

const workloadOf = ({ topology }: AnalysisContext, { kind, id }: EntityRef): string | null =>
  kind === 'instance' ? (topology.instances.get(id)?.workloadId ?? null) : kind === 'workload' ? id : null;

function workloadOfReading(context: AnalysisContext, { entity, role, workloadId }: ResourceReading): string | null {
  // A ceiling or a load may be measured by a target that is only named after its program.
  const isNamed = (role === 'ceiling' || role === 'load') && context.topology.workloads.has(workloadId ?? '');
  return (isNamed ? null : workloadOf(context, entity)) ?? workloadId ?? null;
}

function feedReading(
  context: AnalysisContext,
  state: ResourceState,
  reading: ResourceReading,
  isQueried: boolean,
): ResourceTrack | null {
  const { entity, type, part, role, past, observedAtMs } = reading;
  const identity = { entity, role, isQueried, metric: role === 'load' ? 'load' : resourceMetric(type.name, part) };
  const known = state.tracks.get(trackKey(identity));
  if (known === undefined && state.tracks.size >= tracksMax) return null;
  const track = known ?? addTrack(state, { ...identity, part, type, workloadId: workloadOfReading(context, reading) });
  // The series may have counted more, such as the page cache.
  if (known?.isRead === false && isQueried)
    Object.assign(track, { predictor: new ExhaustionPredictor(), sampledAtMs: -Infinity });
  if (!track.isRead && role === 'usage') state.readKinds.add(readKindOf(track));
  if (known === undefined)
    track.isGauge = isQueried && context.monitor.commands.values().some(({ last }) => last.source === reading.source);
  track.isRead = true;
  track.type = type;
  const { engineInventory } = context.monitor;
  const isManaged = isQueried && engineInventory !== null && isInInventory(entity, engineInventory);
  track.isOnlyScraped = reading.isScraped === true && !isManaged;
  if (track.expiry !== null) track.expiry.renewsAtMs = reading.limit;
  else if (observedAtMs >= track.sampledAtMs) track.limit = reading.limit;
  const isNew = track.sampledAtMs === Number.NEGATIVE_INFINITY;
  let firstAtMs = observedAtMs;
  for (const [index, low] of past?.lows.entries() ?? []) {
    if (past === undefined || low === null) continue;
    const atMs = past.fromMs + (index - 0.5) * past.stepMs;
    firstAtMs = Math.min(firstAtMs, atMs);
    if (track.expiry !== null) track.expiry.observe(atMs, low);
    else track.predictor.history.add(atMs, low, past.highs[index] ?? low, past.stepMs);
  }
  if (past === undefined && !observe(context, track, observedAtMs, reading.used)) return null;
  if (past !== undefined) track.sampledAtMs = Math.max(track.sampledAtMs, observedAtMs - past.stepMs / 2);
  noteVersion(track, reading.version ?? (past === undefined ? versionOf(context, entity) : null), firstAtMs);
  if (isNew) begin(state, track);
  if (role === 'usage') noteReadingEnds(context, track, reading);
  return past === undefined ? track : null;
}

function trackOfSeries(context: AnalysisContext, state: ResourceState, id: SeriesId): ResourceTrack | null {
  const { series } = context.monitor;
  const { entity, metric, unit } = seriesLabelsOf(series, id);
  const isQueried = isQueriedSeries(series, id);
  const hasLimit = (slos: AnalysisContext['slos']) => metricLimitOf(context.topology, slos, entity, metric) !== null;
  // A setting may limit the memory of a container that has no limit of its own.
  const isOfContainer = !isQueried && entity.kind === 'instance' && isMemoryUsage(metric);
  if (!(isOfContainer || hasLimit(context.slos)) || state.tracks.size >= tracksMax) return null;
  const resource = hasLimit([]) || !hasLimit(context.slos) ? resourceOfMetric(metric) : null;
  const identity = { entity, metric, isQueried, role: resource === null ? 'bound' : 'usage' } as const;
  const type =
    resource === null
      ? resourceType(metric, { unit, fullRatio: null, noticeMs: boundNoticeMs })
      : // A working set includes active page cache, and a server also lists images that are mounted as disks.
        resourceType(
          resource.name,
          isQueried || (resource.name === 'memory' && entity.kind === 'instance') ? { fullRatio: null } : {},
        );
  const track =
    state.tracks.get(trackKey(identity)) ??
    addTrack(state, { ...identity, type, part: resource?.part ?? null, workloadId: workloadOf(context, entity) });
  state.bySeries.set(id, track);
  return track;
}

function feedSeries(context: AnalysisContext, state: ResourceState, track: ResourceTrack, id: SeriesId): boolean {
  const { series } = context.monitor;
  const [atMs, used] = [lastSampleAtMs(series, id), lastSampleValue(series, id)];
  if (atMs === null || used === null) return false;
  const isNew = track.sampledAtMs === Number.NEGATIVE_INFINITY;
  // A backfill, or a push, brings many samples at once.
  if (atMs - track.sampledAtMs > 1.5 * track.cadenceMs) {
    const view = viewSamples(series, id, isNew ? 0 : track.sampledAtMs + 1);
    for (let i = view.from; i < view.end - 1; i += 1) observe(context, track, view.atMs[i] ?? 0, view.values[i] ?? 0);
  }
  if (!observe(context, track, atMs, used)) return false;
  noteVersion(track, versionOf(context, track.entity), atMs);
  if (isNew) begin(state, track);
  return true;
}

function begin(state: ResourceState, track: ResourceTrack): void {
  if (track.expiry === null && !restoreHistory(state, track)) inheritHistory(state, track);
}

/** @returns false for a sample that is not new */
function observe({ nowMs }: AnalysisContext, track: ResourceTrack, atMs: number, used: number): boolean {
  if (atMs > nowMs + 5 * minuteMs) return false;
  // The clock was set back.
  if (track.sampledAtMs > nowMs + 10 * minuteMs)
    Object.assign(track, { predictor: new ExhaustionPredictor(), sampledAtMs: atMs - 1, predictedAtMs: -Infinity });
  const gapMs = atMs - track.sampledAtMs;
  if (gapMs <= 0) return false;
  if (gapMs <= 10 * minuteMs) track.cadenceMs = track.cadenceMs === 0 ? gapMs : 0.7 * track.cadenceMs + 0.3 * gapMs;
  track.sampledAtMs = atMs;
  if (track.expiry === null) track.predictor.observe(atMs, used);
  else track.expiry.observe(atMs, used);
  return true;
}

function versionOf({ topology }: AnalysisContext, { kind, id }: EntityRef): string | null {
  return kind === 'instance' ? (topology.instances.get(id)?.version ?? null) : null;
}

function noteVersion(track: ResourceTrack, version: string | null, sinceMs: number): void {
  if (version !== null && version !== track.versions.at(-1)?.version)
    track.versions = [...track.versions, { version, sinceMs }].slice(-versionsMax);
}
