import { Command, type CommanderError, Help, Option } from 'commander';
import { version } from '../api/version.ts';
import { t, translated } from '../model/messages/language.ts';
import { hanging, padToWidth } from '../views/plain-text.ts';
import {
  type CliCommandEntry,
  type CliOptionEntry,
  commandGroupDescriptions,
  globalCliOptions,
  langOption,
} from './commands/entry.ts';
import { cliCommands } from './commands/index.ts';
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
    .version(version, '-V, --version', t`output the version number`)
    .addHelpText('after', `${exampleText('homeostat scan')}\n\n${t`All commands: homeostat help --all`}`);
  const shortForms = cliCommands
    .filter(({ alias }) => alias !== undefined && !Object.hasOwn(commandGroupDescriptions, alias))
    .map((entry) => ({ noun: entry.name.split(' ')[0]!, command: leafCommand(entry, entry.alias!, host, perform) }));
  const parents = Object.entries(commandGroupDescriptions).map(([noun, description]) => ({
    noun,
    command:
      argv?.includes(noun) === false
        ? new Command(noun).description(translated(description))
        : nounCommand(noun, description, host, perform),
  }));
  // Commander lists groups, and the commands within them, in the order in which they are added.
  const rank = (command: Command) => gettingStartedCommands.indexOf(command.name());
  const all = [...shortForms, ...parents].toSorted((a, b) => rank(a.command) - rank(b.command));
  for (const heading of Object.values(helpGroupHeadings)) {
    for (const { command } of all.filter(({ noun, command }) => helpGroupOf(command.name(), noun) === heading))
      program.addCommand(command.helpGroup(translated(heading)));
  }
  return program
    .configureHelp({ ...program.configureHelp(), formatHelp: formatShortHelp })
    .commandsGroup(translated(helpGroupHeadings.administer))
    .helpCommand('help [command]', t`display help for command`);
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
  // Each command of such a group has a short form, which is listed.
  const longForms = Object.keys(commandGroupDescriptions).filter((noun) =>
    cliCommands.every(({ name, alias }) => !name.startsWith(`${noun} `) || (alias !== undefined && alias !== noun)),
  );
  const groups: (readonly [string, readonly string[]])[] = [
    ...Object.entries(relatedCommands).map(([name, others]) => [t`Beside ${name}`, others] as const),
    [t`To test the agent`, specialistCommands],
    [t`Long forms`, longForms],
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
  for (const entry of entries)
    parent.addCommand(leafCommand(entry, entry.name.split(' ')[1]!, host, perform), {
      isDefault: entry.alias === noun,
    });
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
      // Help contains only English and Korean, so the Unicode width tables need not be loaded.
      displayWidth: (text) => text.replace(/[가-힣]/g, '  ').length,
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

function leafCommand(entry: CliCommandEntry, name: string, host: CliHost, perform: CommandRunner): Command {
  const command = newCommand(name, host).description(translated(entry.summary));
  if (entry.formerVerb !== undefined) command.alias(entry.formerVerb);
  if (entry.args !== '') command.arguments(entry.args);
  for (const option of [...entry.options, ...globalCliOptions]) command.addOption(optionOf(option));
  if (entry.extraHelp !== undefined) command.addHelpText('after', () => `\n${entry.extraHelp!()}`);
  if (entry.alias !== undefined)
    command.addHelpText('after', `\n${t`homeostat ${entry.alias} is short for homeostat ${entry.name}.`}`);
  return command
    .addHelpText('after', exampleText(entry.example))
    .action(() => perform(entry, command.args, command.opts()));
}

/**
 * Builds a Commander option. An option declared with `<value...>` may be repeated. Each occurrence takes one value, so
 * that positional arguments can follow.
 */
function optionOf([flags, description]: CliOptionEntry): Option {
  if (!flags.includes('...')) return new Option(flags, translated(description));
  return new Option(flags.replace('...', ''), t`${translated(description)} (may be repeated)`).argParser(
    (value: string, before: string[] | undefined) => [...(before ?? []), value],
  );
}

/**
 * Translates a Commander error. Its messages are English only, and the rejected argument has to be parsed out of them.
 */
export function toUsageError({ code, message }: CommanderError): CliError {
  const what = /'(.*?)'/.exec(message)?.[1];
  const messagesByCode: Record<string, string> = {
    'commander.unknownCommand': t`unknown command '${what}'`,
    'commander.unknownOption': t`unknown option '${what}'`,
    'commander.missingArgument': t`missing required argument '${what}'`,
    'commander.optionMissingArgument': t`option '${what}' argument missing`,
    'commander.excessArguments': t`too many arguments for '${what}': ${/got \d+: (.*)\./s.exec(message)?.[1]}`,
  };
  const suggestion = /\(Did you mean (?:one of )?(.+)\?\)/.exec(message)?.[1];
  return usageError(
    'command line',
    messagesByCode[code] ?? message,
    suggestion === undefined ? t`add --help` : t`did you mean ${suggestion}?`,
  );
}
