import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { isForDrafting } from '../../config/commands/schema.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { CommandRun } from '../../model/investigation/container-command.ts';
import { t } from '../../model/messages/language.ts';
import type { CommandObservation } from '../../model/observation.ts';
import { LogRedactor } from '../../model/secrets/log-redactor.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import type { ContainerAccessOf } from '../container-access.ts';
import { resolveCredentials } from './credentials.ts';
import type { Reading } from './readings.ts';

export type ReadingResult = Pick<CommandObservation, 'result' | 'lines' | 'problem' | 'gauge' | 'instanceId' | 'cpuMs'>;

export interface ReadingPorts {
  readonly containerOf: ContainerAccessOf;
  /** The path of `commands.yaml`. */
  readonly commandsFile: string;
}

const unknown = (why: string): ReadingResult => ({ result: 'unknown', lines: [], problem: sanitizeText(why) });

/** Runs an accepted entry once, and returns its result redacted and bounded. It never throws. */
export async function runReading(monitor: Monitor, reading: Reading, ports: ReadingPorts): Promise<ReadingResult> {
  const { workload, exec, user, workdir, container, credentials } = reading.entry;
  const { inventory } = monitor;
  const workloadId = inventory && idNamed([inventory], 'workload', workload);
  if (!inventory || !workloadId) return unknown(t`no single workload is named ${workload}`);
  // The oldest replica is the same from run to run, so that its outputs can be compared. One that has not passed its first
  // health check can run a command too.
  const [instance] = (indexInventory(inventory).instancesOfWorkload.get(workloadId) ?? [])
    .filter(({ state }) => state === 'running' || state === 'starting')
    .sort(
      (a, b) => Number(isInstanceReady(b)) - Number(isInstanceReady(a)) || (a.startedAtMs ?? 0) - (b.startedAtMs ?? 0),
    );
  if (instance === undefined) return unknown(t`no replica of ${workloadId} is running`);
  const access = ports.containerOf(monitor, instance.id);
  if (access === undefined) return unknown(t`the agent cannot run commands in ${instance.id}`);
  const resolved = resolveCredentials(credentials, ports.commandsFile);
  if (!resolved.ok) return unknown(resolved.problem);
  const command = { exec, env: resolved.env, user, workdir, timeoutMs: reading.timeoutMs, needsShell: true };
  return access.run(command, { container }).then(
    (run) => ({
      ...resultOf(reading, run),
      lines: shownLines(reading, run.lines),
      instanceId: instance.id,
      cpuMs: run.cpuMs,
    }),
    ({ message }: Error) => unknown(t`it could not be started: ${message}`),
  );
}

/** How shells, `timeout` and `env` report a program that is not there. A script may then exit with any code. */
const notFound =
  /^\S*sh: (line )?(\d+: )?(exec: )?\S+: (command )?not found$|^(timeout|env): (failed to run command |can't execute )?\S+: No such file/;

function resultOf({ list }: Reading, run: CommandRun): Omit<ReadingResult, 'lines'> {
  if (run.end !== 'exited') {
    const result = run.end === 'timed-out' ? 'failed' : run.end === 'missing' ? 'missing' : 'unknown';
    return { result, problem: sanitizeText(run.why) };
  }
  if (run.code === 127 || (run.code !== 0 && run.lines.some((line) => notFound.test(line))))
    return { result: 'missing', problem: t`a program that it calls is not in the image` };
  if (run.code !== 0) return { result: 'failed', problem: t`exit code ${run.code}` };
  if (list !== 'gauges') return { result: 'passed' };
  const gauge = gaugeIn(run.lines);
  return gauge
    ? { result: 'passed', gauge }
    : { result: 'failed', problem: t`it must print two numbers: a quantity, and then a limit above 0` };
}

/** The numbers may share a line. Other lines, such as a client's warnings, are ignored. */
function gaugeIn(lines: readonly string[]): ReadingResult['gauge'] {
  const numbers = lines
    .map((line) => line.trim().split(/[\s|,/]+/))
    .filter((words) => words.every((word) => /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(word)))
    .flatMap((words) => words.map(Number));
  const [used = Number.NaN, limit = Number.NaN] = numbers;
  return numbers.length === 2 && numbers.every(Number.isFinite) && limit > 0 ? { used, limit } : undefined;
}

/** An inspection prints its most important lines first, and a probe says last why it failed. */
function shownLines({ list, entry }: Reading, lines: readonly string[]): string[] {
  const linesMax = isForDrafting(entry) ? 200 : 40;
  const redactor = new LogRedactor();
  const read = list === 'probes' ? lines : lines.slice(0, linesMax);
  const shown = read
    .map((line) => redactor.redact('', line.replaceAll('\t', '  ')))
    .slice(-linesMax)
    .map(sanitizeText);
  const leftOut = lines.length - shown.length;
  const note = leftOut > 0 ? [t`… ${leftOut} lines are left out`] : [];
  return list === 'probes' ? [...note, ...shown] : [...shown, ...note];
}
