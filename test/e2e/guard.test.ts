import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, type AgentSite, createSite, type PolicyFile, startAgent } from './fixture/agent.ts';
import { type DockerTestCluster, startCluster } from './fixture/cluster.ts';
import { docker } from './fixture/docker.ts';
import { until } from './fixture/until.ts';

const twoSteps = fileURLToPath(new URL('fixture/playbooks', import.meta.url));

/** Tests events between a decision and its action on a real cluster. Each must result in at most one effect. */
describe.runIf(canRun('docker', 'example-image'))('the guard on a real cluster', () => {
  const victim = 'worker-4';
  let cluster: DockerTestCluster;
  let agents: AgentProcess[] = [];

  beforeAll(() => {
    cluster = startCluster({ name: 'guard', subnet: '172.28.107', workers: 4 });
  });

  beforeEach(() => cluster.repair());

  afterEach(async () => {
    for (const agent of agents) await agent.kill();
    agents = [];
  });

  afterAll(() => cluster?.down());

  /** Starts an agent that misbehaves as described in `fixture/meddled-agent.ts`. */
  const startFaultyAgent = (site: AgentSite, moment: string) =>
    start(site, { program: ['test/e2e/fixture/meddled-agent.ts', moment] });

  async function start(site: AgentSite, options: Parameters<typeof startAgent>[1]): Promise<AgentProcess> {
    const agent = await startAgent(site, options);
    agents.push(agent);
    onTestFailed(() => console.error(agent.timeline()));
    return agent;
  }

  /** @returns the time of the kill, Unix ms */
  function kill(): number {
    const atMs = Date.now();
    docker('kill', cluster.container(victim));
    return atMs;
  }

  const holding = (site: AgentSite) =>
    until('the facts are held back', 60_000, () => existsSync(join(site.stateDir, 'holding')), site.timeline);
  const releaseFacts = (site: AgentSite) => writeFileSync(join(site.stateDir, 'go'), '');
  const outcomeOf = (site: AgentSite, decisionId: string) =>
    site.untilRecord('outcome', 120_000, (outcome) => outcome.decisionId === decisionId);

  test('an agent paused while reading facts and resumed after its lease expired does nothing under its old epoch', async () => {
    const site = await createSite(cluster);
    const first = await startFaultyAgent(site, 'pause-looking');
    await first.untilReady();
    const killedAtMs = kill();
    await until('the first agent is paused', 60_000, first.paused, site.timeline);
    const second = await start(site, { standby: true });
    await second.untilReady();
    first.signal('SIGCONT');

    const outcome = await site.untilRecord('outcome', 120_000, () => true);
    expect(outcome.result).toBe('succeeded');
    await until('the first agent stands by', 30_000, async () => !(await first.ready()));
    expect(new Set(site.records('action').map(({ epoch }) => epoch))).toEqual(new Set([2]));
    expect(cluster.starts(victim, killedAtMs)).toBe(1);
  });

  test('an agent paused while acting and resumed after its lease expired never sends its call', async () => {
    const site = await createSite(cluster);
    const first = await startFaultyAgent(site, 'pause-acting');
    await first.untilReady();
    const killedAtMs = kill();
    await until('the first agent is paused', 60_000, first.paused, site.timeline);
    const second = await start(site, { standby: true });
    await second.untilReady();
    // The second agent reads back the first one's intent, finds the worker down, and completes the action with a start.
    await site.untilRecord('action', 60_000, ({ purpose, state }) => purpose === 'finish' && state === 'answered');
    first.signal('SIGCONT');

    const answered = join(site.stateDir, 'answer.json');
    await until('the call of the first agent ends', 60_000, () => existsSync(answered), site.timeline);
    // A call to a slow engine has more time. It then still reads the container, and finds that nothing is left to do.
    const { status, detail } = JSON.parse(readFileSync(answered, 'utf8'));
    expect(`${status}: ${detail}`).toMatch(/^refused: |^ok: \S+ already has been running/);
    await until('the first agent stands by', 30_000, async () => !(await first.ready()));
    expect(cluster.starts(victim, killedAtMs)).toBe(1);
    expect(await site.cli('audit', 'verify')).toMatchObject({ code: 0 });
  });

  test('a policy that changes between two steps stops the second one', async () => {
    const alone = (policy: PolicyFile) => {
      policy.mode = 'autonomous';
    };
    const site = await createSite(cluster, alone, (config) => {
      config.playbooks = [twoSteps];
    });
    const agent = await startFaultyAgent(site, 'hold-1');
    await agent.untilReady();
    const killedAtMs = kill();
    await holding(site);
    site.changePolicy(({ rules }) => {
      rules.push({ id: 'no-restarts', effect: 'deny', actions: ['instance.restart'], why: 'an audit is on' });
    });
    await site.untilRecord('control', 30_000, ({ event }) => event === 'policy-loaded');
    releaseFacts(site);

    const outcome = await site.untilRecord('outcome', 60_000, () => true);
    expect(outcome.result).toBe('error');
    expect(renderStatement(outcome.why)).toContain('no-restarts');
    expect(site.records('action').map(({ spec, state }) => [spec.name, state])).toEqual([
      ['instance.start', 'intended'],
      ['instance.start', 'answered'],
    ]);
    expect(cluster.starts(victim, killedAtMs)).toBe(1);
  });

  test('an approval is withdrawn when the facts change, before the click or after it', async () => {
    const site = await createSite(cluster, ({ rules }) => {
      for (const rule of rules) rule.effect = 'ask';
    });
    const agent = await startFaultyAgent(site, 'hold-0');
    await agent.untilReady();
    kill();
    const asked = await site.untilRecord('approval', 60_000, ({ state }) => state === 'requested');
    // New resource limits invalidate the plan's view of the instance; the container stays dead.
    docker('update', '--memory', '200m', '--memory-swap', '200m', cluster.container(victim));
    const gone = await site.untilRecord(
      'approval',
      60_000,
      ({ id, state }) => id === asked.id && state !== 'requested',
    );
    expect(['withdrawn', 'superseded']).toContain(gone.state);
    expect((await site.cli('approve', asked.id)).code).not.toBe(0);

    const again = await site.untilRecord(
      'approval',
      60_000,
      ({ id, state }) => id !== asked.id && state === 'requested',
    );
    expect(await site.cli('approve', again.id)).toMatchObject({ code: 0 });
    await holding(site);
    docker('update', '--memory', '220m', '--memory-swap', '220m', cluster.container(victim));
    releaseFacts(site);
    expect(await outcomeOf(site, again.id)).toMatchObject({ result: 'error' });
    await site.untilRecord('approval', 30_000, ({ id, state }) => id === again.id && state === 'withdrawn');
    expect(site.records('action')).toEqual([]);
    expect(cluster.running(victim)).toBe(false);
  });

  test('an action whose response was lost is read back and not repeated', async () => {
    const site = await createSite(cluster);
    const agent = await startFaultyAgent(site, 'lose-answer');
    await agent.untilReady();
    const killedAtMs = kill();
    const outcome = await site.untilRecord('outcome', 180_000, () => true);
    expect(outcome.result).toBe('succeeded');
    expect(site.records('action').map(({ state }) => state)).toEqual(['intended', 'unknown', 'answered']);
    expect(cluster.starts(victim, killedAtMs)).toBe(1);
  });
});
