import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetWorkloadContainers,
  hasTimeForContainer,
  isEngineActionResponse,
  refuseIfContainerTerminating,
  resumableResponse,
  sendDockerMutation,
} from './action-call.ts';
import { cloneOf, nextContainerName, whyContainerNotClonable } from './clone.ts';
import {
  type ContainerSettings,
  composeDefinitionOf,
  containerInstanceIdOf,
  containerStateOf,
  containerVersionOf,
  graceMsOf,
  homeostatContainerLabels,
  isAddedByAgent,
  labelledReplicasOf,
} from './container.ts';
import { desiredReplicasOf } from './inventory.ts';
import { surveyWrittenFiles } from './replace/copied-files.ts';
import { discardContainer, keepingOf } from './replace/discard.ts';
import { putContainers } from './replace/put-container.ts';
import { patiently, stopGracefully } from './replace/swap.ts';

type ScaleCall = DockerActionCall<Extract<ActionSpec, { name: 'workload.scale' }>>;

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
  const sibling = own.findLast((container) => containerStateOf(container) === 'running') ?? own.at(-1);
  const template = sibling ?? earlier[0]!;
  const present = new Set(own.map(containerInstanceIdOf));
  const removed = earlier
    .filter((one) => isSameVersion(one, template) && !present.has(containerInstanceIdOf(one)))
    .slice(0, to - own.length);
  const why = own.length + removed.length < to ? whyContainerNotClonable(template) : null;
  if (why !== null) return refusedActionResponse(`${containerInstanceIdOf(template)} cannot be cloned: ${why}`);
  const names = new Set([...own, ...removed].map(containerInstanceIdOf));
  const declared = Math.min(to, desiredReplicasOf(own));
  if (sibling && !(await surveyWrittenFiles(call, sibling)))
    return resumableResponse(`reading the files of ${containerInstanceIdOf(sibling)}`);
  const added: string[] = [];
  for (let count = own.length + 1; count <= to; count += 1) {
    if (added.length > 0 && !hasTimeForContainer(call))
      return resumableResponse(`${call.spec.target.id} has ${count - 1} of ${to}`);
    const again = removed[added.length];
    const name =
      again === undefined ? nextContainerName(containerInstanceIdOf(template), names) : containerInstanceIdOf(again);
    const desired = Math.max(declared, count);
    const settings = cloneOf(again ?? template, { name, actionId: call.actionId, desired });
    const { end, detail } = await putContainers(call, [{ settings, sibling }]);
    if (end !== 'finished') return partialActionResponse(`${detail}; ${call.spec.target.id} has ${count - 1} of ${to}`);
    names.add(name);
    added.push(name);
  }
  return okActionResponse(`${call.spec.target.id} has ${to}: added ${added.join(', ')}`);
}

/** True if two containers have the same version and the same Compose configuration. */
function isSameVersion(one: ContainerSettings, other: ContainerSettings): boolean {
  return (
    containerVersionOf(one) === containerVersionOf(other) && composeDefinitionOf(one) === composeDefinitionOf(other)
  );
}

async function shrink(
  call: ScaleCall,
  own: readonly ContainerInspectInfo[],
  to: number,
): Promise<EngineActionResponse> {
  const surplus = own.length - to;
  const removable = own
    .filter(isAddedByAgent)
    .sort((a, b) => labelledReplicasOf(a) - labelledReplicasOf(b) || 0)
    .slice(-surplus);
  if (removable.length < surplus)
    return refusedActionResponse(
      `only ${removable.length} of the ${surplus} surplus instances were added by a scale-out and may be removed`,
    );
  // The removed containers would count as missing.
  const declared = desiredReplicasOf(own.filter((container) => !removable.includes(container)));
  if (declared > to)
    return refusedActionResponse(
      `the remaining containers are labelled with ${declared} replicas; recreate them to scale in`,
    );
  const refusal = refuseIfContainerTerminating(call, removable);
  if (refusal !== null) return refusal;
  const notes: string[] = [];
  for (const [done, found] of removable.toReversed().entries()) {
    if (done > 0 && !hasTimeForContainer({ ...call, notAfterMs: call.notAfterMs - graceMsOf(found) }))
      return resumableResponse(
        [`${call.spec.target.id} has ${own.length - done}, and is to have ${to}`, ...notes].join('; '),
      );
    await sendDockerMutation(call, () => stopGracefully(call.docker, found));
    // Also after the deadline, or the stopped container would count as a crashed replica.
    call.sent.count += 1;
    notes.push(...(await discardContainer(call.docker, found, keepingOf(call, found), { v: true, ...patiently() })));
  }
  return okActionResponse(
    [`${call.spec.target.id} has ${to}: removed ${removable.map(containerInstanceIdOf).join(', ')}`, ...notes].join(
      '; ',
    ),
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
    ? resumableResponse(`${detail}: only ${byThis.length} of the requested containers were added`)
    : refusedActionResponse(detail);
}
