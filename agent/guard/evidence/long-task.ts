import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { totalWork } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import { trendOf } from '../../analyze/activity/stops.ts';
import { answersRequests, recentMs, type ServiceScope } from '../../analyze/services/readings.ts';
import { trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { readSli } from '../../analyze/slis/read-sli.ts';
import { logReadUntil } from '../../monitor/activity/log-coverage.ts';
import { measure, periodAt, resolutions } from '../../monitor/activity/meter.ts';
import { lookKey } from '../../monitor/recent-looks.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import {
  type ConditionResult,
  type ConditionTest,
  dangerous,
  type EvidenceCase,
  met,
  replicasIn,
  unmet,
  unobserved,
  wholeSeconds,
} from './evidence-case.ts';
import { goodPeriodsOf } from './finished-work.ts';

/* The signs of a long task that uses no CPU: the lines in which it reports, and the traffic of a transfer. */

/** A task that reports once a minute has written a line within this time, and the line has arrived. */
const reportsWithinMs = 70 * secondMs;
/** Pings and keep-alives move less than this. */
const transferBytesPerSMin = 256;

/** Whether the newest inspection of an instance, made since its fault began, has found a stopped process. */
export function isFoundStopped({ id, startedAtMs }: Instance, { monitor, facts }: EvidenceCase): boolean {
  const look = monitor.looks.latest.get(lookKey('processes', id));
  if (look === undefined || look.observedAtMs < Math.max(facts.causeSinceMs, startedAtMs ?? 0)) return false;
  return look.findings.some(({ cause }) => cause === 'process-stopped');
}

/** Up to when the log of a workload is known; null if its reading has broken off. */
function logKnownUntilMs({ workloadId, ready }: Instance, given: EvidenceCase): number | null {
  const activity = given.monitor.activity.of(workloadId);
  if (activity === undefined || ready === false) return given.nowMs;
  const end = logReadUntil(activity, replicasIn(given, workloadId), given.nowMs);
  return end === null ? null : Math.min(given.nowMs, (end + 1) * resolutions.fine.widthMs);
}

/** The counts often date a stall earlier than the signal that named its cause. */
function stallOnsetMs(workloadId: string, given: EvidenceCase): number {
  const bad = trustedSlisOf(given, workloadId)
    .map((sli) => readSli(given, sli))
    .filter(({ state }) => state === 'bad');
  return Math.min(given.facts.causeSinceMs, ...bad.map(({ sinceMs }) => sinceMs));
}

/**
 * Holds once an instance has been watched for longer than a long task takes between two reports, and has made none. A
 * server, or a replica that fails its health check, is waited for only if its log has given a reason.
 */
export function reportsNoProgress(instance: Instance, given: EvidenceCase): ConditionResult {
  const { id, workloadId, ready } = instance;
  const { monitor, topology, nowMs } = given;
  const onsetMs = stallOnsetMs(workloadId, given);
  const { atMs = -Infinity, kind } = monitor.activity.progress.get(`instance/${id}`) ?? {};
  // The last work before a hang may be logged a little after the time to which the fault is dated.
  if (atMs > onsetMs + recentMs && nowMs - atMs < reportsWithinMs)
    return mayRunLongTask(templated(phrase('{0} last logged progress {1} s ago'), id, wholeSeconds(nowMs - atMs)));
  const silent = met(phrase('no progress was seen in the log of {0}'), id);
  if (isFoundStopped(instance, given)) return silent;
  const knownUntilMs = logKnownUntilMs(instance, given);
  if (knownUntilMs === null) return unobserved(phrase('the log of {0} has not been read lately'), id);
  const takesJobs = queuesReadBy(topology, workloadId).length > 0 || !answersRequests(given, workloadId);
  // A health check fails only some time into a task, so a worker's task is dated by the last one that it finished.
  const isOfOpenTask = takesJobs && goodPeriodsOf(instance, given).every((periods) => atMs > periods.at(-1)!.toMs);
  const sinceMs = Math.max(
    monitor.beganAtMs ?? nowMs,
    kind === 'partial' || atMs > onsetMs || isOfOpenTask ? atMs : -Infinity,
    takesJobs && ready !== false ? onsetMs : -Infinity,
  );
  if (knownUntilMs - sinceMs >= reportsWithinMs) return silent;
  const text = phrase('{0} has been seen silent for {1} s, and a long task may report only every {2} s');
  return unobserved(text, id, wholeSeconds(Math.max(0, knownUntilMs - sinceMs)), wholeSeconds(reportsWithinMs));
}

/** The report of a replica that counts its way through a task, while none of its workload's work ends; null if there is none. */
export function reportOfLongTask(scope: ServiceScope, workloadIds: readonly string[]): Statement | null {
  const { monitor, nowMs } = scope;
  const lately = { fromMs: nowMs - reportsWithinMs, toMs: nowMs };
  const endsWork = (workloadId: string) =>
    trustedSlisOf(scope, workloadId)
      .filter(({ source }) => source !== 'probe')
      .some((sli) => {
        const periods = monitor.work.periods(sli.id, lately);
        const newestAtMs = Math.max(...periods.map(({ toMs }) => toMs));
        return periods.some((period) => period.toMs === newestAtMs && totalWork(period) > 0);
      });
  for (const { id, workloadId, startedAtMs } of workloadIds.flatMap((own) => replicasIn(scope, own))) {
    const { atMs = -Infinity, kind } = monitor.activity.progress.get(`instance/${id}`) ?? {};
    if (kind === 'partial' && atMs > Math.max(lately.fromMs, startedAtMs ?? 0) && !endsWork(workloadId))
      return templated(phrase('{0} last logged progress {1} s ago'), id, wholeSeconds(nowMs - atMs));
  }
  return null;
}

/** An undo or a new limit replaces the replicas, which ends their tasks as a restart does. */
export const replacesNoLongTask: ConditionTest = (given) => {
  const report = reportOfLongTask(given, given.workloadIds);
  return report
    ? mayRunLongTask(report)
    : met(phrase('{0} shows no sign of a long task'), given.workloadIds.join(', '));
};

export const mayRunLongTask = (sign: Statement): ConditionResult =>
  dangerous(unmet(phrase('a long task may be in progress: {0}'), sign));

/**
 * The traffic of a workload's only replica, if it has been at least as high since the fault as while the work went well. A
 * light application never reaches the fixed threshold of an idle process, even in the middle of a transfer.
 */
export function undiminishedTrafficOf(
  instance: Instance,
  given: EvidenceCase,
  directions: readonly ('sent' | 'received')[],
): Statement | null {
  const { monitor, facts, nowMs } = given;
  const activity = monitor.activity.of(instance.workloadId);
  if (activity === undefined || replicasIn(given, instance.workloadId).length !== 1) return null;
  // Requests that are answered with errors move as much as before.
  const errors = measure(activity.errors, periodAt(nowMs - recentMs), periodAt(nowMs) + 1);
  const [usualLinesPerS = Number.NaN, usualErrorsPerS = 0] = [activity.output, activity.errors].map(
    (meter) => trendOf(meter, facts.causeSinceMs, nowMs)?.usualPerS,
  );
  if (errors.perS - usualErrorsPerS >= usualLinesPerS / 2 || isFoundStopped(instance, given)) return null;
  const trends = directions.map((direction) => trendOf(activity[direction], facts.causeSinceMs, nowMs));
  const [perS, usualPerS] = [
    sum(trends.map((trend) => trend?.perS ?? Number.NaN)),
    sum(trends.map((trend) => trend?.usualPerS ?? Number.NaN)),
  ];
  const kibibytes = (bytes: number) => (bytes / 1_024).toFixed(1);
  const text = phrase('{0} moves {1} KiB/s over the network, and moved {2} KiB/s while it worked');
  const isTransfer = perS >= Math.max(usualPerS, transferBytesPerSMin);
  return isTransfer ? templated(text, instance.id, kibibytes(perS), kibibytes(usualPerS)) : null;
}
