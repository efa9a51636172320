import { infrastructureName } from '../../model/cluster/infrastructure.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';

/** An arrow of the map: the component `from` needs the component `to`. Both are entity keys. */
export interface Dependency {
  readonly from: string;
  readonly to: string;
  readonly target: EntityRef;
  /** The edges of the inventory that it stands for. */
  readonly edges: readonly TopologyEdge[];
}

/** The dependencies between components. An instance counts as its workload, and where it runs is left out. */
export const dependenciesOf = memoizeWeak(({ edges, instances }: Inventory): readonly Dependency[] => {
  const workloadOf = new Map(instances.map(({ id, workloadId }) => [id, workloadId]));
  const componentOf = (one: EntityRef): EntityRef =>
    one.kind === 'instance' ? { kind: 'workload', id: workloadOf.get(one.id) ?? one.id } : one;
  const arrows = edges
    .filter(({ kind }) => kind !== 'runs-on')
    .map((edge) => {
      // A replica group depends on its members.
      const isReversed = edge.kind === 'replicates' && edge.to.kind === 'replica-group';
      const target = componentOf(isReversed ? edge.from : edge.to);
      return { from: entityKey(componentOf(isReversed ? edge.to : edge.from)), to: entityKey(target), target, edge };
    })
    .filter(({ from, to }) => from !== to);
  return [...Map.groupBy(arrows, ({ from, to }) => `${from} ${to}`).values()].map((same) => {
    const { from, to, target } = same[0]!;
    return { from, to, target, edges: same.map(({ edge }) => edge) };
  });
});

/** The faulty components, and all that depend on them, directly or not. */
export function faultPathOf(faulty: readonly string[], dependencies: readonly Dependency[]): Set<string> {
  const incoming = Map.groupBy(dependencies, ({ to }) => to);
  const path = new Set(faulty);
  for (const key of path) for (const { from } of incoming.get(key) ?? []) path.add(from);
  return path;
}

/** The keys of the workloads that only watch the others, or belong to the cluster itself. */
export function monitoringKeysOf({ workloads, edges }: Inventory): Set<string> {
  return new Set([
    ...workloads.filter(({ id }) => infrastructureName.test(id)).map(({ id }) => entityKey({ kind: 'workload', id })),
    ...edges.filter(({ exportsMetrics }) => exportsMetrics).map(({ from }) => entityKey(from)),
  ]);
}
