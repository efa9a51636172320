import { shellQuote } from '../model/strings/shell-quote.ts';
import { configCandidates } from './config-location.ts';
import type { CliIo } from './io.ts';

/* The agent words its hints without knowing how the reader reaches it. */

const word = String.raw`(?:(?:'[^'\n]*'|\\')+|"[^"\n]*"|[\w@%+:./=-]*[\w%])`;
/** The commands that read the configuration. */
const names = [
  `change (?:ls|undo ${word})`,
  '(?:incident|plan|patch|outstanding|audit|models|feedback|fleet|policy|store) [a-z][\\w/-]*',
  `(?:describe|ask|restart|breaker reset|record reset)(?: (?!-)${word})?`,
  // These two may have no argument, so a plain word counts as one only if the sentence does not go on.
  String.raw`(?:pause|resume)(?: (?!-)${word}(?=\.?(?:\n|$)| --)| (?=\S*[\d/])(?!-)${word})?`,
  'status|why|approvals|approve|reject|reoffer|keep|ack|override|mute',
  'forecast|map|report|alerts|sources|doctor|review|web|chaos risks|hosts setup',
];
const knownArguments = [
  String.raw`(?:D|INC)-\d+`,
  `--(?:plan|confirm|for|why|step|set|patch|out|period|load) ${word}`,
  '--(?:all|open|dry-run|retry|repairs|list)',
];
/** A command may end in the middle of a sentence. An option is valid before any argument that this leaves out. */
const printedCommand = new RegExp(
  String.raw`(?<![\w@/-])homeostat (?:${names.join('|')})(?: (?:${knownArguments.join('|')}))*(?![\w/-]|[.:]\w)`,
  'g',
);

/** Makes the printed commands work when they are pasted into the same shell. JSON stays as the agent gave it. */
export function withUsableCommands(io: CliIo): CliIo {
  if (io.json) return io;
  const adapt = (text: string) =>
    text.replace(printedCommand, (printed: string, at: number) => {
      // On a terminal, `approve` shows the plan and asks, which `--confirm` would skip.
      const command = io.ask === null ? printed : printed.replace(/ --confirm (D|INC)-\d+/, '');
      return /^[^\n;,]* --(config|state-dir) /.test(text.slice(at)) ? command : command + configOption(io);
    });
  return { ...io, out: (text) => io.out(adapt(text)), log: (text) => io.log(adapt(text)) };
}

function configOption(shell: CliIo): string {
  if (shell.configFile === null) return '';
  const [usual] = configCandidates({ ...shell, configFile: null });
  return usual === configCandidates(shell)[0] ? '' : ` --config ${shellQuote(shell.configFile)}`;
}

/** These print a file, stored data or another program's text, which must stay as it is. */
export const printsVerbatim = (name: string): boolean =>
  /^(completion|hosts |playbook |audit export|config show|policy suggest|look|mcp)/.test(name);
