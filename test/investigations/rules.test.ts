import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { investigationGoals, scoreInvestigationCases } from '../../bench/investigate/score.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { investigatorTexts } from '../../model/messages/en/answers.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { safeShellArgument } from '../../views/query/next-steps.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { publicReadAccess, readAccessOf } from '../../views/query/read-access.ts';
import { adminQuestion, adminReader, recordedCaseAgent } from './fixture.ts';

const deploy = recordedCaseAgent('sim-bad-deploy');
const inventory = deploy.queryContext().inventory!;
const investigationsWith = (changes: Partial<QueryContext> = {}) =>
  new Investigations({ ...deploy, queryContext: () => ({ ...deploy.queryContext(), ...changes }) });
const found = async (call: ToolCall, one = investigationsWith()) =>
  (await one.callTool(call, adminReader)).facts.map(({ text }) => text);

test('rules name the injected fault of the recorded cases', async () => {
  const { all, heldOut } = await scoreInvestigationCases(import.meta.dirname, () => null);
  expect(all.of).toBeGreaterThanOrEqual(40);
  expect(heldOut.of).toBeGreaterThanOrEqual(10);
  expect(all.right / all.of).toBeGreaterThanOrEqual(investigationGoals.all);
  expect(heldOut.right / heldOut.of).toBeGreaterThanOrEqual(investigationGoals.heldOut);
});

test('an answer gives the fault, its start, the change, the dependents and the next step, each with evidence', async () => {
  const { claims, nextSteps, foundNothing } = await investigationsWith().ask(adminQuestion('why is `orders` late?'));
  expect(claims.map(({ text, evidence }) => `${text} [${evidence}]`).join('\n')).toMatch(
    /went wrong: severity 2, since 08:06:12 UTC \[INC-0001\].*v1 -> v2 \[change:.*queue\/orders \[map:workload\/worker\].*rollback.*\[D-1\]/s,
  );
  expect([nextSteps[0]?.command, foundNothing]).toEqual(['homeostat why D-1', ['similar']]);
});

test.each([
  ['orders가 왜 늦나요?', 'worker 배포 결함 문제가 7분 48초째 이어지고 있습니다.'],
  ['why is worker-33 slow?', 'No entity is named worker-33; did you mean worker-3?'],
  ['what about INC-9?', investigatorTexts.unknown('INC-9', null)],
  ['why D-1?', 'A deploy of worker went wrong'],
  ['what changed?', 'v1 -> v2'],
  ['show me the logs', 'Which entity?'],
])('"%s" is answered with "%s"', async (text, expected) => {
  expect((await investigationsWith().ask(adminQuestion(text))).answer).toContain(expected);
});

test("a follow-up continues only from the same user's last question", async () => {
  const one = investigationsWith();
  await one.ask(adminQuestion('why is orders late?'));
  expect((await one.ask(adminQuestion('what depends on it?'))).answer).toContain('without worker');
  expect((await one.ask(adminQuestion('what depends on it?', { reader: publicReadAccess('other') }))).answer).toContain(
    'Which entity?',
  );
});

test('a stale snapshot is not reported as the current state', async () => {
  const answer = await investigationsWith({ nowMs: deploy.queryContext().nowMs + 600_000 }).ask(
    adminQuestion('is all well?'),
  );
  expect(answer.answer).toMatch(/^The cluster is not reporting/);
});

test.each<[ToolCall, RegExp]>([
  [{ tool: 'events', entity: 'worker' }, /08:06:00 worker workload.deployed/],
  [{ tool: 'inventory' }, /broker: 3 of 3 are ready/],
  [{ tool: 'playbooks', incident: 'INC-1' }, /bad-deploy/],
  [{ tool: 'logs', entity: 'worker-1' }, /processed batch \d+.*newest of 5 /],
  [{ tool: 'logs', entity: 'worker-1', search: 'BATCH' }, /processed batch \d/],
])('%j finds %s', async (call, expected) => {
  expect((await found(call)).join('\n')).toMatch(expected);
});

test('the traces tool reports calls, and the engine tool reports engine state', async () => {
  const calls = { perMinute: 60, failedRatio: 0.25, medianMs: 20, p95Ms: 90 };
  const edges = [
    { kind: 'depends-on', from: { kind: 'workload', id: 'gateway' }, to: { kind: 'workload', id: 'worker' }, calls },
  ] as const;
  expect(
    await found({ tool: 'traces', entity: 'worker' }, investigationsWith({ inventory: { ...inventory, edges } })),
  ).toEqual(['gateway -> worker: 60/min, failed 25%, p50 20 ms, p95 90 ms']);
  expect(
    String(
      await found({ tool: 'engine', entity: 'orders' }, new Investigations(recordedCaseAgent('docker-worker-frozen'))),
    ),
  ).toMatch(/consumer .* wait/);
});

test('tool output is bounded, and a secret cannot be guessed by searching for it', async () => {
  const one = investigationsWith({
    lines: () => Array.from({ length: 30 }, (_, index) => `login ${index} password=hunter2 ${'x '.repeat(900)}`),
  });
  const { facts, leftOut } = await one.callTool({ tool: 'logs', entity: 'worker-1', search: 'login' }, adminReader);
  expect([facts.length, leftOut, facts[0]!.text.length]).toEqual([20, 10, 501]);
  expect(await found({ tool: 'logs', entity: 'worker-1', search: 'hunter' }, one)).toEqual([]);
});

test('quotes the runbook section that matches the cause, and follows no symlink', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-runbooks-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'team.md'), '# Full disk\nClear it.\n# Bad deploy\n```\n# first\n```\nTell Ann.');
  writeFileSync(join(folder, 'private'), '# Bad deploy of worker\nNot this.');
  symlinkSync(join(folder, 'private'), join(folder, 'link.md'));
  const { claims } = await new Investigations(deploy, { runbooks: [folder] }).ask(adminQuestion('what is wrong?'));
  expect(claims.at(-1)).toMatchObject({ text: 'Bad deploy: # first Tell Ann.', evidence: ['runbook:team.md'] });
});

test.each([
  ['slack:UNOBODY', []],
  ['slack:UOPS', ['broker-1']],
  ['slack:USHOP', ['broker-1', 'worker-1']],
  ['slack:UROOT', ['broker-1', 'worker-1', 'gone-1']],
])('%s may read the logs of %j', (id, readable) => {
  const people = {
    ops: { role: 'operator' as const, users: ['slack:UOPS'] },
    shop: { role: 'operator' as const, users: ['slack:USHOP'] },
    root: { role: 'admin' as const, users: ['slack:UROOT'] },
  };
  const domains = [{ id: 'd', team: 'Shop', approvers: ['shop'], pager: null, channel: null, policy: null, slos: [] }];
  const workloads = inventory.workloads.map((one) => (one.id === 'worker' ? { ...one, domainId: 'd' } : one));
  const reader = readAccessOf({ id, via: 'slack' }, new Map(), { people }, { ...inventory, workloads, domains });
  expect(['broker-1', 'worker-1', 'gone-1'].filter((one) => reader.mayRead({ kind: 'instance', id: one }))).toEqual(
    readable,
  );
});

test('a name in a command is quoted as one shell word', () => {
  const name = "node/a'; echo $(id) `id`";
  expect(execFileSync('sh', ['-c', `printf %s ${safeShellArgument(name)}`], { encoding: 'utf8' })).toBe(name);
});
