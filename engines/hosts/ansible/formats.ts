import { split } from 'shlex';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { t } from '../../../model/messages/language.ts';
import type { AnsibleInventory, AnsibleVariables, Warn } from './inventory.ts';
import { asMapping } from './yaml.ts';

/** Splits a line into arguments as a shell does. */
export function splitShellArgs(text: string): string[] {
  try {
    return split(text);
  } catch {
    throw new Error(t`a quote is not closed`);
  }
}

function assignment(text: string): [string, string] {
  const [, key, value] = /^([^=]*?)\s*=\s*(.*)$/s.exec(text) ?? [];
  if (key === undefined) throw new Error(t`expected key=value`);
  // Ansible reads a value as a Python literal where it is one.
  const quoted = /^(['"])((?:(?!\1)[^\\]|\\.)*)\1\s*(#.*)?$/.exec(value!)?.[2];
  return [key, quoted?.replace(/\\(['"\\])/g, '$1') ?? value!.replace(/\s+#.*/, '')];
}

export function addIniInventory(inventory: AnsibleInventory, text: string): void {
  const declared = new Set(['all', 'ungrouped', ...inventory.groups.keys()]);
  let [group, part] = ['ungrouped', 'hosts'];
  const read = (line: string): void => {
    const header = /^\[([^\s:\]]+)(?::([a-z]{2,}))?\]\s*([#;].*)?$/i.exec(line);
    if (header !== null) {
      [group, part] = [header[1]!, header[2] ?? 'hosts'];
      if (!['hosts', 'vars', 'children'].includes(part)) throw new Error(t`expected :vars or :children`);
      if (part !== 'vars') declared.add(group);
      inventory.group(group);
    } else if (part === 'vars') {
      const [key, value] = assignment(line);
      inventory.group(group).variables[key] = value;
    } else {
      // Unlike a shell, Ansible starts a comment even in the middle of a word.
      const [name = '', ...rest] = splitShellArgs(line.replace(/(\\.|'[^']*'|"(?:[^"\\]|\\.)*")|#.*/g, '$1'));
      if (part === 'children') inventory.group(group).children.add(name);
      else inventory.addHosts(group, name, Object.fromEntries(rest.map(assignment)));
    }
  };
  for (const [i, line] of text.split(/\r\n?|\n/).entries()) {
    try {
      if (!/^\s*([#;]|$)/.test(line)) read(line.trim());
    } catch (error) {
      throw new Error(`${t`line ${i + 1}`}: ${(error as Error).message}`);
    }
  }
  const used = [...inventory.groups].flatMap(([name, { children }]) => [name, ...children]);
  const unknown = used.find((name) => !declared.has(name));
  if (unknown !== undefined) throw new Error(t`group ${unknown} is used and never defined`);
}

/** Adds the groups of a YAML, JSON or TOML inventory, or of the output of `ansible-inventory --list`. */
export function addGroupTree(inventory: AnsibleInventory, { _meta, ...groups }: AnsibleVariables, warn: Warn): void {
  const members = (value: unknown, where: string): [string, unknown][] =>
    [value].flat().flatMap((one) => {
      const name = isPlainMap(one) ? one.__ansible_unsafe : one;
      return typeof name === 'string' ? [[name, null] as [string, unknown]] : Object.entries(asMapping(one, where));
    });
  const read = (name: string, value: unknown): void => {
    if (value !== null && !isPlainMap(value)) {
      warn(t`${name} is not a group, and is skipped`);
      return;
    }
    const group = inventory.group(name);
    for (const [key, content] of Object.entries(value ?? {})) {
      const where = `${name}.${key}`;
      if (key === 'vars') Object.assign(group.variables, Object.fromEntries(members(content, where)));
      else if (key === 'hosts')
        for (const [pattern, own] of members(content, where))
          inventory.addHosts(name, pattern, asMapping(own, pattern));
      else if (key === 'children')
        for (const [child, own] of members(content, where)) {
          group.children.add(child);
          read(child, own);
        }
      else warn(t`group ${name} has the key ${key}; expected hosts, vars or children`);
    }
  };
  for (const [name, value] of Object.entries(groups)) read(name, value);
  for (const [host, own] of members(asMapping(_meta, '_meta').hostvars, '_meta.hostvars'))
    Object.assign(inventory.hosts.get(host) ?? {}, asMapping(own, host));
}
