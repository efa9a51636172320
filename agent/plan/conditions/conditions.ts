import { type ASTNode, Environment } from '@marcbachmann/cel-js';
import { closestMatch } from '../../../config/closest-match.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import type { PredictedEffect } from '../../../model/plan.ts';
import { signalKinds } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { findSeries, lastSampleAtMs, lastSampleValue } from '../../monitor/series-store.ts';
import { operandsOf } from '../../policy/conditions.ts';
import { ruleVariables } from '../../policy/rule-variables.ts';
import { NoDataError, type PlaybookConditionFacts } from './condition-facts.ts';
import { conditionFunctions } from './condition-functions.ts';
import { ConditionTarget } from './condition-target.ts';
import { playbookMetricNames } from './metric-aliases.ts';

export { conditionFacts, type PlaybookConditionFacts } from './condition-facts.ts';

/*
 * Evaluates playbook conditions, which are CEL expressions (https://cel.dev) with `target` bound to one entity.
 * Missing data makes a value unknown: `false && unknown` is false, and `true && unknown` is unknown
 * (https://github.com/google/cel-spec, "Logical operators").
 */

/** A CEL namespace such as `series`. Holds the facts of the current evaluation and records the calls made. */
class Namespace {
  facts: PlaybookConditionFacts | null = null;
  asked: string[] = [];
}

const namespaceNames = [...new Set(conditionFunctions.map(({ signature }) => signature.split('.')[0]!))];
const typeName = (name: string) => `${name[0]!.toUpperCase()}${name.slice(1)}Functions`;
const namespaceTypes = new Map(namespaceNames.map((name) => [name, class extends Namespace {}]));
const environment = buildEnvironment();

function buildEnvironment(): Environment {
  const env = new Environment({ unlistedVariablesAreDyn: false });
  env.registerType('Entity', {
    ctor: ConditionTarget,
    fields: { ...ruleVariables.target, presentLabels: ruleVariables.target.labels },
  });
  env.registerVariable('target', 'Entity');
  for (const [name, ctor] of namespaceTypes) {
    env.registerType(typeName(name), { ctor, fields: {} });
    env.registerVariable(name, typeName(name));
  }
  for (const { signature, call } of conditionFunctions) {
    const name = signature.slice(0, signature.indexOf('('));
    env.registerFunction(
      signature.replace(/^[a-z]+/, (word) => typeName(word)),
      (self: Namespace, ...args: never[]) => {
        const value = call(self.facts!, ...args);
        self.asked.push(`${name} = ${typeof value === 'number' ? Number(value.toPrecision(4)) : value}`);
        return value;
      },
    );
  }
  // Times are plain ms, and can be compared with CEL durations.
  env.registerOperator('double < google.protobuf.Duration', (a: number, b: object) => a < Number(b));
  env.registerOperator('double <= google.protobuf.Duration', (a: number, b: object) => a <= Number(b));
  env.registerOperator('double > google.protobuf.Duration', (a: number, b: object) => a > Number(b));
  env.registerOperator('double >= google.protobuf.Duration', (a: number, b: object) => a >= Number(b));
  return env;
}

/**
 * Returns the validation error for an expression of the given type, or null. Everything that can be checked at load
 * time is checked here.
 */
export function validateExpression(
  text: string,
  type: 'bool' | 'double',
  metrics = playbookMetricNames,
): { readonly message: string; readonly hint: string } | null {
  try {
    const parsed = environment.parse(text);
    const checked = parsed.check();
    if (!checked.valid) return { message: firstLine(checked.error?.message), hint: functionHint(text) };
    if (checked.type !== type)
      return { message: t`is a ${checked.type}, should be a ${type}`, hint: translated(typeHints[type]) };
    return findUnknownName(parsed.ast, metrics);
  } catch (error) {
    // The library reports syntax errors by throwing.
    if (error instanceof Error) return { message: firstLine(error.message), hint: functionHint(text) };
    throw error;
  }
}

function firstLine(text: string | undefined): string {
  return (text ?? t`does not type-check`).split('\n')[0]!;
}

const typeHints = {
  bool: phrase('compare it with a value, such as > 0.5'),
  double: phrase('write a number as 2.0'),
} as const;

function functionHint(text: string): string {
  const names = conditionFunctions.map(({ signature }) => signature.slice(0, signature.indexOf('(')));
  for (const [called] of text.matchAll(/[a-z]+\.[A-Za-z]+(?=\()/g)) {
    if (names.includes(called)) continue;
    const near = closestMatch(called, names);
    return near === null ? t`functions: ${names.join(', ')}` : t`did you mean ${near}?`;
  }
  return (
    conditionFunctions.find(({ signature }) => text.includes(signature.slice(0, signature.indexOf('('))))?.signature ??
    t`functions: ${names.join(', ')}`
  );
}

const metricCalls = /^(last|limit|rate|usual|timeToLimitMs|monotonic|falling|outlier)$/;

/**
 * Finds a metric or signal kind that does not exist, so that a typo fails validation instead of looking like missing
 * data.
 */
function findUnknownName(
  node: ASTNode,
  metrics: readonly string[],
): { readonly message: string; readonly hint: string } | null {
  for (const call of nodesIn(node).filter((part) => part.op === 'rcall')) {
    const word = call.args[2][1];
    if (word?.op !== 'value' || typeof word.args !== 'string') continue;
    const isKind = call.args[0] === 'raised';
    if (!isKind && !metricCalls.test(call.args[0])) continue;
    const known: readonly string[] = isKind ? signalKinds : metrics;
    if (known.includes(word.args)) continue;
    const near = closestMatch(word.args, known);
    const what = isKind ? t`signal kind` : t`metric`;
    return {
      message: t`"${word.args}" is not a ${what}`,
      hint: near === null ? t`known: ${known.join(', ')}` : t`did you mean "${near}"?`,
    };
  }
  return null;
}

const nodesIn = (node: ASTNode): ASTNode[] => [node, ...operandsOf(node).flatMap(nodesIn)];

const parsedByText = new Map<string, ReturnType<Environment['parse']>>();
// Maximum number of cached parsed expressions, as a safeguard. The loaded playbooks normally have far fewer.
const parsedMax = 2_000;

/** The library tests for a key by reading it, and `target.labels` has a value for every key. */
const labelPresenceTest = /(\bin\s+|\bhas\(\s*)target\.labels\b/g;

/** Parses an expression that has been validated. */
export function parseExpression(text: string): ReturnType<Environment['parse']> {
  let parsed = parsedByText.get(text);
  if (parsed === undefined) {
    if (parsedByText.size >= parsedMax) parsedByText.clear();
    parsed = environment.parse(text.replace(labelPresenceTest, '$1target.presentLabels'));
    parsedByText.set(text, parsed);
  }
  return parsed;
}

function evaluate(
  text: string,
  target: EntityRef,
  facts: PlaybookConditionFacts,
): { readonly value: unknown; readonly asked: string[] } {
  const parsed = parseExpression(text);
  const context: Record<string, unknown> = { target: new ConditionTarget(target, facts) };
  const asked: string[] = [];
  for (const [name, Type] of namespaceTypes) {
    if (!text.includes(name)) continue;
    const namespace = new Type();
    namespace.facts = facts;
    namespace.asked = asked;
    context[name] = namespace;
  }
  return { value: parsed(context), asked };
}

/** Evaluates one condition; the value is null if data is missing. `why` contains the numbers that were used. */
export function evaluateCondition(
  condition: string,
  target: EntityRef,
  facts: PlaybookConditionFacts,
): { readonly value: boolean | null; readonly why: Statement } {
  try {
    const { value, asked } = evaluate(condition, target, facts);
    const [answer = ''] = asked;
    // If the condition is a single call on the target, show only that call's result, without repeating the condition.
    const isPlain = asked.length === 1 && condition === `${answer.split(' = ')[0]}(target)`;
    const why = statement('condition-found', { condition: isPlain ? null : condition, found: asked });
    return { value: value === true, why };
  } catch (error) {
    if (error instanceof NoDataError) return { value: null, why: error.why };
    throw error;
  }
}

/** Evaluates a numeric expression; null if data is missing. */
export function evaluateNumericExpression(
  expression: string,
  target: EntityRef,
  facts: PlaybookConditionFacts,
): number | null {
  try {
    const { value } = evaluate(expression, target, facts);
    return typeof value === 'number' && Number.isFinite(value) ? value : null;
  } catch (error) {
    if (error instanceof NoDataError) return null;
    throw error;
  }
}

/** The latest value of a predicted effect's metric, in the metric's unit. */
export function measurePredictedEffect(
  effect: PredictedEffect,
  monitor: Monitor,
  nowMs: number,
): { readonly value: number; readonly atMs: number } | null {
  const id = findSeries(monitor.series, effect.entity, effect.metric);
  if (id === null) return null;
  const value = lastSampleValue(monitor.series, id);
  const atMs = lastSampleAtMs(monitor.series, id);
  return value === null || atMs === null || atMs > nowMs ? null : { value, atMs };
}
