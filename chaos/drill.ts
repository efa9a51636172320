import { join } from 'node:path';
import type { Playbook } from '../agent/plan/playbooks/playbook.ts';
import { loadPolicy, packageRoot } from '../daemon/agent-files.ts';
import { parseScenario } from '../sim/scenario.ts';
import { createRunProgressPrinter } from './progress.ts';
import { simulateScenario } from './run.ts';

export interface DrillResult {
  readonly playbook: string;
  readonly plans: number;
  readonly succeeded: number;
  readonly mitigated: boolean;
}

/**
 * Tests one playbook on a simulated cluster. The real agent runs with only this playbook and with the simulator's
 * policy (sim/policy.yaml).
 */
export function runPlaybookDrill(
  playbook: Playbook,
  scenario: { readonly text: string; readonly file: string },
  out: (line: string) => void,
): DrillResult {
  const parsed = parseScenario(scenario.text, scenario.file);
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => `${error.where}: ${error.message}`).join('\n'));
  const policy = loadPolicy(join(packageRoot(), 'sim', 'policy.yaml'));
  if (!policy.ok) throw new Error(policy.problems.map((problem) => `${problem.where}: ${problem.message}`).join('\n'));
  const printProgress = createRunProgressPrinter(out);
  const { world, rows } = simulateScenario(parsed.scenario, 1, {
    policy: policy.policy,
    playbooks: [playbook],
    onRow: ({ record }) => printProgress(record),
  });
  return {
    playbook: playbook.name,
    plans: rows.filter(({ record }) => record.type === 'plan').length,
    succeeded: rows.filter(({ record }) => record.type === 'outcome' && record.result === 'succeeded').length,
    mitigated: world.truth.faults.every((fault) => fault.state === 'mitigated'),
  };
}
