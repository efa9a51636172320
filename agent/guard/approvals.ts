import type { LiveGroups } from '../../model/command.ts';
import type { Plan } from '../../model/plan.ts';
import type { Approval, ApprovalAnswer, ApprovalState, Operator } from '../../model/plans/approval.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { groupsOfOperator, isPlausibleIdentity } from '../policy/authorization.ts';
import type { Policy } from '../policy/policy.ts';
import { canSelfApprove, hasEnoughApprovals } from './approval-need.ts';
import { consequencesToApprove } from './limits/state-after.ts';

/*
 * State machine of an approval request. The agent owns the state; front ends only display it.
 * - requested: becomes approved (enough approvers), rejected (one denial) or expired (timeout).
 * - requested or approved: becomes revoked (by an operator), withdrawn (the cluster changed) or superseded (by another
 * plan).
 * All other states are final. An approval is bound to one plan hash and is valid for one execution: the guard refuses
 * an approval whose decision has an outcome.
 */

type ApprovalEvent = 'approve' | 'deny' | 'expire' | 'withdraw' | 'revoke' | 'supersede';

const transitions: Readonly<Record<ApprovalState, Readonly<Partial<Record<ApprovalEvent, ApprovalState>>>>> = {
  requested: {
    approve: 'approved',
    deny: 'rejected',
    expire: 'expired',
    withdraw: 'withdrawn',
    revoke: 'revoked',
    supersede: 'superseded',
  },
  approved: { withdraw: 'withdrawn', revoke: 'revoked', supersede: 'superseded' },
  rejected: {},
  expired: {},
  withdrawn: {},
  revoked: {},
  superseded: {},
};

/** The approval after an event; unchanged if the event does not apply in its state. */
function transition(approval: Approval, event: ApprovalEvent, nowMs: number, why: Statement | null): Approval {
  const state = transitions[approval.state][event];
  return state === undefined ? approval : { ...approval, state, atMs: nowMs, why };
}

/**
 * Creates an approval request for a plan whose verdict is `ask`.
 * @param requestedBy the operator who requested the plan; null if the agent did
 */
export function requestApproval(
  plan: Plan,
  verdict: Verdict,
  nowMs: number,
  requestedBy: Operator | null = null,
): Approval {
  const need = verdict.approval ?? { from: [], need: 1, oneFromEach: false, expiresMs: 0 };
  return {
    type: 'approval',
    id: plan.decisionId,
    incidentId: plan.incidentId,
    atMs: nowMs,
    planHash: plan.planHash,
    need,
    state: 'requested',
    requestedAtMs: nowMs,
    expiresAtMs: nowMs + need.expiresMs,
    answers: [],
    requestedBy,
    covers: consequencesToApprove(verdict.checks),
    why: null,
  };
}

export interface SubmittedApprovalAnswer {
  readonly person: Operator;
  readonly answer: 'approve' | 'deny';
  readonly planHash: string;
  readonly reason: string | null;
  /** Current members of chat groups, if the front end could read them. */
  readonly liveGroups?: LiveGroups;
}

export type ApprovalAnswerResult =
  | { readonly accepted: true; readonly approval: Approval; readonly code: null }
  /** The approval is unchanged, unless it has expired meanwhile. */
  | { readonly accepted: false; readonly approval: Approval; readonly code: ReasonCode };

/**
 * Applies one approver's answer. One denial rejects the request; approvals are counted by distinct approvers from the
 * required groups.
 */
export function answerApproval(
  approval: Approval,
  given: SubmittedApprovalAnswer,
  policy: Policy,
  nowMs: number,
): ApprovalAnswerResult {
  const groups = isPlausibleIdentity(given.person) ? groupsOfOperator(given.person.id, policy, given.liveGroups) : [];
  const code = refusalOf(approval, given, groups, policy, nowMs);
  if (code !== null) return { accepted: false, approval: expireApproval(approval, nowMs), code };
  const { person, answer, reason } = given;
  const answers: ApprovalAnswer[] = [...approval.answers, { person, answer, atMs: nowMs, reason, groups }];
  const answered: Approval = { ...approval, answers, atMs: nowMs };
  if (answer === 'deny') {
    const why = statement('rejected-by', { person: person.id, reason });
    return { accepted: true, approval: transition(answered, 'deny', nowMs, why), code: null };
  }
  if (!hasEnoughApprovals(answers, approval.need, policy)) return { accepted: true, approval: answered, code: null };
  return { accepted: true, approval: transition(answered, 'approve', nowMs, null), code: null };
}

function refusalOf(
  approval: Approval,
  { person, answer, planHash }: SubmittedApprovalAnswer,
  groups: readonly string[],
  policy: Policy,
  nowMs: number,
): ReasonCode | null {
  if (!groups.some((group) => approval.need.from.includes(group))) return 'APPROVAL_NOT_ALLOWED';
  if (approval.state === 'expired') return 'APPROVAL_EXPIRED';
  if (approval.answers.some((given) => given.person.id === person.id)) return 'APPROVAL_ALREADY_ANSWERED';
  if (approval.state !== 'requested') return 'APPROVAL_CLOSED';
  if (planHash !== approval.planHash) return 'APPROVAL_HASH_MISMATCH';
  if (!(nowMs < approval.expiresAtMs)) return 'APPROVAL_EXPIRED';
  if (nowMs < approval.requestedAtMs) return 'APPROVAL_CLOSED';
  const isOwn = approval.requestedBy != null && approval.requestedBy.id === person.id;
  return answer === 'approve' && isOwn && !canSelfApprove(approval, policy) ? 'APPROVAL_OWN_REQUEST' : null;
}

/** Expires a request that was not answered in time, which counts as a denial. */
export function expireApproval(approval: Approval, nowMs: number): Approval {
  if (nowMs < approval.expiresAtMs) return approval;
  return transition(approval, 'expire', nowMs, statement('nobody-answered'));
}

/** Withdraws a request or a granted approval because the cluster or a check changed. */
export function withdrawApproval(approval: Approval, nowMs: number, why: Statement): Approval {
  return transition(approval, 'withdraw', nowMs, why);
}

/** Revokes a request or a granted approval on an operator's command, before the plan has started. */
export function revokeApproval(approval: Approval, operator: Operator, nowMs: number, reason: string | null): Approval {
  return transition(approval, 'revoke', nowMs, statement('revoked-by', { person: operator.id, reason }));
}

/** Closes a request because another plan replaced it. */
export function supersedeApproval(approval: Approval, nowMs: number, why: Statement): Approval {
  return transition(approval, 'supersede', nowMs, why);
}

/** When a granted approval expires if it is not used; undefined if none is granted. */
export function approvedUntilMs(approval: Approval | null | undefined): number | undefined {
  return approval?.state === 'approved' ? approval.atMs + approval.need.expiresMs : undefined;
}
