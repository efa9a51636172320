import { posix } from 'node:path';
import type Docker from 'dockerode';
import { type ContainerSetup, generalTools, isHostCapability } from '../../model/investigation/container-setup.ts';
import { learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import { createLazyDockerClient } from './client.ts';
import { mountedConfigPaths, mountedConfigPathsOf } from './config-paths.ts';
import { configFilesIn, hasAllBindSources, readConfigArchive } from './mounted-configs.ts';
import { containerSettings } from './queries.ts';

/** Reads a running container through the engine's API alone. */
export async function readContainerSetup(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
): Promise<ContainerSetup> {
  const container = (await createLazyDockerClient({ socketPath })()).getContainer(name);
  const { found: settings } = await containerSettings(socketPath, name, abortSignal);
  const info = await container.inspect({ abortSignal });
  const { Privileged, PidMode, CapAdd, Devices } = info.HostConfig;
  const processes = await processesOf(container, abortSignal).catch(() => []);
  const mayRead = hasAllBindSources(info);
  const paths = mayRead ? new Set([...mountedConfigPaths(info), ...mountedConfigPathsOf(info, processes)]) : [];
  const files = new Map<string, string>();
  for (const path of paths) {
    const archive = await readConfigArchive(container, path, abortSignal).catch(() => Buffer.alloc(0));
    for (const { name, text } of configFilesIn(archive)) {
      learnSettingSecrets(name, text);
      files.set(posix.join(posix.dirname(path), name), text);
    }
  }
  const devices: { readonly PathOnHost: string }[] = Devices ?? [];
  return {
    settings,
    processes,
    files: [...files].map(([path, text]) => ({ path, text })),
    ...(mayRead && { tools: await toolsOf(container, abortSignal) }),
    privileges: [
      Privileged ? 'privileged' : [],
      PidMode === 'host' ? 'pid: host' : [],
      (CapAdd ?? []).filter(isHostCapability),
    ].flat(),
    hostMounts: [
      ...info.Mounts.flatMap(({ Type, Source, RW }) => (Type === 'bind' ? { path: Source, isWritable: RW } : [])),
      ...devices.map(({ PathOnHost }) => ({ path: PathOnHost, isWritable: true })),
    ],
  };
}

/** The engine runs `ps` on the host, so it is asked for the user's number, which means the same in the container. */
async function processesOf(container: Docker.Container, abortSignal: AbortSignal): Promise<string[]> {
  const { Processes }: { Processes: string[][] } = await container.top({ ps_args: '-eo pid,uid,args', abortSignal });
  return Processes.map(([, uid, ...command]) => `uid ${uid}: ${command.join(' ')}`);
}

async function toolsOf(container: Docker.Container, abortSignal: AbortSignal): Promise<string[]> {
  const exists = (path: string) =>
    container.infoArchive({ path, abortSignal }).then(
      (response) => Boolean(response?.resume?.() ?? true),
      () => false,
    );
  const found: string[] = [];
  for (const tool of generalTools)
    for (const folder of ['/usr/bin', '/bin', '/usr/local/bin'])
      if (!found.includes(tool) && (await exists(`${folder}/${tool}`))) found.push(tool);
  return found;
}
