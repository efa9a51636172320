import type { RestartRisk } from './actions/restart-risk.ts';
import type { ActionName } from './actions.ts';
import type { NodeGroup } from './capacity/node-group.ts';
import type { Serverless } from './capacity/serverless.ts';
import type { Drift, FieldSource, PullRequest } from './changes/field-source.ts';
import type { RecordedChange } from './changes/recorded-change.ts';
import type { ResourceScope } from './changes/revertible-change.ts';
import type { RollbackChange } from './changes/rollback-change.ts';
import type { DeclaredContainer, InstanceContainer } from './cluster/containers.ts';
import type { TeamDomain } from './cluster/domain.ts';
import type { EntityAlias } from './cluster/entity-alias.ts';
import type { EntityIdentity } from './cluster/entity-identity.ts';
import type { RebootObstacle } from './cluster/host-services.ts';
import type {
  FutileRollbackReason,
  PartitionCounts,
  PendingStatus,
  ProcessExit,
  vetoCodes,
} from './cluster/inventory-terms.ts';
import type { Job } from './cluster/job.ts';
import type { EngineLayout } from './cluster/layout.ts';
import type { ManagedTopic } from './cluster/managed-topic.ts';
import type { WorkloadRole } from './cluster/membership.ts';
import type { TopologyEdge } from './cluster/topology-edge.ts';
import { memoizeWeak } from './collections/memoize.ts';
import type { Condition } from './conditions/condition.ts';
import type { EngineCondition } from './conditions/engine-condition.ts';
import type { ClusterId, EntityRef } from './entity.ts';
import type { RehearsedChange, RehearsedRollback } from './patches/graph-rehearsal.ts';
import type { HostPackages } from './patching/patch.ts';
import type { Stage } from './pipeline/stage.ts';
import type { InstanceStateFacts, NodeStateFacts, WorkloadStateFacts } from './plans/state-after.ts';
import type { EarlyWarning } from './prediction/warning.ts';
import type { Containment, ContainmentHost } from './security/containment.ts';

export type { EntityIdentity, IdentifyingAttribute } from './cluster/entity-identity.ts';
export {
  type FutileRollbackReason,
  type PartitionCounts,
  type PendingReason,
  type PendingStatus,
  type ProcessExit,
  pendingReasons,
  vetoCodes,
} from './cluster/inventory-terms.ts';
export { type WorkloadRole, workloadRoles } from './cluster/membership.ts';

export interface Site {
  readonly id: string;
  readonly kind: 'core' | 'edge';
}

export interface Zone {
  readonly id: string;
  readonly siteId: string;
}

export interface ClusterNode extends NodeStateFacts {
  readonly id: string;
  readonly zoneId: string;
  readonly state: 'ready' | 'not-ready' | 'parked' | 'unknown';
  /** The node's state is `unknown` only because the agent cannot connect to it. Such a node does not count as down. */
  readonly isUnreachable?: true;
  /** The node is not ready only because it is being added or removed. Its engine limits how long that may take. */
  readonly transition?: 'joining' | 'leaving';
  readonly cordoned: boolean;
  readonly cpuCores: number;
  readonly memoryBytes: number;
  /** Size of the main disk, which `disk.usage` samples without a `volume` attribute describe. Null if unknown. */
  readonly diskBytes: number | null;
  /** Additional disks and volumes. Their samples carry the attribute `volume`. */
  readonly volumes?: readonly Volume[];
  /** The resources under such pressure that the engine evicts instances; absent if there are none. */
  readonly shortOf?: readonly ('memory' | 'disk' | 'processes')[];
  /** When the engine on this node started, if reported. Instances that exited just before then went down with it. */
  readonly upSinceMs?: number;
  /** The kernel's boot id. A reboot is complete when this id has changed and the node is ready. */
  readonly bootId?: string;
  readonly rebootObstacles?: readonly RebootObstacle[];
  /** The cloud's id of its machine, as in a Kubernetes Node's `spec.providerID`. */
  readonly providerId?: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Volume {
  /** The mount point, or the engine's name for the volume. */
  readonly id: string;
  readonly bytes: number;
  /** The requested size, if the engine supports expanding the volume. */
  readonly orderedBytes?: number;
  readonly source?: FieldSource;
}

/** A set of instances that do the same work and are interchangeable, as far as their role allows. */
export interface Workload extends WorkloadStateFacts, RehearsedRollback {
  readonly id: string;
  /** One for each version that it can be rolled back to. Absent if a version is no more than a name. */
  readonly rollbacks?: readonly RollbackChange[];
  readonly role: WorkloadRole;
  /**
   * True if only a data engine such as Kafka reports this workload. No configured platform, such as Docker or
   * Kubernetes, runs its instances.
   */
  readonly engineOwned?: true;
  /** True if the workload serves nothing: it has no owner and no traffic is routed to it. Absent if unknown. */
  readonly carriesNoService?: true;
  /** It runs a program whose profile has `holdsData`, with or without a volume. */
  readonly isDataStore?: true;
  /** The configuration or a label gives it a role without data. */
  readonly isDeclaredStateless?: true;
  /** `init` guessed that role, and the owner has not confirmed it. */
  readonly isRoleGuessed?: true;
  /** The volumes that another workload can write to as well. */
  readonly sharedVolumes?: readonly string[];
  /** Nothing shows that it is a service, so running it again may repeat its work. */
  readonly mayBeJob?: true;
  /** Its profile says that a restart may lose data, even with a volume. */
  readonly keepsDataInMemory?: true;
  /** Its profile, name, command, queues or rollout strategy show that it must not run twice. */
  readonly isSingleton?: true;
  /** The replica count that the owner declared; never the number of running instances. */
  readonly desired: number;
  /** The desired version or image, and the previous one if known. */
  readonly version: string | null;
  readonly previousVersion: string | null;
  /** Why a rollback to `previousVersion` cannot help; absent if it might. */
  readonly sameDefect?: FutileRollbackReason;
  /** An opaque value that changes whenever the workload's spec changes, if the engine has one. */
  readonly generation?: string;
  /** Absent while every instance runs the desired version. `stuck`: the engine considers the rollout failed. */
  readonly rollout?: 'rolling' | 'paused' | 'stuck';
  /** The rollout has ended every old instance, and no new one became ready in time. */
  readonly rolloutOutage?: true;
  /** Why the engine cannot create the missing instances. */
  readonly pending?: PendingStatus;
  /** The engine starts instances in order, and creates no more until those that exist are ready. */
  readonly awaitsReadiness?: true;
  /** Set if an autoscaler controls `desired`. */
  readonly autoscaler?: {
    readonly floor: number;
    readonly ceiling: number;
    /** The CPU use that it aims for, as a share of the request; absent unless it follows only that. */
    readonly cpuTarget?: number;
    /** Since when the autoscaler has needed more than its maximum; null if it does not. */
    readonly limitedSinceMs: number | null;
    /** A scale-out has raised the floor, and any scale-in restores the owner's. */
    readonly isRaised?: true;
  };
  /** The share of its incoming load that it rejects; absent if unknown. */
  readonly shedRatio?: number;
  readonly serverless?: Serverless;
  /** The containers of its pod template, the main one first. */
  readonly containers?: readonly DeclaredContainer[];
  /** Its project or release, where its namespace does not say which application it belongs to. */
  readonly application?: string;
  readonly domainId?: string;
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * `pending`: desired but not started yet. `crash-looping`: the engine keeps restarting it, even if it runs at the moment.
 * `terminating`: asked to stop but still present. `evicted`: evicted from its node.
 */
export const instanceStates = [
  'pending',
  'starting',
  'running',
  'crash-looping',
  'terminating',
  'stopped',
  'paused',
  'evicted',
  'unknown',
] as const;
export type InstanceState = (typeof instanceStates)[number];

export interface Instance extends InstanceStateFacts {
  /**
   * A stable id for one replica of the workload, such as `worker-3`. It stays the same when the pod or container is
   * replaced.
   */
  readonly id: string;
  /** The engine's name for the pod, container or process that currently runs this replica. */
  readonly name: string;
  readonly workloadId: string;
  /** Null while the instance is not scheduled on a node. */
  readonly nodeId: string | null;
  readonly state: InstanceState;
  /** Why the instance is pending; absent in every other state. */
  readonly pending?: PendingStatus;
  /**
   * Why the instance is stopped, if the engine knows: an operator stopped it, or it failed and the engine will not
   * retry.
   */
  readonly stoppedBy?: 'operator' | 'failure';
  /** When the grace period of a terminating instance ends, if the engine reports it. */
  readonly graceEndsAtMs?: number;
  /** The shutdown timeout that the owner configured, if the engine does not apply it by itself. */
  readonly stopTimeoutMs?: number;
  /**
   * The time that the instance's Kubernetes operator may take to start a requested restart or move. Set only if the
   * agent cannot do those directly.
   */
  readonly restartDelayMs?: number;
  /** No controller would recreate the instance elsewhere, so a drain leaves it on its node. */
  readonly pinned?: true;
  /** The instance is a per-node daemon, such as a DaemonSet pod. Removing its node loses no work. */
  readonly perNode?: true;
  /**
   * True if only a data engine such as Kafka reports this instance, and no platform such as Docker or Kubernetes does.
   * The state `stopped` then means that the engine gets no heartbeat from it.
   */
  readonly engineOwned?: true;
  /** Volumes that move with the instance. Their samples carry the attribute `volume`. */
  readonly volumes?: readonly Volume[];
  /** The result of the engine's health check; null if there is none. */
  readonly ready: boolean | null;
  /** The instance is not meant to be ready: it is a standby, or a daemon on a node that joins or leaves. */
  readonly unreadyByDesign?: true;
  /**
   * An opaque value that changes when the instance is recreated or its spec changes. Such a change invalidates plans
   * for the instance.
   */
  readonly generation: string;
  readonly startedAtMs: number | null;
  /** How often the engine has restarted the instance automatically. An external start may reset the count. */
  readonly restarts: number;
  /** The last few process exits, newest last. */
  readonly exits: readonly ProcessExit[];
  readonly networkAttached: boolean;
  readonly cpuLimitCores: number | null;
  readonly memoryLimitBytes: number | null;
  /** Set if it runs several containers. The limits above are then their sums, and each is killed at its own. */
  readonly containers?: readonly InstanceContainer[];
  readonly version: string | null;
  readonly labels: Readonly<Record<string, string>>;
}

export interface ReplicaMember {
  readonly instanceId: string;
  readonly online: boolean;
  readonly inSync: boolean;
  /** The member has been drained, so its engine gives it no work. */
  readonly drained?: true;
}

/** A Raft or ISR group. `quorum` is the least number of online in-sync members that keeps it writable. */
export interface ReplicaGroup {
  readonly id: string;
  readonly members: readonly ReplicaMember[];
  readonly leaderId: string | null;
  /** The group has no leader by design, or one per partition, so a null `leaderId` is not a fault. */
  readonly leaderless?: boolean;
  readonly partitions?: PartitionCounts;
  /**
   * The engine is restoring replicas that are not at risk. This is not a fault, but the group is not fully replicated
   * yet.
   */
  readonly isRecovering?: true;
  /**
   * Why the group's reported state cannot be trusted, such as "the controllers have no quorum" or "the NameNode is in
   * safe mode".
   */
  readonly hiddenBy?: string;
  readonly quorum: number;
  readonly minInSync: number;
}

export interface Queue {
  readonly id: string;
  /** A `task-queue` is known only by its metrics, and any consumer may take any task. */
  readonly kind: 'stream' | 'topic' | 'consumer-group' | 'task-queue';
  readonly consumerPaused: boolean;
  /** A poison message, which the engine reports as redelivered repeatedly; absent if there is none. */
  readonly stuckMessageId?: string;
  /** The retention limits that the agent has raised for this queue's consumers, and that are still in force. */
  readonly extendedRetention?: readonly { readonly topic: string; readonly setting: string; readonly limit?: number }[];
  /** Number of partitions, each read by one consumer as in Kafka. Absent if all consumers share the queue. */
  readonly partitions?: number;
}

/** True if a veto protects running work. Such a veto lasts until the work ends, so the agent does not wait for it. */
export const isWorkProtectionVeto = (code: keyof typeof vetoCodes): boolean =>
  code === 'NOT_REPEATABLE' || code === 'DO_NOT_DISRUPT';

/** An integration's veto against taking an instance out of service. It never blocks starting a stopped instance. */
export interface Veto {
  readonly instanceId: string;
  readonly code: keyof typeof vetoCodes;
  /** The entity that would be harmed. */
  readonly of: EntityRef;
  readonly values: Readonly<Record<string, number>>;
  /** The affected parts by the engine's names, such as topics. */
  readonly detail?: string;
  /** The integration setting that waives this veto. Set only for vetoes that do not end by themselves. */
  readonly waivedBy?: string;
  /** The veto does not apply to rollouts, which are judged by their pace. */
  readonly exceptRollouts?: true;
  /**
   * The veto does not apply when the engine itself drains or decommissions the instance, because its data is then
   * handed over first.
   */
  readonly exceptHandovers?: true;
  /** The vetoed actions. If absent, all actions that take the instance out of service. */
  readonly onlyAgainst?: readonly ActionName[];
}

/**
 * The inventory from one source. An absent key means that the source does not cover it; an empty list means that there
 * are none.
 */
export interface InventoryPart {
  readonly sites?: readonly Site[];
  readonly zones?: readonly Zone[];
  readonly nodes?: readonly ClusterNode[];
  readonly workloads?: readonly Workload[];
  readonly instances?: readonly Instance[];
  readonly replicaGroups?: readonly ReplicaGroup[];
  readonly queues?: readonly Queue[];
  readonly jobs?: readonly Job[];
  /** Their counters change at every poll, so they stay out of the merged inventory. */
  readonly stages?: readonly Stage[];
  readonly edges?: readonly TopologyEdge[];
  /** Used to join entities that different sources report under different ids. */
  readonly identities?: readonly EntityIdentity[];
  /** All current vetoes. They are part of the inventory, so every fresh read before an action includes them. */
  readonly objections?: readonly Veto[];
  /** Conditions that engines report as measured values. Do not rename this field: journals and the API use the name. */
  readonly complaints?: readonly EngineCondition[];
  readonly conditions?: readonly Condition[];
  readonly aliases?: readonly EntityAlias[];
  readonly restartRisks?: readonly RestartRisk[];
  readonly managedTopics?: readonly ManagedTopic[];
  readonly layouts?: readonly EngineLayout[];
  readonly domains?: readonly TeamDomain[];
  readonly warnings?: readonly EarlyWarning[];
  readonly pullRequests?: readonly PullRequest[];
  readonly drifts?: readonly Drift[];
  readonly revertibleChanges?: readonly RehearsedChange[];
  /** The engine's change history, newest first. */
  readonly recordedChanges?: readonly RecordedChange[];
  readonly patchTargets?: readonly ResourceScope[];
  readonly hostPackages?: readonly HostPackages[];
  readonly nodeGroups?: readonly NodeGroup[];
  readonly containments?: readonly Containment[];
  readonly containmentHosts?: readonly ContainmentHost[];
}

/** The inventory lists to which every source may contribute. They are merged by concatenation. */
export const concatenatedInventoryListKeys = [
  'complaints',
  'conditions',
  'aliases',
  'restartRisks',
  'managedTopics',
  'layouts',
  'domains',
  'warnings',
  'pullRequests',
  'drifts',
  'revertibleChanges',
  'recordedChanges',
  'patchTargets',
  'hostPackages',
  'nodeGroups',
  'containments',
  'containmentHosts',
] as const;
type UnownedListKey = (typeof concatenatedInventoryListKeys)[number];

/** The cluster's entities and the edges between them. */
export type InventoryEntities = Required<Omit<InventoryPart, 'identities' | 'objections' | 'stages' | UnownedListKey>>;

/** A field on which two sources disagree. The inventory has the value of the entity's authoritative source. */
export interface SourceContradiction {
  readonly entity: EntityRef;
  readonly field: string;
  /** The value reported by each source, the authoritative source first. */
  readonly said: Readonly<Record<string, string>>;
  readonly sinceMs: number;
}

/**
 * The agent's view of the managed cluster. `version` increases when membership, specs, roles or leaders change, but not
 * for new samples. An approved plan therefore stays valid until the cluster itself changes.
 */
export interface Inventory extends InventoryEntities, Pick<InventoryPart, UnownedListKey> {
  readonly clusterId: ClusterId;
  readonly version: number;
  /** When each source last reported its full inventory, Unix ms. Updated in place while nothing else changes. */
  readonly observedAtMs: Readonly<Record<string, number>>;
  /** Absent while all sources agree. */
  readonly contradictions?: readonly SourceContradiction[];
  /** Each veto with the integration that issued it; absent if there are none. */
  readonly objections?: readonly (Veto & { readonly by: string })[];
}

/** Whether an instance is running, is attached to its network, and passes its health check if it has one. */
export function isInstanceReady({ state, ready, networkAttached }: Instance): boolean {
  return state === 'running' && ready !== false && networkAttached;
}

/**
 * Keeps the instances or workloads that a platform such as Docker or Kubernetes runs. Drops those that only a data
 * engine such as Kafka reports.
 */
export const onlyRuntimeManaged = <Item extends { readonly engineOwned?: true }>(
  items: readonly Item[],
): readonly Item[] => runtimeManagedAmong(items) as readonly Item[];

const runtimeManagedAmong = memoizeWeak((items: readonly { readonly engineOwned?: true }[]) =>
  items.some(({ engineOwned }) => engineOwned) ? items.filter(({ engineOwned }) => !engineOwned) : items,
);
