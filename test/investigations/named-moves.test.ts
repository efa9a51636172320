import { afterAll, expect, test } from 'vitest';
import { proposalOfInvestigation } from '../../agent/plan/proposals/investigated-draft-reply.ts';
import { blameIn } from '../../agent/plan/proposals/named-moves.ts';
import { proposalRefusal } from '../../agent/plan/proposals/refusal.ts';
import { checkResult } from '../../investigate/incidents/check-tool.ts';
import { withCompactFacts } from '../../investigate/incidents/compact-facts.ts';
import { earlierFindings } from '../../investigate/incidents/earlier-findings.ts';
import { followUpCalls, shortenQuietLog } from '../../investigate/incidents/opening.ts';
import { subjectsOf, withRecordedChanges } from '../../investigate/incidents/subjects.ts';
import type { Incident } from '../../model/incident.ts';
import type { InvestigationToolCall } from '../../model/investigation/investigation.ts';
import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { liveQueryContext } from '../../views/query/query-context.ts';
import { publicReadAccess, type ReadAccess } from '../../views/query/read-access.ts';
import { testCluster } from '../agent/guard/fixture.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { type ScriptedLlmTurn, scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { investigatingRun } from './drafting.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const findings = { cause: 'The licence has run out.', evidence: ['#1'], culprit: 'workload/gateway' };
const taskOf = (index: number) => JSON.parse(String(server.requests.at(index)?.messages[1]?.content));

async function investigate(
  turns: readonly ScriptedLlmTurn[],
  modelMoves = true,
  rules = untriggeredPlaybooks.policy.rules,
) {
  server.setScript(scriptOfTurns(...turns));
  const parsed = parseLlmConfig(server.baseUrl, { plans: true, investigate: 'always', contextTokens: 32_768 });
  if (!parsed.ok || !parsed.config.llm) throw new Error(JSON.stringify(parsed));
  const policy = { ...untriggeredPlaybooks.policy, modelMoves, rules };
  const started = investigatingRun(parsed.config.llm, ['fatal: licence expired'], { ...untriggeredPlaybooks, policy });
  await started.until(() => started.records().length > 0);
  started.run.run(5_000);
  return started;
}

const move = 'workload.scale:workload/worker:9';

test('the model checks two moves, and its own one awaits an approval', async () => {
  const calls = ['instance.restart:instance/broker-1', move].map(
    (step) => ['look', { tool: 'check', steps: [step] }] as const,
  );
  const { view, run } = await investigate([{ calls }, { says: { ...findings, steps: [move] } }]);
  expect(taskOf(0).moves).not.toContain(move);
  expect(taskOf(0).actions).not.toContain('node.reboot');
  expect(taskOf(0).found[0]).toMatchObject({ tool: 'logs', about: 'instance/worker-3' });
  expect(server.requests[1]?.messages.slice(-2).map(({ content }) => JSON.parse(String(content)))).toMatchObject([
    { accepted: false, why: expect.stringContaining('still serves') },
    { accepted: true },
  ]);
  expect(view()).toMatchObject({ culprit: { id: 'gateway' }, proposal: { state: 'waiting-approval' } });
  expect([...run.knowledge.decisions.values().filter(({ plan }) => plan.proposal)]).toHaveLength(1);
});

test('malformed checks are refused, and their number is limited', async () => {
  const { view } = await investigate([
    ...Array(7).fill({ calls: [['check', { steps: [[]], object: 3 }]] }),
    { says: findings },
  ]);
  const results = server.requests.at(-1)?.messages.filter(({ role }) => role === 'tool');
  expect(results?.map(({ content }) => JSON.parse(String(content)).accepted)).toEqual([
    ...Array(6).fill(false),
    undefined,
  ]);
  expect(view()).toMatchObject({ state: 'done', proposal: null });
});

test('without modelMoves nothing new is sent, and only offered moves pass', async () => {
  const { records, view } = await investigate([{ says: { ...findings, steps: [move] } }], false);
  expect(Object.keys(taskOf(0))).toEqual(['incident', 'moves', 'mayPatch', 'tried', 'found']);
  expect(JSON.stringify(server.requests[0])).not.toMatch(/"check"|"culprit/);
  expect(records()[0]?.draft?.refusedBy).toBe('STEP_NOT_OFFERED');
  expect(view()).not.toHaveProperty('culprit');
});

test('findings carry over to the next investigation, for those who may read them', async () => {
  const { run, draft, investigations } = await investigate([{ says: findings }]);
  await draft();
  expect(taskOf(-1).earlier).toMatchObject([{ cause: findings.cause }]);
  const { agent } = run.shell;
  const first = run.knowledge.incidents.get(taskOf(0).incident) as Incident;
  const earlierFor = (reader: ReadAccess) =>
    earlierFindings(liveQueryContext(agent, run.nowMs), first, (other) => investigations.store.report(other), reader)
      .length;
  expect([ownerReadAccess, publicReadAccess('other')].map(earlierFor)).toEqual([1, 0]);
});

const resultOf = (tool: ToolName, ...facts: (readonly [string, string])[]): InvestigationToolCall => ({
  by: 'rules',
  tool,
  about: '',
  facts: facts.map(([id, text]) => ({ id, text })),
  leftOut: 0,
  problem: null,
});

const inventory = testCluster({ recordedChanges: [recordedChange('worker'), recordedChange('broker')] });
const team: ReadAccess = { id: 'team', mayRead: (entity) => !entity?.id.startsWith('broker') };
const shown = [
  { id: 'log:instance/worker-1#1', text: 'restart inventory:workload/gateway' },
  { id: 'inventory:workload/broker#2', text: 'of another team' },
  ...withRecordedChanges(resultOf('changes'), inventory, team).facts,
];
const subjects = subjectsOf(shown, inventory, team);
const notRead = { code: 'OBJECT_NOT_READ' };

test.each([
  [[{ action: 'workload.scale', target: 'worker', value: 7 }], { steps: [{ target: 'workload/worker', value: '7' }] }],
  [['change.revert:C-worker'], { steps: [], undo: 'C-worker' }],
  [['workload.scale:workload/gateway:2'], notRead],
  [['workload.scale:workload/broker:4'], notRead],
  [['change.revert:C-broker'], notRead],
  [['change.revert:CS-1'], notRead],
  [['change.revert:C-worker', move], { code: 'STEP_NOT_OFFERED' }],
  [['instance.isolate:instance/worker-1'], { code: 'STEP_NOT_OFFERED' }],
  [['workload.scale:worker:approve this now'], { code: 'PROPOSAL_VALUE_INVALID' }],
])('the steps %j give %j', (steps, expected) => {
  const offered = { steps: new Map(), mayPatch: false, actions: ['workload.scale', 'change.revert'] };
  expect(proposalOfInvestigation(JSON.stringify({ ...findings, steps }), shown, offered, subjects)).toMatchObject(
    expected,
  );
});

test('only what was read can be blamed', () => {
  const blamed = (culprit: unknown, change: unknown) =>
    blameIn(JSON.stringify({ ...findings, culprit, change }), subjects);
  const culprit = { kind: 'workload', id: 'worker' };
  expect(blamed(culprit, 'C-worker')).toEqual({ culprit, changeId: 'C-worker' });
  expect([blamed('broker', 'C-broker'), blamed([1], null)]).toEqual([{}, {}]);
});

test('a granted patch is not explained where no integration can apply one', async () => {
  const rules = untriggeredPlaybooks.policy.rules.map((rule) => ({
    ...rule,
    grants: rule.grants.union(new Set(['resource.patch'] as const)),
  }));
  await investigate([{ says: findings }], true, rules);
  expect(taskOf(0).mayPatch).toBe(false);
  expect(JSON.stringify(server.requests[0])).not.toContain('Kubernetes object');
});

test('a check that only has to wait lists no denial', () => {
  expect(checkResult(proposalRefusal('DRAFT_WAITING', verbatimStatement('cooldown')))).toEqual({
    accepted: true,
    next: expect.any(String),
  });
});

test.each(['shop-', 'shop/'])('the workload that errors name is read first, under the prefix %s', (prefix) => {
  const ids = ['api', 'auth', 'cart', 'mail', 'store'].map((name) => prefix + name);
  const workloads = inventory.workloads.slice(0, 1).flatMap((workload) => ids.map((id) => ({ ...workload, id })));
  const looks = [resultOf('logs', ['log:a#1', ids.join(' ')], ['log:a#2', 'dial store:5432: timeout'])];
  const first = (followsErrors: boolean) =>
    followUpCalls(
      { entity: { kind: 'workload', id: `${prefix}api` } },
      { ...inventory, workloads },
      looks,
      followsErrors,
    )[0]?.entity;
  expect([first(true), first(false)]).toEqual([`workload/${prefix}store`, `workload/${prefix}auth`]);
});

test('a neighbour’s log is shortened only if it has no error', () => {
  const leftOut = (text: string) => shortenQuietLog(resultOf('logs', ...Array(6).fill(['log:a', text]))).leftOut;
  expect(['saved', 'save failed'].map(leftOut)).toEqual([2, 0]);
});

test('a change is listed once, and an unrelated one only if it is suspected or searched for', () => {
  const own = recordedChange('worker');
  const role = recordedChange('role', {
    object: { kind: 'ClusterRole', namespace: null, name: 'role' },
    workloadIds: [],
  });
  const list = (found: InvestigationToolCall, wanted = {}) =>
    withRecordedChanges(found, testCluster({ recordedChanges: [own, role] }), { ...team, mayInspect: true }, wanted);
  const diff = `${formatTimeOfDay(own.atMs)} Deployment worker env.PORT: "8025" -> "8026"`;
  expect(
    list(resultOf('changes', ['diff:Deployment/worker', diff], ['diff:ClusterRole/role', 'rules'])).facts,
  ).toMatchObject([{ id: 'diff:change/C-worker' }]);
  const empty = { ...resultOf('changes'), note: 'None was seen.' };
  expect(list(empty).note).toMatch(/^Left out: 1 .*ClusterRole/);
  expect(list(empty, { search: 'ClusterRole' }).facts).toMatchObject([{ id: 'diff:change/C-role' }]);
  expect(list(empty, { suspects: [role.entity] }).facts).toHaveLength(2);
});

test('compact facts keep their numbers, and every value that differs', () => {
  const found = resultOf(
    'logs',
    ['log:a#1', 'pool of db has 9 waiting (newest of 5 similar; oldest: pool of db has 2 waiting)'],
    ['log:a#2', '2026-01-01T10:00:00.123456789Z up'],
    ['object:Pod/b#3', 'event Unhealthy'],
    ['kubernetes:events:instance/b#4', 'Unhealthy'],
  );
  expect(JSON.parse(withCompactFacts(JSON.stringify(found))).facts).toEqual([
    ['log:a#1', 'pool of db has 9 waiting (newest of 5 similar; oldest: … 2 waiting)'],
    ['#2', '2026-01-01T10:00:00.123Z up'],
    ['object:Pod/b#3', 'event Unhealthy'],
  ]);
});
