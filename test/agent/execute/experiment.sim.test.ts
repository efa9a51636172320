import { describe, expect, test } from 'vitest';
import type { ActionCall } from '../../../agent/ports.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import type { WorkMeasure } from '../../../model/telemetry/sli.ts';
import { lastActions } from '../../../views/overview.ts';
import { screensOf } from '../../fixtures/task-stack/screens.ts';
import { askFirstPolicy, WatchedStack } from '../../fixtures/task-stack/watch.ts';

const autoPolicy = askFirstPolicy
  .replace('mode: guarded', 'mode: autonomous')
  .replace('personQuiet: 1m', 'personQuiet: 0s')
  .replace(/effect: ask, actions: \[.*?\]/, 'effect: auto, actions: [workload.rollback]');

const sloMeasure = { name: 'api-ok', source: 'slo', unit: 'requests' } as const;

interface Release {
  /** Of 10 requests, how many the earlier and the new version fail once it is deployed. */
  fails: { v1: number; failing: number };
  readonly isApproved?: boolean;
  readonly measure?: Partial<WorkMeasure>;
  readonly hasSlo?: boolean;
}

/** The whole agent, up to its first call after a release of four API replicas. Each counts 10 requests in 3 s. */
function afterRelease(release: Release) {
  const measure = { name: 'requests', source: 'metric', unit: 'requests', ...release.measure } as const;
  let [isDeployed, countedAtMs] = [false, 0];
  const replicas = () => [...watched.stack.instances.values()].filter(({ workloadId }) => workloadId === 'api');
  const tamper = (source: string, sent: Observation[], nowMs: number): Observation[] => {
    if (source !== 'docker' || nowMs < countedAtMs + 3_000) return sent;
    countedAtMs = nowMs;
    const work = replicas().map(({ id, version, state }): Observation => {
      const bad = isDeployed ? release.fails[version === 'v1' ? 'v1' : 'failing'] : 0;
      const period = { source, observedAtMs: nowMs, fromMs: nowMs - 3_000, good: 0, bad: 0 };
      const entity = { kind: 'instance', id } as const;
      return { kind: 'work', entity, measure, ...period, ...(state === 'running' && { good: 10 - bad, bad }) };
    });
    const rates = release.hasSlo ? work.map((count) => ({ ...count, measure: sloMeasure })) : [];
    return [...sent, ...work, ...rates];
  };
  const rollsBack = ({ actionId, isCanary, spec }: ActionCall, version: string) => {
    const outdated = replicas().filter((replica) => replica.version !== version);
    const previous = version === 'v1' ? 'failing' : 'v1';
    if (watched.stack.workloads.get('api')?.version !== version)
      watched.stack.events.push({ entity: spec.target, name: 'workload.deployed', attributes: { version, previous } });
    describeApi({ version, previousVersion: previous });
    for (const { id } of isCanary ? outdated.slice(0, 1) : outdated) {
      watched.stack.set(id, { version, generation: actionId });
      watched.stack.restart(id);
    }
  };
  const asking = release.isApproved ? {} : { policy: autoPolicy, approvesAfterMs: 3_600_000 };
  const watched: WatchedStack = new WatchedStack({ trust: 'engine', tamper, rollsBack, ...asking });
  const describeApi = (more: object) =>
    watched.stack.workloads.set('api', Object.assign({}, watched.stack.workloads.get('api'), more));
  watched.stack.scale('api', 4);
  describeApi({
    pace: { atOnce: 1, slowest: 1, setting: '', allowsCanary: true },
    rollbacks: ['v1', 'failing'].map((toVersion) => ({ toVersion, fields: [], credentials: [], protections: [] })),
  });
  watched.run(300).stack.deploy('api', 'failing');
  isDeployed = true;
  const calls = () =>
    watched.records.flatMap((record) =>
      record.type === 'action' && record.state === 'intended' && record.experiment ? record : [],
    );
  const outcome = () =>
    watched.records
      .filter((record) => record.type === 'outcome')
      .find(({ decisionId }) => decisionId === calls()[0]?.decisionId);
  const runUntil = (isDone: () => unknown) => {
    for (let seconds = 0; seconds < 900 && !isDone(); seconds += 1) watched.run(1);
  };
  runUntil(() => calls()[0]);
  return {
    watched,
    calls,
    runUntil,
    end() {
      runUntil(outcome);
      return {
        ...outcome(),
        text: renderStatement(outcome()?.why ?? expect.unreachable('the plan has not ended')),
        stages: calls()
          .map(({ experiment }) => experiment?.stage)
          .join(' '),
        versions: [...new Set(replicas().map(({ version }) => version))].join(' '),
        tookMs: (calls().at(-1)?.atMs ?? Number.NaN) - (calls()[0]?.atMs ?? 0),
      };
    },
  };
}

const cure = { v1: 0, failing: 10 };
const migrated = { v1: 10, failing: 2 };
const vendorDown = { v1: 10, failing: 10 };
const returned = { stages: 'canary return', versions: 'failing', undone: 'undone' };

describe.each([true, false])('a rollback (approved: %s)', (isApproved) => {
  test('goes on as soon as its first replica does better', () => {
    const end = afterRelease({ fails: cure, isApproved }).end();
    expect(end).toMatchObject({ stages: 'canary whole', versions: 'v1', result: 'succeeded', experiment: 'better' });
    expect(end.tookMs).toBeLessThan(20_000);
  });

  test('returns to the bad version if its first replica does worse, pages, and is not offered again', () => {
    const { watched, end, calls } = afterRelease({ fails: migrated, isApproved });
    expect(end()).toMatchObject({ ...returned, result: 'failed', experiment: 'worse' });
    expect(end().tookMs).toBeLessThan(20_000);
    expect(end().text).toMatch(/cost about \d+ more failures/);
    expect(watched.records.filter(({ type, atMs }) => type === 'call' && atMs === end().atMs)).toHaveLength(1);
    watched.run(400);
    expect(calls()).toHaveLength(2);
  });

  test('is no success if the unchanged replicas recover too', () => {
    const release = { fails: vendorDown, isApproved };
    const { end } = afterRelease(release);
    release.fails = { v1: 0, failing: 0 };
    expect(end()).toMatchObject({
      result: 'inconclusive',
      experiment: 'recovered',
      versions: isApproved ? 'v1' : 'failing',
    });
  });
});

test('an unattended rollback that fails alike returns, and then asks', () => {
  const { watched, end, calls } = afterRelease({ fails: vendorDown });
  expect(end()).toMatchObject({ ...returned, result: 'inconclusive', experiment: 'alike' });
  const decisions = [...watched.run(150).shell.agent.knowledge.decisions.values()];
  const asking = decisions.find(({ approval }) => approval?.state === 'requested');
  expect(asking?.plan.steps[0]?.action).toEqual(calls()[0]?.spec);
  expect(asking?.verdict?.checks.map(({ why }) => renderStatement(why)).join()).toContain(
    'one replica of api goes first',
  );
  expect(calls()).toHaveLength(2);
});

test('replicas that take jobs are judged together, against their last minute', () => {
  const end = afterRelease({ fails: migrated, measure: { unit: 'jobs' } }).end();
  expect(end).toMatchObject({ ...returned, stages: 'whole return', experiment: 'worse' });
  expect(end.tookMs).toBeLessThan(30_000);
});

test('good work from before the fault does not make an undo without effect look worse', () => {
  const end = afterRelease({ fails: vendorDown, measure: { unit: 'jobs' } }).end();
  expect(end).toMatchObject({ stages: 'whole return', result: 'inconclusive', experiment: 'alike' });
});

test('what helped, but not enough, is kept', () => {
  const { watched, end } = afterRelease({ fails: { v1: 3, failing: 10 } });
  watched.stack.isApiBroken = true;
  expect(end()).toMatchObject({ stages: 'canary whole', versions: 'v1', undone: 'not-needed', experiment: 'better' });
  expect(end().result).not.toBe('succeeded');
});

test('counts from log text take nothing back', () => {
  const end = afterRelease({ fails: migrated, measure: { source: 'access-log' } }).end();
  expect(end).toMatchObject({ stages: 'whole', versions: 'v1' });
  expect(end.result).not.toBe('failed');
});

test('probes do not condemn a first replica without a health check before it listens', () => {
  const release = { fails: vendorDown, measure: { source: 'probe', unit: 'probes' } } as const;
  const { watched, end } = afterRelease(release);
  watched.run(5).stack.set('api-1', { ready: null });
  watched.run(13);
  Object.assign(release, { fails: cure });
  expect(end()).toMatchObject({ stages: 'canary whole', experiment: 'better' });
});

test('a first replica that cannot start is taken back', () => {
  const { watched, end } = afterRelease({ fails: cure });
  watched.run(5).stack.set('api-1', { state: 'crash-looping', ready: false });
  expect(end()).toMatchObject({ ...returned, experiment: 'worse' });
});

test.each([
  ['while it compares', 1, cure, { stages: 'canary whole', versions: 'v1', experiment: 'better' }],
  ['while it compares', 1, migrated, { ...returned, experiment: 'worse' }],
  ['while it returns', 2, migrated, { ...returned, result: 'failed', experiment: 'worse' }],
])('an execution that is lost %s resumes from the journal', (_when, sent, fails, expected) => {
  const { watched, end, calls, runUntil } = afterRelease({ fails });
  runUntil(() => calls().length === sent);
  const { executions } = watched.run(sent === 1 ? 3 : 0).shell.agent;
  expect(executions.running.size).toBe(1);
  executions.running.clear();
  executions.resumed = false;
  expect(end()).toMatchObject(expected);
});

test('an SLO judges an experiment only if no counter shows the failures', () => {
  const judgesOf = (more: Partial<Release>) =>
    afterRelease({ fails: vendorDown, ...more })
      .calls()[0]
      ?.experiment?.work.map(({ sli }) => sli.name);
  expect(judgesOf({ hasSlo: true })).toEqual(['requests']);
  expect(judgesOf({ measure: sloMeasure })).toContain('api-ok');
});

test.each([
  [cure, 1],
  [migrated, 2],
])('the overview lists a canary with the replicas that follow it, and apart from its return', (fails, rows) => {
  const { end, watched } = afterRelease({ fails });
  const { decisionId } = end();
  const listed = lastActions(watched.shell.agent.knowledge, 0).filter((action) => action.decisionId === decisionId);
  expect(listed).toHaveLength(rows);
});

test('the web UI lists a repair once, and looks for no further step before its incident closes', () => {
  const { watched, end } = afterRelease({ fails: { v1: 0, failing: 10 } });
  expect(end()).toMatchObject({ verifiedBy: 'work' });
  const { incidents } = watched.shell.agent.knowledge;
  for (const [id, incident] of incidents) incidents.set(id, { ...incident, state: 'open', resolvedAtMs: null });
  const { markup } = screensOf(watched).web;
  expect(markup.match(/>Repaired</g)).toHaveLength(1);
  expect(markup).toContain('Confirm the recovery');
});
