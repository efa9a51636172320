import type { ClusterId, EntityKind } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import type { Contradiction, Edge, Inventory, InventoryPart } from '../../model/inventory.ts';
import { plainLists } from '../../model/inventory.ts';
import { remembered } from '../../model/remembered.ts';
import type { IntegrationRole } from '../integration.ts';
import { matchNodes } from './match-nodes.ts';
import { differences, fillIn } from './merge-fields.ts';

/** The last full picture of one source. */
export interface SourcedPart {
  readonly source: string;
  readonly observedAtMs: number;
  readonly part: InventoryPart;
}

export interface Telling {
  /** In the order of the configuration: of two that own a kind, the first is believed. */
  readonly integrations: readonly IntegrationRole[];
  /** By the agent's ids. */
  readonly parts: readonly SourcedPart[];
  /** Sources that have fallen silent: what only they tell stays, and beside others they say nothing any more. */
  readonly silent: ReadonlySet<string>;
}

type Difference = Omit<Contradiction, 'sinceMs'>;
type Item = { readonly id: string };

/**
 * Joins what each source knows into one inventory. An entity is as its owner tells it; others fill in what the owner does
 * not say, and what they say otherwise is kept beside it. The result does not depend on who reported first.
 * @param before the inventory that this one follows; null for the first
 */
export function mergeInventory(
  clusterId: ClusterId,
  telling: Telling,
  before: Inventory | null,
  nowMs: number,
): Inventory {
  const found: Difference[] = [];
  const merge = <Key extends ListKey>(key: Key): readonly Lists[Key][] => mergeList<Lists[Key]>(telling, key, found);
  const merged = {
    clusterId,
    version: before?.version ?? 0,
    observedAtMs: Object.fromEntries(
      telling.parts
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
    edges: mergeEdges(telling.parts),
  };
  const known = new Map((before?.contradictions ?? []).map((one) => [nameOf(one), one.sinceMs]));
  const contradictions = found.map((one) => ({ ...one, sinceMs: known.get(nameOf(one)) ?? nowMs }));
  const objections = telling.parts.flatMap(({ source: by, part }) =>
    telling.silent.has(by) ? [] : (part.objections ?? []).map((one) => ({ ...one, by })),
  );
  // Who has fallen silent may have been heard by its members again since.
  const heard = telling.parts.map(({ source, part }) =>
    telling.silent.has(source) ? { ...part, complaints: [] } : part,
  );
  const plain = plainLists.map((key) => [key, heard.flatMap<object>((part) => part[key] ?? [])] as const);
  const nodeGroups = heard.flatMap((part) => part.nodeGroups ?? []).sort(byId);
  const identities = () => heard.flatMap((part) => part.identities ?? []);
  return {
    ...merged,
    ...Object.fromEntries(plain.filter(([, list]) => list.length > 0)),
    ...(nodeGroups.length > 0 && matchNodes({ ...merged, nodeGroups }, identities(), before?.nodeGroups ?? [], nowMs)),
    ...(contradictions.length > 0 ? { contradictions } : {}),
    ...(objections.length > 0 ? { objections } : {}),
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

function mergeList<T extends Item>(telling: Telling, key: ListKey, found: Difference[]): readonly T[] {
  const told = telling.parts.map(({ part }) => part[key]).filter((list) => list !== undefined);
  if (told.length === 1) return inOrder(told[0]!) as T[];
  const kind = kinds[key];
  const merged = new Map<string, { readonly owner: string; readonly item: T }>();
  for (const { source, part } of ranked(telling, kind)) {
    for (const item of (part[key] ?? []) as readonly unknown[] as readonly T[]) {
      const known = merged.get(item.id);
      if (known === undefined) merged.set(item.id, { owner: source, item });
      else if (!telling.silent.has(source) && known.owner !== source) {
        const said = (field: string, own: string, other: string) =>
          found.push({ entity: { kind, id: item.id }, field, said: { [known.owner]: own, [source]: other } });
        // A machine may be up while the node on it is not ready.
        const isMachine = kind === 'node' && telling.integrations.some((one) => one.name === source && one.sharesNodes);
        for (const { field, own, other } of isMachine ? [] : differences(kind, known.item, item))
          said(field, own, other);
        merged.set(item.id, { owner: known.owner, item: fillIn(known.item, item) });
      }
    }
  }
  return [...merged.values()].map(({ item }) => item).sort(byId);
}

const byId = (a: Item, b: Item): number => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);

/** What only one source tells stays the same list for as long as it does there, and so does all that is made of it. */
const inOrder = remembered((items: readonly Item[]) =>
  items.toSorted(byId).filter(({ id }, i, all) => id !== all[i - 1]?.id),
);

/** Who owns the kind goes first, then as configured; what is not configured comes last, by its name. */
function ranked({ integrations, parts }: Telling, kind: EntityKind): readonly SourcedPart[] {
  if (parts.length < 2) return parts;
  const rankOf = ({ source }: SourcedPart): number => {
    const index = integrations.findIndex(({ name }) => name === source);
    if (index < 0) return 2 * integrations.length;
    if (kind === 'node' && integrations[index]!.sharesNodes) return integrations.length - 0.5;
    return integrations[index]!.owns.includes(kind) ? index : integrations.length + index;
  };
  return parts.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.source < b.source ? -1 : 1));
}

const edgeKey = (edge: Edge): string => `${edge.kind} ${entityKey(edge.from)} ${entityKey(edge.to)}`;

const edgesInOrder = remembered((edges: readonly Edge[]) => {
  const merged = new Map(edges.map((edge) => [edgeKey(edge), edge]));
  return [...merged.keys()].sort().map((key) => merged.get(key)!);
});

function mergeEdges(parts: readonly SourcedPart[]): readonly Edge[] {
  const told = parts.map(({ part }) => part.edges).filter((edges) => edges !== undefined);
  return edgesInOrder(told.length === 1 ? told[0]! : told.flatMap(edgesInOrder));
}

/** Whether the inventory's version stays: membership, spec, role and leader move it; never a state, a health or a sample. */
export function isSameVersion(a: Inventory, b: Inventory): boolean {
  const same = <Key extends ListKey | 'edges'>(
    key: Key,
    gist: (item: Inventory[Key][number]) => unknown = (item) => item,
  ) => a[key] === b[key] || JSON.stringify(a[key].map(gist)) === JSON.stringify(b[key].map(gist));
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
