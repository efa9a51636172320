import type { Inventory } from '../../model/inventory.ts';
import { t, term } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { type Dependency, dependenciesOf, faultPathOf, monitoringKeysOf } from '../../views/map/dependencies.ts';
import type { TrafficView } from '../../views/map/traffic.ts';
import { headingLine } from './bars.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { type HealthState, healthStateSymbol } from './health.ts';
import { type ScreenLine, screenLine, styledSpan } from './text.ts';

interface TreeSources {
  readonly inventory: Inventory;
  readonly traffic: TrafficView | null | undefined;
  /** By entity key. A component that is missing has no known health. */
  readonly health: ReadonlyMap<string, HealthState>;
}

/** One line of the tree: a component, and the dependency that leads to it unless it is a root. */
interface Branch {
  readonly key: string;
  readonly via: Dependency | null;
  readonly margin: string;
  /** The component has a line further up, with its figures and its own dependencies. */
  readonly isRepeat: boolean;
}

/** Deeper levels are not indented further, so that a long chain stays on the screen. */
const marginMax = 32;

/** Draws what needs what, from where work enters. The way to a fault comes first, and the monitoring is left out. */
export function dependencyTreeLines(sources: TreeSources, view: TuiDisplayOptions): ScreenLine[] {
  const branches = branchesOf(sources, view);
  if (branches.length === 0) return [];
  const heading = headingLine(t`DEPENDENCIES`, view.isPlain ? '' : t`an arrow points to what is needed`, false, view);
  return [heading, ...branches.flatMap((branch) => branchLines(branch, sources, view))];
}

function branchesOf({ inventory, health }: TreeSources, { glyphs }: TuiDisplayOptions): Branch[] {
  const monitoring = monitoringKeysOf(inventory);
  const dependencies = dependenciesOf(inventory).filter(({ from }) => !monitoring.has(from));
  const faulty = [...health].flatMap(([key, state]) => (state === 'ok' || state === 'unknown' ? [] : key));
  const path = faultPathOf(faulty, dependencies);
  const byFault = (a: string, b: string) => Number(path.has(b)) - Number(path.has(a));
  const outgoing = Map.groupBy(dependencies, ({ from }) => from);
  const needed = new Set(dependencies.map(({ to }) => to));
  const [branches, drawn]: [Branch[], Set<string>] = [[], new Set()];
  const visit = (key: string, via: Dependency | null, margin: string, below: string) => {
    const isRepeat = drawn.has(key);
    branches.push({ key, via, margin, isRepeat });
    drawn.add(key);
    const children = isRepeat ? [] : (outgoing.get(key) ?? []).toSorted((a, b) => byFault(a.to, b.to));
    for (const [index, child] of children.entries()) {
      const isLast = index === children.length - 1;
      const further = `${below}${isLast ? ' ' : glyphs.verticalRule}   `.slice(-marginMax);
      visit(child.to, child, `${below}${glyphs.branches[isLast ? 1 : 0]} `, further);
    }
  };
  // The members of a cycle are all needed by another, so one of them serves as a root.
  const roots = [...outgoing.keys()].sort((a, b) => Number(needed.has(a)) - Number(needed.has(b)) || byFault(a, b));
  for (const key of roots) if (!drawn.has(key)) visit(key, null, '', '');
  return branches;
}

function branchLines(branch: Branch, { traffic, health }: TreeSources, view: TuiDisplayOptions): ScreenLine[] {
  const { key, via, margin, isRepeat } = branch;
  const flow = traffic?.edges.find(({ from, to }) => from === via?.from && to === key)?.figures.join(', ');
  const own = isRepeat ? '' : (traffic?.components.find((one) => one.key === key)?.figures.join(', ') ?? '');
  if (view.isPlain) {
    const subject = via ? t`${nameOf(via.from)} depends on ${nameOf(key)}` : nameOf(key);
    return via || own ? [screenLine(`  ${[subject, flow, own].filter(Boolean).join('; ')}`)] : [];
  }
  const state = health.get(key) ?? 'unknown';
  const { mark, style } = healthStateSymbol(state);
  return [
    screenLine(
      styledSpan(` ${mark} `, style),
      styledSpan(margin, 'dim'),
      styledSpan(flow ? `(${flow}) ` : '', 'accent'),
      styledSpan(nameOf(key), state === 'ok' ? 'plain' : style),
      styledSpan(own && `  ${own}`, 'dim'),
    ),
  ];
}

/** A workload goes by its name alone, and anything else by its kind too. */
function nameOf(key: string): string {
  const [kind, id] = [key.slice(0, key.indexOf('/')), escapeForDisplay(key.slice(key.indexOf('/') + 1))];
  return kind === 'workload' ? id : `${term(kind)} ${id}`;
}
