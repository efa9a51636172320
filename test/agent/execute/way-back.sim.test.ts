import { describe, expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Night } from '../../fixtures/task-stack/night.ts';
import { sentBy } from '../../fixtures/task-stack/screens.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { breakApi, never, restartOf, submit } from '../plan/moves-fixture.ts';
import {
  autonomous,
  callsOf,
  type Measure,
  outcomesOf,
  runningWorkersOf,
  runUntil,
  startNight,
  workersOf,
} from './way-back-fixture.ts';

const hasEnded = (night: Night): boolean => outcomesOf(night).length > 0;
const endingOf = (night: Night) => outcomesOf(night).map(({ result, undone }) => `${result} ${undone}`);
const sev1sOf = ({ watched }: Night) => sentBy(watched, 'page').filter(({ severity }) => severity === 1);

/**
 * Demand triples, and a vendor refuses every job while more than `workersMax` workers run.
 * @returns the seconds from that harm to the removal of the added workers
 */
function playSurge(night: Night, workersMax: number, meanwhile: (atS: number) => void = () => {}): number {
  let [harmAtS, backAtS] = [Infinity, Infinity];
  night.stack.jobsPerS = 4.5;
  runUntil(night, 600, (atS) => {
    const isRefused = runningWorkersOf(night) > workersMax;
    night.stack.failedShares.set('worker', Number(isRefused));
    if (isRefused) harmAtS = Math.min(harmAtS, atS);
    if (atS > harmAtS && workersOf(night) === 3) backAtS = Math.min(backAtS, atS);
    meanwhile(atS);
    return hasEnded(night);
  });
  return backAtS - harmAtS;
}

/** Calls `act` once, so many seconds after `hasHappened` first holds. */
function once(hasHappened: () => boolean, afterS: number, act: () => void): (atS: number) => void {
  let dueAtS = Infinity;
  return (atS) => {
    if (hasHappened()) dueAtS = Math.min(dueAtS, atS + afterS);
    if (atS === dueAtS) act();
  };
}

describe('an unattended scale-out', () => {
  test.each<[Measure, number, string[], number]>([
    ['metrics', 3, ['apply 4', 'undo 3'], 20],
    ['metrics', 4, ['apply 4', 'apply 6', 'undo 3'], 20],
    ['logs', 3, ['apply 4', 'undo 3'], 20],
    ['logs', 4, ['apply 4', 'apply 6', 'undo 3'], 20],
    ['metrics of one address', 3, ['apply 4', 'undo 3'], 20],
    // Only a whole period of 10 s without a line shows this harm.
    ['logs without errors', 3, ['apply 4', 'undo 3'], 23],
  ])('is taken back by %s when more than %i workers fail every job', (measure, workersMax, calls, withinS) => {
    const night = startNight(measure);
    expect(playSurge(night, workersMax)).toBeLessThanOrEqual(withinS);
    expect([callsOf(night), endingOf(night), sev1sOf(night).length]).toEqual([calls, ['failed undone'], 1]);
  });

  test.each<[Measure, number]>([
    ['metrics', 5],
    ['logs', 5],
    ['metrics', 70],
  ])('drains a backlog in stages, by %s, with replicas that start in %i s', (measure, startS) => {
    const night = startNight(measure);
    night.stack.startMs = 1_000 * startS;
    playSurge(night, Infinity);
    expect([callsOf(night).slice(0, 2), endingOf(night)]).toEqual([['apply 4', 'apply 6'], ['succeeded not-needed']]);
    const [notice] = sentBy(night.watched, 'notice').filter(({ text }) => text.includes('unattended'));
    expect(notice?.text).toMatch(/replicas: 3\W+6/);
  });

  test('is not taken back for the errors that a replica logs as it starts, while no metric counts', () => {
    const night = startNight('metrics of one address');
    const logErrors = () => {
      night.logs.set('worker-4', 'ERROR the cache is not there yet');
      night.run(4).logs.clear();
    };
    playSurge(
      night,
      Infinity,
      once(() => runningWorkersOf(night) > 3, 1, logErrors),
    );
    expect(callsOf(night).slice(0, 2)).toEqual(['apply 4', 'apply 6']);
  });

  test('is taken back if its first added replica never becomes ready', () => {
    const night = startNight();
    night.stack.startMs = 1e9;
    playSurge(night, Infinity);
    expect([callsOf(night), endingOf(night)]).toEqual([['apply 4', 'undo 3'], ['failed undone']]);
  });

  test('runs in one step if an operator has approved it', () => {
    const night = startNight('metrics', {
      policy: autonomous().replace('autonomous@2', 'ask@2'),
      approvesAfterMs: 3_000,
    });
    playSurge(night, Infinity);
    expect(callsOf(night)).toHaveLength(1);
  });

  test('is taken back although the limits on healthy replicas would refuse that scale-in', () => {
    const night = startNight('metrics', {
      policy: autonomous('limits: { keepHealthy: { worker: 100% }, capacityAtOnce: 1% }'),
    });
    playSurge(night, 4);
    expect(callsOf(night)).toEqual(['apply 4', 'apply 6', 'undo 3']);
  });

  test.each([
    ['a scale-in', 'action.capacity == "takes"', []],
    ['a larger size', 'plan.to > 10.0', ['apply 4', 'undo 3']],
  ])('starts only with a way back, if a rule denies %s', (_, when, calls) => {
    const rule = { id: 'owners', effect: 'deny', actions: ['workload.scale'], when, why: 'Not this.' };
    const night = startNight('metrics', { policy: autonomous(`rules: [${JSON.stringify(rule)}]`) });
    playSurge(night, 3);
    expect(callsOf(night)).toEqual(calls);
    const wayBack = night
      .verdicts()
      .flatMap(({ evidence }) => evidence?.conditions.find(({ name }) => name === 'way-back') ?? []);
    expect(wayBack[0]?.holds).toBe(calls.length > 0);
  });

  test.each([0, 3, 8, 14])('is taken back although the agent restarts %i s after its first call', (afterS) => {
    const night = startNight();
    const restart = once(
      () => workersOf(night) > 3,
      afterS,
      () => night.watched.crashAgent(),
    );
    expect(playSurge(night, 3, restart)).toBeLessThanOrEqual(35);
    expect([callsOf(night), endingOf(night), sev1sOf(night).length]).toEqual([
      ['apply 4', 'undo 3'],
      ['failed undone'],
      1,
    ]);
  });

  test('still pages as a SEV1 if the agent restarts during the return', () => {
    const night = startNight();
    const isReturning = () => night.watched.actions.length === 2;
    playSurge(
      night,
      3,
      once(isReturning, 0, () => night.watched.crashAgent()),
    );
    expect([callsOf(night), endingOf(night), sev1sOf(night).length]).toEqual([
      ['apply 4', 'undo 3'],
      ['failed undone'],
      1,
    ]);
  });

  test.each([0, 10])('goes on and succeeds if the agent restarts %i s after its first call', (afterS) => {
    const night = startNight();
    playSurge(
      night,
      Infinity,
      once(
        () => workersOf(night) > 3,
        afterS,
        () => night.watched.crashAgent(),
      ),
    );
    expect([callsOf(night), endingOf(night)]).toEqual([['apply 4', 'apply 6'], ['succeeded not-needed']]);
  });

  test('is left alone once a person has scaled the workload', () => {
    const night = startNight();
    playSurge(
      night,
      4,
      once(
        () => workersOf(night) === 4,
        15,
        () => night.stack.scale('worker', 5),
      ),
    );
    expect([callsOf(night), workersOf(night)]).toEqual([['apply 4'], 5]);
  });
});

describe('an unattended undo of a release that fails half of the requests', () => {
  /** @returns the seconds from the start of the earlier version to its removal */
  function playUndo(night: Night, earlierShare: (servedS: number) => number, meanwhile = (_: number) => {}): number {
    const { stack } = night;
    let [servesAtS, backAtS] = [Infinity, Infinity];
    stack.deploy('api', 'v2');
    runUntil(night, 400, (atS) => {
      const isEarlier = stack.workloads.get('api')?.version === 'v1';
      if (isEarlier && stack.instances.get('api-1')?.state === 'running') servesAtS = Math.min(servesAtS, atS);
      if (!isEarlier && atS > servesAtS) backAtS = Math.min(backAtS, atS);
      stack.failedShares.set('api', isEarlier ? earlierShare(atS - servesAtS) : 0.5);
      meanwhile(atS);
      return hasEnded(night);
    });
    return backAtS - servesAtS;
  }

  // One scrape of 15 s may hold too little of the earlier version.
  test.each<[Measure, number]>([
    ['logs', 20],
    ['metrics', 27],
  ])('is taken back by %s within %i s if the earlier version fails them all', (measure, withinS) => {
    const night = startNight(measure);
    expect(playUndo(night, () => 1)).toBeLessThanOrEqual(withinS);
    expect([callsOf(night), endingOf(night)]).toEqual([['apply v1', 'undo v2'], ['failed undone']]);
  });

  test.each<[Measure, number, number]>([
    ['logs', 5, 0],
    ['logs', 45, 0],
    ['metrics', 45, 0],
    ['logs', 5, 4],
  ])('succeeds by %s if the earlier version starts in %i s, and then fails for %i s', (measure, startS, failsS) => {
    const night = startNight(measure);
    const slowStart = once(
      () => true,
      10,
      () => Object.assign(night.stack, { startMs: 1_000 * startS }),
    );
    playUndo(night, (servedS) => Number(servedS < failsS), slowStart);
    expect([callsOf(night), endingOf(night)]).toEqual([['apply v1'], ['succeeded not-needed']]);
  });

  test.each([
    [0, ['apply v1'], 'succeeded not-needed'],
    [1, ['apply v1', 'undo v2'], 'failed undone'],
  ])('is judged by the work before it if the agent dies during the call (share %i)', (share, calls, ending) => {
    const night = startNight();
    playUndo(
      night,
      () => share,
      once(
        () => night.watched.actions.length > 0,
        0,
        () => night.watched.crashAgent(),
      ),
    );
    expect([callsOf(night), endingOf(night)]).toEqual([calls, [ending]]);
    expect(outcomesOf(night)[0]?.verifiedBy).toBe(share === 0 ? 'work' : undefined);
  });
});

describe('a return that fails', () => {
  const refusesScaleIn: StackSetup = {
    refuses: ({ name, params }) => (name === 'workload.scale' && params.to === 3 ? 'the engine is read-only' : null),
  };

  /** After the surge has ended, the API fails until it is restarted. The model chooses that restart. */
  function playSecondFault(between: (night: Night) => void): Night {
    const replies = [{ choices: ['scale worker 6'] }, { choices: ['restart api'] }];
    const night = startNight('metrics', refusesScaleIn, replies);
    playSurge(night, 3);
    Object.assign(night.stack, { jobsPerS: 1.5 }).failedShares.clear();
    between(night.run(600));
    breakApi(night.run(180).watched, restartOf('api-1'));
    return night.run(240);
  }

  test('pages at once, also after a SEV1 page that was acknowledged, and says how trials begin again', () => {
    const night = startNight('metrics', refusesScaleIn);
    const own = () => submit(night.watched, { type: 'own', incidentId: 'INC-0001' });
    playSurge(
      night,
      3,
      once(() => workersOf(night) > 3, 0, own),
    );
    const [{ atMs } = { atMs: 0 }] = outcomesOf(night);
    expect([endingOf(night), sev1sOf(night).map(({ raisedAtMs }) => raisedAtMs)]).toEqual([
      ['failed undo-failed'],
      [atMs],
    ]);
    expect(sev1sOf(night)[0]?.text).toContain('homeostat resume workload/worker');
  });

  test('ends the trials of other workloads too, also after a restart of the agent', () => {
    const night = playSecondFault(({ watched }) => watched.crashAgent());
    expect(night.watched.actions).not.toContain('instance.restart api-1');
    const conditions = night.verdicts().findLast(({ effect }) => effect === 'ask')?.evidence?.conditions ?? [];
    expect(conditions.map(({ why }) => renderStatement(why)).join()).toContain('homeostat resume workload/worker');
  });

  test('lets trials begin again once its target is released', () => {
    const entity = { kind: 'workload', id: 'worker' };
    const night = playSecondFault(({ watched }) => submit(watched, { type: 'release', entity, why: 'Checked.' }));
    expect(night.watched.actions).toContain('instance.restart api-1');
  });

  test("is what an operator's hold leads to", () => {
    const night = startNight();
    const hold = { type: 'hold', entity: { kind: 'workload', id: 'worker' }, forMs: 3_600_000, why: 'Mine.' };
    playSurge(
      night,
      3,
      once(
        () => runningWorkersOf(night) > 3,
        2,
        () => submit(night.watched, hold),
      ),
    );
    expect([callsOf(night), endingOf(night)]).toEqual([['apply 4'], ['failed undo-failed']]);
  });
});

describe('a restart that the model chose', () => {
  function playRestart(isCured: Parameters<typeof breakApi>[1], startS = 5): Night {
    const night = startNight('metrics', {}, [{ choices: ['restart api'] }]);
    night.stack.startMs = 1_000 * startS;
    breakApi(night.watched, isCured);
    return night.run(420);
  }

  /** The fault ends so long after the restarted replica is ready. */
  function passesAfter(seconds: number): Parameters<typeof breakApi>[1] {
    let readyS = 0;
    return (stack, sinceMs) =>
      restartOf('api-1')(stack, sinceMs) && stack.instances.get('api-1')?.ready === true && readyS++ >= seconds;
  }

  test.each([
    [0, 5, 'succeeded', 1],
    [0, 50, 'succeeded', 1],
    [10, 5, 'succeeded', 1],
    [32, 5, 'inconclusive', 0],
    [43, 5, 'inconclusive', 0],
  ])('is followed by a recovery after %i s, with a start of %i s: %s', (afterS, startS, result, remembered) => {
    const night = playRestart(passesAfter(afterS), startS);
    expect([outcomesOf(night).map((one) => one.result), night.watched.shell.agent.knowledge.repairs.length]).toEqual([
      [result],
      remembered,
    ]);
    expect(sentBy(night.watched, 'page')).toEqual([]);
  });

  test('fails if nothing recovers', () => {
    expect(outcomesOf(playRestart(never))[0]?.result).toBe('failed');
  });
});
