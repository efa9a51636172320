import { expect, test } from 'vitest';
import { Investigations } from '../../investigate/investigations.ts';
import { mergeValidatedLlmReply } from '../../investigate/questions/check-reply.ts';
import { parseQuestion } from '../../investigate/questions/parse-question.ts';
import { ruleBasedAnswer } from '../../investigate/questions/rule-based-answer.ts';
import { resolveToolScope, runInvestigatorTool } from '../../investigate/tools/run-tool.ts';
import type { Job } from '../../model/cluster/job.ts';
import { investigatorTexts } from '../../model/messages/en/answers.ts';
import { templated } from '../../model/statement.ts';
import { liveQueryContext } from '../../views/query/query-context.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../agent/faulty-cluster.ts';
import { adminQuestion, adminReader } from './fixture.ts';

const broken = testCondition(
  'no-backend',
  { kind: 'resource', id: 'Service/shop/tariffs' },
  {
    object: { kind: 'Service', namespace: 'shop', name: 'tariffs' },
    explains: [shopWorkload('web')],
    summary: templated('Service tariffs selects no pod'),
    field: { path: 'spec.selector', value: 'app=tariff' },
    fix: { text: templated('Correct the selector'), command: ['kubectl', 'patch', '-p', '{"a":1}'] },
  },
);
const engineOutput: Readonly<Record<string, Readonly<Record<string, string[]>>>> = {
  'shop/db': { events: ['1 Warning FailedMount: no volume', ...[2, 3, 4, 5, 6, 7].map((at) => `${at} Normal Pulled`)] },
  'shop/web-1': { logs: ['error: an old replica'] },
  'shop/web-2': { logs: ['fatal: no such table', 'listening'] },
};

async function ask(faulty: FaultyCluster, text: string) {
  const answer = await new Investigations({
    queryContext: () => liveQueryContext(faulty.agent, faulty.nowMs),
    describe: async ({ id }) =>
      Object.entries(engineOutput[id] ?? {}).map(([asked, lines]) => ({
        integration: 'engine',
        question: asked,
        means: '',
        lines,
        problem: null,
      })),
  }).ask(adminQuestion(text));
  return { ...answer, facts: answer.claims.map((claim) => claim.text).join('\n') };
}

const withIncident = new FaultyCluster().report(broken).run(40);

test.each([
  'Why does web get errors?',
  'why is tariffs down?',
  'what is wrong with Service/tariffs?',
  'Is anything wrong in shop?',
  'why does web in namespace shop fail?',
  'what is wrong?',
  'why is everything so slow?',
  'why are the pods crashing?',
])('"%s" is answered with the cause, the field and the fix', async (text) => {
  const { answer, facts, nextSteps, causes } = await ask(withIncident, text);
  expect(answer).toContain('Service/shop/tariffs has no back end');
  expect(facts).toMatch(/Cause: Service tariffs selects no pod.*Field: spec.selector = app=tariff/s);
  expect(nextSteps[0]).toEqual({ text: 'Correct the selector', command: `kubectl patch -p '{"a":1}'` });
  expect(causes[0]!.confidence).toBe(0.85);
});

test.each([
  ['Why does vouchers not scale up?', investigatorTexts.unknown('vouchers', null)],
  ['Why does the new version of avatars not come up?', investigatorTexts.unknown('avatars', null)],
  ['Why can nobody reach brochure from outside?', investigatorTexts.unknown('brochure', null)],
  ['Is anything wrong with wikki?', investigatorTexts.unknown('wikki', 'blog/wiki')],
  ['why is the deployment pay-api failing?', investigatorTexts.unknown('pay-api', null)],
  ['why does web in blog fail?', investigatorTexts.unknown('web', 'shop/web')],
  ['vouchers가 왜 안 되나요?', 'vouchers'],
  ['Is anything wrong with wiki?', investigatorTexts.noOpenIncident('blog/wiki', 1)],
  ['Is anything wrong in blog?', investigatorTexts.noOpenIncident('blog', 1)],
])('"%s" is not answered with the incident of another namespace', async (text, expected) => {
  const { answer, facts, causes } = await ask(withIncident, text);
  expect(answer).toContain(expected);
  expect([causes, facts.includes('tariffs')]).toEqual([[], false]);
});

test('a condition within its hold-down is explained when asked about', async () => {
  const early = new FaultyCluster().report(broken).run(4);
  const { answer, facts, nextSteps } = await ask(early, 'Why does web get errors?');
  expect(early.incidents()).toEqual([]);
  expect(answer).toBe('Service shop/tariffs: Service tariffs selects no pod; no incident is open for it yet.');
  expect([facts.includes('spec.selector'), nextSteps.length]).toEqual([true, 1]);
});

test('without an incident, the answer quotes warning events first, and the log of the failing replica', async () => {
  const noIncident = new FaultyCluster().set('shop/web-2', { state: 'starting', ready: false }).run(4);
  expect(await ask(noIncident, 'what is wrong with db?')).toMatchObject({
    answer: 'No incident is open around shop/db. Its logs or events show errors.',
    facts: expect.stringMatching(/FailedMount.*7 Normal/s),
    sure: 'likely',
  });
  const { facts } = await ask(noIncident, 'what is wrong with web?');
  expect([facts.includes('no such table'), facts.includes('an old replica')]).toEqual([true, false]);
});

test('the name of a scheduled job refers to its last run', async () => {
  const faulty = new FaultyCluster();
  const run = (id: string, state: Job['state']) => ({ id, workloadId: id, state, attempts: 1 }) as Job;
  faulty.more = { jobs: [run('shop/report-9', 'succeeded'), run('shop/report-10', 'failed')] };
  expect((await ask(faulty.run(6), 'Why does report produce no files?')).answer).toContain('shop/report-10 failed');
});

test("an LLM sentence that cites a condition's explanation is marked as unverified", () => {
  const queryContext = liveQueryContext(withIncident.agent, withIncident.nowMs);
  const focus = parseQuestion('what is wrong?', queryContext, null);
  const call = { tool: 'incidents' } as const;
  const toolCalls = [
    runInvestigatorTool('rules', call, resolveToolScope(queryContext, adminReader, call), {
      engineResults: [],
      runbooks: [],
    }),
  ];
  const claims = ['INC-0001', 'condition:INC-0001'].map((id) => ({ text: 'It is broken.', evidence: [id] }));
  const ruled = ruleBasedAnswer(queryContext, focus, toolCalls);
  const answer = mergeValidatedLlmReply({
    ruled,
    looks: toolCalls,
    playbooks: [],
    model: 'm',
    reply: { text: JSON.stringify({ claims }) },
  });
  expect(answer.claims.filter(({ from }) => from === 'model').map(({ hearsay }) => hearsay)).toEqual([false, true]);
});

test.each([
  'Why can pod-reader not list pods in namespace rbac-setup?',
  "what is wrong in the 'rbac-setup' namespace?",
  'why does web in namespace staging fail?',
])('"%s" gets no cause from another namespace', async (text) => {
  expect(await ask(withIncident, text)).toMatchObject({ sure: 'unsure', causes: [], claims: [] });
});

test.each([
  ['why does web fail?', true],
  ['what is wrong?', true],
  ['why are the pods unable to list secrets in shop?', false],
  ['why did web send duplicate invoices?', false],
  ['why is the disk full?', false],
  ['결제가 왜 느려?', false],
])('the answer to "%s" is sure: %s', async (text, isSure) => {
  expect((await ask(withIncident, text)).sure === 'sure').toBe(isSure);
});

test.each([
  ['shop/reader', []],
  ['shop/web', ['value-not-in-record']],
])('a Role as the evidence for a cause in %s drops %j', async (entity, dropped) => {
  const fact = { id: 'object:Role/shop/reader', text: 'annotations: blame shop/web' };
  const looks = [{ by: 'model', tool: 'object', about: '', facts: [fact], leftOut: 0, problem: null } as const];
  const reply = {
    text: JSON.stringify({ cause: { kind: 'bad-deploy', entity, confidence: 0.9, evidence: [fact.id] } }),
  };
  const ruled = await ask(withIncident, 'why is reader down?');
  expect(mergeValidatedLlmReply({ ruled, looks, playbooks: [], model: 'fake', reply }).dropped).toEqual(dropped);
});
