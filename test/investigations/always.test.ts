import { afterAll, assert, expect, test } from 'vitest';
import { incidentNotification } from '../../agent/execute/incident-notification.ts';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { readBriefReply } from '../../agent/plan/model/reply.ts';
import type { SimulatedAgentOptions } from '../../chaos/run.ts';
import { addFindings } from '../../investigate/incidents/page-findings.ts';
import { reportOf } from '../../investigate/incidents/report.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { investigationView, ownerReadAccess } from '../../views/investigation.ts';
import { publicReadAccess } from '../../views/query/read-access.ts';
import { approver, untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { type ScriptedLlmTurn, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { investigatingRun, startEntryIn } from './drafting.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const cause = 'The licence file has run out.';
type Turn = (messages: Parameters<typeof startEntryIn>[0]) => ScriptedLlmTurn;
const finds =
  (step?: object): Turn =>
  (messages) => ({
    says: {
      ...{ harmed: true, cause, fix: 'Renew it.', choices: ['STEPS'] },
      steps: [{ purpose: 'Starts it.', ...(step ?? { kind: 'menu', entry: startEntryIn(messages) }) }],
    },
  });

function investigating(
  turns: readonly Turn[],
  files: Partial<SimulatedAgentOptions> = untriggeredPlaybooks,
  settings: object = {},
) {
  server.setScript(({ messages }, index) => (turns[index] ?? turns.at(-1) ?? finds())(messages));
  const parsed = parseLlmConfig(server.baseUrl, { plans: true, investigate: 'always', ...settings });
  if (!parsed.ok || !parsed.config.llm) throw new Error(JSON.stringify(parsed));
  return investigatingRun(parsed.config.llm, ['fatal: licence expired'], files);
}
const observing = { ...untriggeredPlaybooks, policy: { ...untriggeredPlaybooks.policy, mode: 'observe' } } as const;

test('in mode observe the model reads with its tools, and a patch is shown as a refused diff', async () => {
  const patch = { kind: 'patch', object: 'Deployment/shop/web', set: ['env[name=LICENCE].value=b'] };
  const { view, until, run, records } = investigating([finds(patch)], observing);
  await until(() => records().length > 0);
  expect(view()).toMatchObject({
    cause,
    nextSteps: ['Renew it.'],
    refused: { diff: [{ after: '"b"' }], reason: expect.stringContaining('observe') },
  });
  expect(server.requests).toMatchObject([{ tools: [{}] }]);
  expect(JSON.stringify([run.rows, view(publicReadAccess('viewer'))])).not.toMatch(/licence/i);
});

test('the model is not asked without llm.plans, or about a fault that the rules repair', async () => {
  await investigating([finds()], untriggeredPlaybooks, { plans: undefined }).until(() => false);
  expect(server.requests).toEqual([]);
  await investigating([finds()], {}).until(() => false);
  expect(server.requests).toEqual([]);
});

test('a repair is announced when it awaits approval and when it expires, once each across a restart', async () => {
  const { view, until, run } = investigating([finds()]);
  await until(() => view()?.proposal != null);
  run.restart().until(() => view()?.proposal?.state === 'expired', 3_600_000);
  const notices = [...run.run(5_000).knowledge.notifications.values()].flat().filter(({ kind }) => kind === 'notice');
  const ofRepair = notices.filter(({ note }) => note.decisionId !== null);
  expect(ofRepair.map(({ note }) => note.key?.split('-').at(-1))).toEqual(['requested', 'expired']);
  expect(JSON.stringify(run.rows)).not.toMatch(/licence/i);
});

test("a message gets the model's words as it is sent, in place of the journal's lines", async () => {
  const says = { harmed: true, cause, fix: 'Renew it.', risk: 'A start\nlocks the "seat".', choices: [] };
  const { until, run, records, investigations } = investigating([() => ({ says })]);
  await until(() => records().length > 0);
  const [incident] = openIncidents(run.knowledge);
  const { title, text, ...about } = incidentNotification(run.shell.agent, incident!, null, run.nowMs);
  for (const language of ['en', 'ko'] as const) {
    const journalled = inLanguage(language, () => renderForDisplay(text).join('\n'));
    const sent = addFindings({ ...about, title: '', text: journalled }, investigations, language).text;
    expect(journalled).not.toMatch(/licence|Renew|seat/);
    expect(sent.split('\n')).toHaveLength(text.length);
    expect(sent.match(/(?<=: )".*"$/gm)).toEqual([`"A start locks the 'seat'."`, `"${cause}"`, '"Renew it."']);
  }
});

test("the model's long cause and advice are cut so that the page fits a phone, and its warning stays whole", () => {
  const sentences = (text: string) => `${text} `.repeat(14).trim();
  const risk = 'A restart loses the carts that the service keeps in memory.';
  const view = { cause: sentences('The licence of the service has run out.'), risk, evidence: [] };
  const nextSteps = [sentences('Ask the vendor for a new licence key.')];
  const text = [
    'Danger: the model warns (unverified): a repair of this fault has a risk',
    `Impact: ${'many requests fail, '.repeat(15)}`,
    'Cause: the model says (unverified): api is at fault',
    'To do: the model suggests (unverified): look first at api',
    'Details: homeostat incident show INC-0001',
  ].join('\n');
  const note = { severity: 2, title: '', text, incidentId: 'INC-0001', decisionId: null, reason: null } as const;
  const sent = addFindings(note, { investigationOf: () => ({ ...view, nextSteps }) as never }).text;
  expect(sent.length).toBeLessThanOrEqual(1_000);
  expect(sent.match(/(?<=: )".*"$/gm)).toEqual([
    `"${risk}"`,
    expect.stringMatching(/^"The licence.*run out\. …"$/),
    expect.stringMatching(/^"Ask the vendor.*key\. …"$/),
  ]);
});

test('a later reply that only sees the recovery does not replace the cause', async () => {
  const fault = { harmed: true, cause, choices: [] };
  const calm = { harmed: false, cause: 'It works again.', choices: [] };
  const { view, until, draft, records } = investigating([() => ({ says: fault }), () => ({ says: calm })]);
  await until(() => records().length > 0);
  await draft();
  expect(records().map((record) => record.draft?.finding)).toEqual(['fault', 'calm']);
  expect(view()?.cause).toBe(cause);
});

test('a failure shows on the incident, and is retried only if it may pass', async () => {
  let isDown = true;
  const down: Turn = () => ({ status: 503 });
  const { view, until, records } = investigating(
    [(messages) => (isDown ? down(messages) : finds()(messages))],
    untriggeredPlaybooks,
    { ask: { perQuestion: { steps: 3 } } },
  );
  await until(() => records().length > 0);
  expect(view()).toMatchObject({
    state: 'failed',
    problem: expect.stringContaining('HTTP_503'),
    retryAtMs: expect.any(Number),
  });
  isDown = false;
  await until(() => view()?.proposal != null);
  expect(view()).toMatchObject({ state: 'done', cause, problem: null });
  const refused = investigating([() => ({ status: 401 })]);
  await refused.until(() => refused.records().length > 0);
  expect(refused.view()).toMatchObject({ state: 'failed', retryAtMs: null });
  expect(server.requests).toHaveLength(1);
});

test('steps that only have to wait are proposed later, without another request', async () => {
  const { view, until, run, records } = investigating([finds()]);
  expect(run.command(approver, { type: 'pause', why: 'deploy', now: false }).ok).toBe(true);
  await until(() => records().length > 0);
  expect([records(), view()]).toMatchObject([[{ draft: { refusedBy: 'DRAFT_WAITING' } }], { proposal: null }]);
  expect(run.run(60_000).command(approver, { type: 'resume', why: 'done' }).ok).toBe(true);
  await until(() => view()?.proposal != null);
  expect(view()).toMatchObject({ refused: null, proposal: { state: 'waiting-approval' } });
  expect(server.requests).toHaveLength(1);
});

test('the diagnosis outlives a refused draft whose correction fails, for those who may read it', async () => {
  const { view, until, records, run, investigations } = investigating([
    finds({ kind: 'action', action: 'node.drain', target: 'node/all' }),
    () => ({ status: 401 }),
  ]);
  await until(() => records().length > 1);
  expect(view()).toMatchObject({ cause, refused: { target: 'node.drain node/all' } });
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

test('with llm.draft: manual, the model explains by itself, and drafts only on request', async () => {
  const { view, until, draft, records } = investigating([finds()], untriggeredPlaybooks, { draft: 'manual' });
  await until(() => records().length > 0);
  expect(view()).toMatchObject({ cause, proposal: null });
  expect(await draft()).toMatchObject({ proposed: { effect: 'ask' } });
});

const fact = { id: 'log:instance/web#7', text: 'fatal: licence expired' };

test.each([
  [{ lines: [1, '#7', fact.id, 9] }, { evidence: ['It is down.', 'log:instance/web: fatal: licence expired'] }],
  [
    { lines: 'none', steps: 3 },
    { cause, evidence: [], change: null },
  ],
  [
    { steps: [{ kind: 'patch', object: 'Service/a/b', set: { 'spec.ports[0].port': 80 } }] },
    { change: { diff: [{ after: '80' }] } },
  ],
  [{ steps: [{ kind: 'command', in: 'web', run: 'reboot' }] }, { change: null }],
  [
    { cause: 'It calls http://backend:80; see https://bad.example/x', fix: 'Run `kubectl delete ns shop` now' },
    { cause: 'It calls http[:]//backend:80; see [link]', nextSteps: ['Run `[command]` now'] },
  ],
])('the findings of a reply with %j are %j', (fields, expected) => {
  const question = {
    incidentId: 'INC-0001',
    menu: [],
    subjects: [],
    isPredicted: false,
    inspects: false,
    stepKinds: [],
  } as const;
  const reply = readBriefReply(JSON.stringify({ harmed: true, cause, choices: [], ...fields }), question);
  assert(!('error' in reply));
  expect(reportOf(reply, question, { briefText: '[1] It is down.', facts: [fact], inspects: false })).toMatchObject(
    expected,
  );
});
