import { afterEach, beforeEach, expect, test } from 'vitest';
import type { AgentRecord } from '../../model/record.ts';
import { statement } from '../../model/statement.ts';
import { confirmsSubject } from '../../views/approval-confirmation.ts';
import { fakeAgent } from '../api/fixture.ts';
import { approval, diagnosis, incident, plan, recordsUntilApproval, signal, verdict } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

const second = { decisionId: 'D-2', planHash: '77b0aa00' } as const;
/** The first offer is withdrawn, and another takes its place. */
const replaced: AgentRecord[] = [
  ...recordsUntilApproval,
  { ...approval, state: 'withdrawn' },
  { ...plan, ...second },
  { ...verdict, ...second },
  { ...approval, id: second.decisionId, planHash: second.planHash },
];

test.each([
  ['approve INC-0001', 'approve'],
  ['approve inc-1 --confirm INC-0001', 'approve'],
  ['reject INC-0001', 'deny'],
])('%s answers the only offer of the incident', async (line, answer) => {
  const agent = await bench.serve();
  await bench.run(line);
  expect(agent.submitted).toMatchObject([{ command: { decisionId: 'D-1', planHash: plan.planHash, answer } }]);
});

test('an offer that has replaced another is approved only by its hash', async () => {
  const agent = await bench.serve(fakeAgent(replaced));
  const unseen = await bench.run('approve INC-0001');
  expect(unseen).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('approve INC-0001 --plan 77b0aa00') });
  expect((await bench.run('approve INC-0001 --confirm INC-0001')).exitCode).toBe(2);
  expect((await bench.run(`approve INC-0001 --plan ${plan.planHash}`)).exitCode).toBe(1);
  expect(agent.submitted).toEqual([]);
  await bench.run('approve INC-0001 --plan 77b0aa');
  expect(agent.submitted).toMatchObject([{ command: second }]);
});

test('the id of a merged incident names the plan of the incident that continues it', async () => {
  const title = statement('part-of', { title: incident.title, incident: incident.id });
  const merged = { ...incident, id: 'INC-0002', title, resolvedAtMs: incident.atMs, decisionIds: [] } as const;
  const agent = await bench.serve(fakeAgent([...recordsUntilApproval, merged]));
  expect(JSON.parse((await bench.run('why INC-0002 -o json')).stdout)).toMatchObject({ id: 'D-1' });
  await bench.run('approve INC-0002');
  expect(agent.submitted).toMatchObject([{ command: { decisionId: 'D-1' } }]);
});

test('why explains the present plan of an incident, also from the journal', async () => {
  bench.journal(replaced);
  expect(JSON.parse((await bench.run('why INC-0001 -o json')).stdout)).toMatchObject({ id: 'D-2' });
});

test('without a plan, why shows the incident and approve finds nothing', async () => {
  await bench.serve(fakeAgent([signal, { ...incident, state: 'open', decisionIds: [] }, diagnosis]));
  expect(await bench.run('why INC-0001')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('INC-0001') });
  expect((await bench.run('approve INC-0001')).exitCode).toBe(3);
  expect((await bench.run('why INC-0009')).exitCode).toBe(3);
});

test('the incident’s id or its number confirms it, and nothing else does', () => {
  const typed = ['INC-0040', 'inc-40', '0040', ' 40 ', '4', '400', 'D-40', 'yes', ''];
  expect(typed.filter((text) => confirmsSubject(text, 'INC-0040'))).toEqual(typed.slice(0, 4));
});
