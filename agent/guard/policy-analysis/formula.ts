import { equalsAnyOf, type Formula, type Literal, negationOf } from '../../policy/lint/formula.ts';
import { isSatisfiable as hasSolution } from '../../policy/lint/satisfiable.ts';
import { ruleDomains } from '../../policy/lint/variable-domains.ts';

/* Builds formulas for display, with constants folded. The linter keeps them, to find the mistakes beside them. */

/** A condition of which nothing is known, except that the same text has the same value. */
export function opaqueAtom(text: string): Formula {
  return { text, op: '==', variable: `(${text})`, value: true };
}

export function negated(formula: Formula): Formula {
  if (typeof formula === 'boolean') return !formula;
  return formula.op === 'not' && formula.text === undefined ? formula.part : negationOf(formula);
}

export const conjunction = (parts: readonly Formula[]): Formula => joined('and', parts);
export const disjunction = (parts: readonly Formula[]): Formula => joined('or', parts);

function joined(op: 'and' | 'or', all: readonly Formula[]): Formula {
  const neutral = op === 'and';
  if (all.includes(!neutral)) return !neutral;
  const parts = all.filter((part) => part !== neutral);
  return parts.length > 1 ? { op, parts } : (parts[0] ?? neutral);
}

export function formulaText(formula: Formula, within?: 'not' | 'and' | 'or'): string {
  if (typeof formula === 'boolean') return String(formula);
  if (formula.text !== undefined)
    return within === 'not' && formula.text.includes(' ') ? `(${formula.text})` : formula.text;
  if ('variable' in formula) return `(${formula.variable} ${formula.op} ${JSON.stringify(formula.value)})`;
  if ('part' in formula) return `!${formulaText(formula.part, 'not')}`;
  const text = formula.parts.map((part) => formulaText(part, formula.op)).join(formula.op === 'and' ? ' && ' : ' || ');
  return within === undefined || within === formula.op ? text : `(${text})`;
}

const domains = ruleDomains(null);

/** Whether some values of the unknowns make the formula true. If the search is cut short, the answer is yes. */
export const isSatisfiable = (formula: Formula): boolean => hasSolution(formula, domains);

export function oneOfAtom(unknown: string, wanted: readonly Literal[], logic = equalsAnyOf(unknown, wanted)): Formula {
  const names = wanted.map((value) => JSON.stringify(value)).join(', ');
  return { ...logic, text: wanted.length === 1 ? `${unknown} == ${names}` : `${unknown} in [${names}]` };
}
