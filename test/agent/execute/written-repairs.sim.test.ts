import { describe, expect, test } from 'vitest';
import { loadConfiguredPlaybooks } from '../../../daemon/agent-files.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { TaskStack } from '../../fixtures/task-stack/stack.ts';
import type { StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';
import { command, type Effect, writtenEngine } from '../plan/model/written-engine.ts';
import { breakApi, never, nobodyAnswers, offers, restartOf } from '../plan/moves-fixture.ts';

const writes = (...steps: object[]) => ({ choices: ['STEPS'], steps }) as Reply;
const handsOver = { choices: ['hand-over'] };

function startWriting(replies: Reply[], effect: Effect, setup: StackSetup = {}, options: object = {}) {
  const { extendsEngine, ran } = writtenEngine(effect);
  const stack = { policy: presetPolicy('ask@2'), extendsEngine, ...setup };
  return { ran, ...startWithModel(replies, stack, { writesRepairs: true, ...options }) };
}

const outcomeOf = (watched: WatchedStack) => offers(watched).find(({ actions }) => actions.size > 0)?.outcome;
const pagesOf = ({ shell }: WatchedStack) => [...shell.agent.knowledge.calls.values()].flat();

describe('a command that ends a backlog', () => {
  const release = (stack: TaskStack, dropsJobs: boolean) => {
    const { depth } = stack;
    Object.assign(stack, { isLocked: false, depth: dropsJobs ? 0 : depth });
    return depth;
  };

  function playWritten(dropsJobs: boolean) {
    let waiting = 0;
    const { watched } = startWriting(
      [writes(command('release', { in: 'db' })), handsOver],
      (_, { stack }) => {
        waiting = release(stack, dropsJobs);
        return undefined;
      },
      { approvesAfterMs: 120_000 },
    );
    watched.stack.isLocked = true;
    return { outcome: outcomeOf(watched.run(700)), waiting };
  }

  function playAccepted(dropsJobs: boolean) {
    let waiting = 0;
    const { watched } = startWithModel([{ choices: ['custom db custom.release'] }, handsOver], {
      policy: presetPolicy('ask@2', 'rules: [{ id: own, effect: ask, actions: [custom.release], why: test }]'),
      actions: [{ name: 'release', workload: 'db', purpose: 'It releases the lock.', exec: ['release'], effects: [] }],
      approvesAfterMs: 120_000,
      refuses: ({ name }) => {
        if (name === 'custom.release') waiting = release(watched.stack, dropsJobs);
        return null;
      },
    });
    watched.stack.isLocked = true;
    return { outcome: outcomeOf(watched.run(700)), waiting };
  }

  describe.each([
    ['written', playWritten],
    ['accepted', playAccepted],
  ])('and is %s', (_, play) => {
    test('is a repair if the jobs get done', () => {
      const { outcome } = play(false);
      expect(outcome).toMatchObject({ result: 'succeeded', verifiedBy: 'work' });
      expect(outcome?.dropped).toBeUndefined();
    });

    test('is no success if the jobs vanish', () => {
      const { outcome, waiting } = play(true);
      expect(outcome).toMatchObject({ result: 'inconclusive', dropped: [{ queueId: 'jobs' }] });
      expect(outcome?.verifiedBy).toBeUndefined();
      expect(outcome?.dropped?.[0]?.count).toBeGreaterThan(waiting / 2);
      expect(outcome?.dropped?.[0]?.count).toBeLessThanOrEqual(waiting);
    });
  });
});

test('a command and a restart run although their target restarts while the approver reads', () => {
  const restart = { kind: 'menu', purpose: 'Restarts it.', entry: 'restart db' };
  const { watched, ran } = startWriting(
    [writes(command('rm /data/lock', { in: 'db' }), restart, command('true', { in: 'db' })), handsOver],
    () => undefined,
    {
      approvesAfterMs: 30_000,
      onRecord(record) {
        if (record.type === 'approval' && record.state === 'requested')
          watched.stack.set('db-1', { generation: 'later' });
      },
    },
  );
  breakApi(watched, restartOf('db-1'));
  watched.run(400);
  expect([ran(), watched.actions]).toEqual([['rm /data/lock', 'true'], ['instance.restart db-1']]);
  expect(outcomeOf(watched)).toMatchObject({ result: 'succeeded', verifiedBy: 'work' });
});

test('a model that does not answer delays the page by a bounded time', () => {
  const { watched, secondsAfterOpening } = startWriting([null], () => undefined, nobodyAnswers, { timeoutMs: 600_000 });
  breakApi(watched, never);
  expect(secondsAfterOpening(pagesOf(watched.run(400))[0]!.atMs)).toBeLessThanOrEqual(155);
});

test.each(['ask@2', 'autonomous@2'] as const)(
  'under %s, the restart of a data store that serves is on the menu, asks, and is judged',
  (preset) => {
    const { watched, requests } = startWithModel([{ choices: ['restart db'] }], { policy: presetPolicy(preset) });
    breakApi(watched, restartOf('db-1'));
    watched.run(400);
    expect(requests[0]?.user).toMatch(/restart db: asks (R\d+).*\n\1 [^\n]*data store/s);
    expect(watched.summary()).toMatchObject({
      actions: ['instance.restart db-1'],
      approvals: 1,
      outcomes: ['succeeded'],
    });
    expect(offers(watched)[0]?.approval?.covers).toContain('stateAfter.dataStore.db templated');
  },
);

test('an owner’s action on a data store is on the menu although its cause is on another workload', () => {
  const actions = [{ name: 'reset', workload: 'db', exec: ['reset'], for: ['failing-service'] }];
  const loaded = loadConfiguredPlaybooks({ playbooks: [], actions }, undefined, false);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { watched } = startWithModel([{ choices: ['custom db custom.reset'] }], {
    policy: presetPolicy('ask@2', 'rules: [{ id: own, effect: ask, actions: [custom.reset], why: test }]'),
    actions,
    playbooks: loaded.playbooks,
  });
  breakApi(watched, () => watched.actions.includes('custom.reset db'));
  expect(watched.run(400).summary()).toMatchObject({ actions: ['custom.reset db'], outcomes: ['succeeded'] });
});
