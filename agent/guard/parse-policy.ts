import { firstProblems } from '../../config/document.ts';
import { errorsMax, policyTestsMax } from '../../config/input-limits.ts';
import { isCustomActionName } from '../../model/actions/custom-action.ts';
import { t } from '../../model/messages/language.ts';
import type { Problem } from '../../model/problem.ts';
import { withCustomActions } from '../policy/custom-actions.ts';
import type { Policy } from '../policy/policy.ts';
import { compilePolicy } from '../policy/policy-reader.ts';
import { runPolicyTests } from './policy-analysis/policy-tests.ts';

export type ParsedPolicy =
  { readonly ok: true; readonly policy: Policy } | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Parses, validates and compiles a policy file, and runs its inline tests. All errors are reported together, each with
 * its line.
 * @param text YAML
 * @param fileName used only in error messages; no file is opened
 * @param customActions without them, a test of an owner's action cannot fail the file
 */
export function parsePolicy(
  text: string,
  fileName: string,
  customActions: Policy['customActions'] = null,
): ParsedPolicy {
  const compiled = compilePolicy(text, fileName);
  if (!compiled.ok) return compiled;
  const policy = customActions === null ? compiled.policy : withCustomActions(compiled.policy, customActions);
  const { tests, rules } = policy;
  const testsMax = Math.min(policyTestsMax.tests, Math.floor(policyTestsMax.timesRules / rules.length));
  if (tests.length > testsMax) {
    const message = t`${tests.length} tests are more than the limit of ${testsMax} for a policy with ${rules.length} rules`;
    const hint = t`keep the tests that matter most; they all run whenever the policy is loaded`;
    return { ok: false, problems: [{ code: 'POLICY_TOO_LARGE', message, where: compiled.where(['tests']), hint }] };
  }
  const isJudged = (index: number) => customActions !== null || !isCustomActionName(policy.tests[index]?.action ?? '');
  const failuresMax = errorsMax + 1 + tests.filter((_, index) => !isJudged(index)).length;
  const failures = runPolicyTests(policy, failuresMax).filter(({ ok, index }) => !ok && isJudged(index));
  if (failures.length === 0) return { ok: true, policy };
  const problems = failures.slice(0, errorsMax + 1).map(
    (failure): Problem => ({
      code: 'POLICY_TEST',
      message: t`test ${failure.name}: ${failure.why}`,
      where: compiled.where(['tests', failure.index]),
      hint: failure.hint,
    }),
  );
  return { ok: false, problems: firstProblems(problems) };
}
