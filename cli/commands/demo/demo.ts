import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { createRunProgressPrinter } from '../../../chaos/progress.ts';
import { type SteppedSimulation, simulateScenario, startSteppedSimulation } from '../../../chaos/run.ts';
import { buildChaosRunOutput } from '../../../chaos/suite/document.ts';
import type { ChaosRunScore } from '../../../chaos/suite/score.ts';
import { type AgentFiles, loadAgentFiles, packageRoot } from '../../../daemon/agent-files.ts';
import { t } from '../../../model/messages/language.ts';
import { parseScenario, type Scenario } from '../../../sim/scenario.ts';
import { createTrueSeriesRecorder } from '../../../sim/series-log.ts';
import { compareDemoDay, type DemoDayComparison } from './day-comparison.ts';
import { demoReportHtml } from './report.ts';
import { demoSummaryLines } from './summary.ts';

/** Destinations of the demo's summary and report. */
export interface DemoOutput {
  /** Prints one line, given without its newline. */
  readonly out: (text: string) => void;
  /** The HTML report is written to `reports` in this directory. */
  readonly workDir: string;
}

export interface DemoOptions extends DemoOutput {
  readonly seed: number;
  readonly json: boolean;
}

/**
 * Runs the real agent through a scripted day on the simulated cluster, in virtual time.
 * @returns 0 only if the cluster ended healthy and every invariant held
 */
export function runDemo({ seed, json, out, workDir }: DemoOptions): number {
  const { scenario, files } = demoSetup(false);
  const printProgress = createRunProgressPrinter(json ? () => {} : out);
  const series = createTrueSeriesRecorder();
  const run = simulateScenario(scenario, seed, {
    ...files,
    onRow: ({ record }) => printProgress(record),
    onWorld: series.watch,
  });
  const day = compareDemoDay(run, series);
  if (json) out(JSON.stringify(buildChaosRunOutput('homeostat', [day.scored])));
  else printSummary(day, { out, workDir });
  return exitCodeOf(day.scored);
}

function exitCodeOf({ mitigated, invariantsBroken, harmfulActions }: ChaosRunScore): number {
  return mitigated === true && invariantsBroken.length === 0 && harmfulActions === 0 ? 0 : 1;
}

function printSummary(day: DemoDayComparison, { out, workDir }: DemoOutput): void {
  out('');
  for (const line of demoSummaryLines(day)) out(line);
  const folder = join(workDir, 'reports');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `demo-${day.scored.seed}.html`);
  writeFileSync(file, demoReportHtml(day));
  out(t`report         ${file}`);
}

/** The demo as a run that the TUI advances step by step. */
export interface SteppedDemo {
  readonly run: SteppedSimulation;
  /** Runs the remaining steps, prints the summary and returns the exit code. */
  finish(output: DemoOutput): number;
}

/** @param needsApproval whether the agent proposes plans for the user to approve instead of acting on its own */
export function startDemo(seed: number, needsApproval: boolean): SteppedDemo {
  const { scenario, files } = demoSetup(needsApproval);
  const series = createTrueSeriesRecorder();
  const run = startSteppedSimulation(scenario, seed, {
    ...files,
    someoneCanAnswer: true,
    onWorld: series.watch,
  });
  return {
    run,
    finish(output) {
      const day = compareDemoDay(run.finish(), series);
      printSummary(day, output);
      return exitCodeOf(day.scored);
    },
  };
}

const policyFile = () => join(packageRoot(), 'sim', 'policy.yaml');

/** One plan of the day needs an approval, so that the demo shows one. A simulated operator gives it unless the user does. */
function demoSetup(asksForAll: boolean): { scenario: Scenario; files: AgentFiles } {
  const [scenario, files] = [demoScenario(), loadDemoAgentFiles()];
  if (asksForAll) return { scenario, files: { ...files, policy: { ...files.policy, mode: 'propose' } } };
  const why = t`More replicas cost money, so a person decides.`;
  const rule = {
    id: 'ask-before-spending',
    effect: 'ask',
    actions: ['workload.scale'],
    when: 'diagnosis.cause == "load-surge"',
    why,
  };
  const text = readFileSync(policyFile(), 'utf8').replace('\nrules:\n', `$&  - ${JSON.stringify(rule)}\n`);
  const parsed = parsePolicy(text, policyFile());
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return {
    scenario: { ...scenario, people: [{ afterMs: 8_000, answer: 'approve' }] },
    files: { ...files, policy: parsed.policy },
  };
}

export function demoScenario(): Scenario {
  const file = join(packageRoot(), 'sim', 'demo-day.yaml');
  const parsed = parseScenario(readFileSync(file, 'utf8'), file);
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => `${error.where}: ${error.message}`).join('\n'));
  return parsed.scenario;
}

/** Loads the demo's policy and playbooks. Both ship with the product, so a validation error is a bug. */
export function loadDemoAgentFiles(): AgentFiles {
  const loaded = loadAgentFiles({ policy: policyFile(), playbooks: [] });
  if (!loaded.ok) throw new Error(loaded.problems.map((p) => `${p.where}: ${p.message}`).join('\n'));
  return loaded.files;
}
