import { posix } from 'node:path';
import { type LookTarget, linesOf, rowsOf, shell } from '../../investigate/looks/look-target.ts';
import type { ConfigFile, ProgramSetup } from '../../model/investigation/container-setup.ts';
import type { LimitRule } from './find-limits.ts';
import { type Setting, settingsOf, withVariables } from './settings.ts';

/** How one instance is read. */
export interface SettingsAccess {
  program(): Promise<ProgramSetup>;
  /** Absent if the engine cannot read files. A path that does not exist is left out. */
  files?: ((paths: readonly string[]) => Promise<readonly ConfigFile[]>) | undefined;
  readonly target: LookTarget | undefined;
}

const settingsFile = /\.(conf|cfg|cnf|ini|ya?ml|toml|properties|xml)$/;
const pathsMax = 10;

/** Prints only the named settings and their values, so that no other line leaves the container. */
const script = `names=$1; shift
grep -RHoiE "^[^#]*($names)[[:space:]=:]+[^[:space:];#]+" "$@" 2>/dev/null | head -n 200; echo end`;

/** Reads the arguments, the variables, the mounted files, and the files that the command or a profile names. */
export async function readSettings(
  access: SettingsAccess,
  rules: readonly LimitRule[],
): Promise<{ settings: Setting[]; hasReadFiles: boolean }> {
  const { container, files: mounted } = await access.program();
  const variables = new Map(container.variables.map(({ name, value }) => [name, value]));
  const usual = rules.flatMap(({ files }) => files.map((path) => withVariables(path, variables)));
  const inCommand = (withVariables(container.command, variables).match(/\/[\w./-]+/g) ?? []).filter((path) =>
    settingsFile.test(path),
  );
  const isMounted = (path: string) => mounted.some((file) => file.path === path);
  const wanted = [...new Set([...inCommand, ...usual])].filter((path) => path.startsWith('/') && !isMounted(path));
  const others = wanted.length === 0 ? [] : await readOtherFiles(access, wanted.slice(0, pathsMax), rules);
  // Of two files, the one that was chosen more deliberately counts. A profile lists its own in the program's order.
  const rankOf = ({ path }: ConfigFile) =>
    inCommand.includes(path) ? 3 : usual.includes(path) ? 1 + usual.indexOf(path) / usual.length : 2 * +isMounted(path);
  const files = [...(others ?? []).filter(({ path }) => !isMounted(path)), ...mounted]
    .filter(({ path }) => !/\.(sh|bash|lua|rb)$/.test(path))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
  const hasReadFiles = others !== null || mounted.some(({ path }) => inCommand.includes(path) || usual.includes(path));
  return { settings: settingsOf(container, files), hasReadFiles };
}

/** Null if neither the engine nor an inspection may read them. */
async function readOtherFiles(
  { files, target }: SettingsAccess,
  paths: readonly string[],
  rules: readonly LimitRule[],
): Promise<readonly ConfigFile[] | null> {
  if (files) return files(paths).catch(() => null);
  const names = rules
    .flatMap(({ settings, per, when }) => [...settings, ...(per?.settings ?? []), ...(when?.settings ?? [])])
    .filter((name) => /^\w[\w.-]+$/.test(name))
    .map((name) => name.replaceAll(/[_.-]/g, '[_.-]'));
  if (names.length === 0) return [];
  if (!target?.allowed.includes('processes')) return null;
  const lines = await linesOf(target, shell(script, names.join('|'), ...paths), /^end$/).catch(() => null);
  const rows = rowsOf(lines ?? [], /^(\/[^:]+):(.*)/).filter(([path = '']) => settingsFile.test(posix.basename(path)));
  const byPath = Map.groupBy(rows, ([path = '']) => path);
  return lines && [...byPath].map(([path, own]) => ({ path, text: own.map(([, line]) => line).join('\n') }));
}
