import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { isLogSli } from '../../../model/telemetry/sli.ts';
import { hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import { readUntil } from '../../monitor/activity/log-coverage.ts';
import { periodAt } from '../../monitor/activity/meter.ts';
import type { WorkloadActivity } from '../../monitor/activity/workload-activity.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { keepsUpAgain, type LaggingActivity, laggingActivityOf } from '../activity/lagging-output.ts';
import { hasResumed, type StoppedActivity, stoppedActivityOf } from '../activity/stopped-output.ts';
import { accompaniedShareOf, stopOf, stoppedRatio, trendOf } from '../activity/stops.ts';
import {
  clientsOf,
  type Demand,
  demandInLines,
  demandRatio,
  fellowClientsOf,
  isMonitoring,
  isRequestKind,
  neighboursOf,
  steadyLinesOf,
  unknownDemand,
  weigh,
} from '../activity/witnesses.ts';
import { catchUpMs } from '../incidents/timing.ts';
import { withAllCallees, workloadRef } from '../services/service-graph.ts';
import { failingLastsMs, hasLasted } from '../services/symptoms.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { trustedSlisOf } from '../slis/bad-work.ts';
import { demandFor } from '../slis/demand.ts';
import { readSli } from '../slis/read-sli.ts';
import { isDown } from '../slis/waiting-work.ts';

/** A stop that is being followed. */
interface Silence {
  readonly stopped: StoppedActivity;
  readonly seenInId: string;
  /** Whose work it is. A store's log may show the work of a client that logs nothing itself. */
  readonly subjectId: string;
  /** Once demand was seen to continue, that stays so: the work that came meanwhile is still waiting. */
  demand: Demand;
}

/** A lag that is being followed. It may be harmless, and so is reported without harm. */
interface Lagging extends Silence {
  readonly stopped: LaggingActivity;
}

export interface ActivityState {
  /** By the workload in which it was seen. */
  readonly silences: Map<string, Silence>;
  readonly lags: Map<string, Lagging>;
  findings: Finding[];
  checkedPeriod: number;
}

export const createActivityState = (): ActivityState => ({
  silences: new Map(),
  lags: new Map(),
  findings: [],
  checkedPeriod: 0,
});

const activityDetectorName = 'activity';
/** How long a stop is followed outside an incident. Without demand, that is as long as the time before it is kept. */
const followedMs = { withDemand: 24 * hourMs, without: 14 * minuteMs };
/** A stop whose demand is unknown is news only if the output has run for this share of the time. */
const alwaysOnShare = 0.9;
/** A stage that only gets nothing stops within this time of the stage before it. */
const starvesWithinMs = minuteMs;
/** Replicas take their work unevenly, so one of them must be silent for longer, and miss more, than a workload. */
const silentReplica = { forMs: 2 * minuteMs, missedMin: 30 };

const texts = {
  lines: phrase('a line that it logged {0} times a minute has stopped'),
  failing: phrase('a line that it logged {0} times a minute has partly given way to errors'),
  requests: phrase('requests that it answered {0} times a minute have stopped'),
  calls: phrase('its {0} requests a minute to {1} have stopped'),
  usage: phrase('it has stopped using CPU and network'),
  witnessed: phrase('{0}, while {1} still gets work'),
  due: phrase('{0}, while work is due'),
  unknown: phrase('{0}; whether it still gets work is not known'),
  lags: phrase('a line that it logged {0} times a minute has fallen behind a line of {1} that it used to follow'),
  replica: phrase('it has stopped logging {0} lines a minute, while the other replicas go on'),
};

/**
 * Finds workloads whose work nothing counts, and whose steady output has stopped. With demand that continues they have
 * stalled, which is harm. If demand has ended too they are idle or starved, and nothing is reported.
 */
export function findStoppedActivity(context: AnalysisContext, state: ActivityState): Finding[] {
  const { monitor, topology, nowMs } = context;
  // The meters gain a period every 10 s, and its last lines take a moment to arrive.
  const period = periodAt(nowMs - 2 * secondMs);
  if (period === state.checkedPeriod) return state.findings;
  state.checkedPeriod = period;
  resumeSilences(context, state);
  for (const followed of [state.silences, state.lags])
    for (const id of followed.keys()) if (!topology.workloads.get(id)?.desired) followed.delete(id);
  const ofReplicas: Finding[] = [];
  for (const { id, desired } of monitor.activity.workloads.size > 0 ? topology.workloads.values() : []) {
    const activity = monitor.activity.of(id);
    if (activity === undefined || !desired || topology.jobs.has(id) || isMonitoring(topology, id)) continue;
    noteOutages(context, id, activity);
    follow(context, state, id, activity);
    followLag(context, state, id, activity);
    if (!state.silences.has(id)) ofReplicas.push(...findSilentReplicas(context, id, activity));
  }
  const silences = [...state.silences.values()];
  const reported = silences.filter((silence) => isReported(context, silence) && !isStarved(context, silence, silences));
  const lags = [...state.lags.values()].filter((lag) => isLagReported(context, lag, silences));
  const findings = [
    ...lags.map((lag) => findingOf(lag, lag.stopped.leaderId)),
    ...reported.map((one) => findingOf(one)),
  ];
  const bySubject = new Map(findings.map((finding) => [finding.entity.id, finding]));
  state.findings = [...bySubject.values(), ...ofReplicas];
  return state.findings;
}

/** Takes up the stops of the incidents that were open when the agent started. Its meters hold nothing from before them. */
function resumeSilences({ exclusions, monitor }: AnalysisContext, { silences, lags }: ActivityState): void {
  for (const { stop, entity, sinceMs, atMs, range, harm } of exclusions?.symptoms.values() ?? []) {
    // Only a detector that clears a signal gives it a range. A restart of the agent records it as cleared without one.
    if (!stop || range || atMs >= (monitor.beganAtMs ?? 0)) continue;
    const { seenInId, demand, leaderId, ...rates } = stop;
    if (silences.has(seenInId) || lags.has(seenInId)) continue;
    const usualPerS = stop.kind === 'usage' ? Number.NaN : stop.meterPerS;
    const stopped = { ...rates, sinceMs, usualPerS, meters: [], outages: [] };
    const silence: Silence = {
      stopped,
      seenInId,
      subjectId: entity.id,
      demand: { ...demand, state: harm ? 'continues' : 'unknown' },
    };
    if (leaderId === undefined) silences.set(seenInId, silence);
    else lags.set(seenInId, { ...silence, stopped: { ...stopped, leaderId } });
  }
}

const lacksReplicas = (context: AnalysisContext, id: string): boolean =>
  withAllCallees(context.topology, [id])
    .values()
    .some((needed) => !context.topology.jobs.has(needed) && isDown(context, needed));

/**
 * The outages that other detectors have found must not become part of the baseline either. That includes those of the
 * workloads that send it work, since it gets none meanwhile.
 */
function noteOutages(context: AnalysisContext, id: string, activity: WorkloadActivity): void {
  const { exclusions, nowMs } = context;
  if (!exclusions?.symptoms.size) return;
  const ids = [id, ...fellowClientsOf(context, id)].filter((one) => exclusions.spans.has(entityKey(workloadRef(one))));
  const harm =
    ids.length > 0
      ? exclusions.symptoms.values().find(({ kind, entity }) => kind === 'bad-work' && ids.includes(entity.id))
      : undefined;
  if (harm || lacksReplicas(context, id)) activity.noteOutage(harm?.sinceMs ?? nowMs - minuteMs, nowMs);
}

function follow(context: AnalysisContext, { silences }: ActivityState, id: string, activity: WorkloadActivity): void {
  const known = silences.get(id);
  if (known && hasEnded(context, known, activity)) return void silences.delete(id);
  const latest = known?.demand.state === 'continues' ? null : stoppedActivityOf(context, id, activity);
  const found = latest && silenceOf(context, id, activity, latest);
  // Output that had only fallen may stop altogether later.
  const isNew =
    found !== null &&
    (found.stopped.sinceMs > (known?.stopped.sinceMs ?? 0) + starvesWithinMs ||
      (known?.stopped.isPartial === true && !found.stopped.isPartial));
  const silence = isNew ? found : known;
  if (silence === undefined) return;
  silences.set(id, silence);
  const { stopped, subjectId } = silence;
  // That a dependency is down shows as demand too, but other detectors say more of that.
  if (silence.demand.state !== 'continues' && !lacksReplicas(context, subjectId)) {
    const kind = subjectId === id && stopped.kind !== 'usage' ? stopped.kind : 'progress';
    const demand = isDeleted(context, subjectId)
      ? demandForDeleted(context, silence)
      : demandFor(context, subjectId, stopped, kind);
    if (demand.state !== 'unknown') silence.demand = demand;
  }
  if (silence.demand.state !== 'continues') return;
  activity.noteOutage(stopped.sinceMs, context.nowMs);
  activity.stall = { fromMs: stopped.sinceMs, toMs: context.nowMs };
}

/** A lag is looked for where no stall is known. One that proves a stall is followed as a stall from then on. */
function followLag(
  context: AnalysisContext,
  { silences, lags }: ActivityState,
  id: string,
  activity: WorkloadActivity,
) {
  const known = lags.get(id);
  if (silences.get(id)?.demand.state === 'continues') return void lags.delete(id);
  if (known && (hasExpired(context, known) || keepsUpAgain(context, id, activity, known.stopped)))
    return void lags.delete(id);
  const stopped = laggingActivityOf(context, id, activity);
  const found = stopped && silenceOf(context, id, activity, stopped);
  if (!stopped || !found || lacksReplicas(context, found.subjectId)) return;
  if (!stopped.isStall) return void lags.set(id, known ?? { ...found, stopped, subjectId: id });
  const share = Math.min(1, stopped.lag?.leaderShare ?? 1);
  silences.set(id, { ...found, demand: { state: 'continues', witnessId: stopped.leaderId, isFromText: true, share } });
  lags.delete(id);
}

/** The stop behind an open incident ends only when the output returns. */
function hasExpired({ exclusions, nowMs }: AnalysisContext, { stopped, subjectId, demand }: Silence): boolean {
  const isOpen = exclusions?.symptoms.has(`activity-stopped:${entityKey(workloadRef(subjectId))}`);
  return !isOpen && nowMs - stopped.sinceMs > followedMs[demand.state === 'continues' ? 'withDemand' : 'without'];
}

function hasEnded(context: AnalysisContext, silence: Silence, activity: WorkloadActivity): boolean {
  const { stopped, seenInId, demand } = silence;
  const demandShare = demand.state === 'continues' ? demand.share : 1;
  return hasExpired(context, silence) || hasResumed(context, seenInId, activity, stopped, demandShare);
}

/** Null until the stop has lasted for longer than a start of its workload explains. */
function silenceOf(
  context: AnalysisContext,
  id: string,
  activity: WorkloadActivity,
  stopped: StoppedActivity,
): Silence | null {
  const subjectId = silentClientOf(context, id, activity, stopped) ?? deletedClientOf(context, id, stopped) ?? id;
  const run = [stopped.sinceMs, context.nowMs].map((atMs) => ({ atMs, value: 0 }));
  return hasLasted(context, [subjectId], run, failingLastsMs)
    ? { stopped, seenInId: id, subjectId, demand: unknownDemand }
    : null;
}

/** The only client of a server that is alive and no longer gets its requests, if that client logs no work of its own. */
function silentClientOf(
  context: AnalysisContext,
  id: string,
  { cpu, output }: WorkloadActivity,
  stopped: StoppedActivity,
) {
  const { topology, nowMs } = context;
  const [client, other] = stopped.kind !== 'usage' && isRequestKind(stopped.kind) ? clientsOf(topology, id) : [];
  if (client === undefined || other !== undefined || clientsOf(topology, client).length > 0) return undefined;
  const usage = trendOf(cpu, stopped.sinceMs, nowMs);
  const logsOtherWork = output.amount.lastAtMs > stopped.sinceMs + failingLastsMs / 2;
  const isAlive = logsOtherWork || (usage !== null && usage.perS >= stoppedRatio * usage.usualPerS);
  return isAlive && steadyLinesOf(context, client, stopped.sinceMs).length === 0 ? client : undefined;
}

/** The deletions of workloads that have not been made again. */
const deletionsOf = ({ topology }: AnalysisContext) =>
  (topology.inventory.recordedChanges ?? [])
    .filter(({ verb, ended }) => verb === 'deleted' && !ended)
    .flatMap(({ workloadIds, atMs }) => workloadIds.flatMap((id) => (topology.workloads.has(id) ? [] : { id, atMs })));

const isDeleted = (context: AnalysisContext, id: string): boolean =>
  deletionsOf(context).some((gone) => gone.id === id);

/** The workload of a server's application that was deleted just as the requests to that server stopped. Its edges went with it. */
function deletedClientOf(context: AnalysisContext, id: string, { kind, sinceMs }: StoppedActivity): string | undefined {
  if (kind === 'usage' || !isRequestKind(kind)) return undefined;
  const application = applicationOf(context.monitor, id);
  return deletionsOf(context).find(
    (gone) =>
      Math.abs(gone.atMs - sinceMs) <= starvesWithinMs && applicationOf(context.monitor, gone.id) === application,
  )?.id;
}

/** Nothing is known any more of a deleted workload's queues or stores. Its demand goes on if the rest of its application does. */
function demandForDeleted(context: AnalysisContext, { subjectId, seenInId, stopped }: Silence): Demand {
  const others = neighboursOf(context, subjectId).filter((id) => id !== seenInId);
  return weigh(
    others.flatMap((id) => (['request', 'other'] as const).map((of) => demandInLines(context, id, stopped, of))),
  );
}

/**
 * Where a workload's work is counted, the counts decide. Only demand that shows in log text alone is beyond them. An SLI
 * from a log knows no more than the activity does, and so does not replace it.
 */
const isCounted = (context: AnalysisContext, id: string, { isFromText }: Demand): boolean =>
  trustedSlisOf(context, id).some(
    (sli) => sli.source !== 'probe' && !isLogSli(sli) && (!isFromText || readSli(context, sli).state !== 'unknown'),
  );

function isReported(context: AnalysisContext, { stopped, seenInId, subjectId, demand }: Silence): boolean {
  // A deletion may be meant, so it is reported only for a while.
  const isMissed = isDeleted(context, subjectId) && context.nowMs - stopped.sinceMs <= followedMs.without;
  if (demand.state === 'ended' || !(isMissed || context.topology.workloads.get(subjectId)?.desired)) return false;
  if (demand.state === 'continues') return !isCounted(context, subjectId, demand);
  // People send requests when they like, and usage varies for many reasons. Writes to a store come from programs.
  const mayBeChance =
    stopped.kind === 'write'
      ? !workloadHoldsData(context.topology.workloads.get(seenInId))
      : stopped.kind === 'read' || stopped.kind === 'usage';
  // Fewer lines say nothing without the demand, and the error lines have their own signals.
  if (mayBeChance || stopped.isPartial || lacksReplicas(context, subjectId)) return false;
  return !isCounted(context, subjectId, demand) && isAlwaysOn(context, seenInId, stopped);
}

/** The first work reaches a workload a while after its start. That wait is no sign of output that comes and goes. */
function isAlwaysOn({ topology, nowMs }: AnalysisContext, id: string, stopped: StoppedActivity): boolean {
  const starts = (topology.instancesOfWorkload.get(id) ?? []).flatMap(({ startedAtMs }) => startedAtMs ?? []);
  const outages = [...stopped.outages, ...starts.map((fromMs) => ({ fromMs, toMs: fromMs + catchUpMs }))];
  return accompaniedShareOf({ ...stopped, outages }, nowMs) >= alwaysOnShare;
}

/** Beside a stall or an outage of its application, a lag is only their effect. */
function isLagReported(context: AnalysisContext, { subjectId }: Lagging, silences: readonly Silence[]): boolean {
  const application = applicationOf(context.monitor, subjectId);
  const hasStalled = (other: Silence) =>
    other.demand.state === 'continues' && applicationOf(context.monitor, other.subjectId) === application;
  return (
    !silences.some(hasStalled) && !lacksReplicas(context, subjectId) && !isCounted(context, subjectId, unknownDemand)
  );
}

/** Of the stages behind one broker, the first to stop has stalled. The later ones finish its last work and then get none. */
function isStarved(context: AnalysisContext, { stopped, subjectId }: Silence, all: readonly Silence[]): boolean {
  const fellows = fellowClientsOf(context, subjectId);
  return all.some((other) => {
    const afterMs = stopped.sinceMs - other.stopped.sinceMs;
    return (
      other.demand.state === 'continues' &&
      fellows.includes(other.subjectId) &&
      afterMs > 0 &&
      afterMs <= starvesWithinMs
    );
  });
}

const perMinute = (perS: number): number => Number((60 * perS).toPrecision(2));

function describeStop({ stopped: { kind, usualPerS, isPartial }, seenInId, subjectId }: Silence): Statement {
  if (kind === 'usage') return templated(texts.usage);
  if (isPartial) return templated(texts.failing, perMinute(usualPerS));
  if (seenInId !== subjectId) return templated(texts.calls, perMinute(usualPerS), seenInId);
  return templated(isRequestKind(kind) ? texts.requests : texts.lines, perMinute(usualPerS));
}

/** @param leaderId set for a lag */
function findingOf(silence: Silence, leaderId?: string): Finding {
  const { stopped, seenInId, subjectId } = silence;
  const { kind, sinceMs, meterPerS, allLinesPerS, errorsPerS, isPartial } = stopped;
  const { state, ...demand } = silence.demand;
  const stop = { seenInId, kind, meterPerS, allLinesPerS, errorsPerS, ...(isPartial && { isPartial }), demand };
  const [what, entity] = [describeStop(silence), workloadRef(subjectId)];
  if (leaderId !== undefined) {
    const line = templated(texts.lags, perMinute(stopped.usualPerS), leaderId);
    return { ...stopFinding(entity, sinceMs, line), stop: { ...stop, leaderId } };
  }
  if (state !== 'continues') return { ...stopFinding(entity, sinceMs, templated(texts.unknown, what)), stop };
  const { witnessId = subjectId } = demand;
  const why = witnessId === subjectId ? templated(texts.due, what) : templated(texts.witnessed, what, witnessId);
  return { ...stopFinding(entity, sinceMs, why), stop, harm: true };
}

const stopFinding = (entity: EntityRef, sinceMs: number, explanation: Statement): Finding => ({
  kind: 'activity-stopped',
  entity,
  metric: null,
  sinceMs,
  score: 10,
  severity: 'warning',
  model: activityDetectorName,
  explanation,
});

/** The others do a silent replica's work, so this is no harm. A balancer may send a server's replica nothing for a while. */
function findSilentReplicas(context: AnalysisContext, id: string, activity: WorkloadActivity): Finding[] {
  const { topology, nowMs } = context;
  const members = topology.instancesOfWorkload.get(id) ?? [];
  return members.filter(isInstanceReady).flatMap(({ id: instanceId }) => {
    const meter = activity.replicas.get(instanceId);
    if (meter === undefined || nowMs - meter.amount.lastAtMs < silentReplica.forMs) return [];
    const end = readUntil(meter.watchedMs, nowMs, 1);
    const stop = end === null ? null : stopOf(meter, end, activity.outages);
    if (stop === null || (stop.usualPerS * (nowMs - stop.sinceMs)) / secondMs < silentReplica.missedMin) return [];
    const all = trendOf(activity.output, stop.sinceMs, nowMs);
    // Work moves when a replica joins or restarts, as with a new leader.
    const isSettled = members.every(({ startedAtMs }) => (startedAtMs ?? 0) < stop.sinceMs - minuteMs);
    if (!all || all.perS < demandRatio.fallen * all.usualPerS || !isSettled || clientsOf(topology, id).length > 0)
      return [];
    const explanation = templated(texts.replica, perMinute(stop.usualPerS));
    return stopFinding({ kind: 'instance', id: instanceId }, stop.sinceMs, explanation);
  });
}
