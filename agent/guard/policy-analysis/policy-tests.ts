import { t } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { agentModes } from '../../../model/verdict.ts';
import type { Policy } from '../../policy/policy.ts';
import type { PolicyTest } from '../../policy/policy-schema.ts';
import { decideVerdictWithDangers } from '../decide.ts';
import { explainPolicyForAction, type PolicyExplanation } from './explain.ts';

export interface PolicyTestResult {
  readonly index: number;
  readonly name: string;
  readonly ok: boolean;
  /** The expected and the actual result, in one line. */
  readonly why: string;
  readonly hint: string | null;
}

/**
 * Runs the policy's inline tests against the real guard. Lowering `mode` is how operators rein the agent in, so it must
 * never make the file invalid: the tests run in the file's mode or a higher one, whichever fails the fewest.
 */
export function runPolicyTests(policy: Policy): PolicyTestResult[] {
  const failures = (results: readonly PolicyTestResult[]) => results.filter(({ ok }) => !ok).length;
  let best = policy.tests.map((test, index) => runTest(policy, test, index));
  for (const mode of agentModes.slice(agentModes.indexOf(policy.mode) + 1)) {
    if (failures(best) === 0) break;
    const results = policy.tests.map((test, index) => {
      const result = runTest({ ...policy, mode }, test, index);
      if ('mode' in test.facts) return result;
      return { ...result, why: t`${result.why} (in mode ${mode}; the file sets ${policy.mode})` };
    });
    if (failures(results) < failures(best)) best = results;
  }
  return best;
}

function runTest(policy: Policy, test: PolicyTest, index: number): PolicyTestResult {
  const name = test.name ?? `${index + 1} (${test.action} ${test.target})`;
  // Tests judge the rules as written, so that a lint finding never keeps a file from loading.
  const asWritten = { ...policy, suspendedBy: new Map() };
  const facts = { ...test.facts, at: test.at };
  const explained = explainPolicyForAction(test.action, test.target, asWritten, facts, decideVerdictWithDangers);
  if (!explained.ok) {
    const [problem] = explained.problems;
    return { index, name, ok: false, why: problem!.message, hint: problem!.hint };
  }
  const misses = missesOf(test, explained.explanation);
  const { rule, why } = explained.explanation;
  if (misses.length === 0) return { index, name, ok: true, why: t`${test.expect} by ${rule}`, hint: null };
  return { index, name, ok: false, why: misses.join('; '), hint: t`${rule} decided: ${renderStatement(why)}` };
}

function missesOf(test: PolicyTest, { effect, rule, approval, checks }: PolicyExplanation): string[] {
  const misses: string[] = [];
  if (effect !== test.expect) misses.push(t`expected ${test.expect}, got ${effect}`);
  // A verdict names its most lasting denial. Files that name the first one must keep loading.
  const firstDenial = checks.find((check) => !check.ok && check.effect === undefined)?.name.replace(/^rule\./, '');
  if (test.by !== undefined && rule !== test.by && firstDenial !== test.by)
    misses.push(t`expected ${test.by} to decide, got ${rule}`);
  const need = approval?.need ?? 0;
  if (test.need !== undefined && need !== test.need) misses.push(t`expected ${test.need} approvals, got ${need}`);
  return misses;
}
