import { setTimeout } from 'node:timers/promises';
import { parseDurationMs } from '../config/units.ts';
import { t } from '../model/messages/language.ts';
import { durationText, formatTimeOfDay } from '../model/text.ts';
import { stringWidth } from '../views/text-width.ts';
import { type CliHost, type CliIo, type CliOptions, exitCodes, textOption, usageError } from './io.ts';
import { outputFormatterOf } from './output.ts';
import { printProblems, toCliError } from './problems.ts';

type WatchedCommand = (io: CliIo) => Promise<number> | number;

const clearScreen = '\u001b[H\u001b[J';

/**
 * Implements `--watch`: reruns the command until Ctrl-C. A terminal is redrawn in place; a pipe receives the output
 * whenever it changes.
 */
export async function watchCommandOutput(
  host: CliHost,
  io: CliIo,
  options: CliOptions,
  command: WatchedCommand,
): Promise<number> {
  const every = textOption(options, 'every') ?? '2s';
  const everyMs = parseDurationMs(every);
  if (!everyMs) throw usageError('--every', t`"${every}" is not a duration`, t`such as ${'10s'}`);
  const written = await outputFormatterOf(options);
  const redraws = host.stdout.isTTY && host.env.TERM !== 'dumb' && !io.json;
  const ended = new AbortController();
  process.on('SIGINT', () => ended.abort());
  // Stop if the reader closes the pipe, as `head` does.
  host.stdout.on('error', () => ended.abort());
  let before = { answer: '', notes: '' };
  while (!ended.signal.aborted) {
    const now = await runOnce(io, command, written);
    if (redraws) {
      const head = t`${formatTimeOfDay(io.nowMs())} UTC, every ${durationText(everyMs)}; Ctrl-C ends it`;
      host.stdout.write(clearScreen + fitToScreen(written(`${head}\n${now.notes}`) + now.answer, host.stdout));
    } else {
      if (now.notes !== before.notes && now.notes !== '') io.log(now.notes);
      if (now.answer !== before.answer) host.stdout.write(now.answer);
    }
    before = now;
    await setTimeout(everyMs, null, { signal: ended.signal }).catch(() => {});
  }
  return exitCodes.interrupted;
}

async function runOnce(io: CliIo, command: WatchedCommand, written: (answer: string) => string) {
  const [answers, notes]: [string[], string[]] = [[], []];
  const log = (text: string) => notes.push(text);
  try {
    await command({ ...io, log, out: (text) => answers.push(io.json ? JSON.stringify(JSON.parse(text)) : text) });
  } catch (error) {
    // Keep watching if the daemon is down, since it may come back. Usage errors are rethrown.
    const cliError = toCliError(error);
    if (cliError?.exitCode !== exitCodes.failed) throw error;
    printProblems({ ...io, log, json: false }, cliError.problems);
  }
  return { answer: answers.map(written).join(''), notes: notes.join('\n') };
}

/** Truncates the text to the terminal's height, so that the most important lines at the top do not scroll away. */
function fitToScreen(text: string, { rows, columns }: CliHost['stdout']): string {
  const lines = text.trimEnd().split('\n');
  let used = 0;
  const firstHidden = lines.findIndex((line) => {
    used += Math.max(1, Math.ceil(stringWidth(line) / columns));
    return used > rows - 2;
  });
  if (firstHidden <= 0) return text;
  return [...lines.slice(0, firstHidden), t`… lines that do not fit: ${lines.length - firstHidden}`, ''].join('\n');
}
