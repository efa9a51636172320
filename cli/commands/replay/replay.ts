import { resolve } from 'node:path';
import { writePrivateFile } from '../../../config/private-file.ts';
import { parseDurationMs } from '../../../config/units.ts';
import { type ReplayOptions, replayHistory } from '../../../daemon/replay/replay-history.ts';
import { t } from '../../../model/messages/language.ts';
import { durationText } from '../../../model/text.ts';
import { minuteMs } from '../../../model/time.ts';
import { type HistoryReplayResult, historyReplayView } from '../../../views/history-replay.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { replayFile } from './replay-file.ts';
import { replayReportHtml } from './replay-report.ts';
import { replayResultText } from './replay-text.ts';
import { replayStartMs, setupFromConfig, setupFromUrl } from './setup.ts';

/**
 * `homeostat replay`: replays stored telemetry and shows what the agent would have reported and proposed. It changes
 * nothing, and prints partial results on Ctrl-C.
 */
export async function replayCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const report = textOption(options, 'report');
  const interrupted = new AbortController();
  const stop = () => interrupted.abort();
  process.on('SIGINT', stop);
  const { signal } = interrupted;
  const replay = options.file === undefined ? replayServers : replayFile;
  const view = historyReplayView(
    await replay(io, options, { signal, onProgress: progressTo(io) }).finally(() => process.off('SIGINT', stop)),
  );
  if (report !== null) {
    writePrivateFile(resolve(io.workDir, report), replayReportHtml(view));
    io.log(t`written to ${report}`);
  }
  printResult(io, view, replayResultText);
  if (signal.aborted) return exitCodes.interrupted;
  return view.isPartial ? exitCodes.failed : exitCodes.done;
}

async function replayServers(
  io: CliIo,
  options: CliOptions,
  run: Pick<ReplayOptions, 'signal' | 'onProgress'>,
): Promise<HistoryReplayResult> {
  if (options.policy !== undefined) throw usageError('--policy', t`--${'file'} is missing`, t`add --${'file'}`);
  const fromMs = replayStartMs(io, options);
  const stepMs = stepOptionMs(options);
  const url = textOption(options, 'url');
  const setup = url === null ? await setupFromConfig(io, options) : await setupFromUrl(io, url, options);
  const answer = await replayHistory({ ...setup, ...run, fromMs, toMs: io.nowMs(), stepMs });
  if (answer.ok) return answer.found;
  throw new CliError(exitCodes.failed, {
    code: 'PAST_UNREADABLE',
    message: answer.why,
    where: 'past',
    hint: answer.fix,
  });
}

/** The loop of a replay ticks every 5 s, and a longer step than 30 min would let its lease expire. */
function stepOptionMs(options: CliOptions): number | undefined {
  const text = textOption(options, 'step');
  if (text === null) return undefined;
  const ms = parseDurationMs(text) ?? 0;
  if (ms >= 5_000 && ms <= 30 * minuteMs && ms % 5_000 === 0) return ms;
  throw usageError('--step', t`"${text}" is not a multiple of 5s from 5s to 30m`, t`such as 15s or 5m`);
}

/** Logs progress and the estimated time left every 5 s. */
function progressTo(io: CliIo): ReplayOptions['onProgress'] {
  const everyMs = 5_000;
  const beganAtMs = io.nowMs();
  let reportedAtMs = beganAtMs;
  return (doneRatio, atMs) => {
    const nowMs = io.nowMs();
    if (nowMs - reportedAtMs < everyMs || doneRatio === 0) return;
    reportedAtMs = nowMs;
    const leftMs = ((nowMs - beganAtMs) * (1 - doneRatio)) / doneRatio;
    const day = new Date(atMs).toISOString().slice(0, 10);
    io.log(t`${Math.round(100 * doneRatio)}%, at ${day}, ${durationText(leftMs)} left`);
  };
}
