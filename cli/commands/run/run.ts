import { isatty } from 'node:tty';
import { readApiTokenFile, TokenFileError } from '../../../api/tokens.ts';
import type { Config } from '../../../config/config.ts';
import type { ConfigOverride } from '../../../config/overrides.ts';
import { shadowConfigOf } from '../../../config/shadow.ts';
import { loadAgentFiles } from '../../../daemon/agent-files.ts';
import type { Announcement } from '../../../daemon/daemon-options.ts';
import type { Daemon, DaemonOptions } from '../../../daemon/main.ts';
import { NoIntegrationsError } from '../../../daemon/open-integrations.ts';
import type { RereadConfig } from '../../../daemon/reviewed/reviewed-files.ts';
import { currentDisplayLanguage, setLanguage, t, translated } from '../../../model/messages/language.ts';
import type { Problem } from '../../../model/problem.ts';
import { toStateDirDiskError } from '../../../stores/journal-error.ts';
import { loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, textOption, wholeNumberOption } from '../../io.ts';
import { journalCliError } from '../../journal.ts';
import { missingKeyWarnings } from '../../llm-providers.ts';
import { printProblems, printWarnings, toCliError } from '../../problems.ts';
import { notificationText, watchingText } from './print-notifications.ts';
import { integrationSelectedByFlag, printIncidentsLive, writeStandaloneConfig } from './run-alone.ts';

/** `homeostat run`: runs the daemon until SIGINT or SIGTERM. SIGHUP reloads. */
export async function runDaemonCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const standalone = integrationSelectedByFlag(io, options);
  const configFile = standalone === null ? io.configFile : writeStandaloneConfig(io, standalone);
  const written = loadConfig({ ...io, configFile }, flagOverrides(options));
  const shadows = options.shadow === true;
  const config = shadows ? shadowConfigOf(written) : written;
  const { integrations } = io;
  (await import('../../../daemon/keep-known-secrets.ts')).recallKnownSecrets(config);
  const loaded = loadAgentFiles(config, integrations);
  if (!loaded.ok) throw new CliError(exitCodes.usage, loaded.problems);
  const { files } = loaded;
  printWarnings(io, missingKeyWarnings(io, config));
  for (const { warnings = [] } of files.playbooks) printWarnings(io, warnings);
  const userLanguage = currentDisplayLanguage();
  // Where the output is collected, it stays one JSON log.
  const isOnTerminal = standalone === null && !shadows && !io.json && io.width !== undefined;
  const print = (announcement: Announcement) => io.out(notificationText(announcement, userLanguage));
  const onNotification = isOnTerminal ? print : undefined;
  const reread = () => rereadConfig({ ...io, configFile }, options);
  const starting = start(
    { config, integrations, shadows, onNotification, rereadConfig: reread, ...files },
    standalone === null ? 'info' : 'fatal',
  );
  reloadOnHangup(starting, reread);
  const daemon = await starting;
  exitOnUncaughtException(io, config);
  if (isOnTerminal) io.out(watchingText(userLanguage));
  const stopPrinting = standalone === null ? () => {} : printIncidentsLive(io, config, userLanguage);
  await stopSignal();
  stopPrinting();
  // Allow a longer shutdown with a shared database: the replica waits for its in-flight calls before it hands over the
  // lease.
  forceExitAfter(config.store ? 28_000 : 10_000);
  await daemon.close();
  return exitCodes.done;
}

async function start(options: Omit<DaemonOptions, 'logger'>, level: 'info' | 'fatal'): Promise<Daemon> {
  const [{ startDaemon }, { createLogger }] = await Promise.all([
    import('../../../daemon/main.ts'),
    import('../../../daemon/logger.ts'),
  ]);
  // If the log cannot be written, such as on a full disk, the agent keeps running without it.
  const ignore = () => {};
  process.stderr.on('error', ignore);
  // The journal and log are always in English, regardless of the user's locale.
  const userLanguage = currentDisplayLanguage();
  setLanguage('en');
  try {
    return await startDaemon({ ...options, logger: createLogger(level, process.stderr) });
  } catch (error) {
    process.stderr.off('error', ignore);
    setLanguage(userLanguage);
    throw toStartupError(options.config, error);
  }
}

/** Converts an expected startup failure to a `CliError`. Other errors are returned unchanged. */
function toStartupError(config: Config, error: unknown): unknown {
  if (error instanceof NoIntegrationsError) return new CliError(exitCodes.usage, error.problems.map(translateProblem));
  if (error instanceof TokenFileError) {
    // Read the file again to get the error in the user's language.
    const read = readApiTokenFile(config.stateDir);
    return new CliError(exitCodes.usage, read.ok ? error.problem : read.problem);
  }
  const { code, message: systemMessage, syscall } = error as NodeJS.ErrnoException;
  if (syscall !== 'listen') {
    const found = toStateDirDiskError(error, config.stateDir);
    return found === null ? error : journalCliError(config, found);
  }
  const { host, port } = config.api;
  const isTaken = code === 'EADDRINUSE';
  const message = isTaken ? t`another program already listens on ${host}:${port}` : `${host}:${port}: ${systemMessage}`;
  const hint = isTaken
    ? t`homeostat doctor shows whether it is a Homeostat daemon; use --port for another port`
    : t`check api.host and api.port`;
  return new CliError(exitCodes.failed, { code: `LISTEN_${code}`, message, where: 'api', hint });
}

/** Translates a startup error into the user's language. The daemon always creates its messages in English. */
function translateProblem(problem: Problem): Problem {
  return { ...problem, message: translated(problem.message), hint: problem.hint && translated(problem.hint) };
}

/** Exits on an uncaught exception. System errors are printed as a short message, bugs with their stack trace. */
function exitOnUncaughtException(io: CliIo, config: Config): void {
  process.once('uncaughtException', (error) => {
    const cliError = toCliError(toStartupError(config, error));
    if (cliError === null) console.error(error);
    else printProblems(io, cliError.problems);
    process.exit(exitCodes.failed);
  });
}

/**
 * Exits after the grace period even if connections (chat, event streams) are still open. All important state is in the
 * journal.
 */
function forceExitAfter(graceMs: number): void {
  const end = () => {
    process.stderr.write(`homeostat: shutdown did not finish within ${graceMs / 1_000} s; exiting anyway\n`);
    process.exit(exitCodes.done);
  };
  setTimeout(end, graceMs).unref();
}

/**
 * Resolves on SIGINT or SIGTERM. The listeners stay registered, because one Ctrl-C arrives twice: from the terminal,
 * and from npm.
 */
function stopSignal(): Promise<void> {
  return new Promise((resolve) => {
    process.on('SIGINT', () => resolve());
    process.on('SIGTERM', () => resolve());
  });
}

/** SIGHUP also means that the terminal was closed, and an agent must not go on acting unseen after that. */
function reloadOnHangup(starting: Promise<Daemon>, reread: () => RereadConfig): void {
  const terminals = [0, 1, 2].filter(isatty);
  const onHangup = async () => {
    // The command reports a failed start.
    const daemon = await starting.catch(() => null);
    if (terminals.every(isatty)) daemon?.reload(reread());
    else process.kill(process.pid, 'SIGTERM');
  };
  process.on('SIGHUP', onHangup);
  starting.catch(() => process.off('SIGHUP', onHangup));
}

function rereadConfig(io: CliIo, options: CliOptions): RereadConfig {
  try {
    const config = loadConfig(io, flagOverrides(options));
    return options.shadow === true ? shadowConfigOf(config) : config;
  } catch (error) {
    const rejected = toCliError(error);
    if (rejected === null) throw error;
    return rejected;
  }
}

function flagOverrides(options: CliOptions): ConfigOverride[] {
  const host = textOption(options, 'host');
  const overrides: ConfigOverride[] = [];
  if (host !== null) overrides.push({ path: ['api', 'host'], value: host, origin: '--host' });
  if (options.port !== undefined) {
    overrides.push({ path: ['api', 'port'], value: wholeNumberOption(options, 'port', 0), origin: '--port' });
  }
  return overrides;
}
