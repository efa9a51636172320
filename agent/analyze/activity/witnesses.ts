import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { type Meter, measure, periodAt } from '../../monitor/activity/meter.ts';
import type { OutputMeter } from '../../monitor/activity/workload-activity.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import { instancesWithProfiles } from '../../monitor/match-members.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { ServiceScope } from '../services/readings.ts';
import { calleesOf, callersOf, exportedBy } from '../services/service-graph.ts';
import {
  accompaniedShareOf,
  baselineOf,
  missedEventsMin,
  oneForOne,
  remainingShareOf,
  type StoppedOutput,
  shareOf,
  stoppedRatio,
  type Trend,
  trendOf,
} from './stops.ts';

/* A witness is a workload whose own activity shows whether the demand for another has gone on. */

export interface Demand {
  readonly state: 'continues' | 'ended' | 'unknown';
  /** The workload that shows it, if one does. */
  readonly witnessId?: string;
  /** Only log lines show it. Anyone who can reach a service may add those. */
  readonly isFromText?: true;
  /** The share of its usual rate that the witness has kept. It is set only if the witness has fallen. */
  readonly share?: number;
}

export const unknownDemand: Demand = { state: 'unknown' };

/** Shares of a witness's usual rate: it goes on from `kept`, and has fallen below `fallen`. */
export const demandRatio = { kept: 0.75, fallen: 0.5 };
/** With fewer events due, chance decides whether a witness seems to go on. */
const expectedMin = 8;
/** A witness that ran for more of its time without the output is not its demand. */
const accompaniedShareMin = 0.75;
export const witnessesMax = 20;
/** What one request or job adds to the traffic that a workload receives. With more, most of that is something else. */
const bytesPerEvent = { min: 100, max: 4_000 };

/** Monitoring goes on whether or not there is work. */
export const isMonitoring = (topology: Topology, id: string): boolean =>
  infrastructureName.test(id) || isMetricsRelay(id) || exportedBy(topology, id).length > 0;

export const clientsOf = (topology: Topology, id: string): string[] =>
  callersOf(topology, id).filter((caller) => !isMonitoring(topology, caller));

/** A broker or store of an unknown program has no role, but neither does it log the requests of a web service. */
function mayBeStore({ monitor, topology }: ServiceScope, id: string): boolean {
  const workload = topology.workloads.get(id);
  if (isMonitoring(topology, id) || workload?.role === 'gateway') return false;
  const templates = [...(monitor.activity.of(id)?.templates.values() ?? [])];
  return workloadHoldsData(workload) || !templates.some(({ kind }) => isRequestKind(kind));
}

/** The brokers and stores from which a workload may take its work. */
export const storesOf = (scope: ServiceScope, id: string): string[] =>
  calleesOf(scope.topology, id).filter((callee) => mayBeStore(scope, callee));

export const fellowClientsOf = (scope: ServiceScope, id: string): string[] =>
  [...new Set(storesOf(scope, id).flatMap((store) => clientsOf(scope.topology, store)))]
    .filter((other) => other !== id)
    .slice(0, witnessesMax);

/** An address in a secret leaves no edge. The rest of a small application then stands in for the other clients. */
export function neighboursOf(scope: ServiceScope, id: string): string[] {
  const { monitor, topology } = scope;
  if (calleesOf(topology, id).length > 0) return fellowClientsOf(scope, id);
  const application = applicationOf(monitor, id);
  const others = topology.workloads
    .keys()
    .filter((other) => other !== id && applicationOf(monitor, other) === application && !isMonitoring(topology, other))
    .take(witnessesMax + 1)
    .toArray();
  return others.length > witnessesMax ? [] : others;
}

/**
 * One witness that has fallen outweighs all that go on, since those may have work of their own. The exception is a dip of
 * all traffic: one witness has fallen and still shows demand, and no other has fallen much further.
 */
export function weigh(demands: readonly Demand[]): Demand {
  const [ended] = demands.filter(({ state }) => state === 'ended').sort((a, b) => (a.share ?? 0) - (b.share ?? 0));
  const continuing = demands.filter(
    ({ state, share = Infinity }) =>
      state === 'continues' && (ended === undefined || (ended.share ?? 0) >= demandRatio.fallen * share),
  );
  const best = continuing.find(({ isFromText }) => !isFromText) ?? continuing[0];
  return best ?? ended ?? unknownDemand;
}

/** Whether a witness that has kept this share of its rate has fallen: below half, or about as far as the output has. */
export const hasFallen = ({ nowMs }: ServiceScope, output: StoppedOutput, share: number): boolean =>
  share < Math.max(demandRatio.fallen, remainingShareOf(output, nowMs) / demandRatio.kept || 0);

const isOneForOne = (perS: number, { usualPerS }: StoppedOutput): boolean =>
  perS >= oneForOne.min * usualPerS && perS <= oneForOne.max * usualPerS;

/**
 * Whether a witness that ran one for one with the output has fallen, and yet enough of its events have had no output.
 * In a lull, the output keeps as much of its rate as the witness does.
 */
function leavesWorkUndone(scope: ServiceScope, output: StoppedOutput, witness: Trend, meter: Meter): boolean {
  if (goesOn(witness) || !isOneForOne(witness.usualPerS, output)) return false;
  // What the witness had beyond the output, such as health checks, may be all that is left of it.
  const duePerS = witness.perS - Math.max(0, witness.usualPerS - output.usualPerS);
  const undonePerS = duePerS - remainingShareOf(output, scope.nowMs) * output.usualPerS;
  return (
    duePerS >= stoppedRatio * output.usualPerS &&
    undonePerS >= demandRatio.fallen * duePerS &&
    (undonePerS * witness.expected) / witness.usualPerS >= missedEventsMin &&
    isAccompaniedBy(scope, output, meter)
  );
}

/** Counts arrive a scrape late, so those of the first minutes after a stop may be of work from before it. */
const countsSettleMs = 2 * minuteMs;

/** What the counted requests of a witness that has fallen show of the demand. Both rates are per second. */
export function demandInFallenCounts(
  scope: ServiceScope,
  witnessId: string,
  output: StoppedOutput,
  { now, usual }: { readonly now: number; readonly usual: number },
): Demand {
  const { monitor, nowMs } = scope;
  const meter = monitor.activity.counted.get(`workload/${witnessId}`);
  if (meter !== undefined && nowMs - output.sinceMs >= countsSettleMs) {
    // A rate may be an average of several minutes, and then falls later than the counts do.
    const share = Math.min(now / usual, shareOf(trendOf(meter, output.sinceMs, nowMs)));
    const lastMinute = { usualPerS: usual, perS: share * usual, expected: (usual * minuteMs) / secondMs };
    if (leavesWorkUndone(scope, output, lastMinute, meter)) return { state: 'continues', witnessId, share };
  }
  return hasFallen(scope, output, now / usual) ? { state: 'ended', witnessId, share: now / usual } : unknownDemand;
}

export const isAccompaniedBy = ({ nowMs }: ServiceScope, output: StoppedOutput, witness: Meter | undefined): boolean =>
  witness === undefined || accompaniedShareOf(output, nowMs, witness) >= accompaniedShareMin;

const goesOn = (trend: Trend | null, ratio = demandRatio.kept): boolean =>
  trend !== null && trend.perS >= ratio * trend.usualPerS;

export const isRequestKind = (kind: OutputMeter['kind']): boolean => kind === 'read' || kind === 'write';

/** The templates that a workload wrote steadily before some time. Of a server, requests say the most, and writes more than reads. */
export function steadyLinesOf({ monitor, nowMs }: ServiceScope, id: string, sinceMs: number) {
  const activity = monitor.activity.of(id);
  const steady = (meters: readonly OutputMeter[]) =>
    meters.flatMap((meter) => {
      const trend = trendOf(meter, sinceMs, nowMs, activity?.outages);
      return trend === null ? [] : { meter, ...trend };
    });
  const templates = steady([...(activity?.templates.values() ?? [])]);
  const ofKind = (kind: OutputMeter['kind']) => templates.filter(({ meter }) => meter.kind === kind);
  const best = [ofKind('write'), ofKind('read'), templates].find(({ length }) => length > 0);
  return best ?? steady(activity ? [activity.output] : []);
}

/** How many of a witness's lines there may be for each line of the output. One that is far busier would hardly change. */
const linesPerOutput = { request: { min: 0.1, max: 4 }, other: { min: 0.8, max: 4 } };

/**
 * What a workload's log shows of the demand for some output. A stage that is slower than the output may be working off
 * a backlog from it, so lines other than requests must be about as frequent as the output.
 */
export function demandInLines(
  scope: ServiceScope,
  witnessId: string,
  output: StoppedOutput,
  of: 'request' | 'other',
): Demand {
  const lines = steadyLinesOf(scope, witnessId, output.sinceMs).filter(
    ({ meter, expected }) => isRequestKind(meter.kind) === (of === 'request') && expected >= expectedMin,
  );
  // Work that is measured only by CPU and network use has no rate of events to compare with.
  const ratioOf = ({ usualPerS }: Trend) => usualPerS / output.usualPerS || (of === 'request' ? 1 : 0);
  const { min, max } = linesPerOutput[of];
  const continues = { state: 'continues', witnessId, isFromText: true } as const;
  const demandIn = (line: (typeof lines)[number]): Demand => {
    const [ratio, share] = [ratioOf(line), shareOf(line)];
    // Another stage that has slowed may only be working off its backlog, so only requests count when they have fallen.
    if (of === 'request' && leavesWorkUndone(scope, output, line, line.meter)) return { ...continues, share };
    if (hasFallen(scope, output, share) && ratio >= linesPerOutput.request.min)
      return { state: 'ended', witnessId, share };
    if (ratio < min || ratio > max) return unknownDemand;
    // Where one route takes all requests, those that made the output may be just the ones that it has lost.
    if (of === 'request' && lines.length === 1 && isOneForOne(line.usualPerS - line.perS, output))
      return { state: 'ended', witnessId };
    return goesOn(line) && isAccompaniedBy(scope, output, line.meter) ? continues : unknownDemand;
  };
  return weigh(lines.map(demandIn));
}

const listeningIdsOf = memoizeWeak((monitor: ServiceScope['monitor']) =>
  memoizeWeak(
    (_: Topology) =>
      new Set(
        instancesWithProfiles(monitor).flatMap(({ instance, profile }) =>
          profile.ports.length > 0 ? instance.workloadId : [],
        ),
      ),
  ),
);

function usageOf({ monitor, nowMs }: ServiceScope, id: string, { sinceMs, usualPerS }: StoppedOutput) {
  const activity = monitor.activity.of(id);
  if (activity === undefined) return null;
  const [received, sent, cpu] = [activity.received, activity.sent, activity.cpu].map((meter) =>
    trendOf(meter, sinceMs, nowMs),
  );
  if (!received || !sent || !cpu) return null;
  const perEvent = received.usualPerS / (usualPerS || 1);
  return { activity, received, sent, cpu, fitsOutput: perEvent >= bytesPerEvent.min && perEvent <= bytesPerEvent.max };
}

/** What the traffic into a server shows of the demand for the work behind it. It needs no log. */
export function demandInTraffic(scope: ServiceScope, witnessId: string, output: StoppedOutput): Demand {
  const { monitor, topology } = scope;
  const serves = clientsOf(topology, witnessId).length > 0 || listeningIdsOf(monitor)(topology).has(witnessId);
  const usage = serves && !topology.workloads.get(witnessId)?.isDataStore ? usageOf(scope, witnessId, output) : null;
  if (!usage?.fitsOutput) return unknownDemand;
  const share = shareOf(usage.received);
  if (hasFallen(scope, output, share)) return { state: 'ended', witnessId, share };
  const continues =
    goesOn(usage.received) &&
    goesOn(usage.cpu, demandRatio.fallen) &&
    isAccompaniedBy(scope, output, usage.activity.received);
  return continues ? { state: 'continues', witnessId } : unknownDemand;
}

/** Clients that leave are logged once, so only the lines after the first half minute of a stop count. */
const leavingMs = 30 * secondMs;

/** A server that hangs logs no request, and its clients send fewer while they wait. But it may log that they keep giving up. */
export function demandInAbandonedRequests({ monitor, nowMs }: ServiceScope, id: string, output: StoppedOutput): Demand {
  const abandoned = monitor.activity.of(id)?.abandoned;
  if (abandoned === undefined || nowMs - abandoned.amount.lastAtMs > leavingMs) return unknownDemand;
  const { amount, perS } = measure(abandoned, periodAt(output.sinceMs + leavingMs), periodAt(nowMs) + 1);
  const usualPerS = baselineOf(abandoned, periodAt(output.sinceMs))?.perS ?? 0;
  const haveRisen = amount >= expectedMin && perS >= 2 * usualPerS + linesPerOutput.request.min * output.usualPerS;
  return haveRisen ? { state: 'continues', isFromText: true } : unknownDemand;
}

/** The kernel still receives requests for a server that has hung, which then uses hardly any CPU. */
export function demandInOwnTraffic(scope: ServiceScope, id: string, output: StoppedOutput): Demand {
  const usage = usageOf(scope, id, output);
  if (usage === null) return unknownDemand;
  if (!goesOn(usage.received, demandRatio.fallen)) return { state: 'ended', witnessId: id };
  const continues =
    usage.fitsOutput &&
    goesOn(usage.received) &&
    !goesOn(usage.cpu, stoppedRatio) &&
    isAccompaniedBy(scope, output, usage.activity.received);
  return continues ? { state: 'continues', witnessId: id } : unknownDemand;
}

/** Idle clients that poll send a broker a little more than they get back, but less than this. */
const surplusBytesPerSMin = 200;
const surplusFactor = 1.5;

/** A broker that now takes in much more than it gives out is collecting work from producers that we cannot see. */
export function demandInStoreTraffic(scope: ServiceScope, storeId: string, output: StoppedOutput): Demand {
  const usage = usageOf(scope, storeId, output);
  if (usage === null) return unknownDemand;
  const { received, sent } = usage;
  const collects =
    goesOn(received, stoppedRatio) &&
    received.perS - sent.perS >= Math.max(surplusBytesPerSMin, bytesPerEvent.min * (output.usualPerS || 0)) &&
    received.perS / sent.perS >= surplusFactor * Math.max(1, received.usualPerS / sent.usualPerS) &&
    isAccompaniedBy(scope, output, usage.activity.received);
  return collects ? { state: 'continues', witnessId: storeId } : unknownDemand;
}
