import { resolve } from 'node:path';
import { surveyRisks } from '../../../chaos/risks/survey.ts';
import type { Config } from '../../../config/config.ts';
import { writePrivateFile } from '../../../config/private-file.ts';
import { type AgentFiles, loadAgentFiles } from '../../../daemon/agent-files.ts';
import { t } from '../../../model/messages/language.ts';
import { readScenario } from '../../../sim/read-scenario.ts';
import type { Scenario } from '../../../sim/scenario.ts';
import { riskReportHtml, riskReportText } from '../../../views/risks/report.ts';
import { loadConfig, loadConfigIfPresent } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textLayoutOf, textOption } from '../../io.ts';
import { fetchCapture } from './capture.ts';
import { reportOption, simulatorPolicy } from './chaos.ts';
import { createProgressReporter } from './options.ts';
import { playbooksOption } from './playbooks-option.ts';

/** `homeostat chaos risks`. Exit code 8 if a fault breaks an SLO or its effect is unknown. */
export async function chaosRisksCommand(io: CliIo, [file]: readonly string[], options: CliOptions): Promise<number> {
  const reportFile = reportOption(io, options);
  const { config, scenario } = await (file === undefined ? fromAgent(io) : fromFile(io, file));
  const report = await surveyRisks(scenario, agentFiles(io, config, options), {
    playsAll: options.all === true,
    onStage: (title, faults) => progressBar(io, title, faults),
  });
  printResult(io, report, () => riskReportText(report, textLayoutOf(io).width));
  if (reportFile !== null) {
    writePrivateFile(reportFile, riskReportHtml(report));
    io.log(t`report in ${reportFile}`);
  }
  return report.risks.length + report.unknown.length > 0 ? exitCodes.findings : exitCodes.done;
}

async function fromAgent(io: CliIo): Promise<{ config: Config; scenario: Scenario }> {
  const config = loadConfig(io);
  const { scenario, warnings } = await fetchCapture(config);
  for (const warning of warnings) io.log(warning);
  return { config, scenario };
}

function fromFile(io: CliIo, file: string): { config: Config | null; scenario: Scenario } {
  const parsed = readScenario(resolve(io.workDir, file));
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.errors);
  if (parsed.scenario.faults.length > 0) io.log(t`the faults in ${file} are left out; homeostat chaos run plays them`);
  return { config: loadConfigIfPresent(io), scenario: parsed.scenario };
}

function agentFiles(io: CliIo, config: Config | null, options: CliOptions): AgentFiles {
  const named = textOption(options, 'policy');
  const policy = named ? resolve(io.workDir, named) : (config?.policy ?? simulatorPolicy());
  if (!named && !config)
    io.log(t`no homeostat.yaml was found, so the simulator's policy is used; pass yours with --policy`);
  const extraPlaybooks = [config, playbooksOption(io, options, policy)].flatMap((from) => from?.extraPlaybooks ?? []);
  const loaded = loadAgentFiles({ playbooks: [], ...config, policy, extraPlaybooks }, io.integrations);
  if (!loaded.ok) throw new CliError(exitCodes.usage, loaded.problems);
  return loaded.files;
}

const barWidth = 24;

/** Redraws one line on a terminal, and logs a few lines otherwise. */
function progressBar(io: CliIo, title: string, total: number): () => void {
  const line = (done: number) =>
    `[${'#'.repeat((barWidth * done) / total).padEnd(barWidth, '-')}] ${done}/${total} ${title}`;
  const { stderr } = io.streams;
  if (!stderr.isTTY) {
    const report = createProgressReporter(io, total, line);
    return () => report(null);
  }
  let done = 0;
  const draw = () => stderr.write(`\r\u001b[K${done < total ? line(done++) : ''}`);
  draw();
  return draw;
}
