import { expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { leadingBriefing, restOfSituation } from '../../../views/briefing.ts';
import { inApplicationOf } from '../../../views/situation/impacts.ts';
import { buildSituation } from '../../../views/situation/situation.ts';
import { testCondition } from '../faulty-cluster.ts';
import { testCluster } from '../guard/fixture.ts';
import { range, StormCluster } from './storm-cluster.ts';

const observing = { extends: 'observe@2' };
const workload = (n: number) => ({ kind: 'workload', id: `w${n}` }) as const;
const sharedBy = (cluster: StormCluster) => cluster.incidents().map(({ storm }) => storm?.shared[0]);

test('crashes that begin together are one incident that counts and lists its workloads, and pages once', () => {
  const cluster = new StormCluster(16, observing).crash(range(4)).run(6).crash(range(8, 4)).run(120);
  expect(cluster.incidents()).toMatchObject([{ severity: 2, headline: expect.stringContaining('12 workloads') }]);
  expect(cluster.incidents()[0]!.storm!.workloads).toEqual(
    range(12)
      .map((n) => `w${n}`)
      .sort(),
  );
  expect(cluster.show()).toContain('AFFECTED WORKLOADS (12)');
  expect(cluster.show()).toContain('w11-1');
  expect(cluster.sent).toHaveLength(1);
  expect(cluster.pages[0]).toContain('12 workload(s): w0, w1');
  const { steps, causes } = buildSituation({ knowledge: cluster.agent.knowledge, nowMs: cluster.nowMs });
  expect([steps.length, causes.length]).toEqual([1, 1]);
});

test('the overview counts the workloads of a storm in its briefing, and does not list them again', () => {
  const { agent, nowMs } = new StormCluster(16, observing).crash(range(12)).run(120);
  const sources = { knowledge: agent.knowledge, inventory: agent.monitor.inventory, nowMs };
  const situation = buildSituation(sources);
  const briefing = leadingBriefing(sources, situation)!;
  expect(situation.impacts).toHaveLength(12);
  expect(briefing.rows[0]!.lines.at(-1)!.text).toBe('12 workload(s): w0, w1, w10 and 9 more');
  expect(restOfSituation(situation, briefing).impacts).toEqual([]);
});

test('the briefing of an unrelated fault does not state the impact of a storm', () => {
  const cluster = new StormCluster(16, observing).crash(range(8));
  const { agent, nowMs } = cluster.run(20).set('w15-', { ready: false }).run(100);
  const sources = { knowledge: agent.knowledge, inventory: agent.monitor.inventory, nowMs };
  const unrelated = agent.knowledge.incidents.values().find(({ workloadIds }) => workloadIds?.includes('w15'))!;
  const impacts = buildSituation(sources).impacts.filter(inApplicationOf(sources, unrelated));
  expect(impacts.map(({ entity }) => entity.id)).toEqual(['w15']);
});

test.each([
  ['four faults', 16, 4],
  ['a small cluster', 8, 6],
])('%s stay separate incidents', (_, workloads, faults) => {
  const cluster = new StormCluster(workloads, observing).crash(range(faults)).run(20);
  expect(sharedBy(cluster)).toEqual(range(faults).map(() => undefined));
});

test('faults of one kind that begin minutes apart stay separate', () => {
  const cluster = new StormCluster(16, observing).crash(range(3)).run(150).crash(range(3, 3)).run(20);
  expect(cluster.incidents()).toHaveLength(6);
});

test('a crash long after a storm began is an incident of its own', () => {
  const cluster = new StormCluster(16, observing).crash(range(6)).run(150).crash([10]).run(10);
  expect(cluster.incidents().map(({ storm }) => storm?.faults.length)).toEqual([6, undefined]);
});

test('an unrelated fault during a storm has its own incident and its own page', () => {
  const cluster = new StormCluster(16, observing).crash(range(6)).run(10);
  cluster.report(testCondition('tls-error', workload(12))).run(110);
  const ids = cluster.incidents().map(({ id }) => id);
  expect(ids).toHaveLength(2);
  expect(cluster.sent.map(({ incidentId }) => incidentId).sort()).toEqual(ids);
});

test('different symptoms of workloads whose dependency is down are one incident about that dependency', () => {
  const cluster = new StormCluster(16, observing);
  const edges = range(6, 1).map((n) => ({ kind: 'depends-on', from: workload(n), to: workload(0) }) as const);
  cluster.more = { ...cluster.more, edges };
  cluster.run(4).crash([0]);
  cluster.set(
    'w0-2',
    cluster.instances.filter(({ id }) => id === 'w0-1').map(({ state, ready, exits }) => ({ state, ready, exits }))[0]!,
  );
  cluster.run(10).crash(range(3, 1));
  cluster.report(...range(3, 4).map((n) => testCondition('no-backend', workload(n)))).run(100);
  expect(sharedBy(cluster)).toEqual([{ kind: 'dependency', id: 'w0' }]);
  expect(cluster.pageCount).toBe(1);
});

test('workloads that share only a healthy dependency stay separate', () => {
  const cluster = new StormCluster(16, observing);
  const edges = range(6, 1).map((n) => ({ kind: 'depends-on', from: workload(n), to: workload(0) }) as const);
  cluster.more = { ...cluster.more, edges };
  cluster.run(4).crash(range(3, 1));
  cluster.report(...range(3, 4).map((n) => testCondition('no-backend', workload(n)))).run(60);
  expect(cluster.incidents()).toHaveLength(6);
});

test('different symptoms after changes that were made together are one incident', () => {
  const cluster = new StormCluster(16, observing);
  for (const n of range(6)) {
    const about = { source: 'engine', observedAtMs: cluster.nowMs, entity: workload(n) };
    cluster.observe({ kind: 'event', name: 'workload.deployed', attributes: { version: 'v2' }, ...about });
  }
  cluster.run(4).crash(range(3));
  cluster.report(...range(3, 3).map((n) => testCondition('unavailable', workload(n)))).run(60);
  expect(sharedBy(cluster)).toEqual([{ kind: 'change', id: '' }]);
});

test('many crashes in one workload share a symptom, and are not blamed on a dependency', () => {
  const cluster = new StormCluster(16, observing);
  cluster.instances = cluster.instances.map((one) => ({ ...one, workloadId: 'w0' }));
  cluster.more = { workloads: [{ ...cluster.more.workloads![0]!, desired: 32 }] };
  expect(sharedBy(cluster.run(4).crash(range(6)).run(10))).toEqual([{ kind: 'symptom', id: 'instance-crash' }]);
});

test('two lost nodes that carry many workloads are one incident with one page', () => {
  const cluster = new StormCluster(40, observing);
  const lost = ['node-1', 'node-3'];
  const nodes = testCluster().nodes.map((node) =>
    lost.includes(node.id) ? { ...node, state: 'not-ready' as const } : node,
  );
  cluster.more = { ...cluster.more, nodes };
  cluster.instances = cluster.instances.map((one) => (lost.includes(one.nodeId!) ? { ...one, ready: false } : one));
  cluster.run(90);
  expect(cluster.incidents()).toMatchObject([{ headline: expect.stringContaining('node-1, node-3') }]);
  expect(cluster.sent.map(({ title }) => renderStatement(title))).toEqual([expect.stringContaining('node-1, node-3')]);
});

test('a storm survives a restart of the agent, and pages no second time', () => {
  const cluster = new StormCluster(16, observing).crash(range(6)).run(70).restart().run(70);
  expect(cluster.incidents().map(({ storm }) => storm?.faults.length)).toEqual([6]);
  expect(cluster.pageCount).toBe(1);
});

test('to accept a storm closes all its faults', () => {
  const cluster = new StormCluster(16, observing).crash(range(6)).run(10);
  cluster.order({ type: 'accept', incidentId: cluster.incidents()[0]!.id, why: 'not needed any more' });
  expect(cluster.incidents()).toMatchObject([{ state: 'resolved', resolution: 'accepted' }]);
});
