import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { type SteppedSimulation, startSteppedSimulation } from '../../../chaos/run.ts';
import { buildChaosRunOutput } from '../../../chaos/suite/document.ts';
import { alwaysSucceedingPager } from '../../../chaos/suite/paging-invariant.ts';
import type { ChaosRunScore } from '../../../chaos/suite/score.ts';
import { type AgentFiles, loadAgentFiles, packageRoot } from '../../../daemon/agent-files.ts';
import { t } from '../../../model/messages/language.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { parseScenario, type Scenario } from '../../../sim/scenario.ts';
import { createTrueSeriesRecorder } from '../../../sim/series-log.ts';
import { hanging } from '../../../views/plain-text.ts';
import { compareDemoDay, type DemoDayComparison } from './day-comparison.ts';
import { stepsAfterDemo, type UserShell } from './next-command.ts';
import { createDemoProgressPrinter } from './progress.ts';
import { demoReportHtml } from './report.ts';
import { approvesAfterMs, demoPreset, scheduleDangerousProposal } from './script.ts';
import { demoSummaryLines, summaryWidth } from './summary.ts';

/** Destinations of the demo's summary, and of its report, which is written to `reports` in `workDir`. */
export interface DemoOutput extends UserShell {
  /** Prints one line, given without its newline. */
  readonly out: (text: string) => void;
}

/** The daemon's loop runs every second. This slower one fits the day into a minute, and only delays the agent. */
const tickMs = 5_000;

export interface DemoOptions extends DemoOutput {
  readonly seed: number;
  readonly json: boolean;
}

/**
 * Runs the real agent through a scripted day on the simulated cluster, in virtual time.
 * @returns 0 only if the cluster ended healthy and every invariant held
 */
export function runDemo({ seed, json, ...output }: DemoOptions): number {
  const day = startDemo(seed, json ? {} : { onRecord: createDemoProgressPrinter(output.out) }).finish();
  if (!json) return concludeDemo(day, output);
  output.out(JSON.stringify(buildChaosRunOutput('homeostat', [day.scored])));
  return exitCodeOf(day.scored);
}

function exitCodeOf({ mitigated, invariantsBroken, harmfulActions }: ChaosRunScore): number {
  return mitigated === true && invariantsBroken.length === 0 && harmfulActions === 0 ? 0 : 1;
}

/** Prints the summary, writes the report, and returns the exit code. */
export function concludeDemo(day: DemoDayComparison, output: DemoOutput): number {
  const { out, workDir } = output;
  out('');
  for (const line of demoSummaryLines(day)) out(line);
  const folder = join(workDir, 'reports');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `demo-${day.scored.seed}.html`);
  writeFileSync(file, demoReportHtml(day, output));
  out(t`report         ${file}`);
  for (const { what, why, command } of stepsAfterDemo(output))
    for (const line of ['', ...hanging('', `${what} ${why}`, summaryWidth), `  ${command}`]) out(line);
  return exitCodeOf(day.scored);
}

/** The demo as a run that the TUI advances step by step. */
export interface SteppedDemo {
  readonly run: SteppedSimulation;
  /** Runs the remaining steps, and then the day's baselines. */
  finish(): DemoDayComparison;
}

interface DemoSettings {
  /** No approver is simulated: only the user approves. */
  readonly asksForAll?: boolean;
  readonly scenario?: Scenario;
  readonly onRecord?: (record: AgentRecord) => void;
}

export function startDemo(seed: number, settings: DemoSettings): SteppedDemo {
  const { scenario, files } = demoSetup(settings);
  const series = createTrueSeriesRecorder();
  const run: SteppedSimulation = startSteppedSimulation(scenario, seed, {
    ...files,
    tickMs,
    someoneCanAnswer: true,
    notifiers: [alwaysSucceedingPager],
    onRow: ({ record }) => settings.onRecord?.(record),
    onWorld(world) {
      series.watch(world);
      scheduleDangerousProposal(world, () => run.api);
    },
  });
  return { run, finish: () => compareDemoDay(run.finish(), series) };
}

/** The preset as it is, and who may approve. */
const policyText = `version: 1
name: demo
extends: ${demoPreset}
timezone: UTC
people: { oncall: { users: ["unix:oncall"] } }
`;

function demoSetup({ asksForAll, scenario = demoScenario() }: DemoSettings): {
  scenario: Scenario;
  files: AgentFiles;
} {
  const parsed = parsePolicy(policyText, 'policy.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return {
    scenario: asksForAll ? scenario : { ...scenario, people: [{ afterMs: approvesAfterMs, answer: 'approve' }] },
    files: { ...loadDemoAgentFiles(), policy: parsed.policy },
  };
}

export function demoScenario(): Scenario {
  const file = join(packageRoot(), 'sim', 'demo-day.yaml');
  const parsed = parseScenario(readFileSync(file, 'utf8'), file);
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => `${error.where}: ${error.message}`).join('\n'));
  return parsed.scenario;
}

/** Loads the simulator's policy and the playbooks. Both ship with the product, so a validation error is a bug. */
export function loadDemoAgentFiles(): AgentFiles {
  const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!loaded.ok) throw new Error(loaded.problems.map((p) => `${p.where}: ${p.message}`).join('\n'));
  return loaded.files;
}
