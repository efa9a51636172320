import { isSameCause } from '../../agent/knowledge/feedback-history.ts';
import { conditionEntitiesOf } from '../../agent/knowledge/incident-entities.ts';
import { isIncidentStillUnhealthy, listedIncidents, openIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import { conditionTitle } from '../../model/conditions/condition-lines.ts';
import type { EntityRef } from '../../model/entity.ts';
import { causeTraits, type Incident, isHighSeverity } from '../../model/incident.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isAttempt } from '../../model/plans/written-steps.ts';
import { formatAction } from '../../model/text.ts';
import { dayMs } from '../../model/time.ts';
import { decisionState } from '../decision.ts';
import { causeText } from '../short-descriptions.ts';
import { incidentCause, incidentDecisions, recallWithSimilar, similarIncidents } from './similar-incidents.ts';
import { proximityToQueriedEntity, type ToolScope } from './tool-scope.ts';

/**
 * The open incidents related to the entity, most relevant first. If none is open, returns those resolved in the last
 * day.
 */
export function relatedIncidents(scope: Pick<ToolScope, 'knowledge' | 'inventory' | 'entity' | 'nowMs'>): Incident[] {
  const { knowledge, entity, nowMs } = scope;
  const near = proximityToQueriedEntity(scope);
  const isHere = (one: Incident) =>
    [one.entity, ...conditionEntitiesOf(knowledge, one)].some((other) => near(other) === 'here');
  const touches = (one: Incident) =>
    isHere(one) ||
    (near(one.entity) !== 'elsewhere' && !isInOtherNamespace(one.entity, entity)) ||
    (entity !== null && one.signalIds.some((id) => knowledge.signals.get(id)?.entity.id === entity.id));
  const open = openIncidents(knowledge).filter(touches);
  const roots = openIncidents(knowledge).filter(({ id }) => open.some(({ waitsFor }) => waitsFor === id));
  const criteria = [
    (one: Incident) => isIncidentStillUnhealthy(knowledge, one),
    (one: Incident) => one.waitsFor == null,
    (one: Incident) => incidentCause(knowledge, one) !== null,
    (one: Incident) => entity?.kind !== 'queue' || !isRehearsedAsCostless(knowledge, one),
    isHere,
  ];
  const byRelevance = (a: Incident, b: Incident) =>
    criteria.reduce((order, has) => order || Number(has(b)) - Number(has(a)), 0);
  if (open.length > 0) return [...new Set([...open, ...roots])].toSorted(byRelevance);
  return listedIncidents(knowledge)
    .filter(
      (one) =>
        nowMs - (one.resolvedAtMs ?? 0) < dayMs && (incidentCause(knowledge, one) !== null || isHighSeverity(one)),
    )
    .filter((one) => near(one.entity) === 'here' || (isHighSeverity(one) && touches(one)))
    .toReversed();
}

/** A fault that costs no SLO time if it is left alone does not explain a late queue. */
function isRehearsedAsCostless(knowledge: Knowledge, incident: Incident): boolean {
  const rehearsal = incidentDecisions(knowledge, incident).findLast(({ plan }) => isAttempt(plan))?.plan.rehearsal;
  return rehearsal?.status === 'rehearsed' && rehearsal.doNothing[1] === 0;
}

/** Whether two instances are in different namespaces. Such instances count as unrelated even if they share a node. */
function isInOtherNamespace(one: EntityRef, asked: EntityRef | null): boolean {
  const namespaceOf = ({ id }: EntityRef) => id.slice(0, id.lastIndexOf('/') + 1);
  return one.kind === 'instance' && asked?.kind === 'instance' && namespaceOf(one) !== namespaceOf(asked);
}

export function incidentCauseText({ knowledge }: Pick<ToolScope, 'knowledge'>, incident: Incident): string {
  const cause = incidentCause(knowledge, incident);
  if (cause === null) return words.unexplained(incident.entity.id);
  const { kind, entity, condition } = cause;
  const diagnosed = knowledge.diagnoses.get(incident.id)?.causes.find((one) => isSameCause(one, cause));
  if (kind === 'disk-fill' && condition === undefined) return causeText(cause);
  // If the diagnosed cause is only a symptom, show the underlying problem that the engine reported instead.
  const isSymptom = causeTraits[kind]?.symptomOn !== undefined && condition !== undefined && !condition.suspected;
  return isSymptom ? renderStatement(conditionTitle(condition)) : words.cause(kind, entity.id, condition, diagnosed);
}

export function decisionStepsText({ plan }: Decision): string {
  return plan.steps.map(({ action }) => formatAction(action)).join(', ');
}

export function similarIncidentsTool(
  scope: Pick<ToolScope, 'knowledge' | 'inventory' | 'entity' | 'nowMs' | 'incident'>,
): ToolFact[] {
  const to = scope.incident ?? relatedIncidents(scope)[0];
  if (to === undefined) return [];
  const knowledge = recallWithSimilar(scope.knowledge, to.id);
  return similarIncidents(knowledge, to).map(({ incident, alike }) => {
    const { id, entity, openedAtMs, resolvedAtMs } = incident;
    const byAgent = incidentDecisions(knowledge, incident)
      .filter(({ actions, plan }) => actions.size > 0 && isAttempt(plan))
      .map(
        (one) =>
          `${one.plan.steps.map(({ action }) => words.done(action)).join(', ')} (${words.term(decisionState(one))})`,
      );
    const byOperator = knowledge.controls
      .filter((one) => one.event === 'person-change-seen' && one.entity?.id === entity.id)
      .filter(({ atMs }) => atMs >= openedAtMs && atMs <= resolvedAtMs!)
      .map(({ why }) => renderStatement(why));
    const cause = incidentCauseText({ ...scope, knowledge }, incident);
    return {
      id,
      text: words.similar(
        cause,
        to.openedAtMs - openedAtMs,
        alike.map(words.term),
        [...byAgent, ...byOperator],
        resolvedAtMs! - openedAtMs,
      ),
    };
  });
}
