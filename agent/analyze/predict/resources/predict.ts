import { containerOf } from '../../../../model/cluster/containers.ts';
import type { Instance } from '../../../../model/inventory.ts';
import type { Forecast } from '../../../../model/prediction/forecast.ts';
import type { Limit } from '../../../../model/prediction/limit.ts';
import { findOpenGrowth } from '../../../../model/prediction/open-growth.ts';
import type { Outlook } from '../../../../model/prediction/predictor.ts';
import { exhaustionHorizonMs, nearLimitRatio } from '../../../../model/prediction/predictor.ts';
import { isData, type ResourceType, resourceMetric } from '../../../../model/prediction/resource.ts';
import { statement } from '../../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../../model/time.ts';
import { limitOf } from '../../../monitor/resources/limit-of.ts';
import { findSeries, type SeriesId } from '../../../monitor/series-store.ts';
import type { BaselineComparisonProvider } from '../../detectors/levels.ts';
import { metricLimitOf } from '../../detectors/limits.ts';
import type { AnalysisContext, Finding } from '../../signals/finding.ts';
import { trustOfTrend } from '../../signals/trust.ts';
import { circumstancesOf } from './circumstances.ts';
import { exhaustionModel, expiryForecast, openForecast, renewEveryMs, usageForecast } from './describe.ts';
import { feedResources } from './feed.ts';
import { consumerOf, holderOf } from './holders.ts';
import { noteInventoryEnds } from './run-ends.ts';
import { leadingTrack, type ResourceState, type ResourceTrack, sweepTracks, tracksOf } from './tracks.ts';
import { wasTreatedSince } from './treatments.ts';

const predictEveryMs = { least: 5_000, most: 30 * minuteMs };
/** Usage that has moved by less than this share of the limit is not looked at again early. */
const movedRatio = 0.004;
/** A process that has run out of descriptors or threads often stops answering its scrapes, so a finding outlasts a gap. */
const gapMs = { least: 15 * minuteMs, most: 3 * hourMs };
const criticalWithinMs = 10 * minuteMs;
/** Without a limit, usage is looked at again once it has moved by this share of itself. */
const openMovedRatio = 0.03;

/** Updates every resource's prediction, and returns a finding for each that is full or within its notice. */
export function findExhaustions(
  context: AnalysisContext,
  state: ResourceState,
  touched: readonly SeriesId[],
  numbersOf: BaselineComparisonProvider,
): Finding[] {
  const { nowMs } = context;
  const isSweep = Math.abs(nowMs - state.sweptAtMs) >= minuteMs;
  // Before the new samples, which may be those of a successor.
  for (const track of isSweep ? state.listed : state.raised) endIfGone(context, state, track);
  for (const track of feedResources(context, state, touched))
    if (track.role !== 'ceiling' && track.role !== 'load') update(context, state, track, numbersOf);
  if (isSweep) {
    state.sweptAtMs = nowMs;
    sweepTracks(state, nowMs);
  }
  const findings: Finding[] = [];
  for (const track of state.raised)
    if (track.finding !== null && leadingTrack(tracksOf(state, track.entity, track.metric)) === track)
      findings.push(track.finding);
  return findings;
}

function set(state: ResourceState, track: ResourceTrack, forecast: Forecast | null, finding: Finding | null): void {
  if (forecast !== null || track.forecast !== null) state.changed.add(track);
  track.forecast = forecast;
  track.finding = finding;
  state.listed[forecast === null ? 'delete' : 'add'](track);
  state.raised[finding === null ? 'delete' : 'add'](track);
}

/** The track's instance. For the track of a container, it has only that container's start and exits. */
function instanceOf({ topology }: AnalysisContext, { entity, part }: ResourceTrack): Instance | undefined {
  const instance = entity.kind === 'instance' ? topology.instances.get(entity.id) : undefined;
  const own = containerOf(instance, part);
  if (instance === undefined || own === undefined) return instance;
  return {
    ...instance,
    startedAtMs: own.startedAtMs,
    exits: instance.exits.filter(({ container }) => container === part),
  };
}

/** When the instance's present process began. A container that restarts within its pod shows only as an exit. */
const processStartOf = (instance: Instance | undefined): number | null =>
  Math.max(instance?.startedAtMs ?? 0, instance?.exits.at(-1)?.atMs ?? 0) || null;

/** Ends the forecast of a process that was restarted or has stopped, and of a resource that no longer reports. */
function endIfGone(context: AnalysisContext, state: ResourceState, track: ResourceTrack): void {
  const { nowMs } = context;
  const { predictor, type, startedAtMs, forecast, sampledAtMs } = track;
  const instance = instanceOf(context, track);
  const silentMs = Math.abs(nowMs - sampledAtMs);
  // A prediction that took days to form outlasts a longer gap.
  const gapMsMax = Math.min(gapMs.most, (sampledAtMs - (forecast?.exhaustion?.sinceMs ?? sampledAtMs)) / 10);
  const isSilent = silentMs > Math.max(gapMs.least, gapMsMax, 4 * track.cadenceMs);
  const mayBeGap = track.isOnlyScraped && silentMs <= gapMsMax;
  const hasStopped = track.wasListed && instance?.state !== 'running' && !mayBeGap;
  const isRestarted = startedAtMs !== null && (processStartOf(instance) ?? 0) > startedAtMs;
  // The data on a volume outlives the process.
  const hasEnded = type.isFreedByRestart && (hasStopped || isRestarted);
  if (!isSilent && !hasEnded && !(hasStopped && instance === undefined)) return;
  const exit = instance?.exits.at(-1);
  const wasKilled = type.name === 'memory' && exit?.reason === 'out-of-memory' && exit.atMs > (startedAtMs ?? 0);
  const hasRunOut =
    wasKilled || (hasEnded && track.predictedUsed >= nearLimitRatio * (predictor.outlook?.limit ?? Number.NaN));
  if (track.finding !== null) track.ended = { atMs: nowMs, hasRunOut: hasRunOut || null };
  if (hasEnded)
    predictor.restarted(Math.min(sampledAtMs, isRestarted ? (processStartOf(instance) ?? nowMs) : nowMs), wasKilled);
  if (hasEnded && track.openGrowth?.isNotable) predictor.renewed(Math.min(sampledAtMs, nowMs));
  predictor.outlook = null;
  track.openGrowth = null;
  set(state, track, null, null);
}

function update(
  context: AnalysisContext,
  state: ResourceState,
  track: ResourceTrack,
  numbersOf: BaselineComparisonProvider,
): void {
  const { nowMs } = context;
  const { predictor, expiry, entity, metric } = track;
  const instance = instanceOf(context, track);
  if (track.forecast !== null) endIfGone(context, state, track);
  track.startedAtMs = processStartOf(instance) ?? track.startedAtMs;
  track.wasListed ||= instance !== undefined;
  // A server repeats the last sample of a process that has ended.
  const hasEnded = instance?.state !== 'running' || track.sampledAtMs < (track.startedAtMs ?? 0);
  if (track.wasListed && (instance === undefined || (track.type.isFreedByRestart && hasEnded))) return;
  const limit = firstLimitOf(context, track);
  if (!isDue(track, limit, nowMs)) return;
  noteInventoryEnds(context, track, instance);
  track.predictedAtMs = nowMs;
  track.predictedUsed = expiry?.expiresAtMs ?? predictor.used;
  track.firstLimit = limit;
  if (limit?.kind === 'ceiling') track.ceiling = limit.value;
  const isFollowed = expiry === null && !isMostlyCache(state, track) && !isTrackedByContainer(state, track, instance);
  const found = expiry ? expiryForecast(track, expiry, nowMs) : predictUsage(context, state, track, isFollowed);
  const { outlook } = predictor;
  if (found === null) {
    set(state, track, null, null);
    return;
  }
  const trust = track.isQueried ? 'queried' : track.limit === null ? trustOfTrend(context, track) : 'engine';
  const forecast = { ...found, trust };
  const isRaised = (forecast.exhaustion?.stage ?? 'listed') !== 'listed' || outlook?.state === 'predicted';
  const id = track.isRead ? null : findSeries(context.monitor.series, entity, metric);
  const unmeasured = { value: forecast.exhaustion?.used ?? 0, unit: forecast.unit, usual: null, peers: null };
  const numbers = () => (id === null ? unmeasured : numbersOf(id, predictor.used));
  set(state, track, forecast, isRaised ? findingOf(track, forecast, numbers()) : null);
}

function firstLimitOf({ monitor, topology, slos }: AnalysisContext, track: ResourceTrack): Limit | null {
  const { role, entity, metric, isQueried, predictor } = track;
  const given = track.limit ?? metricLimitOf(topology, role === 'bound' ? slos : [], entity, metric);
  if (role === 'usage') return limitOf(monitor, { entity, metric, isQueried, used: predictor.used, given }).limit;
  return given === null ? null : { value: given, source: 'metric', kind: 'cliff', statedBy: 'review' };
}

/**
 * Usage may sit at a limit of unknown kind. A setting is seldom counted exactly as memory and threads are measured, so they
 * may pass it too.
 */
function typeUnder({ kind, source }: Limit, type: ResourceType): ResourceType {
  const isStandIn =
    (type.name === 'memory' || type.name === 'threads') && !['kernel', 'metric', 'gauge'].includes(source);
  return kind === 'cliff' && !isStandIn ? type : { ...type, fullRatio: null };
}

/** Updates where a usage is heading and who consumes it, and returns its forecast. Growth toward a ceiling has none. */
function predictUsage(
  context: AnalysisContext,
  state: ResourceState,
  track: ResourceTrack,
  isFollowed: boolean,
): Forecast | null {
  const { predictor, firstLimit: limit, type } = track;
  const { history, used, renewedAtMs, outlook: before } = predictor;
  const scope = { context, state, track, limit: limit?.value ?? Number.POSITIVE_INFINITY };
  const circumstances = circumstancesOf.bind(null, scope);
  const outlook =
    isFollowed && limit !== null && limit.kind !== 'ceiling'
      ? predictor.predict(typeUnder(limit, type), limit.value, circumstances)
      : null;
  predictor.outlook = outlook;
  noteEnd(context, track, before);
  // A volume always has a size, so stored data without one is only measured twice.
  const isOpen =
    isFollowed && limit === null && track.role === 'usage' && type.name !== 'disk' && type.name !== 'inodes';
  track.openGrowth = isOpen
    ? findOpenGrowth({ history, used, renewedAtMs, unit: type.unit }, track.openGrowth, circumstances)
    : null;
  const growth = outlook?.growth ?? track.openGrowth?.growth;
  track.consumer = growth && track.role === 'usage' ? consumerOf(context, track, growth) : null;
  track.holder = outlook && holderOf(context, state, track, outlook);
  if (outlook !== null) return usageForecast(track, outlook, state.calibration, context.nowMs);
  return track.openGrowth && openForecast(track, track.openGrowth, context.nowMs);
}

/** Notes how a prediction has ended, if the newest outlook ends it. */
function noteEnd({ nowMs, topology }: AnalysisContext, track: ResourceTrack, before: Outlook | null): void {
  const { predictor, firstLimit, type } = track;
  const state = predictor.outlook?.state ?? 'possible';
  if (state === 'full' && before?.state !== 'full') track.ended = { atMs: nowMs, hasRunOut: true };
  if (before?.state !== 'predicted' || state !== 'possible') return;
  const hasFallen = predictor.used < before.used - movedRatio * before.limit;
  const isTreated = hasFallen && wasTreatedSince(topology, track, before.growth?.sinceMs ?? nowMs);
  if (isTreated) predictor.renewed(before.atMs);
  const hasOtherLimit = firstLimit?.kind === 'ceiling' || (firstLimit?.value ?? 0) > 1.02 * before.limit;
  // An operator who frees a disk leaves no trace, and must be paged again the next time.
  track.ended = {
    atMs: nowMs,
    hasRunOut: isTreated || hasOtherLimit ? null : false,
    mayBeCleaned: isData(type) && hasFallen,
  };
}

function isDue(track: ResourceTrack, first: Limit | null, nowMs: number): boolean {
  const { forecast, predictor, expiry, predictedUsed, type, firstLimit } = track;
  const sinceMs = Math.abs(nowMs - track.predictedAtMs);
  if (sinceMs < predictEveryMs.least) return false;
  const limit = first?.value ?? Number.NaN;
  const moved = Math.abs((expiry?.expiresAtMs ?? predictor.used) - predictedUsed);
  const movedMin = first ? movedRatio * limit : expiry ? 0 : openMovedRatio * predictedUsed;
  const isAtLimit = type.fullRatio !== null && expiry === null && predictor.used >= type.fullRatio * limit;
  const waitMs = forecast ? renewEveryMs(forecast.limit?.crossMsP50 ?? 0) / 4 : predictEveryMs.most;
  const hasOtherLimit = forecast !== null && (first?.value !== firstLimit?.value || first?.kind !== firstLimit?.kind);
  return !(moved <= movedMin) || sinceMs >= waitMs || isAtLimit || hasOtherLimit;
}

/** Each container is killed at its own limit, so the sum of a pod counts only where nothing measures them apart. */
function isTrackedByContainer(state: ResourceState, { entity, metric }: ResourceTrack, instance?: Instance): boolean {
  const containers = metric === 'memory.usage' ? (instance?.containers ?? []) : [];
  return containers.some(({ name }) => tracksOf(state, entity, resourceMetric('memory', name)).length > 0);
}

/** An engine's working set is no leak if a server shows that the process itself holds far less. */
function isMostlyCache(state: ResourceState, track: ResourceTrack): boolean {
  if (track.isRead || track.isQueried || track.type.name !== 'memory') return false;
  const [, queried] = tracksOf(state, track.entity, track.metric);
  if (queried?.isRead !== true || track.sampledAtMs - queried.sampledAtMs > 2 * queried.cadenceMs + minuteMs)
    return false;
  const then = track.predictor.history.range(queried.sampledAtMs - minuteMs, track.sampledAtMs)?.low ?? 0;
  return queried.predictor.used < 0.7 * then;
}

function findingOf(
  { predictor: { outlook }, holder }: ResourceTrack,
  forecast: Forecast,
  measured: NonNullable<Finding['numbers']>,
): Finding {
  const { entity, metric, exhaustion, trust, limit, atMs } = forecast;
  const onsetMs = exhaustion?.sinceMs ?? outlook?.growth?.sinceMs ?? atMs;
  const [soonestMs, inMs, latestMs] = [limit?.crossMsP10 ?? 0, limit?.crossMsP50 ?? 0, limit?.crossMsP90 ?? 0];
  const numbers = { ...measured, ...(limit && { limit: limit.value }) };
  const { growingPeers = 0, steadyPeers } = outlook?.circumstances ?? {};
  const peersAlike = growingPeers > 0 && steadyPeers === undefined;
  const when = { inMs, soonestMs, latestMs };
  const isFull = exhaustion?.stage === 'full';
  const [first, ...others] = exhaustion?.reasons ?? [];
  const isTimed = !isFull && exhaustion?.pattern !== 'expiry' && limit !== null;
  const doubt = exhaustion?.doubt;
  return {
    kind: 'trend-to-limit',
    entity,
    metric,
    // Rather late than before the change that caused it.
    sinceMs: Math.round(onsetMs + (atMs - onsetMs) / 10),
    // It doubles as the time left halves, and the signal is then recorded again.
    score: limit === null ? 1 : Math.round(exhaustionHorizonMs / (isFull ? 1_000 : Math.max(10_000, inMs))),
    severity: inMs < criticalWithinMs && doubt === undefined ? 'critical' : 'warning',
    model: exhaustionModel,
    explanation:
      exhaustion === undefined || first === undefined
        ? statement('nears-limit', {
            numbers: { ...numbers, limit: limit?.value ?? 0 },
            perMinute: (outlook?.growth?.perMs ?? 0) * minuteMs,
            ...when,
            peersAlike,
          })
        : statement('runs-out', {
            resource: exhaustion.resource,
            part: exhaustion.part,
            pattern: exhaustion.pattern,
            isFull,
            peersAlike,
            ...(doubt && { doubt }),
            ...(holder?.instanceIds && { clientIds: holder.instanceIds }),
            all: [first, ...(isTimed ? [statement('runs-out-in', when)] : []), ...others],
          }),
    numbers,
    ...(trust === 'queried' && { trust }),
  };
}
