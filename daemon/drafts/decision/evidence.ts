import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import { type SignalKind, signalTraits } from '../../../model/signal.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import type { DecisionView } from '../../../views/decision.ts';
import type { IncidentView } from '../../../views/incident.ts';
import type { ApiInventoryView } from '../../../views/inventory.ts';

/**
 * The data from which a playbook is learned: a past decision, its incident, and the current inventory if a daemon is
 * running.
 */
export interface DecisionEvidence {
  readonly decision: DecisionView;
  readonly incident: IncidentView;
  readonly inventory: ApiInventoryView | null;
}

export interface IncidentSignalRef {
  readonly kind: SignalKind;
  readonly entity: EntityRef;
  readonly metric?: string;
}

/** The signals of the incident, read from their ids: `KIND:ENTITY[:METRIC]`. */
export function incidentSignalsOf({ incident }: DecisionEvidence): IncidentSignalRef[] {
  return incident.incident.signalIds.flatMap((signalId) => {
    const [, kind = '', entityKind, rest = ''] = /^([a-z-]+):([a-z-]+)\/(.*?)(?: \(\w+\))?$/s.exec(signalId) ?? [];
    if (!Object.hasOwn(signalTraits, kind) || kind === 'condition') return [];
    const [, id = rest, metric] = /^(.*):([^:]+)$/s.exec(rest) ?? [];
    const known = metric !== undefined && wellKnownMetric(metric) !== undefined && { metric };
    return [{ kind: kind as SignalKind, entity: { kind: entityKind as EntityKind, id }, ...known }];
  });
}

/**
 * Returns the id of the workload that an instance belongs to, or that consumes a queue. A workload returns its own id.
 * Null if the data about the decision does not show it.
 */
export function findWorkloadIdInEvidence({ kind, id }: EntityRef, evidence: DecisionEvidence): string | null {
  const { decision, incident, inventory } = evidence;
  if (kind === 'workload') return id;
  if (kind === 'queue') return workloadsOfQueue(id, 'consumes-from', evidence)[0] ?? null;
  if (kind !== 'instance') return null;
  const current = inventory?.instances.find((one) => one.id === id)?.workloadId;
  const { blastRadius, footprint } = decision.plan;
  const [touched, ...others] = footprint.members.includes(id) ? blastRadius.workloads : [];
  // Fallback: match by prefix, because an instance's name usually starts with its workload's name.
  const named = [...blastRadius.workloads, ...(incident.incident.workloadIds ?? [])].filter((one) =>
    id.startsWith(one),
  );
  return (
    current ?? (others.length === 0 ? touched : undefined) ?? named.toSorted((a, b) => b.length - a.length)[0] ?? null
  );
}

/** The workloads that consume from, or produce to, a queue. */
export function workloadsOfQueue(
  queueId: string,
  how: 'consumes-from' | 'produces-to',
  { inventory }: DecisionEvidence,
): string[] {
  const edges = inventory?.edges.filter(
    ({ kind, from, to }) => kind === how && from.kind === 'workload' && to.id === queueId,
  );
  return edges?.map(({ from }) => from.id) ?? [];
}

/**
 * The node that an instance ran on. The plan takes precedence over the inventory, because a drain moves the instance.
 */
export function findNodeIdInEvidence(
  instanceId: string,
  { decision: { plan }, inventory }: DecisionEvidence,
): string | null {
  const nodes = new Set(plan.steps.flatMap(({ action: { target } }) => (target.kind === 'node' ? target.id : [])));
  if (nodes.size === 1 && plan.footprint.bound?.includes(instanceId)) return [...nodes][0]!;
  return inventory?.instances.find(({ id }) => id === instanceId)?.nodeId ?? null;
}
