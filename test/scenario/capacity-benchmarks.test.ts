import { expect, test } from 'vitest';
import { emptyLoadHistory, LoadForecast } from '../../agent/capacity/load-forecast.ts';
import { GuardedPlanner } from '../../bench/capacity/guarded-planner.ts';
import { ModelCluster } from '../../bench/capacity/model-cluster.ts';
import { homeostatNodeScaler, referenceNodeScalers } from '../../bench/nodes/simulate-node-scalers.ts';
import { minuteMs } from '../../model/time.ts';

const noForecast = () => new LoadForecast(emptyLoadHistory());

test('a drained replica serves again only after its start-up', () => {
  const cluster = new ModelCluster(8, 4);
  cluster.grow(3, 0);
  cluster.drain(cluster.nodes[0]!, 20 * minuteMs);
  expect([20, 21, 22].map((minute) => cluster.serving(minute * minuteMs))).toEqual([4, 4, 8]);
});

test.each([
  [{}, 15],
  [{ capacityAtOnce: '10%' }, 18],
  [{ keepHealthy: { worker: 20 } }, 20],
])('under the limits %j the benchmark scales 20 idle replicas to %i', (limits, desired) => {
  const cluster = new ModelCluster(20, 100);
  const planner = new GuardedPlanner(cluster, noForecast(), { capacity: {}, limits });
  for (const minute of [20, 25, 30, 35]) planner.scaleReplicas(1, minute * minuteMs);
  expect(cluster.desired).toBe(desired);
});

test.each([
  ['the agent', 5, homeostatNodeScaler('', {})],
  ['the agent with a wider budget', 2, homeostatNodeScaler('', { nodeDisruption: { perDay: 100 } })],
  ['a rival', 2, referenceNodeScalers.find(({ setting }) => setting === '50% 0.5 5m 10m')!],
])('%s shrinks ten nodes to %i', (_, nodes, { attach }) => {
  const cluster = new ModelCluster(40, 4);
  const controller = attach(cluster, noForecast());
  // The daily budget is a share of the nodes that existed a day ago.
  for (let minute = 1_500; minute < 1_620; minute++) {
    controller.scaleReplicas(4, minute * minuteMs);
    controller.scaleNodes(minute * minuteMs);
  }
  expect([cluster.nodes.length, cluster.pending]).toEqual([nodes, 0]);
});
