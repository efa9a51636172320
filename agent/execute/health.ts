import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import { signalTraits } from '../../model/signal.ts';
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
  /** Instances that have been down during the incident: one that flaps may look healthy at any one moment. */
  readonly affected: ReadonlySet<string>;
  /** By SLO id. Pushed samples are left out: whoever may send them could undo any proposal. */
  readonly slos: ReadonlyMap<string, SloTrend>;
}

export function healthOf(facts: ConditionFacts, knowledge: Knowledge, { incidentId }: Plan): Health | null {
  const { inventory, signals, analysis, monitor, nowMs } = facts;
  if (inventory === null) return null;
  const queried = { ...facts, monitor: asTold(monitor, 'queried') };
  const slos = (analysis.scene?.slos ?? []).flatMap((slo) => {
    const trend = sloTrend(facts, slo) ?? sloTrend(queried, slo);
    return trend === null ? [] : [[slo.id, trend] as const];
  });
  const affected = (knowledge.incidents.get(incidentId)?.signalIds ?? [])
    .flatMap((id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? [])
    .filter(({ kind, entity }) => entity.kind === 'instance' && signalTraits[kind]?.instance === 'down')
    .map(({ entity }) => entity.id);
  return {
    atMs: nowMs,
    inventory,
    affected: new Set(affected),
    unhealthy: unhealthyInstances(inventory, signals),
    slos: new Map(slos),
  };
}

/** Whether a signal has ended. Null where it has only faded: its incident still waits for a measured recovery. */
export function hasCleared({ signals, incidents }: Knowledge, { incidentId }: Plan, signalId: string): boolean | null {
  if (signals.has(signalId)) return false;
  const incident = incidents.get(incidentId);
  return incident?.resolvedAtMs === null && incident.pendingRecovery !== undefined ? null : true;
}
