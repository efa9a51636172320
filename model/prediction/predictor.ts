import { dayMs, hourMs, minuteMs } from '../time.ts';
import { earlierRuns } from './earlier-runs.ts';
import { findGrowth, type Growth } from './growth.ts';
import { isData, type ResourceType } from './resource.ts';
import { type RunEnd, withEnd } from './run-ends.ts';
import { riseNeededFor, riseNeededIf } from './thresholds.ts';
import { UsageHistory } from './usage-history.ts';

/** What other measurements say about a growth. */
export interface Circumstances {
  /** The program keeps it below the limit by itself. */
  readonly isBounded?: boolean;
  /** A ceiling that the usage has passed. The growth up to it was harmless, and is no evidence of a leak. */
  readonly ceiling?: number;
  /** How many times the load rose meanwhile, if that explains the growth; 1 if it does not; absent if unknown. */
  readonly loadFactor?: number;
  /** Set if most replicas did not grow. */
  readonly steadyPeers?: { readonly count: number; readonly peak: number };
  readonly growingPeers?: number;
  /** When the process started, if that is known. */
  readonly startedAtMs?: number;
  /** The version that was deployed when it began. */
  readonly version?: string;
  /** Overrides how many times the headroom it must have grown. */
  readonly riseNeeded?: number;
  /** Overrides the share of the growth that must be given back to end a prediction. */
  readonly fallNeeded?: number;
}

/** Where a resource is heading. */
export interface Outlook {
  /** `possible`: it could still level off, or is further off than the notice. */
  readonly state: 'possible' | 'predicted' | 'full';
  readonly atMs: number;
  readonly used: number;
  readonly limit: number;
  /** Null for a resource that was full when it was first seen. */
  readonly growth: Growth | null;
  /** It has stopped growing, but not for long enough to withdraw the prediction. */
  readonly isStalled: boolean;
  readonly leftMs: number;
  /** The growth so far over what it takes to be sure; 1 is enough. */
  readonly strength: number;
  readonly circumstances: Circumstances;
  readonly endedAtMs: readonly number[];
}

type Candidate = Pick<Outlook, 'strength' | 'circumstances' | 'endedAtMs'> & { readonly growth: Growth };

/** No limit that is further off is listed. */
export const exhaustionHorizonMs = 28 * dayMs;

/** A window is extrapolated by at most this many times its own growth: to predict, and to list. */
const reach = { predicted: 4, possible: 8 };
/** Processes are killed, and restarted, a little before the last sample reaches the limit. */
const exhaustedRatio = 0.93;
/** Above this share of its limit, one write or allocation can exhaust a resource. */
export const nearLimitRatio = 0.88;
const fullForMs = minuteMs;
const renewalsMax = 8;

/** Follows one resource, and predicts when it runs out (docs/adr/0042). A prediction stands until it is disproved. */
export class ExhaustionPredictor {
  readonly history = new UsageHistory();
  /** The kills, and the restarts that followed a prediction. */
  renewedAtMs: readonly number[] = [];
  /** All restarts, boots and ends of the stage `full`. Each is a failure only if it ended a peak near the limit. */
  interruptedAtMs: readonly number[] = [];
  outlook: Outlook | null = null;
  used = Number.NaN;
  #usedBefore = Number.NaN;
  #confirmedAtMs = 0;

  /** How far ahead its history is extrapolated at most. */
  get horizonMs(): number {
    return Math.min(exhaustionHorizonMs, reach.possible * (this.history.lastAtMs - this.history.firstAtMs));
  }

  observe(atMs: number, used: number): void {
    if (!Number.isFinite(used)) return;
    if (atMs >= this.history.lastAtMs) [this.#usedBefore, this.used] = [this.used, used];
    this.history.add(atMs, used);
  }

  /** @param hasRunOut the engine says that this ended the process */
  restarted(atMs: number, hasRunOut: boolean): void {
    if (hasRunOut || (this.outlook !== null && this.outlook.state !== 'possible')) this.renewed(atMs);
    this.outlook = null;
  }

  /** Notes that a growth was ended by force, so that it is no precedent for a harmless rise. */
  renewed(atMs: number): void {
    this.renewedAtMs = [...this.renewedAtMs, atMs].slice(-renewalsMax);
  }

  /** Notes an end that a source reports. It may report the same one again. */
  noteEnd({ atMs, wasKilled }: RunEnd): void {
    if (!(atMs > this.history.firstAtMs)) return;
    if (wasKilled) this.renewedAtMs = withEnd(this.renewedAtMs, atMs);
    else this.interruptedAtMs = withEnd(this.interruptedAtMs, atMs);
  }

  /** Updates `outlook` as of the newest sample. */
  predict(
    type: ResourceType,
    limit: number,
    circumstancesOf: (growth: Growth) => Circumstances = () => ({}),
  ): Outlook | null {
    const { history, used, outlook: before } = this;
    const atMs = history.lastAtMs;
    if (before?.state === 'full' && !this.#isFull(type, limit)) this.noteEnd({ atMs: before.atMs, wasKilled: false });
    const candidates = this.#candidates(type, limit, circumstancesOf);
    if (before === null && candidates.length === 0 && !this.#isFull(type, limit)) return null;
    const stands = before !== null && before.state !== 'possible' && !this.#isGivenBack(before, limit);
    const isDue = ({ strength, growth }: Candidate) =>
      stands ? strength >= 0.5 && growth.leftMs <= 2 * type.noticeMs : strength >= 1 && growth.leftMs <= type.noticeMs;
    const due = representative(candidates.filter(isDue));
    const best =
      due ?? representative(candidates.filter(({ strength }) => strength >= 1)) ?? representative(candidates);
    const now = { atMs, used, limit, isStalled: false };
    const found: Outlook | null = best && { ...now, ...best, state: 'possible', leftMs: best.growth.leftMs };
    if (due !== null) this.#confirmedAtMs = atMs;
    if (this.#isFull(type, limit)) {
      const unexplained = { growth: null, strength: 1, circumstances: {}, endedAtMs: [] };
      this.outlook = { ...((due === null ? before : found) ?? unexplained), ...now, state: 'full', leftMs: 0 };
    } else if (due !== null && found !== null) this.outlook = { ...found, state: 'predicted' };
    else this.outlook = (stands ? this.#stalled(before, limit) : null) ?? found;
    return this.outlook;
  }

  #candidates(type: ResourceType, limit: number, circumstancesOf: (growth: Growth) => Circumstances): Candidate[] {
    const all = findGrowth(this.history, this.used, limit).filter(({ levelsOff }) => !levelsOff);
    if (all.length === 0) return [];
    const judged = new Map<Growth, ReturnType<typeof precedentsOf>>();
    return all.flatMap((growth, index) => {
      const headroom = Math.max(0.005 * limit, limit - growth.peak);
      const reached = headroom / (growth.trough - growth.base);
      if (!(reached > 0 && reached <= reach.possible) || growth.leftMs > exhaustionHorizonMs) return [];
      // One upswing of a cycle that a longer window has already counted.
      if (all.slice(index + 1).some(({ ripple }) => ripple > 0.4 * (growth.trough - growth.base))) return [];
      // The whole rise may be older than this window, and have had another pace.
      const whole = all.slice(index).findLast(({ perMs }) => perMs > growth.perMs / 3 && perMs < 3 * growth.perMs);
      const rise = whole ?? growth;
      const verdict = judged.get(rise) ?? precedentsOf(this, type, limit, rise, circumstancesOf(rise));
      judged.set(rise, verdict);
      if (verdict === null) return [];
      const { circumstances, endedAtMs, wasCleaned } = verdict;
      const { loadFactor = 1, steadyPeers, version, riseNeeded, ceiling = rise.base } = circumstances;
      const ordinary = riseNeededFor({
        grownMs: this.history.lastAtMs - rise.sinceMs,
        leftMs: growth.leftMs,
        level: growth.peak / limit,
        hasSeenDay: rise.sinceMs - this.history.firstAtMs >= dayMs,
        isData: isData(type),
        wasCleaned,
        isFromStart: rise.sinceMs - (circumstances.startedAtMs ?? this.history.firstAtMs) < 3 * minuteMs,
        recurs: endedAtMs.length > 0,
        followsDeploy: version !== undefined,
      });
      const grown = rise.trough - Math.max(rise.base, ceiling);
      const beyondPeers =
        steadyPeers === undefined || loadFactor > 1 ? 0 : Math.min(grown, rise.trough - steadyPeers.peak);
      const needed = riseNeeded ?? (loadFactor > 1 ? riseNeededIf.itFollowsLoad : ordinary);
      const sure = Math.max(grown / needed, beyondPeers / riseNeededIf.peersAreSteady) / headroom;
      const strength = reached <= reach.predicted ? sure : Math.min(sure, 0.49);
      return { growth: { ...growth, sinceMs: rise.sinceMs, base: rise.base }, strength, circumstances, endedAtMs };
    });
  }

  #isFull({ fullRatio }: ResourceType, limit: number): boolean {
    const { history, outlook } = this;
    if (fullRatio === null) return false;
    if (outlook?.state === 'full') return this.used >= (fullRatio - 0.03) * limit;
    if (this.used < fullRatio * limit || history.lastAtMs - history.firstAtMs < fullForMs) return false;
    // Where samples are minutes apart, one of them may be a brief peak.
    if (this.#usedBefore < fullRatio * limit) return false;
    return (history.range(history.lastAtMs - fullForMs, history.lastAtMs)?.low ?? 0) >= fullRatio * limit;
  }

  /** Whether much of the growth is gone, or the limit was raised. */
  #isGivenBack({ growth, limit: before, circumstances: { fallNeeded = 0.25 } }: Outlook, limit: number): boolean {
    if (limit > 1.02 * before) return true;
    if (growth === null) return this.used < nearLimitRatio * limit;
    const fall = Math.max(fallNeeded * (growth.trough - growth.base), 0.02 * limit, growth.ripple / 2);
    return this.used < growth.trough - fall;
  }

  /** The standing prediction during a pause; null once the pause has lasted half as long as the growth. */
  #stalled(before: Outlook, limit: number): Outlook | null {
    const { history, used } = this;
    const { growth } = before;
    if (growth === null) return null;
    const grownMs = this.#confirmedAtMs - growth.sinceMs;
    const patienceMs = Math.max(
      2 * minuteMs,
      used >= nearLimitRatio * limit ? Math.max(hourMs, 2 * grownMs) : grownMs / 2,
    );
    if (history.lastAtMs - this.#confirmedAtMs > patienceMs) return null;
    const leftMs = Math.max(1_000, Math.min(growth.leftMs, (limit - used) / growth.perMs));
    return { ...before, state: 'predicted', atMs: history.lastAtMs, used, limit, leftMs, isStalled: true };
  }
}

/** What the workload's past says about a rise; null if a ceiling or an earlier cycle explains it. */
function precedentsOf(
  { history, renewedAtMs, interruptedAtMs }: ExhaustionPredictor,
  type: ResourceType,
  limit: number,
  growth: Growth,
  circumstances: Circumstances,
) {
  if (circumstances.isBounded) return null;
  const { base, trough, sinceMs } = growth;
  const [rise, overMs] = [trough - base, history.lastAtMs - sinceMs];
  const failsAt = type.fullRatio === null ? 1 : type.isFreedByRestart ? exhaustedRatio : type.fullRatio;
  const { givenBack, peak, endedAtMs } = earlierRuns(history, growth, {
    renewedAtMs,
    interruptedAtMs,
    exhaustedAt: failsAt * limit,
    isSurvivalKnown: type.isFreedByRestart,
  });
  const lastEndMs = endedAtMs.at(-1);
  const lastRun = lastEndMs === undefined ? null : history.range(lastEndMs - overMs, lastEndMs - 0.1 * overMs);
  // A warm-up after the restart is much steeper than the leak before it.
  const recurs = lastRun !== null && lastRun.high - lastRun.low > rise / 3;
  const usual = Math.min(1.25 * givenBack, (givenBack + limit - base) / 2);
  // Somebody may have cleaned up by hand, and cannot be counted on to do it again.
  const isTooClose = Math.max(trough, peak) >= nearLimitRatio * limit && overMs > 1.5 * dayMs;
  const isUsual = (base + givenBack < failsAt * limit || trough <= peak) && rise <= usual && !isTooClose;
  if (isUsual && !recurs && circumstances.riseNeeded === undefined) return null;
  return { circumstances, wasCleaned: givenBack > 0.08 * limit, endedAtMs: recurs ? endedAtMs : [] };
}

/** The middle one of the windows that roughly agree with the soonest. A new, faster growth thus replaces a slow one. */
function representative(candidates: readonly Candidate[]): Candidate | null {
  const sorted = candidates.toSorted((a, b) => a.growth.leftMs - b.growth.leftMs);
  const alike = sorted.filter(({ growth }) => growth.leftMs <= 3 * (sorted[0]?.growth.leftMs ?? 0));
  return alike[alike.length >> 1] ?? null;
}
