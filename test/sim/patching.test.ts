import { expect, test } from 'vitest';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { rowText } from '../../agent/views/ask/answer-parts.ts';
import { rolloutView } from '../../agent/views/rollout.ts';
import { weekSheet } from '../../agent/views/sheets/week.ts';
import { methods } from '../../bench/patching/methods.ts';
import { play } from '../../bench/patching/play.ts';
import { dayMs, firstDayMs, hourMs } from '../../bench/patching/updates.ts';
import type { PackagesSpec } from '../../sim/cluster/packages.ts';

/** It needs a reboot, and halves the speed of workers: at night no SLO shows that. */
const slowUpdate: PackagesSpec = {
  packages: [{ name: 'libc', workloads: ['worker'], needsReboot: true, isKernel: false }],
  releases: [
    {
      package: 'libc',
      version: 2,
      publishedAtMs: firstDayMs + hourMs,
      urgency: 'critical',
      defect: { kind: 'slow', factor: 2 },
    },
  ],
};

test('the agent stops a slow update at the canary and installs its fix, where nightly patching loses SLO time', () => {
  const [agent, nightly] = [play(methods.eager, slowUpdate, 201), play(methods.nightly, slowUpdate, 201)];
  expect(agent).toMatchObject({ hostsHit: 1, operatorRollbacks: 0, sloMsLost: 0, unpatched: 0 });
  expect(nightly).toMatchObject({ hostsHit: 6, operatorRollbacks: 1, unpatched: 0 });
  expect(nightly.sloMsLost).toBeGreaterThan(60_000);

  const knowledge = restoreKnowledge(agent.journal.read(1));
  expect([...knowledge.rollouts.values()].map(rolloutView)).toMatchObject([
    { state: 'rolled-back', why: expect.stringContaining('slower than its peers') },
    { state: 'succeeded', counts: { patched: 6 } },
  ]);
  // The report, from the journal alone, agrees with the simulator's own count.
  const report = weekSheet(knowledge, 'hosts', firstDayMs + 4 * dayMs).parts.flatMap(({ rows }) => rows.map(rowText));
  const hostDays = Number(/([\d.]+) host-days/.exec(report.join('\n'))?.[1]);
  expect(hostDays).toBeCloseTo((6 * agent.exposureMs.get('libc')!) / dayMs, 0);
  expect(report).toContain('None on 6 hosts.');
});
