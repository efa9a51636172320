import { commandsOf, type FrontEnd } from './table.ts';

/** The agent's replies name CLI commands, such as the one that ends a hold. This gives them their names in a front end. */
export function commandReplyText(message: string, frontEnd: FrontEnd): string {
  const entries = commandsOf(frontEnd);
  const prefix = frontEnd === 'tui' ? ':' : '';
  return message.replace(/\bhomeostat ([a-z-]+)( [a-z][\w-]*)?/g, (all, first: string, second = '') => {
    const long = entries.findLast(({ cli }) => cli === first + second);
    if (long) return prefix + long.name;
    // A word such as `policy` is also a group of the CLI, with subcommands that exist only there.
    const short = entries.find(
      ({ name, aliases, cli }) => [name, ...aliases].includes(first) && !cli?.startsWith(first),
    );
    return short ? prefix + short.name + second : all;
  });
}
