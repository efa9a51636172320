/**
 * Storms of each kind and size, in virtual time: how many incidents, pages and approvals an operator meets, and how long the
 * repair takes. `--count` sets the number of workloads; the default runs 100 and 1,000.
 */
import { isInstanceReady } from '../../model/inventory.ts';
import { minuteMs } from '../../model/time.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import { StormRun } from './storm-run.ts';
import { type StormKind, stormAtMs, stormKinds } from './storms.ts';

const watchedMs = 10 * minuteMs;

function stormRows(kind: StormKind, workloads: number, preset: string): BenchRow[] {
  const run = new StormRun({ kind, workloads, policy: { extends: preset } });
  let approvals = 0;
  // Lost nodes stay an incident until each has been rebooted, long after their work has moved.
  let lacking = { untilS: 0, approvals: 0 };
  // The operator reads the page, and approves what it offers.
  const isOver = run.run(stormAtMs + watchedMs, () => {
    for (const request of run.pages.length > 0 ? run.approvals() : []) if (run.answer(request)?.ok) approvals += 1;
    if (run.shell.agent.monitor.inventory?.instances.every(isInstanceReady) === false)
      lacking = { untilS: (run.elapsedMs - stormAtMs) / 1_000, approvals };
    return run.isOver();
  });
  const repairedS = (run.elapsedMs - stormAtMs) / 1_000;
  // The notice of an unattended repair follows its last verification.
  if (isOver) run.run(minuteMs, () => run.shell.agent.executions.plans().length === 0);
  run.shell.stop();
  const row = (what: string, unit: string, figure: number, goal: number) =>
    goalRow(`${kind}, ${workloads} workloads, ${preset}: ${what}`, unit, figure, goal, 1);
  const faults = run.incidents().flatMap<{ readonly state: string }>((one) => one.storm?.faults ?? [one]);
  return [
    row('incidents', 'count', run.incidents().filter(({ resolution }) => resolution !== 'merged').length, 1),
    row('pages', 'count', run.pages.length, 1),
    row('messages', 'count', run.messages.length, 10),
    row('approvals', 'count', approvals, 1),
    ...(kind === 'lost-nodes'
      ? [
          row('time until every instance is ready', 's', lacking.untilS, 180),
          row('approvals until then', 'count', lacking.approvals, 1),
        ]
      : []),
    isOver
      ? row('time until all is repaired', 's', repairedS, 180)
      : row('faults still open after 10 min', 'count', faults.filter(({ state }) => state !== 'resolved').length, 1),
  ];
}

export function benchStorms(count?: number): BenchRow[] {
  return (count === undefined ? [100, 1_000] : [count]).flatMap((workloads) => [
    ...stormKinds.flatMap((kind) => stormRows(kind, workloads, 'autonomous@2')),
    ...stormRows('crashes', workloads, 'ask@2'),
  ]);
}
