/** Work fails at a `cliff`. At a `ceiling`, growth stops without harm, as in a cache. */
export type LimitKind = 'cliff' | 'ceiling' | 'unknown';

/** Where a limit was read. A mounted ConfigMap is a `file`, and `default` is what a program uses without a setting. */
export type LimitSource = 'kernel' | 'metric' | 'gauge' | 'argument' | 'variable' | 'file' | 'default';

export interface Limit {
  /** In the unit of its resource. */
  readonly value: number;
  readonly source: LimitSource;
  /** The name of the setting, such as `max_connections`, unless the kernel, a metric or a gauge gives the limit. */
  readonly setting?: string;
  /** The file that holds the setting. */
  readonly path?: string;
  readonly kind: LimitKind;
  /**
   * Who says which kind it is. `profile` is a built-in one, `review` is the owner, and `model` is a draft that nobody
   * has accepted yet. Null if the kind is unknown.
   */
  readonly statedBy: 'kernel' | 'profile' | 'review' | 'model' | null;
}

/** Whether work is known to fail at a limit. The model's unreviewed word is enough to page, but not to act alone. */
export const isStatedCliff = (limit: Limit | null): boolean =>
  limit?.kind === 'cliff' && limit.statedBy !== null && limit.statedBy !== 'model';

/** One holder of a resource: a process, the peer of some sockets, or a folder. */
export interface Share {
  readonly kind: 'process' | 'peer' | 'path';
  /** A program's name, a peer's instance or address, or a path. The container chooses it, so it is untrusted text. */
  readonly name: string;
  /** Set for a peer that the agent watches. These ids are the agent's. */
  readonly instanceId?: string;
  readonly workloadId?: string;
  /** In the unit of its resource. */
  readonly used: number;
}

/** The holder that accounts for most of a growth. */
export interface Consumer extends Share {
  readonly gained: number;
}

/** A limit that a program's settings, or its defaults, put on one of its resources. */
export interface SettingLimit extends Limit {
  /** One of `limitedResources`, or `metric` for a quantity that only the program's own metrics can show. */
  readonly resource: string;
  /** The program has this many threads without clients, and one more for each connection. */
  readonly idleThreads?: number;
  /** Its connections to other servers count too. */
  readonly countsOutgoing?: true;
}

/** The resources whose limit may be a setting. */
export const limitedResources = ['memory', 'connections', 'threads', 'descriptors', 'ports', 'disk'] as const;
export type LimitedResource = (typeof limitedResources)[number];

/** What one sample has shown of a resource. */
export interface Measurement {
  /** A key of `resourceKinds`. */
  readonly resource: string;
  readonly part: string | null;
  /** For a certificate, the time at which it expires. */
  readonly used: number;
  /** The kernel's limit, or when a certificate is due for renewal. */
  readonly limit: number | null;
  /** Its largest holders. Absent if they were not counted this time. */
  readonly shares?: readonly Share[];
}

/**
 * Why growth is not known to end in a failure, so that it never pages: nothing says whether work fails at its limit, or no
 * limit is known. In the second case the forecast has no `limit` and no time.
 */
export type LimitDoubt = 'unknown-kind' | 'no-limit';
