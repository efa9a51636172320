export const workloadRoles = ['broker', 'worker', 'coordinator', 'storage', 'gateway'] as const;
export type WorkloadRole = (typeof workloadRoles)[number];

/** Where an engine says that one of its members (a broker, a DataNode) can be reached. */
export interface MemberEndpoint {
  /** As advertised: a name or an IP address. */
  readonly host: string;
  /** What `host` resolves to. */
  readonly addresses: readonly string[];
  readonly port: number | null;
  /** The engine's own id for it, such as a Kafka `node.id`: a label may give that instead of the member id. */
  readonly nativeId?: string;
  /** False while the engine reports it as down or gone. */
  readonly isUp: boolean;
  /** The engine's term for it, such as `DataNode`. */
  readonly kind?: string;
  readonly role?: WorkloadRole;
  /** Its manager adds and removes it at will. */
  readonly isElastic?: true;
  /** It is down because it was decommissioned or scaled down. */
  readonly isRetired?: true;
}

/** What a runtime (Docker, Kubernetes) knows of an instance that helps to find the member in it. */
export interface InstanceProfile {
  /** From the label or annotation `member`; `['none']` declares that it is no engine's member. */
  readonly memberIds: readonly string[];
  /** Its own IP addresses; none with host networking. */
  readonly addresses: readonly string[];
  readonly hostNames: readonly string[];
  /** Addresses and names of the machine that it runs on. */
  readonly machine: readonly string[];
  readonly usesHostNetwork: boolean;
  /** Ports of that machine that lead to it; `address` is null where every interface does. */
  readonly published: readonly { readonly address: string | null; readonly port: number }[];
  /** Ports on which it is declared to listen. */
  readonly ports: readonly number[];
  /** Names of its images, executables and main classes; never other arguments, which may be secrets. */
  readonly programs: readonly string[];
  /** It has a writable volume, and no label says what its role is. */
  readonly mayKeepData: boolean;
}

/** How to recognise the server processes of an engine. */
export interface ServerSignature {
  /** Regular expression for a whole name: of a program, or the last word of a workload's. */
  readonly names: string;
  /** Default ports that other software rarely uses. */
  readonly ports: readonly number[];
}

/** Why an instance could be a member that matches none. */
export type MemberClue = 'address' | 'workload' | 'program' | 'port' | 'role' | 'volume';
