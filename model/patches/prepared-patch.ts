import type { FieldSource } from '../changes/field-source.ts';
import type { PaceOfChange } from '../cluster/rollout-pace.ts';
import type { StateAfterRevert } from '../plans/state-after.ts';
import type { WiderPatch } from './wider-repairs.ts';

/** One changed field. Values are JSON text, or null where the field is absent. */
export interface PatchedField {
  readonly field: string;
  readonly before: string | null;
  readonly after: string | null;
  /** The position of a list item that is added or removed. */
  readonly index?: number;
  /** Set if the values are only the lines or items that differ, from index `at`. It has digests of the whole values. */
  readonly part?: {
    readonly of: 'lines' | 'items';
    readonly at: number;
    readonly before: string;
    readonly after: string;
  };
}

/** What a patch newly asks for, as far as the policy bounds it. */
export interface PatchDemands {
  /** The kinds of wider patch that it is, which decide how its diff is cut. */
  readonly wider?: readonly WiderPatch[];
  /** The highest request or limit that it raises; 0 if it raises none. */
  readonly cpuCores: number;
  readonly memoryBytes: number;
  readonly storageBytes: number;
  /** The keys of the taints that it newly tolerates. */
  readonly taints: readonly string[];
  /** For the autoscaler of the first of `workloadIds`: the highest bound that it raises, or 0, and the new maximum. */
  readonly autoscaler?: { readonly raisedTo: number; readonly ceiling: number };
}

/** The result of a patch's dry run. It is a parameter of the action, so an approval covers all of it. */
export interface PreparedPatch extends StateAfterRevert {
  readonly object: { readonly kind: string; readonly namespace: string | null; readonly name: string };
  /** Identifies the object and its spec at the dry run. A change of status alone leaves it the same. */
  readonly revision: string;
  readonly diff: readonly PatchedField[];
  /** The workloads that the object is, configures, scales or sends traffic to. */
  readonly workloadIds: readonly string[];
  /** Those whose instances are replaced, so that the patch takes effect. */
  readonly rolledIds: readonly string[];
  /** Those among them that stop an instance only once its replacement is ready. */
  readonly surgeIds?: readonly string[];
  /** Set if the object is a workload that this rolls out. */
  readonly pace?: PaceOfChange;
  /** The GitOps tool and application that own the object. The patch is then a pull request. */
  readonly owner: string | null;
  /** Who would revert a direct patch. */
  readonly source?: FieldSource;
  /** The workloads with data whose settings it changes. */
  readonly dataHolderIds?: readonly string[];
  readonly demands: PatchDemands;
}
