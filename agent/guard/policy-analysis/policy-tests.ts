import { t } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { type AgentMode, agentModes } from '../../../model/verdict.ts';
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
 * @param failuresMax no more tests run once this many have failed
 */
export function runPolicyTests(policy: Policy, failuresMax = Number.POSITIVE_INFINITY): PolicyTestResult[] {
  const failed = (results: readonly PolicyTestResult[]) => results.filter(({ ok }) => !ok).map(({ index }) => index);
  let best = runInMode(policy, policy.mode, policy.tests.keys(), failuresMax);
  for (const mode of agentModes.slice(agentModes.indexOf(policy.mode) + 1)) {
    // The failed tests go first, so a mode that mends none of them is given up at once.
    const known = failed(best);
    const results = runInMode(policy, mode, new Set([...known, ...policy.tests.keys()]), known.length);
    if (failed(results).length < known.length) best = results;
  }
  return best.sort((a, b) => a.index - b.index);
}

function runInMode(
  policy: Policy,
  mode: AgentMode,
  indexes: Iterable<number>,
  failuresMax: number,
): PolicyTestResult[] {
  // Tests judge the rules as written, so that a lint finding never keeps a file from loading.
  const asWritten = { ...policy, mode, suspendedBy: new Map() };
  const results: PolicyTestResult[] = [];
  let failures = 0;
  for (const index of indexes) {
    if (failures >= failuresMax) break;
    const test = policy.tests[index]!;
    const result = runTest(asWritten, test, index);
    if (!result.ok) failures += 1;
    const isRaised = mode !== policy.mode && !('mode' in test.facts);
    results.push(
      isRaised ? { ...result, why: t`${result.why} (in mode ${mode}; the file sets ${policy.mode})` } : result,
    );
  }
  return results;
}

function runTest(policy: Policy, test: PolicyTest, index: number): PolicyTestResult {
  const name = test.name ?? `${index + 1} (${test.action} ${test.target})`;
  const facts = { ...test.facts, at: test.at };
  const explained = explainPolicyForAction(test.action, test.target, policy, facts, decideVerdictWithDangers);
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
