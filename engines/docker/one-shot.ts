import type { ContainerInspectInfo } from 'dockerode';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Instance } from '../../model/inventory.ts';
import {
  type ContainerSettings,
  composeServiceOf,
  containerInstanceIdOf,
  containerRoleOf,
  containerWorkloadIdOf,
  dockerComposeLabels,
  homeostatContainerLabels,
  lastingNameOf,
  parseDockerTimeMs,
  swarmTaskLabel,
} from './container.ts';
import { interimRoleOf } from './replace/interim-names.ts';
import { hostsInSettings } from './services.ts';

/*
 * Infers whether a container is a long-running service or a run-once task, which Docker does not record
 * (docs/adr/0016).
 */

/** `unsure` means that the container has exited and may be either a service or a one-shot. */
export type ContainerLifecycle = 'service' | 'one-shot' | 'swarm-task' | 'unsure';

export interface ContainerLifecycleEvidence {
  /** Every container with the cluster's label. */
  readonly all: readonly ContainerInspectInfo[];
  /** Whether the container's last run was sent a stop signal through Docker. */
  readonly wasStopped: boolean;
  readonly engineUpSinceMs: number | null;
}

/** Run time above which a container is unlikely to be a one-shot task. */
const longRunMs = 3_600_000;
/** A container that exited within this time before the engine started may have been stopped by a reboot. */
const rebootMs = 15 * 60_000;
/**
 * Highest exit code that a process returns by itself. Higher codes mean that a signal killed it (128 + signal) or that
 * Docker died (255).
 */
const ownExitCodeMax = 128;
/**
 * Compose is assumed to have given up on a container once no container in its project was created, started or exited
 * for this long.
 */
const composeQuietMs = 60_000;
const completed = 'service_completed_successfully';

export function classifyContainerLifecycle(
  container: ContainerInspectInfo,
  evidence: ContainerLifecycleEvidence,
): ContainerLifecycle {
  const { Config, State } = container;
  if (swarmTaskLabel in Config.Labels) return 'swarm-task';
  if (interimRoleOf(container.Name)) return 'service';
  // A `docker compose run` container always runs once. Check this before the `homeostat.lifecycle` label, which it
  // inherits from its service.
  if (Config.Labels[dockerComposeLabels.oneOff] === 'True') return 'one-shot';
  const declared = Config.Labels[homeostatContainerLabels.lifecycle];
  if (declared === 'service' || declared === 'one-shot') return declared;
  if (awaitingCompletion(evidence.all).some((other) => awaitsCompletion(other, container))) return 'one-shot';
  if (State.Status !== 'exited' || isService(container)) return 'service';
  const hasSigns = showsServiceSigns(container, evidence.all) || hasRunningReplica(container, evidence.all);
  if (State.ExitCode > ownExitCodeMax || State.OOMKilled || evidence.wasStopped) return hasSigns ? 'service' : 'unsure';
  if (seemsLongRunning(container, evidence)) return State.ExitCode !== 0 && hasSigns ? 'service' : 'unsure';
  return State.ExitCode === 0 && !isReplicated(container, evidence.all) ? 'one-shot' : 'unsure';
}

const calledHostsOf = memoizeWeak((all: readonly ContainerSettings[]) => new Set(all.flatMap(hostsInSettings)));
const awaitingCompletion = memoizeWeak((all: readonly ContainerInspectInfo[]) =>
  all.filter(({ Config }) => Config.Labels[dockerComposeLabels.dependsOn]?.includes(completed)),
);
const runningWorkloadIds = memoizeWeak(
  (all: readonly ContainerInspectInfo[]) =>
    new Set(all.filter(({ State }) => State.Running).map(containerWorkloadIdOf)),
);
const containersByService = memoizeWeak((all: readonly ContainerInspectInfo[]) =>
  Map.groupBy(all, ({ Config }) => composeServiceOf(Config.Labels)),
);
const containersByImage = memoizeWeak((all: readonly ContainerSettings[]) =>
  Map.groupBy(all, ({ Config }) => Config.Image),
);

/**
 * Whether the settings of a container, or of those around it, show that it is meant to keep running. Otherwise it may be a
 * job. An image that several services share exposes the port of only one of them.
 */
export function showsServiceSigns(container: ContainerSettings, all: readonly ContainerSettings[]): boolean {
  const { Config, HostConfig } = container;
  const { lifecycle, desired, role } = homeostatContainerLabels;
  const exposesToo = (port: string) => (other: ContainerSettings) =>
    containerWorkloadIdOf(other) !== containerWorkloadIdOf(container) && port in (other.Config.ExposedPorts ?? {});
  const isOwnPort = (port: string) => !containersByImage(all).get(Config.Image)?.some(exposesToo(port));
  return (
    (HostConfig.RestartPolicy?.Name || 'no') !== 'no' ||
    Config.Labels[lifecycle] === 'service' ||
    [desired, role].some((label) => label in Config.Labels) ||
    (Config.Healthcheck?.Test?.[0] ?? 'NONE') !== 'NONE' ||
    Object.keys(HostConfig.PortBindings ?? {}).length > 0 ||
    Object.keys(Config.ExposedPorts ?? {}).some(isOwnPort) ||
    [Config.Labels[dockerComposeLabels.service] ?? '', lastingNameOf(container)].some((name) =>
      calledHostsOf(all).has(name),
    )
  );
}

const hasRunningReplica = (container: ContainerInspectInfo, all: readonly ContainerInspectInfo[]): boolean =>
  runningWorkloadIds(all).has(containerWorkloadIdOf(container));

/** Workers may all exit with code 0 when their broker fails, as Celery's do. */
function isReplicated({ Config }: ContainerInspectInfo, all: readonly ContainerInspectInfo[]): boolean {
  const service = composeServiceOf(Config.Labels);
  return service !== null && new Set(containersByService(all).get(service)?.map(lastingNameOf)).size > 1;
}

function isService(container: ContainerInspectInfo): boolean {
  const { Config, HostConfig, State } = container;
  const policy = HostConfig.RestartPolicy?.Name;
  return (
    policy === 'always' ||
    policy === 'unless-stopped' ||
    (policy === 'on-failure' && State.ExitCode !== 0) ||
    homeostatContainerLabels.desired in Config.Labels ||
    containerRoleOf(container) !== 'worker' ||
    Object.keys(HostConfig.PortBindings ?? {}).length > 0 ||
    // A container that has passed a health check is a service. Having a check is not enough, because a migration job
    // may inherit one from its image.
    (State.Health?.Log ?? []).some(({ ExitCode }) => ExitCode === 0)
  );
}

function seemsLongRunning(
  container: ContainerInspectInfo,
  { all, engineUpSinceMs }: ContainerLifecycleEvidence,
): boolean {
  const beforeEngineMs = (engineUpSinceMs ?? 0) - (parseDockerTimeMs(container.State.FinishedAt) ?? 0);
  return (
    homeostatContainerLabels.role in container.Config.Labels ||
    lastRunDurationMs(container) >= longRunMs ||
    (beforeEngineMs >= 0 && beforeEngineMs <= rebootMs) ||
    hasRunningReplica(container, all)
  );
}

export function lastRunDurationMs({ State }: ContainerInspectInfo): number {
  return Math.max(0, Date.parse(State.FinishedAt) - (parseDockerTimeMs(State.StartedAt) ?? Number.POSITIVE_INFINITY));
}

/**
 * The condition in the first container's Compose `depends_on` entry for the second container; undefined if it has no
 * such entry.
 */
function conditionOn({ Config: { Labels: own } }: ContainerInspectInfo, { Config }: ContainerInspectInfo) {
  const {
    [dockerComposeLabels.project]: project,
    [dockerComposeLabels.service]: service,
    [dockerComposeLabels.oneOff]: oneOff,
  } = Config.Labels;
  if (project !== own[dockerComposeLabels.project] || oneOff === 'True') return undefined;
  const entries = own[dockerComposeLabels.dependsOn]?.split(',').map((entry) => entry.split(':'));
  return entries?.find(([name]) => name === service)?.[1];
}

const awaitsCompletion = (container: ContainerInspectInfo, other: ContainerInspectInfo): boolean =>
  conditionOn(container, other) === completed;

/**
 * The state of a container that Compose has created but not started, because its `depends_on` conditions are not met
 * yet. Such a container must not count as down: starting it could run the application before its migration.
 * @returns null if the container is not waiting
 */
export function composeWaitingStateOf(
  container: ContainerInspectInfo,
  all: readonly ContainerInspectInfo[],
  nowMs: number,
): Pick<Instance, 'state' | 'pending'> | null {
  if (container.State.Status !== 'created') return null;
  const awaited = all.filter((other) => {
    const { Status, ExitCode, Health } = other.State;
    const condition = conditionOn(container, other);
    if (condition === completed) return Status !== 'exited' || ExitCode !== 0;
    if (condition === 'service_healthy') return Health?.Status !== 'healthy';
    return condition !== undefined && Status === 'created';
  });
  const failed = awaited.find(({ State }) => State.Status === 'exited');
  if (failed === undefined)
    return awaited.length > 0 || isComposeActive(container, all, nowMs) ? { state: 'starting' } : null;
  const detail = `depends_on ${containerInstanceIdOf(failed)}, which exited with code ${failed.State.ExitCode}`;
  return { state: 'pending', pending: { reason: 'other', detail } };
}

function isComposeActive(
  { Config }: ContainerInspectInfo,
  all: readonly ContainerInspectInfo[],
  nowMs: number,
): boolean {
  const project = Config.Labels[dockerComposeLabels.project];
  return (
    all
      .filter((other) => project !== undefined && other.Config.Labels[dockerComposeLabels.project] === project)
      // Ignore restarted containers, or a crash loop would keep Compose looking active forever.
      .filter(({ RestartCount }) => RestartCount === 0)
      .flatMap(({ Created, State }) => [Created, State.StartedAt, State.FinishedAt])
      .some((at) => nowMs - Date.parse(at) < composeQuietMs)
  );
}
