import { phrase, t, translated } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { escapeForDisplay } from '../model/text.ts';
import { CliError, type CliIo, exitCodes } from './io.ts';

/** Prints errors: as one JSON document in JSON mode, otherwise one per line with location and hint. */
export function printProblems(io: CliIo, problems: readonly Problem[]): void {
  if (io.json) {
    const errors = problems.length > 1 ? { errors: problems } : {};
    io.out(JSON.stringify({ error: problems[0], ...errors }, null, 2));
    return;
  }
  for (const problem of problems) io.log(problemText(problem));
}

/** Warnings already printed, keyed by the command's `log`, because a command may read a file several times. */
const warned = new WeakMap<CliIo['log'], Set<string>>();

/** Prints each warning once, on stderr, in JSON mode too. */
export function printWarnings({ log }: CliIo, warnings: readonly Problem[]): void {
  const seen = warned.get(log) ?? new Set();
  warned.set(log, seen);
  for (const text of warnings.map(problemText)) {
    if (!seen.has(text)) log(`${t`warning:`} ${text}`);
    seen.add(text);
  }
}

/** Converts expected errors, including system errors such as a full disk, to a `CliError`. Returns null for a bug. */
export function toCliError(error: unknown): CliError | null {
  if (error instanceof CliError) return error;
  const { code, message, path, syscall } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined) return null;
  const hint = t`check that the path exists, and its permissions`;
  return new CliError(exitCodes.failed, { code, message, where: path ?? syscall, hint });
}

/** The user has pressed Ctrl-C or Ctrl-D at a prompt. */
export class PromptAborted extends Error {}

function problemText({ code, message, where, hint }: Problem): string {
  // A hint may contain a whole file to copy, so its line breaks are preserved.
  const lines = (hint ?? '').split('\n').map((line) => escapeForDisplay(line));
  const hintText = hint === null ? '' : `\n  ${t`hint:`} ${lines.join('\n')}`;
  return `${escapeForDisplay(where === phrase('command line') ? translated(where) : where)}: ${escapeForDisplay(message)} [${code}]${hintText}`;
}
