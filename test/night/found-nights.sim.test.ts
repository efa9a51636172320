import { expect, test } from 'vitest';
import { drawNightOfCommands } from './draw-night.ts';
import { runNightRound } from './night-round.ts';

/* Nights that are too rare for the sample in CI. Each needs one rule of the guard or the menu. */

test.each([
  ['an agent that was restarted during one fault does not undo a change made since', 1246],
  ['a restart of the agent does not end the quiet period after an operator’s deploy', 1649],
  ['neither an undo nor its return replaces workers in a long task', 1704],
  ['a scale-down that the engine only announces is left in place', 2028],
  ['a deploy right after the agent has added replicas is somebody else’s', 2053],
  ['the menu says that a plan runs unattended also while the rules offer it as a guess', 2528],
  ['a change is not undone if an incident was open before it, also for a mild symptom', 4624],
  ['the end of one fault is not announced while a second one harms the same application and has not paged', 68],
])('%s', (_, seed) => {
  expect(runNightRound(seed).failures).toEqual([]);
});

test('a restart of the agent does not begin the wait for a page anew', () => {
  expect(runNightRound(21, drawNightOfCommands).failures).toEqual([]);
});
