import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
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

/** The scan that fits this machine. Only the names of files are looked at: the demo connects to nothing. */
export function ownStackStep(shell: UserShell): { what: string; why: string; command: string } {
  const { KUBECONFIG, HOME, COMPOSE_PROJECT_NAME: project } = shell.env;
  const step = (why: string, ...args: string[]) => ({
    what: t`Now your own stack.`,
    why,
    command: `${programFor(shell)} ${shellQuote(['scan', ...args])}`,
  });
  const kubeconfig = KUBECONFIG || (HOME && join(HOME, '.kube', 'config'));
  if (project) return step(t`This only reads, and prints each fault with its fix:`, `compose=${project}`);
  if (kubeconfig?.split(delimiter).some(existsSync))
    return step(t`This only reads, and prints each fault with its fix:`, '--kubeconfig', kubeconfig);
  return step(
    t`This only reads. Put in your Compose project's name, or use --kubeconfig FILE or prometheus=URL instead:`,
    'compose=PROJECT',
  );
}
