import type { IncidentId } from '../../../model/entity.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { stated } from '../../../model/statement.ts';
import type { GuardScope } from '../../guard/guard.ts';
import { isPictured } from '../../monitor/monitor.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { type ConditionFacts, conditionFacts } from '../condition-facts.ts';
import type { Playbook } from '../playbook.ts';
import { type Refusal, refusal } from './refusal.ts';

type ContextScope = GuardScope & { readonly options: { readonly playbooks: readonly Playbook[] } };

/** An open incident and the cluster around it, as moves are bound to them. */
export interface MoveContext {
  readonly agent: ContextScope;
  readonly incident: Incident;
  readonly diagnosis: Diagnosis | undefined;
  /** Its raised signals. */
  readonly signals: readonly Signal[];
  readonly topology: Topology;
  readonly facts: ConditionFacts;
  readonly nowMs: number;
}

export function moveContext(agent: ContextScope, incidentId: IncidentId, nowMs: number): MoveContext | Refusal {
  const { knowledge, monitor, analysis } = agent;
  const incident = knowledge.incidents.get(incidentId);
  if (incident?.resolvedAtMs !== null)
    return refusal('INCIDENT_NOT_OPEN', stated('not-open', { incident: incidentId }), stated('see-incidents'));
  if (!isPictured(monitor))
    return refusal('PROPOSAL_NO_INVENTORY', stated('no-inventory'), stated('try-again-shortly'));
  return {
    agent,
    incident,
    diagnosis: knowledge.diagnoses.get(incidentId),
    signals: incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []),
    topology: topologyOf(monitor.inventory!),
    // Holds are left to the guard, which says who holds what and for how long.
    facts: conditionFacts({ monitor, analysis, holds: [], nowMs }),
    nowMs,
  };
}

/** Whether a signal shows a fault, and is not merely a hint or the note of a change. */
export function showsFault({ kind, severity }: Signal): boolean {
  return severity !== 'info' && kind !== 'changed' && signalTraits[kind]?.alone !== 'hint';
}
