import type { AcceptedLevel } from './accepted-level.ts';
import type { Action } from './action.ts';
import type { FiredAlert } from './alert.ts';
import type { Approval, Person } from './approval.ts';
import type { Call } from './call.ts';
import type { CapacityRecord } from './capacity.ts';
import type { Change } from './change.ts';
import type { DecisionId, EntityRef, IncidentId } from './entity.ts';
import type { ExposureRecord } from './exposure.ts';
import type { Feedback } from './feedback.ts';
import type { FailurePrediction, Forecast } from './forecast.ts';
import type { Diagnosis, Incident } from './incident.ts';
import type { IncidentContext } from './incident-context.ts';
import type { ModelCard, ModelChange } from './model-card.ts';
import type { Outcome } from './outcome.ts';
import type { OwnModelRecord } from './own-model.ts';
import type { Notification } from './paging.ts';
import type { Plan } from './plan.ts';
import type { Rollout } from './rollout.ts';
import type { Signal } from './signal.ts';
import type { Statement } from './statement.ts';
import type { Mode, Verdict } from './verdict.ts';

/** A person's or the system's change to the agent itself: hold, pause, policy load, lease, start and stop. */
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
    | 'erased'
    | 'logins-counted'
    | 'snapshot-taken';
  readonly person: Person | null;
  readonly entity: EntityRef | null;
  readonly decisionId: DecisionId | null;
  readonly incidentId: IncidentId | null;
  readonly mode: Mode | null;
  readonly untilMs: number | null;
  /** Limits of the policy that a person lifted for this incident until `untilMs`. */
  readonly limits?: readonly string[];
  /** What a change that was seen put in the place of what, where its engine says so. */
  readonly versions?: { readonly from: string | null; readonly to: string | null };
  /** What now stands of people's word on the incident; absent where it was taken back. */
  readonly feedback?: Feedback;
  /** Login attempts since the last such record. */
  readonly logins?: { readonly failed: number; readonly accepted: number };
  /** The levels that stay accepted for the incident from now on. */
  readonly accepted?: readonly AcceptedLevel[];
  /** The policy rule whose track record was reset. */
  readonly rule?: string;
  /** First and last journal row whose content was erased; their hashes stay, so the chain still verifies. */
  readonly erasedRows?: readonly [fromSeq: number, toSeq: number];
  /** What is known up to a row, kept beside the journal: its SHA-256. */
  readonly snapshot?: { readonly seq: number; readonly digest: string };
  readonly why: Statement;
}

/** A record of a change to the agent itself, with nothing in particular concerned. */
export function controlRecord(event: ControlRecord['event'], atMs: number, why: Statement): ControlRecord {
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

/** What the adviser was asked and what came of it; the transcript is replayable. */
export interface Advice {
  readonly type: 'advice';
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly result: 'used' | 'agreed' | 'ignored' | 'invalid' | 'late' | 'failed' | 'over-budget';
  readonly why: Statement;
  readonly model: string;
  readonly promptTokens: number;
  readonly completionTokens: number;
  /** Handles of the causes in the adviser's order; it changes what people read, never what is planned. */
  readonly causeOrder?: readonly string[];
  readonly explanation?: string;
  /** Present where the request was for a draft. It comes before any decision, so `decisionId` is `D-0`. */
  readonly draft?: {
    /** Counts the drafts of the incident, and the requests of one draft, from 1. */
    readonly number: number;
    readonly attempt: number;
    readonly requestedBy: Person | null;
    /** The code with which the compiler or the guard refused a well-formed reply. */
    readonly refusedBy?: string;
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
  | Call
  | Notification
  | FiredAlert
  | Change
  | IncidentContext
  | ControlRecord
  | Advice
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
