import { expect, test } from 'vitest';
import { stopWithdrawnOrders } from '../../../agent/execute/withdrawn-orders.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { actionOn } from '../guard/fixture.ts';
import { decisionId } from './plans.ts';
import { planOf, reads, SteppedExecution } from './stepped-execution.ts';

const floor = (to: number, id = 'pool') => actionOn('node-group.set-floor', id, { to });
const reserve = (nodes: number) => actionOn('node-group.reserve', 'pool', { nodes });
const cores = (pods: number) => actionOn('node-group.reserve', 'pool', { nodes: 1, cpuCores: pods, pods });
const order = (action: ActionSpec) =>
  planOf([{ action }], { cause: { ...planOf().cause, entity: action.target } }, { background: true });

test.each([
  ['a lower floor', true, order(floor(3)), floor(2)],
  ['a smaller reserve', true, order(reserve(3)), reserve(0)],
  ['fewer cores', true, order(cores(3)), cores(2)],
  ['more cores', false, order(cores(3)), cores(4)],
  ['no cores', true, order(cores(3)), reserve(0)],
  ['the same floor', false, order(floor(3)), floor(3)],
  ["another group's floor", false, order(floor(3)), floor(2, 'other')],
  ['growth', false, order(floor(3)), actionOn('node-group.grow', 'pool', { to: 2 })],
  [
    'a lower floor, with no nodes awaited,',
    false,
    { ...order(floor(3)), verification: planOf().verification },
    floor(2),
  ],
])('%s stops the running order: %s', (_what, stops, running, action) => {
  const { executions } = new SteppedExecution(running).succeed();
  stopWithdrawnOrders(executions, { ...order(action), decisionId: 'D-2' });
  const { stopWhy } = executions.running.get(decisionId)!;
  expect(stopWhy && renderStatement(stopWhy)).toEqual(stops ? expect.stringContaining('D-2') : null);
});

test('ordered nodes are polled every 15 s', () => {
  const run = new SteppedExecution(order(floor(3)), reads(false)).succeed().poll(10_000);
  expect([24_999, 25_000].map((ms) => run.tick(ms).asks.length)).toEqual([0, 1]);
});
