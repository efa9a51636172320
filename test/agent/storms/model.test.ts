import { expect, test } from 'vitest';
import { draftOptions } from '../../campaign/proposal-run.ts';
import { range, StormCluster } from './storm-cluster.ts';

/** Ten applications lose a replica, and the model chooses to start the one that it is asked about. */
function stormWithModel(policy: Record<string, unknown>, more: object = {}) {
  const cluster = new StormCluster(16, policy, { advice: { ...draftOptions, plans: true } });
  const workloads = cluster.more.workloads!.map((one) => ({ ...one, application: one.id }));
  cluster.more = { workloads };
  const briefs: string[] = [];
  cluster.replyTo = ({ user, question }) => {
    briefs.push(user);
    const choices = question!.menu.flatMap(({ id, action }) => (action === 'start' ? id : [])).slice(0, 1);
    return { harmed: true, cause: 'It crashed.', choices, ...more };
  };
  return { cluster: cluster.run(4).crash(range(10)), briefs };
}

test('a storm costs at most three requests, whose brief says that it is one, and one approval repairs it', () => {
  const { cluster, briefs } = stormWithModel({ extends: 'ask@2' });
  cluster.untilAsked();
  expect(briefs).toEqual([expect.stringContaining('one of 10 faults in 10 workloads')]);
  expect(cluster.answer().run(150).actions).toHaveLength(10);
  expect(briefs.length).toBeLessThanOrEqual(3);
});

test.each([
  ['makes the faults that it was not asked about ask too', 'A start may corrupt the shared files.', 3],
  ['lets the waves go on if it names none', '', 10],
])('a risk that the model names %s', (_, risk, actions) => {
  const { cluster, briefs } = stormWithModel({}, { risk });
  // The first wave does not recover before the model has answered.
  cluster.run(60, () => cluster.actions.length > 0).incurable.add(cluster.restartedIds[0]!);
  expect(new Set(cluster.run(120).restartedIds).size).toBe(actions);
  expect(briefs.length).toBeLessThanOrEqual(3);
});
