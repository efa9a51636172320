import type { NodeGroup } from '../capacity/node-group.ts';
import type { RevertibleChange, UndoableChange } from '../changes/revertible-change.ts';
import type { DeclaredContainer, InstanceContainer } from '../cluster/containers.ts';
import type { EngineCondition } from '../conditions/engine-condition.ts';
import type { EntityRef } from '../entity.ts';

/*
 * The parts of the inventory that action definitions read. These types are copies, because importing the originals
 * would create a cycle. The compiler checks that they match.
 */

export interface MemberView {
  readonly id: string;
  readonly version: string | null;
  readonly state: string;
  readonly pinned?: boolean;
  readonly cpuLimitCores: number | null;
  readonly memoryLimitBytes: number | null;
  readonly containers?: readonly InstanceContainer[];
}

export interface WorkloadView {
  readonly desired: number;
  readonly containers?: readonly DeclaredContainer[];
  readonly rollout?: string;
  readonly version: string | null;
  readonly previousVersion: string | null;
  readonly shedRatio?: number;
  readonly autoscaler?: { readonly floor: number; readonly ceiling: number; readonly isRaised?: true };
  readonly pace?: { readonly resizesInPlace?: true };
  readonly serverless?: { readonly warm: number };
}

interface ReplicaGroupView {
  readonly leaderId: string | null;
  readonly members: readonly { readonly instanceId: string; readonly drained?: true }[];
}

interface JobView {
  readonly workloadId: string;
  readonly parallelism?: number;
  readonly queue?: string;
  readonly spareQueue?: string;
}

interface QueueView {
  readonly consumerPaused: boolean;
  readonly stuckMessageId?: string;
  readonly extendedRetention?: readonly { readonly topic: string }[];
}

interface ConditionView {
  readonly type: string;
  readonly entity: EntityRef;
  readonly object: { readonly name: string };
  readonly field?: { readonly path: string; readonly value: string };
  readonly dueAtMs?: number;
}

export interface InventoryView {
  readonly containments?: readonly { readonly kind: string; readonly entity: EntityRef; readonly name: string }[];
  readonly conditions?: readonly ConditionView[];
  readonly edges: readonly { readonly kind: string; readonly from: EntityRef; readonly to: EntityRef }[];
  readonly complaints?: readonly EngineCondition[];
  readonly revertibleChanges?: readonly RevertibleChange[];
  readonly recordedChanges?: readonly UndoableChange[];
  readonly nodeGroups?: readonly NodeGroup[];
}

export interface ClusterView {
  readonly inventory: InventoryView;
  readonly nodes: ReadonlyMap<string, { readonly cordoned: boolean; readonly cordonedByOperator?: true }>;
  readonly instances: ReadonlyMap<string, MemberView>;
  readonly workloads: ReadonlyMap<string, WorkloadView>;
  readonly jobs: ReadonlyMap<string, JobView>;
  readonly groups: ReadonlyMap<string, ReplicaGroupView>;
  readonly queues: ReadonlyMap<string, QueueView>;
  readonly instancesOfWorkload: ReadonlyMap<string, readonly MemberView[]>;
  readonly instancesOfNode: ReadonlyMap<string, readonly MemberView[]>;
}
