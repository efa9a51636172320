import type { Instance } from '../../../model/inventory.ts';
import { parseAccessLine } from '../../../model/logs/access-line.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Statement } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { calledHostsOf, hostNameOf, outsideHostsOf } from '../../analyze/services/outside-hosts.ts';
import { calleesOf, callersOf, withAllCallees } from '../../analyze/services/service-graph.ts';
import { isMostWorkLost, slisBeside, trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { readSli, type SliReading } from '../../analyze/slis/read-sli.ts';
import { isUndoEffect } from '../effects.ts';
import {
  type ConditionTest,
  describeSliReading,
  type EvidenceCase,
  met,
  ofEachInstance,
  replicasIn,
  trustedSlisThrough,
  unmet,
  unobserved,
} from './evidence-case.ts';
import { finishesNoWork, signOfLoad } from './hang.ts';
import { isFoundStopped, mayRunLongTask, reportsNoProgress, undiminishedTrafficOf } from './long-task.ts';
import { hasWatchedLongEnough } from './shared-conditions.ts';
import { undoneChangesOf } from './undone-changes.ts';

/* What a trial would cost if it were wrong, where no condition of a proof measures that. */

/** The work that shows what an instance finishes: its workload's own, or else all that passes through that workload. */
function workOf({ workloadId }: Instance, given: EvidenceCase): SliReading[] {
  const own = trustedSlisOf(given, workloadId);
  return (own.length > 0 ? own : trustedSlisThrough(given, workloadId))
    .filter(({ isCommand }) => !isCommand)
    .map((sli) => readSli(given, sli, { onsetMs: given.facts.causeSinceMs }));
}

const workBeside = ({ workloadId }: Instance, given: EvidenceCase): SliReading[] =>
  slisBeside(given, [workloadId])
    .filter(({ isTrusted }) => isTrusted)
    .map((sli) => readSli(given, sli, { onsetMs: given.facts.causeSinceMs }));

/** A workload that nothing counts finishes little good work if its whole application does. */
function lossOfAllWork(instance: Instance, given: EvidenceCase): SliReading | undefined {
  const readings = workBeside(instance, given);
  return readings.every(isMostWorkLost) ? readings[0] : undefined;
}

/**
 * A failing command probe stands for every workload of its application in which no good work is counted, unless more of
 * the application's measures are good than lost. A probe that passes counts for nothing.
 */
function lossShownByProbe(instance: Instance, own: readonly SliReading[], given: EvidenceCase): SliReading | undefined {
  const isAtWork = (reading: SliReading) =>
    reading.sli.source !== 'probe' && reading.counts.good > 0 && !isMostWorkLost(reading);
  const readings = workBeside(instance, given);
  const lost = readings.filter(isMostWorkLost);
  if (own.some(isAtWork) || readings.filter(isAtWork).length > lost.length) return undefined;
  return lost.find(({ sli }) => sli.isCommand);
}

export const finishesLittleWork = ofEachInstance((instance, given) => {
  if (instance.state !== 'running') return unmet(phrase('{0} is not running'), instance.id);
  const alone = finishesNoWork({ ...given, instances: [instance] });
  if (alone.holds) return alone;
  const readings = workOf(instance, given);
  const counted = readings.length > 0 ? readings.find(isMostWorkLost) : lossOfAllWork(instance, given);
  const lost = counted ?? lossShownByProbe(instance, readings, given);
  if (lost) return met(phrase('{0} finishes little good work; {1}'), instance.id, describeSliReading(lost));
  const [reading] = readings;
  return reading
    ? unmet(phrase('a restart of {0} would interrupt work; {1}'), instance.id, describeSliReading(reading))
    : unobserved(phrase('no finished work of {0} is counted'), instance.id);
});

const failsCountedWork = (workloadId: string, given: EvidenceCase): boolean =>
  trustedSlisOf(given, workloadId).some((sli) => sli.source !== 'probe' && readSli(given, sli).reason === 'failing');

/** What a caller sends to the only workload that it calls is cut off by that workload's restart too. */
function transferInFrontOf(workloadId: string, given: EvidenceCase): Statement | null {
  const [sign = null] = callersOf(given.topology, workloadId)
    .filter((caller) => calleesOf(given.topology, caller).length === 1 && !failsCountedWork(caller, given))
    .flatMap((caller) => replicasIn(given, caller))
    .flatMap((front) => undiminishedTrafficOf(front, given, ['sent']) ?? []);
  return sign;
}

/** A replica that is busy and neither finishes nor fails its work may be in the middle of a long task. */
export const runsNoLongTask = ofEachInstance((instance, given) => {
  const { id, workloadId } = instance;
  const none = met(phrase('{0} shows no sign of a long task'), id);
  if (failsCountedWork(workloadId, given)) return none;
  const sign =
    signOfLoad(instance, given) ??
    undiminishedTrafficOf(instance, given, ['sent', 'received']) ??
    (isFoundStopped(instance, given) ? null : transferInFrontOf(workloadId, given));
  const reported = sign === null ? reportsNoProgress(instance, given) : mayRunLongTask(sign);
  return reported.holds ? none : reported;
});

const namesFailure = /error|fail|refused|reset|time(d )?out|unreachable|unavailable|\b(429|5\d\d)\b/i;

/**
 * An outside service is known only by its name in settings and logs. A failed call that names no host of the settings may
 * have gone to any of them. A name that the undone change wrote may be the fault.
 */
export const outsideServicesAreWell: ConditionTest = (given) => {
  const { monitor, topology, nowMs, targets, workloadIds } = given;
  const written = targets.every(isUndoEffect) ? undoneChangesOf(given).flatMap(({ fields }) => fields) : [];
  for (const id of withAllCallees(topology, workloadIds)) {
    const outside = outsideHostsOf(given, id)
      .map(hostNameOf)
      .filter((name) => !written.some(({ after }) => after?.includes(name)));
    if (outside.length === 0) continue;
    const log = monitor.logHistory.workloads.get(`workload/${id}`);
    const lines = [...(log?.recurring.values() ?? []), ...(log?.rare.values() ?? [])].flatMap(({ counts, sample }) =>
      nowMs - counts.lastAtMs < minuteMs ? sample : [],
    );
    if (lines.some((line) => namesFailure.test(line) && outside.some((name) => line.includes(name))))
      return unmet(phrase('{0} logs failures of an outside service that its settings name'), id);
    const called = calledHostsOf(given, id).map(hostNameOf);
    const isUnnamedCall = (line: string) =>
      errorSignatureOf(line)?.isNetwork && !parseAccessLine(line) && !called.some((name) => line.includes(name));
    if (lines.some(isUnnamedCall))
      return unobserved(phrase('{0} logs failed calls, which may be to an outside service that its settings name'), id);
  }
  const watched = hasWatchedLongEnough(given);
  return watched.holds ? met(phrase('no failure of an outside service is logged')) : watched;
};
