import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { oneAtATime } from '../../model/cluster/rollout-pace.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { ClusterNode, EntityIdentity, InventoryPart, Workload } from '../../model/inventory.ts';
import { nullIfNotFound } from './client.ts';
import {
  type ContainerSettings,
  containerAddressOf,
  containerInstanceIdOf,
  containerRoleOf,
  containerToInstance,
  containerVersionOf,
  containerWorkloadIdOf,
  declaredReplicasOf,
  homeostatContainerLabels,
  parseDockerTimeMs,
} from './container.ts';
import type { ContainerInspections } from './container-inspections.ts';
import type { ContainerHistory } from './history.ts';
import { showsServiceSigns } from './one-shot.ts';
import { dockerHostAddressesOf, toContainerProfile } from './profile.ts';
import { dockerScaleRangeOf } from './scale-range.ts';
import { containerAliases, containerEdges, type MountedHostsOf } from './services.ts';
import { sourcesOfContainer } from './sources.ts';
import { type SwarmRole, swarmRoleOf } from './swarm.ts';
import { localVolumesOfContainers, storedDataOfContainers } from './volumes.ts';

/** The fields of `docker info` that are used. */
export interface DockerEngineInfo {
  readonly name: string;
  readonly cpuCores: number;
  readonly memoryBytes: number;
  readonly labels: Readonly<Record<string, string>>;
  /** When the engine started; null if unknown. */
  readonly upSinceMs: number | null;
  readonly swarmRole?: SwarmRole;
}

export interface DockerSnapshot {
  readonly info: DockerEngineInfo;
  /** Sorted by creation, oldest first. */
  readonly containers: readonly ContainerInspectInfo[];
}

/** Reads a fresh snapshot. Client errors propagate. */
export async function readDockerSnapshot(
  docker: Docker,
  clusterLabel: string,
  inspections: ContainerInspections,
  signal: AbortSignal,
): Promise<DockerSnapshot> {
  const [info, containers, upSinceMs] = await Promise.all([
    docker.info(),
    inspections.read(docker, clusterLabel, signal),
    readStart(docker),
  ]);
  return { info: { ...toEngineInfo(info), upSinceMs, swarmRole: swarmRoleOf(info) }, containers };
}

/**
 * Estimates when the Docker daemon started, from the default bridge network, which it recreates at each start. Null if
 * that network is disabled.
 */
async function readStart(docker: Docker): Promise<number | null> {
  const network: { Created?: string } | null = await docker.getNetwork('bridge').inspect().catch(nullIfNotFound);
  return network?.Created === undefined ? null : parseDockerTimeMs(network.Created);
}

function toEngineInfo(info: {
  Name: string;
  NCPU: number;
  MemTotal: number;
  Labels?: string[] | null;
}): Omit<DockerEngineInfo, 'upSinceMs'> {
  const labels = (info.Labels ?? []).map((text) => {
    const [key = '', ...value] = text.split('=');
    return [key, value.join('=')] as const;
  });
  return { name: info.Name, cpuCores: info.NCPU, memoryBytes: info.MemTotal, labels: Object.fromEntries(labels) };
}

/**
 * Builds the inventory of one Docker host. Its zone and site come from the Docker daemon's labels `homeostat.zone` and
 * `homeostat.site`.
 * @param missed removed containers that should exist, most recently removed first
 * @param lastAddressOf returns the last known address of a stopped or disconnected container
 */
export function toDockerInventory(
  { info, containers }: DockerSnapshot,
  history: ContainerHistory,
  missed: readonly ContainerSettings[] = [],
  lastAddressOf: (container: ContainerInspectInfo) => string | null = () => null,
  mountedHostsOf?: MountedHostsOf,
): InventoryPart {
  const siteId = info.labels['homeostat.site'] ?? 'default';
  const zoneId = info.labels['homeostat.zone'] ?? 'default';
  const instances = containers.map((container) =>
    containerToInstance(container, info.name, history.observe(container)),
  );
  const machine = dockerHostAddressesOf(info.name, containers);
  return {
    sites: [{ id: siteId, kind: 'core' }],
    zones: [{ id: zoneId, siteId }],
    nodes: [{ ...toNode(info, zoneId), localVolumes: localVolumesOfContainers([...containers, ...missed]) }],
    workloads: toWorkloads(containers, missed),
    instances,
    edges: [
      ...instances.map(({ id }) => runsOn(id, info.name)),
      ...containerEdges([...containers, ...missed], mountedHostsOf),
    ],
    aliases: containerAliases([...containers, ...missed]),
    identities: [
      { entity: { kind: 'node', id: info.name }, attributes: { 'host.name': info.name } },
      ...containers.map((one) => ({
        ...toIdentity(one, lastAddressOf(one)),
        profile: toContainerProfile(one, machine, lastAddressOf(one)),
      })),
    ],
  };
}

function toIdentity(container: ContainerInspectInfo, lastAddress: string | null): EntityIdentity {
  const address =
    container.Config.Labels[homeostatContainerLabels.address] ?? containerAddressOf(container) ?? lastAddress;
  return {
    entity: { kind: 'instance', id: containerInstanceIdOf(container) },
    attributes: { 'container.id': container.Id, ...(address === null ? {} : { 'server.address': address }) },
  };
}

const runsOn = (instanceId: string, nodeId: string): TopologyEdge => ({
  kind: 'runs-on',
  from: { kind: 'instance', id: instanceId },
  to: { kind: 'node', id: nodeId },
});

function toNode(info: DockerEngineInfo, zoneId: string): ClusterNode {
  const { name, cpuCores, memoryBytes, labels, upSinceMs } = info;
  // The node is always reported as ready, because Docker has just responded. If Docker is unreachable, the inventory
  // goes stale instead.
  const size = { cpuCores, memoryBytes, diskBytes: null };
  const up = upSinceMs === null ? {} : { upSinceMs };
  return { id: name, zoneId, state: 'ready', cordoned: false, ...size, ...up, labels };
}

function toWorkloads(containers: readonly ContainerSettings[], missed: readonly ContainerSettings[]): Workload[] {
  const members = Map.groupBy(containers, containerWorkloadIdOf);
  const missing = Map.groupBy(missed, containerWorkloadIdOf);
  return [...new Set([...members.keys(), ...missing.keys()])].map((id) => {
    const [own, gone] = [members.get(id) ?? [], missing.get(id) ?? []];
    const newest = own.at(-1) ?? gone[0]!;
    return {
      id,
      role: containerRoleOf(newest),
      desired: desiredReplicasOf(own, gone),
      version: containerVersionOf(newest),
      previousVersion: null,
      sources: sourcesOfContainer(newest),
      ...applicationOfLabels(newest.Config.Labels),
      pace: { ...oneAtATime, resizesInPlace: true, allowsCanary: true },
      scaleRange: dockerScaleRangeOf(own, gone),
      ...storedDataOfContainers([...own, ...gone]),
      ...(own.length + gone.length === 1 && !showsServiceSigns(newest, containers) && { mayBeJob: true }),
      labels: {},
    };
  });
}

/**
 * The workload's desired replica count, from the label on its newest container. Labels are immutable, so only the
 * newest container has the current count. Without the label, the count is the existing containers plus the missing
 * ones.
 * @param own containers of one workload, oldest first
 * @param missed its missing containers, most recently removed first
 */
export function desiredReplicasOf(
  own: readonly ContainerSettings[],
  missed: readonly ContainerSettings[] = [],
): number {
  const declared = declaredReplicasOf(own.length > 0 ? own : missed.slice(0, 1));
  return Number.isNaN(declared) ? own.length + missed.length : declared;
}

/** Where a container serves its own metrics. */
export interface ContainerMetricsEndpoint {
  readonly instanceId: string;
  /** Changes when the container restarts or is replaced. */
  readonly run: string;
  /** IPv4 on its network; null while it is stopped or disconnected. */
  readonly address: string | null;
  readonly metricsPort: number | null;
}

export function toMetricsEndpoint(
  container: ContainerInspectInfo,
  address: string | null,
  scrapesWorkers = true,
): ContainerMetricsEndpoint {
  const labels = container.Config.Labels;
  const port = Number(labels[homeostatContainerLabels.metricsPort]);
  const isLabelledWorker = scrapesWorkers && labels[homeostatContainerLabels.role] === 'worker';
  return {
    instanceId: containerInstanceIdOf(container),
    run: `${container.Id} ${container.State.StartedAt}`,
    address,
    metricsPort: Number.isInteger(port) ? port : isLabelledWorker ? 8080 : null,
  };
}

function applicationOfLabels(labels: Readonly<Record<string, string>>): Pick<Workload, 'application'> {
  const application = labels['com.docker.compose.project'] ?? labels['com.docker.stack.namespace'];
  return application ? { application } : {};
}
