import { type EntityRef, type IncidentId, isSameEntity, noIncident } from '../../../model/entity.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { openIncidents, symptomAlertsOf } from '../../knowledge/incident-queries.ts';
import { hasInventory } from '../../monitor/monitor.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import type { LlmOptions } from '../model/options.ts';
import type { Playbook } from '../playbooks/playbook.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';

type ContextScope = AgentStateForGuard & { readonly options: { readonly playbooks: readonly Playbook[] } };

/** An open incident and the current cluster state, as needed to build and check proposed plans. */
export interface ProposalContext {
  readonly agent: ContextScope;
  readonly incident: Incident;
  readonly diagnosis: Diagnosis | undefined;
  /** The incident's active signals. */
  readonly signals: readonly Signal[];
  readonly topology: Topology;
  readonly facts: PlaybookConditionFacts;
  readonly nowMs: number;
  /** No engine lists anything to act on. */
  readonly explainsOnly?: true;
}

export function proposalContext(
  agent: ContextScope,
  incidentId: IncidentId,
  nowMs: number,
): ProposalContext | ProposalRefusal {
  const { knowledge, monitor } = agent;
  const incident =
    incidentId === noIncident
      ? blankIncident({ kind: 'cluster', id: monitor.inventory?.clusterId ?? '' }, nowMs)
      : knowledge.incidents.get(incidentId);
  if (incident?.resolvedAtMs !== null)
    return proposalRefusal(
      'INCIDENT_NOT_OPEN',
      statement('not-open', { incident: incidentId }),
      statement('see-incidents'),
    );
  if (monitor.inventory === null || !hasInventory(monitor))
    return proposalRefusal('PROPOSAL_NO_INVENTORY', statement('no-inventory'), statement('try-again-shortly'));
  return contextOn(agent, incident, monitor.inventory, nowMs);
}

/** The context of a model's draft. Under `llm.investigate: always`, an incident with the owner's alert needs no engine. */
export function investigationContext(
  agent: ContextScope & { readonly options: { readonly advice: Pick<LlmOptions, 'investigate'> | null } },
  incidentId: IncidentId,
  nowMs: number,
): ProposalContext | ProposalRefusal {
  const context = proposalContext(agent, incidentId, nowMs);
  if (!isProposalRefusal(context) || context.code !== 'PROPOSAL_NO_INVENTORY') return context;
  const { knowledge, monitor, options } = agent;
  const incident = knowledge.incidents.get(incidentId);
  const isAsked = options.advice?.investigate === 'always' && symptomAlertsOf(knowledge, incidentId).length > 0;
  if (!isAsked || incident === undefined || monitor.observedInventory === null) return context;
  return { ...contextOn(agent, incident, monitor.observedInventory, nowMs), explainsOnly: true };
}

function contextOn(agent: ContextScope, incident: Incident, inventory: Inventory, nowMs: number): ProposalContext {
  const { knowledge, monitor, analysis } = agent;
  return {
    agent,
    incident,
    diagnosis: knowledge.diagnoses.get(incident.id),
    signals: incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []),
    topology: topologyOf(inventory),
    // Leave operator holds to the guard, because its denial says who set the hold and for how long.
    facts: conditionFacts({ monitor, analysis, knowledge: agent.knowledge, holds: [], nowMs }),
    nowMs,
  };
}

/** Stands in for the incident of a proposal that has none. */
export function blankIncident(entity: EntityRef, atMs: number): Incident {
  return {
    type: 'incident',
    id: noIncident,
    atMs,
    openedAtMs: atMs,
    resolvedAtMs: null,
    state: 'planned',
    severity: 4,
    title: statement('change-proposed', { entity: entity.id }),
    entity,
    signalIds: [],
    decisionIds: [],
  };
}

/** A proposal that names no incident joins the open one about its target, so that it is verified against that fault. */
export function contextOfTargets(context: ProposalContext, targets: readonly EntityRef[]): ProposalContext {
  const { agent, incident, nowMs } = context;
  if (incident.id !== noIncident) return context;
  const isTarget = ({ entity }: { readonly entity: EntityRef }) => {
    const workloadId = entity.kind === 'instance' ? context.topology.instances.get(entity.id)?.workloadId : undefined;
    return targets.some((one) => isSameEntity(one, entity) || (one.kind === 'workload' && one.id === workloadId));
  };
  const about = openIncidents(agent.knowledge).find(
    (one) =>
      one.signalIds.length > 0 &&
      one.trust !== 'pushed' &&
      [one, ...(agent.knowledge.diagnoses.get(one.id)?.causes.slice(0, 1) ?? [])].some(isTarget),
  );
  const joined = about && proposalContext(agent, about.id, nowMs);
  return joined && !isProposalRefusal(joined) ? joined : { ...context, incident: blankIncident(targets[0]!, nowMs) };
}
