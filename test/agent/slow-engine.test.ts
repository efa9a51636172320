import { assert, describe, expect, test } from 'vitest';
import { createAgentState } from '../../agent/agent-state.ts';
import { noIncident } from '../../model/entity.ts';
import { FaultyCluster } from './faulty-cluster.ts';
import { startAgent } from './fixture.ts';
import { policyWith } from './guard/fixture.ts';

const policy = policyWith(
  { dataAge: '{ max: 60s }' },
  `replace:rules:
  - { id: restarts, effect: ask, actions: [instance.restart], why: test }
  - { id: pages, effect: auto, actions: [person.page], why: test }`,
);
const restart = 'instance.restart shop/web-1';
const proposal = {
  steps: [{ action: 'instance.restart', target: 'shop/web-1', value: null }],
  clears: null,
  reason: null,
};

type Cause = (cluster: FaultyCluster) => FaultyCluster;
const crash: Cause = (cluster) => cluster.set('shop/web-1', { state: 'stopped', ready: false });
const propose: Cause = (cluster) =>
  cluster.submit('unix:ivo', { type: 'propose', incidentId: noIncident, origin: 'person', dryRun: false, proposal });

const approvalsOf = ({ records }: FaultyCluster) => records.filter((record) => record.type === 'approval');
const statesOf = (cluster: FaultyCluster) => approvalsOf(cluster).map(({ state }) => state);

/** Approves the restart just as the engine gets into trouble. */
function approved(cause: Cause, trouble: Partial<FaultyCluster>) {
  const cluster = new FaultyCluster();
  cluster.agent = createAgentState(cluster.agent.options, policy);
  const [request] = approvalsOf(cause(cluster.run(10)).run(40));
  assert(request);
  const { id: decisionId, planHash, need } = request;
  Object.assign(cluster, trouble).submit('unix:maria', {
    type: 'answer',
    decisionId,
    planHash,
    answer: 'approve',
    reason: null,
  });
  const recover = () => Object.assign(cluster, { isSilent: false, factsAgeMs: 0 }).run(20);
  return { cluster, recover, decisionId, expiresS: need.expiresMs / 1_000 };
}

describe.each([
  ["the agent's plan", crash],
  ["a person's plan", propose],
])('the approval of %s', (_, cause) => {
  test.each([
    ['reads that fail', { factsAgeMs: null }],
    ['a silent engine', { factsAgeMs: null, isSilent: true }],
  ])('outlives %s', (_trouble, trouble) => {
    const { cluster, recover, expiresS } = approved(cause, trouble);
    expect(cluster.run(expiresS - 30).actions).toEqual([]);
    expect(recover().actions).toEqual([restart]);
    expect(statesOf(cluster)).toEqual(['requested', 'approved']);
  });

  test('is not used on facts that took too long to read, however slow the engine is known to be', () => {
    const { cluster, recover } = approved(cause, { factsAgeMs: null, latencyMs: 30_000 });
    Object.assign(cluster, { isSilent: true }).run(70);
    expect(Object.assign(cluster, { factsAgeMs: 62_000 }).run(60).actions).toEqual([]);
    expect(recover().actions).toEqual([restart]);
    expect(statesOf(cluster)).toEqual(['requested', 'approved']);
  });

  test('still expires', () => {
    const { cluster, recover, expiresS } = approved(cause, { factsAgeMs: null, isSilent: true });
    cluster.run(expiresS + 10);
    expect(recover().actions).toEqual([]);
    expect(statesOf(cluster)).toContain('withdrawn');
  });

  test('can be revoked meanwhile', () => {
    const { cluster, recover, decisionId } = approved(cause, { factsAgeMs: null });
    cluster.run(30).submit('unix:maria', { type: 'revoke', decisionId, reason: null });
    expect(recover().actions).toEqual([]);
  });
});

test('an approved repair is dropped if the fault ends while it waits', () => {
  const { cluster, recover } = approved(crash, { factsAgeMs: null });
  cluster.set('shop/web-1', { state: 'running', ready: true }).run(60);
  expect(recover().actions).toEqual([]);
});

test('a rival does not displace an approved plan that waits', () => {
  const { cluster, recover } = approved(crash, { factsAgeMs: null });
  const { options } = cluster.agent;
  Object.assign(options, {
    playbooks: options.playbooks.map((playbook) => ({ ...playbook, name: `rival-${playbook.name}` })),
  });
  cluster.run(60);
  expect(recover().actions).toEqual([restart]);
  expect(statesOf(cluster)).toEqual(['requested', 'approved']);
});

test('a crash loop does not end while an old snapshot shows the instance between two crashes', () => {
  const cluster = Object.assign(new FaultyCluster({ playbooks: [] }), { latencyMs: 30_000 }).run(10);
  cluster.set('shop/web-1', { restarts: 4, startedAtMs: cluster.nowMs }).run(4);
  expect(Object.assign(cluster, { isSilent: true }).run(90).open()).toHaveLength(1);
  expect(Object.assign(cluster, { isSilent: false }).run(60).open()).toEqual([]);
});

describe('lost telemetry', () => {
  const silence = (cluster: FaultyCluster, seconds: number) => Object.assign(cluster, { isSilent: true }).run(seconds);

  test('is not assumed between the polls of a slow engine', () => {
    const cluster = Object.assign(new FaultyCluster(), { latencyMs: 30_000 }).run(10);
    expect(silence(cluster, 120).open()).toEqual([]);
    expect(silence(cluster, 150).open()).toEqual(['telemetry-lost']);
  });

  test('of an engine is a notice, and a page only after three minutes', () => {
    const cluster = silence(new FaultyCluster().run(10), 190);
    expect(cluster.pages).toEqual([expect.stringContaining('This pages if it lasts 3 min')]);
    expect(cluster.run(20).pages.at(-1)).toContain('homeostat ack');
  });

  test.each([0, 20_000])('pages within a minute if nothing listens, after a latency of %d ms', (latencyMs) => {
    const cluster = new FaultyCluster().run(10);
    cluster.agent.monitor.latencyMs.set('engine', latencyMs);
    cluster.agent.monitor.problems.set('engine', {
      text: 'connect ECONNREFUSED /run/docker.sock',
      atMs: cluster.nowMs,
    });
    expect(silence(cluster, 70).pages[0]).toContain('homeostat ack');
  });

  test.each(['queried', 'pushed'] as const)(
    'of a node is one incident, which hides neither a %s alert nor a crash',
    (trust) => {
      const cluster = new FaultyCluster().set('', { nodeId: 'node-1' });
      const sample = {
        kind: 'metric',
        source: 'engine',
        name: 'memory.usage',
        unit: 'By',
        type: 'gauge',
        value: 1,
      } as const;
      // Their samples stop one after another, and one instance never had any.
      for (const { id } of cluster.instances.slice(0, 3))
        for (let count = 0; count < 3; count++)
          cluster.run(4).observe({ ...sample, entity: { kind: 'instance', id }, observedAtMs: cluster.nowMs });
      const subjects = () => [...cluster.agent.knowledge.incidents.values()].map(({ entity }) => entity.id);
      expect(cluster.run(120).pages).toHaveLength(1);
      expect(subjects()).toEqual(['node-1']);
      const labels = { alertname: 'DiskFails', node: 'node-1', severity: 'critical' };
      const texts = { summary: 'it fails', runbookUrl: null, query: null };
      const alerts = [
        { fingerprint: 'f', labels, ...texts, startedAtMs: cluster.nowMs, endedAtMs: null, silencedBy: [] },
      ];
      const report = { kind: 'alerts', source: 'prometheus', alerts, silences: [], areSymptoms: true } as const;
      cluster.observe({ ...report, observedAtMs: cluster.nowMs }, trust).run(10);
      expect(subjects()).toEqual(['node-1', 'node-1']);
      crash(cluster).run(20);
      expect(subjects()).toContain('shop/web-1');
    },
  );

  test('that comes and goes is told once, and pages once when it stays', () => {
    const lost = (at: string, lasts: string) => `{ at: ${at}, kind: telemetry-lost, target: zone-b, lasts: ${lasts} }`;
    const agent = startAgent({ faults: `[${lost('1m', '150s')}, ${lost('5m', '10m')}]` });
    agent.runForMs(8 * 60_000);
    expect([agent.notes.map(({ kind }) => kind), agent.ofType('call')]).toEqual([['notice'], []]);
    agent.runForMs(4 * 60_000);
    expect(agent.ofType('call')).toHaveLength(1);
  });
});
