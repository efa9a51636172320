import { failingRouteIn } from '../../../model/messages/failing-route.ts';
import { type FailingRoute, isRouteSignal, routeSliPrefix } from '../../../model/telemetry/route.ts';
import { type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { isSliEnabled } from '../../monitor/slis/listed-slis.ts';
import type { RouteRecord } from '../../monitor/slis/routes/route-record.ts';
import { addRouteStep, type WatchedRoute } from '../../monitor/slis/routes/routes.ts';
import { workloadRef } from '../services/service-graph.ts';
import { findOpenIncidentSignal } from '../signals/exclusions.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { readSli } from '../slis/read-sli.ts';
import { judgeRouteRun, type RouteFailureRun } from '../slis/route-failure.ts';

/** More failing routes of one workload would only repeat the same fault. */
const failingPerWorkloadMax = 3;
/** The judge of a repair reads a route for some minutes after its recovery. */
const keptAfterRecoveryMs = 10 * minuteMs;

/**
 * Gives an SLI to each route that has begun to fail, and takes it away some time after its recovery. Signals, pages, screens
 * and the judge read it like any other SLI.
 * @param inIncidents the SLIs that have been in an open incident; it is kept up to date
 */
export function watchFailingRoutes(context: AnalysisContext, inIncidents: Set<string>): void {
  const { monitor, nowMs } = context;
  monitor.routes.expire(nowMs);
  resumeRoutes(context, inIncidents);
  const failing = [...monitor.routes.watched.values()].filter((watched) => review(context, watched, inIncidents));
  for (const { total, table } of monitor.routes.counted.values()) {
    const totalIn = (fromMs: number, toMs: number) =>
      sumWork(monitor.work.steps(total.id, Infinity).filter((step) => step.toMs > fromMs && step.fromMs < toMs));
    for (const [name, record] of table.known) {
      if (record.run.length === 0 || monitor.routes.watched.has(sliIdOf(total.workloadId, name))) continue;
      const found = judgeRouteRun(record, totalIn);
      if (found === 'outage') record.dismissRun();
      if (found === null || found === 'outage') continue;
      record.isFault = true;
      const hasRoom = failing.filter(({ sli }) => sli.workloadId === total.workloadId).length < failingPerWorkloadMax;
      if (hasRoom && isSliEnabled(monitor, total.workloadId, routeSliPrefix + name))
        failing.push(watch(monitor, total, name, record, found));
    }
  }
}

const sliIdOf = (workloadId: string, route: string): string => `${workloadId}:${routeSliPrefix}${route}`;

/** Whoever can send requests has a say in the counts of a route, so they are never trusted. */
const sliOf = (
  monitor: Monitor,
  workloadId: string,
  source: Sli['source'],
  route: FailingRoute,
): WatchedRoute['sli'] => ({
  id: sliIdOf(workloadId, route.name),
  name: routeSliPrefix + route.name,
  source,
  unit: 'requests',
  application: applicationOf(monitor, workloadId),
  workloadId,
  isTrusted: false,
  route,
});

function watch(
  monitor: Monitor,
  total: Sli,
  name: string,
  { usual }: RouteRecord,
  found: RouteFailureRun,
): WatchedRoute {
  const { steps, status, countsOnlyUsual } = found;
  const sli = sliOf(monitor, total.workloadId, total.source, { name, status });
  const watched = { sli, totalId: total.id, countsOnlyUsual };
  monitor.routes.watched.set(sli.id, watched);
  // One period stands for all of its past. The periods of several replicas overlap, so each has a reporter of its own.
  const toMs = Math.min(usual.toMs, steps[0]?.fromMs ?? Infinity);
  const past = { ...usual, fromMs: toMs - usual.overMs, toMs, failures: [] };
  for (const [index, step] of [past, ...steps].entries()) addRouteStep(monitor.work, watched, step, `past ${index}`);
  return watched;
}

/** A restarted agent has lost its counts. The routes of its open incidents fail until they are seen to succeed. */
function resumeRoutes({ monitor, exclusions, topology, nowMs }: AnalysisContext, inIncidents: Set<string>): void {
  for (const signal of exclusions?.symptoms.values() ?? []) {
    const { entity, explanation, sinceMs, clearedAtMs } = signal;
    const route = isRouteSignal(signal) ? failingRouteIn(explanation) : undefined;
    if (route === undefined || !topology.workloads.has(entity.id)) continue;
    const sli = sliOf(monitor, entity.id, 'access-log', route);
    if (inIncidents.has(sli.id) || monitor.routes.watched.has(sli.id)) continue;
    inIncidents.add(sli.id);
    if (!isSliEnabled(monitor, entity.id, sli.name)) continue;
    monitor.routes.watched.set(sli.id, { sli, totalId: null, countsOnlyUsual: false });
    const toMs = monitor.beganAtMs ?? nowMs;
    if ((clearedAtMs ?? Infinity) < toMs) continue;
    // The journal proves one failure.
    const fromMs = Math.min(toMs, Math.max(sinceMs, toMs - hourMs));
    monitor.work.add(sli, { fromMs, toMs, good: 0, bad: 1 }, { reporter: 'journal' });
  }
}

/**
 * Ends the SLI of a route that has recovered, is gone, or whose incident an operator has closed.
 * @returns whether the route is still watched, and fails
 */
function review(context: AnalysisContext, { sli, totalId }: WatchedRoute, inIncidents: Set<string>): boolean {
  const { monitor, exclusions, nowMs } = context;
  const isOpen = findOpenIncidentSignal(exclusions, 'bad-work', workloadRef(sli.workloadId), sli.name) !== undefined;
  const { state, sinceMs } = readSli(context, sli);
  const isGone = monitor.work.steps(sli.id, Infinity).length === 0 && (totalId !== null || !isOpen);
  const isAccepted = !isOpen && inIncidents.has(sli.id) && state === 'bad';
  if (isOpen) inIncidents.add(sli.id);
  else inIncidents.delete(sli.id);
  const isOver = !isOpen && state !== 'bad' && nowMs - sinceMs >= keptAfterRecoveryMs;
  if (!isGone && !isAccepted && !isOver) return state === 'bad';
  // A route that may have been retired must earn a new past.
  if (!isOver) monitor.routes.counted.get(totalId ?? '')?.table.known.delete(sli.route.name);
  monitor.routes.watched.delete(sli.id);
  monitor.work.remove(sli.id);
  return false;
}
