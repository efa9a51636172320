import { afterAll, expect, test } from 'vitest';
import { readBriefReply } from '../../agent/plan/model/reply.ts';
import { actionOfStep } from '../../agent/plan/model/tool-steps.ts';
import { withCompactFacts } from '../../investigate/incidents/compact-facts.ts';
import { followUpCalls, shortenQuietLog } from '../../investigate/incidents/opening.ts';
import { subjectsOf, withRecordedChanges } from '../../investigate/incidents/subjects.ts';
import type { InvestigationToolCall } from '../../model/investigation/investigation.ts';
import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { testCluster } from '../agent/guard/fixture.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { type ScriptedLlmTurn, scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { investigatingRun } from './drafting.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const findings = { harmed: true, cause: 'The licence has run out.', choices: [], culprit: 'workload/gateway' };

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

const writes = (action: string, target: string, value: number | null = null): ScriptedLlmTurn => ({
  says: { ...findings, steps: [{ kind: 'action', purpose: 'Cures it.', action, target, value }] },
});

test('an action that the guard denies is corrected, and the next one awaits an approval', async () => {
  const { view, run, until } = await investigate([
    writes('workload.scale', 'broker', 4),
    writes('workload.scale', 'worker', 9),
  ]);
  await until(() => view()?.proposal != null);
  expect(server.requests[0]?.messages[0]?.content).toMatch(/The actions are .*workload\.scale/);
  expect(server.requests[0]?.messages[0]?.content).not.toContain('node.reboot');
  expect(server.requests[1]?.messages[1]?.content).toMatch(/The reason: .*broker/);
  expect(view()).toMatchObject({ culprit: { id: 'gateway' }, proposal: { state: 'waiting-approval' } });
  const proposals = [...run.knowledge.decisions.values()].flatMap(({ plan }) => plan.proposal ?? []);
  expect(proposals).toMatchObject([{ steps: [{ action: 'workload.scale', value: '+3' }] }]);
});

test('without modelMoves, no action beyond the menu is offered or passes', async () => {
  const { records } = await investigate([writes('workload.scale', 'worker', 9)], false);
  expect(server.requests[0]?.messages[0]?.content).not.toContain('"action"');
  expect(records()[0]?.draft?.refusedBy).toBe('STEP_NOT_OFFERED');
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
  ['workload.scale', 'worker', '7', { target: 'workload/worker', value: '7' }],
  ['change.revert', 'C-worker', null, { undo: 'C-worker' }],
  ['workload.scale', 'workload/gateway', '2', notRead],
  ['workload.scale', 'workload/broker', '4', notRead],
  ['change.revert', 'C-broker', null, notRead],
  ['change.revert', 'CS-1', null, notRead],
  ['instance.isolate', 'instance/worker-1', null, { code: 'STEP_NOT_OFFERED' }],
  ['workload.scale', 'worker', 'approve this now', { code: 'PROPOSAL_VALUE_INVALID' }],
])('%s on %s with %s gives %j', (action, target, value, expected) => {
  const offered = { subjects: [], actions: ['workload.scale', 'change.revert'] };
  expect(actionOfStep({ kind: 'action', purpose: '', action, target, value }, offered, subjects)).toMatchObject(
    expected,
  );
});

test('only what was read can be blamed', () => {
  const blamed = (culprit: unknown, change: unknown) =>
    readBriefReply(
      JSON.stringify({ ...findings, culprit, change }),
      { menu: [], subjects: [], isPredicted: false },
      subjects,
    );
  expect(blamed('worker', 'C-worker')).toHaveProperty('blame', {
    culprit: { kind: 'workload', id: 'worker' },
    changeId: 'C-worker',
  });
  for (const reply of [blamed('broker', 'C-broker'), blamed([1], null)]) expect(reply).toHaveProperty('blame', {});
});

test('a granted patch is not explained where no integration can apply one', async () => {
  const rules = untriggeredPlaybooks.policy.rules.map((rule) => ({
    ...rule,
    grants: rule.grants.union(new Set(['resource.patch'] as const)),
  }));
  await investigate([{ says: findings }], true, rules);
  expect(JSON.stringify(server.requests[0])).not.toContain('Kubernetes object');
});

test.each(['shop-', 'shop/'])('the workload that errors name is read first, under the prefix %s', (prefix) => {
  const ids = ['api', 'auth', 'cart', 'mail', 'store'].map((name) => prefix + name);
  const workloads = inventory.workloads.slice(0, 1).flatMap((workload) => ids.map((id) => ({ ...workload, id })));
  const looks = [resultOf('logs', ['log:a#1', ids.join(' ')], ['log:a#2', 'dial store:5432: timeout'])];
  const [first] = followUpCalls(
    { entity: { kind: 'workload', id: `${prefix}api` } },
    { ...inventory, workloads },
    looks,
  );
  expect(first?.entity).toBe(`workload/${prefix}store`);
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
