import { Environment } from '@marcbachmann/cel-js';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compileRuleCondition } from '../../../agent/policy/conditions.ts';
import { type PolicyRuleVariableValues, ruleVariables } from '../../../agent/policy/rule-variables.ts';

const facts: PolicyRuleVariableValues = {
  action: { name: 'instance.restart', risk: 'low', reversible: true, capacity: 'gives' },
  target: {
    kind: 'instance',
    id: 'worker-1',
    role: 'worker',
    namespace: '',
    workload: 'worker',
    holdsData: false,
    node: 'node-1',
    zone: 'zone-a',
    site: 'site-1',
    state: 'running',
    healthy: false,
    labels: { tier: '0', constructor: 'x' },
  },
  plan: {
    bytes: Number.NaN,
    playbook: 'p',
    origin: 'rules',
    evidence: 'none',
    generic: false,
    targets: 1,
    to: Number.NaN,
    change: Number.NaN,
  },
  incident: { severity: 3 },
  diagnosis: { cause: 'instance-crash', confidence: 0.9, signals: 2 },
  data: { ageMs: 1_000 },
  cluster: { id: 'test', unhealthyRatio: 0.1 },
  rehearsal: { status: 'none', sparedMs: 0, recoversAlone: Number.NaN },
  record: { succeeded: 3, failed: 0, lowerBound: 0.4 },
  errorBudget: { ratio: 1 },
};

function holds(text: string): boolean {
  const compiled = compileRuleCondition(text);
  if (!compiled.ok) throw new Error(compiled.message);
  return compiled.clauses.every((clause) => clause.holds(facts));
}

test.each([
  ['target.role == "worker" && diagnosis.confidence >= 0.8 && diagnosis.signals >= 2', true],
  ['target.role != "worker" || !target.healthy', true],
  ['target.role in ["broker", "worker"]', true],
  ['"tier" in target.labels && target.labels["tier"] == "0"', true],
  ['target.labels.tier == "0"', true],
  ['target.labels["absent"] == "true"', false],
  ['target.labels["toString"] == ""', true],
  ['target.id.startsWith("worker-") && target.id.endsWith("1") && target.id.contains("ker")', true],
  ['action.reversible ? target.zone == "zone-a" : false', true],
  ['diagnosis.confidence * 2.0 - 0.5 > 1.0 && -diagnosis.confidence < 0.0', true],
  ['diagnosis.signals == 2 && 3 != diagnosis.signals', true],
  ['diagnosis.signals + 1 >= 3 && 2 * diagnosis.signals - 1 == 3', true],
])('%s', (text, expected) => {
  expect(holds(text)).toBe(expected);
});

test('every comparison with `plan.to` is false for an action without a count', () => {
  for (const operator of ['<', '<=', '>', '>=', '==']) expect(holds(`plan.to ${operator} 3`)).toBe(false);
});

test.each([
  ['target.rol == "worker"', 'No such key: rol'],
  ['targt.role == "worker"', 'Unknown variable: targt'],
  ['target.role == 3', 'no such overload'],
  ['target.role', 'evaluates to a string; it must be true or false'],
  ['target.role ==', 'Unexpected token'],
  ['size(target.role) > 3', 'not available'],
  ['target.id.matches("a+")', 'not available'],
  ['["a"].exists(x, x == "a")', 'not available'],
])('%s is refused: %s', (text, message) => {
  expect(compileRuleCondition(text)).toMatchObject({ ok: false, message: expect.stringContaining(message) });
});

test("compiled conditions agree with the CEL library's evaluator", async () => {
  const environment = new Environment({ unlistedVariablesAreDyn: false });
  for (const [name, schema] of Object.entries(ruleVariables)) environment.registerVariable({ name, schema });
  const text = fc.constantFrom(
    'target.role',
    'target.zone',
    'target.id',
    'diagnosis.cause',
    '"worker"',
    '"zone-a"',
    '"x"',
  );
  const number = fc.constantFrom(
    'diagnosis.confidence',
    'diagnosis.signals',
    'data.ageMs',
    'plan.to',
    '0.9',
    '2.0',
    '1000.0',
  );
  const truth = fc.constantFrom('target.healthy', 'action.reversible', 'true', 'false');
  const atom = fc.oneof(
    fc.tuple(text, fc.constantFrom('==', '!=', '<', '>='), text).map((parts) => parts.join(' ')),
    fc.tuple(number, fc.constantFrom('==', '!=', '<', '<=', '>', '>='), number).map((parts) => parts.join(' ')),
    fc.tuple(text, fc.array(text, { minLength: 1, maxLength: 3 })).map(([a, list]) => `${a} in [${list.join(', ')}]`),
    truth,
  );
  const { condition } = fc.letrec<{ condition: string }>((tie) => ({
    condition: fc.oneof(
      { depthSize: 'small' },
      atom,
      fc
        .tuple(tie('condition'), fc.constantFrom('&&', '||'), tie('condition'))
        .map(([a, op, b]) => `(${a}) ${op} (${b})`),
      tie('condition').map((inner) => `!(${inner})`),
      fc.tuple(tie('condition'), tie('condition'), tie('condition')).map(([a, b, c]) => `(${a}) ? (${b}) : (${c})`),
    ),
  }));
  await fc.assert(
    fc.property(condition, (source) => {
      expect(holds(source)).toBe(environment.evaluate(source, facts));
    }),
    { numRuns: 500, seed: 11 },
  );
});
