import type { Instance, Node } from '../../model/inventory.ts';
import type { Move } from './move.ts';
import { membersOf, type Sight, sumOf } from './sight.ts';

export type Tenant = Pick<Instance, 'cpuLimitCores' | 'memoryLimitBytes' | 'pinned' | 'perNode'>;

/** A node, or one that could be ordered, with what runs on it. */
export interface Bin extends Pick<Node, 'cpuCores' | 'memoryBytes'> {
  readonly tenants: readonly Tenant[];
}

export const refOf = ({ id }: Node) => ({ kind: 'node', id }) as const;
export const tenantsOf = (sight: Sight, node: Node): readonly Instance[] => membersOf(sight, refOf(node));
export const isOpen = ({ state, cordoned }: Node): boolean => state === 'ready' && !cordoned;

const coresOf = ({ cpuLimitCores }: Tenant) => cpuLimitCores ?? 0;
const bytesOf = ({ memoryLimitBytes }: Tenant) => memoryLimitBytes ?? 0;

export const binOf = (sight: Sight, node: Node): Bin => ({
  cpuCores: node.cpuCores,
  memoryBytes: node.memoryBytes,
  tenants: tenantsOf(sight, node),
});

export function hasRoom(sight: Sight, nodes: readonly Node[], newcomers: readonly Tenant[], spare: number): boolean {
  return fits(
    nodes.map((node) => binOf(sight, node)),
    newcomers,
    spare,
  );
}

/** Whether newcomers fit on some nodes beside what runs there, by their limits, also once the `spare` largest are lost. First fit, decreasing. */
export function fits(nodes: readonly Bin[], newcomers: readonly Tenant[], spare: number): boolean {
  const bySize = nodes.toSorted((a, b) => b.cpuCores - a.cpuCores);
  const lost = bySize.slice(0, spare).flatMap(({ tenants }) => tenants.filter(({ perNode }) => !perNode));
  const homeless = [...newcomers, ...lost];
  const free = bySize.slice(spare).map(({ cpuCores, memoryBytes, tenants }) => ({
    cores: cpuCores - sumOf(tenants, coresOf),
    bytes: memoryBytes - sumOf(tenants, bytesOf),
  }));
  for (const tenant of homeless.sort((a, b) => coresOf(b) - coresOf(a) || bytesOf(b) - bytesOf(a))) {
    const place = free.find(({ cores, bytes }) => cores >= coresOf(tenant) && bytes >= bytesOf(tenant));
    if (place === undefined) return false;
    place.cores -= coresOf(tenant);
    place.bytes -= bytesOf(tenant);
  }
  return true;
}

export function drainOf(node: Node): Pick<Move, 'actions' | 'expect'> {
  return {
    actions: [{ name: 'node.drain', target: refOf(node), params: { graceMs: 30_000 } }],
    expect: ['node.carries(target) == 0.0'],
  };
}
