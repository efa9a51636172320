import { logReadUntil } from '../../monitor/activity/log-coverage.ts';
import { type Meter, measure, periodAt, resolutions } from '../../monitor/activity/meter.ts';
import type { OutputMeter, WorkloadActivity } from '../../monitor/activity/workload-activity.ts';
import type { ServiceScope } from '../services/readings.ts';
import { calleesOf, taskQueuesOf } from '../services/service-graph.ts';
import { comparedWith, hasCaughtUp, type Lag, lagOf } from './lags.ts';
import { hasResumed, type StoppedActivity, shareOfLinesMin } from './stopped-output.ts';
import { baselineOf, stoppedRatio } from './stops.ts';
import { clientsOf, demandRatio, isMonitoring, isRequestKind, neighboursOf, witnessesMax } from './witnesses.ts';

/** A line that has fallen behind another line, its leader, which it used to follow one for one. */
export interface LaggingActivity extends StoppedActivity {
  /** The workload that logs the leader. */
  readonly leaderId: string;
  /** Absent if the lag was found before the agent was restarted. */
  readonly lag?: Lag & { readonly leader: Meter };
  /** A worker's line has all but stopped, while the requests that it followed go on. Any other lag is only doubtful. */
  readonly isStall?: true;
}

interface Line {
  readonly id: string;
  readonly meter: OutputMeter;
  readonly end: number;
  /** It shows the requests that come into the application. */
  readonly isEntry: boolean;
}

const { length: periodsKept } = resolutions.fine;
/** Output is at its usual rate from this share on. */
const usualRatio = { lately: 0.8, back: 0.9, periods: 7 };
/** One request causes at most so many lines of one template. */
const linesPerRequestMax = 4;

const readUntilOf = ({ topology, nowMs }: ServiceScope, id: string, activity: WorkloadActivity): number | null =>
  logReadUntil(activity, topology.instancesOfWorkload.get(id) ?? [], nowMs);

/** The requests to a store come from other workloads, and are their output rather than demand. */
function isStore({ topology }: ServiceScope, id: string): boolean {
  const { isDataStore = false, role } = topology.workloads.get(id) ?? {};
  return (isDataStore || role === 'storage') && clientsOf(topology, id).length > 0;
}

/** Rules out at little cost the many lines that are as frequent as ever. Lulls do not lower what is usual. */
function isFewerLately(meter: Meter, end: number): boolean {
  let [amount, watchedMs] = [0, 0];
  for (let period = end - periodsKept; period < end; period += 1) {
    if (meter.amount.fine.at(period) === 0) continue;
    amount += meter.amount.fine.at(period);
    watchedMs += meter.watchedMs.fine.at(period);
  }
  const lately = measure(meter, end - 3, end);
  return lately.amount / lately.watchedMs < (usualRatio.lately * amount) / watchedMs;
}

/** The lines of a workload and of those within two calls of it. Empty if they are too many to rule out each as the cause. */
function linesAround(scope: ServiceScope, id: string): Line[] {
  const { monitor, topology } = scope;
  const beside = (one: string) => [one, ...clientsOf(topology, one), ...calleesOf(topology, one)];
  const ids = new Set([...beside(id).flatMap(beside), ...neighboursOf(scope, id)]);
  if (ids.size > witnessesMax) return [];
  return [...ids].flatMap((one) => {
    const activity = isMonitoring(topology, one) ? undefined : monitor.activity.of(one);
    const end = activity && readUntilOf(scope, one, activity);
    if (!activity || !end) return [];
    const meters = [...activity.templates.values()];
    const hasWrites = meters.some((meter) => meter.kind === 'write' && measure(meter, end - periodsKept, end).perS > 0);
    const takesDemand = !isStore(scope, one);
    return meters
      .filter(({ kind }) => kind !== 'read' || (takesDemand && !hasWrites))
      .map((meter) => ({ id: one, meter, end, isEntry: takesDemand && isRequestKind(meter.kind) }));
  });
}

/** Whether some other kind of request has fallen with the output, and so may be its true demand. */
const fellWith = (other: Line, leader: Line, lag: Lag, end: number): boolean => {
  const { lines, due } = comparedWith(other.meter, leader.meter, lag.sinceMs, end);
  return lines < (due * (1 + lag.share)) / 2 && due - lines >= lag.missing / linesPerRequestMax;
};

/** Whether requests are logged without the traffic that they used to bring. Anyone who can reach a service may add lines. */
function isOnlyLogged({ monitor }: ServiceScope, { id, meter }: Line, lag: Lag, end: number): boolean {
  const received = monitor.activity.of(id)?.received;
  if (received === undefined) return false;
  const bytesPerLine = (from: number, to: number) => measure(received, from, to).perS / measure(meter, from, to).perS;
  const onset = periodAt(lag.sinceMs);
  return bytesPerLine(onset + 1, end) < demandRatio.fallen * bytesPerLine(onset - periodsKept, onset);
}

function laggingLineOf(
  scope: ServiceScope,
  own: Pick<Line, 'id' | 'meter' | 'end'>,
  activity: WorkloadActivity,
  leader: Line,
  lines: readonly Line[],
): LaggingActivity | null {
  const { id, meter } = own;
  const { output, errors, outages } = activity;
  const end = Math.min(own.end, leader.end);
  const lag = leader.meter === meter ? null : lagOf(meter, leader.meter, end, outages);
  if (lag === null || hasCaughtUp(meter, leader.meter, lag, end)) return null;
  if (leader.isEntry && isOnlyLogged(scope, leader, lag, end)) return null;
  // Other words may have taken the place of the missing ones.
  const all = comparedWith(output, leader.meter, lag.sinceMs, end);
  if (!(all.due - all.lines >= lag.missing / 2)) return null;
  if (lines.some((other) => other.isEntry && fellWith(other, leader, lag, end))) return null;
  const { sinceMs, usualPerS } = lag;
  const onset = periodAt(sinceMs);
  const otherPerS = Math.max(0, measure(output, onset - 30, onset).perS - measure(meter, onset - 30, onset).perS || 0);
  const stopped = {
    ...{ kind: meter.kind, sinceMs, usualPerS, meterPerS: usualPerS, meters: [meter], outages },
    ...{ allLinesPerS: usualPerS + otherPerS, errorsPerS: baselineOf(errors, onset)?.perS ?? 0 },
  };
  const lagging = { ...stopped, leaderId: leader.id, lag: { ...lag, leader: leader.meter } };
  if (lag.share > stoppedRatio) return lagging;
  if (hasResumed(scope, id, activity, stopped, Math.min(1, lag.leaderShare))) return null;
  const fetchesWork = !isRequestKind(meter.kind) && clientsOf(scope.topology, id).length === 0;
  return fetchesWork && leader.isEntry && leader.id !== id ? { ...lagging, isStall: true } : lagging;
}

/** The clearest lag among a workload's lines. A declared queue says more than any line, and is left to decide. */
export function laggingActivityOf(scope: ServiceScope, id: string, activity: WorkloadActivity): LaggingActivity | null {
  const { topology } = scope;
  const end = readUntilOf(scope, id, activity);
  if (end === null || taskQueuesOf(topology, id).length > 0) return null;
  // People send requests when they like. Writes to a store come from programs.
  const isWork = ({ kind }: OutputMeter) => !isRequestKind(kind) || (kind === 'write' && isStore(scope, id));
  const linesOf = (meter: Meter) => measure(meter, end - periodsKept, end).amount;
  const meters = [...activity.templates.values()].filter(
    (meter) =>
      isWork(meter) && isFewerLately(meter, end) && linesOf(meter) >= shareOfLinesMin * linesOf(activity.output),
  );
  const lines = meters.length > 0 ? linesAround(scope, id) : [];
  const found = meters.flatMap((meter) =>
    lines.flatMap((leader) => laggingLineOf(scope, { id, meter, end }, activity, leader, lines) ?? []),
  );
  return found.find(({ isStall }) => isStall) ?? found.find(({ leaderId }) => leaderId !== id) ?? found[0] ?? null;
}

/** Whether a lag has ended. Where a restart of the agent or a release has lost one of its lines, the usual rate must be back. */
export function keepsUpAgain(
  scope: ServiceScope,
  id: string,
  activity: WorkloadActivity,
  { meters: [meter], lag, allLinesPerS, meterPerS }: LaggingActivity,
): boolean {
  const end = readUntilOf(scope, id, activity);
  if (end === null) return false;
  const isWritten = meter !== undefined && periodAt(meter.amount.lastAtMs) >= end - usualRatio.periods;
  const follows = isWritten && lag ? hasCaughtUp(meter, lag.leader, lag, end) : null;
  const lately = measure(activity.output, end - usualRatio.periods, end);
  const isLongEnough = lately.watchedMs >= (usualRatio.periods * resolutions.fine.widthMs) / 2;
  return follows ?? (isLongEnough && lately.perS >= allLinesPerS - (1 - usualRatio.back) * meterPerS);
}
