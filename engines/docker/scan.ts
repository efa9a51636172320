import type { ContainerInspectInfo } from 'dockerode';
import type { ClusterScanContext, ClusterScanResult } from '../../agent/integration.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { t } from '../../model/messages/language.ts';
import type { LogLine } from '../../model/observation.ts';
import { minuteMs } from '../../model/time.ts';
import { createLazyDockerClient, dockerErrorMessage } from './client.ts';
import { type DockerClusterReader, dockerClusterReader } from './cluster-reader.ts';
import { composeProjects } from './compose-projects.ts';
import { containerInstanceIdOf } from './container.ts';
import { containerFault } from './container-faults.ts';
import { containerLog } from './log-lines.ts';
import { recentContainerLogs } from './queries.ts';
import { containerEdges } from './services.ts';

const tail = { lines: 300, linesMax: 30_000, spanMs: 2 * minuteMs };
const configReads = { countMax: 100, timeoutMs: 5_000 };

/**
 * Reads the containers and the ends of their logs once. Unlike the collector, it connects to no container.
 * @throws if the engine cannot be read, or no container has the label
 */
export async function scanDocker(
  socketPath: string,
  label: string,
  { clock, signal }: ClusterScanContext,
): Promise<ClusterScanResult> {
  if (socketPath.includes('://'))
    throw new Error(t`DOCKER_HOST or the Docker context names a remote engine; run Homeostat on that machine`);
  const docker = createLazyDockerClient({ socketPath });
  const reader = dockerClusterReader(docker, label, clock, null);
  const seen = await reader.read(signal);
  if (!seen.ok) throw new Error(seen.why);
  const { part } = seen.inventory;
  if (!part.workloads?.length && !part.conditions?.length) {
    const projects = (await composeProjects(await docker(), signal)).join(', ') || t`none`;
    throw new Error(t`no service has the label ${label}; Compose projects on this engine: ${projects}`);
  }
  const conditions = [...(part.conditions ?? [])];
  const logs: LogLine[][] = [];
  const notes: string[] = [];
  for (const container of reader.containers()) {
    const id = containerInstanceIdOf(container);
    const lines = await readLog(socketPath, container, signal).catch((error) => {
      notes.push(t`The log of ${id} was not read: ${dockerErrorMessage(error)}`);
      return [];
    });
    logs.push(lines);
    const instance = part.instances?.find((candidate) => candidate.id === id);
    const fault = instance && containerFault(instance, container, lines, clock.nowMs());
    if (fault) conditions.push(fault);
  }
  const edges = [
    ...(part.edges ?? []).filter(({ from }) => from.kind !== 'workload'),
    ...(await readEdges(reader, signal)),
  ];
  return { conditions, notes, inventory: { ...part, edges }, logs: logs.flat() };
}

/** The edges between workloads, with those that the snapshot lacks because no mounted file had been read. */
async function readEdges(reader: DockerClusterReader, signal: AbortSignal): Promise<TopologyEdge[]> {
  const { configs, removed } = reader;
  const containers = reader.containers();
  await configs.read(
    containers,
    configReads.countMax,
    AbortSignal.any([signal, AbortSignal.timeout(configReads.timeoutMs)]),
  );
  return containerEdges([...containers, ...removed.missed(containers)], (one) => configs.hostDigestsOf(one));
}

async function readLog(socketPath: string, container: ContainerInspectInfo, signal: AbortSignal): Promise<LogLine[]> {
  const log = containerLog(containerInstanceIdOf(container), '');
  const read = (count: number) => recentContainerLogs(socketPath, container.Id, signal, count);
  const timeOf = (line = '') => Date.parse(line.slice(0, line.indexOf(' ')));
  const last = await read(tail.lines);
  // A fault must be seen to last, which takes more lines of a busy log.
  const needed = Math.ceil((tail.lines * tail.spanMs) / (timeOf(last.at(-1)) - timeOf(last[0])));
  const lines = last.length >= tail.lines && needed > tail.lines ? await read(Math.min(needed, tail.linesMax)) : last;
  for (const line of lines) log.append(line, timeOf(line));
  return log.take();
}
