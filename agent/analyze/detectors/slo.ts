import { entityKey } from '../../../model/entity.ts';
import { freshnessMetric } from '../../../model/pipeline/stage.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { requestMetrics } from '../../../model/telemetry/slo.ts';
import type { SloStatus } from '../../../model/telemetry/slo-status.ts';
import { minuteMs } from '../../../model/time.ts';
import { findEntities } from '../../monitor/find-entities.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs } from '../../monitor/series-window.ts';
import { queuesReadBy, type Topology } from '../../monitor/topology.ts';
import { freshnessFor } from '../pipeline/freshness.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { type EventSloReading, findEventBurn, readEventSlo } from './event-slo.ts';
import type { BaselineComparisonProvider } from './levels.ts';

/** Time in violation per SLO and minute of its window. */
export interface SloState {
  readonly byId: Map<string, SloLedger>;
  lastMs: number | null;
  /** Total violation time of all SLOs since the agent started; unlike the windows, it never expires. */
  lostMs: number;
  /** `lostMs` and the time when the budgets were last saved. */
  saved: { readonly lostMs: number; readonly atMs: number };
}

interface SloLedger {
  /** [minute, ms in violation], oldest first. */
  readonly bad: [minute: number, badMs: number][];
  badSinceMs: number | null;
  events?: EventSloReading | undefined;
  unknownSinceMs?: number | undefined;
  /** When an operator was last notified that the budget is unknown. */
  notifiedAtMs?: number;
}

export function createSloState(): SloState {
  return { byId: new Map(), lastMs: null, lostMs: 0, saved: { lostMs: 0, atMs: 0 } };
}

// A sample older than this is stale. The limit is extended for series with a long scrape interval.
const freshWithinMs = 30_000;
// A breach must last this long to count as more than a spike.
const burnAfterMs = 10_000;
// Caps the time charged per tick, so that a pause of the agent does not use up the error budget.
const stepMsMax = 5_000;

/** Charges the time since the last call to every SLO that is violated now, and returns the status of each SLO. */
export function assessSlos(context: AnalysisContext, state: SloState): SloStatus[] {
  const elapsedMs = state.lastMs === null ? 0 : Math.min(stepMsMax, Math.max(0, context.nowMs - state.lastMs));
  state.lastMs = context.nowMs;
  return context.slos.map((slo) => {
    const ledger = ledgerOf(state, slo.id);
    if (slo.events) ledger.events = readEventSlo(context, slo, ledger.events);
    const measured = slo.events ? measureEvents(context, ledger.events) : measureGauge(context, slo);
    const { value, good } = measured;
    if (good === false) {
      charge(ledger, context.nowMs, elapsedMs);
      state.lostMs += elapsedMs;
    } else if (good === true) ledger.badSinceMs = null;
    const from = Math.floor((context.nowMs - slo.windowMs) / minuteMs);
    // Minutes that were charged under a clock that ran ahead count as now.
    const minute = Math.floor(context.nowMs / minuteMs);
    if ((ledger.bad.at(-1)?.[0] ?? 0) > minute) for (const entry of ledger.bad) entry[0] = Math.min(entry[0], minute);
    while (ledger.bad.length > 0 && ledger.bad[0]![0] < from) ledger.bad.shift();
    const badMs = ledger.bad.reduce((sum, [, ms]) => sum + ms, 0);
    const allowedMs = (1 - slo.target) * slo.windowMs;
    const why = value === null ? ambiguity(context, slo) : null;
    return {
      sloId: slo.id,
      objective: { entity: slo.entity, metric: slo.metric, direction: slo.direction, bound: slo.bound },
      ...(good === false && { badSinceMs: ledger.badSinceMs! }),
      badMs,
      budgetRatio: allowedMs <= 0 ? 0 : 1 - badMs / allowedMs,
      ...measured,
      ...(why === null ? {} : { why }),
    };
  });
}

type Measured = Pick<SloStatus, 'value' | 'good'> & Partial<SloStatus>;

const noData: Measured = { value: null, good: null, budgetUnknown: true };

function measureGauge(context: AnalysisContext, slo: Slo): Measured {
  const value = currentValue(context, slo);
  if (value !== null) return { value, good: slo.direction === 'below' ? value <= slo.bound : value >= slo.bound };
  const isIdle = requestMetrics.includes(slo.metric) && currentValue(context, { ...slo, metric: 'call.rate' }) === 0;
  return isIdle ? { value, good: null } : noData;
}

function measureEvents({ nowMs }: AnalysisContext, reading: EventSloReading | undefined): Measured {
  if (reading === undefined) return noData;
  const { ratio, burn, budgetRatio, isComplete, freshUntilMs } = reading;
  if (nowMs > freshUntilMs) return { ...noData, budgetRatio, trust: 'queried' };
  return {
    value: ratio,
    good: !burn?.pages,
    budgetRatio,
    trust: 'queried',
    ...(burn?.pages && { badSinceMs: burn.sinceMs }),
    ...(!isComplete && { budgetUnknown: true }),
  };
}

function ambiguity({ inventory, monitor }: AnalysisContext, { entity }: Slo): Statement | null {
  if (isInInventory(entity, inventory)) return null;
  const found =
    entity.kind === 'resource'
      ? monitor.pipeline.findForSlo(entity).map(({ stage }) => stage.entity)
      : findEntities(inventory, entityKey(entity));
  return found.length < 2 ? null : statement('slo-of-several', { name: entity.id, several: found.map(entityKey) });
}

function ledgerOf(state: SloState, sloId: string): SloLedger {
  const ledger = state.byId.get(sloId) ?? { bad: [], badSinceMs: null };
  state.byId.set(sloId, ledger);
  return ledger;
}

function charge(ledger: SloLedger, nowMs: number, elapsedMs: number): void {
  ledger.badSinceMs ??= nowMs;
  const minute = Math.floor(nowMs / minuteMs);
  const last = ledger.bad.at(-1);
  if (last !== undefined && last[0] >= minute) last[1] += elapsedMs;
  else ledger.bad.push([minute, elapsedMs]);
}

function currentValue(context: AnalysisContext, slo: Slo): number | null {
  if (slo.metric === freshnessMetric) return freshnessFor(context, slo);
  const { series } = context.monitor;
  const id = findSeries(series, slo.entity, slo.metric);
  if (id === null) return null;
  const allowedMs = maxSampleGapMs(series, id, freshWithinMs);
  return newestSampleAgeMs(series, id, context.nowMs) > allowedMs ? null : lastSampleValue(series, id);
}

/** Finds SLOs whose events burn the budget, or that have been violated for at least `burnAfterMs`. */
export function findSloBurn(
  context: AnalysisContext,
  state: SloState,
  statuses: readonly SloStatus[],
  numbersOf: BaselineComparisonProvider,
): Finding[] {
  return context.slos.flatMap((slo, i): Finding[] => {
    const status = statuses[i]!;
    const { badSinceMs, events } = ledgerOf(state, slo.id);
    if (events !== undefined) return status.value === null ? [] : findEventBurn(slo, events);
    if (badSinceMs === null || status.value === null || context.nowMs - badSinceMs < burnAfterMs) return [];
    const id = findSeries(context.monitor.series, slo.entity, slo.metric);
    const measured =
      id === null ? { value: status.value, unit: 'ms', usual: null, peers: null } : numbersOf(id, status.value);
    const numbers = { ...measured, limit: slo.bound };
    const { budgetRatio } = status;
    const forMs = context.nowMs - badSinceMs;
    const severity = budgetRatio < 0.5 ? 'critical' : 'warning';
    const score = slo.direction === 'below' ? status.value / slo.bound : slo.bound / Math.max(status.value, 1e-9);
    return [
      {
        kind: 'slo-burn',
        entity: slo.entity,
        metric: slo.metric,
        sinceMs: badSinceMs,
        score,
        severity,
        model: 'slo',
        explanation: statement('beyond-bound', { metric: slo.metric, numbers, forMs, budgetRatio }),
        ...(id !== null && { numbers }),
      },
    ];
  });
}

/** An SLO on the backlog of a workload is about the one queue that it consumes, unless it has that series itself. */
export function withConsumedQueue(slo: Slo, { series }: Monitor, topology: Topology): Slo {
  const { entity, metric } = slo;
  if (entity.kind !== 'workload' || !metric.startsWith('queue.') || findSeries(series, entity, metric) !== null)
    return slo;
  const [queue, ...others] = queuesReadBy(topology, entity.id);
  return queue === undefined || others.length > 0 ? slo : { ...slo, entity: { kind: 'queue', id: queue.id } };
}
