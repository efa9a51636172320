import {
  allOf,
  anyOf,
  equalsAnyOf,
  type Literal,
  type Formula as Logic,
  negationOf,
} from '../../policy/lint/formula.ts';
import { isSatisfiable as hasSolution } from '../../policy/lint/satisfiable.ts';
import { ruleDomains } from '../../policy/lint/variable-domains.ts';

/** A test such as `diagnosis.confidence >= 0.8`: as it is shown, and as the solver reads it. */
export interface FormulaAtom {
  readonly op: 'atom';
  readonly text: string;
  readonly logic: Logic;
}

/** A condition that is true, false, or still depends on unknowns. */
export type Formula =
  | boolean
  | FormulaAtom
  | { readonly op: '!'; readonly parts: readonly [Formula] }
  | { readonly op: '&&' | '||'; readonly parts: readonly Formula[] };

/** A condition of which nothing is known, except that the same text has the same value. */
export function opaqueAtom(text: string): FormulaAtom {
  return { op: 'atom', text, logic: { op: '==', variable: `(${text})`, value: true } };
}

export function negated(formula: Formula): Formula {
  if (typeof formula === 'boolean') return !formula;
  return formula.op === '!' ? formula.parts[0] : { op: '!', parts: [formula] };
}

export const conjunction = (parts: readonly Formula[]): Formula => joined('&&', parts);
export const disjunction = (parts: readonly Formula[]): Formula => joined('||', parts);

function joined(op: '&&' | '||', all: readonly Formula[]): Formula {
  const neutral = op === '&&';
  if (all.includes(!neutral)) return !neutral;
  const parts = all.filter((part) => part !== neutral);
  return parts.length > 1 ? { op, parts } : (parts[0] ?? neutral);
}

export function formulaText(formula: Formula, within?: '!' | '&&' | '||'): string {
  if (typeof formula === 'boolean') return String(formula);
  if (formula.op === 'atom') return within === '!' && formula.text.includes(' ') ? `(${formula.text})` : formula.text;
  const text = formula.parts.map((part) => formulaText(part, formula.op)).join(` ${formula.op} `);
  if (formula.op === '!') return `!${text}`;
  return within === undefined || within === formula.op ? text : `(${text})`;
}

const domains = ruleDomains(null);

/** Whether some values of the unknowns make the formula true. If the search is cut short, the answer is yes. */
export const isSatisfiable = (formula: Formula): boolean => hasSolution(logicOf(formula), domains);

function logicOf(formula: Formula): Logic {
  if (typeof formula === 'boolean') return formula ? allOf([]) : anyOf([]);
  if (formula.op === 'atom') return formula.logic;
  if (formula.op === '!') return negationOf(logicOf(formula.parts[0]));
  return (formula.op === '&&' ? allOf : anyOf)(formula.parts.map(logicOf));
}

export function oneOfAtom(
  unknown: string,
  wanted: readonly Literal[],
  logic = equalsAnyOf(unknown, wanted),
): FormulaAtom {
  const names = wanted.map((value) => JSON.stringify(value)).join(', ');
  return { op: 'atom', text: wanted.length === 1 ? `${unknown} == ${names}` : `${unknown} in [${names}]`, logic };
}
