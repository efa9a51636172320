import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { Edge, Identity, InventoryPart, Node, Workload } from '../../model/inventory.ts';
import {
  addressOf,
  type ContainerSettings,
  engineTimeMs,
  instanceIdOf,
  label,
  roleOf,
  toInstance,
  versionOf,
  workloadIdOf,
} from './container.ts';
import { engineStatus } from './engine.ts';
import type { ContainerHistory } from './history.ts';
import { machineOf, toProfile } from './profile.ts';
import { type SwarmRole, swarmRoleOf } from './swarm.ts';

/** What `docker info` tells that matters here. */
export interface EngineInfo {
  readonly name: string;
  readonly cpuCores: number;
  readonly memoryBytes: number;
  readonly labels: Readonly<Record<string, string>>;
  /** When the engine was started; null where it does not tell. */
  readonly upSinceMs: number | null;
  readonly swarmRole?: SwarmRole;
}

export interface EnginePicture {
  readonly info: EngineInfo;
  /** Sorted by creation, oldest first. */
  readonly containers: readonly ContainerInspectInfo[];
}

/** Reads everything anew. Throws what the client throws. */
export async function readPicture(docker: Docker, clusterLabel: string, signal: AbortSignal): Promise<EnginePicture> {
  const [info, containers, upSinceMs] = await Promise.all([
    docker.info(),
    readContainers(docker, clusterLabel, signal),
    readStart(docker),
  ]);
  return { info: { ...toEngineInfo(info), upSinceMs, swarmRole: swarmRoleOf(info) }, containers };
}

/** An engine does not say when it was started, but makes its default network anew each time; some are told to have none. */
async function readStart(docker: Docker): Promise<number | null> {
  const network: { Created?: string } | null = await docker.getNetwork('bridge').inspect().catch(nullWhereGone);
  return network?.Created === undefined ? null : engineTimeMs(network.Created);
}

/** All containers with the cluster's label (`key=value`), running or not, oldest first; one that vanishes meanwhile is left out. */
export async function readContainers(
  docker: Docker,
  clusterLabel: string,
  signal: AbortSignal,
): Promise<ContainerInspectInfo[]> {
  const filters = { label: [clusterLabel] };
  const listed = await docker.listContainers({ all: true, filters, abortSignal: signal });
  const inspected = await Promise.all(
    listed.map(({ Id }) => docker.getContainer(Id).inspect({ abortSignal: signal }).catch(nullWhereGone)),
  );
  const containers = inspected.filter((container) => container !== null);
  return containers.sort((a, b) => Date.parse(a.Created) - Date.parse(b.Created) || (a.Name < b.Name ? -1 : 1));
}

function nullWhereGone(error: unknown): null {
  if (engineStatus(error) === 404) return null;
  throw error;
}

function toEngineInfo(info: {
  Name: string;
  NCPU: number;
  MemTotal: number;
  Labels?: string[] | null;
}): Omit<EngineInfo, 'upSinceMs'> {
  const labels = (info.Labels ?? []).map((text) => {
    const [key = '', ...value] = text.split('=');
    return [key, value.join('=')] as const;
  });
  return { name: info.Name, cpuCores: info.NCPU, memoryBytes: info.MemTotal, labels: Object.fromEntries(labels) };
}

/**
 * The full picture of one Docker host. An engine knows no zones: its labels `homeostat.zone` and `homeostat.site` name them.
 * @param missed containers that were removed and should be there, the last to go first
 * @param lastAddressOf where a container that has no address now last had one
 */
export function toInventory(
  { info, containers }: EnginePicture,
  history: ContainerHistory,
  missed: readonly ContainerSettings[] = [],
  lastAddressOf: (container: ContainerInspectInfo) => string | null = () => null,
): InventoryPart {
  const siteId = info.labels['homeostat.site'] ?? 'default';
  const zoneId = info.labels['homeostat.zone'] ?? 'default';
  const instances = containers.map((container) => toInstance(container, info.name, history.see(container)));
  const machine = machineOf(info.name, containers);
  return {
    sites: [{ id: siteId, kind: 'core' }],
    zones: [{ id: zoneId, siteId }],
    nodes: [toNode(info, zoneId)],
    workloads: toWorkloads(containers, missed),
    instances,
    edges: [...instances.map(({ id }) => runsOn(id, info.name)), ...toQueueEdges(containers)],
    identities: [
      { entity: { kind: 'node', id: info.name }, attributes: { 'host.name': info.name } },
      ...containers.map((one) => ({
        ...toIdentity(one, lastAddressOf(one)),
        profile: toProfile(one, machine, lastAddressOf(one)),
      })),
    ],
  };
}

function toIdentity(container: ContainerInspectInfo, lastAddress: string | null): Identity {
  const address = container.Config.Labels[label.address] ?? addressOf(container) ?? lastAddress;
  return {
    entity: { kind: 'instance', id: instanceIdOf(container) },
    attributes: { 'container.id': container.Id, ...(address === null ? {} : { 'server.address': address }) },
  };
}

const runsOn = (instanceId: string, nodeId: string): Edge => ({
  kind: 'runs-on',
  from: { kind: 'instance', id: instanceId },
  to: { kind: 'node', id: nodeId },
});

/** The queues that workloads say they take from and put into, each once per workload. */
function toQueueEdges(containers: readonly ContainerInspectInfo[]): Edge[] {
  const edges = new Map<string, Edge>();
  for (const container of containers) {
    const from = { kind: 'workload', id: workloadIdOf(container) } as const;
    const add = (kind: Edge['kind'], said: string | undefined): void => {
      for (const id of said?.split(',') ?? [])
        edges.set(`${kind} ${from.id} ${id}`, { kind, from, to: { kind: 'queue', id } });
    };
    add('consumes-from', container.Config.Labels[label.consumesFrom]);
    add('produces-to', container.Config.Labels[label.producesTo]);
  }
  return [...edges.values()];
}

function toNode(info: EngineInfo, zoneId: string): Node {
  const { name, cpuCores, memoryBytes, labels, upSinceMs } = info;
  // It has just answered, so it is ready; a silent engine shows as an inventory that ages.
  const size = { cpuCores, memoryBytes, diskBytes: null };
  const up = upSinceMs === null ? {} : { upSinceMs };
  return { id: name, zoneId, state: 'ready', cordoned: false, ...size, ...up, labels };
}

function toWorkloads(containers: readonly ContainerSettings[], missed: readonly ContainerSettings[]): Workload[] {
  const members = Map.groupBy(containers, workloadIdOf);
  const missing = Map.groupBy(missed, workloadIdOf);
  return [...new Set([...members.keys(), ...missing.keys()])].map((id) => {
    const [own, gone] = [members.get(id) ?? [], missing.get(id) ?? []];
    const newest = own.at(-1) ?? gone[0]!;
    return {
      id,
      role: roleOf(newest),
      desired: desiredOf(own, gone),
      version: versionOf(newest),
      previousVersion: null,
      labels: {},
    };
  });
}

/**
 * Instances that the workload should have: what its newest container declares. Labels cannot be changed afterwards, so a
 * container that is added later carries the new count. Where none declares anything, each container is wanted that its
 * owner has made and not removed, and each of a service of Docker Compose that went without Compose having stopped it;
 * `doctor` tells of workloads that nobody declares.
 * @param own containers of one workload, oldest first
 * @param missed those that it should have beside them, the last to go first
 */
export function desiredOf(own: readonly ContainerSettings[], missed: readonly ContainerSettings[] = []): number {
  const said = Number((own.at(-1) ?? missed[0])?.Config.Labels[label.desired]);
  return Number.isInteger(said) && said >= 0 ? said : own.length + missed.length;
}

/** Where a container serves its own metrics. */
export interface Endpoint {
  readonly instanceId: string;
  /** IPv4 on its network; null while it is stopped or disconnected. */
  readonly address: string | null;
  readonly metricsPort: number | null;
}

export function toEndpoint(container: ContainerInspectInfo, address: string | null): Endpoint {
  const labels = container.Config.Labels;
  const port = Number(labels[label.metricsPort]);
  return {
    instanceId: instanceIdOf(container),
    address,
    metricsPort: Number.isInteger(port) ? port : roleOf(container) === 'worker' ? 8080 : null,
  };
}
