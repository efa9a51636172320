import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { runPolicyTests } from '../../../agent/guard/policy-analysis/policy-tests.ts';
import { withCustomActions } from '../../../agent/policy/custom-actions.ts';
import { withConfiguredNames } from '../../../agent/policy/lint/rule-defects.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { compilePolicy, lintPolicy, policyNotes } from '../../../agent/policy/policy-reader.ts';
import { t, term } from '../../../model/messages/language.ts';
import { loadConfig, readFileArgument } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { padToWidth } from '../../table.ts';
import { loadConfiguredNames, loadCustomActions } from './configured-names.ts';

/**
 * Loads the given policy file, or the configured one if `file` is null.
 * @throws CliError with all validation errors, exit code 2
 */
export function loadNamedPolicy(io: CliIo, file: string | null): Policy {
  const { path, text } = readFileArgument(io, file ?? loadConfig(io).policy);
  const parsed = parsePolicy(text, path, loadCustomActions(io));
  if (parsed.ok) return withConfiguredNames(parsed.policy, loadConfiguredNames(io));
  throw new CliError(exitCodes.usage, parsed.problems);
}

/** `homeostat policy lint`. With `--strict`, a warning gives exit code 8; a note never does. */
export function policyLintCommand(io: CliIo, args: readonly string[], options: CliOptions): number {
  const file = args[0] ?? loadConfig(io).policy;
  const policy = loadNamedPolicy(io, file);
  const warnings = lintPolicy(policy, file, Date.now());
  const notes = policyNotes(policy, file);
  const ok = options.strict !== true || warnings.length === 0;
  const summary = {
    ok,
    name: policy.name,
    mode: policy.mode,
    rules: policy.rules.length,
    tests: policy.tests.length,
    hash: policy.hash,
    // Scripts that predate `notes` and `--strict` look for the notes here.
    warnings: options.strict === true ? warnings : [...warnings, ...notes],
    notes,
  };
  printResult(io, summary, () =>
    [
      warnings.length > 0
        ? t`${policy.name} loads, with warnings: ${warnings.length}`
        : t`ok: ${policy.name}, mode ${term(policy.mode)}, ${policy.rules.length} rules, ${policy.tests.length} tests, version ${policy.hash.slice(0, 12)}`,
      ...warnings.map(({ where, message, hint }) => `${where}: ${t`warning: ${message}`}\n  ${hint}`),
      ...notes.map(({ where, message, hint }) => `${where}: ${t`note: ${message}`}\n  ${hint}`),
    ].join('\n'),
  );
  return ok ? exitCodes.done : exitCodes.findings;
}

/** `homeostat policy test`. Exit code 8 if a test fails. */
export function testPolicyFile(io: CliIo, args: readonly string[]): number {
  const { path, text } = readFileArgument(io, args[0] ?? loadConfig(io).policy);
  const compiled = compilePolicy(text, path);
  if (!compiled.ok) throw new CliError(exitCodes.usage, compiled.problems);
  const results = runPolicyTests(withCustomActions(compiled.policy, loadCustomActions(io)));
  const failed = results.filter((result) => !result.ok);
  printResult(io, { examples: results.length, failed: failed.length, results }, () =>
    [
      ...results.map((result) => `${padToWidth(result.ok ? t`ok` : t`FAIL`, 4)}  ${result.name}: ${result.why}`),
      t`${results.length - failed.length} of ${results.length} tests pass`,
    ].join('\n'),
  );
  return failed.length === 0 ? exitCodes.done : exitCodes.findings;
}
