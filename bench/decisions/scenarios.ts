import { join } from 'node:path';
import { simulateScenario } from '../../chaos/run.ts';
import { alwaysSucceedingPager } from '../../chaos/suite/paging-invariant.ts';
import { chaosAgentFiles } from '../../chaos/suite/task.ts';
import { loadScenarios } from '../../cli/commands/chaos/scenario-files.ts';
import type { AgentFiles } from '../../daemon/agent-files.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { type DecisionCase, decisionRows } from './rows.ts';

const simFolder = join(import.meta.dirname, '../../sim');
const people = [{ afterMs: 10_000, answer: 'approve' }] as const;

function simulate(scenario: Scenario, files: AgentFiles): string[] {
  const { world, rows } = simulateScenario(scenario, 1, { ...files, notifiers: [alwaysSucceedingPager] });
  const records = rows.map(({ record }) => record);
  return [`${Math.round(world.truth.sloMsLost / 1_000)}s of SLO time lost`, ...decisionRows(records, world.startMs)];
}

/** The built-in scenarios with seed 1: as they are, and under `ask@2` with an approver. */
export function scenarioCases(): DecisionCase[] {
  const own = chaosAgentFiles(join(simFolder, 'policy.yaml'));
  const ask = chaosAgentFiles(join(import.meta.dirname, 'ask.yaml'));
  return loadScenarios([join(simFolder, 'scenarios')]).flatMap(({ scenario }) => [
    { name: `scenario/own/${scenario.name}`, play: () => simulate(scenario, own) },
    { name: `scenario/ask/${scenario.name}`, play: () => simulate({ ...scenario, people }, ask) },
  ]);
}
