import type { EntityKind } from '../entity.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Parameter, Typed } from './parameters.ts';
import type { Taken } from './taken.ts';

/** `safe` has no effect on service; `low` takes one replaceable part; `high` moves state or many parts; `severe` may lose data or cannot be undone. */
export type RiskClass = 'safe' | 'low' | 'high' | 'severe';

/**
 * Whether an action is there to give back nodes, instances, readers or jobs that can work, or to take some. Whom it
 * interrupts meanwhile is told by its blast radius.
 */
export type Capacity = 'gives' | 'takes' | 'neither';

/** The numbers that a policy test or `policy explain` may set. */
export interface SampleInput {
  readonly to: number | null;
  /** `to`, or else the count that the example workload is scaled to. */
  readonly count: number;
  readonly bytes: number | null;
}

/** Everything that the core knows about one action. In its functions `id` is that of the target. */
export interface ActionEntry<Params, Inverse extends string | null> {
  /** The catalogue version that introduced it. A released version never gets another action (docs/adr/0052). */
  readonly since: number;
  readonly targetKind: EntityKind;
  /** A second kind that it may act on. */
  readonly otherTargetKind?: EntityKind;
  readonly risk: RiskClass;
  /** null: its count says so, beside what there is (`capacityOf` of the guard). */
  readonly capacity: Capacity | null;
  /** As somebody would tell it once it is done, with `*` for its target. */
  readonly done: string;
  /** The action that undoes this one, or null with the reason why none is needed or possible. */
  readonly inverse: Inverse;
  readonly inverseReason: string | null;
  /** Whether an inverse exists or none is needed: mode `guarded` acts alone only on these. */
  readonly reversible: boolean;
  /** What a second call with the same key does. */
  readonly idempotency: string;
  /** A person approves it, whatever the mode and the rules. */
  readonly alwaysAsks?: true;
  /** No wildcard grants it, whatever `actionCatalogue` says. */
  readonly namedOnly?: true;
  /** False: neither the simulator nor the twin knows what it does. `on-layouts`: they do where an engine tells its layout. */
  readonly simulated?: false | 'on-layouts';
  readonly params: Readonly<Record<string, Parameter>>;
  /** What is wrong with parameters that are each valid, or null. */
  conflict?(params: Params): string | null;
  /** Parameters of the example that policy tests judge. */
  sample(input: SampleInput): Params;
  /** Shown after its target: ` to 5`. */
  detail?(params: Params): string;
  /** Every capacity limit of the guard depends on this. */
  takes(id: string, cluster: ClusterView, params: Params): Partial<Taken>;
  /** Parameters that come from the cluster and not from a playbook; null where they are unknown. */
  fromCluster?(id: string, cluster: ClusterView): Partial<Params> | null;
  /** Parameters of the inverse that lead back to the present state; null where that is unknown. */
  inverseParams?(id: string, cluster: ClusterView, params: Params): object | null;
}

type ValuesOf<Shape extends Record<string, Typed<unknown>>> = {
  readonly [Key in keyof Shape]: Required<Shape[Key]>['value'];
};

/** Derives the type of an entry's parameters from their schema. */
export function action<Shape extends Record<string, Parameter>, Inverse extends string | null>(
  entry: ActionEntry<NoInfer<ValuesOf<Shape>>, Inverse> & { readonly params: Shape },
): ActionEntry<ValuesOf<Shape>, Inverse> {
  return entry;
}

export const none = (reason: string, reversible: boolean) => ({ inverse: null, inverseReason: reason, reversible });

export const inverse = <Name extends string>(name: Name) => ({ inverse: name, inverseReason: null, reversible: true });
