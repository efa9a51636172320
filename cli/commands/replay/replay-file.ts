import { resolve } from 'node:path';
import { usableProfiles } from '../../../config/profile-files.ts';
import { loadAgentFiles, loadPolicy } from '../../../daemon/agent-files.ts';
import type { PastPoll, SourceBatch } from '../../../daemon/replay/past-polls.ts';
import { type PlayOptions, playPolls } from '../../../daemon/replay/play-polls.ts';
import { labelDigestOf, labelsReadBy } from '../../../daemon/replay/read-labels.ts';
import { openRecording, type Recording } from '../../../daemon/replay/recording-file.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import type { HistoryReplayResult } from '../../../views/history-replay.ts';
import { loadConfigIfPresent } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, requiredOption, textOption, usageError } from '../../io.ts';
import { builtInFiles } from './setup.ts';

const stepMs = 5_000;
const stepOf = (atMs: number): number => Math.ceil(atMs / stepMs) * stepMs;

/** `homeostat replay --file`. It opens no integration, notifier or model. */
export async function replayFile(
  io: CliIo,
  options: CliOptions,
  run: Pick<PlayOptions, 'signal' | 'onProgress'>,
): Promise<HistoryReplayResult> {
  const other = ['url', 'since', 'step'].find((flag) => options[flag] !== undefined);
  if (other !== undefined)
    throw usageError(`--${other}`, t`a recording has its own source and period`, t`leave out --${other}`);
  const path = resolve(io.workDir, requiredOption(options, 'file'));
  const { policy, ...local } = localFiles(io, textOption(options, 'policy'));
  const reached = { line: 1 };
  try {
    const recording = await openRecording(path);
    const lacking = [...labelsReadBy(policy, local.playbooks)]
      .filter((name) => recording.omittedLabels.includes(labelDigestOf(name)))
      .map((name) => t`The label ${name} was not exported, so rules that read it may decide otherwise.`);
    const polls = pollsOf({ ...recording, notes: [...recording.notes, ...lacking] }, reached);
    const steps = { fromMs: stepOf(recording.fromMs), toMs: stepOf(recording.toMs) + stepMs, stepMs };
    const agent = { ...recording.agent, ...local, someoneCanAnswer: true, rehearses: true, advice: null };
    return {
      ...(await playPolls(polls, { ...run, steps, agent, policy, alerts: [] })),
      isRecording: true,
    };
  } catch (error) {
    // Not every optional field is validated, so an edited file can still fail in the agent.
    const reason =
      error instanceof TypeError
        ? t`an observation up to line ${reached.line} is incomplete`
        : (error as Error).message;
    throw new CliError(exitCodes.usage, {
      code: 'RECORDING_UNREADABLE',
      message: t`the recording cannot be played: ${escapeForDisplay(reason, 300)}`,
      where: path,
      hint: t`write it again with homeostat incident export, from this version or an older one`,
    });
  }
}

/** The policy, playbooks and profiles of the configuration, or else the built-in ones. */
function localFiles(io: CliIo, policyFile: string | null) {
  const config = loadConfigIfPresent(io);
  const loaded = config && loadAgentFiles(config);
  if (loaded?.ok === false) throw new CliError(exitCodes.usage, loaded.problems);
  const { policy, playbooks } = loaded?.files ?? builtInFiles();
  const named = policyFile === null ? null : loadPolicy(resolve(io.workDir, policyFile), policy.customActions);
  if (named?.ok === false) throw new CliError(exitCodes.usage, named.problems);
  return { policy: named?.policy ?? policy, playbooks, profiles: usableProfiles(config?.profiles) };
}

/** @param reached receives the last line that was handed out */
async function* pollsOf(
  { fromMs, toMs, batches, notes }: Recording,
  reached: { line: number },
): AsyncGenerator<PastPoll> {
  // The time between two polls of a source is no gap.
  const quiet = [{ source: '', observations: [] }];
  const due: SourceBatch[] = [];
  let atMs = stepOf(fromMs);
  function* pollsBefore(endMs: number): Generator<PastPoll> {
    for (; atMs < endMs; atMs += stepMs)
      yield { atMs, batches: due.length > 0 ? due.splice(0) : quiet, problems: notes, failure: undefined };
  }
  for await (const batch of batches()) {
    yield* pollsBefore(stepOf(Math.min(batch.atMs, toMs)));
    due.push(batch);
    reached.line = batch.line;
  }
  yield* pollsBefore(stepOf(toMs) + stepMs);
}
