import { describe, expect, test } from 'vitest';
import { emptyLoadHistory, LoadForecast, loadForecastIntervalMs } from '../../../agent/capacity/load-forecast.ts';
import { decideVerdictWithoutHints } from '../../../agent/guard/decide.ts';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import { hostLoadHistoryKey } from '../../../agent/patching/load.ts';
import type { AgentCommand } from '../../../model/command.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Plan } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { approvalsView } from '../../../views/approvals.ts';
import { PatchingAgent, patchingStartMs, patchPolicy } from '../../fixtures/fake-hosts/agent.ts';

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const atNight = { windows: [{ cron: '0 2 * * *', lasts: '4h' }] };
const allPatched = ['1.1', '1.1', '1.1'];
/** When the agent first sees an update that is published at the start. */
const firstSeenAtMs = patchingStartMs + 10_000;
const isSoaking = (agent: PatchingAgent, host: string) => () => agent.states()[host] === 'soaking';

describe('what is patched', () => {
  test('nothing is patched without a `patching:` section, whatever the rules allow', () => {
    const agent = new PatchingAgent(patchPolicy(null)).publish('1.1');
    expect(agent.start()).toMatchObject({
      effect: 'deny',
      message: renderStatement(statement('patching-not-configured')),
    });
    expect([agent.run(30).engine.effects, agent.rollout()]).toEqual([[], null]);
  });

  test.each([
    [{}, { security: false }, renderStatement(statement('not-a-security-update'))],
    [{ updates: 'all' }, { security: false }, null],
    [{ urgency: 'critical' }, {}, renderStatement(statement('below-urgency', { urgency: 'critical' }))],
    [{ urgency: 'high' }, {}, null],
    [{}, { held: true }, renderStatement(statement('package-held'))],
    [{ packages: { exclude: ['sh*'] } }, {}, 'shop is excluded'],
    [{ hosts: { include: ['db*'] } }, {}, 'h1 is excluded'],
    [
      { minAge: '1d', minAgeExploited: '0s' },
      {},
      renderStatement(statement('update-too-new', { dueAtMs: firstSeenAtMs + dayMs })),
    ],
    [{ minAge: '1d', minAgeExploited: '0s' }, { urgency: 'critical' }, null],
  ] as const)('under %j, an update with %j is left out for: %s', (patching, update, why) => {
    const agent = new PatchingAgent(patchPolicy(patching)).publish('1.1', undefined, update);
    const planned =
      why === null ? { rollout: { id: 'R-1' } } : { rollout: null, leftOut: [{ why: expect.stringContaining(why) }] };
    expect(agent.command({ type: 'plan-rollout' }, 'unix:nobody')).toMatchObject({ patch: planned });
    expect(agent.rollout()).toBeNull();
  });

  test('no update is said to be due only once package lists have been read', () => {
    const agent = new PatchingAgent();
    const start = () => agent.command({ type: 'start-rollout', retry: false });
    expect(start()).toMatchObject({ patch: { effect: 'auto', rollout: null } });

    agent.engine.reportsPackages = false;
    agent.run(4);
    expect(start()).toMatchObject({ patch: { effect: 'deny', rollout: null } });
  });

  test.each([
    [{ windows: [{ cron: 'at night', lasts: '1h' }] }, 'cron "at night"'],
    [{ startOutsideWindow: ['oncal'] }, 'oncal is not a group'],
    [{ packages: { exclude: ['*-dev'] } }, 'must be a name, or a prefix'],
  ])('a policy with %j is refused', (patching, message) => {
    expect(() => patchPolicy(patching)).toThrow(message);
  });
});

describe('when a rollout runs', () => {
  test("at the start of the window in the policy's time zone, if there is no forecast", () => {
    const agent = new PatchingAgent(patchPolicy(atNight, { timezone: 'Asia/Seoul' })).publish('1.1').run(30);
    const timing = renderStatement(statement('window-start-without-forecast'));
    expect(agent.rollout()).toMatchObject({ state: 'planned', startAtMs: patchingStartMs + 5 * hourMs, timing });
    expect(agent.engine.effects).toEqual([]);
  });

  test('at the quietest time of the forecast', () => {
    const load = new LoadForecast(emptyLoadHistory());
    for (let atMs = patchingStartMs - 5 * dayMs; atMs <= patchingStartMs; atMs += loadForecastIntervalMs) {
      // Lowest at 04:00.
      load.record(atMs, 0.5 - 0.4 * Math.cos(((atMs - 4 * hourMs) / dayMs) * 2 * Math.PI) + 0.002 * Math.sin(atMs));
      load.refresh();
    }
    const learned = new Map([[hostLoadHistoryKey, JSON.stringify(load.history)]]);
    const { startAtMs, timing } = new PatchingAgent(patchPolicy(atNight), {}, learned)
      .publish('1.1')
      .run(12)
      .rollout()!;
    expect(timing).toBe(renderStatement(statement('quietest-in-window', { ratio: 0.1, atFirstRatio: 0.15 })));
    expect(Math.abs(startAtMs! - patchingStartMs - 16 * hourMs)).toBeLessThanOrEqual(40 * minuteMs);
  });

  test('outside the window only if started by a group that the policy names', () => {
    const agent = new PatchingAgent(patchPolicy({ ...atNight, startOutsideWindow: ['oncall'] })).publish('1.1').run(12);
    expect(agent.start({ by: 'unix:otto' })).toMatchObject({ effect: 'deny' });
    expect(agent.command({ type: 'start-rollout', retry: false }, 'unix:nobody')).toMatchObject({
      code: 'COMMAND_NOT_ALLOWED',
    });
    expect(agent.start()).toMatchObject({ effect: 'auto', rollout: { id: 'R-1' } });
    expect(agent.untilEnd().versions()).toEqual(allPatched);
  });

  test('a rollout finishes its host when the window closes, and resumes in the next', () => {
    const agent = new PatchingAgent(patchPolicy({ windows: [{ cron: '*/5 * * * *', lasts: '1m' }] }))
      .publish('1.1')
      .run(200);
    expect(agent.rollout()).toMatchObject({
      state: 'paused',
      startAtMs: patchingStartMs + 5 * minuteMs,
      counts: { patched: 1 },
    });
    expect(agent.untilEnd().rollout()).toMatchObject({ id: 'R-1', state: 'succeeded' });
  });

  test('an incident on another host pauses it until that is resolved', () => {
    const agent = new PatchingAgent().publish('1.1');
    agent.start();
    agent.until(isSoaking(agent, 'h1')).engine.host('h3').isStopped = true;
    agent.until(() => agent.rollout()!.state === 'paused', 60);
    expect([agent.rollout()!.why, agent.states().h2]).toEqual([
      renderStatement(statement('paused-for-incident', { incident: 'INC-0001' })),
      'pending',
    ]);
    agent.engine.host('h3').isStopped = false;
    expect(agent.untilEnd().versions()).toEqual(allPatched);
  });
});

describe('the approval', () => {
  const openApprovals = (agent: PatchingAgent) => approvalsView(agent.state.knowledge, agent.nowMs);
  const kernel = { isKernel: true, needsReboot: true };

  test('of a kernel update is requested once, survives a crash, and covers every host', () => {
    const agent = new PatchingAgent(patchPolicy({}, { mode: 'guarded' })).publish('1.1', undefined, kernel);
    expect(agent.start().effect).toBe('ask');
    expect(openApprovals(agent.crash().run(60))).toMatchObject([
      { planHash: agent.rollout()!.planHash, does: { length: 3 } },
    ]);
    expect([agent.engine.effects, agent.answer('approve').ok]).toEqual([[], true]);
    expect(agent.run(4).crash().untilEnd().versions()).toEqual(allPatched);
    expect(agent.records.filter((one) => one.type === 'approval' && one.state === 'requested')).toHaveLength(1);
    expect([...agent.state.knowledge.incidents.values()].map(({ state }) => state)).toEqual(['resolved']);
  });

  test('is requested again when the plan changes, but not after a denial', () => {
    const agent = new PatchingAgent(patchPolicy({ ...atNight, approval: 'always' })).publish('1.1').run(12);
    const first = agent.rollout()!.planHash;
    agent.answer('approve');
    expect(agent.publish('1.2').run(12).rollout()).toMatchObject({ id: 'R-2', state: 'waiting-approval' });
    expect(openApprovals(agent).map(({ planHash }) => planHash === first)).toEqual([false]);
    agent.answer('deny');
    expect([agent.run(60).rollout()!.state, openApprovals(agent)]).toEqual(['aborted', []]);
  });

  test('is required once for all hosts if the rollback package cannot be fetched', () => {
    const agent = new PatchingAgent().publish('1.1');
    agent.engine.gone.add('1.0');
    const { planHash } = agent.start().rollout!;
    expect(agent.run(60).rollout()).toMatchObject({
      state: 'waiting-approval',
      why: expect.stringContaining(renderStatement(statement('no-rollback-asks', { host: 'h1', packages: ['shop'] }))),
    });
    expect([agent.rollout()!.planHash === planHash, agent.engine.effects]).toEqual([false, ['node.fetch-packages h1']]);
    agent.answer('approve');
    expect(agent.untilEnd().versions()).toEqual(allPatched);
  });

  test('that is revoked ends the rollout', () => {
    const agent = new PatchingAgent(patchPolicy({ approval: 'always' })).publish('1.1');
    const decisionId = agent.start().rollout!.approvalId!;
    agent.answer('approve');
    agent.until(isSoaking(agent, 'h1')).command({ type: 'revoke', decisionId, reason: null });
    expect([agent.untilEnd().rollout()!.state, agent.versions()]).toEqual(['aborted', ['1.1', '1.0', '1.0']]);
  });
});

describe('the guard', () => {
  const entity = { kind: 'cluster', id: 'c' } as const;
  const by = (command: AgentCommand) => (agent: PatchingAgent) => agent.command(command);
  const load = (more: object) => (agent: PatchingAgent) =>
    agent.push({ type: 'policy', policy: patchPolicy({}, more), mode: 'autonomous', problem: null });
  const freeze = load({ windows: { freeze: { cron: '0 0 * * *', lasts: '1d', effect: 'deny', why: 'a sale' } } });
  const resume = by({ type: 'resume', why: '' });

  test.each([
    ['a pause', by({ type: 'pause', why: '', now: false }), resume],
    [
      'STOP',
      (one: PatchingAgent) => one.push({ type: 'stop', why: 'test' }),
      (one: PatchingAgent) => resume(one.push({ type: 'stop', why: null })),
    ],
    ['a hold', by({ type: 'hold', entity, forMs: hourMs, why: '' }), by({ type: 'release', entity, why: '' })],
    ['a freeze', freeze, load({})],
    ['keepHealthy', load({ limits: { keepHealthy: { worker: 3 } } }), load({ limits: { keepHealthy: { worker: 2 } } })],
  ])('delays the next host during %s', (_, begin, end) => {
    const agent = new PatchingAgent().publish('1.1');
    agent.start();
    begin(agent.until(isSoaking(agent, 'h1')));
    expect(agent.run(70).versions()).toEqual(['1.1', '1.0', '1.0']);
    end(agent);
    expect(agent.untilEnd().versions()).toEqual(allPatched);
  });

  test('lets a drained host finish during a freeze, and a host interrupted by STOP finish after the resume', () => {
    const agent = new PatchingAgent(patchPolicy(), { drains: true }).publish('1.1');
    agent.start();
    freeze(agent.until(() => agent.engine.host('h1').cordoned));
    expect(agent.run(70).states()).toEqual({ h1: 'patched', h2: 'pending', h3: 'pending' });
    load({})(agent).until(() => agent.engine.host('h2').job?.operation === 'install');
    expect(agent.push({ type: 'stop', why: 'test' }).run(40).versions()[1]).toBe('1.0/1.1');
    resume(agent.push({ type: 'stop', why: null }));
    expect(agent.untilEnd().engine.effects.filter((one) => /(patch|cordon) h2/.test(one))).toEqual([
      'node.cordon h2',
      'node.patch h2 1.1',
      'node.uncordon h2',
    ]);
  });

  test.each([
    ['a quorum would be lost', patchPolicy(), { zones: ['a', 'a'], leader: 'h1' }, 'raft'],
    ['no rule allows it', patchPolicy({}, { rules: [] }), {}, 'node.fetch-packages'],
    ['an old wildcard is all that allows it', patchPolicy({}, { actionCatalogue: 2 }), {}, 'node.fetch-packages'],
  ])('denies the start if %s', (_, policy, hosts, message) => {
    const agent = new PatchingAgent(policy, hosts).publish('1.1');
    expect(agent.start()).toMatchObject({ effect: 'deny', message: expect.stringContaining(message) });
  });

  test('lets a wave take as many hosts at once as its limits allow', () => {
    const policy = patchPolicy({}, { limits: { targetsAtOnce: 4, keepHealthy: { worker: 5 } } });
    const agent = new PatchingAgent(policy, { zones: new Array(7).fill('a') });
    agent.engine.startMs = 40_000;
    agent.publish('1.1').start();
    expect([agent.untilEnd().rollout()!.state, agent.mostDown]).toEqual(['succeeded', 2]);
  });

  test('denies a version that is not in the plan, and an installation before its rollback package is stored', () => {
    const agent = new PatchingAgent().publish('1.1');
    agent.start();
    const { plan } = agent.until(() => agent.states().h1 === 'patching').state.knowledge.decisions.get('D-1')!;
    const effectOf = (one: Plan, stepIds?: string[]) =>
      evaluatePlan(agent.state, one, 'apply', agent.nowMs, stepIds, decideVerdictWithoutHints)!.checks.find(
        ({ name }) => name === 'patching',
      )!.effect;
    const other = JSON.parse(JSON.stringify(plan).replaceAll('"1.1"', '"6.6"'));
    expect([effectOf(plan), effectOf(other), effectOf(plan, ['patch'])]).toEqual(['auto', 'deny', 'deny']);
  });

  test('stop-after-step on a host stops the rollout, and leaves that host as it is', () => {
    const agent = new PatchingAgent().publish('1.1');
    agent.start();
    agent.until(() => agent.engine.host('h1').job?.operation === 'install');
    agent.command({ type: 'stop-after-step', decisionId: 'D-1', why: '' });
    expect([agent.untilEnd().rollout()!.state, agent.versions()]).toEqual(['stopped', ['1.0/1.1', '1.0', '1.0']]);
  });
});
