import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Meter } from '../../monitor/activity/meter.ts';
import type { OutputMeter } from '../../monitor/activity/workload-activity.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import { instancesWithProfiles } from '../../monitor/match-members.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { ServiceScope } from '../services/readings.ts';
import { calleesOf, callersOf, exportedBy } from '../services/service-graph.ts';
import { accompaniedShareOf, type StoppedOutput, stoppedRatio, type Trend, trendOf } from './stops.ts';

/* A witness is a workload whose own activity shows whether the demand for another has gone on. */

export interface Demand {
  readonly state: 'continues' | 'ended' | 'unknown';
  /** The workload that shows it, if one does. */
  readonly witnessId?: string;
  /** Only log lines show it. Anyone who can reach a service may add those. */
  readonly isFromText?: true;
}

export const unknownDemand: Demand = { state: 'unknown' };

/** Shares of a witness's usual rate: it goes on from `kept`, and has fallen below `fallen`. */
export const demandRatio = { kept: 0.75, fallen: 0.5 };
/** With fewer events due, chance decides whether a witness seems to go on. */
const expectedMin = 8;
/** A witness that ran for more of its time without the output is not its demand. */
const accompaniedShareMin = 0.75;
const witnessesMax = 20;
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

/** One witness that has fallen outweighs all that go on, since those may have work of their own. */
export function weigh(demands: readonly Demand[]): Demand {
  const continuing = demands.filter(({ state }) => state === 'continues');
  return (
    demands.find(({ state }) => state === 'ended') ??
    continuing.find(({ isFromText }) => !isFromText) ??
    continuing[0] ??
    unknownDemand
  );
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
  if (lines.some((line) => !goesOn(line, demandRatio.fallen) && ratioOf(line) >= linesPerOutput.request.min))
    return { state: 'ended', witnessId };
  const { min, max } = linesPerOutput[of];
  const continues = lines.some(
    (line) =>
      goesOn(line) && ratioOf(line) >= min && ratioOf(line) <= max && isAccompaniedBy(scope, output, line.meter),
  );
  return continues ? { state: 'continues', witnessId, isFromText: true } : unknownDemand;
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
  if (!goesOn(usage.received, demandRatio.fallen)) return { state: 'ended', witnessId };
  const continues =
    goesOn(usage.received) &&
    goesOn(usage.cpu, demandRatio.fallen) &&
    isAccompaniedBy(scope, output, usage.activity.received);
  return continues ? { state: 'continues', witnessId } : unknownDemand;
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
