import { describe, expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { statement } from '../../../model/statement.ts';
import { decisionView } from '../../../views/decision.ts';
import { PatchingAgent, patchPolicy } from '../../fixtures/fake-hosts/agent.ts';

const installs = ({ engine }: PatchingAgent) => engine.effects.filter((one) => one.startsWith('node.patch'));
const incidents = ({ state }: PatchingAgent) => [...state.knowledge.incidents.values()];

function started(agent: PatchingAgent, ...update: Parameters<PatchingAgent['publish']>): PatchingAgent {
  expect(agent.publish(...update).start().effect).toBe('auto');
  return agent;
}

describe('a good update', () => {
  test('reaches every host with one down at most, by one decision each, and opens no incident', () => {
    const agent = started(new PatchingAgent(), '1.1').untilEnd().run(60);
    expect(agent.rollout()).toMatchObject({ state: 'succeeded', counts: { patched: 3 } });
    expect(agent.engine.effects.slice(0, 3)).toEqual([
      'node.fetch-packages h1',
      'node.patch h1 1.1',
      'instance.restart h1',
    ]);
    expect([agent.versions(), agent.mostDown]).toEqual([['1.1', '1.1', '1.1'], 1]);
    expect([incidents(agent), agent.pages]).toEqual([[], []]);
    expect(agent.rollout()!.hosts.map(({ decisionIds }) => decisionIds)).toEqual([['D-1'], ['D-2'], ['D-3']]);
    expect(JSON.stringify(decisionView(agent.state.knowledge, 'D-1'))).toContain(
      renderStatement(
        statement('patch-of-host', {
          rollout: 'R-1',
          wave: 0,
          what: statement('patch-versions', { versions: ['shop=1.1'], more: 0 }),
          host: 'h1',
        }),
      ),
    );
  });

  test('restarts no unit that the package has restarted itself', () => {
    const agent = started(new PatchingAgent(patchPolicy(), { restartsItself: true }), '1.1').untilEnd();
    expect(agent.versions()).toEqual(['1.1', '1.1', '1.1']);
    expect(agent.engine.effects.filter((one) => one.startsWith('instance.'))).toEqual([]);
  });

  test('patches followers zone by zone, and the leader last after a transfer; a reboot opens no incident', () => {
    const hosts = { zones: ['a', 'b', 'a', 'b', 'a'], leader: 'h1' };
    const agent = started(new PatchingAgent(patchPolicy(), hosts), '1.1', undefined, { needsReboot: true }).untilEnd();
    expect(agent.rollout()!.hosts.map(({ host, wave }) => `${wave} ${host}`)).toEqual([
      '0 h3',
      '1 h5',
      '2 h2',
      '2 h4',
      '3 h1',
    ]);
    expect(agent.engine.effects.slice(-3)).toEqual([
      'replica.transfer-leader h1',
      'node.patch h1 1.1',
      'node.reboot h1',
    ]);
    expect([agent.rollout()!.state, agent.mostDown, incidents(agent.run(60))]).toEqual(['succeeded', 1, []]);
  });

  test('drains a node and returns it, but never lifts a cordon that an operator set, even at the last moment', () => {
    const agent = new PatchingAgent(patchPolicy(), { drains: true });
    agent.engine.host('h2').cordoned = true;
    started(agent, '1.1').until(() => agent.engine.host('h3').job !== null);
    agent.engine.host('h3').cordoned = true;
    agent.untilEnd();
    expect(agent.engine.effects.filter((one) => one.includes('h1')).map((one) => one.split(' ')[0])).toEqual([
      'node.fetch-packages',
      'node.cordon',
      'node.drain',
      'node.patch',
      'instance.restart',
      'node.uncordon',
    ]);
    expect(agent.engine.hosts.map(({ cordoned }) => cordoned)).toEqual([false, true, true]);
    expect(agent.rollout()!.counts).toEqual({ patched: 3 });
  });
});

describe('a bad update', () => {
  test.each(['crashes', 'slow'] as const)('that %s stops at the canary, is rolled back and pages', (defect) => {
    const agent = started(new PatchingAgent(patchPolicy(), { drains: true }), '1.1', defect).untilEnd(300);
    expect(agent.states()).toEqual({ h1: 'rolled-back', h2: 'pending', h3: 'pending' });
    expect(installs(agent)).toEqual(['node.patch h1 1.1', 'node.patch h1 1.0']);
    expect([agent.versions(), agent.engine.host('h1').cordoned]).toEqual([['1.0', '1.0', '1.0'], false]);
    expect(agent.pages.at(-1)).toMatchObject({
      severity: 2,
      text: expect.stringContaining(renderStatement(statement('rollout-rolled-back', { rollout: 'R-1' }))),
    });
    const playbooks = [...agent.state.knowledge.decisions.values()].filter(({ actions }) => actions.size > 0);
    expect(playbooks.map(({ plan }) => plan.playbook)).toEqual(['patch-host', 'patch-rollback']);
  });

  test("is retried only on an operator's request, but a newer version is rolled out", () => {
    const agent = started(new PatchingAgent(), '1.1', 'crashes').untilEnd().crash().run(10);
    expect(agent.start()).toMatchObject({ rollout: null, leftOut: [{ version: 'shop=1.1', hosts: 3 }] });
    expect(agent.start({ retry: true }).rollout).toMatchObject({ id: 'R-2' });
    expect(agent.untilEnd().rollout()!.state).toBe('rolled-back');
    expect(started(agent, '1.2').untilEnd().versions()).toEqual(['1.2', '1.2', '1.2']);
  });

  test('that fails late is also rolled back on the hosts of earlier waves', () => {
    const agent = new PatchingAgent(patchPolicy({ soak: '3m' }), { zones: ['a', 'a', 'a', 'a', 'a'] });
    agent.engine.lateMs = 240_000;
    started(agent, '1.1', 'crashes-later').untilEnd();
    expect(agent.rollout()).toMatchObject({ state: 'rolled-back', badVersions: ['shop=1.1'] });
    expect(agent.states()).toMatchObject({ h1: 'rolled-back', h2: 'rolled-back', h3: 'rolled-back' });
    expect(new Set(agent.versions())).toEqual(new Set(['1.0']));
  });

  test('whose installation breaks is rolled back', () => {
    const agent = new PatchingAgent();
    agent.engine.host('h1').failure = 'broken';
    expect(started(agent, '1.1').untilEnd().rollout()!.why).toContain(
      renderStatement(
        statement('package-job-failed', { failure: 'broken', why: statement('quoted', { text: 'broken' }) }),
      ),
    );
    expect([agent.states().h1, agent.versions()]).toEqual(['rolled-back', ['1.0', '1.0', '1.0']]);
  });

  test('that cannot be rolled back stops with a SEV1 page', () => {
    const agent = started(new PatchingAgent(), '1.1', 'crashes');
    agent.until(() => installs(agent).length === 1).engine.host('h1').failure = 'locked';
    expect([agent.untilEnd().rollout()!.state, agent.states().h1]).toEqual(['stopped', 'failed']);
    expect(agent.pages.at(-1)).toMatchObject({
      severity: 1,
      text: expect.stringContaining(
        renderStatement(
          statement('rollback-failed', {
            host: 'h1',
            why: statement('reason-with-detail', {
              code: 'STEP_REFUSED',
              detail: statement('about', { what: 'patch', why: statement('quoted', { text: 'locked' }) }),
            }),
          }),
        ),
      ),
    });
  });
});

describe('failures and unknown results', () => {
  const always = { windows: [{ cron: '0 * * * *', lasts: '1h' }] };

  test('a host that does not return stops the rollout, and no new rollout starts automatically', () => {
    const agent = new PatchingAgent(patchPolicy(always))
      .publish('1.1', 'never-boots', { needsReboot: true })
      .untilEnd();
    expect(agent.states()).toEqual({ h1: 'lost', h2: 'pending', h3: 'pending' });
    expect(agent.pages.at(-1)!.text).toContain(
      renderStatement(statement('host-did-not-return', { host: 'h1', withinMs: 120_000 })),
    );
    expect(agent.publish('1.2').run(60).rollout()).toMatchObject({ id: 'R-1', state: 'stopped' });
  });

  test('a soak without a measured SLO is no success', () => {
    const agent = started(new PatchingAgent(patchPolicy({ soak: '3m' })), '1.1');
    agent.until(() => agent.states().h1 === 'soaking').isMeasured = false;
    expect(agent.untilEnd().rollout()).toMatchObject({ state: 'stopped', counts: { unverified: 1, pending: 2 } });
  });

  test('a held lock is retried, and the node is in service meanwhile', () => {
    const agent = new PatchingAgent(patchPolicy(), { drains: true });
    const host = agent.engine.host('h1');
    host.failure = 'locked';
    started(agent, '1.1').until(() => agent.rollout()!.hosts[0]!.why?.includes('(locked)') ?? false);
    expect(host.cordoned).toBe(false);
    host.failure = null;
    expect(agent.untilEnd().rollout()!.counts).toEqual({ patched: 3 });
  });

  test('a dead mirror costs one host within the failure budget, and stops the rollout beyond it', () => {
    const [within, beyond] = [['h1'], ['h1', 'h2']].map((ids) => {
      const agent = new PatchingAgent(patchPolicy({ retries: 1 }));
      for (const id of ids) agent.engine.host(id).failure = 'mirror-unreachable';
      return started(agent, '1.1').untilEnd();
    });
    expect(within!.rollout()).toMatchObject({ state: 'succeeded', counts: { failed: 1, patched: 2 } });
    expect(within!.rollout()!.hosts[0]!.why).toBe(
      renderStatement(
        statement('host-given-up', {
          why: statement('package-job-failed', {
            failure: 'mirror-unreachable',
            why: statement('quoted', { text: 'mirror-unreachable' }),
          }),
          attempts: 2,
        }),
      ),
    );
    expect(beyond!.rollout()).toMatchObject({
      state: 'stopped',
      why: expect.stringContaining(
        renderStatement(
          statement('failure-budget-spent', {
            failures: 2,
            budget: 1,
            why: statement('package-job-failed', {
              failure: 'mirror-unreachable',
              why: statement('quoted', { text: 'mirror-unreachable' }),
            }),
          }),
        ),
      ),
    });
    expect(beyond!.pages).toHaveLength(1);
  });
});

describe('a crash of the agent', () => {
  const fresh = () => new PatchingAgent(patchPolicy({ soak: '6s' }), { zones: ['a', 'a'], drains: true });

  test.each([
    [undefined, ['node.patch h1 1.1', 'node.patch h2 1.1'], 'succeeded'],
    ['crashes', ['node.patch h1 1.1', 'node.patch h1 1.0'], 'rolled-back'],
  ] as const)('after any step changes nothing about the result (defect: %s)', (defect, expected, state) => {
    const reference = started(fresh(), '1.1', defect);
    const [fromMs, seconds] = [reference.nowMs, [0]];
    // Skip steps that record and change nothing: a crash there is the same as one at the step before.
    for (let written = 0; reference.rollout()!.endedAtMs === null; reference.tick()) {
      const now = reference.records.length + reference.engine.effects.length;
      if (now > written) seconds.push((reference.nowMs - fromMs) / 1_000);
      written = now;
    }
    expect(seconds.length).toBeGreaterThan(20);
    for (const second of seconds) {
      const agent = started(fresh(), '1.1', defect).run(second).crash().untilEnd();
      const cordoned = agent.engine.hosts.some((host) => host.cordoned);
      expect([installs(agent), agent.rollout()!.state, cordoned], `at ${second} s`).toEqual([expected, state, false]);
      expect([agent.versions(), agent.mostDown], `at ${second} s`).toEqual([reference.versions(), 1]);
    }
  });
});

describe('patch abort', () => {
  const abort = (agent: PatchingAgent, rollBack = false) =>
    agent.command({ type: 'abort-rollout', why: 'release', rollBack });

  test('returns a drained host to service unpatched', () => {
    const agent = started(new PatchingAgent(patchPolicy(), { drains: true }), '1.1');
    abort(agent.until(() => agent.engine.host('h1').cordoned));
    expect([agent.untilEnd().rollout()!.state, installs(agent), agent.pages]).toEqual(['aborted', [], []]);
    expect(agent.engine.host('h1').cordoned).toBe(false);
    expect(abort(agent)).toMatchObject({ ok: false, code: 'ROLLOUT_UNKNOWN' });
  });

  test('finishes a host whose installation has begun, and marks it unverified', () => {
    const agent = started(new PatchingAgent(), '1.1');
    abort(agent.until(() => agent.engine.host('h1').job?.operation === 'install'));
    expect([agent.untilEnd().states().h1, agent.versions()]).toEqual(['unverified', ['1.1', '1.0', '1.0']]);
  });

  test('can roll back what was patched, without blaming the version', () => {
    const agent = started(new PatchingAgent(), '1.1');
    abort(
      agent.until(() => agent.states().h2 === 'soaking'),
      true,
    );
    expect(agent.untilEnd().rollout()).toMatchObject({ state: 'aborted', badVersions: [] });
    expect(agent.versions()).toEqual(['1.0', '1.0', '1.0']);
  });
});
