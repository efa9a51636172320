import { t } from '../../../model/messages/language.ts';

export type AnsibleVariables = Readonly<Record<string, unknown>>;

export interface AnsibleGroup {
  readonly hosts: Set<string>;
  readonly children: Set<string>;
  readonly variables: Record<string, unknown>;
}

export type Warn = (message: string) => void;

export function withErrorContext<Result>(where: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new Error(`${where}: ${(error as Error).message}`, { cause: error });
  }
}

const hostsMax = 10_000;

/** The groups and hosts of an Ansible inventory. */
export class AnsibleInventory {
  readonly groups = new Map<string, AnsibleGroup>();
  readonly hosts = new Map<string, Record<string, unknown>>();

  group(name: string): AnsibleGroup {
    if (!this.groups.has(name)) this.groups.set(name, { hosts: new Set(), children: new Set(), variables: {} });
    return this.groups.get(name)!;
  }

  /** @param pattern such as `web[01:20].example.com:2222` */
  addHosts(group: string, pattern: string, variables: AnsibleVariables): void {
    const [, bracketed, plain, port] =
      /^(?:\[([\da-f]*:[\da-f]*:[\da-f:.]*)\]|((?:[^:[\]]|\[[^\]]*\])+)):(\d+)$/i.exec(pattern) ?? [];
    for (const name of expandRanges(bracketed ?? plain ?? pattern)) {
      this.group(group).hosts.add(name);
      // As in Ansible, `host:port` counts only where the host first appears.
      this.hosts.set(name, { ...(this.hosts.get(name) ?? (port && { ansible_port: port })), ...variables });
    }
    if (this.hosts.size > hostsMax) throw new Error(t`it has more than ${hostsMax} hosts`);
  }

  /** The groups of each host in the order in which their variables apply: parents first, then by priority and name. */
  groupsByHost(): Map<string, string[]> {
    const depths = new Map<string, number>();
    const members = new Map<string, Set<string>>();
    const visit = (name: string, path: readonly string[]): void => {
      if (path.includes(name)) throw new Error(t`group ${name} is its own descendant`);
      depths.set(name, Math.max(depths.get(name) ?? 0, path.length));
      const { hosts, children } = this.group(name);
      for (const host of hosts) members.set(host, new Set([...(members.get(host) ?? []), ...path, name]));
      for (const child of children) visit(child, [...path, name]);
    };
    visit('all', []);
    for (const name of [...this.groups.keys()]) if (name !== 'all') visit(name, ['all']);
    const priority = (name: string) => Number(this.group(name).variables.ansible_group_priority ?? 1);
    const order = (a: string, b: string) =>
      depths.get(a)! - depths.get(b)! || priority(a) - priority(b) || (a < b ? -1 : 1);
    const withUngrouped = (all: Set<string>) => {
      all.delete('ungrouped');
      return all.size === 1 ? ['all', 'ungrouped'] : [...all].sort(order);
    };
    return new Map([...this.hosts.keys()].map((host) => [host, withUngrouped(members.get(host)!)]));
  }
}

/** Expands host ranges such as `db-[a:c]` and `web[01:10:3]`. */
function expandRanges(pattern: string): string[] {
  if (!/[[\]]/.test(pattern)) return [pattern];
  const [, head, from = '', to = '', step = '1', tail = ''] =
    /^([^[\]]*)\[(\d*|[a-z]):(\d+|[a-z])(?::(\d+))?\](.*)$/i.exec(pattern) ?? [];
  const isLetter = /[a-z]/i.test(to);
  const [first, last] = [from, to].map((one) => (isLetter ? one.charCodeAt(0) : Number(one))) as [number, number];
  const count = Math.floor((last - first) / Number(step)) + 1;
  if (head === undefined || isLetter !== /[a-z]/i.test(from) || !(count >= 1))
    throw new Error(t`${pattern} has an invalid range; write it as [01:20] or [a:f]`);
  const tails = expandRanges(tail);
  if (count * tails.length > hostsMax) throw new Error(t`it has more than ${hostsMax} hosts`);
  const values = Array.from({ length: count }, (_, i) => first + i * Number(step));
  const width = from.startsWith('0') ? from.length : 0;
  const texts = values.map((one) => (isLetter ? String.fromCharCode(one) : `${one}`.padStart(width, '0')));
  return texts.flatMap((text) => tails.map((rest) => head + text + rest));
}
