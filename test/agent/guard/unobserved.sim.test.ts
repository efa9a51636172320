import { describe, expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';

/** A night whose engine never sends observations of one kind. */
function nightWithout(kind: Observation['kind']): Night {
  const night = new Night({}, 0);
  night.unreported.add(kind);
  return night.run(180);
}

const unobservedIn = (night: Night): string[] =>
  night
    .verdicts()
    .flatMap(({ evidence }) => evidence?.conditions.flatMap((one) => (one.isUnobserved ? one.name : [])) ?? []);

describe('a replica that is down without a recorded exit', () => {
  test('is started if its engine reports a failure', () => {
    const night = new Night();
    night.stack.set('worker-2', { state: 'stopped', ready: false, stoppedBy: 'failure' });
    expect(night.run(90).watched.actions).toEqual(['instance.restart worker-2']);
  });

  test('asks otherwise', () => {
    const night = new Night();
    night.stack.set('worker-2', { state: 'stopped', ready: false });
    expect(night.run(90).watched.actions).toEqual([]);
    expect(unobservedIn(night)).toContain('crashed');
  });
});

describe('where no I/O is reported, a replica that fails its health check', () => {
  function play(cores: number): Night {
    const night = nightWithout('activity').freeze('api');
    night.cores.set('api-1', cores);
    return night.run(120);
  }

  test('is restarted if it hardly runs', () => {
    expect(play(0.0002).watched.actions).toEqual(['instance.restart api-1']);
  });

  test('asks if it runs enough to be uploading', () => {
    const night = play(0.008);
    expect(night.watched.actions).toEqual([]);
    expect(unobservedIn(night)).toContain('no-io');
  });
});

describe('a failing release', () => {
  function play(night: Night): Night {
    night.stack.deploy('api', 'failing');
    return night.run(150);
  }

  test('is rolled back if its log is read', () => {
    expect(play(new Night()).watched.actions).toEqual(['workload.rollback api']);
  });

  test('asks if its log is not read, since it may have migrated', () => {
    const night = play(nightWithout('log'));
    expect(night.watched.actions).toEqual([]);
    expect(unobservedIn(night)).toContain('no-migration');
  });
});

test.each([
  [
    'says that the role is undecided if the service has a volume',
    ['uploads'],
    [expect.stringMatching(/role of api is undecided/)],
  ],
  ['names no danger otherwise', [], []],
])('under a policy that always asks, the request to restart an only replica %s', (_, dataVolumes, expected) => {
  const night = new Night({ policy: presetPolicy('ask@2') });
  night.freeze('api').change('api', { dataVolumes });
  const request = night
    .run(120)
    .verdicts()
    .find(({ effect }) => effect === 'ask');
  expect(request && (request.dangers ?? []).map((danger) => renderStatement(danger))).toEqual(expected);
});
