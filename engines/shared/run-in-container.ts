import {
  type CommandEnd,
  type CommandRun,
  type ContainerCommand,
  supervisorName,
} from '../../model/investigation/container-command.ts';
import { t } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { BoundedOutput } from './instance-commands.ts';
import { cleanUpScript, supervisorCodes, supervisorScript, variablesLine } from './supervisor-script.ts';

interface ProcessRequest extends Pick<ContainerCommand, 'exec' | 'env' | 'user' | 'workdir'> {
  readonly stdin?: string;
}

/** How an engine starts a process in one container. */
export interface ContainerProcesses {
  /** If false, it can write to the process's input instead. */
  readonly setsVariables: boolean;
  /**
   * Returns once the process may have started.
   * @throws if the engine refuses
   */
  start(request: ProcessRequest, signal: AbortSignal): Promise<StartedProcess>;
}

/** Reads a process to its end, and returns its exit code, or the runtime's message if it has none. */
type StartedProcess = (output: BoundedOutput, signal: AbortSignal) => Promise<number | string>;

/** For the supervisor to end a command, and for the engine to report that. */
const endingTakesMs = 4_000;

const runtimeRefusal = /OCI runtime|executable file .*not found|unable to (start container process|find user)/;
const missingProgram = /executable file .*not found|exec: \\?"[^"]+": stat /;
const greeting = new RegExp(`^${supervisorName} (\\d+)$`);

/**
 * The one way to run a command in a container: for looks, own actions and the entries of `commands.yaml`.
 * @param signal bounds only the wait for the engine to start it
 * @throws what `processes.start` throws
 */
export async function runInContainer(
  processes: ContainerProcesses,
  command: ContainerCommand,
  signal: AbortSignal,
): Promise<CommandRun> {
  const { exec, env = {}, user, workdir, timeoutMs, needsShell } = command;
  const usesStdin = !processes.setsVariables && Object.keys(env).length > 0;
  const place = { user, workdir, ...(usesStdin ? { stdin: variablesLine(env) } : { env }) };
  const seconds = Math.ceil(timeoutMs / 1_000);
  const supervised = [
    'sh',
    '-c',
    supervisorScript,
    supervisorName,
    String(seconds),
    usesStdin ? 'stdin' : '-',
    ...exec,
  ];
  const started = await start(processes, { ...place, exec: supervised }, signal);
  const startedAtMs = performance.now();
  const run = await read(started, command, 1_000 * seconds + endingTakesMs);
  const pid = greeting.exec(run.lines[0] ?? '')?.[1];
  if (pid !== undefined) {
    if (run.end === 'timed-out') await cleanUp(processes, pid, user);
    const { lines, isCut, ...end } = run;
    const { own, ...cost } = withoutTimes(lines.slice(1));
    return {
      ...supervisedEnd(end, command, own, performance.now() - startedAtMs),
      lines: masked(own, env),
      isCut,
      ...cost,
    };
  }
  if (run.end === 'timed-out')
    return { lines: [], isCut: false, end: 'lost', why: t`the engine did not start it in time` };
  if (run.end !== 'missing') return { ...run, lines: masked(run.lines, env) };
  if (needsShell || usesStdin) {
    const why = t`the image has no sh, which is needed to end a command that hangs; run it in another workload, or use an HTTP probe under \`slis\``;
    return { ...run, why };
  }
  const direct = await read(await start(processes, { ...place, exec }, signal), command, timeoutMs);
  return { ...direct, lines: masked(direct.lines, env) };
}

/** A request's signal would also close its stream later, so it is passed on only until the process has started. */
async function start(processes: ContainerProcesses, request: ProcessRequest, signal: AbortSignal) {
  signal.throwIfAborted();
  const starting = new AbortController();
  const abort = () => starting.abort(signal.reason);
  signal.addEventListener('abort', abort);
  try {
    return await processes.start(request, starting.signal);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

const notFinished = ({ timeoutMs }: ContainerCommand): CommandEnd => ({
  end: 'timed-out',
  why: t`not finished within ${timeoutMs} ms`,
});
const missing = ({ exec }: ContainerCommand): CommandEnd => ({ end: 'missing', why: t`the image has no ${exec[0]}` });

/** A command may exit with one of the supervisor's codes too, so each needs a second sign. */
function supervisedEnd(end: CommandEnd, command: ContainerCommand, lines: readonly string[], tookMs: number) {
  if (end.end !== 'exited') return end;
  if (end.code === supervisorCodes.missing && lines.length === 0) return missing(command);
  return end.code === supervisorCodes.timedOut && tookMs >= command.timeoutMs / 2 ? notFinished(command) : end;
}

async function read(started: StartedProcess, command: ContainerCommand, withinMs: number): Promise<CommandRun> {
  const [output, signal] = [new BoundedOutput(command.bytesMax), AbortSignal.timeout(withinMs)];
  const end = await started(output, signal).then(
    (code): CommandEnd => {
      const said = typeof code === 'string' ? code : code === 0 ? '' : (output.lines()[0] ?? '');
      if (missingProgram.test(said)) return missing(command);
      if (runtimeRefusal.test(said)) return { end: 'not-started', why: said.slice(-300) };
      return typeof code === 'number' ? { end: 'exited', code } : { end: 'lost', why: said.slice(-300) };
    },
    ({ message }: Error): CommandEnd => (signal.aborted ? notFinished(command) : { end: 'lost', why: message }),
  );
  const hasRun = end.end !== 'missing' && end.end !== 'not-started';
  return { ...end, lines: hasRun ? output.lines() : [], isCut: output.isFull };
}

/** The redactor leaves short and ordinary words alone, but these values are known to be credentials. */
function masked(lines: readonly string[], env: ContainerCommand['env'] = {}): string[] {
  const secrets = Object.values(env)
    .flatMap((value) => value.split(/\r?\n/))
    .filter((part) => part.trim() !== '')
    .sort((a, b) => b.length - a.length);
  return lines.map((line) => secrets.reduce((text, one) => text.replaceAll(one, '[secret]'), line));
}

/** Splits off the supervisor's last lines, which are missing if the output was cut, or if the container has ended. */
function withoutTimes(lines: readonly string[]): { readonly own: readonly string[]; readonly cpuMs?: number } {
  const at = lines.indexOf(supervisorName, -3);
  if (at < 0) return { own: lines };
  const times = [
    ...lines
      .slice(at)
      .join(' ')
      .matchAll(/(\d+)m ?(\d+(?:\.\d+)?)s/g),
  ];
  const cpuMs = sum(times.map(([, minutes, seconds]) => minuteMs * Number(minutes) + secondMs * Number(seconds)));
  return { own: lines.slice(0, lines.slice(0, at).findLastIndex((line) => line.trim() !== '') + 1), cpuMs };
}

/** A failure changes nothing for the caller, who is told that the command did not finish. */
async function cleanUp(processes: ContainerProcesses, pid: string, user: string | undefined): Promise<void> {
  const signal = AbortSignal.timeout(endingTakesMs);
  await processes
    .start({ exec: ['sh', '-c', cleanUpScript, 'sh', pid], user }, signal)
    .then((started) => started(new BoundedOutput(), signal))
    .catch(() => {});
}
