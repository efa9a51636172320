import { describe, expect, test } from 'vitest';
import type { Instance, Workload } from '../../model/inventory.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { statement } from '../../model/statement.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { workerInstance } from './analyze/detectors/analysis-harness.ts';
import { metricSample, PollingHarness } from './polling-harness.ts';

const minutes = (count: number) => 60 * count;
const workload = (desired: number, id = 'worker'): Workload => {
  return { id, role: 'worker', desired, version: null, previousVersion: null, labels: {} };
};
const unready = { ready: false };
const starting = { state: 'starting', ready: false } as const;

/** A workload of four replicas, next to another workload of five. */
function replicas() {
  const now = { pods: [{}, {}, {}, {}] as Partial<Instance>[], desired: 4 as number | null, answers: true };
  const others = [1, 2, 3, 4, 5].map((n) => ({ ...workerInstance(`db-${n}`), workloadId: 'db' }));
  const agent = new PollingHarness(() => {
    const instances = [...now.pods.map((pod, i) => ({ ...workerInstance(`worker-${i + 1}`), ...pod })), ...others];
    const workloads = [workload(5, 'db'), ...(now.desired === null ? [] : [workload(now.desired)])];
    return now.answers ? { part: { instances, workloads } } : null;
  });
  const set = (pods: Partial<Instance>[], seconds = 30) => {
    now.pods = pods;
    return agent.run(seconds);
  };
  agent.run(30);
  return { agent, now, set };
}
const awaitsReplicas = (ready: number) =>
  renderStatement(statement('awaits-replicas', { workload: 'worker', ready, desired: 4 }));
const four = (pod: Partial<Instance>) => [pod, pod, pod, pod];

describe('replicas', () => {
  test('replacements that are only starting keep the incident open, also across a restart, and on-call is paged', () => {
    const { agent, set } = replicas();
    set(four(unready));
    set(four(starting), minutes(5));
    const waiting = { severity: 2, resolvedAtMs: null, pendingRecovery: awaitsReplicas(0) };
    expect(agent.incidents()).toMatchObject([waiting]);
    expect(agent.incidents()[0]!.blockedBy[0]!.freedBy).toContain('incident accept');
    expect(agent.notified[0]).toContain('awaits-replicas');
    agent.restart();
    set([{}, {}, {}, starting], minutes(3));
    expect(agent.incidents()).toMatchObject([{ pendingRecovery: awaitsReplicas(3) }]);
    expect(set(four({})).resolutions()).toEqual(['recovered']);
    expect(agent.incidents()[0]).not.toHaveProperty('pendingRecovery');
  });

  test.each([
    ['scaled to zero', 0],
    ['deleted', null],
  ])('a workload that is %s closes its incident as removed', (_, desired) => {
    const { now, set } = replicas();
    set(four(unready));
    now.desired = desired;
    expect(set([]).resolutions()).toEqual(['removed']);
  });

  test('an engine that does not respond after a restart closes no incident', () => {
    const { agent, now, set } = replicas();
    set(four(unready));
    now.answers = false;
    expect(agent.restart().run(minutes(5)).resolutions()).toEqual(['open']);
  });

  test('an incident about the workload also waits for a replica that never had a signal', () => {
    const { set } = replicas();
    set([unready, unready, unready, {}]);
    expect(set([{}, {}, {}, starting], 60).resolutions()).toEqual(['open']);
    expect(set(four({})).resolutions()).toEqual(['recovered']);
  });

  test('the recovery of one instance does not wait for another incident', () => {
    const { set } = replicas();
    set([unready, {}, {}, {}]);
    set([unready, unready, {}, {}]);
    expect(set([{}, unready, {}, {}]).resolutions()).toEqual(['recovered', 'open']);
  });

  test('an accepted instance opens no incident until it has recovered and fails again; another one does', () => {
    const { agent, set } = replicas();
    set([unready, {}, {}, {}]);
    expect(agent.accept('INC-0001', 'unix:stranger')).toMatchObject({ code: 'COMMAND_NOT_ALLOWED' });
    expect(agent.accept('INC-0001').ok).toBe(true);
    expect(agent.accept('INC-0001')).toMatchObject({ code: 'INCIDENT_NOT_OPEN' });
    expect(agent.run(60).restart().run(minutes(3)).resolutions()).toEqual(['accepted']);
    expect(set([unready, unready, {}, {}]).resolutions()).toEqual(['accepted', 'open']);
    set(four({}));
    expect(set([unready, {}, {}, {}]).resolutions()).toEqual(['accepted', 'recovered', 'open']);
  });
});

const [queue, instance] = [{ kind: 'queue', id: 'orders' } as const, { kind: 'instance', id: 'worker-1' } as const];
const freshness: Slo = {
  id: 'fresh',
  entity: queue,
  metric: 'queue.oldest_age',
  direction: 'below',
  bound: 600_000,
  target: 0.99,
  windowMs: 86_400_000,
};

/** One worker that consumes one queue, after 25 healthy minutes. */
function levels(slos: Slo[] = []) {
  const now = {
    depth: 10,
    ageMs: 100_000,
    durationMs: 100,
    errorsPerS: 0,
    reports: true,
    pod: {} as Partial<Instance>,
  };
  let errors = 0;
  const agent = new PollingHarness((second) => {
    errors += 3 * now.errorsPerS;
    const noise = 1 + 0.01 * Math.sin(second * second);
    const samples = [
      metricSample(queue, 'queue.depth', now.depth * noise),
      metricSample(queue, 'queue.oldest_age', now.ageMs * noise),
      metricSample(instance, 'work.duration', now.durationMs * noise),
      metricSample(instance, 'work.errors', errors),
    ];
    const part = {
      instances: [{ ...workerInstance('worker-1'), ...now.pod }],
      workloads: [workload(1)],
      queues: [{ id: 'orders', kind: 'stream', consumerPaused: false }],
      edges: [{ kind: 'consumes-from', from: { kind: 'workload', id: 'worker' }, to: queue }],
    } as const;
    return { part, samples: now.reports ? samples : [] };
  }, slos);
  agent.run(minutes(25));
  return { agent, set: (next: Partial<typeof now>, seconds: number) => Object.assign(now, next) && agent.run(seconds) };
}

describe.each([
  ['a backlog', (times: number) => ({ depth: 10 * times })],
  ['a latency', (times: number) => ({ durationMs: 100 * times })],
])('%s', (_, at) => {
  test('does not become its own baseline, with or without a restart, and a relapse is found', () => {
    const { agent, set } = levels();
    expect(set(at(50), minutes(45)).resolutions()).toEqual(['open']);
    expect(agent.restart().run(minutes(30)).restart().run(minutes(30)).resolutions()).toEqual(['open']);
    expect(agent.incidents()[0]).not.toHaveProperty('pendingRecovery');
    expect(set(at(1), 90).resolutions()).toEqual(['recovered']);
    expect(set(at(50), 90).resolutions()).toEqual(['recovered', 'open']);
  });

  test('stays open while its samples are missing', () => {
    const { agent, set } = levels();
    set(at(50), 90);
    set({ reports: false }, minutes(10));
    expect(agent.restart().run(minutes(5)).incidents()[0]).toMatchObject({
      pendingRecovery: expect.stringContaining('no recent samples'),
    });
    expect(set({ ...at(1), reports: true }, 90).resolutions()).not.toContain('open');
  });

  test.each([1, 40])('that was accepted opens no incident, and a worse one %i minutes later does', (later) => {
    const { agent, set } = levels();
    set(at(50), minutes(3));
    agent.accept('INC-0001');
    expect(agent.run(minutes(later)).resolutions()).toEqual(['accepted']);
    expect(set(at(150), 90).resolutions()).toEqual(['accepted', 'open']);
    expect(set(at(50), 120).resolutions()).toEqual(['accepted', 'recovered']);
    expect(agent.restart().run(minutes(5)).resolutions()).toEqual(['accepted', 'recovered']);
  });

  test('that is steady while the SLO holds is closed, and becomes the baseline', () => {
    const { agent, set } = levels([freshness]);
    expect(set(at(50), minutes(15)).resolutions()).toEqual(['open']);
    expect(agent.run(minutes(45)).resolutions()).toEqual(['recovered']);
    expect(set(at(150), 90).resolutions()).toEqual(['recovered', 'open']);
  });
});

test('a backlog that keeps growing stays open though the SLO still holds', () => {
  const { agent, set } = levels([freshness]);
  for (let minute = 0; minute < 45; minute += 1) set({ depth: 500 + 20 * minute }, 60);
  expect(agent.resolutions()).toEqual(['open']);
});

test('an error incident stays open although the SLO holds', () => {
  expect(levels([freshness]).set({ errorsPerS: 20 }, minutes(45)).resolutions()).toEqual(['open']);
});

test('an SLO violation stays open when its indicator stops reporting', () => {
  const { agent, set } = levels([freshness]);
  set({ ageMs: 900_000 }, 60);
  expect(set({ reports: false }, minutes(5)).incidents()[0]).toMatchObject({ severity: 2, resolvedAtMs: null });
  set({ reports: true, ageMs: 100_000 }, 120);
  expect(agent.resolutions()).not.toContain('open');
});
