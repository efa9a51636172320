import { containerOf } from '../../../../model/cluster/containers.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { Growth } from '../../../../model/prediction/growth.ts';
import type { Circumstances } from '../../../../model/prediction/predictor.ts';
import { isData, resourceMetric } from '../../../../model/prediction/resource.ts';
import { median, sum } from '../../../../model/statistics.ts';
import { hourMs, minuteMs } from '../../../../model/time.ts';
import { findSeries } from '../../../monitor/series-store.ts';
import { counterIncrease, peekSeriesWindow } from '../../../monitor/series-window.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { type ResourceState, type ResourceTrack, tracksOfWorkload } from './tracks.ts';

interface Scope {
  readonly context: AnalysisContext;
  readonly state: ResourceState;
  readonly track: ResourceTrack;
  readonly limit: number;
}

/** More replicas than this say no more. */
const peersMax = 12;
const loadFactorMin = 1.3;
const lullSteps = 8;

/** Reads the load, the other replicas, the program's own ceiling and the deploys over the time of a growth. */
export function circumstancesOf(scope: Scope, growth: Growth): Circumstances {
  // An indicator that a partial remedy has lowered may well rise again.
  if (scope.track.role === 'bound')
    return { riseNeeded: Math.max(0.25, noiseOf(growth, scope.limit)), fallNeeded: 0.6 };
  if (isBounded(scope, growth)) return { isBounded: true };
  const { type, entity, startedAtMs, ceiling } = scope.track;
  // More requests write more data, but the disk is no less full for it.
  const loadFactor = isData(type) ? undefined : loadFactorOf(scope, growth);
  const version = versionAtOnset(scope.track, growth);
  return {
    ...(ceiling !== null && ceiling < scope.limit && { ceiling }),
    ...(loadFactor !== undefined && { loadFactor }),
    ...(entity.kind === 'instance' && comparePeers(scope, growth)),
    ...(version !== undefined && { version }),
    ...(startedAtMs !== null && { startedAtMs }),
  };
}

/** An SLO's indicator is noisier than a resource, so its rise must stand out from its ripple too. */
const noiseOf = ({ ripple, peak }: Growth, limit: number): number =>
  (3 * ripple) / Math.max(0.005 * limit, limit - peak);

const isCurrent = ({ sampledAtMs, cadenceMs }: ResourceTrack, { track }: Scope): boolean =>
  track.sampledAtMs - sampledAtMs < Math.max(minuteMs, 3 * cadenceMs);

/** The entity's own tracks of a role, or else its workload's: an exporter is often a target of its own. */
function relatedTracks(scope: Scope, role: 'ceiling' | 'load', metric: string): ResourceTrack[] {
  const { state, track } = scope;
  const all = tracksOfWorkload(state, track.workloadId, { role, metric, isQueried: true }).filter((other) =>
    isCurrent(other, scope),
  );
  const own = all.filter(({ entity }) => entity.id === track.entity.id);
  return own.length > 0 ? own : all.slice(0, peersMax);
}

function isBounded(scope: Scope, { sinceMs, base, peak }: Growth): boolean {
  const { context, track, limit } = scope;
  // A program reports its ceiling without knowing its container.
  const isOfContainer = containerOf(context.topology.instances.get(track.entity.id), track.part) !== undefined;
  const ceilings = relatedTracks(
    scope,
    'ceiling',
    isOfContainer ? resourceMetric(track.type.name, null) : track.metric,
  );
  return (
    ceilings.length > 0 &&
    ceilings.every(({ predictor: { history }, limit: ceiling }) => {
      if (ceiling === null || ceiling > 0.9 * limit) return false;
      if (peak <= ceiling) return true;
      const quarterMs = (track.sampledAtMs - sinceMs) / 4;
      const first = history.range(sinceMs, sinceMs + quarterMs);
      const whole = history.range(sinceMs, track.sampledAtMs);
      if (first === null || whole === null) return false;
      // Growth outside what the ceiling limits, such as native memory, is not bounded by it.
      const share = Math.min(1, (whole.high - first.low) / (peak - base));
      return share >= 0.6 && peak + Math.max(0, ceiling - whole.high) / share < 0.98 * limit;
    })
  );
}

/** Usage is a fixed part plus a part per request, so it cannot grow by a larger factor than the load that causes it. */
function loadFactorOf(scope: Scope, { sinceMs, base, trough }: Growth): number | undefined {
  const stepMs = (scope.track.sampledAtMs - sinceMs) / 4;
  const loads = [0, 1, 2, 3].flatMap(
    (step) => loadOf(scope, sinceMs + step * stepMs, sinceMs + (step + 1) * stepMs) ?? [],
  );
  const [first, second, third, last] = loads;
  if (first === undefined || second === undefined || third === undefined || last === undefined) return undefined;
  const rise = last - first;
  // A load that stepped up once and then stayed does not explain growth that goes on.
  const keepsRising = last - third > 0.1 * rise && third > second;
  const factor = Math.min(99, last / Math.max(first, 1e-9));
  const grown = (base + (7 / 8) * (trough - base)) / (base + (trough - base) / 8);
  const follows = keepsRising && factor >= loadFactorMin && grown <= 1.25 * factor;
  return follows && !roseThroughLull(scope, sinceMs) ? factor : 1;
}

/**
 * Usage that follows the load falls when the load does. Over hours, lulls are the daily cycle, and say nothing about a trend
 * in the load.
 */
function roseThroughLull(scope: Scope, sinceMs: number): boolean {
  const { sampledAtMs, predictor } = scope.track;
  if (sampledAtMs - sinceMs > hourMs) return false;
  const stepMs = (sampledAtMs - sinceMs) / lullSteps;
  const steps = Array.from({ length: lullSteps }, (_, step) => {
    const [fromMs, toMs] = [sinceMs + step * stepMs, sinceMs + (step + 1) * stepMs];
    return {
      load: loadOf(scope, fromMs, toMs) ?? Number.NaN,
      used: predictor.history.range(fromMs, toMs)?.low ?? Number.NaN,
    };
  });
  return steps.some((later, index) =>
    steps.slice(0, index).some(({ load, used }) => later.load * loadFactorMin < load && later.used > used),
  );
}

/** Requests or tasks per second; null if they are not measured. */
function loadOf(scope: Scope, fromMs: number, toMs: number): number | null {
  const ranges = relatedTracks(scope, 'load', 'load').flatMap(
    ({ predictor }) => predictor.history.range(fromMs, toMs) ?? [],
  );
  if (ranges.length > 0) return sum(ranges.map(({ low, high }) => low + high)) / (2 * ranges.length);
  const { entity, workloadId } = scope.track;
  const workload: EntityRef = { kind: 'workload', id: workloadId ?? '' };
  const { series } = scope.context.monitor;
  const id =
    findSeries(series, entity, 'work.completed') ??
    findSeries(series, workload, 'call.rate') ??
    findSeries(series, workload, 'work.completed');
  if (id === null) return null;
  const { hours, means } = series.hourly.read(id);
  const hourly = means.filter(
    (_, index) =>
      Math.abs((hours[index] ?? 0) * hourMs + hourMs / 2 - (fromMs + toMs) / 2) <= (toMs - fromMs + hourMs) / 2,
  );
  if (series.names.isCounter(id)) {
    const counted = counterIncrease(series, id, fromMs, toMs);
    if (counted !== null) return (1_000 * counted.increase) / counted.overMs;
  } else {
    const { values } = peekSeriesWindow(series, id, fromMs, toMs);
    if (values.length > 0) return sum(values) / values.length;
  }
  return hourly.length > 0 ? sum(hourly) / hourly.length : null;
}

function comparePeers(scope: Scope, { sinceMs, base, trough }: Growth): Circumstances {
  const { state, track } = scope;
  const nowMs = track.sampledAtMs;
  const quarterMs = (nowMs - sinceMs) / 4;
  const peers = tracksOfWorkload(state, track.workloadId, track)
    .filter((peer) => peer !== track && isCurrent(peer, scope))
    .slice(0, peersMax)
    .flatMap(({ predictor: { history } }) => {
      const [first, last, whole] = [
        history.range(sinceMs, sinceMs + quarterMs),
        history.range(nowMs - quarterMs, nowMs),
        history.range(sinceMs, nowMs),
      ];
      return first && last && whole
        ? { rise: last.low - first.low, swing: whole.high - whole.low, peak: whole.high }
        : [];
    });
  const steady = peers.filter(({ swing }) => swing < (trough - base) / 2);
  const growingPeers = peers.filter(({ rise }) => rise > (trough - base) / 3).length;
  if (steady.length < 2 || steady.length <= peers.length / 2) return { growingPeers };
  return { growingPeers, steadyPeers: { count: steady.length, peak: median(steady.map(({ peak }) => peak)) } };
}

/** The version that replaced another when the growth began, or when the first of a recurring leak did. */
function versionAtOnset({ versions, predictor, sampledAtMs }: ResourceTrack, { sinceMs }: Growth): string | undefined {
  const [firstEndMs = sampledAtMs] = predictor.renewedAtMs;
  const slackMs = (sampledAtMs - sinceMs) / 2 + minuteMs;
  const deploys = versions.slice(1);
  const beforeFirst = deploys.findLast((deploy) => deploy.sinceMs < firstEndMs);
  if (firstEndMs < sampledAtMs && beforeFirst !== undefined && firstEndMs - beforeFirst.sinceMs < 8 * slackMs)
    return beforeFirst.version;
  return deploys.findLast((deploy) => Math.abs(deploy.sinceMs - sinceMs) <= slackMs)?.version;
}
