import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import { runsInWaves } from '../agent/knowledge/storms.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import type { Approval } from '../model/plans/approval.ts';
import { formatAction } from '../model/text.ts';
import type { ApprovalCard } from './approval-card/types.ts';
import { consequencesOf } from './consequences.ts';
import { isOnlyOffer } from './current-decisions.ts';
import { optionalPatchLines } from './patch.ts';
import { planReasonIfNoRehearsedGain } from './plan-reason.ts';
import { optionalProposalField, type ProposalView } from './proposal.ts';
import { type RolloutView, rolloutView } from './rollout.ts';

/** A pending approval request. */
export interface ApprovalView {
  readonly id: DecisionId;
  readonly incidentId: IncidentId;
  /** What to show to an approver. Set by the HTTP API. */
  readonly card?: ApprovalCard;
  readonly planHash: string;
  /** The names of the plan's actions, in order. */
  readonly does: readonly string[];
  readonly summary: string;
  /** Why the plan is proposed even though its rehearsal shows no benefit. Null if no such explanation is needed. */
  readonly planReason: string | null;
  /** What the plan would leave behind: stranded instances, data at risk, other readers. Absent if there is nothing. */
  readonly consequences?: readonly string[];
  /** Absent if the plan comes from a playbook. */
  readonly proposal?: ProposalView;
  /** For a patch: its diff, other readers and graph rehearsal. Show all of the lines or none. */
  readonly patchLines?: readonly string[];
  /** Present if the approval covers a whole patch rollout. */
  readonly rollout?: RolloutView;
  readonly risk: string;
  /** The policy rule that requires the approval; `why` is its reason. */
  readonly rule: string | null;
  readonly why: string | null;
  readonly from: readonly string[];
  readonly need: number;
  readonly approvedBy: readonly string[];
  readonly requestedAtMs: number;
  readonly expiresAtMs: number;
  readonly leftMs: number;
  /** Set if the incident has asked for no other plan, so that its id alone names this one. */
  readonly isOnlyOffer?: true;
}

/** The approval requests still open at `nowMs`, sorted by earliest expiry. A storm's request stands for those of its faults. */
export function approvalsView(knowledge: Knowledge, nowMs: number): ApprovalView[] {
  return [...knowledge.decisions.values()]
    .flatMap((decision) => {
      const { approval } = decision;
      const open = approval !== null && approval.state === 'requested' && approval.expiresAtMs > nowMs;
      if (!open || runsInWaves(knowledge, decision.plan)) return [];
      const rollout = rolloutOfApproval(knowledge, decision.id);
      return {
        ...approvalView(decision, approval, nowMs),
        ...(rollout && { rollout }),
        ...(isOnlyOffer(knowledge, decision) && { isOnlyOffer: true as const }),
      };
    })
    .toSorted((a, b) => a.expiresAtMs - b.expiresAtMs);
}

/** The rollout that this decision requests approval for, if any. */
export function rolloutOfApproval({ rollouts }: Knowledge, id: DecisionId | undefined): RolloutView | null {
  const rollout = rollouts.values().find(({ approvalId }) => approvalId === id);
  return rollout === undefined ? null : rolloutView(rollout);
}

function approvalView(decision: Decision, approval: Approval, nowMs: number): ApprovalView {
  const approvals = approval.answers.filter((answer) => answer.answer === 'approve');
  const consequences = consequencesOf(decision.verdict, decision.plan);
  return renderForDisplay({
    id: decision.id,
    incidentId: approval.incidentId,
    planHash: approval.planHash,
    does: decision.plan.steps.map((step) => formatAction(step.action)),
    summary: decision.plan.summary,
    planReason: planReasonIfNoRehearsedGain(decision.plan),
    ...optionalProposalField(decision.plan),
    ...optionalPatchLines(decision.plan),
    ...(consequences.length > 0 && { consequences }),
    risk: decision.plan.risk,
    rule: decision.verdict?.rule ?? null,
    why: decision.verdict?.why ?? null,
    from: approval.need.from,
    need: approval.need.need,
    approvedBy: approvals.map((answer) => answer.person.id),
    requestedAtMs: approval.requestedAtMs,
    expiresAtMs: approval.expiresAtMs,
    leftMs: approval.expiresAtMs - nowMs,
  });
}
