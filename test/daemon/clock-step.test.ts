import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stateFiles } from '../../config/state-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { dayMs } from '../../model/time.ts';
import { openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { testControlRecord } from '../agent/knowledge/records.ts';
import { startDaemonLab } from './lab.ts';

const labStartMs = Date.UTC(2030, 5, 3, 12);

/** A daemon whose worker-3 crashes after one minute and after five, and was put on hold for a week at `heldAtMs`. */
async function start(heldAtMs?: number) {
  const prepare = (stateDir: string) => {
    if (heldAtMs === undefined) return;
    mkdirSync(stateDir, { recursive: true, mode: 0o700 });
    const journal = openSqliteJournal(stateFiles(stateDir).journal, { anchor: null });
    const entity = { kind: 'instance', id: 'worker-3' } as const;
    journal.append(heldAtMs, [
      testControlRecord('busy', { event: 'held', atMs: heldAtMs, entity, untilMs: heldAtMs + 7 * dayMs }),
    ]);
    journal.close();
  };
  const scenario = join(import.meta.dirname, 'two-crashes.yaml');
  const lab = await startDaemonLab(`[{ kind: sim, scenario: ${scenario} }]`, builtInIntegrations, 0, {
    keys: 'audit: { keep: 365d }',
    prepare,
  });
  onTestFinished(lab.close);
  await lab.pass(10);
  const restarts = () =>
    lab
      .records()
      .filter((one) => one.type === 'action' && one.state === 'intended' && one.spec.target.id === 'worker-3');
  return { lab, restarts };
}

test.each([
  ['while the daemon runs', 0, 730, 'CLOCK_STEPPED'],
  ['before it starts', 730, 0, 'CLOCK_GAP'],
  ['and is corrected before it starts', -730, 0, 'CLOCK_STEPPED'],
])('a clock that jumps ahead %s is reported, erases nothing and ends no hold', async (_when, before, during, code) => {
  const { lab, restarts } = await start(labStartMs - before * dayMs);
  lab.stepClock(during * dayMs);
  await lab.pass(200);
  expect((await lab.status()).problems).toContainEqual(expect.objectContaining({ code }));
  const events = lab.records().flatMap((one) => (one.type === 'control' ? one.event : []));
  expect(events.filter((event) => ['held', 'clock-stepped', 'erased'].includes(event))).toEqual([
    'held',
    'clock-stepped',
  ]);
  expect(lab.records().filter(({ type }) => type === 'diagnosis')).not.toEqual([]);
  expect(restarts()).toEqual([]);
});

test('a restart under a clock that ran ahead does not block the next one', async () => {
  const { lab, restarts } = await start();
  lab.stepClock(dayMs);
  await lab.pass(200);
  expect(restarts()).toHaveLength(1);
  lab.stepClock(-dayMs);
  await lab.pass(150);
  expect(restarts()).toHaveLength(2);
});

test('a hung instance gets its restart plan although its start is in the future of a clock that was set back', async () => {
  const scenario = join(import.meta.dirname, 'hung-brokers.yaml');
  const lab = await startDaemonLab(`[{ kind: sim, scenario: ${scenario} }]`, builtInIntegrations);
  onTestFinished(lab.close);
  await lab.pass(5);
  lab.stepClock(-dayMs);
  await lab.pass(150);
  const steps = lab.records().flatMap((one) => (one.type === 'plan' ? one.steps : []));
  expect(steps.map(({ action }) => `${action.name} ${action.target.id}`)).toContain('instance.restart broker-1');
});
