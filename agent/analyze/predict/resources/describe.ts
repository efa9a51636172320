import { phrase } from '../../../../model/messages/language.ts';
import type { ExhaustionCalibration } from '../../../../model/prediction/calibration.ts';
import { type Exhaustion, type ExhaustionStage, exhaustionStages } from '../../../../model/prediction/exhaustion.ts';
import type { ExpiryTracker } from '../../../../model/prediction/expiry.ts';
import type { Forecast } from '../../../../model/prediction/forecast.ts';
import type { OpenGrowth } from '../../../../model/prediction/open-growth.ts';
import { exhaustionHorizonMs, type Outlook } from '../../../../model/prediction/predictor.ts';
import { exhaustionTitle } from '../../../../model/prediction/signal.ts';
import { type Statement, statement, templated } from '../../../../model/statement.ts';
import { dayMs, hourMs, minuteMs } from '../../../../model/time.ts';
import { describeConsumer } from './holders.ts';
import type { ResourceTrack } from './tracks.ts';

/** Time enough to be woken, look and act. A certificate may need another party. */
const pageWithinMs = { usage: 4 * hourMs, expiry: dayMs };
/**
 * In its first minutes, a leak looks just like a pool or a cache that fills to a ceiling which nothing states. Those level
 * off below this share of the limit, so the page for such a rise waits for that share, or until little time is left.
 */
const youngRise = { grownMs: 15 * minuteMs, usedRatio: 0.8, leftMs: 3 * minuteMs };
const texts = {
  missedBefore: phrase('{0} of its last {1} predictions did not come true'),
  setting: phrase('the limit is its setting {0}'),
  file: phrase('the limit is {0} in {1}'),
  assumed: phrase('the limit is the default of {0}'),
  unknownKind: phrase('it is not known whether work fails at that limit, so nobody is paged'),
  noLimit: phrase('no limit is known, so nobody is paged'),
  stateKind: phrase('If work fails at that limit, say so in a profile or a gauge. The agent then pages in time.'),
  stateLimit: phrase('Check whether this is a leak. If work fails at some level, add a gauge with that limit.'),
  restartClient: phrase('Restart the client {0} before then, and make it close or reuse its connections.'),
  fixDefect: phrase('The growth has returned, so it is a defect in {0} to fix at its source.'),
};
const steps = 12;
const earlierPoints = 24;
export const exhaustionModel = 'trough-trend';

/** How often a forecast is renewed. */
export const renewEveryMs = (leftMs: number): number => Math.max(minuteMs, Math.min(hourMs, leftMs / 20));

type Band = readonly [p10: number, p50: number, p90: number];

function forecastOf(track: ResourceTrack, nowMs: number, band: Band, limit: number, from: number): Forecast {
  const [p10, p50, p90] = band;
  const stepMs = Math.round(Math.max(minuteMs, 1.25 * p90) / steps);
  const path = (inMs: number) =>
    Array.from({ length: steps }, (_, step) => {
      const value = inMs === 0 ? from : from + ((limit - from) * stepMs * (step + 1)) / inMs;
      return Number(Math.max(0, value).toPrecision(5));
    });
  return {
    type: 'forecast',
    atMs: nowMs,
    entity: track.entity,
    metric: track.metric,
    unit: track.type.unit,
    model: exhaustionModel,
    stepMs,
    q10: path(p90),
    q50: path(p50),
    q90: path(p10),
    limit: { value: limit, crossMsP10: p10, crossMsP50: p50, crossMsP90: p90 },
    pastErrorRatio: null,
    pastCoverageRatio: null,
    standsForMs: Math.round(2 * renewEveryMs(p50) + 2 * track.cadenceMs),
  };
}

export function usageForecast(
  track: ResourceTrack,
  outlook: Outlook,
  calibration: ExhaustionCalibration,
  nowMs: number,
): Forecast {
  const { growth, used, limit, state, circumstances, endedAtMs, strength } = outlook;
  const band = calibration.band(outlook);
  const sinceMs = growth?.sinceMs ?? track.forecast?.exhaustion?.sinceMs ?? nowMs;
  const forecast = {
    ...forecastOf(track, nowMs, band, limit, state === 'full' ? used : Math.min(limit, growth?.peak ?? used)),
    earlier: recentUsage(track, nowMs - Math.max(10 * minuteMs, 1.5 * (nowMs - sinceMs)), used),
  };
  if (track.role === 'bound') return forecast;
  const { type, part, entity } = track;
  const followsLoad = (circumstances.loadFactor ?? 1) > 1;
  const pattern = followsLoad ? 'load' : patternOf(track);
  const doubt = track.firstLimit?.kind === 'unknown' ? ({ doubt: 'unknown-kind' } as const) : undefined;
  const [firstEndMs] = endedAtMs;
  const recurs = firstEndMs !== undefined && {
    times: endedAtMs.length,
    everyMs: Math.round((nowMs + band[1] - firstEndMs) / endedAtMs.length),
  };
  const isUnsure = state === 'possible' && strength < 1;
  const results = track.results.filter(({ atMs }) => nowMs - atMs < exhaustionHorizonMs);
  const misses = results.filter(({ came }) => !came).length;
  const isUrgent =
    !type.neverPages &&
    band[0] <= pageWithinMs.usage &&
    !isYoungRise(outlook) &&
    calibration.justifiesPage(outlook, results);
  const stage = doubt ? 'notify' : stageOf(track, isUrgent);
  const exhaustion: Exhaustion = {
    resource: type.name,
    part,
    stage: state === 'predicted' ? stage : state === 'full' ? 'full' : 'listed',
    ...doubt,
    used,
    pattern,
    probability: state === 'full' || isUnsure || doubt ? null : calibration.probability(outlook, results),
    sinceMs,
    ...(circumstances.version !== undefined && { version: circumstances.version }),
    ...(recurs && { recurs }),
    title: exhaustionTitle(entity.id, { resource: type.name, part, pattern, isFull: state === 'full', ...doubt }),
    reasons: [
      ...reasonsOf(outlook, type.unit, pattern).toSpliced(1, 0, ...consumerReasonOf(track)),
      ...limitReasonsOf(track),
      ...(recurs ? [statement('leak-recurs', recurs)] : []),
      ...(misses > 0 && state !== 'full' ? [templated(texts.missedBefore, misses, results.length)] : []),
      ...(isUnsure ? [statement('may-level-off')] : []),
    ],
    advice: followsLoad ? statement('add-capacity') : adviceOf(track, Boolean(recurs)),
  };
  return { ...forecast, exhaustion };
}

/** Growth without a known limit. Its chart goes on as far ahead as half of its past. */
export function openForecast(track: ResourceTrack, { growth, isNotable }: OpenGrowth, nowMs: number): Forecast {
  const { type, part, entity, predictor } = track;
  const [{ used }, { perMs, sinceMs }] = [predictor, growth];
  const overMs = nowMs - sinceMs;
  const facts = { resource: type.name, part, pattern: patternOf(track), doubt: 'no-limit' } as const;
  const aheadMs = Math.round(overMs / 2);
  return {
    ...forecastOf(track, nowMs, [aheadMs / 2, aheadMs, 2 * aheadMs], used + perMs * aheadMs, used),
    limit: null,
    earlier: recentUsage(track, nowMs - Math.max(10 * minuteMs, 1.5 * overMs), used),
    exhaustion: {
      ...facts,
      stage: isNotable ? 'notify' : 'listed',
      used,
      probability: null,
      sinceMs,
      title: exhaustionTitle(entity.id, { ...facts, isFull: false }),
      reasons: [
        statement('grows-without-limit', { used, unit: type.unit, perMs, overMs }),
        ...consumerReasonOf(track),
        templated(texts.noLimit),
      ],
      advice: templated(texts.stateLimit),
    },
  };
}

const patternOf = ({ type, entity, holder }: ResourceTrack): Exhaustion['pattern'] =>
  type.isFreedByRestart && entity.kind === 'instance' && !holder?.instanceIds ? 'leak' : 'growth';

function isYoungRise({ growth, atMs, limit, leftMs, endedAtMs, circumstances }: Outlook): boolean {
  if (growth === null || endedAtMs.length > 0 || circumstances.steadyPeers !== undefined) return false;
  const isEarly = growth.peak < youngRise.usedRatio * limit && leftMs > youngRise.leftMs;
  return isEarly && atMs - growth.sinceMs < youngRise.grownMs;
}

function consumerReasonOf({ holder, consumer, type }: ResourceTrack): Statement[] {
  if (holder !== null) return [holder.why];
  return consumer === null ? [] : [describeConsumer(consumer, type.unit)];
}

/** Where a limit comes from, unless the kernel or a metric gives it. */
function limitReasonsOf({ firstLimit }: ResourceTrack): Statement[] {
  const { setting, path, source, kind } = firstLimit ?? {};
  const text = source === 'default' ? texts.assumed : path === undefined ? texts.setting : texts.file;
  return [
    ...(setting === undefined ? [] : [templated(text, setting, path ?? '')]),
    ...(kind === 'unknown' ? [templated(texts.unknownKind)] : []),
  ];
}

function adviceOf({ type, entity, workloadId, holder, firstLimit }: ResourceTrack, recurs: boolean): Statement {
  if (firstLimit?.kind === 'unknown') return templated(texts.stateKind);
  if (type.name === 'memory' && entity.kind === 'node') return statement('free-node-memory');
  const repair = holder?.id ? templated(texts.restartClient, holder.id) : templated(type.advice);
  const culprit = holder?.id ?? workloadId;
  return recurs && culprit !== null ? templated('{0} {1}', templated(texts.fixDefect, culprit), repair) : repair;
}

/** A prediction that has paged does not step back, so that it does not page again. */
function stageOf({ forecast }: ResourceTrack, isUrgent: boolean): ExhaustionStage {
  const before = exhaustionStages.indexOf(forecast?.exhaustion?.stage ?? 'listed');
  return isUrgent || before >= exhaustionStages.indexOf('page') ? 'page' : 'notify';
}

function reasonsOf(outlook: Outlook, unit: string, pattern: Exhaustion['pattern']): Statement[] {
  const { growth, used, limit, state, isStalled, atMs } = outlook;
  const { loadFactor, steadyPeers, growingPeers = 0, version } = outlook.circumstances;
  const usage = { used, limit, unit };
  const measured =
    state === 'full' || growth === null
      ? statement('resource-full', usage)
      : isStalled
        ? statement('resource-stalls', usage)
        : statement('resource-grows', { ...usage, perMs: growth.perMs, overMs: atMs - growth.sinceMs });
  const above = state === 'full' || growth === null ? 0 : growth.peak - growth.trough;
  return [
    measured,
    above > 0.05 * limit && statement('usual-peak', { above, unit }),
    pattern === 'load' && statement('follows-load', { factor: loadFactor ?? 1 }),
    loadFactor === 1 && statement('load-did-not-rise'),
    steadyPeers !== undefined && statement('peers-are-steady', { count: steadyPeers.count }),
    steadyPeers === undefined && growingPeers > 0 && statement('replicas-grow-alike', { count: growingPeers + 1 }),
    version !== undefined && statement('began-with-version', { text: version }),
  ].filter((reason) => reason !== false);
}

function recentUsage({ predictor: { history } }: ResourceTrack, wantedFromMs: number, used: number) {
  const fromMs = Math.max(wantedFromMs, history.firstAtMs);
  const stepMs = (history.lastAtMs - fromMs) / earlierPoints;
  const points = Array.from({ length: stepMs > 0 ? earlierPoints - 1 : 0 }, (_, step) => {
    const atMs = Math.round(fromMs + (step + 1) * stepMs);
    const range = history.range(atMs - stepMs, atMs);
    return range === null ? [] : { atMs, value: Number(range.high.toPrecision(5)) };
  });
  return [...points.flat(), { atMs: history.lastAtMs, value: used }];
}

/** Null while the expiry is beyond the horizon. */
export function expiryForecast(track: ResourceTrack, expiry: ExpiryTracker, nowMs: number): Forecast | null {
  const { type, part, entity } = track;
  const inMs = expiry.expiresAtMs - nowMs;
  const noticeMs = expiry.noticeMs(type.noticeMs);
  if (!(inMs <= expiry.horizonMs(Math.max(exhaustionHorizonMs, noticeMs)))) return null;
  const leftMs = Math.max(0, inMs);
  const isFull = leftMs === 0;
  const isUrgent = leftMs <= Math.min(pageWithinMs.expiry, noticeMs / 2);
  const exhaustion: Exhaustion = {
    resource: type.name,
    part,
    stage: isFull ? 'full' : isUrgent ? 'page' : leftMs <= noticeMs ? 'notify' : 'listed',
    used: leftMs,
    pattern: 'expiry',
    probability: null,
    sinceMs: Math.min(nowMs, expiry.expiresAtMs - noticeMs),
    title: exhaustionTitle(entity.id, { resource: type.name, part, pattern: 'expiry', isFull }),
    reasons: [statement('expires-in', { inMs })],
    advice: templated(type.advice),
  };
  return { ...forecastOf(track, nowMs, [leftMs, leftMs, leftMs], 0, leftMs), earlier: [], exhaustion };
}
