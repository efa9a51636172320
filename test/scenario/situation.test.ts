import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { inLanguage } from '../../model/messages/language.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { commandByIncident } from '../../views/approval-confirmation.ts';
import { overviewOf } from '../../views/overview.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { statusText } from '../../views/status-text.ts';
import { playNight } from '../views/bad-night.ts';

test('through four overlapping faults, the situation leads with the impact and the step that helps most', async () => {
  const { api, playTo, send, nowMs, startMs } = await playNight('outage', 10);
  const faults = () => situationOf(api).causes.map(({ kind, entity }) => `${kind} ${entity.id}`);
  const rollback = {
    title: 'Roll back worker v2 → v1',
    state: 'blocked',
    needsYou: true,
    commands: [{ kind: 'show' }],
  };
  const rejected = {
    id: 'D-2',
    state: 'blocked',
    commands: [{ kind: 'offer-again' }, { kind: 'propose' }, { kind: 'show' }],
  };
  expect(situationOf(api).impacts[0]).toMatchObject({ kind: 'forecast' });
  expect(situationOf(api).steps).toMatchObject([rollback, rejected]);
  expect(overviewOf(api).needsYou.map(({ id }) => id)).toContain(situationOf(api).steps[0]!.id);

  await playTo(19);
  expect(situationOf(api).impacts[0]).toMatchObject({ kind: 'slo-missed', chart: { limit: 30_000 } });
  expect(faults()).toEqual(['bad-deploy worker', 'slow-node node-2', 'instance-hang broker-2']);
  expect(
    approvalCardOf(api, 'D-2')!
      .rows.flatMap(({ key, lines }) => (key === 'waiting' || key === 'impact' ? lines : []))
      .join(),
  ).not.toContain('SLO');
  expect(situationOf(api).steps[0]).toMatchObject(rollback);

  await playTo(23.5);
  const { headline, impacts, steps } = situationOf(api);
  expect(headline).toBe('orders rejects all writes');
  expect((impacts[0]!.sinceMs! - startMs) / 60_000).toBeCloseTo(22, 0);
  expect(faults()).toEqual([
    'instance-hang broker-2',
    'instance-hang broker-1',
    'bad-deploy worker',
    'slow-node node-2',
  ]);
  expect(steps).toMatchObject([{ title: 'Restart broker-1', state: 'approval' }, rejected, rollback]);
  expect(steps[2]!.blocks[0]!.ruleToAdd).toContain('workload.rollback');

  const card = approvalCardOf(api, steps[0]!.decisionId!)!;
  expect(card.rows.map(({ key }) => key)).toEqual([
    'warning',
    'impact',
    'why',
    'change',
    'affects',
    'undo',
    'expect',
    'waiting',
    'asked',
  ]);
  expect(card.rows[3]!.lines[1]).toContain('1 of 3 → 2 of 3');
  expect(card.chart!.withPlan[1]![1]).toBeLessThan(card.chart!.measured.at(-1)![1]);
  const [page] = api.knowledge().notifications.get(card.incidentId)!.values();
  expect(page!.note.title).toBe(`${card.incidentId}: ${headline}; broker-1 hung`);
  for (const language of ['en', 'ko'] as const) {
    const lines = inLanguage(language, () => statusText(overviewOf(api), { nowMs: nowMs(), width: 80 })).split('\n');
    expect(lines.slice(0, 23).join()).toContain(commandByIncident(card.commands[0]!, card.incidentId));
    expect(lines.filter((line) => stringWidth(line) > 80 && !line.includes('effect: ask'))).toEqual([]);
  }

  const planHash = card.commands[0]!.planHash!;
  await send({ type: 'answer', decisionId: card.id, planHash, answer: 'approve', reason: null });
  await playTo(25);
  expect(situationOf(api).impacts.map(({ kind }) => kind)).not.toContain('writes-rejected');
});
