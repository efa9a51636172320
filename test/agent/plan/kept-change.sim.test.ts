import { expect, test } from 'vitest';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import { World } from '../../night/world.ts';

test('an undo that an approver has rejected is not offered for the next incident', () => {
  const world = new World({ policy: presetPolicy('ask@2') }, 180);
  const { watched } = world;
  const undos = () =>
    [...watched.shell.agent.knowledge.decisions.values()].filter(({ plan }) => plan.undoes !== undefined);
  world.configure('api', 'env.BATCH_SIZE');
  world.fail('api');
  world.run(120);
  const [{ id: decisionId, plan }] = undos() as [ReturnType<typeof undos>[number]];
  const command = {
    type: 'answer',
    decisionId,
    planHash: plan.planHash,
    answer: 'deny',
    reason: 'we keep it',
  } as const;
  watched.shell.submit({ idempotencyKey: 'no', person: { id: 'token:local', via: 'cli' }, command }, () => {});
  world.run(10).clear();
  world.run(420).fail('api');
  world.run(240);
  expect(watched.summary().incidents).toHaveLength(2);
  expect(undos().map(({ approval }) => approval?.state)).toEqual(['rejected']);
});
