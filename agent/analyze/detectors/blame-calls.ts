import type { Signal } from '../../../model/signal.ts';
import {
  type CallMap,
  callStatsIntervalMs,
  callStatsIntervalsRetained,
  type ServiceCallStats,
  traceSettleMs,
} from '../../monitor/calls/call-map.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { peekSeriesWindow } from '../../monitor/series-window.ts';
import { backtestDiagnose, type RecordedIncident, type SuspectService } from '../backtest/diagnose.ts';
import { calleesByCaller, serviceAndTransitiveCallees } from '../diagnose/traces/call-flow.ts';
import {
  type CpuSample,
  collectServiceEvidence,
  rankLeads,
  rankSuspectServices,
  type ServiceBlame,
  seemsToThrow,
} from '../diagnose/traces/trace-blame.ts';

/**
 * Delay between slow or failed calls and the signal about them, in 10 s intervals. It comes from waiting for complete
 * traces and from smoothing.
 */
const lateRows = 2 + traceSettleMs / callStatsIntervalMs;

interface BlameCache {
  readonly row: number;
  readonly byService: Map<string, SuspectService | null>;
  readonly inTraces: Map<string, ServiceBlame | null>;
  readonly throwingSince: Map<number, readonly string[]>;
}

// Caches root-cause results. They are requested on every tick of the control loop, but call statistics change only
// every 10 s.
const caches = new WeakMap<CallMap, BlameCache>();

function cacheOf(calls: CallMap): BlameCache {
  if (caches.get(calls)?.row !== calls.row)
    caches.set(calls, { row: calls.row, byService: new Map(), inTraces: new Map(), throwingSince: new Map() });
  return caches.get(calls)!;
}

/**
 * Finds the root cause for a slow or failing service: the service itself, or one that it calls directly or indirectly.
 * Returns null if no service is clearly worse than its baseline.
 * Uses the same analysis as `homeostat backtest diagnose` (see docs/measurements/accuracy.md).
 * @param alerts all call signals; only metrics with a signal for this service are analyzed
 */
export function blameAlongCallGraph(
  calls: CallMap,
  { entity, sinceMs }: Signal,
  alerts: readonly Signal[],
): SuspectService | null {
  const { byService } = cacheOf(calls);
  const alerted = alerts.filter((alert) => alert.entity.id === entity.id).map(({ metric }) => metric);
  const metrics = impactMetrics.filter((name) => alerted.includes(`call.${name}`));
  const key = `${metrics} ${entity.id}`;
  if (!byService.has(key)) {
    byService.set(key, backtestDiagnose(incidentOf(calls, entity.id, sinceMs, metrics)).suspects[0] ?? null);
  }
  return byService.get(key) ?? null;
}

const impactMetrics = ['duration', 'failures'] as const;
type ImpactMetrics = readonly (typeof impactMetrics)[number][];

/** Returns the service that trace evidence points to most, among this service and all its callees. */
export function likeliestCulpritInTraces(monitor: Monitor, service: string, sinceMs: number): ServiceBlame | null {
  const { traced, edges } = monitor.calls;
  const { inTraces } = cacheOf(monitor.calls);
  if (!inTraces.has(service)) {
    const reached = new Set(serviceAndTransitiveCallees(service, calleesByCaller(edges.values())));
    const cpuOf = (id: string) => (reached.has(id) ? cpuAround(monitor, id, sinceMs) : []);
    const blames = rankSuspectServices(collectServiceEvidence({ traced, sinceMs, cpuOf }));
    inTraces.set(service, blames.find((one) => reached.has(one.service)) ?? null);
  }
  return inTraces.get(service) ?? null;
}

/** Of these services and all that they call, those that began to throw exceptions; the likeliest first. */
export function throwingServices(calls: CallMap, services: readonly string[], sinceMs: number): string[] {
  const { throwingSince } = cacheOf(calls);
  if (!throwingSince.has(sinceMs)) {
    const leads = rankLeads(collectServiceEvidence({ traced: calls.traced, sinceMs, cpuOf: () => [] }));
    throwingSince.set(
      sinceMs,
      leads.filter(seemsToThrow).map(({ service }) => service),
    );
  }
  const throwing = throwingSince.get(sinceMs)!;
  if (throwing.length === 0) return [];
  const callees = calleesByCaller(calls.edges.values());
  const reached = new Set(services.flatMap((service) => serviceAndTransitiveCallees(service, callees)));
  return throwing.filter((service) => reached.has(service));
}

function cpuAround({ inventory, series }: Monitor, workloadId: string, sinceMs: number): CpuSample[] {
  const members = inventory === null ? [] : (indexInventory(inventory).instancesOfWorkload.get(workloadId) ?? []);
  return members.flatMap(({ id }) => {
    const found = findSeries(series, { kind: 'instance', id }, 'cpu.utilization');
    if (found === null) return [];
    const { atMs, values } = peekSeriesWindow(series, found, sinceMs - 600_000, sinceMs + 180_000);
    return Array.from(values, (ratio, i) => ({ atMs: atMs[i]!, ratio }));
  });
}

function incidentOf(map: CallMap, alerting: string, sinceMs: number, metrics: ImpactMetrics): RecordedIncident {
  const firstRow = map.row - callStatsIntervalsRetained + 2;
  return {
    services: new Map(
      [...map.services].map(([service, stats]) => [service, metricsOf(stats, firstRow, map.row, metrics)]),
    ),
    rows: map.row - firstRow + 1,
    startRow: Math.floor(sinceMs / callStatsIntervalMs) - lateRows - firstRow,
    calls: calleesByCaller(map.edges.values()),
    alerting,
  };
}

function metricsOf(
  stats: ServiceCallStats,
  firstRow: number,
  lastRow: number,
  metrics: ImpactMetrics,
): Map<string, number[]> {
  const rows = Array.from({ length: lastRow - firstRow + 1 }, (_, i) => (firstRow + i) % callStatsIntervalsRetained);
  const perCall = (column: Float64Array) => rows.map((at) => column[at]! / stats.calls[at]!);
  return new Map([
    ['requests', rows.map((at) => stats.calls[at]!)],
    ...metrics.map((name) => [name, perCall(name === 'duration' ? stats.totalMs : stats.failed)] as const),
  ]);
}
