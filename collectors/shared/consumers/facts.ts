/* What a source knows of a partitioned log and its readers. Whatever is absent is unknown, not zero. */

export interface GroupMember {
  readonly id: string;
  readonly clientId?: string | undefined;
  readonly host?: string | undefined;
  /** Set for a static member, which keeps its partitions while it is away. */
  readonly instanceId?: string | undefined;
  readonly subscribed?: readonly string[] | undefined;
  readonly partitions?: readonly string[] | undefined;
  /** The coordinator waits for it to give up partitions. */
  readonly isRevoking?: boolean;
}

export interface ConsumerGroup {
  readonly id: string;
  /** `Stable`, `Empty`, `Unknown`, or a phase of a rebalance. */
  readonly state: string;
  /** Whether members have ever joined. A client that assigns itself partitions, as Flink does, never joins. */
  readonly hadMembers?: boolean | undefined;
  readonly members?: readonly GroupMember[] | undefined;
  /** Partitions assigned to the group's members; absent unless the group is stable. */
  readonly assigned?: ReadonlySet<string> | undefined;
  /** The source never shows assignments, so a topic that the group has left must be inferred. */
  readonly hidesAssignments?: boolean;
  /** The commits are computed from two gauges, and may jitter. */
  readonly isApproximate?: boolean;
  /** Whether it committed within the last hour, from a source with history. */
  readonly wasActive?: boolean | undefined;
  readonly offsets: readonly {
    /** `TOPIC-INDEX` */
    readonly partition: string;
    readonly committed: number;
    /** Log end offset; undefined if the partition's leader did not respond. */
    readonly end: number | undefined;
    /** The commit has no leader epoch, as when a tool has set it. */
    readonly lacksEpoch?: boolean;
    /** Offset of the first record written since `history.sinceMs`; -1 if there is none. */
    readonly firstRecent?: number | undefined;
  }[];
}

export interface ConsumerGroupQuery {
  readonly isWatched: (id: string) => boolean;
  /**
   * If set, also looks up the first offset written since `sinceMs`, to tell whether a group has consumed recent
   * records. That costs one call per broker, so it is done only if `isNeeded` is true for some group.
   */
  readonly history?: {
    readonly sinceMs: number;
    readonly isNeeded: (group: Pick<ConsumerGroup, 'id' | 'state'>) => boolean;
  };
}

/** A limit is infinite if the topic has none. */
export interface TopicRetention {
  readonly ms?: number | undefined;
  readonly bytes?: number | undefined;
  readonly deletes: boolean;
  readonly compacts: boolean;
  /** Older segments are in remote storage. The limits cover both tiers, but a broker reports only its own bytes. */
  readonly isTiered?: boolean;
}

/** The arrays are by partition index. */
export interface TopicFacts {
  /** Changes when the topic is deleted and created again. */
  readonly id?: string | undefined;
  readonly partitions: number;
  /** The number of brokers that lead its partitions. */
  readonly leaders?: number;
  readonly ends: readonly (number | undefined)[];
  readonly starts?: readonly (number | undefined)[] | undefined;
  /** Of a tiered topic, the first offsets that `sizesBytes` covers. */
  readonly localStarts?: readonly (number | undefined)[] | undefined;
  readonly sizesBytes?: readonly (number | undefined)[] | undefined;
  readonly retention?: TopicRetention | undefined;
}

export interface OpenTransaction {
  /** The last stable offset. A source that has only its distance from the log end gives `heldBack`. */
  readonly offset?: number;
  readonly heldBack?: number;
  readonly producerId?: string;
  readonly transactionalId?: string;
  readonly startedAtMs?: number;
  readonly timeoutMs?: number;
}

/** A name is null for the default quota, and undefined if the quota does not depend on it. */
export interface ClientQuota {
  readonly user?: string | null | undefined;
  readonly clientId?: string | null | undefined;
  readonly bytesPerS: number;
}

export interface WriteQuota extends ClientQuota {
  /** When it was seen to be added or lowered. */
  readonly tightenedAtMs: number | null;
}

/** An ACL or a setting that keeps clients out. */
export interface Restriction {
  readonly operation: 'read' | 'write';
  readonly resource: 'topic' | 'group';
  /** A name, in which `*` is a wildcard. */
  readonly pattern: string;
  /** The entry as a line of a diff. */
  readonly detail: string;
  /** When it was first seen; null if it binds every client, so that its age does not matter. */
  readonly atMs: number | null;
}

export interface BrokerCounters {
  /** Mean delay of fetches by client id; the id is empty for a user's quota. */
  readonly throttledMs: ReadonlyMap<string, number>;
  /** The same for produce requests. */
  readonly writesThrottledMs: ReadonlyMap<string, number>;
  /** Counters that rise when a write is refused, by topic and by error name. */
  readonly rejectedByTopic: ReadonlyMap<string, number>;
  readonly rejectedByError: ReadonlyMap<string, number>;
}

export interface LogFacts {
  readonly topics: ReadonlyMap<string, TopicFacts>;
  /** The next three are by partition. */
  readonly unavailable?: ReadonlyMap<string, 'offline' | 'under-min-isr'>;
  readonly transactions?: ReadonlyMap<string, OpenTransaction>;
  /** By `PARTITION@OFFSET`, the time by which that record had been written. */
  readonly writtenAtMs?: ReadonlyMap<string, number>;
  /** The number of partitions of the topic that stores commits. */
  readonly commitPartitions?: number | undefined;
  readonly quotas?: readonly ClientQuota[];
  readonly writeQuotas?: readonly WriteQuota[] | undefined;
  readonly restrictions?: readonly Restriction[];
  readonly counters?: BrokerCounters | undefined;
}

export const commitsTopic = '__consumer_offsets';
export const isInternalTopic = (name: string): boolean => name.startsWith('__');
export const topicOfPartition = (partition: string): string => partition.slice(0, partition.lastIndexOf('-'));
