import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { runPolicyTests } from '../../../agent/guard/policy-analysis/policy-tests.ts';
import { compilePolicy } from '../../../agent/policy/policy-reader.ts';
import { agentModes } from '../../../model/verdict.ts';

/** Runs the given tests of a policy that requires two approvals to drain a node. */
function resultsOf(...tests: string[]) {
  const compiled = compilePolicy(
    `
version: 1
name: tested
mode: autonomous
timezone: UTC
people: { oncall: { users: ["unix:maria", "unix:ivo"] } }
approval: { from: [oncall], need: 2, expires: 10m }
rules:
  - { id: drains, effect: ask, actions: [node.drain], why: "hours to finish" }
tests:
${tests.map((one) => `  - { action: node.drain, target: node-1, ${one} }`).join('\n')}
`,
    'policy.yaml',
  );
  if (!compiled.ok) throw new Error(JSON.stringify(compiled.problems));
  return runPolicyTests(compiled.policy);
}

test('a policy test passes if effect, rule and approvals are as expected', () => {
  expect(resultsOf('expect: ask, by: drains, need: 2')).toMatchObject([{ ok: true, why: 'ask by drains', hint: null }]);
});

test('a failing policy test lists every mismatch and the deciding rule', () => {
  const [effect, rest] = resultsOf('expect: auto', 'expect: ask, by: default, need: 1');
  expect(effect).toMatchObject({ ok: false, why: 'expected auto, got ask' });
  expect(rest).toMatchObject({
    ok: false,
    why: 'expected default to decide, got drains; expected 1 approvals, got 2',
    hint: 'drains decided: hours to finish',
  });
});

const inMode = (text: string, mode: string) => text.replace(/^mode: \w+/m, `mode: ${mode}`);

test.each(globSync(['sim/policy.yaml', 'examples/*/policy.yaml', 'examples/policies/*.yaml']))(
  'lowering the mode of %s keeps it valid',
  (file) => {
    const text = readFileSync(file, 'utf8');
    const own = agentModes.findIndex((mode) => inMode(text, mode) === text);
    for (const mode of agentModes.slice(0, own + 1))
      expect(parsePolicy(inMode(text, mode), file)).toMatchObject({ ok: true, policy: { mode } });
  },
);

test('in a lowered mode a wrong test still fails, and only that one; raising the mode can fail a test', () => {
  const problemsOf = (mode: string, ...tests: [string, string][]) => {
    const rules = [{ id: 'restart', effect: 'auto', actions: ['instance.restart'], why: 'replaceable' }];
    const cases = tests.map(([action, expected]) => ({ action, target: 'worker-1', expect: expected }));
    const parsed = parsePolicy(
      JSON.stringify({ version: 1, name: 'p', mode, timezone: 'UTC', rules, tests: cases }),
      'p',
    );
    return parsed.ok ? [] : parsed.problems.map(({ code }) => code);
  };
  expect(problemsOf('observe', ['instance.restart', 'auto'], ['instance.stop', 'auto'])).toEqual(['POLICY_TEST']);
  expect(problemsOf('observe', ['instance.restart', 'deny'])).toEqual([]);
  expect(problemsOf('guarded', ['instance.restart', 'deny'])).toEqual(['POLICY_TEST']);
});

test('the policy in the guide passes its own tests', () => {
  const [, text] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/guides/policy.md', 'utf8'))!;
  expect(parsePolicy(text!, 'policy.md')).toMatchObject({ ok: true, policy: { tests: { length: 4 } } });
});
