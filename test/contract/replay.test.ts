import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runReplayBench } from '../../bench/replay/run-replay.ts';
import { canRun } from '../servers/availability.ts';

test.runIf(canRun('prometheus'))(
  'replays two days of Prometheus history and reports what the agent would have done',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'homeostat-past-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const report = join(folder, 'replay.html');
    const { view, score } = await runReplayBench({ days: 1.5, faultsPerDay: 8, seed: 1 }, folder, report);
    expect(view).toMatchObject({ isPartial: false, watched: { nodes: 6 } });
    // A known miss: this disk stops at about 70 % on the first day, when it looks like a nightly job.
    expect(score).toMatchObject({ missed: ['F-4 disk-fill of node-3'], falseAlarms: [] });
    expect(view.summary.sooner).toBeGreaterThan(0);
    expect(readFileSync(report, 'utf8')).toContain('It would have proposed');
  },
  600_000,
);
