import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type ServerProcess, startPrometheus } from '../servers/prometheus.ts';
import { type AgentProcess, freePort, openSite, startAgent } from './fixture/agent.ts';
import { docker, type EventRecorder, recordEvents } from './fixture/docker.ts';
import { until } from './fixture/until.ts';

/* Real leaks under the unchanged examples/policies/stateless.yaml, judged by a client's account and Docker's events. */

const id = `e2e-leaks-${process.pid}`;
const subnet = '172.28.214';
const cacheAddress = `${subnet}.10`;
const policy = join(import.meta.dirname, '../../examples/policies/stateless.yaml');
const named = (name: string) => `${id}-${name}`;
const leaking = ['api-1', 'api-2', 'api-3', 'solo-1'].map(named);

function run(name: string, options: readonly string[], command: readonly string[]): void {
  docker('run', '--detach', '--name', named(name), '--label', `test=${id}`, ...options, id, ...command);
}

const managed = (workload: string) => [
  ...['--network', id, '--network-alias', workload, '--memory', '256m', '--memory-swap', '256m'],
  ...['--label', `homeostat.cluster=${id}`, '--label', `homeostat.workload=${workload}`],
];

function startLeaking(workload: string, replica: number, mibPerMinute: number, more: readonly string[] = []): void {
  run(`${workload}-${replica}`, [...managed(workload), ...more], ['node', 'server.mjs', `${mibPerMinute}`]);
}

function startCache(): void {
  const bounded = ['--maxmemory', '170mb', '--maxmemory-policy', 'allkeys-lru', '--save', ''];
  run('cache-1', [...managed('cache'), '--ip', cacheAddress], ['redis-server', ...bounded]);
  const beside = ['--network', `container:${named('cache-1')}`, '--restart', 'on-failure'];
  run('exporter', beside, ['prometheus-redis-exporter', '-redis.addr', 'redis://127.0.0.1:6379']);
  run('writer', beside, ['node', 'fill-redis.mjs', '36']);
}

describe.runIf(canRun('docker', 'prometheus', 'redis'))('leaks on Docker', { retry: 0 }, () => {
  let agent: AgentProcess;
  let prometheus: ServerProcess;
  let events: EventRecorder;

  beforeAll(async () => {
    execFileSync(join(import.meta.dirname, 'leaks/build-image'), [id, process.execPath]);
    docker('network', 'create', '--subnet', `${subnet}.0/24`, '--ip-range', `${subnet}.128/25`, id);
    const folder = mkdtempSync(join(tmpdir(), `${id}-`));
    prometheus = await startPrometheus(folder, { redis: `${cacheAddress}:9121` }, { interval: '5s' });
    startCache();
    for (const replica of [1, 2, 3]) startLeaking('api', replica, 34);
    startLeaking('solo', 1, 28, ['--label', 'homeostat.surge=true']);
    const [config, stateDir] = [join(folder, 'homeostat.yaml'), join(folder, 'state')];
    mkdirSync(stateDir, { mode: 0o700 });
    const integrations = [{ kind: 'docker' }, { kind: 'prometheus', url: `http://${prometheus.address}` }];
    const api = { host: '127.0.0.1', port: await freePort() };
    writeFileSync(config, JSON.stringify({ version: 1, cluster: { id }, policy, stateDir, integrations, api }));
    agent = await startAgent(openSite(config, stateDir, policy), { program: ['cli/main.ts', 'run'] });
    await agent.untilReady(120_000);
    events = recordEvents(`test=${id}`);
    run('client', ['--network', id], ['node', 'client.mjs', 'api', 'solo']);
  }, 240_000);

  afterAll(async () => {
    events?.stop();
    await agent?.stop();
    await prometheus?.kill();
    const all = docker('ps', '--all', '--quiet', '--filter', `label=test=${id}`).split('\n').filter(Boolean);
    if (all.length > 0) docker('rm', '--force', ...all);
    docker('network', 'rm', id);
    docker('rmi', id);
  }, 120_000);

  const account = () => JSON.parse(docker('logs', '--tail', '20', named('client')).split('\n').at(-1) ?? '');
  const plansThatRan = () =>
    agent.records('outcome').flatMap(({ decisionId, result, atMs }) => {
      const plan = agent.records('plan').find((record) => record.decisionId === decisionId);
      return plan === undefined ? [] : { ...plan, result, endedAtMs: atMs };
    });

  test('three replicas and a single one are renewed with no failed request, and a bounded Redis is left alone', async () => {
    await until('four plans end', 540_000, () => plansThatRan().length >= leaking.length, agent.timeline, 1_000);
    const before = account();
    await until(
      'more requests are made',
      30_000,
      () => account().solo.served > before.solo.served + 30,
      undefined,
      1_000,
    );
    const [plans, { api, solo }] = [plansThatRan(), account()];
    const renewals = plans.map(({ cause, prevents, atMs, endedAtMs }) => [cause.entity.id, prevents, endedAtMs - atMs]);
    const notes = agent.records('notification').map(({ note }) => `${note.kind}: ${note.title}`);
    process.stderr.write(`${JSON.stringify({ api, solo, renewals, notes })}\n`);

    expect(plans.map(({ cause, result }) => `${cause.entity.id} ${result}`).sort(), agent.timeline()).toEqual(
      leaking.map((name) => `${name} succeeded`),
    );
    expect({ api: api.failed, solo: solo.failed }).toEqual({ api: 0, solo: 0 });
    for (const name of leaking) expect(events.namesSince(name, 0), name).not.toContain('oom');
    for (const [index, plan] of plans.slice(1).entries())
      expect(
        agent.records('action').find(({ decisionId }) => decisionId === plan.decisionId)?.atMs,
      ).toBeGreaterThanOrEqual(plans[index]?.endedAtMs ?? 0);
    expect(events.namesSince(named('solo-2'), 0)).toContain('destroy');

    expect(docker('exec', named('cache-1'), 'redis-cli', 'info', 'stats')).toMatch(/evicted_keys:[1-9]/);
    expect(events.namesSince(named('cache-1'), 0)).toEqual([]);
    expect(agent.records('incident').filter(({ entity }) => entity.id.includes('cache'))).toEqual([]);
    // The leaks return sooner than the default change budget allows, which is the only reason to page.
    const pages = agent.records('notification').filter(({ kind }) => kind === 'page');
    expect(pages.filter(({ note }) => note.reason?.code !== 'GUARD_CHANGE_BUDGET')).toEqual([]);
  }, 600_000);
});
