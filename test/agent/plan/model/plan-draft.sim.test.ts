import { expect, test } from 'vitest';
import type { LanguageModel, Twin } from '../../../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../../../chaos/run.ts';
import type { CommandResult } from '../../../../model/command.ts';
import { statement } from '../../../../model/statement.ts';
import { approver, draftOptions, ProposalRun, untriggeredPlaybooks } from '../../../campaign/proposal-run.ts';
import { builtInScenario } from '../../../investigations/simulated.ts';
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
  [{ choices: ['scale db 2'] }, 'DRAFT_DENIED', {}],
  ['Restart everything.', 'DRAFT_INVALID', {}],
  [null, 'DRAFT_OFF', { draft: 'off' }],
  [null, 'DRAFT_OFF', { plans: undefined }],
])('answers %j with %s', (reply, code, options) => {
  expect(draftWith(reply, options).results).toMatchObject([{ ok: false, code }]);
});

/** Runs `plan draft` on a simulated crash, with a model that chooses to drain a node only when it is asked to draft. */
function draftDrain(more: Partial<SimulatedAgentOptions> = {}) {
  let isRequested = false;
  const model: LanguageModel = {
    ask({ question }, done) {
      const drains = question?.menu.filter(({ value }) => isRequested && value?.includes('node.drain')) ?? [];
      const reply = JSON.stringify({ harmed: true, cause: '', choices: drains.slice(0, 1).map(({ id }) => id) });
      done({ ok: true, reply, model: 'm', promptTokens: 1, completionTokens: 1 });
    },
  };
  const llm = { model, options: { ...draftOptions, plans: true } };
  const run = new ProposalRun(builtInScenario('worker-crash'), 1, { ...untriggeredPlaybooks, llm, ...more });
  const incidentId = run.incident(60_000);
  isRequested = true;
  return run.command(approver, { type: 'draft-plan', incidentId });
}

test('the drain of a node is offered only once the twin has rehearsed it', () => {
  expect(draftDrain()).toMatchObject({ proposed: { effect: 'ask', rehearsal: { status: 'rehearsed' } } });
  const twin: Twin = {
    rehearse: (plans, _, done) => done(plans.map(() => ({ status: 'cannot-rehearse', why: statement('no-twin') }))),
  };
  expect(draftDrain({ twin })).toMatchObject({ code: 'DRAFT_DENIED' });
});
