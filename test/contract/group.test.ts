import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream';
import { connect, nanos } from '@nats-io/transport-node';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { AgentGroupMember } from '../../engines/nats/group/member.ts';
import type { MetricPoint } from '../../model/telemetry/point.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import type { SourceRow } from '../../views/sources.ts';
import { type DaemonLab, startDaemonLab } from '../daemon/lab.ts';
import { canRun } from '../servers/availability.ts';
import { doctorOutputOf } from '../servers/integration-driver.ts';
import { type ServerProcess, startJetStream } from '../servers/prometheus.ts';

const pass = randomUUID().replace(/^./, 'p');
const flags = ['--user', 'agent', '--pass', pass];
const pollOptions = { timeout: 60_000, interval: 50 };
const upTo = (length: number) => Array.from({ length }, (_, index) => index);
let folder: string;
let server: ServerProcess;

function settingsOf(member: string) {
  const access = { servers: [`nats://${server.address}`], user: 'agent', passwordFile: join(folder, 'password') };
  return { ...access, group: 'lab', member, acts: 'a', replicas: 1 };
}

const doctor = (more = {}) => doctorOutputOf('jetstream', { ...settingsOf('a'), ...more });
const untilMembers = (count: number) =>
  expect.poll(async () => (await doctor()).match(/ok reads/g), pollOptions).toHaveLength(count);

async function asOwner(work: (manager: JetStreamManager) => Promise<unknown>): Promise<void> {
  const connection = await connect({ servers: server.address, user: 'agent', pass });
  await work(await jetstreamManager(connection)).finally(() => connection.close());
}

/** Sets how long a silent member stays registered. */
const setMemberTtl = (ms: number) =>
  asOwner(({ streams }) =>
    streams.update('homeostat-lab-members', { max_age: nanos(ms), duplicate_window: nanos(ms) }),
  );

function startProcess(member: string) {
  const args = [join(import.meta.dirname, 'group-member.ts'), JSON.stringify(settingsOf(member))];
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const received: string[] = [];
  createInterface(child.stdout).on('line', (line) => received.push(line));
  const kill = () => void child.kill('SIGKILL');
  onTestFinished(kill);
  return { heard: received, kill };
}

/**
 * Increments two series of each of 100 entities by one, so a sum is correct only if every earlier point was counted
 * once.
 */
const pointsAt = (observedAtMs: number): MetricPoint[] =>
  upTo(200).map((index) => {
    const entity = { kind: 'instance', id: `pod-${index % 100}` } as const;
    const of = {
      kind: 'metric',
      source: 'otlp',
      observedAtMs,
      entity,
      name: index < 100 ? 'in' : 'out',
      unit: '1',
    } as const;
    return { of, told: 1, isDelta: true, isCounter: true };
  });

async function survivesMemberKill(): Promise<void> {
  const [a, b, c] = [startProcess('a'), startProcess('b'), startProcess('c')];
  const ingress = new AgentGroupMember(settingsOf('door'), { ...systemTime, pathOf: (path) => path });
  ingress.start(
    () => {},
    () => {},
  );
  onTestFinished(() => ingress.stop());
  const sent: string[] = [];
  const send = async () => {
    const round = sent.length / 200 + 1;
    // Send twice, like an exporter that missed the response.
    for (const _ of upTo(2)) await expect.poll(() => ingress.spread(pointsAt(round)), pollOptions).toBe(true);
    sent.push(...pointsAt(round).map(({ of }) => `${of.entity.id} ${of.name} ${round} ${round}`));
  };
  const haveAllOnce = async (...members: (typeof a)[]) => {
    const received = () => members.flatMap((one) => one.heard);
    await expect.poll(() => new Set(received()).size, pollOptions).toBeGreaterThanOrEqual(sent.length);
    expect(received().sort()).toEqual(sent.toSorted());
    const entityCounts = members.map((one) => new Set(one.heard.map((line) => line.split(' ')[0])).size);
    expect(entityCounts.reduce((sum, count) => sum + count)).toBe(100);
    expect(Math.min(...entityCounts)).toBeGreaterThan(15);
  };
  await untilMembers(3);
  await setMemberTtl(6_000);
  for (const _ of upTo(20)) await send();
  await haveAllOnce(a, b, c);
  for (const round of upTo(30)) {
    await send();
    if (round === 10) a.kill();
  }
  await haveAllOnce(b, c);
  expect(await doctor()).toContain('FAIL the active member is not running');
  expect(await doctor({ acts: 'b' })).toContain('FAIL is configured with a different active member: a');
}

/** Starts a member whose simulated clock advances while the test polls. */
function startAlone() {
  const wall = new SimulationKernel(0);
  const member = new AgentGroupMember(settingsOf('a'), { clock: wall, timer: wall, pathOf: (path) => path });
  const values: number[] = [];
  const problems: string[] = [];
  const bySecond = new Map<number, number>();
  member.start(
    (samples) => {
      values.push(...samples.map(({ value }) => value));
      bySecond.set(wall.nowMs(), (bySecond.get(wall.nowMs()) ?? 0) + samples.length);
    },
    (problem) => problems.push(problem),
  );
  onTestFinished(() => member.stop());
  const eventually = <Value>(read: () => Value) =>
    expect.poll(() => {
      wall.runUntilMs(wall.nowMs() + 1_000);
      return read();
    }, pollOptions);
  return { member, values, problems, bySecond, soon: eventually };
}

async function serverFails(): Promise<void> {
  const { member, values, problems, soon: eventually } = startAlone();
  const send = (round: number) => member.spread(pointsAt(round).slice(0, 1));
  await eventually(() => send(1)).toBe(true);
  await asOwner((manager) => manager.jetstream().publish('homeostat.lab.points.0.x', '[{"of":{"kind":"event"}}]'));
  await eventually(() => problems.join()).toContain('messages that no agent wrote');
  await eventually(() => values).toEqual([1]);
  await server.kill();
  await eventually(() => problems.join()).toContain('the agent group is unreachable');
  expect(await send(2)).toBe(false);
  server = await startJetStream(folder, flags, server.address);
  for (const round of [1, 2]) await eventually(() => send(round)).toBe(true);
  await eventually(() => values).toEqual([1, 2]);
  await server.kill();
  server = await startJetStream(join(folder, 'new-disk'), flags, server.address);
  await eventually(() => send(3)).toBe(true);
  await eventually(() => values).toEqual([1, 2, 1]);
}

async function catchesUp(): Promise<void> {
  const { member, values, bySecond, soon: eventually } = startAlone();
  const pointValues = upTo(100).map((index) => [index / 100, index] as const);
  const points = pointsAt(1).map((point) => ({ ...point, told: pointValues }));
  await eventually(() => member.spread(points)).toBe(true);
  await eventually(() => values.length).toBe(20_000);
  expect(Math.max(...bySecond.values())).toBeLessThan(15_000);
}

const labStartMs = Date.UTC(2030, 5, 3, 12);

/** Builds an OTLP request with the latencies of twelve services at the given seconds. */
function latencies(seconds: readonly number[], msOf: (service: number) => number) {
  const resourceMetrics = upTo(12).map((service) => {
    const dataPoints = seconds.map((second) => ({
      timeUnixNano: `${labStartMs + 1_000 * second}000000`,
      asDouble: msOf(service) + Math.sin(second),
    }));
    return {
      resource: { attributes: [{ key: 'service.name', value: { stringValue: `shop-${service}` } }] },
      scopeMetrics: [{ metrics: [{ name: 'work.latency', gauge: { dataPoints } }] }],
    };
  });
  return { resourceMetrics };
}

async function startAgent(member: string, ...more: object[]): Promise<DaemonLab> {
  const sim = { kind: 'sim', scenario: join(import.meta.dirname, '../daemon/one-crash.yaml') };
  const lab = await startDaemonLab(
    JSON.stringify([sim, { kind: 'jetstream', ...settingsOf(member) }, ...more]),
    builtInIntegrations,
  );
  onTestFinished(() => lab.close());
  return lab;
}

async function seriesOf(lab: DaemonLab, source = 'jetstream'): Promise<number | undefined> {
  const { sources } = (await lab.call('/v1/sources')) as { sources: SourceRow[] };
  return sources.find(({ name }) => name === source)?.series;
}

const metrics = '/v1/otlp/v1/metrics';

async function onlyActiveMemberActs(): Promise<void> {
  const a = await startAgent('a');
  await untilMembers(1);
  // The agents' clocks advance only when the test advances them, but the server's clock is real.
  await setMemberTtl(600_000);
  const b = await startAgent('b');
  await untilMembers(2);
  let second = 0;
  const eventually = <Value>(read: () => Value) =>
    expect.poll(async () => {
      second += 1;
      await Promise.all([a.pass(1), b.pass(1)]);
      return read();
    }, pollOptions);
  const history = latencies(
    upTo(200).map((index) => 5 * (index - 200)),
    () => 100,
  );
  await eventually(() => b.call(metrics, history)).toEqual({});
  await eventually(() => Promise.all([seriesOf(a), seriesOf(b)])).toEqual([8, 4]);

  const suspects = () =>
    a.records().flatMap((one) => (one.type === 'signal' && one.trust === 'pushed' ? one.entity.id : []));
  await eventually(async () => {
    await a.call(
      metrics,
      latencies([second], (service) => (service === 1 ? 5_000 : 100)),
    );
    return suspects();
  }).toContain('shop-1');
  expect([await seriesOf(a), await seriesOf(b)]).toEqual([9, 4]);

  // Both agents observe the same worker crash.
  await Promise.all([a.pass(100), b.pass(100)]);
  const types = (lab: DaemonLab) => lab.records().map(({ type }) => type);
  await eventually(() => types(a)).toContain('action');
  expect(types(b)).toContain('incident');
  expect(types(b).filter((type) => type === 'action' || type === 'plan')).toEqual([]);
  expect(await b.call('/v1/pause', { why: 'a test' })).toMatchObject({ code: 'AGENT_STANDBY' });
  const paused = a.call('/v1/pause', { why: 'a test' });
  await eventually(async () => (await a.status()).paused).not.toBeNull();
  await paused;
}

async function noServer(): Promise<void> {
  await server.kill();
  const [split, bounded] = [await startAgent('a'), await startAgent('a', { kind: 'otlp', scope: { series: 3 } })];
  await Promise.all([split.pass(10), bounded.pass(10)]);
  const request = latencies([10], () => 100);
  expect(await split.call(metrics, request)).toMatchObject({ status: 503, code: 'NOT_SPREAD' });
  expect(await bounded.call(metrics, request)).toEqual({});
  await bounded.pass(2);
  expect(await seriesOf(bounded, 'otlp')).toBe(3);
}

describe.runIf(canRun('nats-server'))('a group of agents on a real JetStream', { timeout: 180_000 }, () => {
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'homeostat-group-'));
    writeFileSync(join(folder, 'password'), `${pass}\n`);
    server = await startJetStream(folder, flags);
  });
  afterEach(async () => {
    await server.kill();
    rmSync(folder, { recursive: true });
  });

  test(
    'when one of three members is killed, the other two receive every sample once, partitioned by entity',
    survivesMemberKill,
  );
  test(
    'a member skips invalid messages, resumes after a server restart, and starts over on an empty server',
    serverFails,
  );
  test('a backlog is delivered no faster than the agent can ingest it', catchesUp);
  test("the active member checks another member's anomaly itself, and no other member acts", onlyActiveMemberActs);
  test(
    'without the server, exporters are asked to retry; an agent with its own OTLP integration enforces its scope',
    noServer,
  );
});
