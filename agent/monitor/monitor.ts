import type { ClusterId, EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type {
  ClusterEvent,
  DiskReading,
  Hearsay,
  InventoryObservation,
  LogLine,
  Observation,
  Report,
  SecurityObservation,
  SpanRecord,
  Trust,
} from '../../model/observation.ts';
import type { UserCause } from '../../model/user-cause.ts';
import { type IntegrationRole, trustOf } from '../integration.ts';
import { type Aliases, inward } from './aliases.ts';
import { Baseline } from './baseline.ts';
import { CallMap } from './calls/call-map.ts';
import { callSamples } from './calls/told-calls.ts';
import { addEvent, queueSecurityEvent } from './event-queues.ts';
import { forgetEvents } from './forget-events.ts';
import { isKnown } from './inventory-index.ts';
import { LogWindow } from './log-window.ts';
import { enginesStandAlone } from './match-members.ts';
import type { SourcedPart } from './merge-inventory.ts';
import { isSameVersion, mergeInventory } from './merge-inventory.ts';
import { ownerOf, tellsOf } from './owners.ts';
import { type Pushed, pusherOf, type Shares } from './pushed-shares.ts';
import { renameObservation } from './rename.ts';
import { renameParts } from './rename-parts.ts';
import { seriesName } from './series-name.ts';
import type { AppendResult, SeriesStore } from './series-store.ts';
import { aheadMsMax, createSeriesStore, findSeries } from './series-store.ts';
import { beyondScope, noteHeard, type Scopes, type Sources, scopesOf, takeSample } from './sources.ts';
import { UserCauses } from './user-causes.ts';

export interface MonitorOptions {
  readonly clusterId: ClusterId;
  /** What is configured to watch the cluster, in that order. */
  readonly integrations?: readonly IntegrationRole[];
  readonly causes?: readonly UserCause[] | undefined;
  readonly maxSeries?: number;
  /** A higher bound for series that are queried or scraped. */
  readonly queriedSeriesMax?: number;
  readonly samplesPerSeries?: number;
  /** How long events are kept. */
  readonly eventsKeptMs?: number;
}

/** Samples and lines of sources that are trusted alike. */
export interface Told {
  readonly series: SeriesStore;
  readonly logs: LogWindow;
}

/** Why something that a source told was not taken. */
export type Refusal =
  | Exclude<AppendResult, 'stored' | 'reordered' | 'duplicate'>
  /** Somebody whose word goes farther tells it, or only they may. */
  | 'known-better'
  /** Measured of something that nobody tells of. */
  | 'unknown-entity'
  /** Measured when our clock has not been yet. */
  | 'ahead-of-time'
  /** More than one tick has time for. */
  | 'too-much-at-once'
  /** Its owner does not want it, or not so much of it. */
  | 'out-of-scope'
  | 'too-many-series'
  | 'too-many-bytes';

/** The agent's picture of the cluster: what was observed, when, and how well. Owned and changed by the loop alone. */
export interface Monitor extends Told {
  readonly clusterId: ClusterId;
  readonly integrations: readonly IntegrationRole[];
  readonly causes: UserCauses;
  /** When anything was observed first; null before. */
  beganAtMs: number | null;
  /** What engines tell: all that is acted on, and all that holds an act back. */
  inventory: Inventory | null;
  /** The same with what only servers that we query tell of. It is shown, watched and told to people. */
  sight: Inventory | null;
  /** What others than engines told, each level of trust apart: none of it enters a series that an engine feeds. */
  readonly hearsay: Map<Hearsay, Told>;
  /** Who calls whom, as traces that are pushed tell it. */
  readonly calls: CallMap;
  /** How good each source is: what of it was not taken, by reason. */
  readonly refused: Map<string, Map<Refusal, number>>;
  /** What arrives from whom, and what each may tell. */
  readonly sources: Sources;
  readonly scopes: Scopes;
  /** In order of their time, oldest first, over the last half hour; of people over the last day. */
  readonly events: ClusterEvent[];
  /** What others had to say since it was last taken from here, with how far each is trusted. */
  readonly reports: { readonly trust: Trust; readonly report: Report }[];
  /** The newest reading of each disk by its serial number, until it is taken from here. */
  readonly disks: Map<string, DiskReading>;
  /** Security events, until the detector takes them from here. */
  readonly security: SecurityObservation[];
  /** The last picture of each source, by the agent's ids. */
  readonly parts: Map<string, SourcedPart>;
  /** The same under the sources' own ids. */
  readonly told: Map<string, SourcedPart>;
  /** What sources call otherwise than the agent; without those that do not. */
  aliases: ReadonlyMap<string, Aliases>;
  /** Those of the aliases that name an entity of another source. */
  matches: ReadonlyMap<string, Aliases>;
  /** Usual interval between full pictures per source, ms. */
  readonly cadenceMs: Map<string, number>;
  readonly eventsKeptMs: number;
  readonly queriedSeriesMax: number;
  readonly baseline: Baseline;
  /** What a collapse of the list of instances is measured against. */
  baselineInstances(nowMs: number): number;
  /**
   * Age in ms of the oldest picture by the owners of these entities; of all sources without a list. A picture from the
   * future is as far from the truth as one from the past: some clock is wrong.
   */
  dataAgeMs(nowMs: number, entities?: readonly EntityRef[]): number;
}

const minuteMs = 60_000;

export function createMonitor(options: MonitorOptions): Monitor {
  // 720 samples are one hour at a 5 s cadence; 20,000 series then take some 50 MB with their weeks, and thrice that where
  // values have all their binary digits.
  const { clusterId, maxSeries = 20_000, samplesPerSeries = 720 } = options;
  const monitor: Monitor = {
    clusterId,
    integrations: options.integrations ?? [],
    causes: new UserCauses(options.causes),
    beganAtMs: null,
    inventory: null,
    sight: null,
    series: createSeriesStore({ maxSeries, samplesPerSeries }),
    logs: new LogWindow(),
    hearsay: new Map(),
    refused: new Map(),
    sources: new Map(),
    scopes: scopesOf(options.integrations ?? []),
    events: [],
    reports: [],
    disks: new Map(),
    security: [],
    parts: new Map(),
    told: new Map(),
    aliases: new Map(),
    matches: new Map(),
    cadenceMs: new Map(),
    eventsKeptMs: options.eventsKeptMs ?? 30 * minuteMs,
    queriedSeriesMax: Math.max(maxSeries, options.queriedSeriesMax ?? 0),
    calls: new CallMap(),
    baseline: new Baseline(),
    baselineInstances: (nowMs) => monitor.baseline.most(monitor.inventory?.workloads ?? [], nowMs),
    dataAgeMs: (nowMs, entities) => dataAgeMs(monitor, nowMs, entities),
  };
  return monitor;
}

/** Series that may be pushed to us: 40 MB at most. */
const pushedSeriesMax = 5_000;
/** What has gone to another agent of a group must soon make room for what stays, ms. */
const shareSilentMs = 3 * minuteMs;

function toldBy(monitor: Monitor, trust: Trust): Told {
  if (trust === 'engine') return monitor;
  const known = monitor.hearsay.get(trust);
  if (known !== undefined) return known;
  const { options } = monitor.series;
  const hasShare = monitor.integrations.some(({ isShare }) => isShare);
  const pushed = hasShare ? { silentMs: shareSilentMs } : { maxSeries: pushedSeriesMax };
  const bounds = trust === 'pushed' ? pushed : { maxSeries: monitor.queriedSeriesMax, forgetsFrom: options.maxSeries };
  const told: Told = { series: createSeriesStore({ ...options, ...bounds }), logs: new LogWindow() };
  monitor.hearsay.set(trust, told);
  return told;
}

/**
 * What a process writes is worth the same whether an engine hands it over or we read it ourselves: it is text, which tips no
 * diagnosis. Only what is pushed may not even come from that process.
 */
function linesOf(monitor: Monitor, trust: Trust): LogWindow {
  return trust === 'pushed' ? toldBy(monitor, trust).logs : monitor.logs;
}

/** The cluster as it looks to who hears samples and lines of one level of trust only. */
export function asTold(monitor: Monitor, trust: Trust): Monitor {
  return trust === 'engine' ? monitor : { ...monitor, ...toldBy(monitor, trust) };
}

/** Takes one batch of observations into the picture. Never throws on what a source says. */
export function observe(
  monitor: Monitor,
  nowMs: number,
  observations: readonly Observation[],
  trust: Trust = 'engine',
): void {
  monitor.beganAtMs ??= nowMs;
  let pictured = false;
  for (const told of observations) {
    const observation = byOurNames(monitor, told);
    // Lines that we read ourselves need no store apart.
    const { series } = observation.kind === 'metric' ? toldBy(monitor, trust) : monitor;
    const refusal =
      beyondScope(monitor, series, observation, nowMs) ??
      (trust === 'engine' ? null : whyNotTaken(monitor, nowMs, observation, trust));
    if (refusal !== null) {
      refuse(monitor, observation.source, refusal);
      continue;
    }
    if (observation.kind !== 'metric' && observation.kind !== 'inventory')
      noteHeard(monitor.sources, observation, nowMs);
    switch (observation.kind) {
      case 'metric': {
        const result = takeSample(monitor.sources, series, observation, nowMs);
        if (result !== 'stored' && result !== 'reordered' && result !== 'duplicate') {
          refuse(monitor, observation.source, result);
        }
        break;
      }
      case 'inventory':
        pictured = takePart(monitor, observation) || pictured;
        break;
      case 'event':
        addEvent(monitor, observation);
        break;
      case 'log':
        takeLine(monitor, observation, trust, nowMs);
        break;
      case 'alerts':
      case 'change':
        monitor.reports.push({ trust, report: observation });
        break;
      case 'disk':
        monitor.disks.set(observation.serial, observation);
        break;
      case 'security':
        if (!queueSecurityEvent(monitor.security, observation, trust)) refuse(monitor, told.source, 'too-much-at-once');
        break;
      case 'span':
        takeSpan(monitor, observation, trust, nowMs);
        break;
      default:
        observation satisfies never;
    }
  }
  if (pictured) rebuildInventory(monitor, nowMs);
  forgetEvents(monitor.events, monitor.eventsKeptMs, nowMs);
}

function takeLine(monitor: Monitor, line: LogLine, trust: Trust, nowMs: number): void {
  monitor.calls.traced.hear(line, nowMs);
  monitor.causes.observe(line, trust, monitor.sight, nowMs);
  if (!linesOf(monitor, trust).observe(line, nowMs)) refuse(monitor, line.source, 'too-much-at-once');
}

/** Single spans say too little of how services hang together. */
function takeSpan(monitor: Monitor, span: SpanRecord, trust: Trust, nowMs: number): void {
  if (trust !== 'pushed' || span.place === undefined || span.place.service === null) return;
  if (!monitor.calls.take(span, span.place, nowMs)) refuse(monitor, span.source, 'too-much-at-once');
}

/** Counts the calls that traces have told of. How services answer becomes samples, which are a report as those are. */
export function countCalls(monitor: Monitor, nowMs: number): void {
  if (!monitor.calls.turn(nowMs)) return;
  const samples = callSamples(monitor.calls);
  if (samples.length > 0) observe(monitor, nowMs, samples, 'pushed');
}

/** Counts what was not taken from a source. */
export function refuse({ refused }: Monitor, source: string, why: Refusal, count = 1): void {
  const ofSource = refused.get(source) ?? new Map<Refusal, number>();
  refused.set(source, ofSource);
  ofSource.set(why, (ofSource.get(why) ?? 0) + count);
}

/**
 * What there is nobody may push to us, what happened to it only an engine says, and what somebody measures whose word goes
 * farther is taken from nobody else. An engine's samples alone may come from the time ahead: that is how the wrong clock of
 * a node shows.
 */
function whyNotTaken(monitor: Monitor, nowMs: number, observation: Observation, trust: Hearsay): Refusal | null {
  const { kind, observedAtMs } = observation;
  if (kind === 'inventory' || kind === 'disk') return trust === 'queried' ? null : 'known-better';
  if (kind === 'event') return 'known-better';
  if (observedAtMs > nowMs + aheadMsMax) return 'ahead-of-time';
  if (kind !== 'metric') return null;
  if (trust === 'queried' && !(monitor.sight !== null && isKnown(observation.entity, monitor.sight)))
    return 'unknown-entity';
  const name = seriesName(observation);
  const tells = (told: Told | undefined) =>
    told !== undefined && findSeries(told.series, observation.entity, name) !== null;
  const isTold = tells(monitor) || (trust === 'pushed' && tells(monitor.hearsay.get('queried')));
  return isTold ? 'known-better' : null;
}

/** What a source calls an entity ends here. Its pictures are renamed together, once all of them are known. */
function byOurNames({ aliases }: Monitor, told: Observation): Observation {
  if (aliases.size === 0 || told.kind === 'inventory') return told;
  const own = aliases.get(told.source);
  return own === undefined ? told : renameObservation(told, inward(own));
}

function takePart(monitor: Monitor, observation: InventoryObservation): boolean {
  const { source, observedAtMs, part } = observation;
  const known = monitor.told.get(source);
  // A picture that arrives late must not undo a newer one.
  if (known !== undefined && observedAtMs < known.observedAtMs) return false;
  if (known !== undefined && observedAtMs > known.observedAtMs) noteCadence(monitor, known, observedAtMs);
  monitor.told.set(source, { source, observedAtMs, part });
  return true;
}

function noteCadence(monitor: Monitor, known: SourcedPart, observedAtMs: number): void {
  const gapMs = observedAtMs - known.observedAtMs;
  const usualMs = monitor.cadenceMs.get(known.source);
  monitor.cadenceMs.set(
    known.source,
    usualMs === undefined ? gapMs : 0.8 * usualMs + 0.2 * Math.min(gapMs, 3 * usualMs),
  );
}

// A picture this many cadences old is late, but never before this age.
const lateCadences = 5;
const lateMsMin = 15_000;

/** Age in ms from which on the last picture of a source is late: it should have looked again long before. */
export function lateAfterMs({ cadenceMs }: Monitor, source: string): number {
  return Math.max(lateMsMin, lateCadences * (cadenceMs.get(source) ?? 0));
}

/** Whether a source has given no picture yet, or none for too long. */
export function isSilent(monitor: Monitor, source: string, nowMs: number): boolean {
  const told = monitor.told.get(source);
  return told === undefined || nowMs - told.observedAtMs > lateAfterMs(monitor, source);
}

function rebuildInventory(monitor: Monitor, nowMs: number): void {
  const { clusterId, integrations, parts } = monitor;
  renameParts(monitor, nowMs);
  const silent = new Set([...parts.keys()].filter((source) => isSilent(monitor, source, nowMs)));
  const merge = (some: readonly SourcedPart[], before: Inventory | null) =>
    mergeInventory(clusterId, { integrations, parts: some, silent }, before, nowMs);
  const all = [...parts.values()];
  const engines = all.filter(({ source }) => trustOf(integrations, source) === 'engine');
  // An engine that has not spoken yet runs nobody knows what; where there is none, nothing is run. Who calls people owns nothing.
  if (engines.length > 0 || integrations.every(({ trust, owns }) => trust !== 'engine' || owns.length === 0)) {
    const merged = merge(engines, monitor.inventory);
    const isSame = monitor.inventory !== null && isSameVersion(monitor.inventory, merged);
    monitor.inventory = isSame ? merged : { ...merged, version: merged.version + 1 };
    monitor.baseline.see(merged, engines, nowMs);
  }
  monitor.sight = engines.length === all.length ? monitor.inventory : merge(all, monitor.sight);
}

function dataAgeMs(monitor: Monitor, nowMs: number, entities?: readonly EntityRef[]): number {
  const all = [...monitor.parts.values()];
  if (all.length === 0) return Number.POSITIVE_INFINITY;
  const parts = entities === undefined ? all : entities.flatMap((entity) => tellersOf(monitor, entity));
  return Math.max(0, ...parts.map((part) => Math.abs(nowMs - part.observedAtMs)));
}

/** Whose pictures count for an entity: the owner's; where nobody owns it, those of all who tell of it. */
function tellersOf(monitor: Monitor, entity: EntityRef): readonly SourcedPart[] {
  const owner = entity.kind === 'cluster' ? null : ownerOf(monitor, entity);
  return [...monitor.parts.values()].filter(({ source, part }) =>
    owner === null ? tellsOf(part, entity) : source === owner.name,
  );
}

/**
 * Whether the engine has been seen at all. Before it has, as after a start, and while its list is empty, that something
 * is not there is no reason to change what was planned or asked.
 */
export function isPictured({ inventory, integrations }: Monitor): boolean {
  return inventory !== null && (inventory.instances.length > 0 || enginesStandAlone(integrations));
}

/** Takes the answers of several collectors at once, each for what its source is worth. */
export function takeFacts(monitor: Monitor, nowMs: number, observations: readonly Observation[]): void {
  const byTrust = Map.groupBy(observations, ({ source }) => trustOf(monitor.integrations, source));
  for (const [trust, told] of byTrust) observe(monitor, nowMs, told, trust);
}

/** Takes as much of what somebody pushed as they have left of their share. */
export function takePushed(monitor: Monitor, nowMs: number, pushed: Pushed, shares: Shares): void {
  const { source, observations } = pushed;
  const who = pusherOf(pushed);
  const taken = observations.slice(0, shares.get(who) ?? 0);
  shares.set(who, (shares.get(who) ?? 0) - taken.length);
  observe(monitor, nowMs, taken, 'pushed');
  if (taken.length < observations.length) {
    refuse(monitor, source, 'too-much-at-once', observations.length - taken.length);
  }
}
