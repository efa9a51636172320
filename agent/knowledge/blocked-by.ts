import type { Incident } from '../../model/incident.ts';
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
    explainRemediationBlock(block, incident.decisionIds.at(-1)),
  );
}

/** What blocks a decision that has not started. */
export function explainDecisionBlocks(decision: Decision, nowMs?: number): BlockExplanation[] {
  return remediationBlocksOfDecision(decision, nowMs).map((block) => explainRemediationBlock(block, decision.id));
}

export function explainRemediationBlock(block: RemediationBlock, decisionId = ''): BlockExplanation {
  const { rule, code, found, asks, endsAtMs } = block;
  const why = found ?? statement('reason-code', { code });
  if (block.ruleToAdd !== undefined)
    return { rule, why, freedBy: templated(phrase('this line under rules: in the policy: {0}'), block.ruleToAdd) };
  if (block.isUnanswerable)
    return { rule, why, freedBy: templated(phrase('an approval, which counts only for a plan that nothing denies')) };
  return { rule, why, freedBy: statement('freed-by', { approve: asks ? decisionId : null, code, endsAtMs }) };
}
