import { expect, test } from 'vitest';
import { FaultyCluster } from '../faulty-cluster.ts';

const plansOf = ({ records }: FaultyCluster) => records.filter((record) => record.type === 'plan');

/** Its twin never answers. */
function awaitingTwin(): FaultyCluster {
  const cluster = new FaultyCluster({ rehearses: true }).run(120).set('shop/web-1', { state: 'paused', ready: false });
  for (let tick = 0; tick < 60 && cluster.agent.planner.awaitingTwin.size === 0; tick++) cluster.run(2);
  expect(cluster.agent.planner.awaitingTwin.size).toBe(1);
  return cluster;
}

test('a plan goes on without a rehearsal once the twin is late', () => {
  const cluster = awaitingTwin();
  expect(plansOf(cluster.run(8))).toEqual([]);
  expect(plansOf(cluster.run(2))).toMatchObject([{ rehearsal: { why: { code: 'twin-late' } } }]);
});

test('a request that the planner abandoned does not cost later plans their rehearsal', () => {
  const cluster = awaitingTwin().submit('unix:maria', {
    type: 'silence',
    incidentId: 'INC-0001',
    forMs: 60_000,
    why: 'busy',
  });
  cluster.set('shop/web-1', { state: 'stopped' }).run(62);
  expect(plansOf(cluster).map(({ incidentId, playbook }) => [incidentId, playbook])).toEqual([]);
  expect(cluster.agent.planner.awaitingTwin.size).toBe(2);
});
