import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetWorkloadContainers,
  isEngineActionResponse,
  sendDockerMutation,
} from './action-call.ts';
import { dockerErrorMessage } from './client.ts';
import { containerCpuLimitOf, containerInstanceIdOf, containerMemoryLimitOf } from './container.ts';

type ResourcesCall = DockerActionCall<Extract<ActionSpec, { name: 'workload.set-resources' }>>;
type Limits = ResourcesCall['spec']['params'];

/**
 * Sets the CPU and memory limits on all containers of a workload, or on none. If Docker rejects one update, such as a
 * limit below current usage, the containers already changed get their old limits back.
 */
export async function setContainerResources(call: ResourcesCall): Promise<EngineActionResponse> {
  if (call.spec.params.container !== undefined)
    return refusedActionResponse('on Docker, an instance is one container; leave out `container`');
  const own = await findTargetWorkloadContainers(call);
  if (isEngineActionResponse(own)) return own;
  const changed: ContainerInspectInfo[] = [];
  for (const container of own.filter((one) => !hasLimits(one, call.spec.params))) {
    try {
      await sendDockerMutation(call, () => update(call, container, call.spec.params));
    } catch (error) {
      const why = `${containerInstanceIdOf(container)}: ${dockerErrorMessage(error)}`;
      return (await restoreLimits(call, changed))
        ? refusedActionResponse(why)
        : unknownActionResponse(`${why}; ${changed.length} containers keep the new limits`);
    }
    changed.push(container);
  }
  return okActionResponse(`limits of ${own.length} set, ${changed.length} changed`);
}

async function restoreLimits(call: ResourcesCall, changed: readonly ContainerInspectInfo[]): Promise<boolean> {
  const results = await Promise.allSettled(
    changed.map((container) =>
      update(call, container, {
        cpuCores: containerCpuLimitOf(container),
        memoryBytes: containerMemoryLimitOf(container),
      }),
    ),
  );
  return results.every(({ status }) => status === 'fulfilled');
}

/** Null leaves a limit unchanged. The container may use as much swap as before, so that an undo restores both bounds. */
async function update(call: ResourcesCall, { Id, HostConfig }: ContainerInspectInfo, limits: Limits): Promise<void> {
  const { Memory = 0, MemorySwap = 0 } = HostConfig;
  // `MemorySwap` bounds memory and swap together; -1 is no bound.
  const withSwap = (bytes: number) => (MemorySwap < 0 ? MemorySwap : bytes + Math.max(0, MemorySwap - Memory));
  await call.docker.getContainer(Id).update({
    ...(limits.cpuCores === null ? {} : { NanoCpus: Math.round(limits.cpuCores * 1e9) }),
    ...(limits.memoryBytes === null ? {} : { Memory: limits.memoryBytes, MemorySwap: withSwap(limits.memoryBytes) }),
    abortSignal: call.signal,
  });
}

function hasLimits(container: ContainerInspectInfo, { cpuCores, memoryBytes }: Limits): boolean {
  return (
    (cpuCores === null || containerCpuLimitOf(container) === cpuCores) &&
    (memoryBytes === null || containerMemoryLimitOf(container) === memoryBytes)
  );
}

export async function readBackContainerLimits(call: ResourcesCall): Promise<EngineActionResponse> {
  const own = await findTargetWorkloadContainers({ ...call, generation: null });
  if (isEngineActionResponse(own)) return own;
  const done = own.filter((container) => hasLimits(container, call.spec.params));
  const detail = `${done.length} of ${own.length} have the limits`;
  if (done.length === own.length) return okActionResponse(detail);
  return done.length === 0 ? refusedActionResponse(detail) : partialActionResponse(detail);
}
