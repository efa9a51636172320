import { Command, type CommanderError, Help, Option } from 'commander';
import { version } from '../api/version.ts';
import { t, translated } from '../model/messages/language.ts';
import { describedBy, flagDescribedBy } from '../views/commands/described-by.ts';
import { hanging, padToWidth } from '../views/plain-text.ts';
import { stringWidth } from '../views/text-width.ts';
import {
  type CliCommandEntry,
  type CliOptionEntry,
  commandGroupDescriptions,
  globalCliOptions,
  langOption,
} from './commands/entry.ts';
import { cliCommands } from './commands/index.ts';
import { hasNowFlag } from './emergency-stop-line.ts';
import {
  gettingStartedCommands,
  helpGroupHeadings,
  helpGroupOf,
  relatedCommands,
  specialistCommands,
} from './help-groups.ts';
import { type CliError, type CliHost, type CliOptions, usageError } from './io.ts';

type CommandRunner = (entry: CliCommandEntry, args: string[], options: CliOptions) => Promise<void>;

/**
 * Builds the Commander program from the command table, with help in the current language.
 * @param argv if given, groups that it does not name stay empty, which saves time
 */
export function createCliProgram(host: CliHost, perform: CommandRunner, argv?: readonly string[]): Command {
  const program = newCommand('homeostat', host)
    .description(
      t`An AIOps agent that finds, explains and repairs faults in clusters and data pipelines, within a policy that you write`,
    )
    .addOption(optionOf(langOption))
    .addHelpText('beforeAll', ({ command }) => refuseUnknownSubcommand(command))
    .version(version, '-V, --version', t`output the version number`)
    .addHelpText('after', `${exampleText('homeostat scan')}\n\n${t`All commands: homeostat help --all`}`);
  const all = [
    ...cliCommands.filter(({ name }) => !name.includes(' ')).map((entry) => leafCommand(entry, host, perform)),
    ...Object.entries(commandGroupDescriptions).map(([noun, description]) =>
      argv?.includes(noun) === false
        ? new Command(noun).description(translated(description))
        : nounCommand(noun, description, host, perform),
    ),
  ];
  // Commander lists groups, and the commands within them, in the order in which they are added.
  const rank = (command: Command) => gettingStartedCommands.indexOf(command.name());
  all.sort((a, b) => rank(a) - rank(b));
  for (const heading of Object.values(helpGroupHeadings)) {
    for (const command of all.filter((one) => helpGroupOf(one.name()) === heading))
      program.addCommand(command.helpGroup(translated(heading)));
  }
  return program
    .configureHelp({ ...program.configureHelp(), formatHelp: formatShortHelp })
    .commandsGroup(translated(helpGroupHeadings.administer))
    .helpCommand('help [command]', t`display help for command`);
}

/** Commander answers `UNKNOWN --help` with the help of the parent. Without the flag, it reports the word. */
function refuseUnknownSubcommand(command: Command): string {
  const [word = 'help'] = command.args;
  if (command.commands.length > 0 && !/^(help$|-)/.test(word) && !command.commands.some((one) => one.name() === word))
    command.parse([word], { from: 'user' });
  return '';
}

/** Leaves the other commands out of the text only: Commander would not suggest a hidden command for a typo. */
function formatShortHelp(program: Command, help: Help): string {
  const shown = help.visibleCommands(program).filter((command) => gettingStartedCommands.includes(command.name()));
  help.visibleCommands = () => shown;
  help.subcommandTerm = (command) => command.name();
  return Help.prototype.formatHelp.call(help, program, help);
}

/** `homeostat help --all` describes the commands of daily use, and names the others below them. */
export function printAllCommands(program: Command): void {
  const groups: (readonly [string, readonly string[]])[] = [
    ...Object.entries(relatedCommands).map(([name, others]) => [t`Beside ${name}`, others] as const),
    [t`To test the agent`, specialistCommands],
  ];
  const named = groups.flatMap(([, names]) => names);
  const formatHelp = (command: Command, help: Help) => {
    const described = help.visibleCommands(command).filter((one) => !named.includes(one.name()));
    help.visibleCommands = () => described;
    help.subcommandTerm = (one) => one.name();
    const rows = groups.flatMap(([label, names]) => hanging(`  ${padToWidth(label, 19)}`, names.join(', '), 80));
    return `${Help.prototype.formatHelp.call(help, command, help)}\n${[t`Other commands, each with its own --help:`, ...rows].join('\n')}\n`;
  };
  program.configureHelp({ ...program.configureHelp(), formatHelp }).outputHelp();
}

function nounCommand(noun: string, description: string, host: CliHost, perform: CommandRunner): Command {
  const entries = cliCommands.filter(({ name }) => name.startsWith(`${noun} `));
  const parent = newCommand(noun, host)
    .description(translated(description))
    .helpCommand('help [command]', t`display help for command`)
    .addHelpText('after', exampleText(entries[0]!.example));
  for (const entry of entries) parent.addCommand(leafCommand(entry, host, perform));
  return parent;
}

const exampleText = (example: string) => `\n${t`Example:`}\n  ${example}`;

function newCommand(name: string, host: CliHost): Command {
  const titles: Record<string, string> = { 'Usage:': t`Usage:`, 'Options:': t`Options:`, 'Commands:': t`Commands:` };
  return new Command(name)
    .exitOverride()
    .helpOption('-h, --help', t`display help for command`)
    .configureHelp({
      styleTitle: (title) => titles[title] ?? title,
      optionDescription: ({ description }) => description,
      displayWidth: stringWidth,
    })
    .configureOutput({
      writeOut: (text) => host.stdout.write(text),
      // Used only for the help that Commander prints if a subcommand is missing. Errors are reported through
      // `toUsageError` instead.
      writeErr: (text) => host.stderr.write(text),
      outputError: () => {},
    })
    .showSuggestionAfterError(true);
}

function leafCommand(entry: CliCommandEntry, host: CliHost, perform: CommandRunner): Command {
  const command = newCommand(entry.name.split(' ').at(-1)!, host).description(translated(entry.summary));
  if (entry.args !== '') command.arguments(entry.args);
  for (const option of [...entry.options, ...globalCliOptions]) command.addOption(optionOf(option, entry.args !== ''));
  if (entry.extraHelp !== undefined) command.addHelpText('after', () => `\n${entry.extraHelp!()}`);
  return command
    .addHelpText('after', exampleText(entry.example))
    .action(() => perform(entry, command.args, command.opts()));
}

/**
 * Builds a Commander option. An option declared with `<value...>` may be repeated. Each occurrence takes one value, so
 * that positional arguments can follow, or several if the command has none.
 */
function optionOf([flags, description]: CliOptionEntry, hasArguments = true): Option {
  if (!flags.includes('...')) return new Option(flags, translated(description));
  return new Option(
    hasArguments ? flags.replace('...', '') : flags,
    t`${translated(description)} (may be repeated)`,
  ).argParser((value: string, before: unknown) => [...(Array.isArray(before) ? before : []), value]);
}

/**
 * Translates a Commander error. Its messages are English only, and the rejected argument has to be parsed out of them.
 */
export function toUsageError({ code, message }: CommanderError, argv: readonly string[]): CliError {
  const what = /'(.*?)'/.exec(message)?.[1];
  const before = argv[argv.indexOf(what!) - 1] ?? '';
  const messagesByCode: Record<string, string> = {
    'commander.unknownCommand': t`unknown command '${Object.hasOwn(commandGroupDescriptions, before) ? `${before} ${what}` : what}'`,
    'commander.unknownOption': t`unknown option '${what}'`,
    'commander.missingArgument': t`missing required argument '${what}'`,
    'commander.optionMissingArgument': t`option '${what}' argument missing`,
    'commander.excessArguments': t`too many arguments for '${what}': ${/got \d+: (.*)\./s.exec(message)?.[1]}`,
  };
  const problem = messagesByCode[code] ?? message;
  if (hasNowFlag(argv))
    return usageError('command line', t`${problem}; nothing was stopped`, t`to stop everything: homeostat pause --now`);
  const meant = code === 'commander.unknownCommand' ? commandMeantBy(what!, argv) : undefined;
  const suggestion = meant ?? /\(Did you mean (?:one of )?(.+)\?\)/.exec(message)?.[1];
  return usageError('command line', problem, suggestion === undefined ? t`add --help` : t`did you mean ${suggestion}?`);
}

/** Finds a command that was typed after a needless word, or one whose summary has the unknown word. */
function commandMeantBy(word: string, argv: readonly string[]): string | undefined {
  const at = argv.indexOf(word);
  const single = cliCommands.filter(({ name }) => !name.includes(' '));
  const typed = single.find(({ name }) => name === word || name === argv[at + 1]);
  if (typed) return `homeostat ${typed.name}`;
  const described = at === 0 ? describedBy(word, single) : undefined;
  return described && ['homeostat', described.name, flagDescribedBy(word, described) ?? []].flat().join(' ');
}
