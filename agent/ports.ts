import type { ActionName, ActionSpec } from '../model/actions.ts';
import type { ActionId, DecisionId, EntityRef, IncidentId } from '../model/entity.ts';
import type { FleetNews } from '../model/fleet.ts';
import type { LaunchCause } from '../model/node-group.ts';
import type { Observation } from '../model/observation.ts';
import type { Callee, Note, Notification } from '../model/paging.ts';
import type { ClusterPicture } from '../model/picture.ts';
import type { Plan, Rehearsal } from '../model/plan.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';

/*
 * The ports through which the agent touches the world. Calls that take time answer through a callback, never a
 * promise, so that the simulator can deliver the answer at a virtual moment and microtask order cannot matter.
 * A callback is called exactly once, never before the call has returned.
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
 * How many calls the agent's eyes may make on the APIs of what they watch: a watcher must not become the load. What is
 * not asked ages, and the guard does nothing on old data. The hands have the policy's change budget instead.
 */
export interface CallBudget {
  readonly perMinute: number;
  /** Counts these calls, all or none; false where there is no room for them. */
  take(count: number): boolean;
  /** Calls within the last minute. */
  used(): number;
}

/**
 * One value that an integration keeps from one process of the agent to the next. Nobody else is shown it, and no other user
 * of the machine can read it: it may hold secrets.
 */
export interface Kept {
  /** What was written last; null where nothing was. */
  read(): unknown;
  /** Where it cannot be written people are told, and the integration goes on without. */
  write(value: unknown): void;
}

export interface FactsRequest {
  readonly entities: readonly EntityRef[];
  readonly timeoutMs: number;
}

export type FactsAnswer =
  | { readonly ok: true; readonly observations: readonly Observation[] }
  | { readonly ok: false; readonly code: string; readonly message: string };

/** Watches one telemetry source. */
export interface Collector {
  readonly name: string;
  /** Begins to emit batches at the collector's own cadence. A problem is reported, never thrown. */
  start(emit: (batch: readonly Observation[]) => void, report: (problem: string) => void): void;
  stop(): void;
  /** Reads the source now, past every cache: inventory of all it knows and samples of the named entities. */
  readFacts(request: FactsRequest, done: (answer: FactsAnswer) => void): void;
}

/** A stretch of time, looked at step by step: `fromMs`, `fromMs + stepMs` and so on, before `toMs`. */
export interface Stretch {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** An alert that a server raised by its own rules, for as long as it fired within a stretch. */
export interface PastAlert {
  readonly name: string;
  /** As its rule says; null where that says nothing. */
  readonly severity: string | null;
  /** What it is about, by the names of the same source; null where its labels name nothing that the source tells of. */
  readonly entity: EntityRef | null;
  /** What tells it from others of the same name. */
  readonly key: string;
  readonly fromMs: number;
  /** The last step at which it fired. */
  readonly toMs: number;
}

export interface PastStretch {
  /** What a collector would have told at each step, in order of time. */
  readonly moments: readonly { readonly atMs: number; readonly observations: readonly Observation[] }[];
  readonly alerts: readonly PastAlert[];
}

export type PastAnswer<Found> =
  | { readonly ok: true; readonly found: Found }
  | { readonly ok: false; readonly why: string; readonly fix: string };

export interface PastReach {
  readonly fromMs: number;
  readonly toMs: number;
  readonly intervalMs: number;
}

/** What a source has kept. It reads and changes nothing. */
export interface Past {
  /** From when until when there is anything within a stretch, and how often it was measured; null where there is nothing. */
  reach(stretch: Stretch, signal: AbortSignal): Promise<PastAnswer<PastReach | null>>;
  read(stretch: Stretch, signal: AbortSignal): Promise<PastAnswer<PastStretch>>;
}

export interface ActionCall {
  readonly actionId: ActionId;
  readonly incidentId: IncidentId;
  readonly spec: ActionSpec;
  /** Fencing token; an engine that can compare it refuses a lower one. */
  readonly epoch: number;
  /** Generation of the target that the caller saw; a differing one is refused, null where there is none. */
  readonly generation: string | null;
  /** When the target's process had started by the engine's clock; null where none ran, absent where it is not known. */
  readonly startedAtMs?: number | null | undefined;
  readonly timeoutMs: number;
}

/** An engine answers in its own words. */
export type ActionAnswer<Detail = string> =
  | { readonly status: 'ok'; readonly detail: Detail; readonly evidence?: readonly string[] }
  /** Nothing was changed. With a `cause`, a provider could not deliver a node: the core opens an incident and backs off. */
  | { readonly status: 'refused'; readonly detail: Detail; readonly cause?: LaunchCause }
  /** Some of it took effect, and the rest will not; if it is `resumable`, the same call again goes on with the rest. */
  | { readonly status: 'partial'; readonly detail: Detail; readonly resumable?: true; readonly cause?: LaunchCause }
  /** It may or may not have happened. */
  | { readonly status: 'unknown'; readonly detail: Detail };

/**
 * The hands. Only `agent/execute/act.ts` calls `apply`. An actuator declares `workload.rollback` only where the engine
 * replaces one member at a time, takes the next one when those before it are ready, and stops at the first that does
 * not become ready: the guard counts it as one member (docs/adr/0008).
 */
export interface Actuator {
  readonly name: string;
  /** The actions it can do. */
  readonly actions: ReadonlySet<ActionName>;
  apply(call: ActionCall, done: (answer: ActionAnswer) => void): void;
  /** Asks the engine whether an earlier call took effect; changes nothing. `intendedAtMs` is when its intent was written. */
  readBack(call: ActionCall, intendedAtMs: number, done: (answer: ActionAnswer) => void): void;
}

/** Append-only and hash-chained. When `append` returns, the rows are durable; a failed append throws and stops the agent. */
export interface Journal {
  /** All records of one call share one commit. */
  append(atMs: number, records: readonly AgentRecord[]): readonly JournalRow[];
  /**
   * Only where the store answers later: there `append` only puts rows on their way. Calls once all that was appended so far is
   * durable under this process's epoch, and never where it is not (docs/adr/0039).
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

/** One agent acts on a cluster at a time. The epoch grows with every change of holder. */
export interface Lease {
  /** Takes or renews the lease; null with another holder alive. */
  acquire(holder: string, ttlMs: number, nowMs: number): LeaseGrant | null;
  /** The grant if `holder` has it now, read from the store; of one that answers later, by its last commit. */
  current(holder: string, nowMs: number): LeaseGrant | null;
  release(holder: string): void;
}

/** Runs people's own models. */
export interface Inference {
  /** Always answers, later: with each of the next 60 minutes, with one probability, or with null. */
  infer(model: string, input: readonly number[], done: (output: readonly number[] | null) => void): void;
}

/** Keeps what models have learned beyond the life of the process. Losing it costs learning time and nothing else. */
export interface ModelStore {
  save(key: string, text: string): void;
  load(): ReadonlyMap<string, string>;
}

/** The STOP file. Engaged means no effect whatsoever; a check that fails counts as engaged. */
export interface KillSwitch {
  /** The reason, or null when it is not engaged. */
  engaged(): string | null;
  engage(why: string): void;
  /** Only a person's `resume` gets here. */
  release(): void;
}

/** What was last heard of the other agents and of the platform. */
export interface Fleet {
  news(): FleetNews;
}

export interface ModelRequest {
  readonly decisionId: DecisionId;
  readonly system: string;
  readonly user: string;
  /** JSON Schema of the only acceptable reply. */
  readonly replySchema: Readonly<Record<string, unknown>>;
  readonly timeoutMs: number;
  readonly maxCompletionTokens: number;
}

export type ModelAnswer =
  | {
      readonly ok: true;
      readonly reply: string;
      readonly model: string;
      readonly promptTokens: number;
      readonly completionTokens: number;
    }
  | {
      readonly ok: false;
      readonly code: string;
      readonly message: string;
      readonly model: string;
      /** Spent although it failed, such as on reasoning that reached the limit. */
      readonly promptTokens?: number;
      readonly completionTokens?: number;
    };

export interface LanguageModel {
  ask(request: ModelRequest, done: (answer: ModelAnswer) => void): void;
}

/** Rehearses plans on a model of the cluster that knows only what collectors saw. */
export interface Twin {
  /** Answers with one rehearsal per plan, in their order. */
  rehearse(plans: readonly Plan[], picture: ClusterPicture, done: (rehearsals: readonly Rehearsal[]) => void): void;
}

export type { Callee, Note };

/** What people were told of one incident, for receivers in which that stands until it is taken back. */
export interface Alert {
  readonly note: Note;
  /** When people were first called. */
  readonly sinceMs: number;
  /** null while the incident is open. */
  readonly endedAtMs: number | null;
  /** The journal says that this receiver has the page. */
  readonly isDelivered?: true;
}

/** Is shown a notification when it is raised, and after every change until each receiver has answered once. */
export type Watcher = (notification: Notification) => void;

/** Hands a page to the outbox. */
export type SendPage = (note: Note, watch: Watcher) => void;

/** What a failed delivery means for a retry. */
export interface Failure {
  /** The same request would be rejected again: a wrong key, channel or address. */
  readonly permanent: boolean;
  readonly retryAfterMs?: number | undefined;
}

/** Somebody said in the receiver that an incident is theirs. */
export interface Taken {
  readonly incidentId: IncidentId;
  /** As the receiver names them: `pagerduty:Maria Lopez`. */
  readonly by: string;
}

/** Reaches people outside. Losing one never stops the loop. */
export interface Notifier {
  readonly name: string;
  /** It calls one person after the other by itself: it is told on the first rung of the policy's ladder and on no other. */
  readonly escalates?: true;
  /** Whether a note is for it; absent: all are. */
  takes?(note: Note): boolean;
  /** One attempt; the outbox retries. Without `failure`, a failed one counts as transient. */
  notify(note: Note, done: (delivered: boolean, detail: string, failure?: Failure) => void): void;
  /**
   * Says anew which alerts stand, every minute, and which have ended, until it took that. Only where a receiver
   * forgets an alert that is not renewed, or knows who took it: to all others this would be noise.
   */
  renew?(
    alerts: readonly Alert[],
    done: (delivered: boolean, detail: string, taken?: readonly Taken[], failure?: Failure) => void,
  ): void;
}
