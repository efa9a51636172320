import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { ClusterId, EntityKind } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import type { Inventory, InventoryPart, SourceContradiction } from '../../model/inventory.ts';
import { concatenatedInventoryListKeys } from '../../model/inventory.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import { matchNodesToMachines } from './match-nodes.ts';
import { fieldDifferences, fillMissingFields } from './merge-fields.ts';

/** The last full inventory snapshot of one source. */
export interface SourceInventorySnapshot {
  readonly source: string;
  readonly observedAtMs: number;
  readonly part: InventoryPart;
}

export interface InventoryMergeInput {
  /** The integrations in configuration order. If two manage the same kind of entity, the first wins. */
  readonly integrations: readonly IntegrationCapabilities[];
  /** Snapshots with ids already mapped to the agent's. */
  readonly parts: readonly SourceInventorySnapshot[];
  /**
   * Sources that stopped reporting. Their own entities are kept, but they no longer fill in fields of other sources'
   * entities.
   */
  readonly silent: ReadonlySet<string>;
}

type Difference = Omit<SourceContradiction, 'sinceMs'>;
type Item = { readonly id: string };

/**
 * Merges all sources' snapshots into one inventory. The integration that manages an entity decides its fields. Other
 * sources only fill in missing fields, and any disagreement is recorded.
 * @param before the previous inventory; null for the first
 */
export function mergeInventory(
  clusterId: ClusterId,
  input: InventoryMergeInput,
  before: Inventory | null,
  nowMs: number,
): Inventory {
  const found: Difference[] = [];
  const merge = <Key extends ListKey>(key: Key): readonly Lists[Key][] => mergeList<Lists[Key]>(input, key, found);
  const merged = {
    clusterId,
    version: before?.version ?? 0,
    observedAtMs: Object.fromEntries(
      input.parts
        .map(({ source, observedAtMs }) => [source, observedAtMs] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    ),
    sites: merge('sites'),
    zones: merge('zones'),
    nodes: merge('nodes'),
    workloads: merge('workloads'),
    instances: merge('instances'),
    replicaGroups: merge('replicaGroups'),
    queues: merge('queues'),
    jobs: merge('jobs'),
    edges: mergeEdges(input.parts),
  };
  const known = new Map((before?.contradictions ?? []).map((one) => [nameOf(one), one.sinceMs]));
  const contradictions = found.map((one) => ({ ...one, sinceMs: known.get(nameOf(one)) ?? nowMs }));
  const vetoes = input.parts.flatMap(({ source: by, part }) =>
    input.silent.has(by) ? [] : (part.objections ?? []).map((one) => ({ ...one, by })),
  );
  // Drop the reported faults of a source that stopped reporting, since they may have been resolved.
  const current = input.parts.map(({ source, part }) =>
    input.silent.has(source) ? { ...part, complaints: [] } : part,
  );
  const plain = concatenatedInventoryListKeys
    .filter((key) => current.some((part) => part[key]?.length))
    .map((key) => [key, current.flatMap<object>((part) => part[key] ?? [])] as const);
  const nodeGroups = current.flatMap((part) => part.nodeGroups ?? []).sort(byId);
  const identities = () => current.flatMap((part) => part.identities ?? []);
  return {
    ...merged,
    ...Object.fromEntries(plain),
    ...(nodeGroups.length > 0 &&
      matchNodesToMachines({ ...merged, nodeGroups }, identities(), before?.nodeGroups ?? [], nowMs)),
    ...(contradictions.length > 0 ? { contradictions } : {}),
    ...(vetoes.length > 0 ? { objections: vetoes } : {}),
  };
}

const nameOf = ({ entity, field }: Difference): string => `${field} ${entityKey(entity)}`;

const kinds = {
  sites: 'site',
  zones: 'zone',
  nodes: 'node',
  workloads: 'workload',
  instances: 'instance',
  replicaGroups: 'replica-group',
  queues: 'queue',
  jobs: 'job',
} as const satisfies Partial<Record<keyof InventoryPart, EntityKind>>;
type ListKey = keyof typeof kinds;
type Lists = { [Key in ListKey]: Inventory[Key][number] };

function mergeList<T extends Item>(input: InventoryMergeInput, key: ListKey, found: Difference[]): readonly T[] {
  const reported = input.parts.map(({ part }) => part[key]).filter((list) => list !== undefined);
  if (reported.length === 1) return inOrder(reported[0]!) as T[];
  const kind = kinds[key];
  const merged = new Map<string, { readonly owner: string; readonly item: T }>();
  for (const { source, part } of ranked(input, kind)) {
    for (const item of (part[key] ?? []) as readonly unknown[] as readonly T[]) {
      const known = merged.get(item.id);
      if (known === undefined) merged.set(item.id, { owner: source, item });
      else if (!input.silent.has(source) && known.owner !== source) {
        const addDifference = (field: string, own: string, other: string) =>
          found.push({ entity: { kind, id: item.id }, field, said: { [known.owner]: own, [source]: other } });
        // Do not compare a machine's state with its node's: the machine may be up while the node is not ready.
        const isMachine = kind === 'node' && input.integrations.some((one) => one.name === source && one.sharesNodes);
        for (const { field, own, other } of isMachine ? [] : fieldDifferences(kind, known.item, item))
          addDifference(field, own, other);
        merged.set(item.id, { owner: known.owner, item: fillMissingFields(known.item, item) });
      }
    }
  }
  return [...merged.values()].map(({ item }) => item).sort(byId);
}

const byId = (a: Item, b: Item): number => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);

/**
 * Sorts and deduplicates a list by id. Memoized, so that an unchanged list stays the same object and caches based on it
 * stay valid.
 */
const inOrder = memoizeWeak((items: readonly Item[]) =>
  items.toSorted(byId).filter(({ id }, i, all) => id !== all[i - 1]?.id),
);

/**
 * Sorts the sources by authority over this kind of entity: those that manage it first, then the other configured ones,
 * then the rest.
 */
function ranked({ integrations, parts }: InventoryMergeInput, kind: EntityKind): readonly SourceInventorySnapshot[] {
  if (parts.length < 2) return parts;
  const rankOf = ({ source }: SourceInventorySnapshot): number => {
    const index = integrations.findIndex(({ name }) => name === source);
    if (index < 0) return 2 * integrations.length;
    if (kind === 'node' && integrations[index]!.sharesNodes) return integrations.length - 0.5;
    return integrations[index]!.owns.includes(kind) ? index : integrations.length + index;
  };
  return parts.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.source < b.source ? -1 : 1));
}

export const edgeKey = (edge: TopologyEdge): string => `${edge.kind} ${entityKey(edge.from)} ${entityKey(edge.to)}`;

const edgesInOrder = memoizeWeak((edges: readonly TopologyEdge[]) => {
  const merged = new Map(edges.map((edge) => [edgeKey(edge), edge]));
  return [...merged.keys()].sort().map((key) => merged.get(key)!);
});

function mergeEdges(parts: readonly SourceInventorySnapshot[]): readonly TopologyEdge[] {
  const reported = parts.map(({ part }) => part.edges).filter((edges) => edges !== undefined);
  return edgesInOrder(reported.length === 1 ? reported[0]! : reported.flatMap(edgesInOrder));
}

/**
 * True if two inventories have the same members, specs, roles and leaders, so the version need not change. State and
 * health are ignored.
 */
export function isSameInventoryVersion(a: Inventory, b: Inventory): boolean {
  const same = <Key extends ListKey | 'edges'>(
    key: Key,
    project: (item: Inventory[Key][number]) => unknown = (item) => item,
  ) => {
    const [before, next] = [a[key], b[key]];
    const isSameItem = (item: Inventory[Key][number], i: number) =>
      item === next[i] || JSON.stringify(project(item)) === JSON.stringify(project(next[i]!));
    return before === next || (before.length === next.length && before.every(isSameItem));
  };
  return (
    same('sites') &&
    same('zones') &&
    same('nodes', (n) => [n.id, n.zoneId, n.cordoned, n.cpuCores, n.memoryBytes, n.diskBytes]) &&
    same('workloads', (w) => [w.id, w.role, w.desired, w.version]) &&
    same('instances', (i) => [i.id, i.workloadId, i.nodeId, i.generation, i.cpuLimitCores, i.memoryLimitBytes]) &&
    same('replicaGroups', (g) => [g.id, g.members.map((m) => m.instanceId), g.leaderId, g.quorum, g.minInSync]) &&
    same('queues') &&
    same('jobs', (j) => [j.id, j.workloadId]) &&
    same('edges', edgeKey)
  );
}
