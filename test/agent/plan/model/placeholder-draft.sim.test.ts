import { expect, test } from 'vitest';
import type { LlmOptions } from '../../../../agent/plan/model/options.ts';
import type { PlaceholderBrief } from '../../../../agent/plan/model/placeholder-brief.ts';
import { adviceRecordOfDecision, replayLlmReply } from '../../../../agent/plan/model/replay.ts';
import type { LanguageModel, LanguageModelRequest, Twin } from '../../../../agent/ports.ts';
import type { SimulatedAgentOptions } from '../../../../chaos/run.ts';
import { statement } from '../../../../model/statement.ts';
import { parseScenario } from '../../../../sim/scenario.ts';
import {
  approver,
  draftOptions,
  ProposalRun,
  replyChoosing,
  simulatedDraftRequest,
  untriggeredPlaybooks,
} from '../../../campaign/proposal-run.ts';
import { simAgentFiles } from '../../../investigations/simulated.ts';

type Script = (brief: PlaceholderBrief) => string;

const choose =
  (action: string): Script =>
  ({ menu }) =>
    replyChoosing([(menu.find(({ actions }) => actions.includes(action)) ?? menu.at(-1)!).id], 'X1 is down.');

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

const modelsDecisions = ({ knowledge }: ProposalRun) =>
  [...knowledge.decisions.values()].filter(({ plan }) => plan.origin === 'model');

test('a draft is corrected after its errors, is rehearsed, waits for an approval and replays exactly', () => {
  const { run, requests, incidentId, draft } = drafting([
    () => 'restart it',
    () => replyChoosing(['M999']),
    (brief) => `<think>{ not this }</think>Here it is: ${choose('instance.restart')(brief)}`,
  ]);
  // The twin needs some history.
  run.run(40_000);
  const steps = [{ action: 'instance.restart', target: 'instance/worker-3', value: null }];
  expect(draft()).toMatchObject({
    proposed: { decisionId: 'D-1', effect: 'ask', steps, rehearsal: { status: 'rehearsed' } },
  });
  expect(JSON.parse(requests[2]!.user).errors).toEqual(['REPLY_NOT_JSON', 'STEP_NOT_OFFERED']);
  expect(run.knowledge.decisions.get('D-1')!.plan).toMatchObject({ origin: 'model', move: { source: 'model' } });
  const records = run.restart().knowledge.drafts.get(incidentId)!;
  expect(records.map(replayLlmReply)).toMatchObject([
    { now: 'invalid' },
    { now: 'invalid' },
    { now: 'used', same: true },
  ]);
  expect(adviceRecordOfDecision(run.knowledge, 'D-1')).toBe(records[2]);
  expect(run.run(20_000).world.truth.actions).toEqual([]);
  run.answer('D-1');
  expect(run.until(() => run.knowledge.decisions.get('D-1')!.outcome?.result === 'succeeded')).toBe(true);
});

test('an invalid reply is sent back at most twice', () => {
  const { run, requests, draft } = drafting([() => replyChoosing(['instance.stop:broker-1'])]);
  expect(draft()).toMatchObject({ ok: false, code: 'DRAFT_INVALID' });
  expect(requests).toHaveLength(3);
  expect(run.knowledge.decisions.size).toBe(0);
});

test('modelMayChoose does not let a draft run without approval', () => {
  const modelMayChoose = new Set(['proposal', 'move-restart', 'restart-dead-instance']);
  const policy = { ...untriggeredPlaybooks.policy, modelMayChoose };
  const { run, draft } = drafting([choose('instance.restart')], {}, { ...untriggeredPlaybooks, policy });
  expect(draft()).toMatchObject({ proposed: { effect: 'ask' } });
  expect(run.run(20_000).world.truth.actions).toEqual([]);
});

test('an empty draft makes no plan, and the token budget holds across a restart', () => {
  const { run, requests, draft } = drafting([choose('hand-over')], { tokensPerIncident: 2_300 });
  expect(draft()).toMatchObject({ code: 'DRAFT_EMPTY' });
  run.restart().run(15_000);
  expect(draft()).toMatchObject({ code: 'DRAFT_OVER_BUDGET' });
  expect(requests).toHaveLength(1);
});

test('without a playbook the model drafts after two minutes, and only once more after a failure', () => {
  const { run, requests } = drafting([choose('node.cordon')], { draft: 'auto' });
  expect(run.run(90_000) && requests).toHaveLength(0);
  expect(run.run(20_000) && requests).toHaveLength(1);
  run.until(() => modelsDecisions(run).some(({ approval }) => approval !== null));
  run.answer(modelsDecisions(run)[0]!.id);
  run.until(() => requests.length > 1);
  expect(JSON.parse(requests[1]!.user).tried).toMatchObject([{ result: 'failed' }]);
  expect(run.run(150_000) && requests).toHaveLength(2);
});

test('nothing is sent in mode observe, where the model could choose nothing', () => {
  const policy = { ...untriggeredPlaybooks.policy, mode: 'observe' } as const;
  const { requests, draft } = drafting([() => ''], {}, { ...untriggeredPlaybooks, policy });
  expect([draft(), requests]).toMatchObject([{ code: 'DRAFT_NO_MOVES' }, []]);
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
  const { request, brief } = simulatedDraftRequest('zone-loss');
  expect(request.user).not.toMatch(/worker-\d|node-\d|orders|severe/);
  expect((request.system.length + request.user.length) / 2.5 + request.maxCompletionTokens).toBeLessThan(4_096);
  const choices = brief.menu.map(({ id }) => id);
  expect(request.replySchema).toMatchObject({
    additionalProperties: false,
    properties: { choices: { items: { enum: choices }, maxItems: 3 } },
  });
});

test('a draft that only has to wait is kept, and the LLM is not asked again', () => {
  const { run, requests } = drafting([choose('instance.restart')], { draft: 'auto' });
  run.until(() => requests.length > 0);
  run.command(approver, { type: 'pause', why: 'maintenance', now: false });
  expect(modelsDecisions(run.run(30_000))).toEqual([]);
  run.command(approver, { type: 'resume', why: 'done' });
  expect(modelsDecisions(run.run(30_000))[0]?.approval?.state).toBe('requested');
  expect(requests).toHaveLength(1);
});

test('the drain of a node is offered only once the twin has rehearsed it', () => {
  const { run, draft } = drafting([choose('node.drain')]);
  run.run(40_000);
  expect(draft()).toMatchObject({ proposed: { effect: 'ask', rehearsal: { status: 'rehearsed' } } });
  const twin: Twin = {
    rehearse: (plans, _, done) => done(plans.map(() => ({ status: 'cannot-rehearse', why: statement('no-twin') }))),
  };
  const blind = drafting([choose('node.drain')], {}, { ...untriggeredPlaybooks, twin });
  expect(blind.draft()).toMatchObject({ code: 'DRAFT_DENIED' });
  expect(modelsDecisions(blind.run.run(60_000))).toMatchObject([{ approval: null }]);
});
