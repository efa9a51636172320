import { memoizeWeak } from '../collections/memoize.ts';
import type { EntityRef } from '../entity.ts';

/** `connects-to` is inferred from an address in a workload's configuration, or from metrics; `depends-on` is declared or traced. */
export const edgeKinds = [
  'runs-on',
  'depends-on',
  'connects-to',
  'replicates',
  'produces-to',
  'consumes-from',
] as const;
export type EdgeKind = (typeof edgeKinds)[number];

export interface TopologyEdge {
  readonly kind: EdgeKind;
  readonly from: EntityRef;
  readonly to: EntityRef;
  /** Where a dependency is written down: `configuration`, `compose`, `label`, `settings`, `metrics`, `traces` or an integration. */
  readonly source?: string;
  /** `from` is an exporter, and its metrics describe `to`. */
  readonly exportsMetrics?: true;
  /** Recent call rate, error ratio and latency, for an edge known only from traces. */
  readonly calls?: {
    readonly perMinute: number;
    readonly failedRatio: number;
    readonly medianMs: number;
    readonly p95Ms: number;
  };
}

type Ends = Pick<TopologyEdge, 'from' | 'to'>;

/** Returns a function that finds the edges with an entity at one end, in their order, through an index of each list. */
function edgesAt(end: 'from' | 'to') {
  const byId = memoizeWeak((edges: readonly Ends[]) => Map.groupBy(edges, (edge) => edge[end].id));
  return <Edge extends Ends>(edges: readonly Edge[], { kind, id }: EntityRef): Edge[] =>
    (byId(edges).get(id) as Edge[] | undefined)?.filter((edge) => edge[end].kind === kind) ?? [];
}

export const edgesFrom = edgesAt('from');
export const edgesTo = edgesAt('to');
