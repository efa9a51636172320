import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ActivityReading } from '../../../model/observation.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { median } from '../../analyze/detectors/statistics.ts';
import { sameOnsetMs } from '../../analyze/incidents/timing.ts';
import { type Level, recentLevels, recentMs, seriesFor, valuesOf } from '../../analyze/services/readings.ts';
import { withAllCallers } from '../../analyze/services/service-graph.ts';
import { unansweredSinceMs } from '../../analyze/services/unanswered.ts';
import { trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { normalPauseMsMax, readSli } from '../../analyze/slis/read-sli.ts';
import { usualWorkOf } from '../../analyze/slis/usual-work.ts';
import { coresOfProbesIn } from '../../monitor/command-results.ts';
import {
  describeSliReading,
  type EvidenceCase,
  met,
  ofEachInstance,
  queueWaitingFor,
  trustedSlisThrough,
  unmet,
  unobserved,
  wholeSeconds,
} from './evidence-case.ts';
import { goodPeriodsOf } from './finished-work.ts';
import { isFoundStopped, reportsNoProgress, undiminishedTrafficOf } from './long-task.ts';

/** A failed health check has already taken several tries, so a shorter time without progress will do. */
const quietMsOf = ({ ready }: Instance): number => (ready === false ? 10 * secondMs : recentMs);
/** Timers and heartbeats use less than this, and less than a tenth of a small limit. */
const idleCores = 0.02;
/** The kernel still accepts connections and requests for a frozen process. */
const idleBytesPerS = 32 * 1_024;

/** Every read and write costs some CPU time. Where I/O is not measured, only a process below this is seen to make none. */
const stillCores = 0.001;

const refOf = ({ id }: Instance): EntityRef => ({ kind: 'instance', id });

export const hasServed = ofEachInstance((instance, given) => {
  const { id, ready, startedAtMs } = instance;
  if (ready === false && given.known.get(id)?.readyRunAtMs === startedAtMs)
    return met(phrase('{0} has passed its health check since its start'), id);
  const [periods] = goodPeriodsOf(instance, given);
  return periods
    ? met(phrase('{0} has served since its start: {1} counted'), id, Math.round(sum(periods.map(({ good }) => good))))
    : unobserved(phrase('{0} was not seen to serve since its start'), id);
});

/** A service that has only fallen silent may be waiting for its callers. */
export const failsOrLeavesWork = ofEachInstance((instance, given) => {
  const { id, workloadId, state, ready } = instance;
  if (state !== 'running') return unmet(phrase('{0} is not running'), id);
  if (ready === false) return met(phrase('{0} fails its health check'), id);
  const queue = queueWaitingFor(given, workloadId);
  if (queue !== undefined) return met(phrase('work waits for {0} in {1}'), id, queue);
  const isUnanswered = unansweredSinceMs(given, instance) !== null;
  const failing = (isUnanswered ? trustedSlisThrough : trustedSlisOf)(given, workloadId)
    .map((sli) => readSli(given, sli))
    .find(({ sli, state, reason }) =>
      isUnanswered ? state === 'bad' : reason === 'failing' && sli.source === 'probe',
    );
  return failing
    ? met(phrase('{0} does not answer; {1}'), id, describeSliReading(failing))
    : unmet(phrase('{0} fails no health check, and no work is known to wait for it'), id);
});

export const finishesNoWork = ofEachInstance((instance, given) => {
  const { id, ready } = instance;
  const measures = goodPeriodsOf(instance, given);
  if (measures.length === 0) return (ready === false ? met : unmet)(phrase('no finished work of {0} is counted'), id);
  const pauses = measures.map((periods) => {
    const { fromMs = 0, toMs = 0 } = periods.at(-1) ?? {};
    const pauseMs = given.nowMs - toMs;
    // The next count may still be on its way.
    const isMeasured = pauseMs >= Math.max(quietMsOf(instance), 2 * (toMs - fromMs));
    return { pauseMs, isMeasured, isUnusual: pauseMs >= normalPauseMsMax(usualWorkOf(periods)) };
  });
  const hasStopped =
    pauses.every(({ isMeasured }) => isMeasured) && (ready === false || pauses.some(({ isUnusual }) => isUnusual));
  const pauseS = wholeSeconds(Math.min(...pauses.map(({ pauseMs }) => pauseMs)));
  return (hasStopped ? met : unmet)(phrase('{0} last finished work {1} s ago'), id, pauseS);
});

const readingsOf = (instance: Instance, { monitor }: EvidenceCase): readonly ActivityReading[] =>
  monitor.activity.readings.get(entityKey(refOf(instance))) ?? [];

/** The samples of the quiet period, and at least two. None without two fresh samples. */
function quietPeriodOf(levels: readonly Level[], instance: Instance, nowMs: number): Level[] {
  const fresh = levels.filter(({ atMs }) => atMs > (instance.startedAtMs ?? 0) && Math.abs(nowMs - atMs) <= minuteMs);
  const [before, last] = fresh.slice(-2);
  if (!before || !last || nowMs - last.atMs > Math.max(quietMsOf(instance), 3 * (last.atMs - before.atMs))) return [];
  return fresh.filter(({ atMs }) => atMs >= Math.min(before.atMs, nowMs - quietMsOf(instance)));
}

/** The median leaves out the bursts of a health check that runs inside the container. */
function recentMedian(levels: readonly Level[], instance: Instance, nowMs: number): number {
  const recent = quietPeriodOf(levels, instance, nowMs);
  return recent.length === 0 ? Number.NaN : median(valuesOf(recent));
}

/** The cores that an instance uses, apart from the agent's own probes; NaN if that is not measured. */
export const coresUsedBy = (instance: Instance, given: EvidenceCase): number =>
  Math.max(0, measuredCoresOf(instance, given) - coresOfProbesIn(given.monitor, instance.id, given.nowMs));

function measuredCoresOf(instance: Instance, given: EvidenceCase): number {
  const direct = readingsOf(instance, given).flatMap(({ observedAtMs: atMs, cpuCores: value }) =>
    value === undefined ? [] : { atMs, value },
  );
  if (direct.length > 0) return recentMedian(direct, instance, given.nowMs);
  const ratios = seriesFor(given, refOf(instance), 'cpu.utilization').flatMap((id) => recentLevels(given, id));
  return recentMedian(ratios, instance, given.nowMs) * (instance.cpuLimitCores ?? 1);
}

export const usesNoCpu = ofEachInstance((instance, given) => {
  const [cores, coresMax] = [coresUsedBy(instance, given), Math.min(idleCores, (instance.cpuLimitCores ?? 1) / 10)];
  if (Number.isNaN(cores)) return unobserved(phrase('the CPU use of {0} is not measured'), instance.id);
  return (cores < coresMax ? met : unmet)(
    phrase('{0} uses {1} cores; idle is below {2}'),
    instance.id,
    cores.toFixed(3),
    coresMax.toFixed(3),
  );
});

/** How fast a figure of an instance has moved in the quiet period, by the steps that count; NaN if it is not measured. */
function movementPerS(
  instance: Instance,
  given: EvidenceCase,
  figure: 'ioBytes' | 'cacheBytes',
  counted: (step: number) => number,
): number {
  const all = readingsOf(instance, given).flatMap(({ observedAtMs: atMs, [figure]: value }) =>
    value === undefined ? [] : { atMs, value },
  );
  const recent = quietPeriodOf(all, instance, given.nowMs);
  const [first, last] = [recent[0], recent.at(-1)];
  const moved = sum(recent.map(({ value }, index) => counted(value - (recent[index - 1]?.value ?? value))));
  return first && last ? (moved * secondMs) / (last.atMs - first.atMs) : Number.NaN;
}

/**
 * The present rate of an instance's I/O; NaN if that is not measured. Many hosts count no disk traffic for a container, so
 * the growth of its page cache counts too. In one that is stopped, only a health check or an inspection can have read files.
 */
function bytesPerSOf(instance: Instance, given: EvidenceCase): number {
  const cached = movementPerS(instance, given, 'cacheBytes', (step) => Math.max(0, step));
  return Math.max(
    movementPerS(instance, given, 'ioBytes', Math.abs),
    isFoundStopped(instance, given) ? 0 : cached || 0,
  );
}

export const movesNoData = ofEachInstance((instance, given) => {
  // The kernel receives for a frozen process too, so only what it sends refutes a hang.
  const traffic = undiminishedTrafficOf(instance, given, ['sent']);
  if (traffic !== null) return { holds: false, why: traffic };
  const bytesPerS = bytesPerSOf(instance, given);
  if (Number.isNaN(bytesPerS))
    return coresUsedBy(instance, given) < stillCores || isFoundStopped(instance, given)
      ? met(phrase('{0} does not run enough to move data'), instance.id)
      : unobserved(phrase('the I/O of {0} is not measured now'), instance.id);
  return (bytesPerS < idleBytesPerS ? met : unmet)(
    phrase('{0} moves {1} KiB/s; idle is below {2}'),
    instance.id,
    Math.round(bytesPerS / 1_024),
    idleBytesPerS / 1_024,
  );
});

/** A proof takes any line but an error or a health check as a sign of life. A trial looks only for progress. */
export const logsNoProgress = ofEachInstance((instance, given) => {
  const { monitor, facts, nowMs } = given;
  const loggedAtMs = monitor.activity.loggedAtMs.get(entityKey(refOf(instance))) ?? -Infinity;
  // What has logged during its fault is alive, and may only be between two lines.
  const quietMs = loggedAtMs > facts.causeSinceMs ? minuteMs : quietMsOf(instance);
  return nowMs - loggedAtMs >= quietMs
    ? reportsNoProgress(instance, given)
    : unmet(phrase('{0} last logged progress {1} s ago'), instance.id, wholeSeconds(nowMs - loggedAtMs));
});

/** The use of CPU or I/O that shows an instance to be at work, though it may finish nothing; null if none is measured. */
export function signOfLoad(instance: Instance, given: EvidenceCase): Statement | null {
  const own = { ...given, instances: [instance] };
  if (coresUsedBy(instance, given) >= idleCores) return usesNoCpu(own).why;
  return bytesPerSOf(instance, given) >= idleBytesPerS ? movesNoData(own).why : null;
}

/** The same, or else a recent line of progress. */
export function signOfActivity(instance: Instance, given: EvidenceCase): Statement | null {
  const agoMs = given.nowMs - (given.monitor.activity.progress.get(entityKey(refOf(instance)))?.atMs ?? -Infinity);
  const logged = templated(phrase('{0} last logged progress {1} s ago'), instance.id, wholeSeconds(agoMs));
  return signOfLoad(instance, given) ?? (agoMs < recentMs ? logged : null);
}

export const hostIsWell = ofEachInstance(({ nodeId, workloadId }, { topology, signals, facts }) => {
  const node = topology.nodes.get(nodeId ?? '');
  if (node?.state !== 'ready' || node.shortOf)
    return unmet(phrase('{0} is not ready, or under resource pressure'), nodeId ?? '?');
  const fault = signals.find(
    ({ entity, severity }) => entity.kind === 'node' && entity.id === node.id && severity === 'critical',
  );
  if (fault) return { holds: false, why: statement('about', { what: node.id, why: fault.explanation }) };
  const related = withAllCallers(topology, [workloadId]);
  const failsToo = signals
    .filter(({ kind, sinceMs }) => kind === 'not-ready' && Math.abs(sinceMs - facts.causeSinceMs) <= sameOnsetMs)
    .flatMap(({ entity }) => topology.instances.get(entity.id) ?? [])
    .some((other) => other.nodeId === node.id && !related.has(other.workloadId));
  return failsToo
    ? unmet(phrase('health checks of unrelated services failed together, which points at node {0}'), node.id)
    : met(phrase('{0} is ready'), node.id);
});
