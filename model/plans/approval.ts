import type { DecisionId, IncidentId } from '../entity.ts';
import type { Statement } from '../statement.ts';
import type { ApprovalNeed } from '../verdict.ts';

export const approvalStates = [
  'requested',
  'approved',
  'rejected',
  'expired',
  'withdrawn',
  'revoked',
  'superseded',
] as const;
export type ApprovalState = (typeof approvalStates)[number];

/** A user, by the identity that a front end authenticated; never a display name. */
export interface Operator {
  /**
   * The user's identity, such as `unix:maria`, `slack:U012AB` or `token:ci`. If `via` is `engine` or `pager`, this is
   * the user name in that system.
   */
  readonly id: string;
  readonly via: 'cli' | 'tui' | 'slack' | 'discord' | 'api' | 'page' | 'policy' | 'scenario' | 'engine' | 'pager';
}

export interface ApprovalAnswer {
  readonly person: Operator;
  readonly answer: 'approve' | 'deny';
  readonly atMs: number;
  readonly reason: string | null;
  /** The policy's `people` groups that the approver belonged to when answering. */
  readonly groups?: readonly string[];
}

/** An approval request, bound to one plan hash. The agent owns its state; front ends only display it. */
export interface Approval {
  readonly type: 'approval';
  readonly id: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly planHash: string;
  readonly need: ApprovalNeed;
  readonly state: ApprovalState;
  readonly requestedAtMs: number;
  readonly expiresAtMs: number;
  readonly answers: readonly ApprovalAnswer[];
  /** The operator who requested the plan, if any. They may not approve it. */
  readonly requestedBy?: Operator | null;
  /**
   * True if the requester must never approve, even if the policy allows self-approval (`ownRequest`). Set when a
   * program requested the plan.
   */
  readonly excludesRequester?: true;
  /** True if the plan only lifts blocks, and nobody but its requester could approve it. */
  readonly isOwnUnblock?: true;
  /** True if, when it was requested, its requester was the only approver and could not approve it. */
  readonly lacksApprover?: true;
  /** The checks on the state after the plan for which approval was requested. Absent in older journals. */
  readonly covers?: readonly string[];
  /** When a granted approval that waits for its wave was last renewed, because the storm's repair was still running. */
  readonly keptAtMs?: number;
  /** Why the request ended; null while it is open. */
  readonly why: Statement | null;
}
