import { resolve } from 'node:path';
import { type Capture, captureScenario } from '../../../chaos/capture/capture.ts';
import { checkFidelity, type Fidelity } from '../../../chaos/capture/fidelity.ts';
import type { Config } from '../../../config/config.ts';
import { writePrivateFile } from '../../../config/private-file.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import type { MeasuredCluster } from '../../../model/simulation/measured-cluster.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { durationText } from '../../../model/text.ts';
import type { Scenario } from '../../../sim/scenario.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, requiredOption, usageError } from '../../io.ts';
import { tableText } from '../../table.ts';

const timeoutMs = 60_000;
/** The file and the JSON output have them all. */
const rowsMax = 20;

/** Captures the cluster of the running agent. */
export async function fetchCapture(config: Config): Promise<Capture> {
  const answer = await getFromDaemon(config, '/v1/measured-cluster', timeoutMs);
  if (answer === null) throw noDaemonError(config);
  return captureScenario(responseBodyOrThrow(answer) as MeasuredCluster);
}

/** `homeostat chaos capture`. */
export async function captureCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const out = requiredOption(options, 'out');
  const file = resolve(io.workDir, out);
  const { yaml, scenario, warnings } = await fetchCapture(loadConfig(io));
  try {
    writePrivateFile(file, yaml, options.force === true ? 'w' : 'wx');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST')
      throw usageError('--out', t`${file} exists already`, t`name another file, or replace it with --force`);
    throw usageError('--out', t`${file} cannot be written`, t`name a file in an existing, writable folder`);
  }
  const { assumed = [], unmodelled = [], cluster } = scenario;
  const fidelity = checkFidelity(scenario);
  printResult(io, { file, warnings, fidelity, assumed, unmodelled }, () =>
    [
      [
        t`Wrote ${out}. Workloads: ${cluster.workloads.length}, nodes: ${cluster.nodes.length}, queues: ${cluster.queues.length}, SLOs: ${cluster.slos.length}.`,
        ...warnings,
      ],
      fidelityLines(fidelity),
      assumedLines(scenario),
      unmodelled.slice(0, rowsMax).map(({ target, why }) => t`Not modelled: ${target}: ${why}`),
      [t`Find its weak points with: homeostat chaos risks ${shellQuote(out)}`],
    ]
      .flatMap((lines) => lines.join('\n') || [])
      .join('\n\n'),
  );
  return exitCodes.done;
}

function fidelityLines({ comparisons, sloMsLost }: Fidelity): string[] {
  if (comparisons.length === 0) return [t`No load was measured, so the scenario cannot be compared with the cluster.`];
  const matching = comparisons.filter(({ matches }) => matches);
  const rows = [...comparisons.filter(({ matches }) => !matches), ...matching].slice(0, rowsMax).map((row) => {
    const { type, unit = '' } = wellKnownMetric(row.metric) ?? {};
    const suffix = type === 'counter' || unit.endsWith('/s') ? '/s' : unit === 'ms' ? ' ms' : '';
    const values = [row.measured, row.simulated].map((value) => (value === null ? '-' : `${value}${suffix}`));
    return [row.target, row.metric, ...values, row.matches ? t`yes` : t`no`];
  });
  return [
    t`A run without faults matches ${matching.length} of ${comparisons.length} measurements, and loses ${durationText(sloMsLost)} of SLO time.`,
    tableText([phrase('TARGET'), phrase('METRIC'), phrase('MEASURED'), phrase('SIMULATED'), phrase('MATCHES')], rows),
  ];
}

function assumedLines({ assumed = [] }: Scenario): string[] {
  const lines = [...Map.groupBy(assumed, ({ why }) => why)].map(([why, own]) => {
    const keys = new Set(own.map(({ path }) => path.replace(/^.*\./, '')));
    return `  ${[...keys].join(', ')} (${own.length}): ${why}`;
  });
  return lines.length === 0 ? [] : [t`Assumed, and marked in the file:`, ...lines];
}
