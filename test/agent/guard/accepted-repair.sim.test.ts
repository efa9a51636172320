import { expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { commandsSetup, heldLock, holderPid, watchWithCommands } from '../../night/commands.ts';
import { World } from '../../night/world.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';

function choosing(name: string, parameter: string, value: string): Reply {
  const entry = `custom db custom.${name}`;
  return { choices: [entry], values: [{ entry, name: parameter, value }] };
}

/** A session takes a lock in the night, and the model gives this reply every time. */
function playLock(reply: Reply, setup: StackSetup = {}, seconds = 300, writesRepairs = true) {
  let world!: World;
  const refuses: StackSetup['refuses'] = (spec) => {
    world.carryOut(spec);
    return null;
  };
  const { requests } = startWithModel(
    [reply],
    { ...commandsSetup, refuses, ...setup },
    { writesRepairs },
    (all = {}) => {
      world = new World(all, 0);
      return world.watched;
    },
  );
  watchWithCommands(world);
  const lock = heldLock(world.run(180));
  for (let second = 0; second < seconds; second += 1) {
    world.clear();
    lock.apply?.();
    world.run(1);
  }
  const [verdict] = world
    .verdicts()
    .filter(({ evidence }) => evidence?.conditions.some(({ name }) => name === 'values'));
  const unmet = verdict?.evidence?.conditions.flatMap(({ holds, why }) => (holds ? [] : renderStatement(why)));
  return { ...world.watched.summary(), requests, effect: verdict?.effect, unmet };
}

test('an accepted repair runs alone with an id that an inspection has just printed, and the probe confirms it', () => {
  const night = playLock(choosing('end-session', 'pid', holderPid));
  expect(night).toMatchObject({ actions: ['custom.end-session db'], approvals: 0, outcomes: ['succeeded'] });
  expect(night.requests[0]?.user).toMatch(
    /Note on M\d+: It runs end-session.*pid is an id that the inspection lock-holders/,
  );
  expect(night.requests[0]?.system).toContain('"values"');
});

test.each([true, false])('with writesRepairs: %s, the model is sent what an inspection printed', (writesRepairs) => {
  const [request] = playLock({ choices: ['wait'] }, {}, 90, writesRepairs).requests;
  expect(request?.user).toContain('probe one-job');
  expect(request?.user.includes('idle in transaction')).toBe(writesRepairs);
});

test.each([
  ['an id that was not printed', choosing('end-session', 'pid', '1'), 'the inspection lock-holders has not printed 1'],
  ['free text', choosing('set-timeout', 'role', 'app'), expect.stringContaining('its parameter role is neither')],
])('%s asks', (_, reply, why) => {
  expect(playLock(reply)).toMatchObject({ actions: [], effect: 'ask', unmet: [why] });
});

test('a repair that the owner has not let run alone asks, and is not refused for what it deletes', () => {
  expect(playLock(choosing('purge', 'table', 'orders'))).toMatchObject({ actions: [], effect: 'ask', unmet: [] });
});

test('a value that its declaration does not allow makes no plan', () => {
  expect(playLock(choosing('end-session', 'pid', `${holderPid} OR 1=1`))).toMatchObject({
    actions: [],
    effect: undefined,
  });
});

test('a command without an undo runs alone only once', () => {
  expect(playLock(choosing('analyze', 'table', 'orders'), {}, 900).actions).toEqual(['custom.analyze db']);
});

test('its rule grants no trial under a preset that has none', () => {
  const policy = commandsSetup.policy.replace(presetPolicy('autonomous@2'), presetPolicy('autonomous@1'));
  expect(playLock(choosing('end-session', 'pid', holderPid), { policy })).toMatchObject({ actions: [], approvals: 1 });
});
