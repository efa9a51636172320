import type { AgentFiles } from '../../daemon/agent-files.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import type { DisplayLanguage } from '../../model/messages/language.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { simulateIdealAgent } from '../oracle/oracle.ts';
import { attachConventionalAutomation } from '../reactive/reactive.ts';
import { type FinishedSimulation, simulateScenario } from '../run.ts';
import { runWithoutAgent } from './baseline.ts';
import type { ChaosAgentKind } from './document.ts';
import { type ExpectedVsMeasured, expectedVsMeasured } from './expected-vs-measured.ts';
import { alwaysSucceedingPager } from './paging-invariant.ts';
import { loggedActionText, simulationLogLines } from './report.ts';
import { type ChaosRunScore, type NoAgentBaseline, scoreChaosRun } from './score.ts';
import { siblingWorkerUrl } from './worker-pool.ts';

/** The worker file that runs chaos tasks. */
export const chaosWorkerUrl = siblingWorkerUrl(import.meta.url, 'worker');

/**
 * One chaos run for a worker thread: a scenario file and a seed. The path is sent because a parsed scenario cannot be
 * passed between threads.
 */
export interface ChaosTask {
  readonly file: string;
  readonly seed: number;
}

export interface ChaosWorkerSettings {
  readonly agent: ChaosAgentKind;
  readonly policy: string;
  /** Playbooks besides the built-in ones, and what they may name. */
  readonly playbooks?: Partial<Parameters<typeof loadAgentFiles>[0]> | undefined;
  /** Language of the run logs. A new thread defaults to English. */
  readonly language?: DisplayLanguage;
  /** Saves the run with conventional automation, where nothing is compared with it. */
  readonly skipsReactive?: boolean;
}

/** A run's score and its log for the report: one line per journal record, or per action if there is no journal. */
export interface ChaosTaskResult {
  readonly scored: ChaosRunScore;
  readonly log: readonly string[];
  readonly saidWas: readonly ExpectedVsMeasured[];
}

function taskResultOf(run: FinishedSimulation, baseline: NoAgentBaseline): ChaosTaskResult {
  const scored = scoreChaosRun(run, baseline);
  const log = run.shell === null ? scored.actionLog.map(loggedActionText) : simulationLogLines(run);
  return { scored, log, saidWas: expectedVsMeasured(run.rows) };
}

/**
 * Reads the agent's files once and returns a function that runs a task.
 * @throws if a file is invalid
 */
export function chaosTaskRunner({
  agent,
  policy,
  playbooks,
  skipsReactive,
}: ChaosWorkerSettings): (task: ChaosTask) => ChaosTaskResult {
  const files = agent === 'homeostat' ? chaosAgentFiles(policy, playbooks) : null;
  return ({ file, seed }) => {
    const scenario = scenarioOf(file);
    const { baseline, scored } = runWithoutAgent(scenario, seed);
    if (agent === 'none') return { scored, log: [], saidWas: [] };
    if (agent === 'reactive') return taskResultOf(runReactive(scenario, seed), baseline);
    const run =
      files === null
        ? simulateIdealAgent({ scenario, seed })
        : simulateScenario(scenario, seed, { ...files, notifiers: [alwaysSucceedingPager] });
    if (skipsReactive) return taskResultOf(run, baseline);
    const { sloMsLost, replicaMs } = runReactive(scenario, seed).world.truth;
    return taskResultOf(run, { ...baseline, sloMsLostReactive: sloMsLost, replicaMsReactive: replicaMs });
  };
}

export function runReactive(scenario: Scenario, seed: number): FinishedSimulation {
  const world = createSimWorld({ scenario, seed });
  attachConventionalAutomation(world);
  world.runUntilMs(world.endMs);
  return { world, shell: null, rows: [] };
}

export function chaosAgentFiles(policy: string, added?: ChaosWorkerSettings['playbooks']): AgentFiles {
  const loaded = loadAgentFiles({ policy, playbooks: [], ...added });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ where, message }) => `${where}: ${message}`).join('\n'));
  return loaded.files;
}

function scenarioOf(file: string): Scenario {
  const parsed = readScenario(file);
  if (!parsed.ok) throw new Error(parsed.errors.map(({ where, message }) => `${where}: ${message}`).join('\n'));
  return parsed.scenario;
}
