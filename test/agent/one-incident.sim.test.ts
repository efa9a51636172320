import { describe, expect, test } from 'vitest';
import type { Observation } from '../../model/observation.ts';
import type { AgentRecord } from '../../model/record.ts';
import { incidentView } from '../../views/incident.ts';
import { WatchedStack } from '../fixtures/task-stack/watch.ts';

const nobodyApproves = 1e7;

/** The task stack without metrics, whose services are linked by no known edge and log an error while `holds` is true. */
function watch(approvesAfterMs = nobodyApproves, applicationOf = (_id: string) => 'shop') {
  const writers: { id: string; holds: () => boolean }[] = [];
  const withoutEdges = (seen: Observation): Observation => {
    if (seen.kind !== 'inventory') return seen;
    const workloads = (seen.part.workloads ?? []).map((workload) => ({
      ...workload,
      application: applicationOf(workload.id),
    }));
    return { ...seen, part: { ...seen.part, workloads, edges: [] } };
  };
  const watched: WatchedStack = new WatchedStack({
    approvesAfterMs,
    tamper(source, sent, observedAtMs) {
      if (source !== 'docker') return [];
      const lines = writers.map(({ id, holds }): Observation => {
        const text = holds() ? `ERROR: ${id} could not finish its request` : 'request finished';
        return { kind: 'log', source, observedAtMs, entity: { kind: 'instance', id }, severity: 'unknown', text };
      });
      return [...sent.map(withoutEdges), ...lines];
    },
  });
  const failing = new Set<string>();
  for (const id of ['nginx-1', 'api-1', 'db-1', 'worker-1']) writers.push({ id, holds: () => failing.has(id) });
  watched.run(200);
  const sent = (kind: string) =>
    new Set(
      watched.records.flatMap((record: AgentRecord) =>
        record.type === 'notification' && record.kind === kind ? record.id : [],
      ),
    ).size;
  return {
    watched,
    failing,
    sent,
    incidents: () => [...watched.shell.agent.knowledge.incidents.values()],
    view: () => incidentView(watched.shell.agent.knowledge, 'INC-0001', watched.kernel.nowMs())!,
    crash(id: string) {
      const exits = [{ atMs: watched.kernel.nowMs(), code: 1, reason: 'exited' } as const];
      watched.stack.set(id, { state: 'stopped', ready: false, exits });
    },
  };
}

describe('services that log errors at the same time', () => {
  test('open one incident, although no dependency between them is known', () => {
    const { watched, failing, incidents } = watch();
    for (const id of ['nginx-1', 'db-1', 'api-1']) failing.add(id);
    watched.run(300);
    expect(incidents().map(({ workloadIds }) => workloadIds)).toEqual([['api', 'db', 'nginx']]);
  });

  test('keep their own incidents if they belong to different applications', () => {
    const { watched, failing, incidents } = watch(nobodyApproves, (id) => id);
    for (const id of ['nginx-1', 'db-1']) failing.add(id);
    expect(watched.run(200) && incidents()).toHaveLength(2);
  });
});

describe('a stopped broker whose clients log errors', () => {
  function repaired(errorsOutlastRepairS: number) {
    const run = watch(120_000);
    run.crash('redis-1');
    run.failing.add('api-1');
    run.watched.run(110);
    const before = run.view();
    while (run.watched.actions.length === 0) run.watched.run(1);
    run.failing.add('worker-1');
    run.watched.run(20);
    run.failing.delete('api-1');
    run.watched.run(errorsOutlastRepairS);
    run.failing.clear();
    run.watched.run(300);
    return { ...run, before };
  }

  test('is one incident with one page, one title and one resolved message, and its timeline only grows', () => {
    const { incidents, sent, view, before } = repaired(50);
    expect(incidents().map(({ resolution }) => resolution)).toEqual(['recovered']);
    expect([sent('page'), sent('resolve')]).toEqual([1, 1]);
    expect(before.headline).toBe('redis has no ready instance; redis-1 crashed');
    expect(view()).toMatchObject({
      headline: before.headline,
      causes: { 0: { kind: 'instance-crash', entity: 'redis-1' } },
    });
    expect(view().timeline).toEqual(expect.arrayContaining([...before.timeline]));
  });

  test('keeps its confirmed cause however long the errors go on', () => {
    const { view, before } = repaired(400);
    expect(view()).toMatchObject({
      headline: before.headline,
      causes: { 0: { kind: 'instance-crash', entity: 'redis-1' } },
    });
  });
});

test('errors that begin just after an incident has ended open their own only if they go on', () => {
  const counts = [60, 300].map((errorsS) => {
    const { watched, failing, incidents, crash } = watch(3_000);
    crash('redis-1');
    while (incidents()[0]?.resolvedAtMs == null) watched.run(3);
    failing.add('worker-1');
    watched.run(errorsS);
    failing.clear();
    return watched.run(200) && incidents().length;
  });
  expect(counts).toEqual([1, 2]);
});

test('two services that crash independently both reach a person', () => {
  const { watched, incidents, sent, crash } = watch();
  crash('redis-1');
  watched.run(30);
  crash('nginx-1');
  watched.run(150);
  expect([incidents().length, sent('page')]).toEqual([2, 2]);
});

test('both replicas of a workload that crash together are one incident, and each is repaired', () => {
  const { watched, incidents, crash } = watch(3_000);
  watched.stack.scale('worker', 2);
  watched.run(700);
  crash('worker-1');
  watched.run(3);
  crash('worker-2');
  watched.run(400);
  expect(incidents().map(({ resolution }) => resolution)).toEqual(['recovered']);
  expect(watched.actions.toSorted()).toEqual(['instance.restart worker-1', 'instance.restart worker-2']);
});

test('a caller that fails while its dependency is down opens an incident only if it still fails afterwards', () => {
  const watched = new WatchedStack({ approvesAfterMs: nobodyApproves, without: /./ }).run(200);
  const subjects = () => [...watched.shell.agent.knowledge.incidents.values()].map(({ entity }) => entity.id);
  const exits = [{ atMs: watched.kernel.nowMs(), code: 1, reason: 'exited' } as const];
  watched.stack.set('db-1', { state: 'stopped', ready: false, exits });
  watched.run(30).stack.set('nginx-1', { ready: false });
  watched.run(200);
  expect(subjects()).toEqual(['db-1']);
  watched.stack.restart('db-1');
  watched.run(30);
  expect(subjects()).toEqual(['db-1', 'nginx-1']);
});
