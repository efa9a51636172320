import type { AgentState } from '../agent/agent-state.ts';
import { describeCauseForPage, describeIncidentForPage, type PageScope } from '../agent/execute/page-details.ts';
import { pageTitleOf } from '../agent/execute/page-impact.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { isSameEntity } from '../model/entity.ts';
import { phrase } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { statement, templated } from '../model/statement.ts';

/** The body of the page sent to on-call for a decision; empty if the id is unknown. */
export function onCallPageText(scope: PageScope, id: DecisionId): string {
  const { knowledge, monitor } = scope;
  const plan = knowledge.decisions.get(id)?.plan;
  if (plan === undefined) return '';
  const incident = knowledge.incidents.get(plan.incidentId);
  // The diagnosis may have dropped the plan's cause while the page waited for its turn.
  const cause = knowledge.diagnoses
    .get(plan.incidentId)
    ?.causes.find(({ kind, entity }) => kind === plan.cause.kind && isSameEntity(entity, plan.cause.entity));
  const next = [templated(phrase('Details: {0}'), `homeostat incident show ${plan.incidentId}`)];
  const lines = incident
    ? describeIncidentForPage(scope, incident, Math.max(incident.atMs, plan.atMs), { next, cause })
    : [
        templated(
          phrase('Diagnosis: {0}'),
          statement('known-cause', { cause: plan.cause.kind, of: plan.cause.entity.id }),
        ),
        ...describeCauseForPage(plan.cause, monitor),
      ];
  // Redact every line except the fix command. That command was already checked for secrets, and redaction would mangle
  // any long path in it.
  return lines
    .map((line) => (line.code === 'fix-command' ? renderStatement(line) : redactText(renderStatement(line))))
    .join('\n');
}

/** The title of a page about an incident; null if the id is unknown. */
export function onCallPageTitle({ knowledge }: Pick<AgentState, 'knowledge'>, id: IncidentId): string | null {
  const incident = knowledge.incidents.get(id);
  return incident === undefined ? null : renderStatement(pageTitleOf({ knowledge }, incident));
}
