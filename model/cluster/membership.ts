export const workloadRoles = ['broker', 'worker', 'coordinator', 'storage', 'gateway'] as const;
export type WorkloadRole = (typeof workloadRoles)[number];

/** The network address that an engine reports for one of its members, such as a broker or a DataNode. */
export interface MemberEndpoint {
  /** The host name or IP address that the member advertises. */
  readonly host: string;
  /** What `host` resolves to. */
  readonly addresses: readonly string[];
  readonly port: number | null;
  /** The engine's own id for the member, such as a Kafka `node.id`. An instance's `member` label may use this id. */
  readonly nativeId?: string;
  /** False while the engine reports the member as down or gone. */
  readonly isUp: boolean;
  /** The engine's term for the member, such as `DataNode`. */
  readonly kind?: string;
  readonly role?: WorkloadRole;
  /** A cluster manager adds and removes the member dynamically. */
  readonly isElastic?: true;
  /** The member is down because it was decommissioned or scaled down. */
  readonly isRetired?: true;
}

/** What a runtime (Docker, Kubernetes) knows about an instance, used to match it to an engine's member. */
export interface InstanceProfile {
  /**
   * The member ids from the instance's `member` label or annotation. `['none']` declares that the instance is not a
   * member of any engine.
   */
  readonly memberIds: readonly string[];
  /** The instance's own IP addresses; empty with host networking. */
  readonly addresses: readonly string[];
  readonly hostNames: readonly string[];
  /** The `HOST[:PORT]` of each address in its variables. Like other settings, they take the right to inspect. */
  readonly calledHosts?: readonly string[];
  /** Addresses and names of the machine that the instance runs on. */
  readonly machine: readonly string[];
  readonly usesHostNetwork: boolean;
  /** Host ports published for the instance. `address` is null if a port is bound on all interfaces. */
  readonly published: readonly {
    readonly address: string | null;
    readonly port: number;
    /** The port that it leads to. Set only by an engine on the agent's own machine. */
    readonly containerPort?: number;
    /** The engine chose it, and chooses another at the next start. */
    readonly isDynamic?: true;
    /** The instance asks for it but does not hold it now, so whatever answers there is another program. */
    readonly isUnbound?: true;
  }[];
  /** The ports on which the instance is declared to listen. */
  readonly ports: readonly number[];
  /**
   * Names of the instance's images, executables and main classes. Other command-line arguments are left out, because
   * they may be secrets.
   */
  readonly programs: readonly string[];
  /** The flags and variables that are set to a small number, such as `--threads`. */
  readonly counts?: Readonly<Record<string, number>>;
  /** The subcommands and the flags without a value, such as `beat` or `-B`, and `FLAG=yes` for a flag with that value. */
  readonly switches?: readonly string[];
  /** The queues that its settings name, apart from those that are named as its output. */
  readonly queues?: readonly string[];
  /** Whether the engine starts the process again after a failure, if that differs between instances. */
  readonly restartsOnFailure?: boolean;
  /** The engine restarts the process after its health check has failed for this long. */
  readonly restartsHungAfterMs?: number;
  /** Time from the start of its process until it was last found ready. */
  readonly startTookMs?: number;
  /** The instance has a writable volume, and no label declares its role. */
  readonly mayKeepData: boolean;
  /** Its owner has given it the role `worker` or `gateway`. */
  readonly isMarkedStateless?: true;
  readonly hasHttpCheck?: true;
  /** What its health check requests of the instance itself, if that is a plain GET. */
  readonly httpCheck?: {
    readonly port: number;
    readonly path: string;
    /** The check names the address, but may never request it. That is no consent to a request. */
    readonly isUncertain?: true;
  };
  /** An argument or variable sets the heap size, which then does not follow the memory limit. */
  readonly hasFixedHeap?: true;
}

/** How to recognise the server processes of an engine. */
export interface ServerSignature {
  /** A regular expression that matches a whole program name, or the last word of a workload's name. */
  readonly names: string;
  /** Default ports that other software rarely uses. */
  readonly ports: readonly number[];
}

/**
 * A weak hint that a container or service runs a data engine's server, such as a Kafka broker. Used when there is no
 * definite match.
 */
export type MemberClue = 'address' | 'workload' | 'program' | 'port' | 'role' | 'volume';
