import type { ActionId } from '../entity.ts';

/** Who declares the fields that an action writes, and what their next deploy does to the change (docs/adr/0030). */
export interface FieldSource {
  /** By the engine's names, such as `Helm release shop/web`. */
  readonly owner: string;
  /** What to change at the source. */
  readonly field: string;
  /** `at-once`: a reconciler. `never`: the source does not declare the field, so only a new install lacks the change. */
  readonly reverts: 'at-once' | 'at-deploy' | 'never';
  /** Set only if the next deploy would fail: the command with which it succeeds. */
  readonly resolve?: string;
  /** Set if the next deploy succeeds, but may keep fields that the action added: the command that removes them. */
  readonly prune?: string;
}

/** The source of what one action would write on a workload. */
export interface ActionSource extends FieldSource {
  readonly action: string;
}

/** Whether the source has caught up with an action: it `declared` the same values, or they were `overwritten`. */
export interface Drift {
  readonly actionId: ActionId;
  readonly state: 'pending' | 'declared' | 'overwritten';
}

/**
 * An action that was submitted as a pull request to the repository that manages its target. It is listed until the
 * change reaches the cluster.
 */
export interface PullRequest {
  readonly actionId: ActionId;
  readonly url: string;
  readonly state: 'open' | 'merged' | 'closed';
}
