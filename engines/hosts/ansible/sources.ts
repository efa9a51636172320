import { execFile } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse as parseToml, TomlError } from 'smol-toml';
import { readTextFile } from '../../../config/files/text-file.ts';
import { t } from '../../../model/messages/language.ts';
import { addGroupTree, addIniInventory } from './formats.ts';
import { AnsibleInventory, type AnsibleVariables, type Warn, withErrorContext } from './inventory.ts';
import { parseAnsibleYaml } from './yaml.ts';

/** What Ansible leaves out of an inventory folder. Older versions also leave out `.ini`. */
const ignored = /^\.|^(host_vars|group_vars|vars_plugins)$|(~|\.(py[co]|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/;
const ansibleTimeoutMs = 60_000;

export const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

function filesUnder(path: string, isWanted: (name: string, path: string) => boolean): string[] {
  if (!isFolder(path)) return [path];
  const names = readdirSync(path).filter((name) => isWanted(name, join(path, name)));
  return names.sort().flatMap((name) => filesUnder(join(path, name), isWanted));
}

/** Reads an inventory file or folder. Only Ansible itself can read scripts, plugins and encrypted inventories. */
export async function readInventory(path: string, warn: Warn): Promise<AnsibleInventory> {
  const inventory = new AnsibleInventory();
  const dynamic: string[] = [];
  for (const file of filesUnder(path, (name) => !ignored.test(name))) {
    const add = () => addSource(inventory, file, (message) => warn(`${file}: ${message}`));
    try {
      if (withErrorContext(file, add) === 'dynamic') dynamic.push(file);
    } catch (error) {
      if (file === path) throw error;
      warn(t`${(error as Error).message}; the rest of the file is skipped`);
    }
  }
  if (dynamic.length === 0) return inventory;
  const listed = await listWithAnsible(path, warn);
  if (listed !== null) return listed;
  for (const file of dynamic)
    warn(
      t`${file} is dynamic or encrypted, and is skipped; install Ansible, or save the output of \`ansible-inventory --list\` and name that file`,
    );
  return inventory;
}

function addSource(inventory: AnsibleInventory, file: string, warn: Warn): 'static' | 'dynamic' {
  const text = readTextFile(file);
  const isScript = text.startsWith('#!') && ((statSync(file).mode & 0o111) !== 0 || !/^#!.*ansible/.test(text));
  if (isScript || text.startsWith('$ANSIBLE_VAULT')) return 'dynamic';
  const tree = groupTreeOf(file, text);
  if (typeof tree?.plugin === 'string') return 'dynamic';
  if (tree === null) addIniInventory(inventory, text);
  else addGroupTree(inventory, tree, warn);
  return 'static';
}

/** Returns null for INI, which Ansible accepts under any file name. */
function groupTreeOf(file: string, text: string): AnsibleVariables | null {
  const firstLine = /^[ \t]*[^\s#;].*/m.exec(text)?.[0].trim() ?? '';
  if (extname(file) !== '.toml')
    return /^(---|%YAML|\{|[^\s=]+\s*:(\s|$))/.test(firstLine) ? parseAnsibleYaml(text) : null;
  try {
    return parseToml(text, { integersAsBigInt: 'asNeeded' });
  } catch (error) {
    throw error instanceof TomlError ? new Error(`${t`line ${error.line}`}: ${error.message.split('\n')[0]}`) : error;
  }
}

/** Returns null if Ansible is not installed. */
async function listWithAnsible(path: string, warn: Warn): Promise<AnsibleInventory | null> {
  // Ansible looks for its configuration, which names the vault password, in the working directory.
  const cwd = ['..', '../..', '../../..']
    .map((up) => join(path, up))
    .find((one) => existsSync(join(one, 'ansible.cfg')));
  const running = promisify(execFile)('ansible-inventory', ['--inventory', path, '--list'], {
    cwd: cwd ?? dirname(path),
    env: { ...process.env, LC_ALL: 'C.UTF-8', ANSIBLE_NOCOLOR: '1', ANSIBLE_INVENTORY_UNPARSED_FAILED: '1' },
    encoding: 'utf8',
    timeout: ansibleTimeoutMs,
    maxBuffer: 256 << 20,
  });
  // A prompt for the vault password must fail, not wait.
  running.child.stdin?.end();
  // Ansible's own messages quote lines of the inventory, which may hold secrets.
  const problem = t`Ansible could not read all of it; \`ansible-inventory --inventory ${path} --list\` says why`;
  const output = await running.catch(({ code }: NodeJS.ErrnoException) => {
    if (code === 'ENOENT') return null;
    throw new Error(`${path}: ${problem}`);
  });
  if (output === null) return null;
  if (/(Unable|Failed) to parse/.test(output.stderr)) warn(`${path}: ${problem}`);
  const inventory = new AnsibleInventory();
  withErrorContext(path, () => addGroupTree(inventory, JSON.parse(output.stdout), warn));
  return inventory;
}

/**
 * Reads the first `group_vars` or `host_vars` file or folder of a name. Files that are encrypted as a whole are skipped,
 * because by convention they hold only secrets.
 */
export function variablesAt(base: string, warn: Warn): AnsibleVariables {
  const suffixes = ['', '.yml', '.yaml', '.json'];
  const found = suffixes.map((suffix) => base + suffix).find(existsSync);
  const isWanted = (name: string, path: string) =>
    !/^\.|~$/.test(name) && existsSync(path) && (isFolder(path) ? [''] : suffixes).includes(extname(name));
  const read = (file: string): AnsibleVariables => {
    const text = readTextFile(file);
    try {
      if (!text.startsWith('$ANSIBLE_VAULT')) return parseAnsibleYaml(text);
      warn(t`${file} is encrypted, so its variables are skipped`);
    } catch (error) {
      if (/\b(ansible|homeostat)_/.test(text)) throw error;
      warn(t`${`${file}: ${(error as Error).message}`}; the file has no connection variable, and is skipped`);
    }
    return {};
  };
  const files = found === undefined ? [] : filesUnder(found, isWanted);
  return Object.assign({}, ...files.map((file) => withErrorContext(file, () => read(file))));
}
