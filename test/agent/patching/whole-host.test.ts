import { describe, expect, test } from 'vitest';
import { lastRollout } from '../../../agent/knowledge/rollouts.ts';
import type { HostService } from '../../../model/cluster/host-services.ts';
import { PatchingAgent, patchPolicy } from '../../fixtures/fake-hosts/agent.ts';
import type { FakeHost, FakeHosts } from '../../fixtures/fake-hosts/engine.ts';

type Change = Partial<HostService> | null;
const running = {
  name: 'queue.service',
  state: 'running',
  kind: 'daemon',
  restarts: 0,
  isRecycled: false,
  run: 'a',
} as const;
const queue = (change: Change): HostService[] =>
  change === null ? [] : [{ ...running, startsAtBoot: true, restartRule: 'allowed', packages: [], ...change }];
const allows = { install: true, reboot: true, noRestartOf: [] };
const isPatched = ({ installed }: FakeHost) => installed === '1.1';

function agentWith(reports: FakeHosts['reports'], patching = {}, more = {}) {
  const rules = [{ id: 'all', effect: 'auto', actions: ['*', 'node.restart-services'], why: 'a test' }];
  const agent = new PatchingAgent(patchPolicy(patching, { rules, ...more }), { zones: ['a', 'a', 'a'] });
  agent.engine.reports = (host) => ({ allows, services: [], ...reports(host) });
  return agent.run(4);
}
function rollOut(agent: PatchingAgent) {
  agent.start();
  return agent.untilEnd().rollout()!.state;
}
const undone = ({ state }: PatchingAgent) =>
  JSON.stringify(lastRollout(state.knowledge)!.hosts[0]!.undone).match(/(?<="code":")[\w-]+/g) ?? [];
const boots = ({ engine }: PatchingAgent) => engine.hosts.map((one) => one.boots);

describe('a service that is not listed', () => {
  const failed = { state: 'failed' } as const;
  test.each<[string, Change, Change, string]>([
    ['fails', {}, failed, 'rolled-back'],
    ['stops', {}, null, 'rolled-back'],
    ['is renamed', {}, { name: 'new.service', aliases: ['queue.service'] }, 'succeeded'],
    ['is renamed and fails', {}, { name: 'new.service', aliases: ['queue.service'], ...failed }, 'rolled-back'],
    ['stops while another starts', {}, { name: 'new.service' }, 'rolled-back'],
    ['keeps restarting', {}, { state: 'restarting' }, 'rolled-back'],
    ['was idle and fails', null, failed, 'rolled-back'],
    ['had failed before', failed, failed, 'succeeded'],
    ['is started on demand and exits', { kind: 'on-demand' }, null, 'succeeded'],
    ['belongs to a timer and fails', { kind: 'task' }, { kind: 'task', ...failed }, 'succeeded'],
    ['is ignored and fails', { name: 'flaky.service' }, { name: 'flaky.service', ...failed }, 'succeeded'],
  ])('%s', (_what, before, after, state) => {
    const agent = agentWith((host) => ({ services: queue(isPatched(host) ? after : before) }), {
      ignoreServices: ['flaky'],
    });
    expect(rollOut(agent.publish('1.1'))).toBe(state);
    expect(agent.states().h2).toBe(state === 'succeeded' ? 'patched' : 'pending');
  });

  test.each([
    [1, false, 'succeeded'],
    [2, false, 'rolled-back'],
    [5, true, 'succeeded'],
  ])('restarts %i times in the soak, across a crash of the agent (did so before: %s)', (count, isRecycled, state) => {
    let restarts = 3;
    const agent = agentWith(() => ({ services: queue({ restarts, isRecycled }) })).publish('1.1');
    agent.start();
    agent.until(() => agent.states().h1 === 'soaking').crash();
    restarts += count;
    expect(agent.untilEnd().rollout()!.state).toBe(state);
  });

  test.each([
    [false, 'allowed', ['left-stale', 'restart-not-opted-in']],
    [true, 'unsafe', ['left-stale', 'restart-unsafe']],
    [true, 'forbidden', ['left-stale', 'restart-forbidden']],
    [true, 'allowed', []],
  ] as const)(
    'is restarted, or plan and result say why not (opted in: %s, %s)',
    (restartServices, restartRule, left) => {
      const agent: PatchingAgent = agentWith(
        (host) => ({
          services: queue({ restartRule, packages: ['shop'] }),
          staleUnits:
            isPatched(host) && !agent.engine.effects.includes(`node.restart-services ${host.id}`)
              ? ['queue.service']
              : [],
        }),
        { restartServices },
      );
      agent.publish('1.1').start();
      expect([undone(agent), undone(agent.untilEnd()), agent.rollout()!.state]).toEqual([left, left, 'succeeded']);
    },
  );
});

describe('the settings of a host', () => {
  test('without reboots, the update is installed, units restart, and the reboot is reported', () => {
    const agent = agentWith(() => ({ allows: { ...allows, reboot: false } }), { rebootWhenDue: true });
    expect(rollOut(agent.publish('1.1', undefined, { needsReboot: true }))).toBe('succeeded');
    expect([agent.versions(), boots(agent), undone(agent)]).toEqual([
      ['1.1', '1.1', '1.1'],
      [0, 0, 0],
      ['reboot-left-due', 'reboot-forbidden'],
    ]);
  });

  test('a host that may not install is left out, and a unit that may not restart is reported', () => {
    const agent = agentWith(({ id }) => ({
      allows: { ...allows, install: id !== 'h3', noRestartOf: ['shop.service'] },
    }));
    expect(rollOut(agent.publish('1.1'))).toBe('succeeded');
    expect([agent.versions(), undone(agent)]).toEqual([
      ['1.0/1.1', '1.0/1.1', '1.0'],
      ['left-stale', 'restart-not-in-actions'],
    ]);
  });

  test('a host with an older forced command is patched, even if that refuses the reboot', () => {
    const agent = new PatchingAgent();
    agent.engine.reports = (host) => ({ allows, isRebootDue: isPatched(host) });
    agent.engine.refused.add('node.reboot');
    expect(rollOut(agent.publish('1.1', undefined, { needsReboot: true }))).toBe('succeeded');
    expect([agent.versions(), undone(agent)]).toEqual([
      ['1.1', '1.1', '1.1'],
      ['services-not-reported', 'reboot-left-due', 'reboot-not-done'],
    ]);
  });
});

describe('a reboot that is due', () => {
  const due = (host: FakeHost) => ({ isRebootDue: host.boots === 0 });
  const optIn = { rebootWhenDue: true };

  test('is only reported, unless both the policy and the host allow it', () => {
    for (const agent of [
      agentWith(due),
      agentWith(() => ({ isRebootDue: true, allows: { ...allows, reboot: false } }), optIn),
    ])
      expect(agent.start()).toMatchObject({ rollout: null, undone: { length: 3 } });
  });

  test('reaches one host at a time after one approval, and once only although the agent crashes', () => {
    const agent = agentWith(due, optIn, { mode: 'guarded' });
    expect(agent.start().effect).toBe('ask');
    agent.answer('approve');
    agent
      .until(() => boots(agent)[0] === 1)
      .crash()
      .untilEnd();
    expect([agent.rollout()!.state, boots(agent), agent.mostDown]).toEqual(['succeeded', [1, 1, 1], 1]);
  });

  test('is not repeated if it does not help', () => {
    const agent = agentWith(() => ({ isRebootDue: true }), optIn);
    expect([rollOut(agent), agent.start().rollout]).toEqual(['succeeded', null]);
  });

  test('follows a patch only where that asks for it', () => {
    const agent = agentWith((host) => (isPatched(host) && host.id === 'h2' ? due(host) : {}), optIn).publish('1.1');
    expect([rollOut(agent), boots(agent), agent.versions()]).toEqual(['succeeded', [0, 1, 0], ['1.1', '1.1', '1.1']]);
    expect(agent.engine.effects).not.toContain('instance.restart h2');
  });

  test.each([
    [true, 'stopped', [1, 0, 0]],
    [false, 'succeeded', [1, 1, 1]],
  ])('stops at the canary if a service does not return that starts at boot (%s)', (startsAtBoot, state, booted) => {
    const agent = agentWith((host) => ({ ...due(host), services: queue(host.boots ? null : { startsAtBoot }) }), optIn);
    expect([rollOut(agent), boots(agent)]).toEqual([state, booted]);
  });

  test('skips a host with an inhibitor', () => {
    const agent = agentWith(due, optIn);
    agent.engine.obstacles = ({ id }) => (id === 'h2' ? [{ kind: 'inhibitor', detail: 'backup' }] : []);
    expect([rollOut(agent), boots(agent), agent.states().h2]).toEqual(['succeeded', [1, 0, 1], 'skipped']);
  });

  test.each([
    ['inhibitor', 'succeeded'],
    ['no-initramfs', 'rolled-back'],
  ] as const)('is not made if the installation is followed by %s', (kind, state) => {
    const agent = agentWith(() => ({})).publish('1.1', undefined, { needsReboot: true });
    agent.engine.obstacles = (host) => (isPatched(host) ? [{ kind, detail: '' }] : []);
    expect([rollOut(agent), boots(agent)]).toEqual([state, [0, 0, 0]]);
  });
});

test('restarts are not decided on a listing from the middle of the installation', () => {
  let isListingOld = true;
  const job = { actionId: 'D-1.2', operation: 'install', state: 'running', failure: null, detail: '' } as const;
  const agent = agentWith((host) => (isPatched(host) && isListingOld ? { job } : {})).publish('1.1');
  agent.start();
  agent.until(() => isPatched(agent.engine.hosts[0]!)).run(20);
  const actions = () => [...agent.state.knowledge.decisions.values()].flatMap((one) => [...one.actions.values()]);
  expect([agent.states().h1, actions().at(-1)!.spec.name]).toEqual(['patching', 'node.patch']);
  isListingOld = false;
  expect(agent.untilEnd().rollout()!.state).toBe('succeeded');
});
