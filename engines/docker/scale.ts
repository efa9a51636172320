import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetWorkloadContainers,
  ignoreDockerNotModified,
  isEngineActionResponse,
  refuseIfContainerTerminating,
  sendDockerMutation,
} from './action-call.ts';
import { cloneCreateOptions, extraNetworksOf, nextContainerName, whyContainerNotClonable } from './clone.ts';
import {
  type ContainerSettings,
  containerInstanceIdOf,
  containerStateOf,
  containerVersionOf,
  dockerComposeLabels,
  homeostatContainerLabels,
} from './container.ts';
import { desiredReplicasOf } from './inventory.ts';
import { isAddedByAgent } from './scale-range.ts';

type ScaleCall = DockerActionCall<Extract<ActionSpec, { name: 'workload.scale' }>>;

/** Grace period for an instance to finish its work before it is removed. */
const removalGraceSeconds = 10;
/** What a busy engine takes to create and start a container, or to remove one. */
const containerMs = 6_000;

const inProgress = (detail: string): EngineActionResponse => ({ status: 'partial', detail, resumable: true });

/**
 * Scales a workload to the given number of containers. Scaling out first recreates removed containers and then adds
 * clones. Scaling in removes only containers that the agent created, never the user's. Each call does as much as its
 * deadline allows, and the next one resumes.
 */
export async function scaleDockerWorkload(call: ScaleCall): Promise<EngineActionResponse> {
  const own = await findTargetWorkloadContainers(call, 0);
  if (isEngineActionResponse(own)) return own;
  const { to } = call.spec.params;
  if (to === own.length) return okActionResponse(`${call.spec.target.id} has ${to} already`);
  return to > own.length ? grow(call, own) : shrink(call, own, to);
}

async function grow(call: ScaleCall, own: readonly ContainerInspectInfo[]): Promise<EngineActionResponse> {
  const { to } = call.spec.params;
  const earlier = call.removed.of(call.spec.target.id);
  const template = own.findLast((container) => containerStateOf(container) === 'running') ?? own.at(-1) ?? earlier[0]!;
  const present = new Set(own.map(containerInstanceIdOf));
  const removed = earlier
    .filter((one) => isSameVersion(one, template) && !present.has(containerInstanceIdOf(one)))
    .slice(0, to - own.length);
  const why = own.length + removed.length < to ? whyContainerNotClonable(template) : null;
  if (why !== null) return refusedActionResponse(`${containerInstanceIdOf(template)} cannot be cloned: ${why}`);
  const names = new Set([...own, ...removed].map(containerInstanceIdOf));
  const declared = Math.min(to, desiredReplicasOf(own));
  const added: string[] = [];
  for (let count = own.length + 1; count <= to; count += 1) {
    if (added.length > 0 && Date.now() + containerMs > call.notAfterMs)
      return inProgress(`in progress: ${call.spec.target.id} has ${count - 1} of ${to}`);
    const again = removed[added.length];
    const name =
      again === undefined ? nextContainerName(containerInstanceIdOf(template), names) : containerInstanceIdOf(again);
    const desired = Math.max(declared, count);
    await addOne(call, again ?? template, { name, actionId: call.actionId, desired });
    names.add(name);
    added.push(name);
  }
  return okActionResponse(`${call.spec.target.id} has ${to}: added ${added.join(', ')}`);
}

/** True if two containers have the same version and the same Compose configuration. */
function isSameVersion(one: ContainerSettings, other: ContainerSettings): boolean {
  const hashOf = ({ Config }: ContainerSettings) => Config.Labels[dockerComposeLabels.configHash];
  return containerVersionOf(one) === containerVersionOf(other) && hashOf(one) === hashOf(other);
}

async function addOne(
  call: ScaleCall,
  template: ContainerSettings,
  request: Parameters<typeof cloneCreateOptions>[1],
): Promise<void> {
  const container = await sendDockerMutation(call, () =>
    call.docker.createContainer({ ...cloneCreateOptions(template, request), abortSignal: call.signal }),
  );
  try {
    for (const [network, EndpointConfig] of extraNetworksOf(template, request.name))
      await sendDockerMutation(call, () =>
        call.docker.getNetwork(network).connect({ Container: container.id, EndpointConfig }),
      );
    await sendDockerMutation(call, () => container.start({ abortSignal: call.signal }));
  } catch (error) {
    // Remove a clone that cannot start: it adds no capacity, but would be counted and restarted.
    await container.remove({ force: true });
    throw error;
  }
}

async function shrink(
  call: ScaleCall,
  own: readonly ContainerInspectInfo[],
  to: number,
): Promise<EngineActionResponse> {
  const surplus = own.length - to;
  const removable = own.filter(isAddedByAgent).slice(-surplus);
  if (removable.length < surplus)
    return refusedActionResponse(
      `only ${removable.length} of the ${surplus} surplus instances were added by a scale-out and may be removed`,
    );
  // A rollback writes the current count on every container, and the removed ones would then count as missing.
  const declared = desiredReplicasOf(own.filter((container) => !removable.includes(container)));
  if (declared > to)
    return refusedActionResponse(
      `the remaining containers are labelled with ${declared} replicas; recreate them to scale in`,
    );
  const refusal = refuseIfContainerTerminating(call, removable);
  if (refusal !== null) return refusal;
  for (const [done, found] of removable.toReversed().entries()) {
    if (done > 0 && Date.now() + removalGraceSeconds * 1_000 + containerMs > call.notAfterMs)
      return inProgress(`in progress: ${call.spec.target.id} has ${own.length - done}, and is to have ${to}`);
    const container = call.docker.getContainer(found.Id);
    await sendDockerMutation(call, () => container.stop({ t: removalGraceSeconds, abortSignal: call.signal })).catch(
      ignoreDockerNotModified,
    );
    await sendDockerMutation(call, () => container.remove({ v: true, abortSignal: call.signal }));
  }
  return okActionResponse(
    `${call.spec.target.id} has ${to}: removed ${removable.map(containerInstanceIdOf).join(', ')}`,
  );
}

/**
 * Checks whether a scale action took effect, by counting the workload's containers. The result is `partial` if the
 * action created some containers but the target count is not reached.
 */
export async function readBackDockerScale(call: ScaleCall): Promise<EngineActionResponse> {
  const own = await findTargetWorkloadContainers({ ...call, generation: null }, 0);
  if (isEngineActionResponse(own)) return own;
  const { to } = call.spec.params;
  const running = own.filter(
    (container) => containerStateOf(container) === 'running' || containerStateOf(container) === 'starting',
  );
  const detail = `${call.spec.target.id} has ${own.length}, ${running.length} of them running`;
  if (own.length === to) return okActionResponse(detail);
  const byThis = own.filter(
    (container) => container.Config.Labels[homeostatContainerLabels.createdBy] === call.actionId,
  );
  return byThis.length > 0
    ? inProgress(`${detail}: only ${byThis.length} of the requested containers were added`)
    : refusedActionResponse(detail);
}
