import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { namesLogin } from '../../../model/plans/experiment.ts';
import { isDoubt, type Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { pendingReasonStatement } from '../../analyze/detectors/engine-reported-faults.ts';
import { dependencyOutageSince } from '../../analyze/health/dependencies.ts';
import { isStartingUp } from '../../analyze/health/progress.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { recentMs } from '../../analyze/services/readings.ts';
import { calleesOf, callersOf } from '../../analyze/services/service-graph.ts';
import { rolloutSeenWithinMs, rolloutsOf } from '../../analyze/services/symptoms.ts';
import { slisServedBy } from '../../analyze/slis/application-state.ts';
import { slisBeside, trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { hasFailedSince, isWorkSucceeding, readSli, type SliReading } from '../../analyze/slis/read-sli.ts';
import { gracefulExitCodes, wasKilledFromOutside } from '../../knowledge/exits.ts';
import type { WorkQuery } from '../../monitor/slis/work-history.ts';
import { consumersOf, producersOf, queuesReadBy, queuesWrittenBy } from '../../monitor/topology.ts';
import {
  allMet,
  type ConditionResult,
  type ConditionTest,
  dangerous,
  describeSliReading,
  type EvidenceCase,
  met,
  ofEachWorkload,
  replicasIn,
  sawHappen,
  trustedSlisThrough,
  unmet,
  unobserved,
  wholeSeconds,
} from './evidence-case.ts';
import { signOfActivity } from './hang.ts';
import { storeFaultsLoggedBy } from './store-faults.ts';
import {
  ofEachChange,
  rolloutTimesOf,
  stopTakesMs,
  type UndoneChange,
  undoneChangesOf,
  undoneStatesOf,
  watchedSinceMsOf,
} from './undone-changes.ts';

/** Harm that begins later than this after a change has taken effect is not tied to it by its time. */
const rightAfterMs = 2 * minuteMs;
/** Counted work takes this long to show harm that was there when the agent started. */
const harmShowsWithinMs = minuteMs;
/** A rollout that takes longer no longer puts off that time. */
const rolloutMsMax = 5 * minuteMs;

/** A setting with which an owner turns work away on purpose. */
const closingSwitch = /maintenance|read[-_]?only$|kill[-_]?switch|lockdown/i;

export const undoesAnEdit = ofEachChange(({ targetId, recorded, atMs, fields }, { nowMs }) => {
  const closing = fields.find(({ path }) => closingSwitch.test(path));
  if (closing) return dangerous(unmet(phrase('{0} may turn work away on purpose'), closing.path));
  const login = fields.find(namesLogin);
  if (login) return dangerous(unmet(phrase('{0} may be part of a rotation of credentials'), login.path));
  if (
    recorded?.verb === 'deleted' ||
    recorded?.verb === 'created' ||
    recorded?.traits.includes('replicas') ||
    recorded?.undo?.scales
  )
    return unmet(phrase('{0} was created, deleted or scaled, which may be meant to last'), targetId);
  return met(phrase('{0} got a release, setting or limit {1} s ago'), targetId, wholeSeconds(nowMs - atMs));
});

/** The time in which the state that would return was the one that ran. */
function timeBefore({ atMs }: UndoneChange, id: string, given: EvidenceCase): WorkQuery {
  const recorded =
    given.topology.inventory.recordedChanges?.filter(
      ({ workloadIds, traits }) => workloadIds.includes(id) && !traits.includes('replicas'),
    ) ?? [];
  const toMs = atMs - stopTakesMs;
  const earlier = [
    ...recorded.map((change) => change.atMs),
    ...rolloutsOf(given, id).map(({ observedAtMs }) => observedAtMs),
  ];
  return { fromMs: Math.max(0, ...earlier.filter((otherMs) => otherMs < toMs)), toMs };
}

function readingsBefore(change: UndoneChange, id: string, given: EvidenceCase): SliReading[] {
  const { fromMs, toMs } = timeBefore(change, id, given);
  return trustedSlisThrough(given, id).map((sli) => readSli({ ...given, nowMs: toMs }, sli, { sinceMs: fromMs }));
}

/** How long all replicas had been ready when the change came. */
function readyMsBefore(change: UndoneChange, id: string, given: EvidenceCase): number {
  const { fromMs, toMs } = timeBefore(change, id, given);
  const span = given.replicas.readySpans.get(id)?.findLast((ready) => ready.fromMs < toMs);
  if (span === undefined || span.toMs < change.atMs - rolloutSeenWithinMs) return 0;
  return Math.min(span.toMs, change.atMs) - Math.max(span.fromMs, fromMs);
}

/** Whether the values that would return had themselves been written only moments before. */
const followsAtOnce = ({ targetId, fields, atMs }: UndoneChange, given: EvidenceCase): boolean =>
  rolloutsOf(given, targetId).filter(
    ({ name, observedAtMs }) =>
      name === 'workload.deployed' && observedAtMs <= atMs && observedAtMs >= atMs - stopTakesMs,
  ).length > 1 ||
  (given.topology.inventory.recordedChanges ?? []).some(
    (other) =>
      other.entity.id === targetId &&
      other.atMs < atMs &&
      other.atMs >= atMs - stopTakesMs &&
      other.fields.some((written) =>
        fields.some(({ path, before, after }) => path === written.path && before === written.after && before !== after),
      ),
  );

/** A workload that exchanges data with this one, changed with or after it, and would stay so. Their formats may differ. */
function changedPeerOf({ atMs }: UndoneChange, id: string, given: EvidenceCase): string | undefined {
  const { topology, workloadIds } = given;
  const callees = calleesOf(topology, id);
  const stores = callees.filter((callee) => isDataStore(topology.workloads.get(callee)));
  const overQueues = [
    ...queuesReadBy(topology, id).flatMap((queue) => producersOf(topology, queue.id)),
    ...queuesWrittenBy(topology, id).flatMap((queue) => consumersOf(topology, queue.id)),
  ];
  return [
    ...callees,
    ...[id, ...stores].flatMap((own) => callersOf(topology, own)),
    ...overQueues.map((peer) => peer.id),
  ]
    .filter((peer) => peer !== id && !workloadIds.includes(peer))
    .find((peer) => rolloutTimesOf(given, peer).some((peerAtMs) => peerAtMs >= atMs - stopTakesMs));
}

function hasRunWithPeers(change: UndoneChange, id: string, given: EvidenceCase): ConditionResult {
  const peer = changedPeerOf(change, id, given);
  return peer === undefined
    ? met(phrase('nothing that exchanges data with {0} has changed since'), id)
    : dangerous(unmet(phrase('the earlier state of {0} has not run with the present one of {1}'), id, peer));
}

export const fitsItsPeers = ofEachChange((change, given) =>
  allMet(change.workloadIds.map((id) => hasRunWithPeers(change, id, given))),
);

/** A new version that has answered nothing yet, but is at work, may be converting its data. */
export const isNotStillPreparing = ofEachChange(({ targetId, workloadIds, atMs }, given) => {
  const { monitor, nowMs } = given;
  const hasAnswered = ({ id, workloadId, startedAtMs }: Instance) =>
    trustedSlisOf(given, workloadId)
      .filter(({ source }) => source !== 'probe')
      .flatMap((sli) => monitor.work.periods(sli.id, { fromMs: startedAtMs ?? 0, toMs: nowMs }))
      .some(
        ({ fromMs, instanceId = id, good, bad }) => fromMs >= (startedAtMs ?? 0) && instanceId === id && good + bad > 0,
      );
  const [busy] = workloadIds
    .flatMap((id) => replicasIn(given, id))
    .filter(
      ({ state, startedAtMs, exits }) =>
        (state === 'running' || state === 'starting') &&
        (startedAtMs ?? 0) >= atMs - stopTakesMs &&
        exits.every((exit) => exit.wasRequested || exit.atMs <= atMs),
    )
    .flatMap((instance) => (hasAnswered(instance) ? [] : (signOfActivity(instance, given) ?? [])));
  return busy === undefined
    ? met(phrase('no new replica of {0} is still preparing to serve'), targetId)
    : dangerous(unmet(phrase('the new version has not begun to serve, but is busy: {0}'), busy));
});

/** Callers see the stop of a deploy, but what the workload itself counted as failed in those seconds is older harm. */
function failedJustBefore({ targetId, workloadIds }: UndoneChange, seenAtMs: number, given: EvidenceCase): boolean {
  // The engine's history may date a rollout earlier than its event.
  const recorded = (given.topology.inventory.recordedChanges ?? []).flatMap(({ entity, atMs }) =>
    entity.id === targetId && atMs >= seenAtMs - rolloutSeenWithinMs ? atMs : [],
  );
  const nowMs = Math.min(seenAtMs, ...recorded);
  return workloadIds
    .flatMap((id) => trustedSlisOf(given, id))
    .some((sli) => sli.source !== 'probe' && hasFailedSince({ ...given, nowMs }, sli, nowMs - stopTakesMs));
}

/** A change that came after the harm began did not cause it, and may be an operator's repair. */
export const cameBeforeHarm = ofEachChange((change, given) => {
  const atMs = Math.min(...partsOfDeploy(change, given).map((part) => part.atMs));
  // A rollout may cause symptoms before it is seen. An agent that has restarted since has no counts to tell those from earlier harm.
  const ownSymptomsMs = sawHappen(given.monitor, change.effectAtMs) ? rolloutSeenWithinMs : stopTakesMs;
  // Whoever saw the incident may have made the change, however mild the symptom was.
  const wasOpen = given.journal.openedAtMs < atMs;
  const isHarmAlready = (signal: Signal) =>
    (signal.severity === 'critical' || signal.harm || (wasOpen && !isDoubt(signal))) &&
    signal.sinceMs < atMs - ownSymptomsMs &&
    (signal.clearedAtMs ?? Infinity) > atMs;
  const readBefore = (sli: Sli) => readSli({ ...given, nowMs: atMs - stopTakesMs }, sli);
  const before = change.workloadIds.flatMap((id) => trustedSlisThrough(given, id)).map(readBefore);
  const wasBad = before.some((reading) => reading.state === 'bad' && !isWorkSucceeding(reading));
  if (wasBad || failedJustBefore(change, atMs, given) || given.journal.symptoms().some(isHarmAlready))
    return dangerous(unmet(phrase('{0} was changed after the harm began, perhaps to repair it'), change.targetId));
  // Harm anywhere in the application may have been the reason for the change.
  const beside = slisBeside(given, change.workloadIds).filter(({ isTrusted }) => isTrusted);
  const wasGood = before.length > 0 && beside.every((sli) => readBefore(sli).state === 'good');
  return wasGood || atMs - (watchedSinceMsOf(change, given) ?? atMs) >= harmShowsWithinMs
    ? met(phrase('{0} was changed before the harm began'), change.targetId)
    : unobserved(phrase('the agent did not watch {0} before the change, so the harm may be older'), change.targetId);
});

/** The plan's changes that one run of a deployment tool made together with this one. */
const partsOfDeploy = (change: UndoneChange, given: EvidenceCase): UndoneChange[] =>
  undoneChangesOf(given).filter(
    (part) => part === change || (part.recorded?.deploy && part.recorded.setId === change.recorded?.setId),
  );

export const wasGoodBefore = ofEachChange((change, given) =>
  allMet(
    change.workloadIds.map((id) => {
      const unmeasured = unobserved(phrase('the earlier state of {0} was not measured as good'), id);
      if (followsAtOnce(change, given)) return unmeasured;
      const measured = readingsBefore(change, id, given).filter(({ state }) => state !== 'unknown');
      const reading = measured.find(({ sli, state }) => sli.workloadId === id && state === 'bad') ?? measured[0];
      if (reading)
        return (reading.state === 'good' ? met : unmet)(phrase('before the change, {0}'), describeSliReading(reading));
      const { toMs } = timeBefore(change, id, given);
      const readyMs = readyMsBefore(change, id, given);
      return readyMs >= steadyMsMin && workHealthOf({ ...given, nowMs: toMs }, id, 0, toMs)?.state !== 'bad'
        ? met(phrase('{0} had been ready for {1} s before the change'), id, wholeSeconds(readyMs))
        : unmeasured;
    }),
  ),
);

/** One part of a deploy that went bad speaks for undoing all of it, but not for undoing another deploy. */
export const wentBadRightAfter = ofEachChange((change, given) => {
  const [harm] = partsOfDeploy(change, given).flatMap((part) =>
    part.workloadIds.flatMap((id) => lostReadiness(part, id, given) ?? lostWork(part, id, given) ?? []),
  );
  if (harm) return met(phrase('since the change, {0}'), harm);
  const unverified = slisServedBy(given, change.workloadIds).find(
    (sli) => !sli.isTrusted && readSli(given, sli).state === 'bad',
  );
  if (unverified)
    return unmet(
      unverified.source === 'access-log'
        ? phrase('only the access log of {0} shows the failures')
        : phrase('only unverified telemetry of {0} shows the failures'),
      unverified.workloadId,
    );
  return unmet(
    phrase('neither work nor readiness is measured to have gone bad right after the change of {0}'),
    change.targetId,
  );
});

function lostReadiness(change: UndoneChange, id: string, given: EvidenceCase): Statement | undefined {
  const { atMs, effectAtMs } = change;
  const ranWell = given.replicas.readySpans
    .get(id)
    ?.some(({ fromMs, toMs }) => Math.min(toMs, given.nowMs) - Math.max(fromMs, effectAtMs) > rightAfterMs);
  if (ranWell || readyMsBefore(change, id, given) <= 0) return undefined;
  return replicasIn(given, id).flatMap((instance) => failureOf(instance, atMs, given) ?? [])[0];
}

function failureOf(instance: Instance, sinceMs: number, given: EvidenceCase): Statement | undefined {
  const { id, state, ready, pending, startedAtMs } = instance;
  const isNew = given.nowMs - (startedAtMs ?? 0) < steadyMsMin;
  const exits = instance.exits.filter(
    (exit) => exit.atMs > sinceMs && !exit.wasRequested && !wasKilledFromOutside(exit),
  );
  const exit = exits.at(-1);
  const staysDown =
    state === 'stopped'
      ? !gracefulExitCodes.has(exit?.code ?? null)
      : Math.max(exits.length, instance.restarts) > 1 && (isNew || !isInstanceReady(instance));
  if (exit && (staysDown || state === 'crash-looping'))
    return templated(phrase('{0} exited with code {1}'), id, exit.code ?? '?');
  if (
    pending &&
    given.signals.some(
      ({ entity, severity }) => severity === 'critical' && [id, instance.workloadId].includes(entity.id),
    )
  )
    return statement('about', { what: id, why: pendingReasonStatement(pending) });
  const isOverdue = state === 'starting' && given.topology.workloads.get(instance.workloadId)?.rollout === 'stuck';
  const fails = (state === 'running' || isOverdue) && ready === false && !isNew && !mayBeWarmingUp(instance, given);
  return fails ? templated(phrase('{0} fails its health check'), id) : undefined;
}

/** Of a process that has never been ready, only one that does nothing is known not to be on its way. */
function mayBeWarmingUp(instance: Instance, given: EvidenceCase): boolean {
  if (given.known.get(instance.id)?.readyRunAtMs === instance.startedAtMs) return false;
  const loggedAtMs = given.monitor.activity.loggedAtMs.get(`instance/${instance.id}`) ?? 0;
  return isStartingUp(given, given.known, instance) || given.nowMs - loggedAtMs < recentMs;
}

/** Work that is lost while replicas are replaced is the price of any deploy, so only what follows counts. */
function lostWork(change: UndoneChange, id: string, given: EvidenceCase): Statement | undefined {
  const { atMs, effectAtMs } = change;
  const running = replicasIn(given, id).filter(({ state }) => state !== 'terminating');
  const answersBadly = (sli: Sli) => sli.workloadId === id && sli.source !== 'probe';
  const span = given.replicas.readySpans
    .get(id)
    ?.find(({ toMs }) => toMs > Math.min(given.nowMs, effectAtMs + rolloutSeenWithinMs));
  const isServing = span !== undefined && running.some(isInstanceReady);
  const sinceMs = Math.max(effectAtMs, Math.min(span?.fromMs ?? 0, effectAtMs + rolloutMsMax));
  const moments = [given, { ...given, nowMs: Math.min(given.nowMs, sinceMs + rightAfterMs) }];
  for (const { sli } of readingsBefore(change, id, given).filter(({ state }) => state === 'good')) {
    const [now, early] = moments.map((scope) => readSli(scope, sli, { sinceMs, onsetMs: atMs }));
    if (now?.state !== 'bad' || early?.state !== 'bad' || isWorkSucceeding(now)) continue;
    if (isServing || (answersBadly(sli) && now.reason === 'failing' && running.some(isInstanceReady)))
      return describeSliReading(now);
  }
  const { toMs } = timeBefore(change, id, given);
  if (!isServing || workHealthOf({ ...given, nowMs: toMs }, id, 0, toMs)?.state !== 'good') return undefined;
  const [now, early] = moments.map((scope) => workHealthOf(scope, id, sinceMs, toMs));
  return now?.state === 'bad' && early?.state === 'bad' ? now.why : undefined;
}

/** An undo would hardly cure it. A mere symptom, such as a query that times out, may well come from the change. */
const logsNoStoreFault = ofEachWorkload((id, given) => {
  const fault = storeFaultsLoggedBy(id, given).find(({ role }) => role === 'fault');
  return fault === undefined
    ? met(phrase('{0} logs no known fault of a data store'), id)
    : unmet(phrase('{0} logs a fault of a data store: {1}'), id, fault.id);
});

const hadNoDependencyOutage = ofEachChange(({ targetId, atMs }, given) => {
  const outage = dependencyOutageSince(given, given.journal, given.workloadIds, atMs);
  return outage === null
    ? met(phrase('no dependency of {0} has failed since the change'), targetId)
    : unmet(phrase('a dependency of {0} has failed since the change: {1}'), targetId, outage.why);
});

/** A dependency's fault explains the harm as well as the change does, even if that fault has ended. */
export const dependenciesWereWell: ConditionTest = (given) =>
  allMet([hadNoDependencyOutage(given), logsNoStoreFault(given)]);

export const isNotRedeployed: ConditionTest = (given) => {
  const states = undoneStatesOf(given);
  const earlier =
    given.facts.history.findLast(({ evidence }) => evidence?.undoneStates?.some((state) => states.includes(state))) ??
    undoneChangesOf(given).flatMap(
      ({ targetId, version }) => given.journal.rejectedVersionsOf(targetId).get(version ?? '') ?? [],
    )[0];
  return earlier === undefined
    ? met(phrase('it has not been undone before'))
    : dangerous(unmet(phrase('{0} has undone this before, and it is in place again'), `${earlier.decisionId}`));
};
