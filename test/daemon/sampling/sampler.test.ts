import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { unwatchedResources } from '../../../agent/monitor/resources/unwatched.ts';
import { listDraftedProfiles, replaceProfile } from '../../../cli/commands/review/profiles.ts';
import { limitsBySetting } from '../../../collectors/prometheus/limits/limits-by-setting.ts';
import type { Config } from '../../../config/config.ts';
import { setInYaml } from '../../../config/edit-yaml.ts';
import { LimitDrafts } from '../../../daemon/sampling/limit-drafts.ts';
import { LimitQuestions } from '../../../daemon/sampling/limit-questions.ts';
import { isValidObservation } from '../../../daemon/validate-observations.ts';
import type { ResourceReading } from '../../../model/observation.ts';
import { resourceType } from '../../../model/prediction/resource.ts';
import { type Container, sampledStack, startMs } from './fixture.ts';

const MiB = 2 ** 20;
const descriptors = (open: number, limit = 1_024) => [`process 1 0 S 4 ${Math.round(open)} api`, `nofile 1 ${limit}`];
/** The clients are the second and third container of a stack. */
const clients = (first: number, second = 5) => [
  ...['listens 1538', `from ${Math.round(first)} 0200000A`, `from ${second} 0300000A`, 'sockets'],
];
const steady = (count: number): Container[] =>
  Array.from({ length: count }, (_, n) => ({ id: `idle${n}-1`, prints: () => descriptors(20) }));
type Stack = ReturnType<typeof sampledStack>;
const readingsOf = ({ monitor }: Stack, name: string) =>
  monitor.resources.flatMap(({ reading }) => (reading.type.name === name ? reading : []));
function readingOf(stack: Stack, id: string, name: string, used: number, limit: number | null = null): ResourceReading {
  const [entity, observedAtMs] = [{ kind: 'instance', id } as const, stack.state.nowMs];
  const type = resourceType(name);
  return { kind: 'resource', source: 'docker', observedAtMs, entity, type, part: null, role: 'usage', used, limit };
}

function tempFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-sampling-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

describe('the schedule', () => {
  test('a steady container is sampled once a minute, and a leaking one several times as often', async () => {
    const stack = sampledStack([{ id: 'api-1', prints: (s) => descriptors(20 + 1.6 * s) }, ...steady(9)]);
    await stack.run(480);
    const countOf = (id: string) => stack.runs.filter((run) => run.id === id).length;
    expect(countOf('idle0-1')).toBe(8);
    expect(countOf('api-1')).toBeGreaterThan(35);
    expect(stack.emitted.every(isValidObservation)).toBe(true);
  });

  test.each([10, 100])('%d containers stay within 0.002 core each, even if all of them leak', async (count) => {
    const stack = sampledStack(steady(count).map(({ id }) => ({ id, prints: (s) => descriptors(20 + 1.6 * s) })));
    await stack.run(600);
    expect((stack.runs.length * 75) / 600_000).toBeLessThan(0.002 * count);
    expect(stack.runs.length).toBeGreaterThan(12 * count);
  });

  test('nothing is read or run under the emergency stop, and sampling goes on after it', async () => {
    const stack = sampledStack(steady(1));
    stack.state.isStopped = true;
    await stack.run(120);
    expect([stack.runs, stack.reads]).toEqual([[], []]);
    stack.state.isStopped = false;
    await stack.run(10);
    expect([stack.runs.length, stack.reads.length]).toEqual([1, 1]);
  });

  test.each([
    ['false', undefined, ['descriptors', 'connections', 'disk']],
    ['[sessions, reach]', undefined, ['descriptors', 'connections', 'disk']],
    ['[processes]', 'processes', ['connections', 'disk']],
    ['true', 'processes connections space', []],
  ])('`looks: %s` samples %s, and the rest is listed as not watched', async (looks, sampled, unwatched) => {
    const prints = () => [...descriptors(20), 'sockets', 'space 4096 100 50 0 0 /data'];
    const stack = sampledStack([{ id: 'api-1', prints }], looks);
    await stack.run(10);
    expect(stack.runs[0]?.exec[4]).toBe(sampled);
    expect(unwatchedResources(stack.monitor).map(({ resources }) => resources[0])).toEqual(unwatched);
    expect(readingsOf(stack, 'disk')).toHaveLength(Number(looks === 'true'));
  });

  test('an image without a shell is tried once an hour, and is listed as not watched', async () => {
    const stack = sampledStack([{ id: 'api-1', prints: () => null }]);
    await stack.run(600);
    expect(stack.runs).toHaveLength(1);
    expect(unwatchedResources(stack.monitor)).toMatchObject([{ workloadIds: ['api'] }]);
  });

  test.each([
    [95, 0],
    [50, 1],
  ])('a container with %d of 100 processes gets %d samples', async (used, count) => {
    const stack = sampledStack(steady(1));
    await stack.run(10, () => stack.ingest(readingOf(stack, 'idle0-1', 'threads', used, 100)));
    expect(stack.runs).toHaveLength(count);
    expect(readingsOf(stack, 'threads').every((reading) => reading.used === used)).toBe(true);
  });
});

describe('volumes', () => {
  const volumes = (usedBlocks: number) => [
    ...['mount 8:1 /etc/hosts', 'mount 0:70 /', 'mount 7:0 /data', 'space 4096 9000000 5000000 0 0 /etc/hosts'],
    ...['space 4096 9000000 5000000 0 0 /', `space 4096 65536 ${65_536 - usedBlocks} 1000 900 /data`],
  ];

  test('a file system that several containers see is reported once', async () => {
    const stack = sampledStack(['a-1', 'b-1'].map((id) => ({ id, prints: () => volumes(100) })));
    await stack.run(30);
    expect(readingsOf(stack, 'disk').map(({ entity, part }) => `${entity.id} ${part}`)).toEqual([
      'host null',
      'a-1 /data',
    ]);
    expect(readingsOf(stack, 'inodes')).toMatchObject([{ used: 100, limit: 1_000 }]);
  });

  test.each([
    ['true', '/data/dump*'],
    ['[space]', undefined],
  ])('under `looks: %s`, the files that fill a volume are %s', async (looks, name) => {
    const parts = (s: number) => ['part 0 90000 1 /data/state', `part 0 ${800 * s} ${s} /data/dump*`];
    const stack = sampledStack([{ id: 'a-1', prints: (s) => [...volumes(12_000 + 100 * s), ...parts(s)] }], looks);
    await stack.run(180);
    expect(stack.limitOf('a-1', 'disk.usage{volume=/data}', 0).consumer?.name).toBe(name);
    expect(stack.runs.filter(({ exec }) => exec.includes('/data'))).toHaveLength(name ? 2 : 0);
  });
});

describe('limits', () => {
  const database = (prints: Container['prints'], looks?: string) =>
    sampledStack(
      [
        { id: 'db-1', command: 'postgres -c max_connections=80', ...(prints && { prints }) },
        { id: 'api-1' },
        { id: 'cron-1' },
      ],
      looks,
    );

  test('the client whose connections grow is named, and not the one that has most', async () => {
    const stack = database((s) => clients(2 + s / 10, 40));
    await stack.run(200);
    expect(stack.limitOf('db-1', 'resource.connections', 62)).toMatchObject({
      limit: { value: 77, kind: 'cliff', setting: 'max_connections', statedBy: 'profile' },
      consumer: { kind: 'peer', instanceId: 'api-1', workloadId: 'api' },
    });
  });

  test('sockets that a server has not closed count, and blame no client', async () => {
    const stack = database((s) => [...clients(10), `unclosed ${Math.round(s / 10)}`]);
    await stack.run(200);
    expect(readingsOf(stack, 'connections').at(-1)?.used).toBeGreaterThan(30);
    expect(stack.limitOf('db-1', 'resource.connections', 35).consumer).toMatchObject({ kind: 'process' });
  });

  test.each([
    ['false', 44],
    ['true', 15],
  ])('with `looks: %s`, a database with 50 processes has %d connections', async (looks, used) => {
    const stack = database(() => clients(10), looks);
    await stack.run(20, () => stack.ingest(readingOf(stack, 'db-1', 'threads', 50)));
    expect(readingsOf(stack, 'connections').at(-1)?.used).toBe(used);
    expect(stack.limitOf('db-1', 'resource.threads', 50).limit?.kind).toBe('ceiling');
    expect(stack.limitOf('db-1', 'resource.threads', 50, 60).limit).toMatchObject({ value: 60, kind: 'cliff' });
  });

  test.each([
    [16, 'gauge', 0],
    [45, 'argument', 1],
  ])('beside 15 sockets, a gauge of %d connections leaves the limit to the %s', async (used, source, ownReadings) => {
    const stack = database(() => clients(10));
    await stack.run(10);
    const { nowMs } = stack.state;
    const about = { kind: 'command', source: 'commands', observedAtMs: nowMs, startedAtMs: nowMs } as const;
    const run = { list: 'gauges', name: 'db-connections', purpose: '', result: 'passed', lines: [] } as const;
    const place = { entity: { kind: 'workload', id: 'db' }, instanceId: 'db-1' } as const;
    stack.ingest({ ...about, ...run, ...place, gauge: { used, limit: 50 } }, 'queried');
    expect(stack.limitOf('db-1', 'resource.connections', 15).limit?.source).toBe(source);
    expect(readingsOf(stack, 'db-connections')).toHaveLength(ownReadings);
  });

  test.each([
    ['repeats the sampled descriptors', { used: 210, limit: 500 }, 0],
    ['repeats a volume in KiB', { used: 30_000, limit: 65_000 }, 0],
    ['has another limit', { used: 40, limit: 100 }, 1],
    ['uses another share of the same limit', { used: 400, limit: 500 }, 1],
  ])('a gauge that %s gives %j, and has %d readings of its own', async (_, gauge, ownReadings) => {
    const stack = database(() => clients(10));
    await stack.run(10);
    const { nowMs } = stack.state;
    const entity = { kind: 'instance', id: 'db-1' } as const;
    const measured = [
      { resource: 'descriptors', part: null, used: 200, limit: 500 },
      { resource: 'disk', part: '/spool', used: 30 * MiB, limit: 64 * MiB },
    ];
    stack.ingest({ kind: 'sample', source: 'docker', observedAtMs: nowMs, entity, measured });
    const about = { kind: 'command', source: 'commands', observedAtMs: nowMs, startedAtMs: nowMs } as const;
    const run = { list: 'gauges', name: 'db-usage', purpose: '', result: 'passed', lines: [] } as const;
    stack.ingest({ ...about, ...run, entity: { kind: 'workload', id: 'db' }, instanceId: 'db-1', gauge }, 'queried');
    expect(readingsOf(stack, 'db-usage')).toHaveLength(ownReadings);
  });

  test.each([
    ['--maxmemory 90mb --maxmemory-policy allkeys-lru', 96, 'ceiling'],
    ['--maxmemory 90mb --maxmemory-policy allkeys-lru', 115, 'cliff'],
    ['--maxmemory 125mb --maxmemory-policy allkeys-lru', 60, 'cliff'],
    ['--maxmemory 90mb', 60, 'cliff'],
  ])('in 128 MiB, Redis with %s and %d MiB in use meets a %s', async (flags, used, kind) => {
    const stack = sampledStack([{ id: 'cache-1', command: `redis-server ${flags}` }], 'false');
    await stack.run(1);
    expect(stack.limitOf('cache-1', 'memory.usage', used * MiB, 128 * MiB).limit?.kind).toBe(kind);
  });

  test('a metric is paired with a setting of its own workload only, and never a counter', async () => {
    const stack = sampledStack([{ id: 'relay-1', command: 'relay --max-queue-size 500' }, { id: 'other-1' }], 'false');
    await stack.run(1);
    const metrics = [
      'relay_queue_length',
      'relay_queued_total',
      'relay_queue',
      'relay_queue_size_bytes',
      'relay_open_files',
    ];
    const [found = expect.unreachable(), ...others] = limitsBySetting(
      metrics,
      stack.monitor.quantities.metricSettings(),
    );
    expect(others).toEqual([]);
    for (const id of ['relay-1', 'other-1'])
      stack.ingest({ ...readingOf(stack, id, '', 100, 500), source: 'prometheus', type: found.type }, 'queried');
    expect(readingsOf(stack, 'relay_queue_length')).toMatchObject([{ entity: { id: 'relay-1' }, limit: 500 }]);
    const { limit } = stack.limitOf('relay-1', 'resource.relay_queue_length', 100, 500, true);
    expect(limit).toMatchObject({ kind: 'unknown', setting: '--max-queue-size' });
  });
});

describe('the model’s answers', () => {
  async function asked(command: string, reply: object, perSecond = 0.1) {
    const stateDir = tempFolder();
    const stack = sampledStack([{ id: 'a-1', command, prints: (s) => clients(2 + perSecond * s) }]);
    const [drafts, prompts] = [new LimitDrafts(join(stateDir, 'limits')), [] as string[]];
    // Each question comes from a new object, as after a restart of the agent.
    const ask = () =>
      new LimitQuestions(async (_, { user }) => {
        prompts.push(user);
        return { ok: true, reply: JSON.stringify(reply), model: 'm', promptTokens: 1, completionTokens: 1 };
      }, drafts).askNext(stack.agent, stack.reader.workloads.values(), stack.state.nowMs);
    const limit = async () => {
      await stack.reader.readDue(stack.monitor, [...stack.monitor.programs.profiles, ...drafts.profiles()]);
      return stack.limitOf('a-1', 'resource.connections', 30).limit;
    };
    await stack.run(240);
    await ask();
    return { prompts, ask, limit, listed: () => listDraftedProfiles({ stateDir } as Config) };
  }
  const command = 'broker --max-clients 100 --password 12345678';
  const cliff = { kind: 'cliff', setting: '--max-clients', default: null, times: 1 };

  test('it is asked once, and its answer is a draft until the owner accepts it', async () => {
    const { prompts, ask, limit, listed } = await asked(command, cliff);
    await ask();
    expect(prompts).toEqual([expect.stringContaining('--max-clients=100')]);
    expect(prompts.join()).not.toContain('12345678');
    expect(await limit()).toMatchObject({ value: 100, kind: 'cliff', statedBy: 'model' });
    const [item = expect.unreachable()] = listed();
    expect(item).toMatchObject({ name: 'profile:broker-connections-limit', state: 'draft' });
    replaceProfile(item, setInYaml(item.text, ['draft', 'confirmed'], true));
    expect(await limit()).toMatchObject({ statedBy: 'review' });
  });

  test('a rejected answer no longer counts, and is not asked for again', async () => {
    const { prompts, ask, limit, listed } = await asked(command, cliff);
    for (const { file } of listed()) renameSync(file, `${file}.rejected`);
    await ask();
    expect([prompts.length, (await limit())?.kind]).toEqual([1, 'unknown']);
  });

  test('an answer that names a setting that does not exist is dropped', async () => {
    expect((await asked(command, { ...cliff, setting: '--slots' })).listed()).toEqual([]);
  });

  test('it is not asked about a program with a profile, nor about a steady quantity', async () => {
    expect((await asked('postgres', cliff)).prompts).toEqual([]);
    expect((await asked(command, cliff, 0)).prompts).toEqual([]);
  });
});

test.each([
  ['[certificates]', 1, []],
  ['true', 0, [['certificate']]],
])('with `looks: %s`, a server gets %d handshakes', async (looks, count, unwatched) => {
  const [key, cert] = ['key.pem', 'cert.pem'].map((name) => join(tempFolder(), name)) as [string, string];
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3 -subj /CN=a'.split(' ');
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  let connections = 0;
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (socket) => socket.resume());
  server.on('connection', () => (connections += 1)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const command = `web --https-port ${(server.address() as AddressInfo).port}`;
  const stack = sampledStack([{ id: 'web-1', command, address: '127.0.0.1' }], looks);
  await stack.run(1);
  expect(connections).toBe(count);
  const readings = readingsOf(stack, 'certificate').map(({ role, used, limit }) => [role, used - (limit ?? startMs)]);
  expect(readings).toEqual(count ? [['expiry', 86_400_000]] : []);
  const listed = unwatchedResources(stack.monitor).map(({ resources }) => resources);
  expect(listed.filter(([name]) => name === 'certificate')).toEqual(unwatched);
});
