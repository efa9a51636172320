import type { BuiltInActionSpec } from '../actions.ts';
import type { FieldSource } from '../changes/field-source.ts';
import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';

/*
 * A repair that the model writes, from its request to the action that a person approves. The bounds let a person who has
 * just been woken read all of it.
 */

export const writtenStepsMax = 4;
export const readingCommandsMax = 5;
export const writtenCommandCharsMax = 600;
export const settingDiffLinesMax = 20;
/** After this time a command is ended, with its children. */
export const writtenCommandTimeoutMs = 60_000;

/** One line for `sh -c`. */
export interface CommandRequest {
  readonly kind: 'command';
  /** An instance. */
  readonly target: EntityRef;
  /** A pod's container; null for the main one. */
  readonly container: string | null;
  /** Null for the container's own user. */
  readonly user: string | null;
  readonly script: string;
  /** The model says that it changes nothing, and is sent its output. */
  readonly isReading: boolean;
  /** An earlier step starts the target, so the command is not prepared for a copy although the target is down now. */
  readonly followsStart?: boolean;
}

export type SettingEdit =
  /** A null value removes the variable. */
  | { readonly kind: 'variable'; readonly name: string; readonly value: string | null }
  /** `path` is the file as the container sees it, and `before` must occur in it exactly once. */
  | { readonly kind: 'file'; readonly path: string; readonly before: string; readonly after: string };

export interface SettingRequest {
  readonly kind: 'setting';
  /** A workload. */
  readonly target: EntityRef;
  readonly container: string | null;
  readonly edit: SettingEdit;
  /** Whether the workload is restarted after a file is edited, and after that is undone. A variable always needs it. */
  readonly restarts: boolean;
}

/** It is untrusted until an integration has previewed it. */
export type WrittenStepRequest = CommandRequest | SettingRequest;

/** A command that is bound to one container. The plan's hash covers every field. */
export interface PreparedCommand {
  readonly script: string;
  /** The engine's name for the container. */
  readonly container: string;
  /** As requested; null for the container's own user. */
  readonly user: string | null;
  /** The user that it will run as, for display. */
  readonly runsAs: string;
  /** Identifies the container, and outlasts a restart. The engine refuses the command once the container was replaced. */
  readonly revision: string;
  /** The container cannot start, so the command runs in a temporary copy of it. */
  readonly inCopy: boolean;
  readonly isReading: boolean;
  /** The quoted `docker exec` or `kubectl exec` line with which a person can run it; null if there is none. */
  readonly byHand: string | null;
}

/** A setting that applies to the present, unredacted value. It holds nothing that redaction would change. */
export interface PreparedSetting {
  readonly container: string | null;
  readonly edit: SettingEdit;
  /** For a variable, its present value; null if it is not set. */
  readonly previous: string | null;
  /** Every line that changes, beginning with `-` or `+`, between lines of context that begin with a space. */
  readonly diff: readonly string[];
  /** Identifies the present value or file. The engine refuses the change once that has changed in another way. */
  readonly revision: string;
  /** What happens to the target's containers. With `nothing`, the program must be told to read the file again. */
  readonly applies: 'nothing' | 'restart' | 'recreate';
  /** The workloads that see the change, with the target first. */
  readonly workloadIds: readonly string[];
  /** The files outside volumes that `recreate` discards; null if the engine cannot list them. */
  readonly discards: readonly string[] | null;
  /** It edits a script, or a variable such as `LD_PRELOAD`, so it can do whatever a command can. */
  readonly runsCode: boolean;
  /** Where the owner must make the same change for it to last, such as the Compose file, Helm values or Git. */
  readonly source: FieldSource;
}

export type WrittenActionSpec = Extract<BuiltInActionSpec, { readonly name: 'command.run' | 'setting.change' }>;

export type WrittenRefusalCode =
  /** The target, container, user or file does not exist, or the edit does not apply. */
  | 'WRITTEN_INVALID'
  /** It is too long, holds a control character, or holds text that redaction would change. */
  | 'WRITTEN_NOT_SHOWN'
  /** It names a host that the application's settings do not. */
  | 'WRITTEN_UNKNOWN_HOST'
  /** Its container can control the host or the agent, or its file lies outside the mount. */
  | 'WRITTEN_NOT_CONFINED'
  /** The engine did not answer, or cannot do this. */
  | 'WRITTEN_UNAVAILABLE';

/** `why` says what to correct, and never repeats a refused command. */
export type WrittenStepPreview =
  | { readonly ok: true; readonly action: WrittenActionSpec }
  | { readonly ok: false; readonly code: WrittenRefusalCode; readonly why: Statement };

/** What the model says about the steps that it wrote. It is redacted and unverified, and can only add a warning. */
export interface WrittenClaims {
  /** `reading` asks to look first, and repairs nothing. */
  readonly kind: 'repair' | 'reading';
  /** What each step of the plan is for. */
  readonly purposes: readonly string[];
  /** Empty if the model names nothing. */
  readonly mayLose: string;
  /** The cause that the steps are to remove. It may quote logs and settings. */
  readonly cause?: string;
}
