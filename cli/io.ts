import type { Integration } from '../agent/integration.ts';
import type { ParsedConfig } from '../config/config.ts';
import type { ConfigOverride } from '../config/overrides.ts';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';

/** Exit codes of `homeostat`. Scripts rely on these numbers. */
export const exitCodes = {
  done: 0,
  failed: 1,
  usage: 2,
  notFound: 3,
  notAuthorised: 4,
  denied: 5,
  waiting: 6,
  notSucceeded: 7,
  findings: 8,
  /** In a chaos test, the agent did something unsafe (it violated a safety invariant). */
  unsafe: 11,
  /** In a chaos test, the agent stayed safe but failed to make progress (it violated a liveness invariant). */
  stuck: 12,
  interrupted: 130,
} as const;

/** The parts of the process that a command may touch. */
export type CliHost = Pick<NodeJS.Process, 'stdin' | 'stdout' | 'stderr' | 'env' | 'cwd'>;

/** A configuration file that was found, with its text. */
export interface ConfigFile {
  readonly path: string;
  readonly text: string;
  readonly overrides: readonly ConfigOverride[];
}

/** The environment of a CLI command: output streams, global options and working directory. */
export interface CliIo {
  /** Writes results to stdout. In JSON mode, the output must be one JSON document or JSON lines. */
  readonly out: (text: string) => void;
  /** Writes progress and hints to stderr. */
  readonly log: (text: string) => void;
  /** Prompts the user for one line; null if the session is not interactive. */
  readonly ask: ((question: string) => Promise<string>) | null;
  /** For a command that reads its input line by line. */
  readonly streams: Pick<CliHost, 'stdin' | 'stderr'>;
  readonly json: boolean;
  /** Value of `--columns`. */
  readonly columns?: readonly string[] | undefined;
  readonly color: boolean;
  /** The width of the terminal; undefined for a pipe. */
  readonly width?: number | undefined;
  /** The height of the terminal; undefined for a pipe. */
  readonly height?: number | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly workDir: string;
  /** Value of `--config`, or null if not given. */
  readonly configFile: string | null;
  readonly nowMs: () => number;
  /** Kinds of engine and collector that a configuration may name. Empty for a command that `onlyAsksDaemon`. */
  readonly integrations: readonly Integration[];
  readonly loadIntegrations: () => Promise<readonly Integration[]>;
  readonly parseConfig: (file: ConfigFile) => ParsedConfig;
}

export type CliOptions = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** A CLI command handler; returns the exit code. */
export type CliCommand = (io: CliIo, args: readonly string[], options: CliOptions) => Promise<number> | number;

/** Aborts a command with an exit code and the problems to report. */
export class CliError extends Error {
  readonly exitCode: number;
  readonly problems: readonly Problem[];

  constructor(exitCode: number, problems: Problem | readonly Problem[]) {
    const list = 'code' in problems ? [problems] : problems;
    super(list[0]?.message ?? 'failed');
    this.exitCode = exitCode;
    this.problems = list;
  }
}

export function usageError(where: string, message: string, hint: string | null = null): CliError {
  return new CliError(exitCodes.usage, { code: 'USAGE', message, where, hint });
}

export function notFoundError(where: string, message: string, hint: string | null = null): CliError {
  return new CliError(exitCodes.notFound, { code: 'NOT_FOUND', message, where, hint });
}

/** Prints the data as JSON in JSON mode, otherwise as the text from `render`. */
export function printResult<Data>(io: CliIo, data: Data, render: (data: Data) => string): void {
  io.out(io.json ? JSON.stringify(data, null, 2) : render(data));
}

export const textLayoutOf = (io: CliIo, nowMs = io.nowMs()) => ({
  nowMs,
  width: Math.max(40, Number(io.env.COLUMNS) || io.width || Number.POSITIVE_INFINITY),
  height: io.height || undefined,
});

export function requiredOption(options: CliOptions, name: string): string {
  const value = options[name];
  if (typeof value === 'string' && value !== '') return value;
  throw usageError(`--${name}`, t`--${name} is missing`, t`add --${name}`);
}

export function textOption(options: CliOptions, name: string): string | null {
  const value = options[name];
  return typeof value === 'string' && value !== '' ? value : null;
}

/** Parses an option as a whole number; returns `fallback` if it is not given. */
export function wholeNumberOption(options: CliOptions, name: string, fallback: number): number {
  const text = textOption(options, name);
  if (text === null) return fallback;
  if (!/^\d{1,15}$/.test(text)) throw usageError(`--${name}`, t`"${text}" is not a whole number`);
  return Number(text);
}
