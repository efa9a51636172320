import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import type { DockerActionCall } from '../action-call.ts';
import { readContainers } from '../action-call.ts';
import { containerWorkloadIdOf, lastingNameOf, writingActionOf } from '../container.ts';
import { patiently, startContainer } from './swap.ts';

/** Longer than Compose waits for a container to stop, unless told otherwise. */
const deployEndsWithinMs = 12_000;

/** Of the containers that somebody else has created since then, one for each name under which nothing runs. */
export function unstartedByDeploy(own: readonly ContainerInspectInfo[], sinceMs: number): ContainerInspectInfo[] {
  return [...Map.groupBy(own, lastingNameOf).values()].flatMap((namesakes) => {
    const created = namesakes.filter(
      (container) => container.State.Status === 'created' && isDeployedSince(container, sinceMs),
    );
    // A temporary name is the longer one.
    return namesakes.some(({ State }) => State.Running)
      ? []
      : created.sort((a, b) => a.Name.length - b.Name.length).slice(0, 1);
  });
}

const isDeployedSince = (container: ContainerInspectInfo, sinceMs: number): boolean =>
  writingActionOf(container) === undefined && Date.parse(container.Created) >= sinceMs;

/**
 * During a replacement, Compose finds two containers of one name. A deploy then stops the service, and gives up before it
 * has started anything. This starts what it created.
 * @returns what happened, in words; null if no deploy met the replacement
 */
export async function finishCollidedDeploy(
  call: DockerActionCall,
  workloadId: string,
  sinceMs: number,
): Promise<string | null> {
  const read = async () =>
    (await readContainers({ ...call, signal: patiently().abortSignal }, [{ kind: 'workload', id: workloadId }])).filter(
      (container) => containerWorkloadIdOf(container) === workloadId,
    );
  // Without an answer, the replacement's own result stands.
  if (!(await read().catch(() => [])).some((container) => isDeployedSince(container, sinceMs))) return null;
  await sleep(deployEndsWithinMs);
  const unstarted = call.whyNotWrite?.(true) ? [] : unstartedByDeploy(await read(), sinceMs);
  for (const { Id } of unstarted) await startContainer(call.docker, Id);
  return `somebody deployed ${workloadId} during its replacement, and the agent started ${unstarted.length} of their containers; run that deploy again`;
}
