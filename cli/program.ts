import { CommanderError } from 'commander';
import type { Integration } from '../agent/integration.ts';
import { currentDisplayLanguage, setLanguage, t } from '../model/messages/language.ts';
import { escapeKeepingNewlines } from '../model/text.ts';
import { createCliProgram, printAllCommands, toUsageError } from './command-tree.ts';
import { onlyAsksDaemon } from './daemon-commands.ts';
import { warnOfOtherDaemonVersion } from './daemon-version.ts';
import { parseEarlyOptions } from './early-options.ts';
import { emergencyStopLine } from './emergency-stop-line.ts';
import { type CliHost, type CliIo, type CliOptions, exitCodes, textOption, usageError } from './io.ts';
import { checkOutputOptions, isMachineReadable, outputFormatterOf } from './output.ts';
import { printsVerbatim, withUsableCommands } from './printed-commands.ts';
import { PromptAborted, printProblems, toCliError } from './problems.ts';
import type { StartCache } from './start-cache.ts';
import { welcomeText } from './welcome.ts';
import { withIntegrations } from './with-integrations.ts';

export type { CliHost };

/** Lazily loads the engine and collector kinds that a configuration may name. */
type Integrations = () => Promise<readonly Integration[]>;

/** Runs one command line and returns its exit code. Throws only on bugs. */
export async function runCommandLine(
  argv: readonly string[],
  host: CliHost,
  integrations: Integrations,
  openCache: () => StartCache | null = () => null,
): Promise<number> {
  const { requestedLanguage, output, config } = parseEarlyOptions(argv, host.env);
  const before = currentDisplayLanguage();
  setLanguage(requestedLanguage);
  try {
    return await runLine(emergencyStopLine(argv) ?? argv, host, integrations, openCache);
  } catch (error) {
    // Commander also throws for `--help` and `--version`, which succeed. Its other errors are usage errors.
    if (error instanceof CommanderError && error.exitCode === 0) return exitCodes.done;
    if (error instanceof CommanderError && error.code === 'commander.help') return exitCodes.usage;
    if (error instanceof PromptAborted) return exitCodes.interrupted;
    const cliError = error instanceof CommanderError ? toUsageError(error, argv) : toCliError(error);
    if (cliError === null) throw error;
    printProblems(withUsableCommands(await ioOf(host, { output, config }, integrations)), cliError.problems);
    return cliError.exitCode;
  } finally {
    setLanguage(before);
  }
}

async function runLine(
  argv: readonly string[],
  host: CliHost,
  integrations: Integrations,
  openCache: () => StartCache | null,
): Promise<number> {
  let exitCode: number = exitCodes.done;
  const openClient = async () => {
    const cache = openCache();
    const { withCachedConfig } = await import('./cached-config.ts');
    return (io: CliIo) => withCachedConfig(io, cache);
  };
  const program = createCliProgram(
    host,
    async (entry, args, options) => {
      checkOutputOptions(options, entry.extraFormats);
      const prepare = onlyAsksDaemon(entry) ? await openClient() : withIntegrations;
      const handler = await entry.load();
      const command = async (io: CliIo) => {
        const prepared = entry.skipsIntegrations ? io : await prepare(io);
        return handler(printsVerbatim(entry.name) ? prepared : withUsableCommands(prepared), args, options);
      };
      const io = await ioOf(host, options, integrations).catch((error) => {
        // An invalid filter must not prevent the emergency stop.
        if (options.now !== true) throw error;
        return ioOf(host, { ...options, jq: undefined }, integrations);
      });
      warnOfOtherDaemonVersion(io);
      if (options.watch === undefined && options.every === undefined) exitCode = await command(io);
      else exitCode = await (await import('./watch.ts')).watchCommandOutput(host, io, options, command);
    },
    argv,
  ).on('option:lang', (requested: string) => {
    if (!requested.startsWith(currentDisplayLanguage()))
      throw usageError('--lang', t`there is no language "${requested}"`, t`one of ${'en, ko'}`);
  });
  if (argv.length === 0) host.stdout.write(`${welcomeText()}\n`);
  else if (argv.includes('--all') && ['help', '--help', '-h'].includes(argv[argv[0] === '--lang' ? 2 : 0]!))
    printAllCommands(program);
  else if (argv[0] === '__complete') {
    const prepare = await openClient();
    const { shellCompletions } = await import('./complete.ts');
    host.stdout.write(
      await shellCompletions(argv.slice(2), async (config) => prepare(await ioOf(host, { config }, integrations))),
    );
  } else await program.parseAsync([...argv], { from: 'user' });
  return exitCode;
}

async function ioOf(host: CliHost, options: CliOptions, loadIntegrations: Integrations): Promise<CliIo> {
  const json = isMachineReadable(options);
  const written = await outputFormatterOf(options);
  const canPrompt = options.input !== false && host.stdin.isTTY === true && !json;
  return {
    out: (text) => host.stdout.write(written(text)),
    log: (text) => host.stderr.write(`${escapeKeepingNewlines(text)}\n`),
    ask: canPrompt ? (prompt) => promptLine(host, prompt) : null,
    streams: host,
    json,
    columns: textOption(options, 'columns')?.split(','),
    color: host.stdout.isTTY === true && !host.env.NO_COLOR && host.env.TERM !== 'dumb',
    width: host.stdout.columns,
    height: host.stdout.rows,
    env: host.env,
    workDir: host.cwd(),
    configFile: typeof options.config === 'string' ? options.config : null,
    nowMs: Date.now,
    integrations: [],
    loadIntegrations,
    parseConfig() {
      throw new Error('a command that skips the integrations cannot read the configuration');
    },
  };
}

async function promptLine(host: CliHost, prompt: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: host.stdin, output: host.stderr });
  try {
    return (await lines.question(prompt)).trim();
  } catch (error) {
    throw (error as Error).name === 'AbortError' ? new PromptAborted() : error;
  } finally {
    lines.close();
  }
}
