import { matchesGlob } from '../../../model/strings/glob.ts';
import { type Comparison, comparisonsIn, type Formula, type Literal } from './formula.ts';

/** The values that a variable can have. */
export type ValueDomain =
  | { readonly type: 'set'; readonly values: readonly Literal[] }
  /** `isOptional`: the number may be missing, and every comparison with it is then false. */
  | {
      readonly type: 'range';
      readonly min: number;
      readonly max: number;
      readonly isWhole?: true;
      readonly isOptional?: true;
    }
  /** An open set of names, of which `known` are examples. An id also equals its last segments. */
  | {
      readonly type: 'name';
      readonly accepts: (name: string) => boolean;
      readonly known: readonly string[];
      readonly isId?: true;
    };

/** Undefined for a variable that may have any value. */
export type DomainOf = (variable: string) => ValueDomain | undefined;

/** Stands for every name that the formula does not mention. */
const otherName = '\0';

/** The search gives up after visiting this many nodes of a formula, so that no condition can stall the agent. */
const stepsMax = 20_000;

/**
 * Whether some values make a formula true. False is a proof; true may also mean that the search gave up. It tries each
 * constant of the formula and one value from each gap between them, since no comparison can tell the others apart.
 */
export function isSatisfiable(formula: Formula, domainOf: DomainOf): boolean {
  const byVariable = Map.groupBy(comparisonsIn(formula), ({ variable }) => variable);
  const assigned = new Map<string, Literal>();
  let steps = 0;

  /** The formula's value, or the name of a variable that it still depends on. */
  const evaluate = (part: Formula): boolean | string => {
    steps++;
    if (typeof part === 'boolean') return part;
    if ('variable' in part) return evaluateComparison(part, assigned, domainOf(part.variable));
    if ('part' in part) {
      const inner = evaluate(part.part);
      return typeof inner === 'string' ? inner : !inner;
    }
    const decisive = part.op === 'or';
    const results = part.parts.map(evaluate);
    return results.includes(decisive) ? decisive : (results.find((one) => typeof one === 'string') ?? !decisive);
  };
  const search = (): boolean => {
    const next = steps > stepsMax || evaluate(formula);
    if (typeof next === 'boolean') return next;
    const comparisons = byVariable.get(next);
    const values = comparisons === undefined ? [true, false] : candidates(comparisons, domainOf(next));
    const isFound = values.some((value) => assigned.set(next, value) && search());
    assigned.delete(next);
    return isFound;
  };
  return search();
}

function evaluateComparison(
  { op, variable, value }: Comparison,
  assigned: ReadonlyMap<string, Literal>,
  domain: ValueDomain | undefined,
): boolean | string {
  const actual = assigned.get(variable);
  if (actual === undefined) return variable;
  const isId = domain?.type === 'name' && domain.isId === true;
  switch (op) {
    case '==':
      return actual === value || (isId && String(actual).endsWith(`/${value}`));
    case '<':
      return actual < value;
    case '<=':
      return actual <= value;
    case '>':
      return actual > value;
    case '>=':
      return actual >= value;
    case 'glob': {
      if (actual !== otherName && !isId) return matchesGlob(String(actual), String(value));
      // The full name is not known, so the match becomes a variable of its own.
      const match = `${variable} ~ ${value}`;
      return assigned.has(match) ? assigned.get(match) === true : match;
    }
    default:
      return op satisfies never;
  }
}

const anyNumber = { type: 'range', min: -Infinity, max: Infinity, isOptional: true } as const;

function candidates(comparisons: readonly Comparison[], domain: ValueDomain | undefined): readonly Literal[] {
  if (domain?.type === 'set') return domain.values;
  const constants = [...new Set(comparisons.filter(({ op }) => op !== 'glob').map(({ value }) => value))];
  if (typeof constants[0] === 'boolean') return [true, false];
  if (typeof constants[0] === 'number')
    return numbersAround(constants.map(Number), domain?.type === 'range' ? domain : anyNumber);
  return [...constants.filter((name) => domain?.type !== 'name' || domain.accepts(String(name))), otherName];
}

function numbersAround(constants: readonly number[], range: ValueDomain & { type: 'range' }): number[] {
  const { min, max, isWhole, isOptional } = range;
  const sorted = [min, max, ...constants].sort((a, b) => a - b);
  const numbers = isWhole
    ? sorted.flatMap((one) => [Math.ceil(one) - 1, Math.round(one), Math.floor(one) + 1])
    : sorted.flatMap((one, i) => [one, (one + (sorted[i + 1] ?? one)) / 2]);
  return [...new Set(numbers.filter((one) => one >= min && one <= max)), ...(isOptional ? [Number.NaN] : [])];
}
