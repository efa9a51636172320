import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { badRatioOf, type Sli } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { isService, type ServiceScope, type Vitals, vitalsAt, vitalsBefore } from '../services/readings.ts';
import { taskQueuesOf } from '../services/service-graph.ts';
import { isTaskQueueBehind, slowAbove } from '../services/symptoms.ts';
import { isUnreachedByExporter } from '../services/unanswered.ts';
import { describeBadWork, trustedSlisOf } from '../slis/bad-work.ts';
import { rateSliOf } from '../slis/rate-slis.ts';
import { isWorkSucceeding, readSli, type SliReading } from '../slis/read-sli.ts';
import type { HealthReading } from './reading.ts';

/** A rate that is averaged over any window has begun to move this long after a cure. */
export const cureShowsWithinMs = 2 * minuteMs;
/** The first averaged sample after a change mostly describes the time before it. */
const averageLagsMs = steadyMsMin / 2;

const bad = (why: Statement): HealthReading => ({ state: 'bad', of: 'work', why });
const unknown = (why: Statement): HealthReading => ({ state: 'unknown', of: 'work', why });

/**
 * The health of one workload's work after `sinceMs`, beside the time before `onsetMs`. It sums up what `readSli` reads in
 * the workload's SLIs, and adds latency and locks, which no count shows.
 * @returns null if nothing measures its work
 */
export function workHealthOf(scope: ServiceScope, id: string, sinceMs: number, onsetMs: number): HealthReading | null {
  const counted = trustedSlisOf(scope, id).map((sli) => readSli(scope, sli, { sinceMs, onsetMs }));
  const failing = counted.find(({ reason }) => reason === 'failing');
  if (failing) return bad(describeBadWork(failing));
  const hasStalled = counted.some(({ reason }) => reason === 'stalled');
  const good = hasStalled ? undefined : counted.find(({ state, sli }) => state === 'good' && sli.source !== 'probe');
  const healthAt = (then: ServiceScope, fromMs: number): HealthReading | null => {
    const delay = delayOf(then, id, fromMs, onsetMs);
    // Counts are exact, so the rates are read only where no count decides.
    if (good === undefined) return worseOf(rateHealthOf(then, id, fromMs, onsetMs), delay);
    if (delay?.state === 'bad') return delay;
    const why = statement('about', { what: id, why: describeWork(good.sli.unit, good.counts) });
    const isCounted = !good.sli.cannotConfirm;
    return { state: 'good', of: 'work', why, isCounted, sinceMs: Math.max(sinceMs, good.sinceMs) };
  };
  const health = healthAt(scope, sinceMs);
  if (health?.state !== 'bad') return hasStalled ? health && { ...health, isCounted: false } : health;
  return { ...health, isFinal: hasStayedBad(scope, id, sinceMs, (then) => healthAt(then, 0)?.state === 'bad') };
}

/** The worse of two readings, or the first if they are alike. */
const worseOf = (...readings: (HealthReading | null)[]): HealthReading | null =>
  ['bad', 'unknown', 'good'].flatMap((state) => readings.find((one) => one?.state === state) ?? [])[0] ?? null;

function rateHealthOf(scope: ServiceScope, service: string, sinceMs: number, onsetMs: number): HealthReading | null {
  if (isUnreachedByExporter(scope, service)) return unknown(statement('exporter-unanswered', { service }));
  const sli = rateSliOf(scope, service);
  if (sli === null) return null;
  const reading = readSli(scope, sli, { sinceMs, onsetMs });
  const { reason, counts, usual, hasSlowed } = reading;
  const fails = statement('service-fails', { service, now: badRatioOf(counts), usual: usual.badRatio || 0 });
  if (reason === 'failing') return bad(fails);
  if (reading.work === null && !hasSlowed && reason !== 'idle' && !isStreamWell(scope, sli, sinceMs, onsetMs))
    return unknown(statement('awaits-samples', { entity: service, metric: null }));
  if (!isService(scope, service)) return noFaultIn(service, scope, sinceMs, reading);
  if (hasSlowed) {
    const now = vitalsAt(scope, service).donePerS || 0;
    const doesLess = statement('service-does-less', { service, now, usual: secondMs * usual.perMs });
    // Without a backlog of its own, a service that has stalled may only be waiting for its callers.
    const hasBacklog = taskQueuesOf(scope.topology, service).some((queue) => isTaskQueueBehind(scope, queue, 1));
    return hasBacklog && reason === 'stalled' && counts.good === 0 ? bad(doesLess) : unknown(doesLess);
  }
  return reason === 'too-little' && counts.bad >= 1 ? unknown(fails) : noFaultIn(service, scope, sinceMs, reading);
}

/** A workload that reads a stream, and was doing well before a change, need not wait for a whole step of counts after it. */
function isStreamWell(scope: ServiceScope, sli: Sli, sinceMs: number, onsetMs: number): boolean {
  const hasSample = Number.isFinite(vitalsAt(scope, sli.workloadId, scope.nowMs, sinceMs).donePerS);
  return hasSample && !isService(scope, sli.workloadId) && readSli(scope, sli, { onsetMs }).reason !== 'failing';
}

function noFaultIn(service: string, { nowMs }: ServiceScope, sinceMs: number, rates?: SliReading): HealthReading {
  const isCounted = rates !== undefined && isWorkSucceeding(rates) && !rates.sli.cannotConfirm;
  const template = isCounted
    ? phrase('the work of {0} is measured as normal')
    : phrase('{0} shows no fault, but no good work is counted');
  const goodSinceMs = Math.max(sinceMs, nowMs - steadyMsMin);
  return { state: 'good', of: 'work', why: templated(template, service), isCounted, sinceMs: goodSinceMs };
}

const showsDelay = ({ durationMs, tailMs, blocked }: Vitals): boolean =>
  [durationMs, tailMs, blocked].some(Number.isFinite);

/** Whether a workload is slow or waits for locks; null if neither is measured. */
function delayOf(scope: ServiceScope, service: string, sinceMs: number, onsetMs: number): HealthReading | null {
  const usual = vitalsBefore(scope, service, onsetMs);
  const now = vitalsAt(scope, service, scope.nowMs, sinceMs + (isService(scope, service) ? averageLagsMs : 0));
  if (now.blocked >= 1 + 2 * (usual.blocked || 0))
    return bad(statement('service-blocked', { service, now: now.blocked }));
  if (isService(scope, service) && now.durationMs > slowAbove(usual.durationMs))
    return bad(statement('service-slow', { service, now: now.durationMs, usual: usual.durationMs }));
  if (showsDelay(now)) return noFaultIn(service, scope, sinceMs);
  // A service that does no work has no latency, which is no gap in its samples.
  return showsDelay(usual) && Number.isNaN(now.donePerS)
    ? unknown(statement('awaits-samples', { entity: service, metric: null }))
    : null;
}

/** Whether averages have had time to show a cure, and have been bad throughout without beginning to fall. */
function hasStayedBad(scope: ServiceScope, id: string, sinceMs: number, wasBad: (then: ServiceScope) => boolean) {
  const { topology, nowMs } = scope;
  const starts = topology.instancesOfWorkload.get(id)?.map(({ startedAtMs }) => startedAtMs ?? nowMs) ?? [];
  const isRolling = topology.workloads.get(id)?.rollout === 'rolling';
  if (isRolling || nowMs - Math.max(sinceMs, ...starts) < cureShowsWithinMs) return false;
  const now = vitalsAt(scope, id);
  return [0.25, 0.5, 0.75].every((share) => {
    const then = { ...scope, nowMs: nowMs - share * cureShowsWithinMs };
    const { failedRatio, durationMs } = vitalsAt(then, id);
    const isFalling = now.failedRatio < 0.9 * failedRatio || (!now.failedRatio && now.durationMs < 0.9 * durationMs);
    return !isFalling && wasBad(then);
  });
}
