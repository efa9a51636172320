import { expect, test } from 'vitest';
import { approvalForm } from '../../chatops/approval-message.ts';
import { runReadOnlyChatCommand } from '../../chatops/chat-commands.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import type { AgentRecord } from '../../model/record.ts';
import { fakeAgent, serveApi } from '../api/fixture.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from '../tui/fixture.ts';
import { incident, plan, startMs } from '../views/records.ts';
import { rolloutApprovalRecords, runningRollout, testRollout } from '../views/rollout-records.ts';
import { createCliTestBench } from './fixture.ts';

const nowMs = startMs + 60_000;

/**
 * Renders the same records in every front end.
 * @param keys keys to press in the TUI
 */
async function shown(records: readonly AgentRecord[], keys: string[] = []) {
  const agent = fakeAgent(records);
  const [bench, api] = [createCliTestBench(), await serveApi({ agent })];
  try {
    await bench.serve(agent);
    const uiSnapshot = withRecords({ ...recordedUiSnapshot(), rows: [], nowMs }, records);
    const view = createTestView({ columns: 80, rows: 24 });
    return {
      cli: (await bench.run('status')).stdout,
      tui: screenText(uiSnapshot, pressKeys(keys, uiSnapshot, view), view),
      web: (await (await api.get('/')).text()).replaceAll('&gt;', '>'),
      chat: messagePlainText(runReadOnlyChatCommand(agent, 'status', '', nowMs)),
      metrics: await (await api.get('/metrics')).text(),
    };
  } finally {
    await Promise.all([bench.remove(), api.close()]);
  }
}

test('without a rollout nothing mentions one', async () => {
  const { metrics, ...screens } = await shown([]);
  for (const text of Object.values(screens)) expect(text).not.toMatch(/rollout/i);
  expect(metrics).not.toMatch(/^homeostat_patch_/m);
});

test("every front end shows a rollout's progress and the soaking host", async () => {
  const { metrics, ...screens } = await shown([runningRollout]);
  for (const text of Object.values(screens)) {
    expect(text).toContain('1 of 6 hosts patched');
    expect(text).toContain('wave 1 is being patched');
    expect(text).toMatch(/node-2.*soaking/);
  }
  expect(metrics).toContain('homeostat_patch_rollout_state{state="running"} 1');
  expect(metrics).toContain('homeostat_patch_rollout_state{state="stopped"} 0');
  expect(metrics).toContain('homeostat_patch_rollout_hosts{state="pending"} 3');
});

test('among 200 hosts, every front end shows the one that did not return', async () => {
  const states = [...Array(150).fill('patched'), 'lost', ...Array(49).fill('pending')];
  const { metrics, ...screens } = await shown([testRollout('stopped', states, 'a host did not return')]);
  for (const text of Object.values(screens)) expect(text).toMatch(/node-151.*lost/);
  expect(screens.cli.split('\n').length).toBeLessThan(25);
  expect(screens.web).not.toContain('All is well');
});

test('an approval request gives versions, order, time and reason in every front end', async () => {
  const { cli, tui, web } = await shown(rolloutApprovalRecords, ['a']);
  const knowledge = fakeAgent(rolloutApprovalRecords).knowledge();
  const card = messagePlainText(
    incidentCard({ knowledge, nowMs: 0 }, incident.id, { clusterId: 'lab', tokenOf: () => 'token' })!.message,
  );
  for (const text of [cli, tui, web, card])
    for (const part of [
      '6.1.123-1 -> 6.1.128-1',
      'canary: node-1',
      '(leader)',
      '2026-03-04 02:00 UTC',
      'kernel update',
    ])
      expect(text).toContain(part);
  const meaning = {
    verb: 'approve',
    incidentId: incident.id,
    decisionId: plan.decisionId,
    planHash: plan.planHash,
  } as const;
  const form = approvalForm('token', meaning, plan, { knowledge, nowMs: 0 });
  expect(form.facts.map(({ label }) => label)).toEqual(expect.arrayContaining(['Versions', 'Order', 'Start']));
});
