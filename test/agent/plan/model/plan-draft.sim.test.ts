import { expect, test } from 'vitest';
import type { CommandResult } from '../../../../model/command.ts';
import { breakApi, never, nobodyAnswers } from '../moves-fixture.ts';
import { type Reply, startWithModel } from './fixture.ts';

/** Runs `plan draft` under `llm.plans`, after the model has handed the incident over. */
function draftWith(reply: Reply, options = {}) {
  const { watched, requests } = startWithModel([{ choices: ['hand-over'] }, reply], nobodyAnswers, options);
  breakApi(watched, never);
  const results: CommandResult[] = [];
  const command = { type: 'draft-plan', incidentId: 'INC-0001' } as const;
  watched
    .run(200)
    .shell.submit({ idempotencyKey: '1', person: { id: 'token:local', via: 'cli' }, command }, (result) =>
      results.push(result),
    );
  watched.run(40);
  return { results, requests };
}

test('asks for a new brief at once, and reports the offer that results', () => {
  const { results, requests } = draftWith({ choices: ['scale api 2'] });
  const steps = [{ action: 'workload.scale', target: 'workload/api', value: '+1' }];
  expect(results).toMatchObject([{ ok: true, proposed: { decisionId: expect.any(String), effect: 'ask', steps } }]);
  expect(requests.map(({ question }) => question?.incidentId)).toEqual(['INC-0001', 'INC-0001']);
});

test.each<[Reply, string, object]>([
  [{ choices: ['hand-over'] }, 'DRAFT_EMPTY', {}],
  [{ choices: ['restart db'] }, 'DRAFT_DENIED', {}],
  ['Restart everything.', 'DRAFT_INVALID', {}],
  [null, 'DRAFT_OFF', { draft: 'off' }],
])('answers %j with %s', (reply, code, options) => {
  expect(draftWith(reply, options).results).toMatchObject([{ ok: false, code }]);
});
