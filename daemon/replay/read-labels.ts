import { hash } from 'node:crypto';
import type { AgentOptions } from '../../agent/agent-state.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import type { InventoryPart } from '../../model/inventory.ts';

/* Labels may hold anything, such as logins and paths of the host, so a recording has only those that are read. */

/** Every word that could name a label, as in `target.labels.tier` and `"a.io/b" in target.labels`. */
const wordsOf = (text: string): string[] => [
  ...(text.match(/[\w./-]+/g) ?? []),
  ...(text.match(/(?<=labels\.)\w+/g) ?? []),
];

function visitFields(value: unknown, visit: (key: string, value: unknown) => void): void {
  if (!Array.isArray(value) && !isPlainMap(value)) return;
  for (const [key, inner] of Object.entries(value)) {
    visit(key, inner);
    // A condition's text says the same as its syntax tree.
    if (key !== 'ast') visitFields(inner, visit);
  }
}

/** The labels that selectors and conditions name. */
export function labelsReadBy(policy: Policy | undefined, playbooks: AgentOptions['playbooks']): Set<string> {
  const names: string[] = [];
  visitFields([policy?.rules, playbooks], (key, value) => {
    if (key === 'labels' && isPlainMap(value)) names.push(...Object.keys(value));
    if (typeof value === 'string' && value.includes('target.labels')) names.push(...wordsOf(value));
  });
  return new Set(names);
}

/**
 * Keeps the agent's own labels, those in `named`, and those that placement rules and the teams' policies name.
 * @param omitted receives the names of the others
 */
export function withReadLabels(part: InventoryPart, named: ReadonlySet<string>, omitted: Set<string>): InventoryPart {
  const read = new Set([...named, ...(part.domains ?? []).flatMap(({ policy }) => wordsOf(policy ?? ''))]);
  visitFields(part, (key, value) => {
    if ((key === 'key' || key === 'topologyKey') && typeof value === 'string') read.add(value);
  });
  const trim = <Item extends { readonly labels: Readonly<Record<string, string>> }>(item: Item): Item => {
    const isRead = (name: string) => name.startsWith('homeostat.') || read.has(name);
    for (const name of Object.keys(item.labels)) if (!isRead(name)) omitted.add(name);
    return { ...item, labels: Object.fromEntries(Object.entries(item.labels).filter(([name]) => isRead(name))) };
  };
  const { nodes, workloads, instances } = part;
  return {
    ...part,
    ...(nodes && { nodes: nodes.map(trim) }),
    ...(workloads && { workloads: workloads.map(trim) }),
    ...(instances && { instances: instances.map(trim) }),
  };
}

/** Stands for the name of an omitted label, so that a replay can tell that another policy would read it. */
export const labelDigestOf = (name: string): string => hash('sha256', name).slice(0, 12);
