import { describe, expect, test } from 'vitest';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';
import { breakApi, never } from '../plan/moves-fixture.ts';
import { recordedChange } from '../recorded-change.ts';

const policy = presetPolicy('autonomous@2');
const nowOf = ({ watched }: Night) => watched.kernel.nowMs();

function withModel(replies: Reply[], setup: StackSetup = {}): Night {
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
});
