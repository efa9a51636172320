import { writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../config/package-root.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { startApprovingOwner } from '../../test/e2e/fixture/approving-owner.ts';
import { engines, initArguments, modelArguments, prometheusUrlOf } from './engines.ts';
import { attemptsOf, countMessages, readJournal } from './journal.ts';
import { type LiveScore, scoreAttempts } from './live-score.ts';
import { extendPlanTimeout } from './plan-timeout.ts';
import type { Truth } from './recording.ts';
import { Run, schedule } from './run.ts';
import { type Score, scoreJournal } from './score.ts';
import { seededDelays } from './slow-proxy.ts';
import type { Stack } from './stack.ts';

export type LiveResult = Score &
  LiveScore & {
    readonly faultsAtMs: readonly number[];
    readonly approvals: number;
    /** Pages and notices, but not the messages that resolve them. */
    readonly messages: number;
    /** Over the last five minutes. A stack that is starved of CPU does not recover, whatever the agent does. */
    readonly loadAverage: number;
  };

/** Plays a recorded case again on the real stack, with a real agent whose owner approves whatever it offers. */
export async function playLive(
  stack: Stack,
  truth: Truth,
  signal: AbortSignal,
  {
    journalFile,
    llm,
    model,
    slow,
  }: Readonly<Partial<Record<'journalFile' | 'llm' | 'model' | 'slow', string | undefined>>>,
): Promise<LiveResult> {
  await using run = await Run.start(stack, truth, signal);
  const { copy } = run.stage;
  const engine = engines[stack.engine];
  const folder = join(copy.folder, '.agent');
  await run.watch(Date.now() + schedule.warmUpMs);
  await copy.run(
    process.execPath,
    join(packageRoot(), 'cli/main.ts'),
    ...initArguments(await engine.liveSource(copy), await prometheusUrlOf(copy, stack), folder),
    ...modelArguments(llm, model),
  );
  if (llm) extendPlanTimeout(folder);
  using _proxy = slow ? await engine.slowDown(copy, folder, seededDelays(Number(slow))) : null;
  await using owner = await startApprovingOwner(folder);
  using approving = new DisposableStack();
  approving.defer(startRepeatingTask({ ...systemTime, intervalMs: 2_000 }, owner.approvePending).end);
  const attempts = () => attemptsOf(readJournal(folder));
  await run.leadIn(() => attempts().length > 0);
  await run.injectFaults();
  const times = { cluster: copy.cluster, faultsAtMs: run.injections.map(({ atMs }) => atMs), endsAtMs: Date.now() };
  if (slow) await run.watch(Date.now() + schedule.slowExtraMs, () => attempts().length > 0);
  await run.watch(Date.now() + schedule.cureMs + (slow ? schedule.slowExtraMs : 0), () =>
    attempts().every(({ isOver }) => isOver),
  );
  if (attempts().length > 0) await run.recovers();
  const journal = readJournal(folder);
  if (journalFile) writeFileSync(journalFile, journal.map((record) => `${JSON.stringify(record)}\n`).join(''));
  return {
    ...scoreJournal(stack, truth, times, journal),
    faultsAtMs: times.faultsAtMs,
    ...scoreAttempts(run.account, times.faultsAtMs, attempts()),
    approvals: owner.history(() => true).decisionIds.length,
    messages: countMessages(journal, 'page') + countMessages(journal, 'notice'),
    loadAverage: loadavg()[1] ?? 0,
  };
}
