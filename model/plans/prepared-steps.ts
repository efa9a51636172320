import type { FieldSource } from '../changes/field-source.ts';

/* The parameters of the two written actions. The action catalogue imports this file, so it must not import the catalogue. */

export type SettingEdit =
  /** A null value removes the variable. */
  | { readonly kind: 'variable'; readonly name: string; readonly value: string | null }
  /** `path` is the file as the container sees it, and `before` must occur in it exactly once, unless it `restoresFile`. */
  | { readonly kind: 'file'; readonly path: string; readonly before: string; readonly after: string };

/** An edit without any text gives the file back what it held before its last change. The plan cannot hold that: it may have secrets. */
export const restoresFile = ({ before, after }: { readonly before: string; readonly after: string }): boolean =>
  before === '' && after === '';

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
