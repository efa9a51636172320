import { type EntityRef, entityKey } from '../../../../model/entity.ts';
import type { ResourceReading } from '../../../../model/observation.ts';
import {
  ExhaustionCalibration,
  type OwnResult,
  type PredictionOutcome,
} from '../../../../model/prediction/calibration.ts';
import { ExpiryTracker } from '../../../../model/prediction/expiry.ts';
import type { Forecast } from '../../../../model/prediction/forecast.ts';
import type { Consumer, Limit } from '../../../../model/prediction/limit.ts';
import type { OpenGrowth } from '../../../../model/prediction/open-growth.ts';
import { ExhaustionPredictor } from '../../../../model/prediction/predictor.ts';
import type { ResourceType } from '../../../../model/prediction/resource.ts';
import { withEnd } from '../../../../model/prediction/run-ends.ts';
import type { Statement } from '../../../../model/statement.ts';
import { median } from '../../../../model/statistics.ts';
import { dayMs, hourMs } from '../../../../model/time.ts';
import type { SeriesId } from '../../../monitor/series-store.ts';
import type { Finding } from '../../signals/finding.ts';

/** `bound` is a series that approaches the bound of its SLO. */
export type TrackRole = ResourceReading['role'] | 'bound';

export interface TrackIdentity {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly role: TrackRole;
  /** Queried readings are kept apart from an engine's, so that no plan rests on them unnoticed. */
  readonly isQueried: boolean;
}

/** The client that holds what a server runs out of. Restarting the server would not end such a leak. */
export interface Holder {
  /** The client's workload; null if nothing tells which client it is. */
  readonly id: string | null;
  /** Set if the server's own sockets show these replicas. Otherwise the client's metrics only suggest it. */
  readonly instanceIds?: readonly string[];
  readonly why: Statement;
}

/** One resource of one entity. */
export interface ResourceTrack extends TrackIdentity {
  readonly key: string;
  readonly part: string | null;
  readonly workloadId: string | null;
  type: ResourceType;
  predictor: ExhaustionPredictor;
  readonly expiry: ExpiryTracker | null;
  /** Fed by readings, which replace the series of the same name. */
  isRead: boolean;
  /** An accepted command measures it. */
  isGauge: boolean;
  /** Nothing but its scrapes shows that the entity exists. */
  isOnlyScraped: boolean;
  /** Whether an inventory has listed the instance. Series that are written to a server belong to no target. */
  wasListed: boolean;
  /** The limit that its readings give; null if the inventory, a setting or an SLO has it. */
  limit: number | null;
  /** The limit that it meets first, as of its last prediction; null if none is known. */
  firstLimit: Limit | null;
  /** The last ceiling that was its first limit. */
  ceiling: number | null;
  /** Set while it grows without a known limit. */
  openGrowth: OpenGrowth | null;
  sampledAtMs: number;
  cadenceMs: number;
  startedAtMs: number | null;
  /** Oldest first. */
  versions: readonly { readonly version: string; readonly sinceMs: number }[];
  predictedAtMs: number;
  predictedUsed: number;
  /** The current forecast, and the finding if it calls for an incident. */
  forecast: Forecast | null;
  finding: Finding | null;
  /** Who accounts for the forecast growth, if the samples show that. */
  consumer: Consumer | null;
  holder: Holder | null;
  /** When a plan last acted on its prediction. */
  treatedAtMs: number | null;
  /** When the last prediction ended, and whether the resource ran out; null if that cannot be known. */
  ended: { readonly atMs: number; readonly hasRunOut: boolean | null; readonly mayBeCleaned?: boolean } | null;
  /** How its last predictions ended, oldest first. */
  results: readonly OwnResult[];
}

export interface ResourceState {
  readonly tracks: Map<string, ResourceTrack>;
  readonly bySeries: Map<SeriesId, ResourceTrack>;
  /** The tracks of each workload's instances, present and past. */
  readonly byWorkload: Map<string, Set<ResourceTrack>>;
  /** What has readings, by `readKindOf`. Series of the same add only page cache and repeated mounts. */
  readonly readKinds: Set<string>;
  /** The tracks that have a forecast, and those of them that have a finding. */
  readonly listed: Set<ResourceTrack>;
  readonly raised: Set<ResourceTrack>;
  /** The forecasts last recorded, by `forecastKey`. */
  readonly written: Map<string, Forecast>;
  /** A track of each forecast that may have changed in this tick. */
  readonly changed: Set<ResourceTrack>;
  /** Histories from before the agent's restart, until their resource is seen. */
  readonly stored: Map<string, string>;
  readonly lastStored: WeakMap<ResourceTrack, { atMs: number; dueAtMs: number; used: number }>;
  calibration: ExhaustionCalibration;
  /** The newest outcome that `calibration` knows. */
  calibratedOn: PredictionOutcome | undefined;
  sweptAtMs: number;
}

export function createResourceState(): ResourceState {
  return {
    tracks: new Map(),
    bySeries: new Map(),
    byWorkload: new Map(),
    readKinds: new Set(),
    listed: new Set(),
    raised: new Set(),
    written: new Map(),
    changed: new Set(),
    stored: new Map(),
    lastStored: new WeakMap(),
    calibration: new ExhaustionCalibration(),
    calibratedOn: undefined,
    sweptAtMs: 0,
  };
}

export function recalibrate(state: ResourceState, outcomes: readonly PredictionOutcome[]): void {
  if (state.calibratedOn === outcomes.at(-1)) return;
  state.calibratedOn = outcomes.at(-1);
  state.calibration = new ExhaustionCalibration(outcomes);
}

export const forecastKey = ({ entity, metric }: Pick<TrackIdentity, 'entity' | 'metric'>): string =>
  `${entityKey(entity)}:${metric}`;

const kindKey = ({ role, isQueried }: Pick<TrackIdentity, 'role' | 'isQueried'>): string =>
  role === 'ceiling' || role === 'load' ? role : isQueried ? 'queried' : 'engine';

/** A server that has readings of one entity has them of all, though its backfill may not have reached each yet. */
export const readKindOf = ({ entity, type, isQueried }: ResourceTrack): string =>
  `${isQueried ? entity.kind : entityKey(entity)} ${type.name}`;

export const trackKey = (identity: TrackIdentity): string => `${kindKey(identity)} ${forecastKey(identity)}`;

const familyKey = (workloadId: string, identity: Omit<TrackIdentity, 'entity'>): string =>
  `${kindKey(identity)} ${workloadId} ${identity.metric}`;

/** The tracks of one resource among a workload's instances. */
export function tracksOfWorkload(
  { byWorkload }: ResourceState,
  workloadId: string | null,
  identity: Omit<TrackIdentity, 'entity'>,
): ResourceTrack[] {
  return workloadId === null ? [] : [...(byWorkload.get(familyKey(workloadId, identity)) ?? [])];
}

/** The engine's track of a resource, and a queried server's. */
export function tracksOf(state: ResourceState, entity: EntityRef, metric: string): ResourceTrack[] {
  return [false, true].flatMap(
    (isQueried) => state.tracks.get(trackKey({ entity, metric, role: 'usage', isQueried })) ?? [],
  );
}

/** The forecast that stands for a resource; null if it is not expected to run out. */
export function currentForecast(state: ResourceState, entity: EntityRef, metric: string): Forecast | null {
  return leadingTrack(tracksOf(state, entity, metric))?.forecast ?? null;
}

/** An engine's finding comes first, because an unattended plan can rest on it. */
export function leadingTrack(tracks: readonly ResourceTrack[]): ResourceTrack | undefined {
  return tracks.find(({ finding }) => finding !== null) ?? tracks.find(({ forecast }) => forecast !== null);
}

const noResults: readonly OwnResult[] = [];
const resultsMax = 8;

/** Notes how the track's last prediction ended, once for all the records that stated it. */
export function noteOwnResult(track: ResourceTrack): void {
  const { ended, results } = track;
  if (ended === null || ended.hasRunOut === null || ended.mayBeCleaned || results.at(-1)?.atMs === ended.atMs) return;
  track.results = [...results, { atMs: ended.atMs, came: ended.hasRunOut }].slice(-resultsMax);
}

export function addTrack(
  state: ResourceState,
  fields: TrackIdentity & Pick<ResourceTrack, 'part' | 'workloadId' | 'type'>,
): ResourceTrack {
  // Not spread: V8 would store the fields that follow outside the object.
  const { entity, metric, role, isQueried, part, workloadId, type } = fields;
  const track: ResourceTrack = {
    entity,
    metric,
    role,
    isQueried,
    part,
    workloadId,
    type,
    key: trackKey(fields),
    predictor: new ExhaustionPredictor(),
    expiry: fields.role === 'expiry' ? new ExpiryTracker() : null,
    isRead: false,
    isGauge: false,
    wasListed: false,
    isOnlyScraped: false,
    limit: null,
    firstLimit: null,
    ceiling: null,
    openGrowth: null,
    sampledAtMs: Number.NEGATIVE_INFINITY,
    cadenceMs: 0,
    startedAtMs: null,
    versions: [],
    predictedAtMs: Number.NEGATIVE_INFINITY,
    predictedUsed: Number.NaN,
    forecast: null,
    finding: null,
    consumer: null,
    holder: null,
    treatedAtMs: null,
    ended: null,
    results: noResults,
  };
  state.tracks.set(track.key, track);
  if (track.workloadId === null) return track;
  const key = familyKey(track.workloadId, track);
  state.byWorkload.set(key, (state.byWorkload.get(key) ?? new Set()).add(track));
  return track;
}

/** Gives a new instance the history of the replica that it most likely replaces: the one that reported least lately. */
export function inheritHistory(state: ResourceState, track: ResourceTrack): void {
  const { history } = track.predictor;
  const isRecent = ({ sampledAtMs }: ResourceTrack) => sampledAtMs > history.firstAtMs - hourMs;
  const older = tracksOfWorkload(state, track.workloadId, track)
    .filter(({ predictor }) => predictor.history.firstAtMs < history.firstAtMs - 2 * track.cadenceMs - 60_000)
    .sort((a, b) => a.sampledAtMs - b.sampledAtMs);
  const earlier = older.find(isRecent) ?? older.at(-1);
  if (earlier === undefined) return;
  track.versions = [...earlier.versions.filter(({ sinceMs }) => sinceMs < history.firstAtMs), ...track.versions];
  track.results = earlier.results;
  const { renewedAtMs, interruptedAtMs, outlook } = earlier.predictor;
  // A replacement may start before the replica that it renews has ended.
  const isRenewal = outlook !== null && outlook.state !== 'possible';
  track.predictor.renewedAtMs = isRenewal ? [...renewedAtMs, history.firstAtMs] : renewedAtMs;
  const hasStopped = track.type.isFreedByRestart && earlier.sampledAtMs < track.sampledAtMs;
  track.predictor.interruptedAtMs = hasStopped ? withEnd(interruptedAtMs, history.firstAtMs) : interruptedAtMs;
  history.inherit(earlier.predictor.history);
}

const silentMs = { replaced: hourMs, last: 7 * dayMs };

/** Forgets what no longer reports. A workload keeps its last replica's history for a successor. */
export function sweepTracks(state: ResourceState, nowMs: number): void {
  for (const track of state.tracks.values()) {
    const ageMs = nowMs - track.sampledAtMs;
    if (ageMs < silentMs.replaced || state.listed.has(track)) continue;
    const family = track.workloadId === null ? undefined : state.byWorkload.get(familyKey(track.workloadId, track));
    const isReplaced = family?.values().some(({ sampledAtMs }) => sampledAtMs > track.sampledAtMs);
    // Workloads that run once would otherwise pile up.
    const livedMs = track.sampledAtMs - track.predictor.history.firstAtMs;
    if (!isReplaced && ageMs < Math.min(silentMs.last, 4 * livedMs)) continue;
    state.tracks.delete(track.key);
    family?.delete(track);
    if (track.isRead && !track.isQueried) state.readKinds.delete(readKindOf(track));
    if (family?.size === 0 && track.workloadId !== null) state.byWorkload.delete(familyKey(track.workloadId, track));
  }
  for (const [id, track] of state.bySeries) if (state.tracks.get(track.key) !== track) state.bySeries.delete(id);
}

/** How far ahead at least half of the resources can be predicted; 0 without any history. */
export function supportedHorizonMs({ tracks }: ResourceState): number {
  const horizons = [...tracks.values()].flatMap(({ role, predictor: { horizonMs } }) =>
    role === 'usage' && horizonMs > 0 ? horizonMs : [],
  );
  return horizons.length === 0 ? 0 : median(horizons);
}
