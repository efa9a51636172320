import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import { withConfiguredNames } from '../../../agent/policy/lint/rule-defects.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { lintPolicy } from '../../../agent/policy/policy-reader.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import type { Config } from '../../../config/config.ts';
import { configuredNamesOf, loadConfiguredPlaybooks } from '../../../daemon/agent-files.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Problem } from '../../../model/problem.ts';
import type { CliIo } from '../../io.ts';

/** What `run` would refuse in the configured playbooks, and what lint finds in them and in the policy. */
export function checkAgentFiles(io: CliIo, config: Config, policy: Policy | null): IntegrationCheckFinding[] {
  const causes = declaredCauseIds(io.integrations, config.causes, config.profiles);
  const loaded = loadConfiguredPlaybooks(config, io.integrations, false);
  const playbooks = loaded.ok ? loaded.playbooks : [];
  const errors = loaded.ok ? [] : loaded.problems;
  const names = errors.length > 0 ? null : configuredNamesOf(causes, playbooks);
  const warnings = policy === null ? [] : lintPolicy(withConfiguredNames(policy, names), config.policy, Date.now());
  return [
    ...findingsOf('WARN', phrase('policy'), warnings),
    ...findingsOf('FAIL', phrase('playbooks'), errors),
    ...findingsOf(
      'WARN',
      phrase('playbooks'),
      playbooks.flatMap((playbook) => playbook.warnings ?? []),
    ),
  ];
}

function findingsOf(result: 'WARN' | 'FAIL', what: string, problems: readonly Problem[]): IntegrationCheckFinding[] {
  return problems.map(({ where, message, hint }) => ({ result, what, says: `${where}: ${message}`, fix: hint }));
}
