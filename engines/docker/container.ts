import { createHash } from 'node:crypto';
import type { ContainerInspectInfo } from 'dockerode';
import type { Exit, Instance, InstanceState, WorkloadRole } from '../../model/inventory.ts';
import { workloadRoles } from '../../model/inventory.ts';

/** Labels by which a container says what it is, beside the one that says which cluster it belongs to. */
export const label = {
  workload: 'homeostat.workload',
  role: 'homeostat.role',
  /** Id of the instance; the container's name where it is absent. */
  instance: 'homeostat.instance',
  /** How many instances the workload should have; the newest container's word counts. */
  desired: 'homeostat.desired',
  version: 'homeostat.version',
  /** `service` or `one-shot`; inferred where it is absent. */
  lifecycle: 'homeostat.lifecycle',
  /** Network that the container must be attached to; the one it was created with where it is absent. */
  network: 'homeostat.network',
  /** Its IPv4 address there: the engine forgets it when the network is disconnected. */
  address: 'homeostat.address',
  /** Queues that its workload takes from and puts into, separated by commas. */
  consumesFrom: 'homeostat.consumes-from',
  producesTo: 'homeostat.produces-to',
  /** Port of its own Prometheus text metrics. */
  metricsPort: 'homeostat.metrics-port',
  /** Id of the action that created it: only such a container may be removed again. */
  createdBy: 'homeostat.created-by-action',
} as const;

/** Labels that Docker Compose gives to what it makes, and by which it knows it again. */
export const composeLabel = {
  project: 'com.docker.compose.project',
  service: 'com.docker.compose.service',
  number: 'com.docker.compose.container-number',
  /** Differs where the service was declared otherwise. */
  configHash: 'com.docker.compose.config-hash',
  /** `True` on what `docker compose run` has started once. */
  oneOff: 'com.docker.compose.oneoff',
  replaces: 'com.docker.compose.replace',
  /** `SERVICE:CONDITION:RESTART`, separated by commas. */
  dependsOn: 'com.docker.compose.depends_on',
} as const;

export const swarmTaskLabel = 'com.docker.swarm.task.id';

/** `PROJECT-SERVICE`, as the names of its containers begin; null where Compose does not keep the container running. */
export function composeServiceOf(labels: Readonly<Record<string, string>>): string | null {
  const { [composeLabel.project]: project, [composeLabel.service]: service, [composeLabel.oneOff]: oneOff } = labels;
  return project === undefined || service === undefined || oneOff === 'True' ? null : `${project}-${service}`;
}

/** What a container was made with, which is enough to make it again. The environment holds secrets. */
export type ContainerSettings = Pick<
  ContainerInspectInfo,
  'Id' | 'Name' | 'Created' | 'Config' | 'HostConfig' | 'Mounts'
> & { readonly NetworkSettings: Pick<ContainerInspectInfo['NetworkSettings'], 'Networks'> };

/** Whether labels (or an event's attributes, which hold them) carry `key=value`, or the key alone where no value is asked. */
export function carries(labels: Readonly<Record<string, string>>, wanted: string): boolean {
  const [key = '', ...value] = wanted.split('=');
  return value.length === 0 ? key in labels : labels[key] === value.join('=');
}

const noDate = '0001-01-01T00:00:00Z';
const nanosPerCore = 1e9;
/** Stands for a stop time-out of -1, which waits for ever. */
const unlimitedStopMs = 3_600_000;

function nameOf(container: ContainerSettings): string {
  return container.Name.replace(/^\//, '');
}

export function instanceIdOf(container: ContainerSettings): string {
  return container.Config.Labels[label.instance] ?? nameOf(container);
}

export function workloadIdOf(container: ContainerSettings): string {
  const labels = container.Config.Labels;
  return labels[label.workload] ?? composeServiceOf(labels) ?? instanceIdOf(container);
}

export function roleOf(container: ContainerSettings): WorkloadRole {
  const said = container.Config.Labels[label.role];
  return workloadRoles.find((role) => role === said) ?? 'worker';
}

export function versionOf(container: ContainerSettings): string {
  return container.Config.Labels[label.version] ?? container.Config.Image;
}

/**
 * Differs whenever the container was created again or its limits were changed, and not after a restart. Seconds of
 * creation in the high bits make it grow with every new container; the low 20 bits are a digest of id and limits.
 */
export function generationOf(container: ContainerSettings): string {
  const { NanoCpus, CpuQuota, CpuPeriod, Memory } = container.HostConfig;
  const spec = [container.Id, NanoCpus, CpuQuota, CpuPeriod, Memory].join(' ');
  const digest = createHash('sha256').update(spec).digest().readUIntBE(0, 3) & 0xfffff;
  return String(Math.floor(Date.parse(container.Created) / 1000) * 2 ** 20 + digest);
}

/** Unix ms, or null where the engine writes its zero date. */
export function engineTimeMs(text: string): number | null {
  return text === noDate ? null : Date.parse(text);
}

/** An engine that starts a container again may be right once or twice. */
const loopRestarts = 3;

export function stateOf(container: ContainerInspectInfo): InstanceState {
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

/** True, false, or null where the container has no health check. */
function readyOf(container: ContainerInspectInfo): boolean | null {
  const health = container.State.Health?.Status;
  if (health === undefined || health === 'none') return null;
  return container.State.Running && health === 'healthy';
}

export function cpuLimitOf({ HostConfig }: ContainerInspectInfo): number | null {
  if (HostConfig.NanoCpus) return HostConfig.NanoCpus / nanosPerCore;
  if (HostConfig.CpuQuota && HostConfig.CpuQuota > 0) return HostConfig.CpuQuota / (HostConfig.CpuPeriod || 100_000);
  return null;
}

export function memoryLimitOf({ HostConfig }: ContainerInspectInfo): number | null {
  return HostConfig.Memory || null;
}

/** `--stop-timeout` or `stop_grace_period`; null where none is declared. */
export function stopTimeoutMsOf({ Config }: ContainerInspectInfo): number | null {
  const { StopTimeout: seconds } = Config as { StopTimeout?: number | null };
  if (seconds == null) return null;
  return seconds < 0 ? unlimitedStopMs : seconds * 1_000;
}

/** Name of the network that the container must be on, or null where it has none of its own (`host`, `none`, another's). */
export function declaredNetwork(container: ContainerSettings): string | null {
  const named = container.Config.Labels[label.network] ?? container.HostConfig.NetworkMode ?? 'default';
  if (named === 'host' || named === 'none' || named.startsWith('container:')) return null;
  return named === 'default' ? 'bridge' : named;
}

export function isNetworkAttached(container: ContainerInspectInfo): boolean {
  const network = declaredNetwork(container);
  return network === null || network in container.NetworkSettings.Networks;
}

/** IPv4 address on the declared network while it runs there, else null. */
export function addressOf(container: ContainerInspectInfo): string | null {
  const network = declaredNetwork(container);
  if (network === null) return null;
  return container.NetworkSettings.Networks[network]?.IPAddress || null;
}

/** What the inspection of a container cannot tell by itself. */
export interface SeenBefore {
  /** How its last runs ended, the newest last. */
  readonly exits: readonly Exit[];
}

export function toInstance(container: ContainerInspectInfo, nodeId: string, seen: SeenBefore): Instance {
  const stopTimeoutMs = stopTimeoutMsOf(container);
  return {
    id: instanceIdOf(container),
    name: nameOf(container),
    workloadId: workloadIdOf(container),
    nodeId,
    state: stateOf(container),
    ...(stopTimeoutMs !== null && { stopTimeoutMs }),
    ready: readyOf(container),
    generation: generationOf(container),
    startedAtMs: engineTimeMs(container.State.StartedAt),
    restarts: container.RestartCount,
    exits: seen.exits,
    networkAttached: isNetworkAttached(container),
    cpuLimitCores: cpuLimitOf(container),
    memoryLimitBytes: memoryLimitOf(container),
    version: versionOf(container),
    labels: container.Config.Labels,
  };
}
