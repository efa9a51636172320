import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, assert, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { ActionCall, EngineActionResponse } from '../../agent/ports.ts';
import { openIntegrationState } from '../../daemon/integration-state.ts';
import { checkDocker } from '../../engines/docker/check.ts';
import { dockerActuator } from '../../engines/docker/docker-actuator.ts';
import { dockerCollector } from '../../engines/docker/docker-collector.ts';
import { ContainerVersionHistory } from '../../engines/docker/versions.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { canRun } from '../servers/availability.ts';
import { docker, systemClock, systemTimer } from './docker-cluster.ts';
import { awaitCallback, lastPart, watchCollector } from './watch-collector.ts';

const cluster = `contract-members-${process.pid}`;
const clusterLabel = `homeostat.cluster=${cluster}`;
const [front, back] = [`${cluster}-front`, `${cluster}-back`];
const nameOf = (shortName: string) => `${cluster}-${shortName}`;

/** Starts an idle container in the cluster, with a secret in its environment. */
function run(
  shortName: string,
  labels: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
  from = image,
): void {
  const all = Object.entries(labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]);
  const own = ['--name', nameOf(shortName), '--network', front, '--env', 'TOKEN=hunter2-hunter2', ...flags];
  docker('run', '-d', '--label', clusterLabel, ...own, ...all, from, 'sleep', '600');
}

let image: string;
let stateDir: string;
let last = 0;
const toStop: (() => void)[] = [];

/** Creates the collector and actuator of a freshly started agent process. */
function startAgentProcess() {
  const store = openIntegrationState(join(stateDir, 'kept.json'), 'docker', (problem) => expect.unreachable(problem));
  const versions = new ContainerVersionHistory();
  const collector = dockerCollector({
    label: clusterLabel,
    clock: systemClock,
    timer: systemTimer,
    intervalMs: 500,
    store,
    versions,
  });
  const actuator = dockerActuator({ label: clusterLabel, ...collector, versions });
  const watched = watchCollector(collector, null);
  toStop.push(() => collector.stop());
  const listed = () => lastPart(watched.observations)?.instances?.map(({ id }) => id.slice(cluster.length + 1)) ?? null;
  const workload = (workloadId: string) =>
    lastPart(watched.observations)?.workloads?.find(({ id }) => id === workloadId);
  /** Calls the actuator as the guard would: with the generation from the latest inventory. */
  async function apply(spec: ActionSpec, timeoutMs = 30_000, more: Partial<ActionCall> = {}) {
    last += 1;
    const target = workload(spec.target.id);
    assert(target, `${spec.target.id} is not in the inventory`);
    const about = { actionId: `D-4.${last}`, incidentId: 'INC-0004', epoch: 1, timeoutMs } as const;
    const call = { ...about, spec, generation: `${target.desired}@${target.version}`, ...more };
    const containers = () =>
      docker('ps', '--all', '--filter', `label=${clusterLabel}`, '--format', '{{.ID}} {{.State}}');
    const before = containers();
    const foreseen = await awaitCallback(null, (done) => actuator.preflight?.(call, done));
    expect(containers(), 'after the preflight').toBe(before);
    const answer = await awaitCallback<EngineActionResponse>(null, (done) => actuator.apply(call, done));
    expect(foreseen).toEqual(answer.status === 'refused' ? answer : { status: 'possible' });
    return answer;
  }
  return {
    ...watched,
    end: () => collector.stop(),
    untilListed: (...shortNames: string[]) => watched.until(() => listed()?.sort().join() === shortNames.join()),
    desired: (id: string) => workload(id)?.desired ?? null,
    removals: () =>
      watched.observations
        .flatMap((one) => (one.kind === 'event' && one.name === 'instance.removed' ? [one.entity.id] : []))
        .sort(),
    scale: (id: string, to: number, timeoutMs?: number) =>
      apply({ name: 'workload.scale', target: { kind: 'workload', id }, params: { to } }, timeoutMs),
    rollBack: (id: string, toVersion: string) =>
      apply({ name: 'workload.rollback', target: { kind: 'workload', id }, params: { toVersion } }),
    takeBack: (spec: ActionSpec) => apply(spec, 60_000, { isReturn: true }),
    workload,
  };
}

function settingsOf(shortName: string) {
  const [found] = JSON.parse(docker('inspect', nameOf(shortName)));
  const networks: Record<string, { Aliases: string[] | null }> = found.NetworkSettings.Networks;
  return {
    state: found.State.Status,
    env: found.Config.Env,
    stopSignal: found.Config.StopSignal,
    memory: found.HostConfig.Memory,
    compose: Object.entries(found.Config.Labels).filter(([key]) => key.startsWith('com.docker.compose.')),
    networks: Object.entries(networks)
      .map(([name, { Aliases }]) => [name, (Aliases ?? []).filter((alias) => !found.Id.startsWith(alias)).sort()])
      .sort(),
  };
}

describe.runIf(canRun('docker', 'example-image'))('containers removed externally from a real Docker Engine', () => {
  beforeAll(() => {
    const build = fileURLToPath(new URL('../../examples/docker-cluster/build-image', import.meta.url));
    image = execFileSync(build, { encoding: 'utf8' }).trim();
    stateDir = mkdtempSync(join(tmpdir(), 'homeostat-members-'));
    for (const network of [front, back]) docker('network', 'create', network);
    run('gateway-1', { 'homeostat.workload': 'gateway', 'homeostat.desired': '1' });
  });
  afterEach(() => {
    for (const stop of toStop.splice(0)) stop();
  });
  afterAll(() => {
    const left = docker('ps', '-aq', '--filter', `label=${clusterLabel}`).split('\n');
    docker('rm', '-f', ...left);
    for (const network of [front, back]) docker('network', 'rm', network);
    rmSync(stateDir, { recursive: true });
  });

  test('all containers of a workload are recreated with their settings, even if removed while no agent ran', async () => {
    const workers = ['worker-1', 'worker-2', 'worker-3'];
    for (const worker of workers) {
      const flags = ['--memory', '32m', '--stop-signal', 'SIGINT', '--network-alias', 'workers'];
      run(worker, { 'homeostat.workload': 'worker', 'homeostat.desired': '3' }, flags);
    }
    const originalSettings = workers.map(settingsOf);
    const removeAll = () => docker('rm', '-f', ...workers.map(nameOf));

    const first = startAgentProcess();
    await first.untilListed('gateway-1', ...workers);
    removeAll();
    await first.untilListed('gateway-1');
    await first.until(() => first.removals().length === 3);
    expect(first.removals()).toEqual(workers.map(nameOf));
    expect(first.desired('worker')).toBe(3);
    expect(await first.scale('worker', 3)).toMatchObject({ status: 'ok' });
    expect(workers.map(settingsOf)).toEqual(originalSettings);
    await first.untilListed('gateway-1', ...workers);
    first.end();

    removeAll();
    const second = startAgentProcess();
    await second.untilListed('gateway-1');
    await second.until(() => new Set(second.removals()).size === 3);
    expect(second.desired('worker')).toBe(3);
    const answer = await second.scale('worker', 3);
    expect(answer).toMatchObject({ status: 'ok' });
    expect(workers.map(settingsOf)).toEqual(originalSettings);

    const file = join(stateDir, 'kept.json');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readFileSync(file, 'utf8')).toContain('hunter2');
    expect(JSON.stringify([first.observations, second.observations, answer])).not.toContain('hunter2');
    removeAll();
  });

  test('a Docker Compose service is restored after a forced removal, but not after Compose scaled it down', async () => {
    const labelsOf = (number: number) => ({
      'com.docker.compose.project': 'shop',
      'com.docker.compose.service': 'api',
      'com.docker.compose.container-number': String(number),
      'com.docker.compose.config-hash': 'a1',
      'com.docker.compose.oneoff': 'False',
    });
    const names = ['shop-api-1', 'shop-api-2', 'shop-api-3'];
    for (const [index, name] of names.entries()) {
      run(name, labelsOf(index + 1), ['--network-alias', 'api', '--network-alias', nameOf(name)]);
      docker('network', 'connect', '--alias', 'api-inside', back, nameOf(name));
    }
    const originalSettings = names.map(settingsOf);
    const agent = startAgentProcess();
    await agent.untilListed('gateway-1', ...names);
    expect(agent.desired('shop-api')).toBe(3);
    docker('rm', '-f', ...names.map(nameOf));
    await agent.untilListed('gateway-1');
    await agent.until(() => agent.desired('shop-api') === 3);
    expect(await agent.scale('shop-api', 3)).toMatchObject({ status: 'ok' });
    expect(names.map(settingsOf)).toEqual(originalSettings);
    await agent.untilListed('gateway-1', ...names);

    // Same steps as `docker compose up --scale api=2`.
    docker('stop', '-t', '0', nameOf('shop-api-3'));
    docker('rm', nameOf('shop-api-3'));
    await agent.untilListed('gateway-1', 'shop-api-1', 'shop-api-2');
    expect(agent.desired('shop-api')).toBe(2);
  });

  test.each([
    ['kept', { status: 'ok' }, 'v1'],
    ['pruned', { status: 'refused', detail: expect.stringContaining('is no longer on this host') }, 'v2'],
  ])('a rollback to an image that was %s', async (id, response, runningVersion) => {
    const earlierImage = docker('commit', '--change', `LABEL release=${id}`, nameOf('gateway-1'));
    onTestFinished(() => {
      docker('rm', '-f', nameOf(id));
      if (id === 'kept') docker('rmi', earlierImage);
    });
    const agent = startAgentProcess();
    const deploy = (version: string, from: string) => {
      const labels = { 'homeostat.workload': id, 'homeostat.desired': '1', 'homeostat.role': 'worker' };
      run(
        id,
        { ...labels, 'homeostat.version': version },
        ['--stop-timeout', '1', '--env', `RELEASE=${version}`],
        from,
      );
      return agent.until(() => agent.workload(id)?.version === version);
    };
    await deploy('v1', earlierImage);
    docker('rm', '-f', nameOf(id));
    await deploy('v2', image);
    if (id === 'pruned') docker('rmi', earlierImage);
    expect(await agent.rollBack(id, 'v1')).toMatchObject(response);
    expect(settingsOf(id)).toMatchObject({
      state: 'running',
      env: expect.arrayContaining([`RELEASE=${runningVersion}`]),
    });
  });

  /** Deploys two versions of a workload with one replica, which may write anywhere. */
  async function agentAfterRelease(id: string) {
    const agent = startAgentProcess();
    for (const version of ['v1', 'v2']) {
      if (version === 'v2') docker('rm', '-f', nameOf(`${id}-1`));
      const labels = { 'homeostat.workload': id, 'homeostat.desired': '1', 'homeostat.version': version };
      const flags = ['--stop-timeout', '1', '--restart', 'always', '--user', '0', '--env', `RELEASE=${version}`];
      run(`${id}-1`, labels, flags);
      await agent.until(() => agent.workload(id)?.version === version);
    }
    return agent;
  }

  const namesOf = (id: string) =>
    docker('ps', '-a', '--filter', `name=${nameOf(id)}`, '--format', '{{.Names}}')
      .split('\n')
      .sort();

  test('replicas that were added before a rollback can be removed after it', async () => {
    const agent = await agentAfterRelease('grown');
    expect(await agent.scale('grown', 2)).toMatchObject({ status: 'ok' });
    await agent.until(() => agent.desired('grown') === 2);
    expect(await agent.rollBack('grown', 'v1')).toMatchObject({ status: 'ok' });
    await agent.until(() => agent.workload('grown')?.version === 'v1' && agent.desired('grown') === 2);
    expect(await agent.scale('grown', 1)).toMatchObject({ status: 'ok' });
    await agent.until(() => agent.desired('grown') === 1);
    expect(namesOf('grown')).toEqual([nameOf('grown-1')]);
  });

  test('a return keeps the containers that have written files, and removes the others', async () => {
    const agent = await agentAfterRelease('writer');
    const target = { kind: 'workload', id: 'writer' } as const;
    const write = (name: string) => docker('exec', nameOf(name), 'sh', '-c', 'echo order > /orders.db');
    const keeps = { status: 'ok', detail: expect.stringContaining('is kept stopped, because it wrote /orders.db') };
    await agent.scale('writer', 3);
    await agent.until(() => agent.desired('writer') === 3);
    write('writer-2');
    expect(await agent.takeBack({ name: 'workload.scale', target, params: { to: 1 } })).toMatchObject(keeps);
    await agent.until(() => agent.desired('writer') === 1);
    write('writer-1');
    expect(await agent.takeBack({ name: 'workload.rollback', target, params: { toVersion: 'v1' } })).toMatchObject(
      keeps,
    );
    await agent.until(() => agent.workload('writer')?.version === 'v1');

    const [running, ...kept] = namesOf('writer');
    expect([running, kept.length, agent.desired('writer')]).toEqual([nameOf('writer-1'), 2, 1]);
    for (const name of kept) {
      expect(docker('inspect', '-f', '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}', name)).toBe('exited no');
      expect(docker('diff', name)).toContain('/orders.db');
    }
  });

  test('doctor asks for the replica count of a service, but not of a one-off container', async () => {
    run('mailer', { 'homeostat.workload': 'mailer' });
    run('migration', { 'homeostat.workload': 'migration', 'com.docker.compose.oneoff': 'True' });
    const findings = await checkDocker('/var/run/docker.sock', clusterLabel, AbortSignal.timeout(30_000));
    expect(findings.map(({ says }) => says)).toContain('no desired replica count is declared for mailer');
  });

  test('a scale-in that takes longer than one call is resumed by the next', async () => {
    // As process 1, `sleep` ignores SIGTERM, so each removal takes the whole grace period.
    run('slow-1', { 'homeostat.workload': 'slow', 'homeostat.desired': '1' });
    const agent = startAgentProcess();
    await agent.until(() => agent.desired('slow') === 1);
    expect(await agent.scale('slow', 3)).toMatchObject({ status: 'ok' });
    await agent.until(() => agent.desired('slow') === 3);
    expect(await agent.scale('slow', 1, 25_000)).toMatchObject({ status: 'partial', resumable: true });
    await agent.until(() => agent.desired('slow') === 2);
    expect(await agent.scale('slow', 1)).toMatchObject({ status: 'ok' });
    expect(docker('ps', '-a', '--filter', `name=${nameOf('slow')}`, '--format', '{{.Names}}')).toBe(nameOf('slow-1'));
  });
});
