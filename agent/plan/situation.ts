import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { findRecordedChange } from '../../model/changes/revertible-change.ts';
import { lazily } from '../../model/collections/memoize.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import { attemptsOf } from '../knowledge/attempts.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import { type DatedAdvice, standingAdviceOf } from '../knowledge/model-advice.ts';
import { likelyChangesOf } from '../knowledge/undo-queries.ts';
import { hasInventory } from '../monitor/monitor.ts';
import { type Topology, topologyOf } from '../monitor/topology.ts';
import { type Fault, faultOf, moveScopeOf } from './moves/fault.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { currentDecision, incidentPlanningOf } from './planner-state.ts';

/** What sources, vetoes and the ranking know during one review of one incident. */
export interface Situation {
  readonly agent: AgentStateForPlanner;
  readonly incident: Incident;
  readonly diagnosis: Diagnosis;
  /** What the engines report. */
  readonly topology: Topology;
  /** The incident's current decision, which may have ended. */
  readonly last: Decision | null;
  /** The recorded changes on which the incident is blamed, the likeliest first. */
  readonly blamedChanges: readonly RecordedChange[];
  /** Null unless the incident does harm now. */
  readonly fault: Fault | null;
  /** The fault, or else the incident's signals, from which a general move on the menu is drafted. */
  readonly moveScope: Fault | null;
  /** The language model's last valid reply about this incident. */
  readonly advice: DatedAdvice | null;
  /** Of all incidents, oldest first. */
  readonly attempts: readonly Decision[];
  readonly nowMs: number;
}

/** Null until there is a diagnosis and an inventory. */
export function situationOf(agent: AgentStateForPlanner, incident: Incident, nowMs: number): Situation | null {
  const { knowledge, monitor, planner, options } = agent;
  const { inventory } = monitor;
  const diagnosis = knowledge.diagnoses.get(incident.id);
  if (diagnosis === undefined || inventory === null || !hasInventory(monitor)) return null;
  const fault = lazily(() => faultOf(agent, incident, nowMs));
  const moveScope = lazily(() => fault() ?? moveScopeOf(agent, incident, nowMs));
  const attempts = lazily(() => attemptsOf(knowledge));
  return {
    agent,
    incident,
    diagnosis,
    topology: topologyOf(inventory),
    last: currentDecision(knowledge, incidentPlanningOf(planner, incident.id)),
    blamedChanges: likelyChangesOf(knowledge, incident.id).flatMap(
      ({ entity, id }) => findRecordedChange(inventory, entity.id, id) ?? [],
    ),
    get fault() {
      return fault();
    },
    get moveScope() {
      return moveScope();
    },
    advice: options.advice?.plans ? standingAdviceOf(knowledge, incident.id, nowMs) : null,
    get attempts() {
      return attempts();
    },
    nowMs,
  };
}

export const ownAttemptsOf = ({ attempts, incident }: Situation): Decision[] =>
  attempts.filter(({ plan }) => plan.incidentId === incident.id);
