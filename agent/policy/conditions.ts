import { type ASTNode, Environment } from '@marcbachmann/cel-js';
import { closestMatch } from '../../config/closest-match.ts';
import { t } from '../../model/messages/language.ts';
import type { PolicyRuleVariableValues } from './rule-variables.ts';
import { ruleVariables, targetIdFields } from './rule-variables.ts';

/*
 * Compiles rule conditions, which are CEL (https://cel.dev), to closures, because the library's evaluator is too slow
 * for the guard. The library still parses and type-checks them.
 * Unlike a playbook's, a compiled condition never throws, mixes ints with doubles, and takes a short name for an id.
 * An unset label reads as the empty string.
 * `test/agent/guard/conditions.test.ts` compares the closures with the library's evaluator.
 */

type Evaluate = (facts: PolicyRuleVariableValues) => unknown;

/**
 * One `&&`-separated part of a rule's condition, kept separate so that an explanation can name the part that is false.
 */
export interface RuleClause {
  readonly text: string;
  readonly ast: ASTNode;
  readonly holds: (facts: PolicyRuleVariableValues) => boolean;
}

export type CompiledRuleCondition =
  | { readonly ok: true; readonly clauses: readonly RuleClause[] }
  | { readonly ok: false; readonly message: string; readonly hint: string };

const environment = new Environment({ unlistedVariablesAreDyn: false });
for (const [name, schema] of Object.entries(ruleVariables)) environment.registerVariable({ name, schema });
// Allow `plan.to == 3`: all numeric variables are doubles, and CEL has no `==` between double and int. The library
// derives `!=` from this operator.
environment.registerOperator('double == int', (a, b) => Number(a) === Number(b));
for (const [left, right] of [
  ['double', 'int'],
  ['int', 'double'],
] as const) {
  environment.registerOperator(`${left} + ${right}: double`, (a, b) => Number(a) + Number(b));
  environment.registerOperator(`${left} - ${right}: double`, (a, b) => Number(a) - Number(b));
  environment.registerOperator(`${left} * ${right}: double`, (a, b) => Number(a) * Number(b));
}

/** Parses, type-checks and compiles one condition. All errors are reported here, never during evaluation. */
export function compileRuleCondition(text: string): CompiledRuleCondition {
  try {
    const parsed = environment.parse(text);
    const checked = parsed.check();
    if (!checked.valid) return compileError(checked.error?.message ?? t`does not type-check`, meantVariable(text));
    if (checked.type !== 'bool') return compileError(t`evaluates to a ${checked.type}; it must be true or false`);
    return { ok: true, clauses: conjuncts(parsed.ast).map((node) => clauseOf(node, text)) };
  } catch (error) {
    // Catches both syntax errors from the CEL library and unsupported operators found while compiling.
    if (error instanceof Error) return compileError(error.message);
    throw error;
  }
}

const variableNames = Object.entries(ruleVariables).flatMap(([name, fields]) =>
  Object.keys(fields).map((field) => `${name}.${field}`),
);

/** The variable that the first unknown one in a condition is nearest to. */
function meantVariable(text: string): string | null {
  const used = text.replace(/"[^"]*"|'[^']*'/g, '').match(/(?<![\w.])[a-z]\w*\.\w+/gi);
  const unknown = used?.find((name) => !variableNames.includes(name));
  return unknown === undefined ? null : closestMatch(unknown, variableNames);
}

function compileError(message: string, meant: string | null = null): CompiledRuleCondition {
  const first = message.split('\n')[0]!;
  return {
    ok: false,
    message: first,
    hint:
      meant !== null
        ? t`did you mean ${meant}?`
        : t`variables: ${Object.keys(ruleVariables).join(', ')}; numbers compare with numbers`,
  };
}

export const operandsOf = (node: ASTNode): ASTNode[] =>
  node.op === 'value' ? [] : [node.args].flat(2).filter((operand) => typeof operand !== 'string');

function conjuncts(node: ASTNode): ASTNode[] {
  return node.op === '&&' ? node.args.flatMap(conjuncts) : [node];
}

function clauseOf(node: ASTNode, text: string): RuleClause {
  const evaluate = compileExpression(node);
  return { text: text.slice(node.start, node.end), ast: node, holds: (facts) => evaluate(facts) === true };
}

/** Compiles one node of a condition that has been type-checked. */
export function compileExpression(node: ASTNode): Evaluate {
  switch (node.op) {
    case 'value': {
      const value = typeof node.args === 'bigint' ? Number(node.args) : node.args;
      return () => value;
    }
    case 'id':
      return compileVariable(node.args);
    case '.':
      return compileDeclared(node.args[0], node.args[1]) ?? compileField(compileExpression(node.args[0]), node.args[1]);
    case '[]':
      return compileIndex(compileExpression(node.args[0]), compileExpression(node.args[1]));
    case '&&': {
      const [left, right] = node.args.map(compileExpression) as [Evaluate, Evaluate];
      return (facts) => left(facts) === true && right(facts) === true;
    }
    case '||': {
      const [left, right] = node.args.map(compileExpression) as [Evaluate, Evaluate];
      return (facts) => left(facts) === true || right(facts) === true;
    }
    case '!_': {
      const inner = compileExpression(node.args);
      return (facts) => inner(facts) !== true;
    }
    case '-_': {
      const inner = compileExpression(node.args);
      return (facts) => -(inner(facts) as number);
    }
    case '?:': {
      const [test, yes, no] = node.args.map(compileExpression) as [Evaluate, Evaluate, Evaluate];
      return (facts) => (test(facts) === true ? yes(facts) : no(facts));
    }
    case 'list': {
      const items = node.args.map(compileExpression);
      return (facts) => items.map((item) => item(facts));
    }
    case 'rcall':
      return compileMethod(node.args[0], compileExpression(node.args[1]), node.args[2].map(compileExpression));
    default:
      return compileBinary(node);
  }
}

function compileVariable(name: string): Evaluate {
  return (facts) => facts[name as keyof PolicyRuleVariableValues];
}

/**
 * Compiles a declared field such as `target.role`. The type check guarantees that it exists, so no runtime check is
 * needed.
 */
function compileDeclared(object: ASTNode, field: string): Evaluate | null {
  if (object.op !== 'id') return null;
  const name = object.args as keyof PolicyRuleVariableValues;
  return (facts) => (facts[name] as Readonly<Record<string, unknown>>)[field];
}

function compileField(object: Evaluate, field: string): Evaluate {
  return (facts) => fieldOf(object(facts), field);
}

function compileIndex(object: Evaluate, index: Evaluate): Evaluate {
  return (facts) => fieldOf(object(facts), String(index(facts)));
}

/** Reads own properties only, so that a label named `constructor` works like any other. */
function fieldOf(object: unknown, field: string): unknown {
  return Object.hasOwn(object as object, field) ? (object as Record<string, unknown>)[field] : '';
}

function compileMethod(name: string, receiver: Evaluate, parameters: Evaluate[]): Evaluate {
  const parameter = parameters[0] ?? (() => '');
  switch (name) {
    case 'startsWith':
      return (facts) => String(receiver(facts)).startsWith(String(parameter(facts)));
    case 'endsWith':
      return (facts) => String(receiver(facts)).endsWith(String(parameter(facts)));
    case 'contains':
      return (facts) => String(receiver(facts)).includes(String(parameter(facts)));
    default:
      throw new Error(`${name}() is not available in a policy; startsWith, endsWith and contains are`);
  }
}

function compileBinary(node: ASTNode): Evaluate {
  if (!Array.isArray(node.args) || node.args.length !== 2) throw new Error(`"${node.op}" is not available in a policy`);
  const [first, second] = node.args as [ASTNode, ASTNode];
  const left = compileExpression(first);
  const right = compileExpression(second);
  const isSame = compileName(first, right) ?? compileName(second, left) ?? ((facts) => left(facts) === right(facts));
  switch (node.op) {
    case '==':
      return isSame;
    case '!=':
      return (facts) => !isSame(facts);
    case '<':
      return (facts) => (left(facts) as number) < (right(facts) as number);
    case '<=':
      return (facts) => (left(facts) as number) <= (right(facts) as number);
    case '>':
      return (facts) => (left(facts) as number) > (right(facts) as number);
    case '>=':
      return (facts) => (left(facts) as number) >= (right(facts) as number);
    case '+':
      return (facts) => (left(facts) as number) + (right(facts) as number);
    case '-':
      return (facts) => (left(facts) as number) - (right(facts) as number);
    case '*':
      return (facts) => (left(facts) as number) * (right(facts) as number);
    case 'in':
      return compileName(first, right) ?? ((facts) => isMember(left(facts), right(facts)));
    default:
      throw new Error(`"${node.op}" is not available in a policy`);
  }
}

/** Compares a target id with one name or a list of names, accepting short names such as `worker` for `east/worker`. */
function compileName(node: ASTNode, names: Evaluate): ((facts: PolicyRuleVariableValues) => boolean) | null {
  if (node.op !== '.' || node.args[0].op !== 'id' || node.args[0].args !== 'target') return null;
  const field = targetIdFields.find((name) => name === node.args[1]);
  if (field === undefined) return null;
  const matchesName = (facts: PolicyRuleVariableValues, name: unknown) =>
    facts.isCalled?.(field, String(name)) ?? facts.target[field] === name;
  return (facts) => {
    const named = names(facts);
    if (typeof named === 'string') return matchesName(facts, named);
    return Array.isArray(named) ? named.some((name) => matchesName(facts, name)) : isMember(facts.target[field], named);
  };
}

function isMember(value: unknown, collection: unknown): boolean {
  return Array.isArray(collection) ? collection.includes(value) : Object.hasOwn(collection as object, String(value));
}
