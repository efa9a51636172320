import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { asTold } from '../monitor/monitor.ts';
import type { ConditionFacts } from '../plan/condition-facts.ts';
import { type SloTrend, sloTrend } from '../plan/generic/slo-trend.ts';

/** The state of the cluster that a proposal must not make worse. */
export interface Health {
  readonly atMs: number;
  readonly inventory: Inventory;
  readonly unhealthy: ReadonlySet<string>;
  /** By SLO id. Pushed samples are left out: whoever may send them could undo any proposal. */
  readonly slos: ReadonlyMap<string, SloTrend>;
}

export function healthOf(facts: ConditionFacts): Health | null {
  const { inventory, signals, analysis, monitor, nowMs } = facts;
  if (inventory === null) return null;
  const queried = { ...facts, monitor: asTold(monitor, 'queried') };
  const slos = (analysis.scene?.slos ?? []).flatMap((slo) => {
    const trend = sloTrend(facts, slo) ?? sloTrend(queried, slo);
    return trend === null ? [] : [[slo.id, trend] as const];
  });
  return { atMs: nowMs, inventory, unhealthy: unhealthyInstances(inventory, signals), slos: new Map(slos) };
}

/** Whether a signal has ended. Null where it has only faded: its incident still waits for a measured recovery. */
export function hasCleared({ signals, incidents }: Knowledge, { incidentId }: Plan, signalId: string): boolean | null {
  if (signals.has(signalId)) return false;
  const incident = incidents.get(incidentId);
  return incident?.resolvedAtMs === null && incident.pendingRecovery !== undefined ? null : true;
}
