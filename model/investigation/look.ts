import type { Statement } from '../statement.ts';

/** The fixed, read-only commands that the agent may run inside a container. */
export const lookNames = ['sessions', 'processes', 'connections', 'space', 'growth', 'reach'] as const;
export type LookName = (typeof lookNames)[number];
export const isLookName = (name: string): name is LookName => lookNames.some((known) => known === name);

/**
 * What an owner can list under `looks`: the inspections, and three permissions that go further. `statements` lets
 * `sessions` read SQL text. `outside` lets `reach` resolve and connect to hosts that the agent does not watch.
 * `certificates` lets the agent begin a TLS handshake with a container, to see when its certificate expires.
 */
export const lookPermissions = [...lookNames, 'statements', 'outside', 'certificates'] as const;
export type LookPermission = (typeof lookPermissions)[number];

/** A cause comes before those that it can bring about: sessions that wait for a lock use up the connections. */
export const lookCauses = ['process-stopped', 'lock-held', 'connections-held', 'no-space', 'no-route'] as const;
export type LookCause = (typeof lookCauses)[number];

/** The `source` of the conditions that looks find. */
export const lookSource = 'look';
/** Enough for a table of 10,000 sockets. */
export const lookBytesMax = 2 * 2 ** 20;

export interface LookFinding {
  readonly cause: LookCause;
  /** The other instance that holds the lock or the connections, if it is a watched one. */
  readonly holderId?: string | undefined;
  /** Only ids and numbers, since everybody may read a diagnosis. */
  readonly summary: Statement;
}

export interface LookResult {
  /** The most important first. */
  readonly lines: readonly string[];
  readonly findings: readonly LookFinding[];
  /** A few paths that may hold data, and that a replacement of the container would not have. */
  readonly ownFiles?: readonly string[];
  /** A few files that a pod has written outside its volumes. They need not be in use, so an entrypoint may have made them. */
  readonly writtenFiles?: readonly string[];
  /** Why it could not look, or not at everything. */
  readonly problem?: string;
}

export interface CommandOutput {
  readonly code: number;
  /** Both streams, unredacted. */
  readonly lines: readonly string[];
  readonly isCut: boolean;
  /** The CPU time that it has used in the container. */
  readonly cpuMs?: number;
}
