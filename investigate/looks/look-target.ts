import type { Instance } from '../../model/inventory.ts';
import type { CommandOutput, LookPermission, LookResult } from '../../model/investigation/look.ts';
import { t } from '../../model/messages/language.ts';

/** A running instance, and what the agent knows of its surroundings. */
export interface LookTarget {
  readonly id: string;
  readonly allowed: readonly LookPermission[];
  /** Leaves out what a lock is held on, and the holder's settings. */
  readonly hidesLockDetails?: boolean;
  /** The names of the profiles that recognize it. */
  readonly programs: readonly string[];
  readonly usesHostNetwork: boolean;
  /** A restart replaces a pod, whereas a Docker container keeps its layer. */
  readonly losesFilesOnRestart?: boolean;
  readonly dependencies: readonly {
    readonly id: string;
    readonly hostName: string | undefined;
    readonly address: string | undefined;
    readonly port: number | undefined;
    /** An image may expose ports on which nothing listens until a feature is configured. */
    readonly otherPorts?: readonly number[];
  }[];
  instanceAt(address: string): Pick<Instance, 'id' | 'workloadId'> | undefined;
  /** The watched workload that a host name or IP address means to this instance, also while the workload is down. */
  workloadAt(address: string): string | undefined;
  /** @param options see `ContainerSubject` for `passesArguments` */
  run(command: readonly string[], options?: { readonly passesArguments: true }): Promise<CommandOutput>;
}

/**
 * Returns its most important lines first, because a summary keeps only the first few.
 * @throws if it cannot inspect anything
 */
export type Look = (target: LookTarget) => Promise<LookResult>;

/** Runs a constant script. Values are passed as arguments, so that the shell never reads them as code. */
export const shell = (script: string, ...args: readonly string[]): string[] => ['sh', '-c', script, 'sh', ...args];

/**
 * Runs a command and returns its output. The exit code does not show whether it worked: `cat` fails if one process has
 * just exited, and `redis-cli` succeeds after an error.
 * @param proof matches a line that only a working command prints
 * @throws if no line matches
 */
export async function linesOf(
  target: LookTarget,
  command: readonly string[],
  proof: RegExp,
  options?: Parameters<LookTarget['run']>[1],
): Promise<readonly string[]> {
  const { code, lines, isCut } = await target.run(command, options);
  if (isCut) throw new Error(t`the output is too long`);
  if (lines.some((line) => proof.test(line))) return lines;
  throw new Error(lines.join('\n') || `exit code ${code}`);
}

/** The result of a step that only adds detail. If the step fails, the inspection keeps the rest and reports why. */
export const optionalStep = <Value>(step: Promise<Value>): Promise<{ value?: Value; problem?: string }> =>
  step.then(
    (value) => ({ value }),
    ({ message }: Error) => ({ problem: message }),
  );

export const rowsOf = (lines: readonly string[], row: RegExp): string[][] =>
  lines.map((line) => row.exec(line)?.slice(1)).filter((fields) => fields !== undefined);

export const largestFirst = <Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): [Key, Item[]][] =>
  [...Map.groupBy(items, keyOf)].sort(([, a], [, b]) => b.length - a.length);

export const counted = (texts: readonly string[]): string[] =>
  largestFirst(texts, (text) => text).map(([text, { length }]) => `${length} × ${text}`);

/** Databases write a client on their Unix socket as `[local]`, as a path, or as nothing. */
export const isLocal = (address: string): boolean => /^(127\.[\d.]+$|::1$|localhost$|\[local]$|\/|$)/.test(address);

export const watchedPeerName = (target: LookTarget, address: string): string | undefined =>
  isLocal(address) ? target.id : (target.instanceAt(address)?.id ?? target.workloadAt(address));

export const peerName = (target: LookTarget, address: string): string =>
  watchedPeerName(target, address) ?? 'an unwatched client';
