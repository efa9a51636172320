import { isCustomActionName } from '../../model/actions/custom-action.ts';
import { t } from '../../model/messages/language.ts';
import type { Problem } from '../../model/problem.ts';
import { withCustomActions } from '../policy/custom-actions.ts';
import type { Policy } from '../policy/policy.ts';
import { compilePolicy } from '../policy/policy-reader.ts';
import { runPolicyTests } from './policy-analysis/policy-tests.ts';

export type ParsedPolicy =
  | { readonly ok: true; readonly policy: Policy }
  | { readonly ok: false; readonly problems: readonly Problem[] };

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
  const isJudged = (index: number) => customActions !== null || !isCustomActionName(policy.tests[index]?.action ?? '');
  const failures = runPolicyTests(policy).filter(({ ok, index }) => !ok && isJudged(index));
  if (failures.length === 0) return { ok: true, policy };
  const problems = failures.map(
    (failure): Problem => ({
      code: 'POLICY_TEST',
      message: t`test ${failure.name}: ${failure.why}`,
      where: compiled.where(['tests', failure.index]),
      hint: failure.hint,
    }),
  );
  return { ok: false, problems };
}
