import { describe, expect, test } from 'vitest';
import { decisionText } from '../../../cli/commands/why/why.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { buildApprovalCard } from '../../../views/approval-card/approval-card.ts';
import { decisionView } from '../../../views/decision.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';
import { breakApi, never } from '../plan/moves-fixture.ts';
import { recordedChange } from '../recorded-change.ts';

const policy = presetPolicy('autonomous@2');
const nowOf = ({ watched }: Night) => watched.kernel.nowMs();

function withModel(replies: Parameters<typeof startWithModel>[0], setup: StackSetup = {}): Night {
  let night!: Night;
  startWithModel(replies, { policy, ...setup }, {}, (all) => {
    night = new Night(all);
    return night.watched;
  });
  return night;
}

/** The engine reports these changes, and accepts their undo. */
const withChanges = (changes: readonly RecordedChange[]): StackSetup => ({
  accepts: ['change.revert'],
  tamper: (source, sent) =>
    sent.map((seen) =>
      source === 'docker' && seen.kind === 'inventory'
        ? { ...seen, part: { ...seen.part, recordedChanges: [...changes] } }
        : seen,
    ),
});

/** The answers other than yes in the verdicts on undos, such as `no-migration: not observed`. */
const refusalsIn = (night: Night): string[] =>
  night
    .verdicts()
    .flatMap(({ evidence }) => (evidence?.undoneStates ? evidence.conditions : []))
    .flatMap(({ name, holds, isUnobserved }) => (holds ? [] : `${name}: ${isUnobserved ? 'not observed' : 'no'}`));

describe('a release that is converting its data is not rolled back unattended', () => {
  test.each<[string, Reply, string]>([
    ['if the model never replies', null, 'autonomous@2'],
    ['if the model finds no harm and waits', { choices: ['wait'], harmed: false }, 'autonomous@2'],
    ['if the model hands over', { choices: ['hand-over'], risk: 'A rollback would corrupt the data.' }, 'autonomous@2'],
    ['if the model chooses the rollback', { choices: ['undo worker'] }, 'autonomous@2'],
    ['under a policy without trials', null, 'autonomous@1'],
  ])('%s', (_, reply, preset) => {
    const night = withModel([reply], { policy: presetPolicy(preset) });
    for (const id of ['worker-1', 'worker-2', 'worker-3']) {
      night.idle.add(id);
      night.logs.set(id, 'INFO converted 1200 of 90000 records');
    }
    night.stack.deploy('worker', 'deaf');
    expect(night.run(240).watched.actions).toEqual([]);
    // The planner offers no rollback that asks against the model's advice.
    const isOffered = !['wait', 'hand-over'].some((choice) => JSON.stringify(reply).includes(choice));
    expect(refusalsIn(night).includes('not-preparing: no')).toBe(isOffered);
  });
});

describe('a change that the model chooses to undo', () => {
  function play(outageS: number | null): Night {
    const changes: RecordedChange[] = [];
    const undoes = [{ choices: ['undo api C-api'] }, { choices: ['hand-over'] }];
    const night = withModel(outageS === null ? undoes : [{ choices: ['hand-over'] }, ...undoes], withChanges(changes));
    if (outageS !== null) breakApi(night.watched, never);
    const fields = [{ path: 'env.POOL', before: '5', after: '50' }];
    changes.push(recordedChange('api', { atMs: nowOf(night.run(outageS ?? 0)), fields }));
    night.stack.deploy('api', 'v2');
    if (outageS === null) breakApi(night.watched, never);
    return night.run(200);
  }

  test('is undone unattended if it came before the harm', () => {
    expect(play(null).watched.actions[0]).toBe('change.revert api');
  });

  test('asks if an operator made it during the outage', () => {
    const night = play(200);
    expect(night.watched.actions).toEqual([]);
    expect(refusalsIn(night)).toContain('before-harm: no');
  });

  test.each([
    ['runs if it came before the harm', 0, ['change.revert api']],
    ['asks if an operator made it during the outage', 60, []],
  ])('%s, also after a restart of the agent', (_, outageS, actions) => {
    const changes: RecordedChange[] = [];
    let choices = ['hand-over'];
    const night = withModel([() => ({ choices })], withChanges(changes));
    breakApi(night.watched, never);
    const fields = [{ path: 'env.POOL', before: '5', after: '50' }];
    changes.push(recordedChange('api', { atMs: nowOf(night.run(outageS)), fields }));
    night.run(160).watched.crashAgent();
    night.run(10);
    choices = ['undo api C-api'];
    expect(night.run(150).watched.actions.slice(0, 1)).toEqual(actions);
  });

  test.each([
    ['asks if it came just after the agent started, since the harm may be older', 14, false, []],
    ['still asks then after another restart', 14, true, []],
    ['runs if the agent had watched for a minute before it', 70, false, ['change.revert api']],
  ])('%s', (_, watchedS, restartsAgain, actions) => {
    const changes: RecordedChange[] = [];
    const night = withModel([() => ({ choices: ['undo api C-api'] })], withChanges(changes));
    night.watched.crashAgent();
    const fields = [{ path: 'env.POOL', before: '5', after: '50' }];
    changes.push(recordedChange('api', { atMs: nowOf(night.run(watchedS)), fields }));
    breakApi(night.watched, never);
    if (restartsAgain) night.run(130).watched.crashAgent();
    expect(night.run(150).watched.actions.slice(0, 1)).toEqual(actions);
    expect(refusalsIn(night).includes('before-harm: not observed')).toBe(actions.length === 0);
  });
});

describe('a release that goes bad 20 min later, and that the model chooses to undo,', () => {
  /** @param start what happens from the release on, for 20 s */
  function play(start: (night: Night) => unknown, restarts: boolean): Night {
    const changes: RecordedChange[] = [];
    const night = withModel([{ choices: ['undo api C-api'] }, { choices: ['hand-over'] }], withChanges(changes));
    const fields = [{ path: 'image', before: '"api:1"', after: '"api:2"' }];
    changes.push(recordedChange('api', { atMs: nowOf(night), traits: ['version', 'program'], fields }));
    start(night);
    night.run(20).logs.clear();
    night.run(600);
    if (restarts) night.watched.crashAgent();
    breakApi(night.run(600).watched, never);
    return night.run(200);
  }

  const migrates = (night: Night) => night.logs.set('api-1', 'INFO Running upgrade 0038 -> 0039');
  const runsJob = ({ stack }: Night) =>
    stack.events.push({ entity: { kind: 'instance', id: 'db-migrate' }, name: 'instance.started', attributes: {} });

  test.each<[string, (night: Night) => unknown, boolean, string]>([
    ['it logged a migration', migrates, false, 'no'],
    ['it logged a migration, and the agent has restarted since', migrates, true, 'no'],
    ['a migration job ran with it, and the agent has restarted since', runsJob, true, 'no'],
    ['the agent was not running when it started', (night) => night.watched.crashAgent(), false, 'not observed'],
  ])('asks if %s', (_, start, restarts, answer) => {
    const night = play(start, restarts);
    expect(night.watched.actions).toEqual([]);
    expect(refusalsIn(night)).toContain(`no-migration: ${answer}`);
  });

  test('asks if a peer was released after it, and the agent has restarted since', () => {
    const night = play(({ stack, watched }) => watched.kernel.after(60_000, () => stack.deploy('worker', 'v2')), true);
    expect(night.watched.actions).toEqual([]);
    expect(refusalsIn(night)).toContain('peers: no');
  });

  test('is undone unattended if the agent watched it start, although the agent has restarted since', () => {
    expect(play(() => {}, true).watched.actions[0]).toBe('change.revert api');
  });
});

describe('after a restart of the agent', () => {
  test('a failing release that the agent watched start is still rolled back', () => {
    const night = withModel([{ choices: ['undo api'] }, { choices: ['hand-over'] }]);
    night.stack.deploy('api', 'failing');
    expect(night.run(42).watched.actions).toEqual([]);
    night.watched.crashAgent();
    expect(night.run(240).watched.actions).toEqual(['workload.rollback api']);
  });

  test('a dependency that was deleted still explains a hang', () => {
    const night = new Night({ policy });
    night.stack.workloads.delete('db');
    night.stack.instances.delete('db-1');
    night.run(30).watched.crashAgent();
    expect(night.run(90).freeze('api').run(90).watched.actions).toEqual([]);
    expect(JSON.stringify(night.verdicts())).toContain('which is gone');
  });

  test("a rollback that was under way is not journalled as a person's deploy", () => {
    const night = new Night({ policy });
    night.stack.deploy('api', 'failing');
    for (let waitedS = 0; night.watched.actions.length === 0 && waitedS < 200; waitedS += 0.25) night.run(0.25);
    night.watched.crashAgent();
    const { records, actions } = night.run(120).watched;
    const seen = records.flatMap((record) =>
      record.type === 'control' && record.event === 'person-change-seen' ? record.versions?.to : [],
    );
    expect([actions, seen]).toEqual([['workload.rollback api'], ['failing']]);
  });
});

test('`why` names the conditions that hold in one line, and gives the measurement only of the others', () => {
  const night = new Night({ policy });
  night.stack.deploy('api', 'failing');
  night.run(20).watched.crashAgent();
  const { knowledge } = night.run(100).watched.shell.agent;
  const view = decisionView(knowledge, 'D-1');
  const lines = view ? decisionText(view).split('\n') : [];
  expect(lines.filter((line) => /^ +(proof|met|unmet) /.test(line))).toEqual([
    expect.stringContaining('no bounded trial'),
    expect.stringMatching(/unmet +before-harm \(not observed\): the agent did not watch api before/),
    expect.stringMatching(/unmet +no-migration \(not observed\): the agent did not watch api start/),
    expect.stringMatching(/met +stateless, watched, change, not-preparing, [\w, -]+$/),
  ]);
  const card = buildApprovalCard({ knowledge, nowMs: nowOf(night) }, 'D-1');
  expect(card?.folded.passedChecks).toContainEqual({
    name: 'first-undo',
    why: 'it has not been undone before',
  });
});
