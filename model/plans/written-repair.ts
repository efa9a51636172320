import type { BuiltInActionSpec } from '../actions.ts';
import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';
import type { SettingEdit } from './prepared-steps.ts';

export type { PreparedCommand, PreparedSetting, SettingEdit } from './prepared-steps.ts';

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
