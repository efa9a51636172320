import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { AnsibleVariables } from './inventory.ts';

export interface TemplateScope {
  readonly variables: AnsibleVariables;
  hostVariables(host: string): AnsibleVariables | undefined;
  groupHosts(group: string): readonly string[] | undefined;
}

class UnsupportedTemplate extends Error {}

/** Looks up keys on demand, as `hostvars` and `groups` do. */
type Lookup = (key: string) => unknown;

/** Ends templates that refer to themselves. */
const depthMax = 8;

/**
 * Renders the Jinja that connection variables commonly use: variables and their keys, `hostvars`, `groups`, `~`,
 * `lookup('env', …)`, `if` on a boolean, and the filters `default`, `first`, `int`, `string`, `lower` and `replace`.
 * @returns null for anything else, and for an encrypted or undefined value
 */
export function renderVariable(name: string, scope: TemplateScope): string | null {
  try {
    return textOf(variable(name, scope, 0));
  } catch (error) {
    if (error instanceof UnsupportedTemplate) return null;
    throw error;
  }
}

function textOf(value: unknown): string {
  if (!['string', 'number', 'boolean'].includes(typeof value)) throw new UnsupportedTemplate();
  return String(value);
}

function variable(name: string, scope: TemplateScope, depth: number): unknown {
  if (name === 'groups') return (group: string) => rendered(scope.groupHosts(group), scope, depth);
  if (name !== 'hostvars') return (rendered(scope.variables, scope, depth) as Lookup)(name);
  return (host: string) => {
    const variables = scope.hostVariables(host);
    return variables && rendered(variables, { ...scope, variables }, depth);
  };
}

/** Returns a scalar, or a `Lookup` for a list or mapping. */
function rendered(value: unknown, scope: TemplateScope, depth: number): unknown {
  if (isPlainMap(value) && '__ansible_unsafe' in value) return value.__ansible_unsafe;
  if (typeof value === 'object' && value !== null)
    return (key: string) => (Object.hasOwn(value, key) ? rendered(Reflect.get(value, key), scope, depth) : undefined);
  if (typeof value !== 'string') return value;
  if (depth > depthMax || /\{[%#]|\$ANSIBLE_VAULT/.test(value)) throw new UnsupportedTemplate();
  return value.replace(/\{\{(.*?)\}\}/gs, (_, source: string) => textOf(evaluate(source, scope, depth + 1)));
}

const keyOf = (value: unknown, key: string): unknown =>
  typeof value === 'function' ? (value as Lookup)(key) : undefined;

function filtered(name: string, value: unknown, args: readonly unknown[]): unknown {
  const [fallback, isForEmpty] = args;
  if (name === 'default' || name === 'd') return value === undefined || (isForEmpty && !value) ? fallback : value;
  if (name === 'first') return keyOf(value, '0');
  if (name === 'lower') return textOf(value).toLowerCase();
  if (name === 'replace' && args.length === 2) return textOf(value).replaceAll(textOf(args[0]), () => textOf(args[1]));
  if (name === 'int' || name === 'string') return textOf(value);
  throw new UnsupportedTemplate();
}

function evaluate(source: string, scope: TemplateScope, depth: number): unknown {
  const tokens: string[] = source.match(/'[^'\\]*'|"[^"\\]*"|\w+|\S/g) ?? [];
  const accept = (token: string) => tokens[0] === token && tokens.shift() !== undefined;
  const next = (pattern: RegExp): string => {
    if (!pattern.test(tokens[0] ?? '')) throw new UnsupportedTemplate();
    return tokens.shift()!;
  };
  const listUntil = (end: RegExp): unknown[] => {
    const values = [expression()];
    while (accept(',')) values.push(expression());
    next(end);
    return values;
  };
  const atom = (): unknown => {
    const token = next(/^(\w|['"].|\()/);
    if (token === '(') return listUntil(/^\)$/)[0];
    if (/^['"]/.test(token)) return token.slice(1, -1);
    if (/^(\d+|true|false)$/i.test(token)) return /^\d/.test(token) ? Number(token) : /^t/i.test(token);
    if (!accept('(')) return variable(token, scope, depth);
    const [plugin, name] = listUntil(/^\)$/).map(textOf);
    if (token !== 'lookup' || !/^(ansible\.builtin\.)?env$/.test(plugin!)) throw new UnsupportedTemplate();
    return process.env[name ?? ''] ?? '';
  };
  const operand = (): unknown => {
    for (let value = atom(); ;) {
      if (accept('.')) value = keyOf(value, next(/^\w/));
      else if (accept('[')) value = keyOf(value, textOf(listUntil(/^\]$/)[0]));
      else if (accept('|')) value = filtered(next(/^\w/), value, accept('(') ? listUntil(/^\)$/) : []);
      else return accept('~') ? textOf(value) + textOf(operand()) : value;
    }
  };
  const expression = (): unknown => {
    const value = operand();
    if (!accept('if')) return value;
    const condition = operand();
    // Whether Ansible takes the text `False` for true depends on where it was written.
    if (typeof condition !== 'boolean') throw new UnsupportedTemplate();
    next(/^else$/);
    const otherwise = expression();
    return condition ? value : otherwise;
  };
  const value = expression();
  if (tokens.length > 0) throw new UnsupportedTemplate();
  return value;
}
