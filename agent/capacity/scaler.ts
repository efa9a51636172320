import { type Basis, coverName, type Sizing } from '../../model/capacity.ts';
import { type Statement, stated } from '../../model/statement.ts';
import type { LoadForecast } from './load-forecast.ts';
import { membersFor, membersFull, withinBounds } from './members-for.ts';

/** All that one look at a workload goes by. */
export interface Situation {
  readonly nowMs: number;
  /** What arrives now; null without metrics. */
  readonly load: number | null;
  /** More load, with which what waits is worked off. */
  readonly backlog: number;
  readonly unit: string;
  readonly forecast: Pick<LoadForecast, 'peak' | 'last'>;
  readonly sizing: Sizing;
  readonly startUpMs: number;
  readonly downAfterMs: number;
  /** One that is under way, or begins before a member would be up. */
  readonly event?: { readonly why: string; readonly factor: number } | undefined;
  /** Why the forecast is not to be followed. */
  readonly distrust?: Statement | undefined;
  /** Why nothing may be taken away now. */
  readonly unwell?: Statement | undefined;
  /** An autoscaler is the reactive rule, and the count here is its floor. */
  readonly hasAutoscaler?: boolean;
}

export interface Count {
  readonly members: number;
  readonly basis: Basis;
  readonly why: Statement;
}

/** Between the two the count stays as it is: that gap is what keeps a scale-down from being taken back. */
interface Band extends Omit<Count, 'members'> {
  readonly least: number;
  readonly most: number;
}

/** Members stay as long as so much more load would need them. */
const keepRoom = 1.2;
/** The reactive rule knows nothing of what comes, and plans for this much more than there is. */
const reactiveRoom = 1.2;
/** A load this many times outside of the forecast's 98 % band shows that it is wrong. */
const wildly = 2;
const distrustMs = 10 * 60_000;
/** Members that will be needed within this are not given away. */
const keepAheadMs = 15 * 60_000;
const downAtOnceRatio = 0.25;
/** Less than this share of one member's work is none. */
const idleRatio = 0.02;

/** Decides the count of one workload: up at once, down slowly. */
export class Scaler {
  /** The most that were of use at each look of late. */
  #useful: { readonly atMs: number; readonly members: number }[] = [];
  #wrong: { readonly atMs: number; readonly why: Statement } | null = null;
  #last: { readonly members: number; readonly sinceMs: number } | null = null;

  /** @param cover the quantile of the load that is to be covered */
  decide(members: number, cover: number, situation: Situation): Count {
    const { nowMs, load, backlog, sizing, downAfterMs, unwell, unit } = situation;
    if (this.#last?.members !== members || this.#last.sinceMs > nowMs) this.#last = { members, sinceMs: nowMs };
    const { basis, why, ...band } = withEvent(this.#band(cover, situation), cover, situation);
    const full = membersFull((load ?? 0) + backlog, sizing);
    const least = withinBounds(Math.max(band.least, full), sizing);
    this.#useful = this.#useful.filter(({ atMs }) => atMs <= nowMs && nowMs - atMs < downAfterMs);
    // After a start or a long blindness nothing says that any were spare.
    if (this.#useful.length === 0) this.#useful.push({ atMs: nowMs, members });
    if (basis === 'hold') return { members: Math.max(members, least), basis, why };
    this.#useful.push({ atMs: nowMs, members: Math.max(least, withinBounds(band.most, sizing)) });
    const because = (also: Statement) => ({ basis, why: stated('each', { all: [why, also] }) });
    if (band.least > sizing.ceiling && members <= least)
      return { members: least, ...because(stated('held-at-ceiling', { ceiling: least })) };
    if (least > members && full > band.least)
      return { members: least, ...because(stated('load-fills', { load: load! + backlog, unit, members: full })) };
    if (least >= members) return { members: least, basis, why };
    const useful = Math.max(...this.#useful.map((look) => look.members));
    if (useful >= members || nowMs - this.#last.sinceMs < downAfterMs / 3) return { members, basis, why };
    if (unwell !== undefined) return { members, ...because(unwell) };
    const fewer = Math.max(useful, members - Math.ceil(downAtOnceRatio * members));
    return { members: fewer, ...because(stated('spare-for', { members: useful, forMs: downAfterMs })) };
  }

  #band(cover: number, situation: Situation): Band {
    const { nowMs, load, unit, forecast, sizing, startUpMs } = situation;
    const wrong = howWrong(situation);
    if (wrong !== null) this.#wrong = { atMs: nowMs, why: wrong };
    else if (Math.abs(nowMs - (this.#wrong?.atMs ?? nowMs)) >= distrustMs) this.#wrong = null;
    const distrust = situation.distrust ?? this.#wrong?.why;
    const covered = distrust === undefined ? forecast.peak(startUpMs, cover) : null;
    const least = membersFor(covered ?? 0, sizing);
    if (load === null) return { basis: 'hold', why: stated('load-unmeasured'), least, most: least };
    if (sizing.perMember === null) return { basis: 'hold', why: stated('member-unknown'), least, most: least };
    if (covered === null) return reactiveBand(load, distrust ?? stated('no-forecast-yet'), situation);
    const soon = (probability: number) => forecast.peak(startUpMs + keepAheadMs, probability) ?? covered;
    if (load === 0 && sizing.floor === 0 && soon(0.5) < idleRatio * sizing.perMember)
      return { basis: 'forecast', why: stated('nothing-expected'), least: 0, most: 0 };
    const why = stated('load-expected', { load: covered, unit, cover: coverName(cover), members: least });
    return { basis: 'forecast', why, least, most: membersFor(keepRoom * soon(cover), sizing) };
  }
}

function reactiveBand(load: number, reason: Statement, { sizing, unit, hasAutoscaler }: Situation): Band {
  if (hasAutoscaler)
    return { basis: 'reactive', why: stated('left-to-autoscaler', { why: reason }), least: 0, most: 0 };
  const least = membersFor(reactiveRoom * load, sizing);
  const why = stated('reactive-rule', { why: reason, load, unit, members: least });
  return { basis: 'reactive', why, least, most: membersFor(keepRoom * reactiveRoom * load, sizing) };
}

/** What people have announced holds whatever the basis: nobody knows in which minute of a launch its crowd comes. */
function withEvent(band: Band, cover: number, { event, forecast, startUpMs, sizing, unit }: Situation): Band {
  if (event === undefined) return band;
  const load = event.factor * (forecast.peak(startUpMs, cover) ?? forecast.last() ?? 0);
  const members = membersFor(load, sizing);
  if (members <= band.least) return band;
  const why = stated('each', {
    all: [band.why, stated('event-expected', { why: event.why, factor: event.factor, load, unit, members })],
  });
  return { basis: band.basis, why, least: members, most: Math.max(band.most, members) };
}

function howWrong({ load, unit, forecast, startUpMs, sizing: { perMember }, event }: Situation): Statement | null {
  const [low, usualHigh] = [forecast.peak(startUpMs, 0.01), forecast.peak(startUpMs, 0.99)];
  if (load === null || low === null || usualHigh === null || perMember === null) return null;
  const high = usualHigh * (event?.factor ?? 1);
  // An error of less than one member changes no plan.
  const isWild = load > Math.max(wildly * high, high + perMember) || load < Math.min(low / wildly, low - perMember);
  return isWild ? stated('forecast-wrong', { load, low, high, unit }) : null;
}
