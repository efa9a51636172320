/** The process name of the shell that watches each command of the agent inside a container. */
export const supervisorName = 'homeostat-run';

/** A program to run in one container. */
export interface ContainerCommand {
  readonly exec: readonly string[];
  /** They never appear among the arguments of any process. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly user?: string | undefined;
  readonly workdir?: string | undefined;
  /** After this time it is ended inside the container, with its children. */
  readonly timeoutMs: number;
  /** Nothing can end a command in an image without a shell, so one that is repeated must not start there. */
  readonly needsShell?: boolean;
  readonly bytesMax?: number;
}

export type CommandEnd =
  | { readonly end: 'exited'; readonly code: number }
  /** Nothing has run if the program is `missing` or was `not-started`. A `lost` command may have done anything. */
  | { readonly end: 'timed-out' | 'missing' | 'not-started' | 'lost'; readonly why: string };

export type CommandRun = CommandEnd & {
  /** Both streams. The values of `env` are masked, and nothing else is redacted. */
  readonly lines: readonly string[];
  readonly isCut: boolean;
  /** The CPU time that it has used, with its children. */
  readonly cpuMs?: number;
};
