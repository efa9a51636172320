import type { NodeGroup } from '../../../model/capacity/node-group.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { testCluster, testInstance } from '../guard/fixture.ts';
import { testMember, testNode, testNodeGroup } from '../guard/node-group-fixture.ts';

export const sized = (cpuCores: number, gib = 4 * cpuCores) => ({ cpuCores, memoryBytes: gib * 2 ** 30 });

/** A node's cores, alone if it is full, or with the cores that are in use. */
export type PoolNode = number | readonly [cores: number, used: number];

/** A cluster of one pool under `headroom` control. Its first node has the usual size. */
export function mixedPool(given: readonly PoolNode[], more: Partial<NodeGroup> = {}): Inventory {
  const all = given.map((one) => (typeof one === 'number' ? ([one, one] as const) : one));
  const nodes = all.map(([cores], i) => testNode(`n${i}`, sized(cores)));
  const instances = all.flatMap(([, used], i) =>
    used === 0
      ? []
      : testInstance(`w${i}`, 'gateway', `n${i}`, { cpuLimitCores: used, memoryLimitBytes: sized(used).memoryBytes }),
  );
  const members = nodes.map(({ id }) => testMember(id, { nodeId: id, hasJoined: true, createdAtMs: null }));
  const group = testNodeGroup(members, {
    control: { by: 'headroom', reserved: 0 },
    headroom: { ...sized(0), pods: 0 },
    nodeSize: all[0] ? sized(all[0][0]) : null,
    ...more,
  });
  return testCluster({ nodes, instances, nodeGroups: [group] });
}

export const holding = (reserved: number, cores: number): Partial<NodeGroup> => ({
  control: { by: 'headroom', reserved },
  headroom: { ...sized(cores), pods: cores },
});
