import type { Headroom, Resources } from '../cluster/resources.ts';
import type { ActionId } from '../entity.ts';

/*
 * The interface for cloud node providers (docs/adr/0036). A provider is an integration that owns the entity kind
 * `node-group`, lists `nodeGroups` in its inventory and implements the `node-group.*` actions.
 * A provider reports no nodes, zones or conditions. The core matches group members to other integrations' nodes, and
 * derives conditions such as an exceeded quota from the fields below.
 */

/** Why a provider cannot deliver a node. */
export const nodeLaunchFailureCauses = ['quota-exceeded', 'no-capacity', 'creation-failed'] as const;
export type LaunchCause = (typeof nodeLaunchFailureCauses)[number];

export interface LaunchFailure {
  readonly cause: LaunchCause;
  /** The provider's error text, in one line. */
  readonly detail: string;
}

/**
 * The states of a node group's machine. A `running` machine may not have joined the cluster yet. Terminated machines
 * are not listed.
 */
export const nodeGroupMemberStates = ['starting', 'running', 'parked', 'failed', 'terminating'] as const;

export interface NodeGroupMember {
  /** The provider's id, which actions pass as `member`. Never prefixed or renamed. */
  readonly id: string;
  /** Host names and IP addresses by which another integration may know the node. */
  readonly names: readonly string[];
  /**
   * The machine's id as in a Kubernetes Node's `spec.providerID`. Not needed if that value ends in `/` followed by
   * `id`.
   */
  readonly providerId?: string;
  /** The machine's availability zone, as the provider names it; null until the machine is placed. */
  readonly zone: string | null;
  readonly state: (typeof nodeGroupMemberStates)[number];
  /** Null if the provider does not report it. */
  readonly createdAtMs: number | null;
  /** The size of the whole machine, if the provider reports it. */
  readonly size?: Resources;
  /** The agent's action that created the machine, if the provider supports tags. */
  readonly createdBy?: ActionId;
  /** The machine has scale-in protection or a lock, so the agent never removes or parks it. */
  readonly isProtected?: true;
  /** When the cloud will reclaim the machine, according to a spot interruption notice. */
  readonly interruptionAtMs?: number;
  /**
   * Set while the state is `failed`. Report `failed` only for a machine that is not running, because it may be removed
   * without a drain.
   */
  readonly failure?: LaunchFailure;
  /** The node that runs on the machine. This and the following fields are set by the core, never by a provider. */
  readonly nodeId?: string;
  /** The machine has been seen as a ready node. */
  readonly hasJoined?: true;
  /** Time from creation until the node was ready, if the agent saw it join. */
  readonly joinMs?: number;
  /** When the machine was unparked; set until its node is ready again. */
  readonly unparkedAtMs?: number;
  /**
   * The data engine servers, such as Kafka brokers, that run on this machine outside any configured platform such as
   * Kubernetes.
   */
  readonly engineMembers?: readonly string[];
}

/** A machine that was deleted without having been a ready node, as it was last seen. Its creation time is known. */
export interface VanishedMachine {
  readonly member: NodeGroupMember;
  readonly atMs: number;
}

/** Who decides how many nodes a group has, and so which action the agent uses. */
export type NodeGroupControl =
  /** The agent sets the node count itself, with `node-group.grow` and `node-group.remove-node`. */
  | { readonly by: 'agent' }
  /**
   * An autoscaler sets the node count, and the agent raises its minimum with `node-group.set-floor`. `ownerFloor` is
   * the minimum before the agent raised it. The provider must store that value durably, ideally on the group itself.
   */
  | { readonly by: 'floor'; readonly ownerFloor: number }
  /**
   * An autoscaler without a minimum setting controls the node count. The agent makes it keep `reserved` spare nodes by
   * running low-priority placeholder workloads (`node-group.reserve`).
   */
  | { readonly by: 'headroom'; readonly reserved: number };

/** Interchangeable machines that a provider creates from one template. */
export interface NodeGroup {
  readonly id: string;
  readonly control: NodeGroupControl;
  /**
   * The desired number of machines. It includes starting, parked and failed machines, but not terminating ones. A
   * provider with no such setting reports the current count.
   */
  readonly desired: number;
  /** Under `headroom` control: how many of the reserved nodes are ready, as shown by a running placeholder. */
  readonly reservedReady?: number;
  /** What is reserved. A provider that can reserve cores and bytes always reports it, as zero if there is nothing. */
  readonly headroom?: Headroom;
  /** The part of `headroom` whose placeholders are running. */
  readonly headroomReady?: Resources;
  /** Under `floor` control: nothing is known to scale the group in, so the nodes of a raised minimum would stay. */
  readonly lacksScaleIn?: true;
  /** The provider's own bounds; `max` is null if there is none. */
  readonly min: number;
  readonly max: number | null;
  /** The size of one node; null if unknown. */
  readonly nodeSize: { readonly cpuCores: number; readonly memoryBytes: number } | null;
  /** The zones in which new machines may be placed, as the provider names them. */
  readonly zones: readonly string[];
  /** How many more nodes fit into the quota; null if it is unknown or unlimited. */
  readonly quotaLeft: number | null;
  /**
   * The price of one node in the policy's currency; null if the provider has no prices. A price in the policy takes
   * precedence.
   */
  readonly pricePerHour: number | null;
  /**
   * Time from creating a machine until it runs, in ms, as measured by the provider. Null if the provider has not
   * measured it.
   */
  readonly startMs: number | null;
  /** Present if the cloud rebalances zones by replacing members; `active` while it is doing so. */
  readonly zoneRebalancing?: 'idle' | 'active';
  /** Whether the provider supports `node-group.park-node` and `node-group.unpark-node`. */
  readonly canPark: boolean;
  /** Set if the latest launch failed without creating a machine. Cleared when a launch succeeds. */
  readonly failure?: LaunchFailure & { readonly atMs: number };
  readonly members: readonly NodeGroupMember[];
  /** Those since the last machine that joined, oldest first. Set by the core, never by a provider. */
  readonly vanished?: readonly VanishedMachine[];
}

/**
 * A value that is stored with a plan to detect that the node group has changed since. It is the desired node count if
 * the agent sizes the group, otherwise `control.by`.
 */
export const nodeGroupGeneration = ({ control, desired }: NodeGroup): string =>
  control.by === 'agent' ? `${desired}` : control.by;
