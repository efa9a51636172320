import type Docker from 'dockerode';
import type { ContainerSubject } from '../../agent/integration.ts';
import type { CommandRun, ContainerCommand } from '../../model/investigation/container-command.ts';
import { type ContainerLog, type Inspection, searchedLinesMax } from '../../model/investigation/inspection.ts';
import type { Translate } from '../../model/messages/language.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { runInContainer } from '../shared/run-in-container.ts';
import { createLazyDockerClient } from './client.ts';
import { processesOfContainer } from './container-processes.ts';
import { learnContainerSecrets } from './container-secrets.ts';

const linesMax = 30;

/** The container may be newer than the last inventory, and so may its secrets. */
async function inspect(docker: Docker, name: string, abortSignal: AbortSignal) {
  const container = await docker.getContainer(name).inspect({ abortSignal });
  learnContainerSecrets(container);
  return container;
}

/** The container's recent health check results. Docker keeps the last five. */
export async function recentHealthChecks(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
  t: Translate,
): Promise<string[]> {
  const docker = await createLazyDockerClient({ socketPath })();
  const { State } = await inspect(docker, name, abortSignal);
  return (State.Health?.Log ?? []).map(({ End, ExitCode, Output }) =>
    `${new Date(End).toISOString()} ${ExitCode === 0 ? t`passed` : t`failed`} ${Output}`.trim(),
  );
}

/** The last lines of stdout and stderr, merged. Also works for an exited container. */
export async function recentContainerLogs(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
  tail = linesMax,
): Promise<string[]> {
  return (await readLog(socketPath, name, { tail, abortSignal })).lines;
}

/** Docker keeps one log across the restarts of a container, and removes it with the container. */
export async function containerLogSince(
  socketPath: string,
  name: string,
  fromMs: number,
  abortSignal: AbortSignal,
): Promise<Inspection<ContainerLog>> {
  const since = Math.floor(fromMs / 1_000);
  const { lines, createdAtMs } = await readLog(socketPath, name, { tail: searchedLinesMax, since, abortSignal });
  return {
    found: [{ container: name, lines }],
    gaps: createdAtMs > fromMs ? [`any container before ${name}, created ${new Date(createdAtMs).toISOString()}`] : [],
  };
}

async function readLog(
  socketPath: string,
  name: string,
  options: { tail: number; since?: number; abortSignal: AbortSignal },
) {
  const docker = await createLazyDockerClient({ socketPath })();
  const container = docker.getContainer(name);
  const { Config, Created } = await inspect(docker, name, options.abortSignal);
  const written = await container.logs({ stdout: true, stderr: true, timestamps: true, ...options });
  const lines = String(Config.Tty ? written : withoutFrameHeaders(written))
    .split(/\r?\n/)
    .filter((line) => line !== '');
  return { lines, createdAtMs: Date.parse(Created) };
}

export async function execInContainer(
  socketPath: string,
  { name, passesArguments }: Pick<ContainerSubject, 'name' | 'passesArguments'>,
  command: ContainerCommand,
  abortSignal: AbortSignal,
): Promise<CommandRun> {
  const docker = await createLazyDockerClient({ socketPath })();
  const { Id, Args } = await inspect(docker, name, abortSignal);
  const shared = passesArguments && { HOMEOSTAT_ARGUMENTS: Args.join('\n') };
  return runInContainer(processesOfContainer(docker.getContainer(Id), undefined, shared), command, abortSignal);
}

/** Leaves out the options of log and volume drivers, which may hold credentials under any name. */
const shownHostSettings =
  /^(Memory(Swap|Reservation)?|NanoCpus|Cpu(Quota|Period|setCpus)|PidsLimit|ShmSize|Ulimits|Tmpfs|ReadonlyRootfs|RestartPolicy|PortBindings|Dns|ExtraHosts|Cap(Add|Drop)|Sysctls)$/;

/** How a container was started, as `NAME: JSON` lines without secrets. */
export async function containerSettings(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
): Promise<Inspection> {
  const docker = await createLazyDockerClient({ socketPath })();
  const { Config, HostConfig, Mounts, NetworkSettings, State, Path, Args } = await inspect(docker, name, abortSignal);
  const line = ([key, value]: readonly [string, unknown]) =>
    `${key}: ${JSON.stringify(redactObjectSecrets(value, key))}`;
  const { Status, ExitCode, OOMKilled, StartedAt } = State;
  const general = Object.entries({
    image: Config.Image,
    command: [Path, ...Args],
    user: Config.User,
    state: { Status, ExitCode, OOMKilled, StartedAt, Error: State.Error },
    healthcheck: Config.Healthcheck,
    networks: Object.entries(NetworkSettings.Networks).map(([network, { Aliases }]) => ({ network, Aliases })),
  });
  const limits = Object.entries(HostConfig).filter(([key]) => shownHostSettings.test(key));
  const variables = (Config.Env ?? []).map((entry) => {
    const [key = '', ...value] = entry.split('=');
    return `env ${line([key, value.join('=')])}`;
  });
  return {
    found: [
      ...[...general, ...limits].filter(([, value]) => value && !/^(\[]|{})$/.test(JSON.stringify(value))).map(line),
      ...Mounts.map(({ Name, Source, Destination, RW }) =>
        line(['mount', { from: Name ?? Source, to: Destination, writable: RW }]),
      ),
      ...variables,
    ],
    gaps: ['files in the container, and settings changed at run time'],
  };
}

/** The client library copies the rest of its input for each frame, which takes gigabytes for a long log. */
export function withoutFrameHeaders(stream: Buffer): Buffer {
  const headerBytes = 8;
  const payloads: Buffer[] = [];
  for (let start = headerBytes; start <= stream.length;) {
    const end = start + stream.readUInt32BE(start - 4);
    payloads.push(stream.subarray(start, end));
    start = end + headerBytes;
  }
  return Buffer.concat(payloads);
}
