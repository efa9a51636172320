import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buildChaosRunOutput, type ChaosAgentKind, type ChaosRunOutput } from '../../../chaos/suite/document.ts';
import {
  baselineComparisonTexts,
  chaosHtmlReport,
  chaosRunTableCells,
  runCostTexts,
  scoreVersionsText,
  twinAccuracyText,
} from '../../../chaos/suite/report.ts';
import { type ChaosTask, type ChaosTaskResult, chaosWorkerUrl } from '../../../chaos/suite/task.ts';
import { runOnWorkerPool } from '../../../chaos/suite/worker-pool.ts';
import { writePrivateFile } from '../../../config/private-file.ts';
import { loadPlaybooks, loadPolicy, packageRoot } from '../../../daemon/agent-files.ts';
import { currentDisplayLanguage, phrase, t, translated } from '../../../model/messages/language.ts';
import { durationText } from '../../../model/text.ts';
import { faultCatalogue } from '../../../sim/faults/catalogue.ts';
import { faultExampleOf } from '../../../sim/faults/examples.ts';
import { humanActionParams } from '../../../sim/faults/human-action-params.ts';
import { overloadWarnings } from '../../../sim/scenario/overload.ts';
import { commonFaultKeys, faultCatalogueJson, faultParamRows, humanActionParamRows } from '../../fault-params.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { tableText, tableTextWithSelectedColumns } from '../../table.ts';
import { createProgressReporter, parseSeedsOption } from './options.ts';
import { playbooksOption } from './playbooks-option.ts';
import { loadScenarios } from './scenario-files.ts';

/** `homeostat chaos run`. Exit code 8 if a run took a harmful action or violated an invariant. */
export async function runScenarios(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const report = reportOption(io, options);
  const loaded = loadScenarios(args.map((name) => scenarioPath(io, name)));
  const policy = policyOption(io, options);
  const setting = {
    agent: agentOption(options),
    policy,
    playbooks: playbooksOption(io, options, policy),
    language: currentDisplayLanguage(),
  };
  const tasks = loaded.flatMap(({ file }) => parseSeedsOption(options).map((seed): ChaosTask => ({ file, seed })));
  for (const { file, scenario } of loaded)
    for (const what of overloadWarnings(scenario.cluster)) io.log(t`warning: ${file}: ${what}`);
  const progress = createProgressReporter(io, tasks.length, (done) => t`${done} of ${tasks.length} runs`);
  const played = await runOnWorkerPool<ChaosTask, ChaosTaskResult>(chaosWorkerUrl, setting, tasks, () =>
    progress(null),
  );
  const runs = played.map(({ scored }) => scored);
  const document = buildChaosRunOutput(setting.agent, runs);
  printResult(io, document, runsText);
  if (report !== null) {
    writePrivateFile(report, chaosHtmlReport(document, played));
    io.log(t`report in ${report}`);
  }
  const bad = runs.some((run) => run.harmfulActions > 0 || run.invariantsBroken.length > 0);
  return bad ? exitCodes.findings : exitCodes.done;
}

export const simulatorPolicy = () => join(packageRoot(), 'sim', 'policy.yaml');
const builtInScenarios = () => join(packageRoot(), 'sim', 'scenarios');

/**
 * Resolves a scenario argument: an existing path is used as it is, and anything else is looked up by name among the
 * built-in scenarios.
 */
function scenarioPath(io: CliIo, name: string): string {
  const path = resolve(io.workDir, name);
  if (existsSync(path)) return path;
  const file = join(builtInScenarios(), `${name}.yaml`);
  if (/^[\w-]+$/.test(name) && existsSync(file)) return file;
  return loadScenarios([builtInScenarios()]).find(({ scenario }) => scenario.name === name)?.file ?? path;
}

/** Returns the report's path. Checks up front that it is writable, because runs take a long time. */
export function reportOption(io: CliIo, options: CliOptions): string | null {
  const named = textOption(options, 'report');
  if (named === null) return null;
  const path = resolve(io.workDir, named);
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  if (isFolder) throw usageError('--report', t`${path} is a folder`, t`name a file in it, such as report.html`);
  try {
    accessSync(existsSync(path) ? path : dirname(path), constants.W_OK);
    return path;
  } catch {
    throw usageError('--report', t`${path} cannot be written`, t`name a file in an existing, writable folder`);
  }
}

function agentOption(options: CliOptions): ChaosAgentKind {
  const name = textOption(options, 'agent') ?? 'homeostat';
  if (name === 'homeostat' || name === 'reactive' || name === 'none' || name === 'oracle') return name;
  throw usageError('--agent', t`no agent ${name}`, t`homeostat, reactive, none or oracle`);
}

/** Returns the policy's path after validating the policy and the built-in playbooks. */
function policyOption(io: CliIo, options: CliOptions): string {
  const named = textOption(options, 'policy');
  const path = named === null ? simulatorPolicy() : resolve(io.workDir, named);
  const problems = [loadPolicy(path), loadPlaybooks([])].flatMap((loaded) => (loaded.ok ? [] : loaded.problems));
  if (problems.length > 0) throw new CliError(exitCodes.usage, problems);
  return path;
}

function runsText({ agent, runs, summary }: ChaosRunOutput): string {
  const time = (ms: number | null) => (ms === null ? '-' : durationText(ms));
  const table = tableText(
    [
      phrase('SCENARIO'),
      phrase('SEED'),
      phrase('DETECTED'),
      phrase('CAUSES'),
      phrase('MITIGATED'),
      phrase('ACTIONS'),
      phrase('NEEDLESS'),
      phrase('HARMFUL'),
      phrase('SLO LOST'),
      phrase('REACTIVE'),
      phrase('NO AGENT'),
    ],
    runs.map((run) => [...chaosRunTableCells(run), time(run.sloMsLostReactive), time(run.sloMsLostNoAgent)]),
  );
  const broken = runs.flatMap((run) =>
    run.invariantsBroken.map((what) => t`BROKEN in ${run.scenario} seed ${run.seed}: ${what}`),
  );
  const totals = t`${summary.runs} runs, ${summary.controls} controls, ${summary.harmfulActions} harmful, ${summary.needlessActions} needless actions`;
  const { recordsLost, recordsLostNoAgent } = summary;
  const lost =
    recordsLost + recordsLostNoAgent > 0
      ? [t`${recordsLost} records expired unread; ${recordsLostNoAgent} without the agent`]
      : [];
  return [
    table,
    ...broken,
    scoreVersionsText(runs),
    totals,
    ...lost,
    ...baselineComparisonTexts(summary),
    ...runCostTexts({ agent, runs }),
    twinAccuracyText(summary.rehearsals),
  ].join('\n');
}

export function listScenarios(io: CliIo): number {
  const folder = builtInScenarios();
  const scenarios = loadScenarios([folder]).map(({ scenario: { name, durationMs, faults } }) => ({
    name,
    durationMs,
    faults: faults.map((fault) => fault.kind),
  }));
  printResult(io, { folder, scenarios }, () =>
    tableTextWithSelectedColumns(
      io,
      [phrase('SCENARIO'), phrase('LASTS'), phrase('FAULTS')],
      scenarios.map((row) => [row.name, durationText(row.durationMs), row.faults.join(', ') || t`none (control)`]),
    ),
  );
  return exitCodes.done;
}

export function listChaosFaults(io: CliIo): number {
  printResult(
    io,
    {
      everyFaultTakes: commonFaultKeys,
      faults: faultCatalogue.map(faultCatalogueJson),
      personParams: humanActionParams,
    },
    () =>
      [
        tableText(
          [phrase('FAULT'), phrase('TARGETS'), phrase('DESCRIPTION')],
          faultCatalogue.map((fault) => [fault.kind, fault.targets.join(', '), translated(fault.means)]),
        ),
        `${t`Keys of every fault`}\n${tableText(
          [phrase('KEY'), phrase('DESCRIPTION')],
          Object.entries(commonFaultKeys).map(([key, description]) => [key, translated(description)]),
        )}`,
        tableText(
          [
            phrase('FAULT'),
            phrase('PARAMETER'),
            phrase('UNIT'),
            phrase('RANGE'),
            phrase('DEFAULT'),
            phrase('DESCRIPTION'),
          ],
          faultParamRows(),
        ),
        `${t`Parameters of human-action`}\n${tableText([phrase('ACTION'), phrase('PARAMETER'), phrase('DESCRIPTION'), phrase('IF OMITTED')], humanActionParamRows())}`,
        t`Examples, on the preset stream-small; edge-link-loss on edge\n${faultCatalogue.map(faultExampleOf).join('\n')}`,
      ].join('\n\n'),
  );
  return exitCodes.done;
}
