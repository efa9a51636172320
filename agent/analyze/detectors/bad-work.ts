import { isInstanceReady } from '../../../model/inventory.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { sum } from '../../../model/statistics.ts';
import { isLogSli, type Sli, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import { suspectChangesOf } from '../diagnose/suspect-changes.ts';
import { changeShowsWithinMs, harmPagesAfterMs } from '../incidents/timing.ts';
import { serviceDetectorName } from '../services/readings.ts';
import { withAllCallees, workloadRef } from '../services/service-graph.ts';
import { failingLastsMs, startUpMs } from '../services/symptoms.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import {
  describeBadWork,
  failedStepsOf,
  hasLossLasted,
  isMostWorkLost,
  isStillFailing,
  isWorkLost,
  raisesSignal,
  slisBeside,
} from '../slis/bad-work.ts';
import { readSli, type SliReading } from '../slis/read-sli.ts';
import { markSuspectProbes } from '../slis/suspect-probes.ts';
import type { UsualWork } from '../slis/usual-work.ts';
import { watchFailingRoutes } from './failing-routes.ts';

export interface BadWorkState {
  /** By the id of the SLI. */
  findings: Map<string, Finding>;
  /** What was normal before each finding, since an outage must not become its own baseline. */
  usuals: Map<string, UsualWork>;
  /** The access logs in which most work fails, by workload. They are text, and so raise only a suspected condition. */
  failingLogs: Map<string, WorkCounts>;
  /** When each workload last had a replica that was not ready. */
  unreadyAtMs: Map<string, number>;
  /** When each SLI last read as stalled. */
  stalledAtMs: Map<string, number>;
  /** The SLIs of the routes that have been in an open incident. */
  readonly routesInIncidents: Set<string>;
  checkedAtMs: number;
}

export const createBadWorkState = (): BadWorkState => ({
  findings: new Map(),
  usuals: new Map(),
  failingLogs: new Map(),
  unreadyAtMs: new Map(),
  stalledAtMs: new Map(),
  routesInIncidents: new Set(),
  checkedAtMs: 0,
});

const checkEveryMs = 3_000;
/** So many failures of a new version that is ready, and not all at one moment, need no further wait. */
const afterChange = { failuresMin: 20, overMsMin: 10_000 };

/**
 * Finds trusted SLIs whose work fails or has stalled, for longer than a restart explains or plainly since a change, and
 * routes that fail.
 */
export function findBadWork(context: AnalysisContext, state: BadWorkState): Finding[] {
  const { monitor, inventory, nowMs } = context;
  const hasProbeFailed = monitor.commands
    .values()
    .some(({ last, failingSinceMs }) => failingSinceMs !== null && last.observedAtMs >= state.checkedAtMs);
  if (Math.abs(nowMs - state.checkedAtMs) < checkEveryMs && !hasProbeFailed) return [...state.findings.values()];
  markSuspectProbes(context);
  watchFailingRoutes(context, state.routesInIncidents);
  const slis = monitor.work.list();
  const unready =
    slis.length === 0
      ? []
      : inventory.instances.filter((member) => !isInstanceReady(member) && member.state !== 'terminating');
  state.checkedAtMs = nowMs;
  state.unreadyAtMs = new Map([
    ...state.unreadyAtMs.entries().filter(([, atMs]) => nowMs - atMs < changeShowsWithinMs),
    ...unready.map(({ workloadId }) => [workloadId, nowMs] as const),
  ]);
  state.stalledAtMs = new Map(state.stalledAtMs.entries().filter(([, atMs]) => nowMs - atMs < changeShowsWithinMs));
  const usuals = new Map<string, UsualWork>();
  const found = slis.filter(raisesSignal).flatMap((sli) => {
    const onsetMs = state.findings.get(sli.id)?.sinceMs ?? undefined;
    const usual = state.usuals.get(sli.id);
    const reading = readSli(context, sli, onsetMs === undefined ? {} : { onsetMs, ...(usual && { usual }) });
    if (!isWorkLost(reading)) return [];
    if (reading.reason === 'stalled') state.stalledAtMs.set(sli.id, nowMs);
    const isSure =
      onsetMs !== undefined ||
      sli.route !== undefined ||
      (sli.isCommand && outlastsStarts(context, reading)) ||
      isLasting(context, reading) ||
      followsChange(context, state, reading) ||
      followsStall(context, state, reading);
    if (onsetMs !== undefined) usuals.set(sli.id, reading.usual);
    return isSure ? [[sli.id, findingOf(context, reading, onsetMs ?? reading.sinceMs)] as const] : [];
  });
  state.findings = new Map(found);
  state.usuals = usuals;
  state.failingLogs = findFailingLogs(context, state);
  return [...state.findings.values()];
}

/** Where trusted counts show the same, they raise the signal. */
function findFailingLogs(context: AnalysisContext, state: BadWorkState): BadWorkState['failingLogs'] {
  const logs = context.monitor.work.list().filter((sli) => sli.source === 'access-log' && !isPushedSli(sli));
  const failing = logs
    // Error lines that were only added to a trusted log are weak evidence too.
    .map((sli) => readSli(context, sli.isTrusted ? { ...sli, isTrusted: false } : sli))
    .filter((reading) => {
      const { workloadId } = reading.sli;
      if (reading.reason !== 'failing' || !isMostWorkLost(reading)) return false;
      if (state.failingLogs.has(workloadId)) return true;
      const mayShowIt = (sli: Sli) =>
        sli.isTrusted && ((sli.source !== 'probe' && !isLogSli(sli)) || readSli(context, sli).state === 'bad');
      if (slisBeside(context, [workloadId]).some(mayShowIt)) return false;
      return isLasting(context, reading) || followsChange(context, state, reading);
    });
  return new Map(failing.map(({ sli, counts }) => [sli.workloadId, counts]));
}

/** Where metrics count the work, other detectors say sooner, and more exactly, why it has stalled. */
const isLasting = (context: AnalysisContext, reading: SliReading): boolean =>
  hasLossLasted(
    context,
    reading,
    reading.reason === 'stalled' && !isLogSli(reading.sli) ? harmPagesAfterMs : failingLastsMs,
  );

/** Two failures of a command probe are harm, unless both may be the short downtime of a start in its application. */
function outlastsStarts(context: AnalysisContext, reading: SliReading): boolean {
  const { monitor, inventory, topology } = context;
  const failed = failedStepsOf(context, reading);
  const lastAtMs = failed.at(-1)?.toMs ?? reading.sinceMs;
  const isStarting = inventory.instances.some(
    ({ workloadId, startedAtMs }) =>
      lastAtMs - (startedAtMs ?? 0) < startUpMs &&
      !topology.jobs.has(workloadId) &&
      applicationOf(monitor, workloadId) === reading.sli.application,
  );
  return !isStarting || lastAtMs - reading.sinceMs >= failingLastsMs;
}

/** Since when a workload and all that it calls have served. Failures before then may be the downtime of a restart. */
function servingSinceMs({ topology }: AnalysisContext, { unreadyAtMs }: BadWorkState, sli: Sli): number {
  const servesSinceMs = (id: string): number[] => {
    // What counts its own work is serving. Otherwise only a health check shows that it has started.
    const countsItself = id === sli.workloadId && sli.source === 'metric';
    const starts = (topology.instancesOfWorkload.get(id) ?? []).map(
      ({ startedAtMs, ready }) => (startedAtMs ?? 0) + (ready === true || countsItself ? 0 : startUpMs),
    );
    return [unreadyAtMs.get(id) ?? 0, ...starts];
  };
  return Math.max(...[...withAllCallees(topology, [sli.workloadId])].flatMap(servesSinceMs));
}

/** Work that was waiting and now fails has been harmed all along, so its failures need not last first. */
function followsStall(context: AnalysisContext, state: BadWorkState, { sli, reason, sinceMs }: SliReading): boolean {
  if (reason !== 'failing' || sinceMs - (state.stalledAtMs.get(sli.id) ?? -Infinity) > steadyMsMin) return false;
  const since = readSli(context, sli, { sinceMs: servingSinceMs(context, state, sli), onsetMs: sinceMs });
  return isStillFailing(context, since);
}

function followsChange(context: AnalysisContext, state: BadWorkState, { sli, sinceMs }: SliReading): boolean {
  const { topology, monitor, nowMs } = context;
  const ids = [...withAllCallees(topology, [sli.workloadId])];
  if (!ids.some((id) => suspectChangesOf(context, id, { sinceMs, of: 'unmeasured' }).length > 0)) return false;
  const fromMs = servingSinceMs(context, state, sli);
  const since = readSli(context, sli, { sinceMs: fromMs, onsetMs: sinceMs });
  if (since.reason === 'stalled') return nowMs - fromMs >= startUpMs;
  const periods = monitor.work.periods(sli.id, { fromMs: Math.max(fromMs, sinceMs), toMs: nowMs });
  const failed = periods.filter(({ bad }) => bad > 0);
  return (
    sum(failed.map(({ bad }) => bad)) >= afterChange.failuresMin &&
    (failed.at(-1)?.toMs ?? 0) - (failed[0]?.fromMs ?? 0) >= afterChange.overMsMin &&
    isStillFailing(context, since)
  );
}

function findingOf({ nowMs }: AnalysisContext, reading: SliReading, sinceMs: number): Finding {
  return {
    kind: 'bad-work',
    entity: workloadRef(reading.sli.workloadId),
    metric: reading.sli.name,
    sinceMs,
    score: 10,
    severity: isMostWorkLost(reading) ? 'critical' : 'warning',
    model: serviceDetectorName,
    explanation: describeBadWork(reading),
    trust: 'queried',
    ...(nowMs - sinceMs >= harmPagesAfterMs && { harm: true }),
  };
}
