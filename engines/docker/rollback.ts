import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetWorkloadContainers,
  ignoreDockerNotModified,
  isEngineActionResponse,
  readMembers,
  refuseIfContainerTerminating,
  sendDockerMutation,
} from './action-call.ts';
import type { KeptContainer } from './changes/settings.ts';
import { dockerErrorMessage } from './client.ts';
import { cloneCreateOptions, extraNetworksOf, whyContainerNotClonable } from './clone.ts';
import {
  containerInstanceIdOf,
  containerStateOf,
  containerVersionOf,
  homeostatContainerLabels,
  stopTimeoutMsOf,
} from './container.ts';
import { desiredReplicasOf, nullIfNotFound } from './inventory.ts';
import { type ContainerVersionHistory, isContainerReplaceable } from './versions.ts';

type RollbackCall = DockerActionCall<Extract<ActionSpec, { name: 'workload.rollback' }>>;

/** Docker's default stop timeout. */
const stopTimeoutMsDefault = 10_000;
/** Time needed after a container's grace period to remove it and start its replacement. */
const replaceMs = 6_000;
/** Stop waiting this long before the action's deadline, so that its result still arrives in time. */
const answerMs = 3_000;
const pollMs = 500;

const graceMsOf = (container: ContainerInspectInfo): number => stopTimeoutMsOf(container) ?? stopTimeoutMsDefault;

export async function rollBackContainers(
  call: RollbackCall,
  versions: ContainerVersionHistory | undefined,
): Promise<EngineActionResponse> {
  if (versions === undefined)
    return refusedActionResponse('rollbacks are off; set rollback: true in the docker integration');
  const own = await findTargetWorkloadContainers(call);
  if (isEngineActionResponse(own)) return own;
  const { toVersion } = call.spec.params;
  return replaceContainers(call, own, {
    goal: toVersion,
    isDone: (container) => containerVersionOf(container) === toVersion,
    templateOf: (container) => versions.templateOf(container, toVersion),
  });
}

interface Replacement {
  /** The state to reach, in words. */
  readonly goal: string;
  readonly isDone: (container: ContainerInspectInfo) => boolean;
  readonly templateOf: (container: ContainerInspectInfo) => KeptContainer | undefined;
}

/**
 * Recreates a workload's containers with earlier settings, one at a time, waiting for each to become healthy. Docker
 * has no rollout controller, so each call replaces as many containers as its deadline allows. If some remain, the
 * result is marked resumable.
 */
export async function replaceContainers(
  call: DockerActionCall,
  own: readonly ContainerInspectInfo[],
  replacement: Replacement,
): Promise<EngineActionResponse> {
  const { goal, isDone, templateOf } = replacement;
  const outdated = own.filter((container) => !isDone(container));
  const members = await readMembers(call);
  const why = (
    await Promise.all(outdated.map((container) => whyNotReplaced(call, container, replacement, members)))
  ).find((reason) => reason !== null);
  const refusal = why === undefined ? refuseIfContainerTerminating(call, outdated) : refusedActionResponse(why);
  if (refusal !== null) return refusal;
  let last = own.findLast(isDone)?.Id;
  // Replace unhealthy containers first, since that costs no capacity.
  const ordered = outdated.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)));
  for (const [done, container] of ordered.entries()) {
    const progress = `${ordered.length - done} of ${own.length} containers are not at ${goal} yet`;
    const before = last === undefined ? null : await settled(call, last);
    if (before !== null && !isHealthy(before) && containerStateOf(before) !== 'starting')
      return (done === 0 ? refusedActionResponse : partialActionResponse)(
        `${containerInstanceIdOf(before)} is not healthy at ${goal}; ${progress}`,
      );
    const hasTime = Date.now() + graceMsOf(container) + replaceMs < call.notAfterMs;
    if (!hasTime || (before !== null && !isHealthy(before)))
      return { status: 'partial', detail: `in progress: ${progress}`, resumable: true };
    const replaced = await replace(call, container, templateOf(container) ?? container, desiredReplicasOf(own));
    if (isEngineActionResponse(replaced)) return replaced;
    last = replaced.id;
  }
  return okActionResponse(`all ${own.length} containers of ${call.spec.target.id} are at ${goal}`);
}

/**
 * Containers with a longer stop timeout are not rolled back, because stopping one would exceed the action's deadline.
 */
const graceMsMax = 12_000;

async function whyNotReplaced(
  call: DockerActionCall,
  container: ContainerInspectInfo,
  { goal, templateOf }: Replacement,
  members: readonly ContainerInspectInfo[],
): Promise<string | null> {
  const id = containerInstanceIdOf(container);
  const template = templateOf(container);
  if (template === undefined) return `no container settings are recorded for ${id} at version ${goal}`;
  if (!isContainerReplaceable(container)) return `${id} has a stateful role or an anonymous volume`;
  const isJoined = (mode = '') => [container.Id, container.Name.slice(1)].some((name) => mode === `container:${name}`);
  const guest = members.find(({ HostConfig: { NetworkMode, PidMode, IpcMode } }) =>
    [NetworkMode, PidMode, IpcMode].some(isJoined),
  );
  if (guest)
    return `${containerInstanceIdOf(guest)} shares a namespace of ${id}, and would lose it; deploy both yourself`;
  if (container.HostConfig.AutoRemove) return `${id} is removed by the engine when it stops (--rm)`;
  if (graceMsOf(container) > graceMsMax) return `the stop timeout of ${id} is over ${graceMsMax / 1_000} s`;
  if ((await call.docker.getImage(template.Image).inspect().catch(nullIfNotFound)) === null)
    return `the earlier image of ${template.Config.Image} is no longer on this host; pull or build it, and deploy it yourself`;
  const why = containerInstanceIdOf(template) === id ? null : whyContainerNotClonable(template);
  return why === null ? null : `${id} cannot be cloned from ${containerInstanceIdOf(template)}: ${why}`;
}

function isHealthy(container: ContainerInspectInfo): boolean {
  return containerStateOf(container) === 'running' && container.State.Health?.Status !== 'unhealthy';
}

/** Inspects a container once it has finished starting, or just before the call's deadline. */
async function settled(call: DockerActionCall, id: string): Promise<ContainerInspectInfo> {
  for (;;) {
    const found = await call.docker.getContainer(id).inspect({ abortSignal: call.signal });
    if (containerStateOf(found) !== 'starting' || Date.now() + answerMs > call.notAfterMs) return found;
    await sleep(pollMs);
  }
}

/** Replaces a container. If the replacement cannot start, the original is recreated. */
async function replace(
  call: DockerActionCall,
  current: ContainerInspectInfo,
  template: KeptContainer,
  desired: number,
): Promise<{ readonly id: string } | EngineActionResponse> {
  const old = call.docker.getContainer(current.Id);
  const t = Math.ceil(graceMsOf(current) / 1_000);
  await sendDockerMutation(call, () => old.stop({ t, abortSignal: call.signal })).catch(ignoreDockerNotModified);
  await sendDockerMutation(call, () => old.remove({ abortSignal: call.signal }));
  try {
    return await recreateContainer(call, current, template, desired);
  } catch (error) {
    await recreateContainer(call, current, current, desired);
    return partialActionResponse(
      `${containerInstanceIdOf(current)} did not start at ${containerVersionOf(template)}: ${dockerErrorMessage(error)}`,
    );
  }
}

/** The image from which to recreate a container: its tag, unless that has moved to another image or was removed. */
async function imageOf({ docker }: DockerActionCall, { Config, Image }: KeptContainer): Promise<string> {
  const tagged = await docker.getImage(Config.Image).inspect().catch(nullIfNotFound);
  return tagged?.Id === Image ? Config.Image : Image;
}

/** Creates and starts a container that has the name of `current` and the settings of `template`. */
export async function recreateContainer(
  call: DockerActionCall,
  current: KeptContainer,
  template: KeptContainer,
  desired: number,
) {
  const name = containerInstanceIdOf(current);
  const { Labels = {}, ...options } = cloneCreateOptions(template, { name, actionId: call.actionId, desired });
  // Do not add the created-by label unless the replaced container had it. The label would let a later scale-in remove
  // this container.
  if (!(homeostatContainerLabels.createdBy in current.Config.Labels)) delete Labels[homeostatContainerLabels.createdBy];
  const Image = await imageOf(call, template);
  if (Image !== template.Config.Image) Labels[homeostatContainerLabels.version] = containerVersionOf(template);
  const same = { Labels, Image, name: current.Name.slice(1) };
  const container = await sendDockerMutation(call, () =>
    call.docker.createContainer({ ...options, ...same, abortSignal: call.signal }),
  );
  try {
    for (const [network, EndpointConfig] of extraNetworksOf(template, name))
      await sendDockerMutation(call, () =>
        call.docker.getNetwork(network).connect({ Container: container.id, EndpointConfig }),
      );
    // Not aborted at the deadline, since the container that it replaces is gone.
    await sendDockerMutation(call, () => container.start());
  } catch (error) {
    // After the deadline, nothing could be created in its place.
    if (!call.signal.aborted && Date.now() <= call.notAfterMs) await container.remove({ force: true });
    throw error;
  }
  return { id: container.id };
}

/** Checks whether a rollback took effect, by counting the containers that run the target version. */
export async function readBackContainerRollback(call: RollbackCall): Promise<EngineActionResponse> {
  const own = await findTargetWorkloadContainers({ ...call, generation: null });
  if (isEngineActionResponse(own)) return own;
  const { toVersion } = call.spec.params;
  const done = own.filter((container) => containerVersionOf(container) === toVersion).length;
  const detail = `${done} of ${own.length} containers are at ${toVersion}`;
  if (done === own.length) return okActionResponse(detail);
  return done === 0 ? refusedActionResponse(detail) : { status: 'partial', detail, resumable: true };
}
