import type { EngineActionResponse, PreflightResult } from '../model/actions/action-answer.ts';
import type { InstanceCommand } from '../model/actions/custom-action.ts';
import type { ActionName, ActionSpec } from '../model/actions.ts';
import type { Notification, NotificationMessage, PagedGroup } from '../model/alerts/paging.ts';
import type { FleetUpdate } from '../model/cluster/fleet.ts';
import type { ActionId, EntityRef, IncidentId } from '../model/entity.ts';
import type { DraftSubjects } from '../model/investigation/findings.ts';
import type { Observation } from '../model/observation.ts';
import type { PatchPreview, PatchRequest } from '../model/patches/resource-patch.ts';
import type { Plan, Rehearsal } from '../model/plan.ts';
import type { BriefQuestion } from '../model/plans/brief.ts';
import type { WrittenStepPreview, WrittenStepRequest } from '../model/plans/written-repair.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';
import type { ClusterSnapshot } from '../model/simulation/cluster-snapshot.ts';

/*
 * The agent's ports to the outside world. Slow calls respond through callbacks instead of promises, so that the
 * simulator can deliver responses in virtual time. Each callback is called exactly once, and only after the call has
 * returned.
 */

export interface Clock {
  /** Unix time in ms. */
  nowMs(): number;
}

export interface Timer {
  /** Calls `fire` once at or after `atMs`; returns a function that cancels it. */
  setAt(atMs: number, fire: () => void): () => void;
}

export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
}

/**
 * Limits the rate of collectors' API calls, so that monitoring does not overload the monitored system. Polls over the
 * limit are skipped, and the guard allows no action while data is stale. Actuators are not limited by this budget.
 */
export interface ApiCallBudget {
  readonly perMinute: number;
  /** Reserves `count` calls, all or none. Returns false if the budget does not cover them. */
  take(count: number): boolean;
  /** Calls within the last minute. */
  used(): number;
}

/**
 * Stores one value for an integration across agent restarts. The value may hold secrets, so the API never serves it and
 * other OS users cannot read it.
 */
export interface IntegrationStateStore {
  /** The last value written, or null if there is none. */
  read(): unknown;
  /** If the write fails, operators are warned and the integration continues without persistence. */
  write(value: unknown): void;
}

export interface FreshFactsRequest {
  readonly entities: readonly EntityRef[];
  readonly timeoutMs: number;
}

export type FreshFactsResponse =
  | { readonly ok: true; readonly observations: readonly Observation[] }
  | { readonly ok: false; readonly code: string; readonly message: string };

/** Watches one telemetry source. */
export interface Collector {
  readonly name: string;
  /**
   * Starts emitting batches of observations at the collector's own interval. Errors go to `report` and are never
   * thrown.
   */
  start(emit: (batch: readonly Observation[]) => void, report: (problem: string) => void): void;
  stop(): void;
  /** The latency that a snapshot would carry now, for the time before the first. */
  readonly latencyMs?: (() => number) | undefined;
  /** Reads the source now, bypassing all caches: its full inventory, and samples for the named entities. */
  readFacts(request: FreshFactsRequest, done: (answer: FreshFactsResponse) => void): void;
}

/** A time range sampled in steps: `fromMs`, `fromMs + stepMs` and so on, up to but excluding `toMs`. */
export interface SteppedTimeRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** An alert from a monitoring server's own rules, with the period in which it fired within the queried range. */
export interface HistoricalAlert {
  readonly name: string;
  /** The severity from the alerting rule, or null if the rule has none. */
  readonly severity: string | null;
  /** The affected entity, by the source's own names. Null if the labels match no entity of that source. */
  readonly entity: EntityRef | null;
  /** Distinguishes alerts that share a name. */
  readonly key: string;
  readonly fromMs: number;
  /** The last sample time at which the alert was firing. */
  readonly toMs: number;
}

/** Given to an integration whose clock is a virtual one in the past. It then reads what its server had at that time. */
export interface PastTime {
  /** Gets each poll and backfill. The clock must not advance until they have settled. */
  track(work: Promise<unknown>): void;
  /** The times to poll at, in place of the configured interval. One request then answers many polls. */
  readonly steps?: SteppedTimeRange;
  /** Ends requests, in place of the timeout of a single poll. */
  readonly signal?: AbortSignal;
  /** Called when the server fails now, as opposed to showing a problem of that time. */
  onUnreadable?(): void;
}

export type HistoryResult<Found> =
  { readonly ok: true; readonly found: Found } | { readonly ok: false; readonly why: string; readonly fix: string };

export interface HistoryCoverage {
  readonly fromMs: number;
  readonly toMs: number;
  readonly intervalMs: number;
}

/** Read-only access to a source's historical data. Its samples come from its collector, opened with a `PastTime`. */
export interface HistorySource {
  /** The part of the range that has data, and its sampling interval. Null if there is no data. */
  coverage(range: SteppedTimeRange, signal: AbortSignal): Promise<HistoryResult<HistoryCoverage | null>>;
  alerts(range: SteppedTimeRange, signal: AbortSignal): Promise<HistoryResult<readonly HistoricalAlert[]>>;
  /** Emits the inventory, the past of every resource and its current reading. Returns what could not be read. */
  resources(
    nowMs: number,
    signal: AbortSignal,
    emit: (observations: readonly Observation[]) => void,
  ): Promise<HistoryResult<readonly string[]>>;
}

export interface ActionCall {
  readonly actionId: ActionId;
  readonly incidentId: IncidentId;
  readonly spec: ActionSpec;
  /** The lease epoch, used as a fencing token. An engine that supports fencing refuses calls with an older epoch. */
  readonly epoch: number;
  /**
   * The version of the target's spec that the agent last saw. The engine refuses the call if it has changed. Null if
   * the target has no version.
   */
  readonly generation: string | null;
  /** Start time of the target's process by the engine's clock. Null if none was running; absent if unknown. */
  readonly startedAtMs?: number | null | undefined;
  /** Bounds the whole call, and already allows for `latencyMs`. */
  readonly timeoutMs: number;
  /** The engine's slowest recent request, for `allowedMs`; absent if it answers at once. */
  readonly latencyMs?: number | undefined;
  /**
   * Set if the call may outlast the lease; ask it before each write. The emergency stop holds back only a call that has
   * not begun to write, so that nothing is left half done.
   */
  readonly whyNotWrite?: ((hasBegun: boolean) => string | null) | undefined;
  /** The guard's bound on the instances that a rollout may have unavailable; absent if its own strategy will do. */
  readonly unavailableMax?: number;
  /** Change one replica only. The same action without this changes the others. */
  readonly isCanary?: true | undefined;
  /** The call takes an earlier action back. No approver has been asked about what that deletes. */
  readonly isReturn?: true | undefined;
  /** Lets a read-back take back the call's own request, if that has expired and could still take effect later. */
  readonly mayWithdraw?: boolean;
  /** For an owner's action: what to run in the target, from the configuration. */
  readonly command?: InstanceCommand;
}

export type { EngineActionResponse };

/**
 * Executes actions on an engine. Only `agent/execute/act.ts` calls `apply`.
 * A rollout must keep to its workload's `pace`, or to one instance at a time if none is reported, and must stop when
 * the replacements do not become ready (docs/adr/0008).
 */
export interface Actuator {
  readonly name: string;
  readonly actions: ReadonlySet<ActionName>;
  apply(call: ActionCall, done: (answer: EngineActionResponse) => void): void;
  /**
   * Asks the engine whether an earlier call took effect; changes nothing, except under `mayWithdraw`. `intendedAtMs` is
   * when the call was journalled, just before it was sent.
   */
  readBack(call: ActionCall, intendedAtMs: number, done: (answer: EngineActionResponse) => void): void;
  /** Runs the checks of `apply`, and changes nothing. */
  readonly preflight?: ((call: ActionCall, done: (result: PreflightResult) => void) => void) | undefined;
  /** Removes temporary settings that finished calls have left, also a predecessor's. Called on every tick. */
  readonly cleanUp?: ((report: (problem: string) => void, isUnderWay?: IsUnderWay) => void) | undefined;
  /** Dry-runs a patch and changes nothing. Its target is in the collector's inventory before `done` is called. */
  readonly previewPatch?: ((request: PatchRequest, done: (preview: PatchPreview) => void) => void) | undefined;
  /** Checks a step that the model wrote, and binds it to the present container or setting. It changes and runs nothing. */
  readonly previewWritten?:
    | ((request: WrittenStepRequest, done: (preview: WrittenStepPreview) => void) => void)
    | undefined;
}

/** Append-only and hash-chained. When `append` returns, the rows are durable; a failed append throws and stops the agent. */
export interface Journal {
  /** All records of one call share one commit. */
  append(atMs: number, records: readonly AgentRecord[]): readonly JournalRow[];
  /**
   * Calls `done` once all rows appended so far are durable. If this process loses the lease first, `done` is never
   * called. Only asynchronous stores have this method; their `append` just queues rows (docs/adr/0002).
   */
  whenDurable?(done: () => void): void;
  /** Rows with `seq` >= `fromSeq`, in order. */
  read(fromSeq: number): Iterable<JournalRow>;
  head(): { readonly seq: number; readonly hash: string };
  close(): void;
}

export interface LeaseGrant {
  readonly epoch: number;
  readonly expiresAtMs: number;
}

/**
 * A lock that lets only one agent act on a cluster at a time. Its epoch is a counter that increases whenever the holder
 * changes.
 */
export interface Lease {
  /** Acquires or renews the lease. Null if another holder's lease is still valid. */
  acquire(holder: string, ttlMs: number, nowMs: number): LeaseGrant | null;
  /** Returns the lease if `holder` has it now, otherwise null. An asynchronous store answers from its last commit. */
  current(holder: string, nowMs: number): LeaseGrant | null;
  release(holder: string): void;
}

/** Runs user-supplied models. */
export interface CustomModelRunner {
  /**
   * Runs a model and calls `done` asynchronously. The output is a forecast for each of the next 60 minutes, a single
   * failure probability, or null if the run failed.
   */
  infer(model: string, input: readonly number[], done: (output: readonly number[] | null) => void): void;
}

/** Persists learned model state across restarts. Losing it only costs the time to relearn. */
export interface ModelStore {
  /** Null removes the row. */
  save(key: string, text: string | null): void;
  load(): ReadonlyMap<string, string>;
}

/**
 * The emergency stop. While it is engaged, the agent takes no action at all. If its state cannot be read, it counts as
 * engaged.
 */
export interface KillSwitch {
  /** The reason, or null when it is not engaged. */
  engaged(): string | null;
  engage(why: string): void;
  /** Only called for an operator's `resume` command. */
  release(): void;
}

/**
 * Provides the latest known state of the fleet: the other agents' playbook results and the limits that apply to all
 * agents.
 */
export interface FleetStateSource {
  latest(): FleetUpdate;
}

export interface LanguageModelRequest {
  readonly system: string;
  readonly user: string;
  /** Ever shorter forms of `user`, for a model whose context does not hold it. */
  readonly shorterUsers?: readonly string[];
  /** JSON Schema of the only acceptable reply. */
  readonly replySchema: Readonly<Record<string, unknown>>;
  readonly timeoutMs: number;
  readonly maxCompletionTokens: number;
  /** Set if it is about an incident. The budgets of `llm.ask` apply, and the reply's texts are stored outside the journal. */
  readonly question?: BriefQuestion;
  /** The most tokens that it may use, if not those of `llm.ask.perQuestion`. */
  readonly tokensMax?: number;
}

export type LanguageModelResponse =
  | {
      readonly ok: true;
      readonly reply: string;
      readonly model: string;
      readonly promptTokens: number;
      readonly completionTokens: number;
      /** What the model has read with its tools. */
      readonly subjects?: DraftSubjects;
      readonly transcriptId?: string;
    }
  | {
      readonly ok: false;
      readonly code: string;
      readonly message: string;
      readonly model: string;
      /** Tokens used despite the failure, for example on reasoning that hit the limit. */
      readonly promptTokens?: number;
      readonly completionTokens?: number;
      readonly transcriptId?: string;
    };

export interface LanguageModel {
  ask(request: LanguageModelRequest, done: (answer: LanguageModelResponse) => void): void;
}

/** Rehearses plans on a model of the cluster that knows only what collectors saw. */
export interface Twin {
  /** Calls `done` with one rehearsal per plan, in the order of `plans`. */
  rehearse(plans: readonly Plan[], snapshot: ClusterSnapshot, done: (rehearsals: readonly Rehearsal[]) => void): void;
}

export type { NotificationMessage, PagedGroup };

/** The alert for one incident, for receivers that keep an alert open until it is resolved. */
export interface ActiveAlert {
  readonly note: NotificationMessage;
  /** When on-call was first paged. */
  readonly sinceMs: number;
  /** null while the incident is open. */
  readonly endedAtMs: number | null;
  /** The journal records that the page was delivered to this receiver. */
  readonly isDelivered?: true;
}

/**
 * Follows the delivery of one notification. Called when it is created and after each status change, until every
 * receiver has responded once.
 */
export type DeliveryWatcher = (notification: Notification) => void;

/** Hands a page to the outbox. */
export type SendPage = (note: NotificationMessage, watch: DeliveryWatcher) => void;

/** Tells the outbox whether and when to retry a failed delivery. */
export interface DeliveryFailure {
  /** The same request would be rejected again, for example because of a wrong key, channel or address. */
  readonly permanent: boolean;
  readonly retryAfterMs?: number | undefined;
}

/** An acknowledgement of an incident made in the paging tool. */
export interface PagerAcknowledgement {
  readonly incidentId: IncidentId;
  /** The user as the paging tool names them: `pagerduty:Maria Lopez`. */
  readonly by: string;
}

/** Sends notifications to an external receiver. Its failures never stop the agent loop. */
export interface Notifier {
  readonly name: string;
  /** The receiver handles escalation itself, so it is paged only at the first level of the escalation policy. */
  readonly escalates?: true;
  /** Whether this receiver should get a notification. If absent, it gets all of them. */
  takes?(note: NotificationMessage): boolean;
  /**
   * Makes one delivery attempt; the outbox retries. A failed attempt without `failure` counts as transient. A receiver
   * without `renew` also gets the end of an incident here, as a message of the kind `resolve`.
   */
  notify(
    note: NotificationMessage,
    done: (delivered: boolean, detail: string, failure?: DeliveryFailure) => void,
  ): void;
  /**
   * Re-sends active alerts every minute, and resolved alerts until the receiver accepts them. Needed only if the
   * receiver expires alerts or reports acknowledgements.
   */
  renew?(
    alerts: readonly ActiveAlert[],
    done: (
      delivered: boolean,
      detail: string,
      taken?: readonly PagerAcknowledgement[],
      failure?: DeliveryFailure,
    ) => void,
  ): void;
}

/** Whether a decision still needs the temporary settings of its calls. */
export type IsUnderWay = (decisionId: string) => boolean;
