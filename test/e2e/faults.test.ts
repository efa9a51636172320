import { afterAll, afterEach, beforeAll, describe, expect, onTestFailed, onTestFinished, test } from 'vitest';
import type { EntityRef } from '../../model/entity.ts';
import type { EngineQueryResult } from '../../views/agent-api.ts';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, createSite, startAgent } from './fixture/agent.ts';
import { type DockerTestCluster, startCluster, streamLeaderOf } from './fixture/cluster.ts';
import { containerState, docker } from './fixture/docker.ts';
import { isNightly } from './fixture/nightly.ts';
import { until } from './fixture/until.ts';

/*
 * Injects faults with plain Docker commands, each into a different container of one cluster, under one agent with the
 * example's policy. Results are read from Docker and from the journal.
 */
describe.runIf(canRun('docker', 'example-image'))('faults on a real cluster', () => {
  let cluster: DockerTestCluster;
  let agent: AgentProcess;

  beforeAll(async () => {
    cluster = startCluster({ name: 'faults', subnet: '172.28.101', workers: 6 });
    agent = await startAgent(await createSite(cluster));
    await agent.untilReady();
    // Start the leak for a later test now: it takes about two minutes to detect and does not affect the other faults.
    docker('kill', '--signal', 'USR2', cluster.container('worker-6'));
  });

  afterEach(() => onTestFailed(() => console.error(agent.timeline())));

  afterAll(async () => {
    await agent?.stop();
    cluster?.down();
  });

  /** Actions on one instance that reached the engine, one entry per action. */
  function effectsOn(shortName: string) {
    const of = ({ id }: EntityRef) => id === cluster.container(shortName);
    return agent.records('action').filter(({ spec, state }) => of(spec.target) && state === 'intended');
  }

  /** Expects exactly one action and one outcome, both from the same decision. */
  async function expectOneRepair(shortName: string): Promise<void> {
    const { decisionId } = await until(`an action on ${shortName}`, 60_000, () => effectsOn(shortName)[0] ?? null);
    const outcome = await agent.untilRecord('outcome', 120_000, (found) => found.decisionId === decisionId);
    expect(outcome).toMatchObject({ result: 'succeeded' });
    expect(effectsOn(shortName)).toHaveLength(1);
    expect(agent.records('outcome').filter((found) => found.decisionId === decisionId)).toHaveLength(1);
  }

  test('a killed worker is back within 60 s with one action, one outcome and one decision', async () => {
    const killedAtMs = Date.now();
    docker('kill', cluster.container('worker-1'));
    await until('worker-1 runs', 60_000, () => cluster.running('worker-1'), agent.timeline);
    await expectOneRepair('worker-1');
    await cluster.untilHealthy('worker-1', 30_000);
    expect(cluster.starts('worker-1', killedAtMs)).toBe(1);
  });

  test('`describe` shows what the engines report about a container and a queue', async () => {
    const linesOf = async (entity: string) => {
      const { answers } = JSON.parse((await agent.cli('describe', entity)).stdout) as { answers: EngineQueryResult[] };
      return answers.flatMap(({ question, lines }) => lines.map((line) => `${question} ${line}`)).join('\n');
    };
    const broker = await linesOf(cluster.container('broker-1'));
    expect(broker).toMatch(/^health \S+ passed/m);
    expect(broker).toMatch(/^logs \d{4}-\S+Z .*JetStream/m);
    expect(await linesOf('queue/orders')).toMatch(/^copies +consumer \S+: \d+ pending/m);
  });

  test('a paused worker is recovered', async () => {
    docker('pause', cluster.container('worker-2'));
    await until('worker-2 runs', 120_000, () => cluster.running('worker-2'), agent.timeline);
    await expectOneRepair('worker-2');
    await cluster.untilHealthy('worker-2', 30_000);
  });

  test('a killed broker is back and no other broker was touched', async () => {
    const others = ['broker-1', 'broker-3'];
    const startedAt = () => others.map((name) => containerState(cluster.container(name)).startedAt);
    const before = startedAt();
    docker('kill', cluster.container('broker-2'));
    await until('broker-2 runs', 120_000, () => cluster.running('broker-2'), agent.timeline);
    await expectOneRepair('broker-2');
    await cluster.untilHealthy('broker-2', 60_000);
    expect(startedAt()).toEqual(before);
    expect(others.flatMap(effectsOn)).toEqual([]);
  });

  test('a worker that was disconnected from the network is reconnected', async () => {
    const name = cluster.container('worker-4');
    const networks = () =>
      Object.keys(JSON.parse(docker('inspect', '--format', '{{json .NetworkSettings.Networks}}', name)));
    const [network] = networks();
    docker('network', 'disconnect', network!, name);
    await until('worker-4 is connected', 120_000, () => networks().length > 0, agent.timeline);
    await expectOneRepair('worker-4');
  });

  test('a leaking worker is restarted before its limit', async () => {
    const name = cluster.container('worker-6');
    await until('worker-6 is restarted', 240_000, () => effectsOn('worker-6').length > 0, agent.timeline);
    await expectOneRepair('worker-6');
    await cluster.untilHealthy('worker-6', 30_000);
    expect(containerState(name).killedForMemory).toBe(false);
    expect(cluster.sawOutOfMemory('worker-6')).toBe(false);
  });

  test('an OOM-killed worker is restarted', async () => {
    // The agent may get ahead of a leak. So another process fills the container at once, with the worker as the kernel's victim.
    const fill =
      "fs.writeFileSync('/proc/1/oom_score_adj', '1000'); Array.from({ length: 64 }, () => Buffer.alloc(2 ** 24, 1))";
    docker('exec', '--detach', cluster.container('worker-3'), 'node', '-e', fill);
    await until('worker-3 is out of memory', 60_000, () => cluster.sawOutOfMemory('worker-3'));
    await until('worker-3 runs', 60_000, () => cluster.running('worker-3'), agent.timeline);
    await expectOneRepair('worker-3');
  });

  test('every action on an instance so far corresponds to one injected fault', () => {
    const targets = agent
      .records('action')
      .filter(({ state, spec }) => state === 'intended' && spec.target.kind === 'instance')
      .map(({ spec }) => spec.target.id);
    const expected = ['worker-1', 'worker-2', 'worker-3', 'worker-4', 'broker-2', 'worker-6'].map(cluster.container);
    expect(targets.sort()).toEqual(expected.sort());
  });
});

/** Uses its own cluster, because a full disk may deadlock a broker and stall the consumers. */
if (isNightly)
  test.runIf(canRun('docker', 'example-image'))(
    'a leader whose disk was full for a moment is restarted before any other broker',
    async () => {
      const cluster = startCluster({ name: 'full', subnet: '172.28.101', workers: 4 });
      onTestFinished(cluster.down, 60_000);
      const agent = await startAgent(await createSite(cluster));
      onTestFinished(agent.stop, 60_000);
      await agent.untilReady();
      const leader = streamLeaderOf(cluster);
      // JetStream gives up at the first failed write, and does not retry once space is free.
      const fill = 'dd if=/dev/zero of=/data/fill bs=1M count=200 2>/dev/null; sleep 5; rm /data/fill';
      docker('exec', cluster.container(leader), 'sh', '-c', fill);
      const { spec, decisionId } = await agent.untilRecord('action', 150_000, (one) =>
        one.spec.target.id.includes('broker'),
      );
      expect(spec).toMatchObject({ name: 'instance.restart', target: { id: cluster.container(leader) } });
      // This server version sometimes never catches up again; the agent must then report a failure.
      const { result } = await agent.untilRecord('outcome', 240_000, (one) => one.decisionId === decisionId);
      expect(['succeeded', 'failed']).toContain(result);
      if (result === 'succeeded') await cluster.untilHealthy(leader, 60_000);
    },
    540_000,
  );
