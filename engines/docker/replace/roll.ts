import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
} from '../../../model/actions/action-answer.ts';
import {
  type DockerActionCall,
  hasTimeForContainer,
  refuseIfContainerTerminating,
  resumableResponse,
} from '../action-call.ts';
import { dockerErrorMessage } from '../client.ts';
import {
  type ContainerSettings,
  containerInstanceIdOf,
  containerStateOf,
  homeostatContainerLabels,
  isAddedByAgent,
  isContainerReplaceable,
  lastingNameOf,
  withLabels,
} from '../container.ts';
import { surveyWrittenFiles } from './copied-files.ts';
import { isGuestOf } from './peers.ts';
import { putContainers, requireVolumes } from './put-container.ts';

const pollMs = 500;

interface Roll {
  /** The state to reach, in words. */
  readonly goal: string;
  /** All containers of the cluster, and those of the workload, oldest first. */
  readonly members: readonly ContainerInspectInfo[];
  readonly own: readonly ContainerInspectInfo[];
  readonly isDone: (container: ContainerInspectInfo) => boolean;
  /** @throws if the container cannot be given that state */
  readonly settingsFor: (container: ContainerInspectInfo) => ContainerSettings;
  /** Whether the plan covers a container that shares a replaced one's namespace, and so must be replaced with it. */
  readonly coversGuest: (guest: ContainerInspectInfo) => boolean;
  /** The guard has asked a person if the workload holds data. Its volumes are kept. */
  readonly mayHoldData?: boolean;
}

/**
 * Replaces a workload's containers one at a time, each when the one before is healthy. Docker has no rollout controller,
 * so a call replaces as many as its deadline allows, and the next one resumes.
 */
export async function rollContainers(call: DockerActionCall, roll: Roll): Promise<EngineActionResponse> {
  const { goal, own, members, isDone } = roll;
  // Replace unhealthy containers first, since that costs no capacity.
  const outdated = own.filter((each) => !isDone(each)).sort((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)));
  // The owner's containers keep the owner's count, so that added replicas can be removed later.
  const { desired } = homeostatContainerLabels;
  const owners = own.findLast((container) => !isAddedByAgent(container));
  const sizeOf = (old: ContainerInspectInfo) => ({
    [desired]: (isAddedByAgent(old) ? old : owners)?.Config.Labels[desired],
  });
  const turns = outdated.map((old) => ({ old, settings: withLabels(roll.settingsFor(old), sizeOf(old)) }));
  const why = await whyNotReplaced(call, outdated, roll);
  const refusal = why === undefined ? refuseIfContainerTerminating(call, outdated) : refusedActionResponse(why);
  if (refusal !== null) return refusal;
  const remounted = turns.flatMap(({ old, settings }) => (settings.Mounts === old.Mounts ? [] : settings.Mounts));
  await requireVolumes(call, remounted);
  let previous = own.findLast(isDone);
  const notes: string[] = [];
  for (const [done, turn] of turns.entries()) {
    if (call.isCanary && previous)
      return okActionResponse([`${containerInstanceIdOf(previous)} is the first at ${goal}`, ...notes].join('; '));
    const progress = `${turns.length - done} of ${own.length} containers are not at ${goal} yet`;
    const stop = (reason: string) => partialActionResponse([...notes, reason, progress].join('; '));
    const pause = () => resumableResponse([...notes, progress].join('; '));
    if (done > 0 && !hasTimeForContainer(call)) return pause();
    const sentBefore = call.sent.count;
    try {
      const before = previous && (await settled(call, previous));
      if (before && containerStateOf(before) === 'starting') return pause();
      // A replica that is down has nothing to lose.
      if (before && !isHealthy(before) && isHealthy(turn.old))
        return stop(`${containerInstanceIdOf(before)} is not healthy at ${goal}`);
      if (!(await surveyWrittenFiles(call, turn.old))) return pause();
      const guests = members.filter((other) => isGuestOf(other, turn.old)).map((old) => ({ old, settings: old }));
      const { end, detail } = await putContainers(call, [turn, ...guests]);
      if (end !== 'finished') return stop(detail);
      notes.push(detail);
    } catch (error) {
      if (previous === undefined || call.sent.count > sentBefore) throw error;
      return call.signal.aborted ? pause() : stop(dockerErrorMessage(error));
    }
    previous = turn.old;
  }
  return okActionResponse(
    [`all ${own.length} containers of ${call.spec.target.id} are at ${goal}`, ...notes].join('; '),
  );
}

async function whyNotReplaced(
  { docker, signal }: DockerActionCall,
  outdated: readonly ContainerInspectInfo[],
  { members, coversGuest, mayHoldData }: Roll,
): Promise<string | undefined> {
  const covered = members.filter((other) => coversGuest(other) && outdated.some((host) => isGuestOf(other, host)));
  // A guest may belong to another project, and lack the cluster's label.
  const running = await docker.listContainers({ abortSignal: signal });
  const others = [...members, ...running.map((listed) => ({ ...listed, Name: listed.Names[0] ?? listed.Id }))].filter(
    ({ Id }) => covered.every((guest) => guest.Id !== Id),
  );
  for (const container of [...outdated, ...covered]) {
    const id = containerInstanceIdOf(container);
    if (!mayHoldData && !isContainerReplaceable(container)) return `${id} has a stateful role`;
    if (container.HostConfig.AutoRemove) return `${id} is removed by the engine when it stops (--rm)`;
    const guest = others.find((other) => isGuestOf(other, container));
    if (guest) return `${guest.Name.slice(1)} shares a namespace of ${id}, and would lose it; deploy both yourself`;
  }
  return undefined;
}

export function isHealthy(container: ContainerInspectInfo): boolean {
  return containerStateOf(container) === 'running' && container.State.Health?.Status !== 'unhealthy';
}

/** Inspects a replica's present container once it has finished starting, or when the call runs out of time. */
async function settled(call: DockerActionCall, replica: ContainerSettings): Promise<ContainerInspectInfo> {
  for (;;) {
    const found = await call.docker.getContainer(lastingNameOf(replica)).inspect({ abortSignal: call.signal });
    if (containerStateOf(found) !== 'starting' || !hasTimeForContainer(call)) return found;
    await sleep(pollMs);
  }
}
