import { type ASTNode, serialize } from '@marcbachmann/cel-js';
import { compileExpression, operandsOf } from '../../policy/conditions.ts';
import { type Formula, formulaOf } from '../../policy/lint/formula.ts';
import { type PolicyRuleVariableValues, targetIdFields } from '../../policy/rule-variables.ts';
import { conjunction, disjunction, negated, opaqueAtom } from './formula.ts';

/** Rule variables, of which only some can be relied on. */
export interface PartialRuleFacts {
  readonly values: PolicyRuleVariableValues;
  /** Takes a name such as `target.role`. */
  isKnown(variable: string): boolean;
}

/** Evaluates what is known of a condition, and returns what remains. */
export function remainingCondition(node: ASTNode, facts: PartialRuleFacts): Formula {
  const remaining = (part: ASTNode) => remainingCondition(part, facts);
  if (node.op === '&&') return conjunction(node.args.map(remaining));
  if (node.op === '||') return disjunction(node.args.map(remaining));
  if (node.op === '!_') return negated(remaining(node.args));
  if (node.op === '?:') {
    const [test, yes, no] = node.args.map(remaining) as [Formula, Formula, Formula];
    return disjunction([conjunction([test, yes]), conjunction([negated(test), no])]);
  }
  if (!leaves.has(node)) leaves.set(node, leafOf(node));
  const { variables, evaluate, open } = leaves.get(node)!;
  return variables.every(facts.isKnown) ? evaluate(facts.values) === true : open;
}

const leaves = new WeakMap<ASTNode, ReturnType<typeof leafOf>>();

function leafOf(node: ASTNode) {
  const variables = variablesReadBy(node);
  const text = serialize(node);
  // Which short names and aliases an id equals depends on the cluster, and a bound must hold in every one.
  const readsId = targetIdFields.some((field) => variables.includes(`target.${field}`));
  const open = readsId ? opaqueAtom(text) : { ...formulaOf(node), text };
  return { variables, evaluate: compileExpression(node), open };
}

function variableOf(node: ASTNode): string | null {
  if (node.op === 'id') return node.args;
  return node.op === '.' && node.args[0].op === 'id' ? `${node.args[0].args}.${node.args[1]}` : null;
}

export function variablesReadBy(node: ASTNode): string[] {
  const variable = variableOf(node);
  return variable === null ? operandsOf(node).flatMap(variablesReadBy) : [variable];
}
