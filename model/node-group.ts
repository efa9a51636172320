import type { ActionId } from './entity.ts';

/*
 * The provider port for node capacity (docs/adr/0066). A provider is an integration that owns the entity kind `node-group`,
 * lists `nodeGroups` in its inventory and implements the `node-group.*` actions. It lists no `nodes`, `zones` or conditions
 * of its own for them: the core matches members to the nodes of other integrations, and raises the conditions (quota,
 * no capacity, failed creation, never joined, spot interruption) from the fields below.
 */

/** Why a provider cannot deliver a node. */
export const launchCauses = ['quota-exceeded', 'no-capacity', 'creation-failed'] as const;
export type LaunchCause = (typeof launchCauses)[number];

export interface LaunchFailure {
  readonly cause: LaunchCause;
  /** The provider's error text, in one line. */
  readonly detail: string;
}

/** `running` is the machine's state: it may not have joined the cluster yet. A terminated member is not listed. */
export const memberStates = ['starting', 'running', 'parked', 'failed', 'terminating'] as const;

/** One machine of a node group. */
export interface GroupMember {
  /** The provider's id, which actions pass as `member`. Never prefixed or renamed. */
  readonly id: string;
  /** Host names and IP addresses by which another integration may know the node. */
  readonly names: readonly string[];
  /** As in a Kubernetes Node's `spec.providerID`. One that ends in `/` and `id` matches without this. */
  readonly providerId?: string;
  /** The provider's name of its availability zone; null until it is placed. */
  readonly zone: string | null;
  readonly state: (typeof memberStates)[number];
  /** null where the provider does not say. */
  readonly createdAtMs: number | null;
  /** The agent's action that created it, where the provider can tag a machine. */
  readonly createdBy?: ActionId;
  /** Scale-in protection or a lock: it is never removed or parked. */
  readonly isProtected?: true;
  /** When the cloud will take it back, by a spot interruption notice. */
  readonly interruptionAtMs?: number;
  /** While it is `failed`. Report `failed` only for a machine that does not run: it may be removed without a drain. */
  readonly failure?: LaunchFailure;
  /** This and the following are set by the core, never by a provider. The node that runs on it. */
  readonly nodeId?: string;
  /** It has been seen as a ready node. */
  readonly hasJoined?: true;
  /** From its creation until then, where the agent saw it join. */
  readonly joinMs?: number;
  /** While its node is not ready again after it was unparked. */
  readonly unparkedAtMs?: number;
  /** Members of data engines at its addresses that no runtime runs. */
  readonly engineMembers?: readonly string[];
}

/** Who decides how many nodes a group has, and so which action the agent uses. */
export type GroupControl =
  /** `node-group.grow` and `node-group.remove-node`. */
  | { readonly by: 'agent' }
  /**
   * An autoscaler whose minimum (`min`) the agent moves with `node-group.set-floor`. `ownerFloor` is the minimum before the
   * agent first raised it, and equals `min` while it is not raised. The provider stores it durably, best on the object.
   */
  | { readonly by: 'floor'; readonly ownerFloor: number }
  /** An autoscaler without a minimum. `node-group.reserve` holds room for `reserved` nodes with preemptible placeholders. */
  | { readonly by: 'headroom'; readonly reserved: number };

/** Interchangeable machines that a provider creates from one template. */
export interface NodeGroup {
  readonly id: string;
  readonly control: GroupControl;
  /**
   * The count that `node-group.grow` sets and `node-group.remove-node` lowers by one. It includes starting, parked and
   * failed members, and no terminating ones. Where the provider has no such number, it is the count of those members.
   */
  readonly desired: number;
  /** The provider's own bounds; `max` is null where it has none. */
  readonly min: number;
  readonly max: number | null;
  /** Of one node; null where it is unknown. */
  readonly nodeSize: { readonly cpuCores: number; readonly memoryBytes: number } | null;
  /** Where new members may be placed, by the provider's names. */
  readonly zones: readonly string[];
  /** How many more nodes fit into the quota; null where it is unknown or unlimited. */
  readonly quotaLeft: number | null;
  /** Of one node, in the policy's currency; null where the provider has no prices. The policy's price wins. */
  readonly pricePerHour: number | null;
  /** From creation until a machine runs, as the provider measured it; null if it has not. The core also times joins. */
  readonly startMs: number | null;
  /** Present where the cloud evens out zones by itself, by replacing members: `active` while it does. */
  readonly zoneRebalancing?: 'idle' | 'active';
  /** `node-group.park-node` and `node-group.unpark-node` work. */
  readonly canPark: boolean;
  /** The latest launch failed and left no member behind, as in a failed scaling activity. Absent once one has succeeded. */
  readonly failure?: LaunchFailure & { readonly atMs: number };
  readonly members: readonly GroupMember[];
}

/** What a plan is bound to: who controls the group or, where that is the agent, its count. */
export const groupGeneration = ({ control, desired }: NodeGroup): string =>
  control.by === 'agent' ? `${desired}` : control.by;
