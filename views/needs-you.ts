import { type BlockExplanation, explainRemediationBlock } from '../agent/knowledge/blocked-by.ts';
import {
  isBlockedBeforeLoss,
  lastDecision,
  type RemediationBlock,
  remediationBlocksOfDecision,
  remediationBlocksOfIncident,
} from '../agent/knowledge/blocks.ts';
import { externalSilenceOf, listedIncidents, silencedUntilMs } from '../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { type Incident, isHighSeverity } from '../model/incident.ts';
import { t } from '../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { formatAction, formatDateTimeWithZone } from '../model/text.ts';
import { type ApprovalView, approvalsView } from './approvals.ts';
import { rolloutApprovalSummary } from './rollout-text.ts';
import { sparedMsOf } from './situation/benefit.ts';

/**
 * Something that needs an operator: an approval request, or a high-severity incident that the agent cannot remediate.
 */
export interface AttentionItem {
  /** Id of the decision, or of the incident if there is no blocked plan. */
  readonly id: DecisionId | IncidentId;
  readonly incidentId: IncidentId;
  readonly severity: Incident['severity'];
  /** What the agent would do, step by step. */
  readonly does: readonly string[];
  /** The rule that requires approval or denies the plan, and how to unblock it. */
  readonly blockedBy: Rendered<BlockExplanation>;
  /** The approval request; null if the item is a blocked incident. */
  readonly question: ApprovalView | null;
}

/** An incident is not shown as needing an operator if its plan will be unblocked within this time, ms. */
const soonMs = 60_000;

/** Approval requests by earliest expiry, then blocked incidents by severity. */
export function itemsNeedingOperator(knowledge: Knowledge, nowMs: number): AttentionItem[] {
  const requests = approvalsView(knowledge, nowMs);
  const hasApprovalRequest = (id: IncidentId) =>
    requests.some((one) => one.incidentId === id && !knowledge.decisions.get(one.id)?.plan.proposal);
  const open = listedIncidents(knowledge).filter(
    (one) =>
      one.resolvedAtMs === null &&
      (isHighSeverity(one) || isBlockedBeforeLoss(knowledge, one) || isRemedyBlocked(knowledge, one)),
  );
  const stuck = open
    .filter(
      ({ id, waitsFor }) => !hasApprovalRequest(id) && waitsFor == null && silencedUntilMs(knowledge, id) <= nowMs,
    )
    .filter(({ id }) => externalSilenceOf(knowledge, id, nowMs) === null)
    .toSorted((a, b) => a.severity - b.severity || a.openedAtMs - b.openedAtMs)
    .flatMap((incident) => {
      const blocks = remediationBlocksOfIncident(knowledge, incident, nowMs);
      const [first] = blocks;
      return first === undefined || blocks.every((block) => expiresSoon(block, nowMs))
        ? []
        : [blockedItem(knowledge, incident, first)];
    });
  return [...requests.map((question) => approvalItem(knowledge, question)), ...stuck];
}

/** Whether the twin expects a loss that the blocked plan would prevent. */
function isRemedyBlocked(knowledge: Knowledge, incident: Incident): boolean {
  const decision = incident.state === 'blocked' ? lastDecision(knowledge, incident) : null;
  return decision !== null && sparedMsOf(decision.plan) > 0;
}

function expiresSoon({ endsAtMs }: RemediationBlock, nowMs: number): boolean {
  return endsAtMs !== null && endsAtMs - nowMs < soonMs;
}

function approvalItem({ incidents, decisions }: Knowledge, question: ApprovalView): AttentionItem {
  const { id, incidentId, rule, why, rollout } = question;
  const does = rollout === undefined ? question.does : [rolloutApprovalSummary(rollout)];
  const severity = incidents.get(incidentId)?.severity ?? 4;
  // Find when any temporary limits on the plan expire. The plan cannot start before then, even if approved.
  const ends = remediationBlocksOfDecision(decisions.get(id)!).flatMap(({ asks, endsAtMs }) =>
    asks ? [] : (endsAtMs ?? []),
  );
  const later = ends.length === 0 ? '' : t`, from ${formatDateTimeWithZone(Math.max(...ends))} on`;
  const asks = { rule: rule ?? '', why: why ?? '', freedBy: `homeostat approve ${id}${later}` };
  return { id, incidentId, severity, does, blockedBy: asks, question };
}

function blockedItem(knowledge: Knowledge, incident: Incident, block: RemediationBlock): AttentionItem {
  const decision = lastDecision(knowledge, incident);
  const waits = decision !== null && remediationBlocksOfDecision(decision).length > 0;
  return renderForDisplay({
    id: waits ? decision.id : incident.id,
    incidentId: incident.id,
    severity: incident.severity,
    does: waits ? decision.plan.steps.map(({ action }) => formatAction(action)) : [],
    blockedBy: explainRemediationBlock(block, decision?.id, incident.id),
    question: null,
  });
}

export { canOverrideIncident } from '../agent/knowledge/blocks.ts';
