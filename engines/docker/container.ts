import { createHash } from 'node:crypto';
import type { ContainerInspectInfo } from 'dockerode';
import { isStatelessRole } from '../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Instance, InstanceState, ProcessExit, WorkloadRole } from '../../model/inventory.ts';
import { workloadRoles } from '../../model/inventory.ts';
import { withoutInterimRole } from './replace/interim-names.ts';

/** Labels that describe a container, in addition to the label that selects its cluster. */
export const homeostatContainerLabels = {
  workload: 'homeostat.workload',
  role: 'homeostat.role',
  /** Instance id; defaults to the container's name. */
  instance: 'homeostat.instance',
  /** The workload's desired replica count; the newest container's value takes precedence. */
  desired: 'homeostat.desired',
  version: 'homeostat.version',
  /**
   * Label that marks a container as long-running (`service`) or run-once (`one-shot`). Without it, the agent infers
   * which it is.
   */
  lifecycle: 'homeostat.lifecycle',
  /** Network that the container must be attached to; defaults to the one it was created with. */
  network: 'homeostat.network',
  /**
   * The container's IPv4 address on its required network. It is kept in a label because Docker forgets the address on
   * disconnect.
   */
  address: 'homeostat.address',
  /** Labels that list the queues that the workload reads from and writes to, separated by commas. */
  consumesFrom: 'homeostat.consumes-from',
  producesTo: 'homeostat.produces-to',
  /** Port of the container's Prometheus metrics endpoint. */
  metricsPort: 'homeostat.metrics-port',
  /** Id of the action that created the container. Only such containers may be removed by a scale-in. */
  createdBy: 'homeostat.created-by-action',
  /** Id of the action that created the container, also as a replacement. */
  writtenBy: 'homeostat.written-by-action',
  /** Set by the return of a failed repair, which must not delete the files of the container that this one replaces. */
  returned: 'homeostat.returned',
  /** The image's name, if the container was created from its id because the tag had moved. */
  image: 'homeostat.image',
  /** On a container that exists for one command: the label that selects its cluster. */
  temporaryFor: 'homeostat.temporary-for',
  /** On such a container: the id of the one that is stopped for it. */
  holds: 'homeostat.holds',
} as const;

export const isAddedByAgent = ({ Config }: ContainerSettings): boolean =>
  homeostatContainerLabels.createdBy in Config.Labels;

/** The replica count in a container's label; NaN if it has none. */
export const labelledReplicasOf = (container: ContainerSettings | undefined): number =>
  Number(container?.Config.Labels[homeostatContainerLabels.desired]);

/**
 * The replica count that a workload's labels declare, which is that of its newest container; NaN if there is none. The agent
 * replaces containers in any order, so after that the added ones still declare the raised count.
 */
export function declaredReplicasOf(own: readonly ContainerSettings[]): number {
  const newest = own.at(-1);
  const added = newest && writingActionOf(newest) ? own.filter(isAddedByAgent) : [];
  const counts = [newest, ...added].map(labelledReplicasOf).filter((count) => Number.isInteger(count) && count >= 0);
  return counts.length === 0 ? Number.NaN : Math.max(...counts);
}

/** Labels by which Docker Compose identifies its containers. */
export const dockerComposeLabels = {
  project: 'com.docker.compose.project',
  service: 'com.docker.compose.service',
  number: 'com.docker.compose.container-number',
  /** Label with a hash of the Compose service definition. */
  configHash: 'com.docker.compose.config-hash',
  /** `True` on containers started by `docker compose run`. */
  oneOff: 'com.docker.compose.oneoff',
  imageId: 'com.docker.compose.image',
  version: 'com.docker.compose.version',
  replaces: 'com.docker.compose.replace',
  /** Label with the service's `depends_on` entries, as comma-separated `SERVICE:CONDITION:RESTART`. */
  dependsOn: 'com.docker.compose.depends_on',
} as const;

export const swarmTaskLabel = 'com.docker.swarm.task.id';

/**
 * `PROJECT-SERVICE`, the prefix of the service's container names; null if the container is not a long-running Compose
 * service.
 */
export function composeServiceOf(labels: Readonly<Record<string, string>>): string | null {
  const {
    [dockerComposeLabels.project]: project,
    [dockerComposeLabels.service]: service,
    [dockerComposeLabels.oneOff]: oneOff,
  } = labels;
  return project === undefined || service === undefined || oneOff === 'True' ? null : `${project}-${service}`;
}

/** The settings needed to recreate a container. The environment contains secrets. */
export type ContainerSettings = Pick<
  ContainerInspectInfo,
  'Id' | 'Name' | 'Created' | 'Config' | 'HostConfig' | 'Mounts'
> & {
  readonly NetworkSettings: Pick<ContainerInspectInfo['NetworkSettings'], 'Networks'>;
  /** The image's id. Earlier releases did not store it. */
  readonly Image?: string | undefined;
  /** The names of the containers whose namespaces or volumes it shares, by how its settings refer to them. */
  readonly peerNames?: Readonly<Record<string, string>> | undefined;
};

/** An undefined value removes the label. */
export function withLabels<Container extends ContainerSettings>(
  container: Container,
  labels: Readonly<Record<string, string | undefined>>,
): Container {
  const entries = Object.entries({ ...container.Config.Labels, ...labels }).filter(([, value]) => value !== undefined);
  return { ...container, Config: { ...container.Config, Labels: Object.fromEntries(entries) } };
}

/** Appended to Compose's hash if copied files may differ from that definition, so that `compose up` renews them. */
export const otherFilesMark = '-other-files';

/** Appended once for each variable that the agent has changed. */
export const otherValueMark = '-other-value';

export const composeDefinitionOf = ({ Config }: ContainerSettings): string | undefined =>
  Config.Labels[dockerComposeLabels.configHash]?.replace(otherFilesMark, '').replaceAll(otherValueMark, '');

export const writingActionOf = ({ Config }: ContainerSettings): string | undefined =>
  Config.Labels[homeostatContainerLabels.writtenBy];

export const containerImageNameOf = ({ Config }: ContainerSettings): string =>
  Config.Labels[homeostatContainerLabels.image] ?? Config.Image;

/** Undefined if the engine chose it: the container's short id, or the name of the container whose network it shares. */
export function declaredHostnameOf({ Id, Config: { Hostname }, HostConfig }: ContainerSettings): string | undefined {
  const isShared = HostConfig.NetworkMode?.startsWith('container:') || HostConfig.UTSMode === 'host';
  return !Hostname || isShared || Hostname === Id.slice(0, 12) ? undefined : Hostname;
}

/**
 * Whether labels (or an event's attributes, which include them) match `key=value`, or contain `key` if no value is
 * given.
 */
export function matchesDockerLabel(labels: Readonly<Record<string, string>>, wanted: string): boolean {
  const [key = '', ...value] = wanted.split('=');
  return value.length === 0 ? key in labels : labels[key] === value.join('=');
}

const noDate = '0001-01-01T00:00:00Z';
const nanosPerCore = 1e9;
/** Stop timeout to assume if the container declares -1 (no limit). */
const unlimitedStopMs = 3_600_000;

function nameOf(container: ContainerSettings): string {
  return withoutInterimRole(container.Name).replace(/^\//, '');
}

/** While Compose replaces a container, one of the two has the old one's short id before its name. */
export function lastingNameOf(container: ContainerSettings): string {
  const name = nameOf(container);
  return dockerComposeLabels.service in container.Config.Labels ? name.replace(/^[0-9a-f]{12}_/, '') : name;
}

export function containerInstanceIdOf(container: ContainerSettings): string {
  return container.Config.Labels[homeostatContainerLabels.instance] ?? lastingNameOf(container);
}

export function containerWorkloadIdOf(container: ContainerSettings): string {
  const labels = container.Config.Labels;
  return labels[homeostatContainerLabels.workload] ?? composeServiceOf(labels) ?? containerInstanceIdOf(container);
}

export function containerRoleOf(container: ContainerSettings): WorkloadRole {
  const declared = container.Config.Labels[homeostatContainerLabels.role];
  return workloadRoles.find((role) => role === declared) ?? 'worker';
}

export function containerVersionOf(container: ContainerSettings): string {
  return container.Config.Labels[homeostatContainerLabels.version] ?? containerImageNameOf(container);
}

export function isContainerReplaceable(container: ContainerSettings): boolean {
  return isStatelessRole(containerRoleOf(container));
}

/**
 * A number by which an action detects that a container changed after planning. It changes if the container is recreated
 * or its limits change, but not on a restart.
 */
export const containerGenerationOf = memoizeWeak((container: ContainerSettings): string => {
  const { NanoCpus, CpuQuota, CpuPeriod, Memory } = container.HostConfig;
  const spec = [container.Id, NanoCpus, CpuQuota, CpuPeriod, Memory].join(' ');
  const digest = createHash('sha256').update(spec).digest().readUIntBE(0, 3) & 0xfffff;
  return String(Math.floor(Date.parse(container.Created) / 1000) * 2 ** 20 + digest);
});

/** Unix ms, or null for Docker's zero date. */
export function parseDockerTimeMs(text: string): number | null {
  return text === noDate ? null : Date.parse(text);
}

/**
 * A restarting container counts as crash-looping after this many restarts. One or two restarts can be a normal
 * recovery.
 */
export const loopRestarts = 3;

export function containerStateOf(container: ContainerInspectInfo): InstanceState {
  switch (container.State.Status) {
    case 'running':
      return container.State.Health?.Status === 'starting' ? 'starting' : 'running';
    case 'restarting':
      return container.RestartCount >= loopRestarts ? 'crash-looping' : 'starting';
    case 'paused':
      return 'paused';
    case 'removing':
      return 'terminating';
    case 'created':
    case 'exited':
    case 'dead':
      return 'stopped';
    default:
      return 'unknown';
  }
}

/** Whether the container is healthy; null if it has no health check. */
function readyOf(container: ContainerInspectInfo): boolean | null {
  const health = container.State.Health?.Status;
  if (health === undefined || health === 'none') return null;
  return container.State.Running && health === 'healthy';
}

export function containerCpuLimitOf({ HostConfig }: Pick<ContainerSettings, 'HostConfig'>): number | null {
  if (HostConfig.NanoCpus) return HostConfig.NanoCpus / nanosPerCore;
  if (HostConfig.CpuQuota && HostConfig.CpuQuota > 0) return HostConfig.CpuQuota / (HostConfig.CpuPeriod || 100_000);
  return null;
}

export function containerMemoryLimitOf({ HostConfig }: ContainerInspectInfo): number | null {
  return HostConfig.Memory || null;
}

/** `--stop-timeout` or `stop_grace_period`; null if none is declared. */
export function stopTimeoutMsOf({ Config }: ContainerInspectInfo): number | null {
  const { StopTimeout: seconds } = Config as { StopTimeout?: number | null };
  if (seconds == null) return null;
  return seconds < 0 ? unlimitedStopMs : seconds * 1_000;
}

/** How long a stop waits for the container; Docker's default is 10 s. */
export const graceMsOf = (container: ContainerInspectInfo): number => stopTimeoutMsOf(container) ?? 10_000;

/** Name of the network that the container must be on; null for the network modes `host`, `none` and `container:`. */
export function requiredContainerNetworkOf(container: ContainerSettings): string | null {
  const named =
    container.Config.Labels[homeostatContainerLabels.network] ?? container.HostConfig.NetworkMode ?? 'default';
  if (named === 'host' || named === 'none' || named.startsWith('container:')) return null;
  return named === 'default' ? 'bridge' : named;
}

export function isNetworkAttached(container: ContainerInspectInfo): boolean {
  const network = requiredContainerNetworkOf(container);
  return network === null || network in container.NetworkSettings.Networks;
}

/** The container's IPv4 address on its declared network; null if it is stopped or disconnected. */
export function containerAddressOf(container: ContainerInspectInfo): string | null {
  const network = requiredContainerNetworkOf(container);
  if (network === null) return null;
  return container.NetworkSettings.Networks[network]?.IPAddress || null;
}

/** How a container's earlier runs ended. The agent records this, because `docker inspect` shows only the latest run. */
export interface ContainerRunHistory {
  /** Exits of the most recent runs, newest last. */
  readonly exits: readonly ProcessExit[];
}

export function containerToInstance(
  container: ContainerInspectInfo,
  nodeId: string,
  seen: ContainerRunHistory,
): Instance {
  const stopTimeoutMs = stopTimeoutMsOf(container);
  return {
    id: containerInstanceIdOf(container),
    name: nameOf(container),
    workloadId: containerWorkloadIdOf(container),
    nodeId,
    state: containerStateOf(container),
    ...(stopTimeoutMs !== null && { stopTimeoutMs }),
    ready: readyOf(container),
    generation: containerGenerationOf(container),
    startedAtMs: parseDockerTimeMs(container.State.StartedAt),
    restarts: container.RestartCount,
    exits: seen.exits,
    networkAttached: isNetworkAttached(container),
    cpuLimitCores: containerCpuLimitOf(container),
    memoryLimitBytes: containerMemoryLimitOf(container),
    version: containerVersionOf(container),
    labels: container.Config.Labels,
  };
}
