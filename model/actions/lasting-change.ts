import type { ClusterView } from './cluster-view.ts';

/** What kind of change stays behind. It decides when the change is given back, and whether that needs approval. */
export type ChangeClass =
  | 'cordon'
  | 'replicas'
  | 'shed-load'
  | 'limit'
  | 'retention'
  /** A consumer or member that gets no work. */
  | 'pause'
  /** Only an operator can judge when it may end. */
  | 'manual'
  | 'containment';

/** Declares that an action's effect stays in force until it is given back. `id` is the target's id. */
export interface LastingChange<Params> {
  readonly class: ChangeClass;
  /** The action without parameters that ends it, if the action has no inverse. */
  readonly endedBy?: string;
  /** The event by which an engine reports its end. */
  readonly endEvent?: string;
  /** The parameter that tells several changes of one target apart, such as a topic. The inverse has it too. */
  readonly per?: string;
  /** Whether the cluster shows the change. Null, or absent, if the inventory cannot say. */
  isInForce?(id: string, cluster: ClusterView, params: Params): boolean | null;
  /** Whether the engine names an operator as the author of the current value. */
  wasSetByOperator?(id: string, cluster: ClusterView): boolean;
  /** For an action that is its own inverse: whether `params` go beyond what the owner declared. */
  exceeds?(params: Params, declared: Params): boolean;
  /** For an action that may set only some of its values: `params`, with the rest taken from `others`. */
  completed?(params: Params, others: Params): object;
  /** CEL conditions that hold once it is given back with these parameters. `unready` replicas were so before. */
  givenBack?(params: Params, unready?: number): readonly string[];
}

/** Tests an entity that may be missing from the inventory. */
export const ifListed = <Item>(item: Item | undefined, test: (item: Item) => boolean): boolean | null =>
  item === undefined ? null : test(item);
