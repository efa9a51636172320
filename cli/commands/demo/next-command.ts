import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join, relative, resolve } from 'node:path';
import { packageRoot } from '../../../config/package-root.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import type { CliIo } from '../../io.ts';

export type UserShell = Pick<CliIo, 'env' | 'workDir'>;

/** How the user's shell reaches this program. npm's additions to `PATH`, and its change of folder, end with the demo. */
export function programFor({ env, workDir }: UserShell): string {
  const own = realpathSync(join(packageRoot(), 'bin', 'homeostat'));
  const isOwn = (file?: string) => file !== undefined && existsSync(file) && realpathSync(file) === own;
  const folders = (env.PATH ?? '').split(delimiter).filter((folder) => !folder.endsWith('node_modules/.bin'));
  if (isOwn(folders.map((folder) => resolve(workDir, folder, 'homeostat')).find(existsSync))) return 'homeostat';
  return isOwn(join(env.INIT_CWD ?? workDir, 'bin', 'homeostat')) ? './bin/homeostat' : shellQuote(own);
}

export function stepsAfterDemo(shell: UserShell): { what: string; why: string; command: string }[] {
  const program = programFor(shell);
  const recording = join(packageRoot(), 'examples', 'recordings', 'bad-setting.jsonl.gz');
  const nearby = relative(shell.env.INIT_CWD ?? shell.workDir, recording);
  return [
    {
      what: t`Now a real incident.`,
      why: t`We deployed a bad setting to a real Compose stack. Its recording plays with no server:`,
      command: `${program} replay --file ${shellQuote(nearby.startsWith('..') ? recording : nearby)}`,
    },
    {
      what: t`Now your own stack.`,
      why: t`This only reads, and prints each fault with its fix:`,
      command: `${program} scan`,
    },
  ];
}
