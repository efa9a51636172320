import { noIncident } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { unblockCommand } from '../../model/messages/en/paging.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { type RemediationBlock, remediationBlocksOfDecision, remediationBlocksOfIncident } from './blocks.ts';
import type { Decision, Knowledge } from './knowledge.ts';

/** Why the agent cannot act, and what would unblock it. */
export interface BlockExplanation {
  readonly rule: string;
  readonly why: Statement;
  readonly freedBy: Statement;
}

/** What blocks remediation of an incident, the deciding rule first. Empty while the agent is acting. */
export function explainIncidentBlocks(knowledge: Knowledge, incident: Incident, nowMs: number): BlockExplanation[] {
  return remediationBlocksOfIncident(knowledge, incident, nowMs).map((block) =>
    explainRemediationBlock(block, incident.decisionIds.at(-1), incident.id),
  );
}

/** What blocks a decision that has not started. */
export function explainDecisionBlocks(decision: Decision, nowMs?: number): BlockExplanation[] {
  return remediationBlocksOfDecision(decision, nowMs).map((block) =>
    explainRemediationBlock(block, decision.id, decision.verdict?.incidentId),
  );
}

export function explainRemediationBlock(
  block: RemediationBlock,
  decisionId = '',
  incidentId: string = noIncident,
): BlockExplanation {
  const { rule, code, found, asks, endsAtMs } = block;
  const why = found ?? statement('reason-code', { code });
  if (block.ruleToAdd !== undefined)
    return { rule, why, freedBy: templated(phrase('this line under rules: in the policy: {0}'), block.ruleToAdd) };
  if (block.isUnanswerable)
    return { rule, why, freedBy: templated(phrase('an approval, which counts only for a plan that nothing denies')) };
  const isAboutTarget = why.code === 'target-held' || why.code === 'breaker-open' || why.code === 'keeps-failing';
  const target = isAboutTarget && typeof why.values.target === 'string' ? why.values.target : null;
  const command = !asks && unblockCommand(code, incidentId === noIncident ? null : incidentId, target);
  const approve = asks ? decisionId : null;
  return { rule, why, freedBy: statement('freed-by', { approve, code, endsAtMs, ...(command && { command }) }) };
}
