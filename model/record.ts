import type { Action } from './action.ts';
import type { KeptRepair } from './actions/repair-steps.ts';
import type { FiredAlert } from './alerts/alert.ts';
import type { PageRecord } from './alerts/page-record.ts';
import type { Notification } from './alerts/paging.ts';
import type { CapacityRecord } from './capacity/capacity.ts';
import type { ChangeRecord } from './changes/change.ts';
import type { ChangeNote } from './changes/outstanding-change.ts';
import type { DecisionId, EntityRef, IncidentId } from './entity.ts';
import type { Diagnosis, Incident } from './incident.ts';
import type { AcceptedLevel } from './incidents/accepted-level.ts';
import type { Feedback } from './incidents/feedback.ts';
import type { IncidentContext } from './incidents/incident-context.ts';
import type { Outcome } from './outcome.ts';
import type { ExposureRecord } from './patching/exposure.ts';
import type { Rollout } from './patching/rollout.ts';
import type { Plan } from './plan.ts';
import type { Approval, Operator } from './plans/approval.ts';
import type { MenuChoice, ModelAdvice } from './plans/brief.ts';
import type { IncidentOptions, ManualRepair } from './plans/moves.ts';
import type { KeptFact } from './plans/plan-evidence.ts';
import type { FailurePrediction, Forecast } from './prediction/forecast.ts';
import type { ModelCard, ModelChange } from './prediction/model-card.ts';
import type { OwnModelRecord } from './prediction/own-model.ts';
import type { Signal } from './signal.ts';
import type { Statement } from './statement.ts';
import type { AgentMode, Verdict } from './verdict.ts';

/**
 * An event that controls the agent itself, from an operator or the system: hold, pause, policy load, lease, start or
 * stop.
 */
export interface ControlRecord {
  readonly type: 'control';
  readonly atMs: number;
  readonly event:
    | 'started'
    | 'stopped'
    | 'paused'
    | 'resumed'
    | 'stop-engaged'
    | 'held'
    | 'released'
    | 'restart-asked'
    | 'silenced'
    | 'muted'
    | 'unmuted'
    | 'owned'
    | 'feedback'
    | 'keep-asked'
    | 'accepted'
    | 'acceptance-ended'
    | 'handover-offered'
    | 'overridden'
    | 'stop-after-step'
    | 'policy-loaded'
    | 'policy-rejected'
    | 'lease-acquired'
    | 'lease-lost'
    | 'breaker-opened'
    | 'breaker-reset'
    | 'record-reset'
    | 'person-change-seen'
    | 'change-reviewed'
    | 'change-reminded'
    | 'change-ended'
    | 'change-adopted'
    | 'give-back-asked'
    | 'erased'
    | 'clock-stepped'
    | 'looked'
    | 'command-accepted'
    | 'command-withdrawn'
    | 'setting-accepted'
    | 'setting-withdrawn'
    | 'fact-kept'
    | 'logins-counted'
    | 'snapshot-taken';
  readonly person: Operator | null;
  readonly entity: EntityRef | null;
  readonly decisionId: DecisionId | null;
  readonly incidentId: IncidentId | null;
  readonly mode: AgentMode | null;
  readonly untilMs: number | null;
  /** The name of the command, role, path or profile, and the hash to which its acceptance is bound. */
  readonly command?: { readonly name: string; readonly hash: string; readonly kept?: KeptRepair };
  /** How far the clock was stepped; negative if it was set back. */
  readonly stepMs?: number;
  /** Policy limits that an operator lifted for this incident until `untilMs`. */
  readonly limits?: readonly string[];
  /** The versions before and after an observed change, if the engine reports them. */
  readonly versions?: { readonly from: string | null; readonly to: string | null };
  /** The incident's current feedback; absent if it was withdrawn. */
  readonly feedback?: Feedback;
  /** Login attempts since the previous `logins-counted` record. */
  readonly logins?: { readonly failed: number; readonly accepted: number };
  /** The signal levels that an operator has accepted for this incident. Replaces any earlier list. */
  readonly accepted?: readonly AcceptedLevel[];
  /** When a rejected policy file was written, and the hash of the policy that stayed in force. */
  readonly rejectedFile?: { readonly changedAtMs: number; readonly lastValidHash: string };
  /** The outstanding change that the record is about. */
  readonly change?: ChangeNote;
  /** For `fact-kept`. It may have been seen again until `untilMs`, without another record. */
  readonly fact?: KeptFact;
  /** The policy rule whose track record was reset. */
  readonly rule?: string;
  /** First and last journal row whose content was erased; their hashes stay, so the chain still verifies. */
  readonly erasedRows?: readonly [fromSeq: number, toSeq: number];
  /** The row and SHA-256 digest of a knowledge snapshot stored beside the journal. */
  readonly snapshot?: { readonly seq: number; readonly digest: string };
  readonly why: Statement;
}

/** Creates a control record with no operator, entity, decision or incident set. */
export function createControlRecord(event: ControlRecord['event'], atMs: number, why: Statement): ControlRecord {
  return {
    type: 'control',
    atMs,
    event,
    person: null,
    entity: null,
    decisionId: null,
    incidentId: null,
    mode: null,
    untilMs: null,
    why,
  };
}

/** The journal record of one request to the language model, and its result. */
export interface LlmRanking {
  readonly type: 'advice';
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly result: 'used' | 'agreed' | 'ignored' | 'invalid' | 'late' | 'failed' | 'over-budget';
  readonly why: Statement;
  readonly model: string;
  readonly promptTokens: number;
  readonly completionTokens: number;
  /**
   * The causes as the LLM ranked them, by the short ids used in the prompt. Only the records of releases up to 0.6 have
   * this.
   */
  readonly causeOrder?: readonly string[];
  readonly explanation?: string;
  /** The actions that the model chose, the best first. Only records of release 0.7 have this. */
  readonly choices?: readonly MenuChoice[];
  /**
   * Set if the LLM was asked to draft a plan. No decision exists yet at that point, so `decisionId` is the placeholder
   * `D-0`.
   */
  readonly draft?: {
    /** The draft's number within the incident, and the request's number within the draft, both from 1. */
    readonly number: number;
    readonly attempt: number;
    readonly requestedBy: Operator | null;
    /** The error code, if the reply was well-formed but the plan compiler or the guard rejected it. */
    readonly refusedBy?: string;
    /** Present if the model investigated first: the transcript of its tool calls, such as `Q-7`. */
    readonly investigation?: string | null;
    /** The incident with the same cause whose investigation stands for this one, in records up to release 0.7. */
    readonly sharedWith?: IncidentId;
    /** What the model blames, unverified. */
    readonly culprit?: EntityRef;
    readonly changeId?: string;
    /** The request was a brief. Records up to release 0.7 lack this. */
    readonly isBrief?: true;
    /** Present if the reply was valid. It is `calm` if the model saw no harm and chose to wait. */
    readonly finding?: 'fault' | 'calm';
    /** Present if the model has answered a brief. */
    readonly advice?: ModelAdvice;
    /** When a failed investigation, or a draft that has to wait, is tried again. */
    readonly retryAtMs?: number;
  };
  /** Redacted request and raw reply, as sent and received. */
  readonly transcript: { readonly request: string; readonly reply: string | null };
}

export type AgentRecord =
  | Signal
  | Forecast
  | FailurePrediction
  | Incident
  | Diagnosis
  | Plan
  | Verdict
  | Approval
  | Action
  | Outcome
  | PageRecord
  | Notification
  | FiredAlert
  | ChangeRecord
  | IncidentContext
  | IncidentOptions
  | ManualRepair
  | ControlRecord
  | LlmRanking
  | ModelChange
  | ModelCard
  | OwnModelRecord
  | ExposureRecord
  | CapacityRecord
  | Rollout;

/** One row of the journal: append-only, hash-chained. */
export interface JournalRow {
  readonly seq: number;
  readonly atMs: number;
  readonly record: AgentRecord;
  readonly prevHash: string;
  readonly hash: string;
}
