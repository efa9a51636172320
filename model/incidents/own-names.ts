import type { Workload } from '../inventory.ts';
import { isStatement, type Statement } from '../statement.ts';

/**
 * What the engine puts before the owner's name of a workload, such as `shop-` for the Compose service `web` of the project
 * `shop`. Undefined if there is none, or if another project has a service of the same name.
 */
export function namePrefixOf({ id, application }: Workload, all: readonly Workload[]): string | undefined {
  const prefix = `${application}-`;
  if (application === undefined || !id.startsWith(prefix)) return undefined;
  const names = new Set(all.flatMap((own) => (own.application === application ? own.id.slice(prefix.length) : [])));
  const isNamesake = (other: Workload) =>
    other.application !== application &&
    names.has(other.id.slice(other.application ? other.application.length + 1 : 0));
  return all.some(isNamesake) ? undefined : prefix;
}

/** These values of a statement are codes, which may begin like a name. */
const codeKeys: ReadonlySet<string> = new Set(['template', 'kind', 'metric', 'cause', 'trust', 'reason']);

/** Takes the prefix off every name in a statement. */
export function inOwnNames(text: Statement, prefix: string | undefined): Statement {
  if (prefix === undefined || typeof text === 'string') return text;
  const convert = (value: unknown): unknown => {
    if (typeof value === 'string') return (value.startsWith(prefix) && value.slice(prefix.length)) || value;
    return Array.isArray(value) ? value.map(convert) : isStatement(value) ? inOwnNames(value, prefix) : value;
  };
  const values = Object.entries(text.values).map(([key, value]) => [key, codeKeys.has(key) ? value : convert(value)]);
  return { ...text, values: Object.fromEntries(values) };
}
