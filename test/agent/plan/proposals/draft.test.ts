import { expect, test } from 'vitest';
import type { LlmOptions } from '../../../../agent/plan/llm-ranking/llm-ranking.ts';
import { llmDraftRecordOfDecision, replayLlmReply } from '../../../../agent/plan/llm-ranking/replay.ts';
import type { LlmDraftQuery } from '../../../../agent/plan/proposals/anonymised-draft-query.ts';
import type { LanguageModel, LanguageModelRequest } from '../../../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../../../chaos/run.ts';
import { parseScenario } from '../../../../sim/scenario.ts';
import {
  approver,
  draftOptions,
  ProposalRun,
  simulatedDraftRequest,
  untriggeredPlaybooks,
} from '../../../campaign/proposal-run.ts';
import { statementsIn } from '../../../fixtures/statements-in.ts';
import { simAgentFiles } from '../../../investigations/simulated.ts';

type Script = (query: LlmDraftQuery) => string;

const replyOf = (steps: readonly string[]) => JSON.stringify({ steps, clears: [], reason: 'E1 shows it.' });
const choose =
  (action: string): Script =>
  ({ moves }) =>
    replyOf([moves.find((candidate) => candidate.action === action)!.choices[0]!]);

/** A run with a crashed worker, and an LLM that gives these replies in order and then repeats the last. */
function drafting(
  scripts: readonly Script[],
  options: Partial<LlmOptions> = {},
  files: Partial<SimulatedAgentOptions> = untriggeredPlaybooks,
) {
  const faults = '[{ at: 2m, kind: instance-crash, target: worker-3 }]';
  const read = parseScenario(
    `{ version: 1, name: t, duration: 30m, cluster: { preset: stream-small }, faults: ${faults} }`,
    't.yaml',
  );
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  const requests: LanguageModelRequest[] = [];
  const model: LanguageModel = {
    ask(request, done) {
      const reply = (scripts[requests.length] ?? scripts.at(-1)!)(JSON.parse(request.user));
      requests.push(request);
      const answer = { ok: true, reply, model: 'scripted', promptTokens: 1_000, completionTokens: 50 } as const;
      run.world.timer.setAt(run.nowMs + 2_000, () => done(answer));
    },
  };
  const run = new ProposalRun(read.scenario, 1, {
    ...files,
    llm: { model, options: { ...draftOptions, ...options } },
  });
  const incidentId = run.incident();
  return { run, requests, incidentId, draft: () => run.command(approver, { type: 'draft-plan', incidentId }) };
}

test('a draft is corrected after its errors, is labelled, waits for an approval and replays exactly', () => {
  const { run, requests, incidentId, draft } = drafting([
    () => 'restart it',
    () => replyOf(['A99']),
    (query) => `<think>{ not this }</think>Here it is: ${choose('instance.restart')(query)}`,
  ]);
  expect(draft()).toMatchObject({ proposed: { decisionId: 'D-1', effect: 'ask' } });
  expect(JSON.parse(requests[2]!.user).errors).toEqual([{ code: 'REPLY_NOT_JSON' }, { code: 'STEP_NOT_OFFERED' }]);
  const { plan } = run.knowledge.decisions.get('D-1')!;
  expect(plan).toMatchObject({ origin: 'model', proposal: { source: 'model', model: 'scripted' } });
  const [first] = statementsIn(plan.summary).filter(({ code }) => code !== 'each');
  expect(first).toMatchObject({
    code: 'proposed-by',
    values: {
      source: 'model',
      does: [{ code: 'action', values: { spec: { name: 'instance.restart', target: { id: 'worker-3' } } } }],
    },
  });
  const records = run.restart().knowledge.drafts.get(incidentId)!;
  expect(records.map(replayLlmReply)).toMatchObject([
    { now: 'invalid' },
    { now: 'invalid' },
    { now: 'used', same: true },
  ]);
  expect(llmDraftRecordOfDecision(run.knowledge, 'D-1')).toBe(records[2]);
  expect(run.run(20_000).world.truth.actions).toEqual([]);
  run.answer('D-1');
  expect(run.until(() => run.knowledge.decisions.get('D-1')!.outcome?.result === 'succeeded')).toBe(true);
});

test('errors, including a guard denial, are sent back to the LLM at most twice', () => {
  const threeTargets: Script = ({ moves }) =>
    replyOf([...new Map(moves.map(({ target, choices }) => [target, choices[0]!])).values()].slice(0, 3));
  const { run, requests, draft } = drafting([threeTargets]);
  expect(draft()).toMatchObject({ ok: false, code: 'DRAFT_INVALID' });
  expect(requests).toHaveLength(3);
  expect(JSON.parse(requests[1]!.user).errors).toMatchObject([{ code: expect.stringMatching(/^GUARD_/) }]);
  expect(run.knowledge.decisions.size).toBe(0);
});

test('modelMayChoose does not let a draft run without approval', () => {
  const policy = { ...untriggeredPlaybooks.policy, modelMayChoose: new Set(['proposal', 'restart-dead-instance']) };
  const { run, draft } = drafting([choose('instance.restart')], {}, { ...untriggeredPlaybooks, policy });
  expect(draft()).toMatchObject({ proposed: { effect: 'ask' } });
  expect(run.run(20_000).world.truth.actions).toEqual([]);
});

test('an empty draft makes no plan, and the token budget holds across a restart', () => {
  const { run, requests, draft } = drafting([() => replyOf([])], { tokensPerIncident: 2_000 });
  expect(draft()).toMatchObject({ code: 'DRAFT_EMPTY' });
  run.restart().run(15_000);
  expect(draft()).toMatchObject({ code: 'DRAFT_OVER_BUDGET' });
  expect(requests).toHaveLength(1);
});

test('without a playbook the LLM drafts automatically after two minutes, and only once more after a failure', () => {
  const { run, requests } = drafting([choose('node.cordon')], { draft: 'auto' });
  expect(run.run(90_000) && requests).toHaveLength(0);
  expect(run.run(20_000) && requests).toHaveLength(1);
  for (const id of ['D-1', 'D-2'] as const) {
    run.until(() => run.knowledge.decisions.has(id));
    run.answer(id);
    run.until(() => run.knowledge.decisions.get(id)!.outcome !== null);
  }
  expect(JSON.parse(requests[1]!.user).tried).toMatchObject([{ result: 'failed' }]);
  expect(run.run(150_000) && requests).toHaveLength(2);
});

test('no draft is requested if a playbook applies, or with llm.draft manual or off', () => {
  const cases = [
    drafting([() => ''], { draft: 'auto' }, simAgentFiles),
    drafting([() => '']),
    drafting([() => ''], { draft: 'off' }),
  ];
  expect(cases[2]!.draft()).toMatchObject({ code: 'DRAFT_OFF' });
  for (const { run, requests } of cases) expect(run.run(150_000) && requests).toEqual([]);
});

test('the request has no entity names or severe actions, and fits 4,096 tokens at 2.5 characters each', () => {
  const { request, question: query } = simulatedDraftRequest('zone-loss');
  expect(request.user).not.toMatch(/worker-\d|node-\d|orders|severe/);
  expect((request.system.length + request.user.length) / 2.5 + request.maxCompletionTokens).toBeLessThan(4_096);
  const choices = query.moves.flatMap((candidate) => candidate.choices);
  expect(request.replySchema).toMatchObject({
    additionalProperties: false,
    properties: { steps: { items: { enum: choices }, maxItems: 3 } },
  });
});

test('a draft that only has to wait is kept, and the LLM is not asked again', () => {
  const { run, requests } = drafting([choose('instance.restart')], { draft: 'auto' });
  run.until(() => requests.length > 0);
  run.command(approver, { type: 'pause', why: 'maintenance', now: false });
  expect(run.run(30_000).knowledge.decisions.size).toBe(0);
  run.command(approver, { type: 'resume', why: 'done' });
  expect(run.run(30_000).knowledge.decisions.get('D-1')?.approval?.state).toBe('requested');
  expect(requests).toHaveLength(1);
});
