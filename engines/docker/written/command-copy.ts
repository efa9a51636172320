import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { ranInCopy } from '../../shared/written/command-calls.ts';
import type { DockerActionCall } from '../action-call.ts';
import { createOptionsOf, extraNetworksOf, withoutUnsupportedSettings } from '../clone.ts';
import { containerInstanceIdOf } from '../container.ts';
import { patiently, stopGracefully } from '../replace/swap.ts';
import { assertReadable } from './container-files.ts';
import type { TemporaryContainers } from './temporary-containers.ts';

const watchEveryMs = 250;

/** The same image, user, variables, mounts and networks, but nothing by which others would reach it. */
async function copyOptionsOf(docker: Docker, original: ContainerInspectInfo) {
  const { HostConfig, NetworkingConfig } = createOptionsOf(await withoutUnsupportedSettings(docker, original));
  const { User, Env, WorkingDir } = original.Config;
  const networks = Object.keys(NetworkingConfig?.EndpointsConfig ?? {});
  return {
    ...{ Image: original.Image, User, Env, WorkingDir },
    HostConfig: {
      ...HostConfig,
      PortBindings: {},
      PublishAllPorts: false,
      RestartPolicy: { Name: 'no' },
      AutoRemove: false,
      LogConfig: { Type: 'none', Config: {} },
    },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(networks.map((network) => [network, {}])) },
  };
}

/** Runs a command in a copy of a container. One that keeps crashing is stopped meanwhile, and started again afterwards. */
export async function runInCopy(
  call: DockerActionCall,
  original: ContainerInspectInfo,
  temporaries: TemporaryContainers,
  run: (copy: Docker.Container) => Promise<EngineActionResponse>,
): Promise<EngineActionResponse> {
  const { docker } = call;
  const id = containerInstanceIdOf(original);
  assertReadable(original);
  const options = await copyOptionsOf(docker, original);
  const holds = original.State.Running ? original.Id : undefined;
  const isRunning = async () => (await docker.getContainer(original.Id).inspect(patiently())).State.Running;
  const work = async (copy: Docker.Container) => {
    for (const [network] of extraNetworksOf(original))
      await docker.getNetwork(network).connect({ Container: copy.id, ...patiently() });
    if (holds) await stopGracefully(docker, original);
    if (await isRunning()) throw new Error(`${id} was started by somebody else, so its copy was not`);
    await copy.start(patiently());
    const watch = new AbortController();
    const wasEnded = endOnceRunning(copy, isRunning, watch.signal);
    const answer = await run(copy).finally(() => watch.abort());
    if (await wasEnded) return ranInCopy(answer, `the copy was ended, because somebody started ${id}`);
    return ranInCopy(answer, holds ? `${id} was stopped meanwhile` : `${id} is still stopped`);
  };
  if (!holds) return temporaries.use(call, { options }, work);
  return call.lifecycles.whileRestarting(original, () => temporaries.use(call, { options, holds }, work));
}

/** Two processes must not use the same data, so the copy gives way. Returns whether it had to. */
async function endOnceRunning(copy: Docker.Container, isRunning: () => Promise<boolean>, signal: AbortSignal) {
  while (await sleep(watchEveryMs, true, { signal }).catch(() => false))
    if (await isRunning().catch(() => false))
      return copy.kill(patiently()).then(
        () => true,
        () => false,
      );
  return false;
}
