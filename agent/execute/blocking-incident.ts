import { type DecisionId, type EntityKey, entityKey, type IncidentId } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import { openIncidents } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { entitiesRequiredBy } from '../monitor/required-entities.ts';
import { topologyOf } from '../monitor/topology.ts';

interface WaitScope {
  readonly knowledge: Knowledge;
  readonly monitor: { readonly inventory: Inventory | null };
  /** Plans that are acting or being verified now. */
  readonly executions: { has(id: DecisionId): boolean; plans(): readonly Plan[] };
}

/**
 * Finds another incident that this SEV1 or SEV2 incident must wait for, because it concerns one of this incident's
 * dependencies. The waiting incident does not page, so that one root cause sends only one page.
 */
export function blockingIncidentOf(
  { knowledge, executions, monitor }: WaitScope,
  incident: Incident,
): IncidentId | null {
  const decision = lastDecision(knowledge, incident);
  if (!isHighSeverity(incident) || monitor.inventory === null || (decision !== null && executions.has(decision.id)))
    return null;
  const isRefusedBy = (code: ReasonCode) => decision?.verdict?.checks.some((check) => check.code === code) ?? false;
  const mustGoFirst = isRefusedBy('GUARD_NEEDS');
  const plans = executions.plans();
  if (plans.length === 0 && !mustGoFirst) return null;
  const ownMembers = isRefusedBy('GUARD_IN_FLIGHT') ? (decision?.plan.footprint.members ?? []) : [];
  const roots = new Set([
    ...entitiesRequiredBy(topologyOf(monitor.inventory), incident.entity),
    ...ownMembers.map(instanceKey),
  ]);
  // Skip incidents that are waiting themselves. Otherwise two incidents could wait for each other and neither would
  // page.
  const others = openIncidents(knowledge).filter((other) => other.id !== incident.id && other.waitsFor == null);
  const first = others.find(
    (other) =>
      plans.some((plan) => plan.incidentId === other.id && touches(plan, roots)) ||
      (mustGoFirst && isHighSeverity(other) && roots.has(entityKey(other.entity))),
  );
  return first?.id ?? null;
}

function touches({ footprint: { targets, members } }: Plan, roots: ReadonlySet<EntityKey>): boolean {
  return [...Object.keys(targets), ...members.map(instanceKey)].some((key) => roots.has(key as EntityKey));
}

function instanceKey(id: string): EntityKey {
  return `instance/${id}`;
}
