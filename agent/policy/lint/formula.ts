import type { ASTNode } from '@marcbachmann/cel-js';
import { matchesGlob } from '../../../model/strings/glob.ts';

export type Literal = string | number | boolean;

/** A comparison of one variable with one constant. */
export interface Comparison {
  readonly op: '==' | '<' | '<=' | '>' | '>=' | 'glob';
  /** A variable such as `target.role`, or the source text of an expression that is not analysed further. */
  readonly variable: string;
  readonly value: Literal;
}

type Connective =
  { readonly op: 'and' | 'or'; readonly parts: readonly Formula[] } | { readonly op: 'not'; readonly part: Formula };

/** A formula that is not yet true or false. With a `text`, it is shown as that text instead of by its parts. */
export type OpenFormula = (Comparison | Connective) & { readonly text?: string };

/** The logical structure of a condition. */
export type Formula = boolean | OpenFormula;

export const allOf = (parts: readonly Formula[]): OpenFormula => ({ op: 'and', parts });
export const anyOf = (parts: readonly Formula[]): OpenFormula => ({ op: 'or', parts });
export const negationOf = (part: Formula): OpenFormula => ({ op: 'not', part });
export const equalsAnyOf = (variable: string, values: readonly Literal[]): OpenFormula =>
  anyOf(values.map((value) => ({ op: '==', variable, value })));

/** Translates a CEL condition. A part that is not understood becomes a variable that may be true or false. */
export function formulaOf(node: ASTNode): OpenFormula {
  return structureOf(node) ?? { op: '==', variable: variableOf(node), value: true };
}

function structureOf(node: ASTNode): OpenFormula | null {
  switch (node.op) {
    case 'value':
      return node.args === true ? allOf([]) : anyOf([]);
    case '&&':
      return allOf(node.args.map(formulaOf));
    case '||':
      return anyOf(node.args.map(formulaOf));
    case '!_':
      return negationOf(formulaOf(node.args));
    case '?:': {
      const [test, yes, no] = node.args.map(formulaOf) as [Formula, Formula, Formula];
      // The test appears twice, so nesting in it would double the formula at each level.
      if (variableOf(node.args[0]).includes('?')) return null;
      return anyOf([allOf([test, yes]), allOf([negationOf(test), no])]);
    }
    case '!=': {
      const equal = comparisonOf('==', ...node.args);
      return equal && negationOf(equal);
    }
    case '==':
    case '<':
    case '<=':
    case '>':
    case '>=':
      return comparisonOf(node.op, ...node.args);
    case 'in': {
      const [item, list] = node.args;
      const values = list.op === 'list' ? list.args.map(literalOf) : [null];
      return values.every((value) => value !== null) ? equalsAnyOf(variableOf(item), values) : null;
    }
    case 'rcall':
      return textMethodOf(...node.args);
    default:
      return null;
  }
}

const mirrored = { '==': '==', '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const;

function comparisonOf(op: keyof typeof mirrored, left: ASTNode, right: ASTNode): OpenFormula | null {
  const value = literalOf(right);
  if (value === null) return literalOf(left) === null ? null : comparisonOf(mirrored[op], right, left);
  if (op !== '==' && typeof value !== 'number') return null;
  if (typeof value === 'boolean') return value ? formulaOf(left) : negationOf(formulaOf(left));
  return { op, variable: variableOf(left), value };
}

function textMethodOf(method: string, receiver: ASTNode, [argument]: readonly ASTNode[]): OpenFormula | null {
  const text = argument && literalOf(argument);
  if (typeof text !== 'string') return null;
  const value = { startsWith: `${text}*`, endsWith: `*${text}`, contains: `*${text}*` }[method];
  if (value === undefined) return null;
  const variable = variableOf(receiver);
  if (!text.includes('*')) return { op: 'glob', variable, value };
  // These methods take `*` literally. No name contains one, as with `==`; a label's value might.
  return variable.startsWith('target.labels') ? null : { op: '==', variable, value: text };
}

function literalOf(node: ASTNode): Literal | null {
  if (node.op === '-_') {
    const inner = literalOf(node.args);
    return inner === null ? null : -inner;
  }
  if (node.op !== 'value') return null;
  const { args: value } = node;
  if (typeof value === 'bigint') return Number(value);
  return typeof value === 'object' ? null : value;
}

/** Gives `labels.tier` and `labels["tier"]` the same name. */
function variableOf(node: ASTNode): string {
  if (node.op === '.') return `${variableOf(node.args[0])}.${node.args[1]}`;
  if (node.op === '[]' && node.args[1].op === 'value') return `${variableOf(node.args[0])}.${node.args[1].args}`;
  const text = node.input.slice(node.start, node.end);
  return node.op === 'id' || node.op === 'rcall' ? text : `(${text})`;
}

/** Every comparison in a formula, and whether it stands under an odd number of negations. */
export function comparisonsIn(formula: Formula, isNegated = false): (Comparison & { isNegated: boolean })[] {
  if (typeof formula === 'boolean') return [];
  if ('variable' in formula) return [{ ...formula, isNegated }];
  if ('part' in formula) return comparisonsIn(formula.part, !isNegated);
  return formula.parts.flatMap((part) => comparisonsIn(part, isNegated));
}

/** The formula that remains once a variable is known to hold this text. */
export function withText(formula: Formula, variable: string, text: string): Formula {
  if (typeof formula === 'boolean') return formula;
  if ('part' in formula) return negationOf(withText(formula.part, variable, text));
  if ('parts' in formula) return { ...formula, parts: formula.parts.map((part) => withText(part, variable, text)) };
  if (formula.variable !== variable) return formula;
  return formula.op === 'glob' ? matchesGlob(text, String(formula.value)) : formula.value === text;
}

/** The operands of every `||` and `in` that is not negated. */
export function alternativesIn(formula: Formula): Formula[] {
  if (typeof formula === 'boolean' || !('parts' in formula)) return [];
  return [...(formula.op === 'or' ? formula.parts : []), ...formula.parts.flatMap(alternativesIn)];
}
