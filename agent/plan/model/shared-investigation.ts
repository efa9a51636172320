import { entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { LlmRanking } from '../../../model/record.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { isAlertIncident } from '../../analyze/signals/trust.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { likelyChangesOf } from '../../knowledge/undo-queries.ts';
import { workloadOrSelf } from '../../monitor/inventory-index.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';

/** Faults of one workload that begin this close together are taken to have one cause. */
const sameOnsetMs = 5 * minuteMs;
/** Several back-offs of a client, with each of which its server's incident may close and reopen. */
const repeatsWithinMs = 30 * minuteMs;

/** The record that refers an incident to the investigation of another with the same cause; null if there is none. */
export function sharedInvestigationRecord(
  { knowledge, monitor, proposals, guard }: AgentStateForPlanner,
  incident: Incident,
  nowMs: number,
): LlmRanking | null {
  const causeOf = ({ id }: Incident) => knowledge.diagnoses.get(id)?.causes[0];
  // Alerts without a subject have only their rule to go by.
  const placeOf = (other: Incident) =>
    isAlertIncident(other) && other.entity.kind === 'cluster'
      ? other.signalIds.join()
      : entityKey(workloadOrSelf((causeOf(other) ?? other).entity, monitor.inventory));
  const changeId = causeOf(incident)?.condition?.change?.id;
  const hasSameCause = (other: Incident) =>
    (changeId !== undefined && changeId === causeOf(other)?.condition?.change?.id) ||
    (placeOf(other) === placeOf(incident) && Math.abs(other.openedAtMs - incident.openedAtMs) <= sameOnsetMs);
  const isInvestigated = ({ id }: Incident) =>
    proposals.drafting.get(id)?.request.investigation !== undefined ||
    Boolean(knowledge.drafts.get(id)?.at(-1)?.draft?.investigation);
  const isBlamedBy = ({ id }: Incident) => {
    const { culprit, changeId: blamed } = knowledge.drafts.get(id)?.at(-1)?.draft ?? {};
    if (culprit && entityKey(workloadOrSelf(culprit, monitor.inventory)) === placeOf(incident)) return true;
    return likelyChangesOf(knowledge, incident.id).some((change) => change.id === blamed || change.setId === blamed);
  };
  // A repair needs a draft of its own, and an incident that lasts gets one later.
  const isRepeatOf = (other: Incident) =>
    guard.policy.modelMoves &&
    other.resolvedAtMs !== null &&
    nowMs - other.resolvedAtMs <= repeatsWithinMs &&
    knowledge.drafts.get(other.id)?.at(-1)?.result === 'ignored' &&
    isInvestigated(other) &&
    placeOf(other) === placeOf(incident) &&
    causeOf(other)?.kind === causeOf(incident)?.kind;
  const related = openIncidents(knowledge).find(
    (other) => isInvestigated(other) && (hasSameCause(other) || isBlamedBy(other)),
  );
  const sharedWith = (related ?? [...knowledge.incidents.values()].findLast(isRepeatOf))?.id;
  if (sharedWith === undefined) return null;
  return {
    type: 'advice',
    decisionId: 'D-0',
    incidentId: incident.id,
    atMs: nowMs,
    result: 'agreed',
    why: templated(phrase('investigated with {0}'), sharedWith),
    model: 'none',
    promptTokens: 0,
    completionTokens: 0,
    transcript: { request: '{}', reply: null },
    draft: { number: 1, attempt: 1, requestedBy: null, investigation: null, sharedWith },
  };
}
