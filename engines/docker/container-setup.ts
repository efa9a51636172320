import { posix } from 'node:path';
import type Docker from 'dockerode';
import {
  type ConfigFile,
  type ContainerFacts,
  type ContainerSetup,
  generalTools,
  type ProgramSetup,
} from '../../model/investigation/container-setup.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';
import { learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import { createLazyDockerClient, dockerErrorStatus } from './client.ts';
import { type ConfigPlace, configPlacesOf, isConfigFilePath, sourceOfPath } from './config-paths.ts';
import { hostAccessOf } from './host-access.ts';
import { hasAllBindSources } from './mounted-configs.ts';
import { listOnHost, readConfigArchive, readMountedFiles } from './mounted-files.ts';
import { containerSettings } from './queries.ts';
import { tarFiles } from './tar-files.ts';

/** Reads a container, also a stopped one, without running anything in it. */
export async function readContainerSetup(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
  mentioned: readonly string[] = [],
): Promise<ContainerSetup> {
  const container = (await createLazyDockerClient({ socketPath })()).getContainer(name);
  const { found: settings } = await containerSettings(socketPath, name, abortSignal);
  const info = await container.inspect({ abortSignal });
  const processes = await processesOf(container, abortSignal).catch(() => []);
  const files = await mountedFilesOf(container, info, configPlacesOf(info, processes, mentioned), abortSignal);
  return {
    settings,
    processes,
    files,
    containers: [factsOf(info)],
    ...(hasAllBindSources(info) && { tools: await toolsOf(container, info, abortSignal) }),
    ...hostAccessOf(info),
  };
}

export async function readProgramSetup(
  socketPath: string,
  name: string,
  abortSignal: AbortSignal,
): Promise<ProgramSetup> {
  const container = (await createLazyDockerClient({ socketPath })()).getContainer(name);
  const info = await container.inspect({ abortSignal });
  return { container: factsOf(info), files: await mountedFilesOf(container, info, configPlacesOf(info), abortSignal) };
}

/** Reads files from anywhere in a container, also from its image. Of a folder, it reads the files of settings. */
export async function readContainerFiles(
  socketPath: string,
  name: string,
  paths: readonly string[],
  abortSignal: AbortSignal,
): Promise<ConfigFile[]> {
  const container = (await createLazyDockerClient({ socketPath })()).getContainer(name);
  if (!hasAllBindSources(await container.inspect({ abortSignal }))) throw new Error('a bind mount has lost its source');
  const files: ConfigFile[] = [];
  for (const wanted of paths) {
    const archive = await readConfigArchive(container, wanted, abortSignal).catch((error) =>
      dockerErrorStatus(error) === 404 ? Buffer.alloc(0) : Promise.reject(error),
    );
    for (const { name: entry, content } of tarFiles(archive)) {
      const path = posix.join(posix.dirname(wanted), entry);
      if (path === wanted || isConfigFilePath(path)) files.push({ path, text: content.toString() });
    }
  }
  return files;
}

async function mountedFilesOf(
  container: Docker.Container,
  info: Docker.ContainerInspectInfo,
  places: readonly ConfigPlace[],
  abortSignal: AbortSignal,
): Promise<ConfigFile[]> {
  const files = new Map<string, ConfigFile>();
  for (const place of hasAllBindSources(info) ? places : []) {
    const listing = await listOnHost(info, place);
    for (const { path, content } of await readMountedFiles(container, place, listing, abortSignal).catch(() => [])) {
      const text = content.toString();
      learnSettingSecrets(posix.basename(path), text);
      files.set(path, { path, text, source: sourceOfPath(info, path).source });
    }
  }
  // Otherwise the files that were not reached would look as if they had been removed.
  abortSignal.throwIfAborted();
  return [...files.values()];
}

/** The engine runs `ps` on the host, so it is asked for the user's number, which means the same in the container. */
async function processesOf(container: Docker.Container, abortSignal: AbortSignal): Promise<string[]> {
  const { Processes }: { Processes: string[][] } = await container.top({ ps_args: '-eo pid,uid,args', abortSignal });
  return Processes.map(([, uid, ...command]) => `uid ${uid}: ${command.join(' ')}`);
}

function factsOf({ Config, Path, Args, Mounts }: Docker.ContainerInspectInfo): ContainerFacts {
  return {
    name: null,
    image: Config.Image,
    command: (redactObjectSecrets([Path, ...Args], 'command') as string[]).join(' '),
    user: Config.User || 'root',
    mounts: Mounts.map(({ Type, Destination, RW }) => ({ path: Destination, kind: Type, isWritable: RW })).sort(
      (a, b) => (a.path < b.path ? -1 : 1),
    ),
    variables: (Config.Env ?? []).map((entry) => {
      const [name = '', ...value] = entry.split('=');
      return { name, value: String(redactObjectSecrets(value.join('='), name)) };
    }),
  };
}

/** The search takes up to 33 requests, so its result is kept for the containers of the same image and mounts. */
const toolsByImage = new Map<string, readonly string[]>();
const imagesKeptMax = 500;

async function toolsOf(
  container: Docker.Container,
  { Image, Mounts }: Docker.ContainerInspectInfo,
  abortSignal: AbortSignal,
): Promise<readonly string[]> {
  const programMounts = Mounts.filter(({ Destination }) => /^\/(usr|bin)\b/.test(Destination));
  const key = [Image, ...programMounts.map(({ Source, Destination }) => `${Source}:${Destination}`).sort()].join();
  const known = toolsByImage.get(key);
  if (known !== undefined) return known;
  let isCertain = true;
  const exists = (path: string) =>
    container.infoArchive({ path, abortSignal }).then(
      (response) => Boolean(response?.resume?.() ?? true),
      (error) => {
        isCertain &&= dockerErrorStatus(error) === 404;
        return false;
      },
    );
  const found: string[] = [];
  for (const tool of generalTools)
    for (const folder of ['/usr/bin', '/bin', '/usr/local/bin'])
      if (!found.includes(tool) && (await exists(`${folder}/${tool}`))) found.push(tool);
  if (toolsByImage.size >= imagesKeptMax) toolsByImage.clear();
  if (isCertain && found.length > 0) toolsByImage.set(key, found);
  return found;
}
