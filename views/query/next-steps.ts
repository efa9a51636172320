import { canOverrideIncident, remediationBlocksOfIncident } from '../../agent/knowledge/blocks.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { diagnosisConditions } from '../../model/conditions/condition-lines.ts';
import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { SuggestedNextStep } from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { decisionState } from '../decision.ts';
import { incidentPages } from '../sent-pages.ts';
import { approveUnseenCommandLine } from '../situation/offers.ts';
import { decisionStepsText } from './related-incidents.ts';
import { sanitizeText } from './sanitize.ts';
import { incidentCause, incidentDecisions } from './similar-incidents.ts';
import type { ToolScope } from './tool-scope.ts';

/** Sanitizes and quotes an argument: suggested commands get pasted into shells, and host names are untrusted. */
export function safeShellArgument(text: string): string {
  return shellQuote(sanitizeText(text).slice(0, 200));
}

export function conditionFixSteps({ fix }: Condition): SuggestedNextStep[] {
  return fix?.command === undefined
    ? []
    : [{ text: sanitizeText(renderStatement(fix.text)), command: shellQuote(fix.command) }];
}

/** What an operator can do about an open incident, with the quickest fix first. */
export function nextStepsForOpenIncident(
  { knowledge, nowMs }: Pick<ToolScope, 'knowledge' | 'nowMs'>,
  incident: Incident,
): SuggestedNextStep[] {
  const steps: SuggestedNextStep[] = [];
  const add = (text: string, command: string) =>
    steps.push({ text: sanitizeText(text), command: `homeostat ${command}` });
  const remediation = incidentDecisions(knowledge, incident).findLast(({ plan }) => !isPageOnlyPlan(plan));
  if (remediation !== undefined) {
    const state = decisionState(remediation);
    if (state === 'waiting-approval')
      steps.push({
        text: sanitizeText(words.approve(decisionStepsText(remediation))),
        command: approveUnseenCommandLine(remediation.plan),
      });
    else if (state.startsWith('would-'))
      add(words.reviewDenied(decisionStepsText(remediation)), `why ${remediation.id}`);
    else if (canOverrideIncident(knowledge, incident.id)) add(words.lift(), `override ${incident.id}`);
    else if (remediationBlocksOfIncident(knowledge, incident, nowMs).length > 0)
      add(t`See what blocks the remediation, and how to change that`, `incident show ${incident.id}`);
  }
  steps.push(...diagnosisConditions(knowledge.diagnoses.get(incident.id)).slice(0, 1).flatMap(conditionFixSteps));
  if (incidentPages(knowledge, incident.id).at(-1)?.acknowledgedAtMs === null)
    add(words.acknowledge(), `ack ${incident.id}`);
  const { entity } = incidentCause(knowledge, incident) ?? incident;
  if (entity.kind !== 'resource') add(words.describe(entity.id), `describe ${safeShellArgument(entityKey(entity))}`);
  return steps;
}
