import type { DecisionId, EntityRef, IncidentId } from './entity.ts';
import type { CauseKind } from './incident.ts';
import type { FeedbackLabel } from './incidents/feedback-labels.ts';
import type { Rendered } from './messages/render.ts';
import type { PatchAnswer } from './patching/rollout.ts';
import type { Operator } from './plans/approval.ts';
import type { CandidateAction, Proposal, ProposalResult } from './plans/proposal.ts';

/** An operator's command about the models of one series. */
export type ModelCommand =
  | { readonly type: 'pin-model'; readonly series: string; readonly model: string; readonly why: string }
  | { readonly type: 'unpin-model'; readonly series: string; readonly why: string }
  | { readonly type: 'roll-back-model'; readonly series: string; readonly why: string };

/**
 * Commands for proposing a plan. `list-moves` and dry runs change nothing. `propose` and `draft-plan` respond only
 * after the rehearsal.
 */
export type ProposalCommand =
  /** With `origin`, each move is rehearsed and judged as a program's proposal. */
  | { readonly type: 'list-moves'; readonly incidentId: IncidentId; readonly origin?: 'mcp' }
  | {
      readonly type: 'propose';
      /** `noIncident` if the proposer names none. */
      readonly incidentId: IncidentId;
      readonly proposal: Proposal;
      /**
       * `mcp` means that a program proposed the plan. Such a plan always needs approval by someone else, whatever the
       * policy says.
       */
      readonly origin: 'person' | 'mcp' | 'model';
      /** With the origin `model`: the LLM's name. */
      readonly model?: string;
      readonly dryRun: boolean;
    }
  | { readonly type: 'draft-plan'; readonly incidentId: IncidentId };

/**
 * Commands for patch rollouts. `plan-rollout` is a preview and changes nothing. `retry` also installs package versions
 * that caused a failure before.
 */
export type PatchCommand =
  | { readonly type: 'plan-rollout' }
  | { readonly type: 'start-rollout'; readonly retry: boolean }
  | { readonly type: 'abort-rollout'; readonly why: string; readonly rollBack: boolean };

/**
 * Current members of external groups, as the front end read them: Slack user groups by id, OpenID Connect groups by
 * `oidc:GROUP`.
 */
export type LiveGroups = ReadonlyMap<string, ReadonlySet<string>>;

/** A command from an operator to the agent. All front ends (TUI, chat, CLI, API) use this one type. */
export type AgentCommand =
  | {
      readonly type: 'answer';
      readonly decisionId: DecisionId;
      readonly planHash: string;
      readonly answer: 'approve' | 'deny';
      readonly reason: string | null;
    }
  | { readonly type: 'revoke'; readonly decisionId: DecisionId; readonly reason: string | null }
  /** Asks for a rejected or expired plan again. An incident's id names the latest such plan. */
  | { readonly type: 'offer-again'; readonly id: DecisionId | IncidentId }
  | { readonly type: 'pause'; readonly why: string; readonly now: boolean }
  | { readonly type: 'resume'; readonly why: string }
  | { readonly type: 'hold'; readonly entity: EntityRef; readonly forMs: number; readonly why: string }
  | { readonly type: 'release'; readonly entity: EntityRef; readonly why: string }
  | { readonly type: 'restart-in-turn'; readonly entity: EntityRef; readonly why: string }
  /** `silence` stops pages and remediation, `mute` pages only. */
  | { readonly type: 'silence'; readonly incidentId: IncidentId; readonly forMs: number; readonly why: string }
  | { readonly type: 'mute'; readonly incidentId: IncidentId; readonly forMs: number; readonly why: string }
  | { readonly type: 'unmute'; readonly incidentId: IncidentId; readonly why: string }
  /** Ends both a mute and a silence. */
  | { readonly type: 'resume-incident'; readonly incidentId: IncidentId; readonly why: string }
  | { readonly type: 'accept'; readonly incidentId: IncidentId; readonly why: string }
  /** Queues the repair that ended an incident for `homeostat review`. */
  | { readonly type: 'keep'; readonly incidentId: IncidentId }
  /** With `offer`, asks another operator to take over the incident; ownership changes only when they accept. */
  | {
      readonly type: 'own';
      readonly incidentId: IncidentId;
      readonly offer?: { readonly to: string; readonly note: string };
    }
  /** Lifts blocking limits for one incident, or only lists them if `lift` is null. */
  | {
      readonly type: 'override';
      readonly incidentId: IncidentId;
      readonly lift: { readonly forMs: number; readonly why: string } | null;
    }
  | {
      readonly type: 'feedback';
      readonly incidentId: IncidentId;
      readonly says: FeedbackLabel;
      /** With `wrong-cause`: the actual cause, if the operator knows it. */
      readonly cause: CauseKind | null;
      readonly why: string;
    }
  | { readonly type: 'stop-after-step'; readonly decisionId: DecisionId; readonly why: string }
  | { readonly type: 'reset-breaker'; readonly entity: EntityRef; readonly why: string }
  /** `change` is the target of an outstanding change, its decision, or both, as in `D-7:node-4`. */
  | { readonly type: 'adopt-change' | 'give-back'; readonly change: string; readonly why: string }
  | { readonly type: 'reset-record'; readonly rule: string; readonly why: string }
  | ProposalCommand
  | PatchCommand
  | ModelCommand;

/** The latest silence counts, so one of this length ends it. */
export const unsilenceMs = 1;

export interface CommandRequest {
  /** Unique per attempt; the same key again returns the first result. */
  readonly idempotencyKey: string;
  readonly person: Operator;
  /** Current members of chat groups, if the front end could read them. A missing group has no members. */
  readonly liveGroups?: LiveGroups;
  readonly command: AgentCommand;
}

/** A guard limit or rule that blocks a remediation. */
export interface BlockingLimit<Text = string> {
  readonly rule: string;
  readonly why: Text;
  /**
   * How the limit can be removed.
   * - `lifted`: this command has overridden it.
   * - `liftable`: the caller may override it.
   * - `asks`: the plan needs approval.
   * - `stays`: the caller cannot remove it.
   */
  readonly state: 'lifted' | 'liftable' | 'asks' | 'stays';
  readonly freedBy: Text;
}

/** The result of a command. `Text` is `Statement` inside the core, and a rendered string for front ends. */
export type CommandResult<Text = string> =
  | {
      readonly ok: true;
      readonly message: Text;
      readonly brakes?: readonly BlockingLimit<Text>[];
      readonly moves?: readonly CandidateAction<Text>[];
      readonly proposed?: ProposalResult<Text>;
      readonly patch?: Text extends string ? Rendered<PatchAnswer> : PatchAnswer;
    }
  | { readonly ok: false; readonly code: string; readonly message: Text; readonly hint: Text | null };
