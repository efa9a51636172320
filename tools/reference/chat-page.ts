import { cliOnlyCommands, cliOnlySubcommands, commandTable, roleOf, usageOf } from '../../views/commands/table.ts';
import { markdownPage, markdownTable } from './markdown.ts';

const code = (texts: readonly string[]) => texts.map((text) => `\`${text}\``).join(', ');

export function chatReferencePage(): string {
  const rows = commandTable.map((entry) => [
    code([usageOf(entry)]),
    code(entry.aliases),
    entry.summary,
    roleOf(entry),
    entry.frontEnds.join(', '),
    code(entry.cli === null ? [] : [entry.cli]),
  ]);
  return markdownPage(
    'Chat commands',
    'The [chat guide](../guides/chat.md) shows them in use. INCIDENT is `42` or `INC-0042`, DECISION is `D-12`, and DURATION is `30m` or `2 hours`. `--for` and `--why` work as in a shell. A pause of the whole agent asks first. The role is the lowest that the policy must give you.',
    markdownTable(['Command', 'Aliases', 'Effect', 'Role', 'Typed in', 'In the CLI'], rows),
    `Only the [command line](cli.md) has ${code([...cliOnlyCommands, ...cliOnlySubcommands])}.`,
  );
}
