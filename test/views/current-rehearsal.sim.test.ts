import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import { refreshCards } from '../../chatops/card-refresh.ts';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { minuteMs } from '../../model/time.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { decisionView } from '../../views/decision.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { playNight } from './bad-night.ts';

test('while several plans wait, their cards stay current, agree, and lead with the one that helps the SLO', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rehearsal-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const policy = join(folder, 'policy.yaml');
  writeFileSync(policy, startingPolicyText('ask', 'night', 'UTC'));
  const { api, playTo, nowMs, send } = await playNight('three-faults', 4, { policy });
  const { decisions } = api.knowledge();
  const rollback = [...decisions.values()].findLast(({ plan }) => plan.steps[0]?.action.name === 'workload.rollback');
  if (rollback === undefined) throw new Error('no rollback was planned');
  const { id, plan } = rollback;
  expect(currentRehearsalOf(plan).rehearsal).toMatchObject({ why: { code: 'new-version-unmeasured' } });
  for (const minute of [8, 10, 12]) {
    await playTo(minute);
    const { steps, impacts } = situationOf(api);
    expect(impacts[0]?.sloId).toBeTruthy();
    expect(steps[0]).toMatchObject({ id, state: 'approval', helps: expect.stringContaining('saves') });
    expect(nowMs() - currentRehearsalOf(plan).atMs).toBeLessThan(1.5 * minuteMs);
    const costs = steps
      .flatMap(({ decisionId }) => (decisionId && approvalCardOf(api, decisionId)?.rows) ?? [])
      .flatMap(({ key, lines }) => (key === 'waiting' ? lines.filter((line) => line.includes('loss')) : []));
    expect(costs.length).toBeGreaterThan(1);
    expect(new Set(costs).size).toBe(1);
  }
  const [chat, edited] = [new SimulationKernel(0), [] as string[]];
  refreshCards(
    { api, clock: chat, timer: chat, store: { markChanged: (incident) => edited.push(incident) } },
    () => {},
  );
  chat.runUntilMs(5 * minuteMs);
  expect(edited).toEqual([plan.incidentId]);
  expect(decisionView(api.knowledge(), id)?.currentRehearsal?.atMs).toBeGreaterThan(plan.atMs);
  expect(
    [...api.rows(1)].filter(
      ({ record }) => record.type === 'plan' && record.planHash === plan.planHash && record.atMs > plan.atMs,
    ),
  ).toEqual([]);
  await send({ type: 'answer', decisionId: id, planHash: plan.planHash, answer: 'approve', reason: null });
  await playTo(12.5);
  expect(decisions.get(id)?.actions.size).toBe(1);
});
