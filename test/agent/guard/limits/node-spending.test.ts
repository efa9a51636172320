import { expect, test } from 'vitest';
import { actionValidationError } from '../../../../agent/guard/parameters.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { holding, mixedPool, sized } from '../../capacity/mixed-pool.ts';
import { actionOn, policyWith, reasonCodeFor, testCluster } from '../fixture.ts';

const reserve = (nodes: number, cores?: number) =>
  actionOn('node-group.reserve', 'pool', { nodes, ...(cores && { ...sized(cores), pods: cores }) });

function codeOf(pool: Inventory, action: ActionSpec, price: string, spend: number, ceiling = 99) {
  const nodes = `{ spendPerHour: ${spend}, groups: { pool: { ceiling: ${ceiling}, ${price} } } }`;
  const policy = policyWith({}, `actionCatalogue: 3\ncapacity: { nodes: ${nodes} }`);
  // A cluster without any instance would look like a failed inventory.
  const inventory = pool.nodes.length > 0 ? pool : testCluster({ nodeGroups: pool.nodeGroups! });
  return reasonCodeFor({ policy, facts: { inventory }, actions: [action] });
}

const grow = actionOn('node-group.grow', 'pool', { to: 3 });

test.each<[string, Inventory, ActionSpec, string, number]>([
  ['a large node, in proportion', mixedPool([2, 64]), reserve(4, 8), 'nodeHour: 0.1', 3.7],
  ['a small node, as a usual one', mixedPool([64, 2]), reserve(1, 8), 'nodeHour: 1', 3],
  ['cores and memory', mixedPool([2, 64]), reserve(4, 8), 'coreHour: 1, gibHour: 0.25, nodeHour: 1', 148],
  ['whole nodes', mixedPool([64, 2]), reserve(2), 'coreHour: 1', 194],
  ['the system’s share', mixedPool([2], { nodeSize: sized(1.8) }), reserve(1), 'coreHour: 1', 4],
  ['an understated count', mixedPool([2]), reserve(1, 40), 'nodeHour: 1', 21],
  ['an empty pool', mixedPool([]), reserve(8, 8), 'coreHour: 1', 8],
  ['an order that is still open', mixedPool([2], holding(4, 8)), reserve(5, 10), 'coreHour: 1', 12],
  ['more room on the same nodes', mixedPool([2, [64, 0]], holding(4, 8)), reserve(4, 9), 'coreHour: 1', 66],
  ['growth, as the largest node', mixedPool([2, 8], { control: { by: 'agent' } }), grow, 'nodeHour: 1', 9],
])('the spending ceiling counts %s', (_, inventory, action, price, cost) => {
  expect([cost, cost - 0.01].map((spend) => codeOf(inventory, action, price, spend))).toEqual([null, 'GUARD_SPENDING']);
});

test('a release is allowed above the spending ceiling', () => {
  const pool = mixedPool([2, 64], holding(4, 8));
  expect([reserve(4, 7), reserve(0)].map((one) => codeOf(pool, one, 'coreHour: 1', 1))).toEqual([null, null]);
});

test('a price per core is no price for machines of unknown size', () => {
  expect(codeOf(mixedPool([], { desired: 1 }), reserve(1), 'coreHour: 1', 99)).toBe('GUARD_SPENDING');
});

test('the node ceiling counts the cores, whatever count is stated', () => {
  const under = (ceiling: number) => codeOf(mixedPool([2]), reserve(1, 8), 'nodeHour: 1', 99, ceiling);
  expect([under(5), under(4)]).toEqual([null, 'GUARD_CAPACITY_PLAN']);
});

test.each([{ pods: 1 }, { cpuCores: 1 }, { nodes: 0, pods: 1, cpuCores: 1 }])(
  'a reservation of %o is invalid',
  (more) => {
    expect(actionValidationError(actionOn('node-group.reserve', 'pool', { nodes: 1, ...more }))?.code).toBe(
      'parameter-invalid',
    );
  },
);
