import { parseDocument } from 'yaml';
import { parsePolicy } from '../agent/guard/parse-policy.ts';
import { grantsTrials } from '../agent/policy/grants-trials.ts';
import { withConfiguredNames } from '../agent/policy/lint/rule-defects.ts';
import { rulesOfRepair } from '../config/commands/unattended.ts';
import { customActionDefinitions } from '../config/custom-action-definitions.ts';
import { type AgentFiles, policyErrorsText, withRepairPlaybooks } from '../daemon/agent-files.ts';
import type { ScenarioCommands } from '../sim/scenario/commands-file.ts';

/** The agent's files as they would be once `homeostat review` had accepted a scenario's repairs. A rule that names one is kept. */
export function withScenarioRepairs(
  { policy, playbooks }: AgentFiles,
  repairs: ScenarioCommands['repairs'],
): AgentFiles {
  if (repairs.length === 0) return { policy, playbooks };
  const actions = repairs.map(({ name, workload, purpose = name, for: causes }) => ({
    ...{ name, workload, purpose, exec: [name], effects: [] },
    ...(causes && { for: causes }),
  }));
  const document = parseDocument(policy.text);
  if (!document.has('rules')) document.set('rules', document.createNode([]));
  for (const { name, unattended } of repairs) {
    if (policy.rules.some(({ grants }) => grants.has(`custom.${name}`))) continue;
    for (const rule of rulesOfRepair(name, unattended && grantsTrials(policy))) document.addIn(['rules'], rule);
  }
  const parsed = parsePolicy(String(document), policy.name, customActionDefinitions(actions));
  if (!parsed.ok) throw new Error(policyErrorsText(parsed));
  return {
    policy: withConfiguredNames(parsed.policy, policy.names),
    playbooks: withRepairPlaybooks(playbooks, { playbooks: [] }, actions),
  };
}
