import { afterAll, expect, test } from 'vitest';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { askModelToPlan } from '../../agent/plan/model/trigger.ts';
import { StepLog } from '../../agent/step-log.ts';
import type { SimulatedAgentOptions } from '../../chaos/run.ts';
import { reportOf } from '../../investigate/incidents/report.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { investigationView, ownerReadAccess } from '../../views/investigation.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { approver, draftOptions, ProposalRun, untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { type ScriptedLlmTurn, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { investigatingRun } from './drafting.ts';
import { builtInScenario } from './simulated.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const cause = 'The licence file has run out.';
type Turn = (task: { moves: string[]; found: { facts: ToolFact[] }[] }) => ScriptedLlmTurn;
const finds =
  (changes: object = {}): Turn =>
  ({ moves, found }) => ({
    says: {
      cause,
      evidence: found
        .flatMap(({ facts }) => facts)
        .filter(({ text }) => text.includes('licence'))
        .slice(0, 1)
        .map(({ id }) => id),
      nextSteps: ['Renew it.'],
      steps: moves.filter((move) => /^instance\.(re)?start/.test(move)).slice(0, 1),
      ...changes,
    },
  });

function investigating(
  turns: readonly Turn[],
  files: Partial<SimulatedAgentOptions> = untriggeredPlaybooks,
  settings: object = {},
) {
  server.setScript(({ messages }, index) =>
    (turns[index] ?? turns.at(-1) ?? finds())(JSON.parse(String(messages[1]?.content))),
  );
  const parsed = parseLlmConfig(server.baseUrl, { investigate: 'always', ...settings });
  if (!parsed.ok || !parsed.config.llm) throw new Error(JSON.stringify(parsed));
  return investigatingRun(parsed.config.llm, ['fatal: licence expired'], files);
}
const observing = { ...untriggeredPlaybooks, policy: { ...untriggeredPlaybooks.policy, mode: 'observe' } } as const;

test('in mode observe it starts at once, and a patch is shown as a refused diff', async () => {
  const patch = { object: 'Deployment/shop/web', set: ['env[name=LICENCE].value=b'] };
  const { view, until, run } = investigating([finds({ patch })], observing);
  expect(view()?.state).toBe('running');
  await until(() => false);
  expect(view()).toMatchObject({
    cause,
    nextSteps: ['Renew it.'],
    refused: { diff: [{ after: '"b"' }], reason: expect.stringContaining('observe') },
  });
  expect(server.requests).toMatchObject([{ tools: [{}] }]);
  expect(JSON.stringify([run.rows, view(publicReadAccess('viewer'))])).not.toMatch(/licence/i);
});

test('nothing is sent in mode observe with investigate: true, or about a fault that the rules repair', async () => {
  await investigating([finds()], observing, { investigate: true }).until(() => false);
  expect(server.requests).toEqual([]);
  await investigating([finds()], {}).until(() => false);
  expect(server.requests).toEqual([]);
});

test('a repair is announced when it awaits approval and when it expires, once each across a restart', async () => {
  const { view, until, run } = investigating([finds()]);
  await until(() => view()?.proposal != null);
  run.restart().until(() => view()?.proposal?.state === 'expired', 3_600_000);
  const notices = [...run.run(5_000).knowledge.notifications.values()].flat().filter(({ kind }) => kind === 'notice');
  expect(notices.map(({ note }) => note.key?.split('-').at(-1))).toEqual(['requested', 'expired']);
  expect(JSON.stringify(run.rows)).not.toMatch(/licence/i);
});

test('a failure shows on the incident, and is retried only if it may pass', async () => {
  const down: Turn = () => ({ status: 503 });
  const { view, until, records } = investigating([down, down, down, finds()]);
  await until(() => records().length > 0);
  expect(view()).toMatchObject({
    state: 'failed',
    problem: expect.stringContaining('HTTP_503'),
    retryAtMs: expect.any(Number),
  });
  await until(() => view()?.proposal != null);
  expect(view()).toMatchObject({ state: 'done', cause, problem: null });
  await investigating([() => ({ status: 401 })]).until(() => false);
  expect(server.requests).toHaveLength(1);
});

test('a draft that only has to wait is proposed later, without another request', async () => {
  const { view, until, run } = investigating([finds()]);
  expect(run.command(approver, { type: 'pause', why: 'deploy', now: false }).ok).toBe(true);
  await until(() => view()?.refused != null);
  expect(view()).toMatchObject({ refused: { waits: true }, proposal: null });
  expect(run.run(60_000).command(approver, { type: 'resume', why: 'done' }).ok).toBe(true);
  await until(() => view()?.proposal != null);
  expect(view()).toMatchObject({ refused: null, proposal: { state: 'waiting-approval' } });
  expect(server.requests).toHaveLength(1);
});

test('the diagnosis outlives a refused draft whose correction fails, for those who may read it', async () => {
  const { view, until, records, run, investigations } = investigating([
    finds({ steps: ['node.drain:node/all'] }),
    () => ({ status: 401 }),
  ]);
  await until(() => records().length > 1);
  expect(view()).toMatchObject({ cause, refused: { target: 'node.drain:node/all' } });
  const states = openIncidents(run.knowledge)
    .slice(0, 1)
    .flatMap((incident) => {
      const stored = investigations.store.report(incident);
      const report = stored && { ...stored, inspects: true, readFrom: [incident.entity] };
      const readers = [
        ownerReadAccess,
        { ...ownerReadAccess, mayInspect: false },
        { id: 'other team', mayRead: (entity: unknown) => entity === null },
      ];
      return readers.map(
        (reader) =>
          investigationView({ knowledge: run.knowledge, incident, report, runningModel: null }, reader)?.state,
      );
    });
  expect(states).toEqual(['done', 'withheld', 'withheld']);
});

test('the worst incidents go first, and two of one workload share an investigation', () => {
  const run = new ProposalRun(builtInScenario('worker-crash'), 1);
  const first = run.knowledge.incidents.get(run.incident());
  if (first === undefined) throw new Error('no incident');
  for (const [id, severity, workload] of [
    ['INC-0011', 4, 'a'],
    ['INC-0012', 2, 'b'],
    ['INC-0013', 1, 'worker'],
  ] as const)
    applyRecordToKnowledge(run.knowledge, {
      ...first,
      id,
      severity,
      decisionIds: [],
      entity: { kind: 'workload', id: workload },
    });
  const { agent } = run.shell;
  const always = {
    ...agent,
    options: { ...agent.options, advice: { ...draftOptions, investigate: 'always' as const } },
  };
  for (const afterMs of [0, 5_000]) askModelToPlan(always, new StepLog(agent.knowledge), run.nowMs + afterMs);
  expect([...agent.proposals.drafting.keys()]).toEqual(['INC-0013', 'INC-0012']);
  expect(run.knowledge.drafts.get(first.id)).toMatchObject([{ draft: { sharedWith: 'INC-0013' } }]);
});

const fact = { id: 'log:instance/web#7', text: 'fatal: licence expired' };
const evidence = ['log:instance/web: fatal: licence expired'];

test.each([
  [
    { root_cause: cause, evidence: [{ id: fact.id }], next_steps: 'Renew it.' },
    { cause, evidence, nextSteps: ['Renew it.'] },
  ],
  [
    { cause: { summary: cause }, evidence: ['#7', 'log:invented#9'], patch: 3 },
    { cause, evidence, change: null },
  ],
  [
    { cause, evidence: ['log:invented#7'] },
    { cause, evidence: [] },
  ],
  [
    { cause, patch: { object: 'Service/a/b', set: { 'spec.ports[0].port': 80 } } },
    { change: { diff: [{ after: '80' }] } },
  ],
  [`{"evidence": ["${fact.id}"], "cause": "${cause}", "nextSt`, { cause, evidence }],
  [cause, { cause }],
  [
    { cause: 'It calls http://backend:80; see https://bad.example/x', nextSteps: ['Run `kubectl delete ns shop` now'] },
    { cause: 'It calls http[:]//backend:80; see [link]', nextSteps: ['Run `[command]` now'] },
  ],
])('the imperfect reply %j keeps its diagnosis', (reply, expected) => {
  expect(reportOf(typeof reply === 'string' ? reply : JSON.stringify(reply), [fact], () => false, null)).toMatchObject(
    expected,
  );
});
