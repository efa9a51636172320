import type { RevertSubject } from '../changes/revertible-change.ts';
import type { Headroom } from '../cluster/resources.ts';
import type { PreparedPatch } from '../patches/prepared-patch.ts';
import type { PackageChange } from '../patching/patch.ts';

/** What an action can do to an entity. The guard's limits read these and never an action's name (docs/adr/0068). */
export type EffectKind =
  /** Ends its process or run, and starts it again. */
  | 'interrupts'
  /** Leaves it stopped or powered off. */
  | 'stops'
  | 'starts'
  /** Moves an instance off its node. On a node: moves its instances away. */
  | 'evicts'
  /** It no longer exists afterwards. */
  | 'removes'
  /** It keeps running, but gets less work or traffic. On a node: a cordon. */
  | 'restricts'
  /** Ends a restriction. */
  | 'releases'
  | 'reconnects'
  /** Its engine first passes its work or data to other members. */
  | 'hands-over'
  | 'changes-spec'
  /** Sets how many replicas, tasks or nodes it has, or a bound on that number. */
  | 'scales'
  /** Gives it an earlier version or configuration. */
  | 'reverts'
  /** Deletes stored data or progress. */
  | 'destroys-state'
  /** Ends processes or deletes files that an investigation would need. */
  | 'destroys-evidence'
  /** May raise the bill. */
  | 'costs'
  | 'reads'
  /** Stores files for a later action, and changes nothing that runs. */
  | 'prepares'
  | 'pages'
  /** Is not changed itself, but uses, runs or belongs to something that is. */
  | 'touches';

/** What an action does to its target and to the entities that its `takes` lists. Any others are only touched. */
export interface DeclaredEffects {
  readonly target: readonly [EffectKind, ...EffectKind[]];
  readonly node?: readonly EffectKind[];
  readonly instance?: readonly EffectKind[];
  /** Applies to the workloads whose instances are replaced. */
  readonly workload?: readonly EffectKind[];
}

/** The values that an action sets on its target, as far as a limit bounds them. */
export interface Settings {
  readonly replicas?: number;
  readonly autoscaler?: { readonly floor: number; readonly ceiling: number };
  readonly parallelism?: number;
  readonly warmReplicas?: number;
  readonly version?: string;
  readonly revert?: RevertSubject & { readonly restore: 'before' | 'after'; readonly rollouts: number };
  readonly fields?: { readonly patch: PreparedPatch; readonly restore: 'before' | 'after' };
  readonly packages?: readonly PackageChange[];
  /** Services of a host that are not instances. */
  readonly services?: readonly string[];
  readonly leader?: { readonly from: string; readonly to: string | null };
  readonly nodes?: number;
  readonly nodeFloor?: number;
  readonly reservedNodes?: number;
  readonly headroom?: Headroom;
  /** One machine of a node group, by the provider's id. It may have no node. */
  readonly machine?: { readonly id: string; readonly state: 'terminated' | 'parked' | 'running' };
  readonly block?: { readonly addresses: readonly string[]; readonly forMs: number };
  readonly lockedAccount?: string;
}

/* Whatever ends a process also ends its memory and connections, which are evidence. */

export const restarted = ['interrupts', 'destroys-evidence'] as const;
export const stopped = ['stops', 'destroys-evidence'] as const;
export const removed = ['removes', 'destroys-evidence'] as const;
