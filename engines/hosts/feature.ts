import type { z } from 'zod';
import type { IntegrationCheckFinding, IntegrationContext } from '../../agent/integration.ts';
import type { EngineActionResponse } from '../../agent/ports.ts';
import type { ActionName } from '../../model/actions.ts';
import type { ConditionType } from '../../model/conditions/condition.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import type { ActionRequest } from '../shared/polled-engine.ts';
import type { HostsCoreSettings } from './core-settings.ts';
import type { HostJournalEntry } from './journal-entry.ts';
import type { SshTarget } from './targets.ts';

/*
 * One area that the `hosts` integration monitors or acts on, such as systemd units or packages. To add one:
 * 1. Declare it with `defineHostFeature({...})` in a small file. Import the implementation lazily in `load`, because
 * every CLI command loads the declaration.
 * 2. In the implementation, `script` returns the shell code for the host, and `open` starts the agent's side.
 * 3. List the feature in features.ts. system.ts is the smallest example.
 */

export interface HostFeature<Shape extends z.ZodRawShape = z.ZodRawShape> {
  /** The feature's name, which is also the key for its stored state. */
  readonly name: string;
  /**
   * Keys that the feature adds to the integration's settings. Each needs a description, and must be optional or have a
   * default.
   */
  readonly settings: Shape;
  readonly actions: readonly ActionName[];
  readonly conditions: readonly ConditionType[];
  load(): Promise<HostFeatureModule<HostFeatureSettings<Shape>>>;
}

export type HostFeatureSettings<Shape extends z.ZodRawShape> = HostsCoreSettings & z.output<z.ZodObject<Shape>>;

export const defineHostFeature = <Shape extends z.ZodRawShape>(feature: HostFeature<Shape>) => feature;

export interface HostFeatureModule<Settings = HostsCoreSettings> {
  /**
   * Returns the feature's part of the SSH forced command, with only what is configured. Must be deterministic, because
   * `doctor` compares the script's hash with the installed script.
   */
  script(settings: Settings, host: SshTarget): HostFeatureScript;
  open(settings: Settings, context: HostFeatureContext): RunningHostFeature | Promise<RunningHostFeature>;
}

/**
 * A feature's part of the SSH forced command, written in POSIX sh.
 * - It runs as root in a subshell, with `set -fu`, `LC_ALL=C`, `TZ=UTC`, a fixed PATH and no stdin.
 * - stderr is merged into stdout. The output is framed, so it cannot pose as another section's.
 * - Quote configured values with `shellSingleQuote` (command-script.ts).
 * - Use `systemd-run` for anything that must outlive the connection.
 * - `refuse REASON` exits with 77, which means that nothing was changed.
 */
export interface HostFeatureScript {
  /**
   * Shell functions and variables shared by the feature's commands and sections. Prefix their names with the feature's
   * name.
   */
  readonly shared?: string;
  readonly commands?: readonly HostCommand[];
  readonly sections?: readonly HostPollSectionScript[];
  /**
   * `journalctl` matches as shell arguments, such as `_COMM=sshd + _COMM=sudo`. The entries go to
   * `RunningHostFeature.journal`. Each feature has its own cursor, so a noisy unit does not delay another feature's
   * entries.
   */
  readonly journalMatches?: string;
}

/**
 * Allowed values of an argument: a list with `*` as a wildcard, or a POSIX extended regex that must match in full. In
 * either case, an argument must consist of `A-Za-z0-9@:._=;,+~^%/\-` and must not start with `-`.
 */
export type ScriptArgumentRule = { readonly oneOf: readonly string[] } | { readonly pattern: string };

export interface HostCommand {
  /** Lower case, with hyphens. */
  readonly name: string;
  /** Everything that it reads or changes on the host, for the table that an administrator reviews. */
  readonly access: { readonly reads: string } | { readonly changes: string };
  /** Arguments are validated and counted before `script` receives them as `$1`, `$2`, ... */
  readonly args: readonly ScriptArgumentRule[];
  /** Rule for any number of additional arguments. */
  readonly rest?: ScriptArgumentRule;
  readonly script: string;
}

/** A read-only shell script that collects one kind of data, such as disk usage, when a host is polled. */
export interface HostPollSectionScript {
  readonly name: string;
  /** Everything that it reads, for the table that an administrator reviews. */
  readonly reads: string;
  /** Rule for `$1`, which is empty if the agent sends no argument. */
  readonly argument?: ScriptArgumentRule;
  readonly script: string;
}

export interface HostFeatureContext extends IntegrationContext {
  readonly hosts: readonly SshHost[];
  /** Emits samples, log lines and events. Inventory is returned by `RunningHostFeature.inventory` instead. */
  emit(observations: readonly Observation[]): void;
  /** Reports a problem of the feature itself as a collector problem. */
  report(problem: string): void;
}

/** One configured host. Its `name` is the id of its node. */
export interface SshHost extends SshTarget {
  /** Whether the last poll succeeded. If not, everything read from the host counts as unknown. */
  readonly isReachable: boolean;
  /** Why the host is unreachable; null while it is reachable, and before the first poll. */
  readonly failure: HostFailure | null;
  /** The installed forced command differs from what `homeostat hosts setup` currently prints. */
  readonly isOutdated: boolean;
  /** System facts from the last poll; null before the first. */
  readonly system: HostSystemFacts | null;
  /**
   * Runs a command over the shared connection.
   * @throws HostFailure if there is no reply, in which case the command may have run
   */
  call(command: string, args: readonly string[], signal: AbortSignal): Promise<HostReply>;
  /**
   * Reads the named kinds of data, such as `system` or `units`, from the host now instead of at the next poll.
   * @throws HostFailure, or Error if one of the scripts failed
   */
  refresh(sections: readonly string[], signal: AbortSignal): Promise<void>;
}

export class HostFailure extends Error {
  readonly kind: 'unreachable' | 'host-key' | 'denied' | 'no-command' | 'no-ssh' | 'malformed';

  constructor(kind: HostFailure['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export interface HostSystemFacts {
  readonly bootId: string;
  /** Boot time by the agent's clock; constant for one boot id. */
  readonly upSinceMs: number;
  /** Offset to add to a host timestamp to get agent time; 0 while the clocks agree within a few seconds. */
  readonly clockOffsetMs: number;
  /** Output of `systemctl is-system-running`: `starting`, `running`, `degraded`, `stopping`, ... */
  readonly state: string;
  readonly hostName: string;
  /** The host's IP addresses, excluding loopback. */
  readonly addresses: readonly string[];
  /** The agent's source address as the host sees it; null if sudo hides it. */
  readonly agentAddress: string | null;
  readonly cpuCores: number;
  readonly memoryBytes: number;
}

/** Untrusted output from a host. The only guarantees are a bounded size and no control characters except tabs. */
export interface HostReply {
  /** Exit code. 77 means that the request was refused and nothing was changed. */
  readonly code: number;
  readonly lines: readonly string[];
}

export const hostRefusedExitCode = 77;

export interface RunningHostFeature {
  /**
   * The kinds of data that this feature reads during polls. Each is read only from hosts whose installed script
   * supports it.
   */
  readonly sections?: readonly HostPollSection[];
  /** Receives new entries that match `journalMatches`, oldest first. Called after every poll, even with no entries. */
  journal?(host: SshHost, entries: readonly HostJournalEntry[]): void;
  /**
   * The feature's current inventory, from memory. Called every few seconds; the lists of all features are concatenated.
   */
  inventory?(): InventoryPart;
  readonly actions?: { readonly [Name in ActionName]?: HostActionHandler<Name> };
  /** Returns the feature's check results for `homeostat doctor`. Called after every host has been polled once. */
  findings?(): readonly IntegrationCheckFinding[] | Promise<readonly IntegrationCheckFinding[]>;
  close?(): void;
}

export interface HostPollSection {
  /** Name of the script on the host (`HostPollSectionScript`) whose output is parsed here. */
  readonly name: string;
  /** Read interval; 0 for every poll. All sections are read again after a reboot. */
  readonly everyMs: number;
  /** Whether to read the section in this poll even though `everyMs` has not passed. */
  isDue?(host: SshHost): boolean;
  /** Time that the section adds to the poll's 10 s timeout. */
  readonly extraMs?: number;
  /**
   * If true, this data is read again for the guard before each action. Its script must be fast, because all hosts have
   * to respond within 4 s.
   */
  readonly isForGuard?: boolean;
  argument?(host: SshHost): string | null;
  /**
   * Processes the section's output, whatever its exit code. Sections are called in the order of features.ts. An
   * exception is reported and does not affect other sections.
   */
  read(host: SshHost, reply: HostReply, atMs: number): void;
}

/**
 * Implements one action on a host. The agent never runs the same action twice while it stays up. After an agent
 * restart, `readBack` and the command on the host are responsible for preventing a repeat.
 */
export interface HostActionHandler<Name extends ActionName> {
  /**
   * Validates the action without changing anything.
   * @returns a function that sends the change; if it throws, the result is `unknown`
   * @throws Error with the reason for refusing
   */
  prepare(request: ActionRequest<Name>): Promise<() => Promise<EngineActionResponse>>;
  /** Checks whether the action was applied. If this throws, the result is `unknown`. */
  readBack(request: ActionRequest<Name>, intendedAtMs: number): Promise<EngineActionResponse>;
}
