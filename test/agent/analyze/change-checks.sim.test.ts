import { expect, test } from 'vitest';
import { ChangeChecks } from '../../../agent/analyze/changes/change-checks.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { Observation } from '../../../model/observation.ts';
import { watchedCounterName } from '../../../model/telemetry/watched-counter.ts';
import { changeSetLines, changeSetsView } from '../../../views/changes.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { breakApi, never, nobodyAnswers, start } from '../plan/moves-fixture.ts';
import { recordedChange } from '../recorded-change.ts';

function watch(setup: StackSetup = {}) {
  const more = {
    changes: [] as RecordedChange[],
    line: 'level=info msg="served"',
    exportsPerS: 1,
    lagging: [] as string[],
  };
  const counter = {
    name: watchedCounterName({ metric: 'exports_total', role: 'steady' }),
    unit: '{event}/s',
    type: 'gauge',
  } as const;
  const tamper = (source: string, sent: Observation[], observedAtMs: number): Observation[] => {
    const stamp = { source, observedAtMs };
    const workloads = more.lagging.map(
      (id) => ({ id, role: 'worker', desired: 1, version: null, previousVersion: null, labels: {} }) as const,
    );
    const part = source === 'docker' ? { recordedChanges: more.changes } : { workloads };
    const own = sent.map((item) => (item.kind === 'inventory' ? { ...item, part: { ...item.part, ...part } } : item));
    if (source === 'docker')
      own.push({
        ...stamp,
        kind: 'log',
        entity: { kind: 'instance', id: 'api-1' },
        severity: 'unknown',
        text: more.line,
      });
    if (source === 'prometheus')
      own.push({
        ...stamp,
        ...counter,
        kind: 'metric',
        entity: { kind: 'workload', id: 'api' },
        value: more.exportsPerS,
      });
    return own;
  };
  const watched = start({ ...nobodyAnswers, countsWork: true, without: / (call|work)\./, tamper, ...setup });
  const { kernel, stack, shell } = watched;
  const { knowledge, monitor, analysis } = shell.agent;
  const deploy = (after: string) => {
    const atMs = kernel.nowMs();
    const fields = [{ path: 'image', before: stack.workloads.get('api')!.version, after }];
    more.changes = [
      recordedChange('api', { id: after, setId: after, atMs, fields, traits: ['program', 'version'] }),
      ...more.changes.map((change) => ({ ended: { how: 'overwritten', atMs } as const, ...change })),
    ];
    stack.deploy('api', after);
  };
  const listed = (seesValues = true) =>
    changeSetsView(knowledge, monitor.inventory, {
      nowMs: kernel.nowMs(),
      seesValues,
      checks: analysis.changeChecks.byChangeId,
    })
      .flatMap(changeSetLines)
      .join('\n');
  const blamed = () =>
    [...knowledge.contexts.values()].flatMap(({ suspects = [] }) =>
      suspects.filter(({ isLikely }) => isLikely).map(({ id }) => id),
    );
  return { watched, more, deploy, listed, blamed, knowledge };
}

test.each([
  ['v2', true, /check: no difference\n +before: \d+ of/],
  ['failing', true, /check: the work is worse\n.*after: 0 of/],
  ['failing', false, /check: too little work was counted/],
])('the release %s is checked (with SLIs: %s)', (version, countsWork, shown) => {
  const { watched, deploy, listed } = watch({ countsWork });
  deploy(version);
  watched.run(200);
  expect(listed()).toMatch(shown);
});

test('a new log template that does no harm is listed, and pages nobody', () => {
  const { watched, deploy, listed, more, knowledge } = watch();
  deploy('v2');
  more.line = 'level=warn msg="option is deprecated" password=hunter2hunter2';
  watched.run(400);
  expect(listed()).toMatch(/behaves differently.*new log template: .*deprecated/s);
  expect(listed()).not.toContain('hunter2');
  expect(listed(false)).not.toContain('deprecated');
  expect(knowledge.incidents.size).toBe(0);
});

test('a counter that stops with a release while the work goes well is listed, and pages nobody', () => {
  const { watched, deploy, listed, more } = watch();
  deploy('v2');
  more.exportsPerS = 0;
  watched.run(400);
  expect(listed()).toContain('the counter exports_total has stopped');
  expect(watched.records.filter(({ type }) => type === 'call' || type === 'approval')).toEqual([]);
});

test('a warning that fills the log while work fails is a symptom', () => {
  const { watched, more, knowledge } = watch();
  more.line = 'level=warn msg="all slots are taken"';
  breakApi(watched, never);
  watched.run(150);
  expect(JSON.stringify([...knowledge.signals.values()])).toContain('all slots are taken');
});

test('a fix by hand is not offered for undoing when another fault follows it', () => {
  const { watched, deploy, blamed, knowledge } = watch();
  deploy('failing');
  watched.run(120);
  deploy('v3');
  watched.run(85);
  const fixedAtMs = watched.kernel.nowMs();
  breakApi(watched, never);
  watched.run(300);
  expect(new Set(blamed())).toEqual(new Set(['failing']));
  const later = [...knowledge.decisions.values()].filter(({ plan }) => plan.atMs > fixedAtMs);
  expect(later.flatMap(({ plan }) => plan.steps.map(({ action }) => action.name)).join()).not.toMatch(
    /rollback|revert/,
  );
});

test.each([
  [20, ['v2']],
  [300, []],
])('a fault %i s after a release blames %j', (seconds, expected) => {
  const { watched, deploy, blamed } = watch();
  deploy('v2');
  breakApi(watched.run(seconds), never);
  watched.run(150);
  expect(blamed()).toEqual(expected);
});

test('a fault right after the agent’s own restart names that first', () => {
  const { watched, knowledge } = watch({ approvesAfterMs: 3_000 });
  watched.stack.set('api-1', { state: 'stopped', ready: null });
  breakApi(watched.run(85), never);
  watched.run(80);
  expect(knowledge.contexts.get('INC-0002')?.ownAction).toMatchObject({ decisionId: 'D-1' });
});

test('a stop that somebody asks for right after the agent’s own restart is not blamed on that restart', () => {
  const { watched, knowledge } = watch({ approvesAfterMs: 3_000 });
  watched.stack.set('api-1', { state: 'stopped', ready: null });
  const exits = [{ atMs: watched.run(85).kernel.nowMs(), code: 0, reason: 'exited' } as const];
  breakApi(watched, never);
  watched.run(80).stack.set('db-1', { state: 'stopped', ready: null, stoppedBy: 'operator', exits });
  watched.run(20);
  expect([...knowledge.incidents.keys()]).toContain('INC-0002');
  expect(knowledge.contexts.get('INC-0002')?.ownAction).toBeUndefined();
});

test.each([
  [true, 0],
  [false, 1],
])(
  'a workload without pods that only Prometheus lists (the engine saw it deleted: %s) opens %i incidents',
  (wasDeleted, count) => {
    const { watched, more, knowledge } = watch();
    more.lagging = ['blog'];
    if (wasDeleted) more.changes = [recordedChange('blog', { verb: 'deleted', atMs: watched.kernel.nowMs() })];
    watched.run(60);
    expect(knowledge.incidents.size).toBe(count);
  },
);

test('a finished check outlasts a restart of the agent, and a damaged one is dropped', () => {
  const { watched, deploy } = watch();
  deploy('v2');
  const checks = new ChangeChecks();
  const [, stored] = [100, 100].map((seconds) =>
    checks.update(watched.run(seconds).shell.agent.analysis.context!, () => []),
  );
  expect(new ChangeChecks(new Map([[stored!.key, stored!.text]])).byChangeId.get('v2')?.result).toBe('same');
  expect(new ChangeChecks(new Map([[stored!.key, '[[']])).byChangeId.size).toBe(0);
});

test.each([
  [true, []],
  [false, ['v2']],
])(
  'without SLIs, a fault minutes after a release (a dependency has just restarted: %s) blames %j',
  (hasRestarted, expected) => {
    const { watched, deploy, blamed } = watch({ countsWork: false, without: /^$/ });
    deploy('v2');
    const atMs = watched.run(150).kernel.nowMs();
    if (hasRestarted) watched.stack.set('redis-1', { startedAtMs: atMs, exits: [{ atMs, code: 0, reason: 'exited' }] });
    breakApi(watched, never);
    watched.run(200);
    expect(blamed()).toEqual(expected);
  },
);

test('a fault after good work does not turn the check of a release', () => {
  const { watched, deploy, listed } = watch();
  deploy('v2');
  breakApi(watched.run(120), never);
  watched.run(100);
  expect(listed()).toContain('check: no difference');
});

test('a release that was taken back, with good work since, is not blamed for the next fault', () => {
  const { watched, deploy, more, knowledge } = watch();
  const { stack, kernel } = watched;
  const good = stack.workloads.get('api')!.version!;
  deploy('failing');
  watched.run(100);
  // An engine reports the agent's own undo only as the end of the change.
  more.changes = more.changes.map((change) => ({ ...change, ended: { how: 'taken-back', atMs: kernel.nowMs() } }));
  stack.deploy('api', good);
  stack.events.pop();
  watched.run(70);
  breakApi(watched, never);
  watched.run(100);
  const blamed = [...knowledge.contexts.values()].map(({ suspects = [] }) => suspects.some(({ isLikely }) => isLikely));
  expect(blamed).toEqual([true, false]);
});
