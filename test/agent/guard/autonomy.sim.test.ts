import { expect, test } from 'vitest';
import { sizeSetBy } from '../../../agent/guard/evidence/saturation.ts';
import { presetNames } from '../../../agent/policy/presets.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { provenKindOf } from '../../../model/plans/plan-evidence.ts';
import { hourMs } from '../../../model/time.ts';
import { nightFaults } from '../../campaign/night-faults.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';

const unmetIn = (night: Night): string[] =>
  night
    .verdicts()
    .flatMap(({ evidence }) => evidence?.conditions.filter(({ holds }) => !holds).map(({ name }) => name) ?? []);

const storyOf = (night: Night): string =>
  night
    .verdicts()
    .map(({ atMs, effect, rule, why }) => `${(atMs % hourMs) / 1_000} ${effect} ${rule}: ${renderStatement(why)}`)
    .join('\n');

function withBadRelease(policy = presetPolicy('autonomous@1')): Night {
  const night = new Night({ policy });
  night.stack.deploy('api', 'failing');
  return night.run(300);
}

test.each(Object.entries(nightFaults))('with nobody awake: %s', (_name, { inject, cure, lacks }) => {
  const night = new Night();
  inject(night);
  const { actions } = night.run(300).watched;
  expect(
    actions.filter((action) => !cure?.test(action)),
    storyOf(night),
  ).toEqual([]);
  expect(actions.length > 0, storyOf(night)).toBe(cure !== undefined);
  if (lacks) expect(unmetIn(night), storyOf(night)).toContain(lacks);
});

test('a hang is restarted within 15 s of its failed check, and nobody is asked', () => {
  const night = new Night().freeze('api').run(15 + 15 + 3);
  expect(night.watched.summary(), storyOf(night)).toMatchObject({ actions: ['instance.restart api-1'], approvals: 0 });
});

test.each(presetNames.filter((name) => !name.startsWith('autonomous')))(
  '%s does not act on proven evidence',
  (name) => {
    const night = withBadRelease(presetPolicy(name));
    expect(night.watched.actions).toEqual([]);
    expect(night.verdicts().some(({ wouldRunAlone }) => wouldRunAlone)).toBe(!name.startsWith('guarded'));
  },
);

test.each([
  'limits: { personQuiet: 20m }',
  'limits: { workloads: { api: { keepHealthy: 1 } } }',
  'windows: { freeze: { from: 01-01, to: 01-31, effect: deny, why: Freeze. } }',
  `rules: [{ id: no-undo, effect: ask, actions: ["*"], when: 'plan.evidence == "regression"', why: Ask. }]`,
  `rules: [{ id: undo-regression, effect: auto, evidence: queried, actions: [workload.rollback], why: Not proven. }]`,
])('what the owner writes still binds: %s', (more) => {
  const night = withBadRelease(presetPolicy('autonomous@1', more));
  expect(night.verdicts().map(({ evidence }) => provenKindOf(evidence))).toContain('regression');
  expect(night.watched.actions).toEqual([]);
});

test('a release that is deployed again after its undo asks, also of the next agent', () => {
  const night = withBadRelease().run(300);
  night.watched.crashAgent();
  night.run(180).stack.deploy('api', 'failing');
  expect(night.run(300).watched.actions).toEqual(['workload.rollback api']);
  expect(unmetIn(night), storyOf(night)).toContain('first-undo');
});

test('a failure withdraws one grant from one service', () => {
  const night = new Night().freeze('api');
  night.stack.isApiBroken = true;
  night.run(42).stack.set('api-1', { ready: false });
  expect(night.run(300).watched.summary().outcomes).toEqual(['failed']);
  night.stack.isApiBroken = false;
  night.stack.restart('api-1');
  night.run(600).freeze('api').run(120);
  expect(unmetIn(night)).toContain('record');
  night.exit('api-1');
  night.run(300).freeze('tax').run(120);
  expect(night.watched.actions, storyOf(night)).toEqual(
    ['api-1', 'api-1', 'tax-1'].map((id) => `instance.restart ${id}`),
  );
});

test('replicas are at most doubled, and given back unattended', () => {
  const night = new Night();
  night.stack.jobsPerS = 8;
  expect(night.run(420).stack.workloads.get('worker')?.desired, storyOf(night)).toBe(6);
  Object.assign(night.stack, { jobsPerS: 1, depth: 0 });
  expect(night.run(1_800).stack.workloads.get('worker')?.desired, storyOf(night)).toBe(3);
});

test('memory is added after kills at the limit, and given back unattended', () => {
  const night = new Night({ accepts: ['workload.set-resources'] });
  const { stack, watched } = night;
  const usage = {
    kind: 'metric',
    entity: { kind: 'instance', id: 'tax-1' },
    name: 'memory.usage',
    unit: 'By',
    type: 'gauge',
  } as const;
  night.forge = (source, observedAtMs) =>
    source === 'docker' ? [{ ...usage, source, observedAtMs, value: 2 ** 26 + (observedAtMs % 7_000) }] : [];
  const exits = [20, 10, 0].map(
    (agoS) => ({ atMs: watched.kernel.nowMs() - 1_000 * agoS, code: 137, reason: 'out-of-memory' }) as const,
  );
  stack.set('tax-1', { state: 'crash-looping', ready: false, restarts: 3, exits });
  const limits = () =>
    watched.records.flatMap((record) =>
      record.type === 'action' && record.state === 'intended' ? (sizeSetBy(record.spec) ?? []) : [],
    );
  watched.kernel.every(1_000, watched.kernel.nowMs(), () => {
    const memoryLimitBytes = limits().at(-1);
    if (memoryLimitBytes) stack.set('tax-1', { memoryLimitBytes, state: 'running', ready: true });
  });
  night.run(4_200);
  expect(limits(), storyOf(night)).toEqual([1.5 * 2 ** 28, 2 ** 28]);
});

test('an engine that gives no answer withdraws no grant', () => {
  const night = new Night();
  night.exit('tax-1');
  for (let waitedS = 0; night.watched.actions.length === 0 && waitedS < 60; waitedS += 0.25) night.run(0.25);
  night.watched.crashAgent();
  expect(night.run(600).watched.summary().outcomes).toEqual(['error']);
  night.watched.shell.agent.knowledge.holds.clear();
  night.exit('tax-1');
  expect(
    provenKindOf(
      night
        .run(30)
        .verdicts()
        .findLast(({ evidence }) => evidence)?.evidence,
    ),
  ).toBe('crash');
  expect(new Set(night.verdicts().flatMap(({ evidence, decisionId }) => (evidence ? decisionId : []))).size).toBe(2);
});

test.each(['autonomous@1', 'autonomous@2'])(
  'under %s, a growing page cache shows a long task where no disk traffic is counted, and a shrinking one does not',
  (preset) => {
    const night = new Night({ policy: presetPolicy(preset) }).freeze('api');
    night.caching.add('api-1');
    expect(night.run(200).watched.actions, storyOf(night)).toEqual([]);
    expect(unmetIn(night)).toContain(preset === 'autonomous@1' ? 'no-io' : 'no-long-task');
    night.caching.clear();
    expect(night.run(60).watched.actions, storyOf(night)).toEqual(['instance.restart api-1']);
  },
);

test('a guessed restart stops asking once the hang is proven', () => {
  const night = new Night({ without: /tax call/ });
  const workers = ['worker-1', 'worker-2', 'worker-3'];
  for (const set of [night.writing, night.idle]) for (const id of workers) set.add(id);
  night.stack.taxMs = hourMs;
  expect(night.run(200).watched.actions).toEqual([]);
  expect(unmetIn(night), storyOf(night)).toContain('source');
  night.writing.clear();
  expect(night.run(60).watched.actions, storyOf(night)).toContain('instance.restart worker-1');
});

test.each([
  [0, []],
  [120, ['workload.rollback api']],
])('with a peer that was released %i s before it, a bad release leads to %j', (seconds, actions) => {
  const night = new Night();
  night.stack.deploy('worker', 'v2');
  night.run(seconds).stack.deploy('api', 'failing');
  expect(night.run(200).watched.actions, storyOf(night)).toEqual(actions);
  expect(unmetIn(night).includes('peers')).toBe(seconds === 0);
});

test.each([
  ['db', []],
  ['tax', ['instance.restart api-1']],
])('after %s is deleted, a hang of the API, which calls only db, leads to %j', (deleted, actions) => {
  const night = new Night();
  night.stack.workloads.delete(deleted);
  night.stack.instances.delete(`${deleted}-1`);
  expect(night.run(60).freeze('api').run(60).watched.actions, storyOf(night)).toEqual(actions);
  expect(storyOf(night).includes('it depended on db')).toBe(deleted === 'db');
});
