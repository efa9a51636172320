import { createRequire } from 'node:module';
import type { parser } from '@prometheus-io/lezer-promql';

const require = createRequire(import.meta.url);
/** Loaded on first use, since every command that reads the configuration imports this file. */
const grammar = (): typeof parser => require('@prometheus-io/lezer-promql').parser;

/** A node of Prometheus's grammar, under the name that `promql.grammar` gives it. A syntax error is a node too. */
export type PromqlNode = ReturnType<typeof parser.parse>['topNode'];

export const textOf = (query: string, node: PromqlNode | null): string => (node ? query.slice(node.from, node.to) : '');

/** The nodes of a query in reading order, except the `skipped` kinds and what they contain. */
export function promqlNodesOf(query: string, skipped: readonly string[] = []): PromqlNode[] {
  const nodes: PromqlNode[] = [];
  grammar()
    .parse(query)
    .iterate({ enter: ({ name, node }) => !skipped.includes(name) && nodes.push(node) > 0 });
  return nodes;
}

/** Keeps a word of the grammar, and gives another function the name of one that the grammar knows. */
function knownCallOf(word: string): string {
  const kind = new RegExp(`^${word.replaceAll('_', '')}(Fn)?$`, 'i');
  if (grammar().nodeSet.types.some(({ name }) => kind.test(name))) return word;
  return (word.length > 2 ? 'sum' : 'pi').padEnd(word.length);
}

/** Replaces MetricsQL's extensions by PromQL of equal length, so that the nodes' positions fit the written query. */
export function maskDialect(query: string): string {
  const masked = query
    // Names in any script or case, and with dots.
    .replace(/[^\s!-~]/g, '_')
    .replace(/\b[a-z_][\w.]*/gi, (name) => name.toLowerCase().replaceAll('.', '_'))
    // Alternative matchers, further operators, and further functions.
    .replace(/(["'`]\s*)or\b/g, '$1, ')
    .replace(/(?<![\w:])(default|ifnot|if)(?=\s*\(|\s+[\w{-])/g, (operator) => 'or'.padEnd(operator.length))
    .replace(/\b\w\w+(?=\s*\(|\s+(by|without)\b)/g, knownCallOf);
  if (!/\bwith\s*\(/i.test(query)) return masked;
  // `WITH (a = b) f(c)` becomes `sum (a , b)+f(c)`.
  return masked
    .replace(/(?<![=!<>])=(?=\s*[\w{(])/g, ',')
    .replace(/\)\s(?=\s*(?!(and|or|unless|atan2|by|without|group_\w+)\b)\w+\s*\()/g, ')+');
}

/** Applies edits that are in reading order and do not overlap. */
export const withEdits = (query: string, edits: readonly { from: number; to: number; text: string }[]): string =>
  edits.reduceRight((edited, { from, to, text }) => edited.slice(0, from) + text + edited.slice(to), query);
