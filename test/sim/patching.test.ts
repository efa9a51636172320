import { expect, test } from 'vitest';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { patchingMethods } from '../../bench/patching/methods.ts';
import { simulatePatching } from '../../bench/patching/simulate-patching.ts';
import { firstDayMs, randomUpdates } from '../../bench/patching/updates.ts';
import { dayMs } from '../../model/time.ts';
import { answerRowText } from '../../views/answers/answer-parts.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { rolloutView } from '../../views/rollout.ts';

test('a slower update, which no SLO shows at night, stops at the canary, and its fix reaches every host', () => {
  const { packages, releases } = randomUpdates(103);
  const result = simulatePatching(
    patchingMethods.eager,
    { packages, releases: releases.filter(({ defect }) => defect !== null) },
    103,
  );
  expect(result).toMatchObject({ hostsHit: 1, operatorRollbacks: 0, sloMsLost: 0, unpatched: 0 });
  const knowledge = restoreKnowledge(result.journal.read(1));
  expect([...knowledge.rollouts.values()].map(rolloutView)).toMatchObject([
    { state: 'rolled-back', why: expect.stringContaining('slower than its peers') },
    { state: 'succeeded', counts: { patched: 6 } },
  ]);
  const report = weeklyReport(knowledge, 'hosts', firstDayMs + 11 * dayMs).parts.flatMap(({ rows }) =>
    rows.map(answerRowText),
  );
  expect(report).toContain('None on 6 hosts.');
  expect(report.join('\n')).toContain('Patch age, urgency high');
});
