import { expect, test } from 'vitest';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { WatchedStack } from '../../fixtures/task-stack/watch.ts';

const start = (setup: ActivitySetup = {}) => watchActivity({ policy: presetPolicy('autonomous@2'), ...setup }).run(400);
const raised = ({ shell }: WatchedStack) =>
  [...shell.agent.knowledge.signals.values()].filter(({ kind }) => kind === 'activity-stopped');

test.each<[string, ActivitySetup, true | undefined]>([
  ['while demand goes on', {}, true],
  ['of workers that log nothing', { silent: ['worker'] }, true],
  ['whose demand is not seen', { silent: ['api'], hasNetwork: false }, undefined],
])('a stall %s outlasts restarts of the agent, and ends when the output returns', (_, setup, harm) => {
  const watched = start(setup);
  hangWorkers(watched);
  const [stall] = raised(watched.run(200));
  for (const seconds of [200, 1, 800]) {
    watched.crashAgent();
    watched.run(seconds);
  }
  expect(watched.summary().incidents).toEqual(['open']);
  expect(raised(watched).map((signal) => [signal.sinceMs, signal.harm])).toEqual([[stall?.sinceMs, harm]]);
  watched.stack.deaf.clear();
  expect(watched.run(200).summary().incidents).toEqual(['recovered']);
});

test('a stall whose demand is not seen does not end with time', () => {
  const watched = start({ silent: ['api'], hasNetwork: false });
  hangWorkers(watched);
  expect(watched.run(1_500).summary().incidents).toEqual(['open']);
  expect(raised(watched)).toHaveLength(1);
});

test('a stall that ends while the agent is away is resolved', () => {
  const watched = start();
  hangWorkers(watched);
  watched.run(200).stack.deaf.clear();
  watched.crashAgent();
  expect(watched.run(200).summary().incidents).toEqual(['recovered']);
});

test('the incident of one silent replica outlasts a restart of the agent, and ends when it logs again', () => {
  const watched = start();
  watched.stack.deaf.add('worker-2');
  watched.run(300).crashAgent();
  expect(watched.run(300).summary().incidents).toEqual(['open']);
  watched.stack.deaf.clear();
  expect(watched.run(200).summary().incidents).toEqual(['recovered']);
});
