import { cliCommands } from '../../cli/commands/index.ts';
import { onlyAsksDaemon } from '../../cli/daemon-commands.ts';

/** For commands whose example does more than ask the daemon once. */
const otherLines: Readonly<Record<string, string>> = {
  'patch ls': 'patch ls --cached',
  'policy matrix': 'policy matrix',
  'policy explain': 'policy explain instance.restart worker-3',
};

/** A command line for every command that only asks the daemon. */
export const daemonCommandLines = cliCommands
  .filter(onlyAsksDaemon)
  .map(({ name, example }) => otherLines[name] ?? example.replace(/^homeostat | --watch/g, ''));
