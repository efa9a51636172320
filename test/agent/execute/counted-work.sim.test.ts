import { expect, test } from 'vitest';
import type { WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { breakApi, never, restartOf, start } from '../plan/moves-fixture.ts';

function untilRestart(watched: WatchedStack): WatchedStack {
  for (let waited = 0; waited < 400 && watched.actions.length === 0; waited++) watched.run(1);
  expect(watched.actions).toEqual(['instance.restart api-1']);
  return watched;
}

test('a restart that leaves every request failing is no step of a recovery, though a worker turns unready', () => {
  const watched = start();
  breakApi(watched, never);
  untilRestart(watched).stack.set('worker-3', { ready: false });
  expect(watched.run(300).summary().outcomes[0]).toMatch(/failed|inconclusive/);
});

test.each([
  [20, 'succeeded'],
  [0, 'inconclusive'],
])('with %i of 20 reads a second back, and no errors, a restart has %s', (readsPerS, result) => {
  const watched = start();
  watched.stack.readsPerS = 20;
  breakApi(watched.run(900), restartOf('api-1'));
  untilRestart(watched).stack.readsPerS = readsPerS;
  expect(watched.run(300).summary().outcomes[0]).toBe(result);
});
