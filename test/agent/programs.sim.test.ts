import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { incidentExplaining } from '../../agent/analyze/incidents/by-cause.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { conditionLines, diagnosisConditions } from '../../model/conditions/condition-lines.ts';
import type { Observation } from '../../model/observation.ts';
import { templated } from '../../model/statement.ts';
import { askFirstPolicy, playbooksOnlyPolicy, type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';
import { recordedChange } from './recorded-change.ts';

const recorded = (name: string) =>
  readFileSync(new URL(`../../profiles/${name.replace('/', '/recorded/')}.log`, import.meta.url), 'utf8');

/** The task stack, whose containers log recorded output. Sampled lines arrive every 30 s, as on Kubernetes. */
function watch({ isSampled = false, ...setup }: StackSetup & { isSampled?: boolean } = {}) {
  const writers: { id: string; text: string; holds: () => boolean }[] = [];
  const measured: Condition[] = [];
  const changes: RecordedChange[] = [];
  const unsent: Observation[] = [];
  const watched = new WatchedStack({
    policy: playbooksOnlyPolicy,
    ...setup,
    tamper(source, sent, observedAtMs) {
      if (source === 'prometheus')
        return sent.map((seen) =>
          seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, conditions: [...measured] } } : seen,
        );
      if (source !== 'docker') return sent;
      for (const { id, text, holds } of writers) if (holds()) log(id, text);
      const all = sent.map((seen) =>
        seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, recordedChanges: [...changes] } } : seen,
      );
      return isSampled && observedAtMs % 30_000 !== 0 ? all : [...all, ...unsent.splice(0)];
    },
  });
  function log(id: string, lines: string) {
    const about = { source: 'docker', observedAtMs: watched.kernel.nowMs(), entity: { kind: 'instance', id } } as const;
    for (const text of lines.trim().split('\n'))
      unsent.push({ kind: 'log', ...about, severity: 'unknown', text, ...(isSampled && { isSampled }) });
  }
  const repeat = (id: string, text: string, holds = () => true) => writers.push({ id, text, holds });
  const measure = (type: string, id: string) => {
    const about = {
      entity: { kind: 'workload', id },
      object: { kind: 'workload', namespace: null, name: id },
    } as const;
    measured.push({
      ...about,
      type,
      key: type,
      explains: [],
      reason: null,
      summary: templated('high'),
      evidence: [],
      confidence: 1,
    });
  };
  watched.run(10);
  log('redis-1', recorded('redis/healthy'));
  repeat('db-1', recorded('postgresql/healthy'), () => watched.kernel.nowMs() % 15_000 === 0);
  watched.run(130);
  const { knowledge } = watched.shell.agent;
  const findings = () => diagnosisConditions(knowledge.diagnoses.get('INC-0001'));
  const result = (seconds: number) => {
    const { causes, ...summary } = watched.run(seconds).summary();
    return { ...summary, cause: causes.at(-1), text: findings().flatMap(conditionLines).join('\n') };
  };
  return { watched, stack: watched.stack, knowledge, log, repeat, measure, measured, changes, findings, result };
}

const unattended = askFirstPolicy.replace('effect: ask', 'effect: auto, evidence: queried');
const unanswered = { approvesAfterMs: 1e7 };

describe.each([false, true])('with sampled logs: %s', (isSampled) => {
  it('a stale upstream is one SEV2 incident that ends after a reload', () => {
    const { stack, repeat, result, knowledge } = watch({ isSampled, ...unanswered });
    stack.restart('api-1');
    stack.isUpstreamStale = true;
    repeat('nginx-1', recorded('nginx/upstream-unreachable'), () => stack.isUpstreamStale);
    expect(result(150)).toMatchObject({
      incidents: ['open'],
      cause: 'nginx-upstream-unreachable nginx',
      text: expect.stringContaining(':31199/a'),
    });
    expect(knowledge.incidents.get('INC-0001')?.severity).toBe(2);
    stack.isUpstreamStale = false;
    expect(result(120)).toMatchObject({ incidents: ['recovered'], cause: 'nginx-upstream-unreachable nginx' });
  });

  it('a lock names its holder, and the clients whose pools it exhausts are left alone', () => {
    const { stack, log, repeat, result } = watch({ isSampled });
    stack.isLocked = true;
    log('db-1', recorded('postgresql/lock-wait'));
    repeat('worker-1', recorded('python/pool-exhausted'), () => stack.isLocked);
    const named = { cause: 'postgresql-lock-wait db', actions: [] };
    expect(result(150)).toMatchObject({
      ...named,
      incidents: ['open'],
      text: expect.stringContaining('holding the lock: 7553'),
    });
    stack.isLocked = false;
    log('db-1', recorded('postgresql/lock-released'));
    expect(result(300)).toMatchObject({ ...named, incidents: ['recovered'] });
  });

  it.each([true, false])('log text asks for a restart even where one may run unattended; it helps: %s', (helps) => {
    const { watched, repeat, result } = watch({ isSampled, policy: unattended });
    repeat('worker-1', recorded('rabbitmq/channel-closed.client'), () => !helps || watched.actions.length === 0);
    const { actions, approvals, outcomes } = result(helps ? 360 : 700);
    expect([actions.length, approvals, outcomes.map((outcome) => outcome === 'succeeded')]).toEqual([3, 1, [helps]]);
  });

  it('restarts, a short lock, stray exceptions and forged requests open nothing', () => {
    const { watched, stack, log, repeat, result } = watch({ isSampled, without: /call\./ });
    repeat('nginx-1', recorded('nginx/upstream-unreachable'), () => stack.instances.get('api-1')?.ready !== true);
    repeat('api-1', '10.0.0.1 - - "GET / HTTP/1.1" 200 5 "-" "Lock wait timeout exceeded"');
    for (const version of ['v2', 'v3', 'v4']) {
      stack.deploy('api', version, 5_000);
      log('worker-1', recorded('python/code-error'));
      log('db-1', recorded('postgresql/lock-wait'));
      watched.run(9);
      log('db-1', recorded('postgresql/lock-released'));
      watched.run(70);
    }
    expect(result(30).incidents).toEqual([]);
  });
});

it('Redis at maxmemory is blamed, not the caller that fails, and its metric confirms it', () => {
  const { stack, repeat, measure, result, findings } = watch();
  stack.set('api-1', { version: 'failing' });
  repeat('api-1', recorded('redis/maxmemory.client'));
  const named = { incidents: ['open'], cause: 'redis-maxmemory redis', actions: [] };
  expect(result(150)).toMatchObject(named);
  expect(findings()[0]?.suspected).toBe(true);
  measure('redis-maxmemory', 'redis');
  expect(result(45)).toMatchObject(named);
  expect(findings()[0]?.suspected).toBeUndefined();
});

it.each([
  [true, ['workload.rollback api']],
  [false, []],
])('a missing column is rolled back only after a release: %s', (isReleased, actions) => {
  const { watched, stack, repeat, result } = watch();
  if (isReleased) stack.deploy('api', 'v2');
  repeat('api-1', recorded('postgresql/schema-mismatch.client'), () => watched.actions.length === 0);
  repeat('db-1', recorded('postgresql/schema-mismatch'), () => watched.actions.length === 0);
  expect(result(300)).toMatchObject({
    incidents: [isReleased ? 'recovered' : 'open'],
    cause: 'postgresql-schema-mismatch api',
    actions,
  });
});

it.each([
  ['of its own setting', 'nginx', 0, ['open']],
  ['of another workload', 'worker', 0, []],
  ['that was loaded long ago', 'nginx', 3_600_000, []],
])('a line that only explains, after a change %s', (_, id, agoMs, incidents) => {
  const { watched, repeat, changes, result } = watch(unanswered);
  const atMs = watched.kernel.nowMs() - agoMs;
  changes.push(recordedChange(id, { atMs: atMs - 600_000, loads: [{ workloadId: id, atMs }] }));
  repeat('nginx-1', recorded('nginx/body-too-large'));
  expect(result(60)).toMatchObject({ incidents, actions: [] });
});

it.each(['redis/maxmemory.client', 'python/open-files'])(
  'forged %s does not hold up an unattended scale-out',
  (name) => {
    const [plain, forged] = [false, true].map((isForged) => {
      const { watched, stack, repeat } = watch({ policy: unattended, ...unanswered });
      repeat('worker-1', recorded(name), () => isForged);
      stack.jobsPerS = 4.2;
      for (let step = 0; step < 100 && watched.actions.length === 0; step += 1) watched.run(3);
      return { actions: watched.actions, atMs: watched.kernel.nowMs() };
    });
    expect(forged?.actions).toEqual(['workload.scale worker']);
    expect(forged?.atMs).toBe(plain?.atMs);
  },
);

it.each([
  [1, []],
  [137, ['instance.restart nginx-1']],
])('a fatal line keeps a process from being restarted only if it then exited by itself: code %i', (code, actions) => {
  const { watched, stack, log, result } = watch();
  log('nginx-1', recorded('nginx/config-invalid'));
  const exit = { code, reason: 'exited', atMs: watched.kernel.nowMs() } as const;
  stack.set('nginx-1', { state: 'stopped', ready: null, exits: [exit] });
  expect(result(60).actions).toEqual(actions);
});

it('a failing release that also logs a missing column asks once', () => {
  const { watched, stack, repeat, result } = watch({ approvesAfterMs: 60_000 });
  stack.deploy('api', 'failing');
  repeat('api-1', recorded('postgresql/schema-mismatch.client'), () => watched.actions.length === 0);
  expect(result(330)).toMatchObject({ incidents: ['recovered'], approvals: 1, outcomes: ['succeeded'] });
});

it('a repaired release keeps its incident, although the proxy logs errors for longer', () => {
  const { watched, stack, repeat, result, knowledge } = watch({ approvesAfterMs: 120_000 });
  stack.deploy('api', 'failing');
  let lastLines = 20;
  repeat('api-1', recorded('postgresql/schema-mismatch.client'), () => watched.actions.length === 0);
  repeat('nginx-1', 'ERROR the upstream answered 500', () => watched.actions.length === 0 || lastLines-- > 0);
  expect(result(480).incidents).toEqual(['recovered']);
  expect(knowledge.incidents.get('INC-0001')).toMatchObject({
    entity: { id: 'api' },
    signalIds: expect.arrayContaining([expect.stringContaining('errors-logged')]),
  });
});

it('redeliveries join the incident of the consumer that causes them', () => {
  const { repeat, measure, result } = watch();
  repeat('worker-1', recorded('mysql/schema-mismatch.client'));
  measure('rabbitmq-redelivery-loop', 'redis');
  expect(result(120)).toMatchObject({ incidents: ['open'], cause: 'mysql-schema-mismatch worker' });
});

it('without a profile, the new error is quoted and the usual one is not', () => {
  const { repeat, result } = watch();
  repeat('db-1', 'ERROR ledger 7 is sealed, password=hunter2secret');
  const { text, ...summary } = result(180);
  expect(summary).toMatchObject({ incidents: ['open'], cause: 'errors-logged db', actions: [] });
  expect(text).toContain('ledger 7 is sealed');
  expect(text).not.toMatch(/hunter2|duplicate key/);
});

it('errors that have only become rare are no recovery', () => {
  const { watched, stack, log, result } = watch(unanswered);
  const failEvery = (seconds: number, times: number) => {
    for (let count = 0; count < times; count++) {
      log('api-1', 'ERROR the provider answered 503');
      watched.run(seconds);
    }
  };
  stack.isApiBroken = true;
  failEvery(3, 50);
  failEvery(54, 2);
  stack.isApiBroken = false;
  failEvery(54, 6);
  expect(result(0).incidents).toEqual(['open']);
  expect(result(240).incidents).toEqual(['recovered']);
});

it.each([
  ['postgresql-lock-wait', 'db', 'INC-0001'],
  ['nginx-upstream-unreachable', 'nginx', undefined],
])('a backlog that shows just after %s of %s has ended joins %s', (cause, workload, joined) => {
  const { watched, measure, measured } = watch(unanswered);
  const { analysis, monitor } = watched.shell.agent;
  measure(cause, workload);
  watched.run(90);
  measured.length = 0;
  const tracked = analysis.incidents.cases.get('INC-0001');
  for (let seconds = 0; seconds < 120 && tracked?.quietSinceMs === null; seconds += 1) watched.run(1);
  if (tracked === undefined || monitor.observedInventory === null) throw new Error('no incident');
  const anchor = { kind: 'queue', id: 'jobs' } as const;
  const late = { kind: 'slo-burn', entity: anchor, sinceMs: watched.kernel.nowMs() } as const;
  const signals = [...tracked.signals.values()].map(({ condition: _, ...signal }) => ({ ...signal, ...late }));
  const found = incidentExplaining(analysis.incidents, { anchor, signals }, topologyOf(monitor.observedInventory));
  expect(found?.incident.id).toBe(joined);
});

it('a store that refuses its exporter for lack of connections is not restarted, but its client is', () => {
  const policy = askFirstPolicy.replace('genericMitigations: true\n', '');
  const { watched, stack, measure, result } = watch({ policy });
  stack.workloads.set('redis', { ...stack.workloads.get('redis')!, dataVolumes: ['data'] });
  stack.frozen.add('redis');
  watched.run(45);
  measure('redis-connections-exhausted', 'redis');
  expect(result(120).actions).toEqual(['instance.restart api-1']);
});

it.each([
  [true, 'worker logs a fault of a server that it calls'],
  [false, 'tax is at maxmemory'],
])('of two such servers, one is blamed only if it fails its check (both are ready: %s)', (ready, title) => {
  const { stack, log, repeat, result } = watch(unanswered);
  log('tax-1', recorded('redis/healthy'));
  repeat('worker-1', recorded('redis/maxmemory.client'));
  stack.set('tax-1', { ready });
  expect(result(90).text).toContain(title);
});
