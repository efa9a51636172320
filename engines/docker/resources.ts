import type { Container, ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, partialActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../model/actions.ts';
import {
  type DockerActionCall,
  findTargetWorkloadContainers,
  isEngineActionResponse,
  resumableResponse,
  sendDockerMutation,
} from './action-call.ts';
import type { HostSize } from './changes/setting-table.ts';
import { dockerErrorMessage, dockerErrorStatus } from './client.ts';
import {
  type ContainerSettings,
  containerCpuLimitOf,
  containerInstanceIdOf,
  containerMemoryLimitOf,
} from './container.ts';
import { patiently } from './replace/swap.ts';

type ResourcesCall = DockerActionCall<Extract<ActionSpec, { name: 'workload.set-resources' }>>;
type Limits = ResourcesCall['spec']['params'];

type HostConfig = ContainerSettings['HostConfig'];

export async function setContainerResources(call: ResourcesCall): Promise<EngineActionResponse> {
  if (call.spec.params.container !== undefined)
    return refusedActionResponse('on Docker, an instance is one container; leave out `container`');
  const own = await findTargetWorkloadContainers(call);
  if (isEngineActionResponse(own)) return own;
  const { cpuCores, memoryBytes } = call.spec.params;
  const outdated = own.filter((container) => !hasLimits(container, call.spec.params));
  const failure = await updateLimits(call, outdated, ({ HostConfig }) => {
    const { Memory = 0, MemorySwap = 0 } = HostConfig;
    // `MemorySwap` bounds memory and swap together; -1 is no bound. As much swap stays, so that an undo restores both.
    const withSwap = (bytes: number) => (MemorySwap < 0 ? MemorySwap : bytes + Math.max(0, MemorySwap - Memory));
    return {
      ...HostConfig,
      ...(cpuCores !== null && { NanoCpus: Math.round(cpuCores * 1e9) }),
      ...(memoryBytes !== null && { Memory: memoryBytes, MemorySwap: withSwap(memoryBytes) }),
    };
  });
  return failure ?? okActionResponse(`limits of ${own.length} set, ${outdated.length} changed`);
}

/**
 * Changes limits in place, in all these containers or in none. If Docker rejects one update, such as a limit below the
 * present usage, the containers already changed get their old limits back.
 * @returns null if all have the new limits
 */
export async function updateLimits(
  call: DockerActionCall,
  containers: readonly ContainerInspectInfo[],
  wantedFor: (container: ContainerInspectInfo) => HostConfig,
): Promise<EngineActionResponse | null> {
  const { NCPU: cpuCores, MemTotal: memoryBytes } = await call.docker.info();
  const update = (id: string, from: HostConfig, to: HostConfig) =>
    updateThroughExit(call.docker.getContainer(id), updateOf(from, to, { cpuCores, memoryBytes }));
  const turns = containers.map((container) => ({ container, wanted: wantedFor(container) }));
  for (const [done, { container, wanted }] of turns.entries()) {
    const send = () => update(container.Id, container.HostConfig, wanted);
    try {
      await (done === 0 ? sendDockerMutation(call, send) : send());
    } catch (error) {
      // Without an answer, only a read can tell whether it took effect.
      if (dockerErrorStatus(error) === null) throw error;
      const why = `${containerInstanceIdOf(container)}: ${dockerErrorMessage(error)}`;
      if (done === 0) return refusedActionResponse(why);
      const restores = await Promise.allSettled(
        turns.slice(0, done).map((turn) => update(turn.container.Id, turn.wanted, turn.container.HostConfig)),
      );
      const kept = restores.filter(({ status }) => status === 'rejected').length;
      return partialActionResponse(
        `${why}; ${done - kept} containers have their old limits again, and ${kept} the new`,
      );
    }
  }
  return null;
}

const triesMax = 5;

/** In a crash loop, the process may have ended before Docker knows. It then rejects the update, and keeps the old limits. */
export async function updateThroughExit(container: Container, limits: object): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await container.update({ ...limits, ...patiently() });
    } catch (error) {
      if (tries === triesMax || !/not running|stopped container/.test(dockerErrorMessage(error))) throw error;
      // This waits while the engine handles the exit.
      await container.inspect(patiently());
    }
  }
}

/** To the engine, 0 means "leave as it is", so a limit is removed by setting it to the host's whole size. */
function updateOf(from: HostConfig, to: HostConfig, host: HostSize) {
  const differs = (...keys: (keyof HostConfig)[]) => keys.some((key) => from[key] !== to[key]);
  const cores = containerCpuLimitOf({ HostConfig: to });
  const CpuPeriod = to.CpuPeriod || 100_000;
  // A container that has a quota takes no other kind of CPU limit.
  const cpu =
    from.CpuQuota || from.CpuPeriod
      ? { CpuQuota: cores === null ? -1 : Math.round(cores * CpuPeriod), CpuPeriod }
      : { NanoCpus: Math.round((cores ?? host.cpuCores) * 1e9) };
  // With cgroups v1, the runtime fails to raise a limit past the present bound on swap if that is lifted with -1.
  const Memory = to.Memory || host.memoryBytes;
  return {
    ...(differs('NanoCpus', 'CpuQuota', 'CpuPeriod') && cpu),
    ...(differs('Memory', 'MemorySwap') && { Memory, MemorySwap: (to.Memory && to.MemorySwap) || 2 * Memory }),
    ...(differs('PidsLimit') && { PidsLimit: to.PidsLimit || -1 }),
  };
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
  return done.length === 0 ? refusedActionResponse(detail) : resumableResponse(detail);
}
