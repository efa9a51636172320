import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerInspectInfo } from 'dockerode';
import { parse, stringify } from 'yaml';
import { dockerComposeLabels } from '../../../engines/docker/container.ts';
import type { Controls, Undo } from '../engine.ts';
import type { StackCopy } from '../stack-copy.ts';

interface ComposeService {
  readonly environment?: Readonly<Record<string, string>>;
  readonly [key: string]: unknown;
}

interface ComposeFile {
  readonly services: Record<string, ComposeService>;
  readonly volumes: Record<string, object>;
}

const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? [];

/** Changes a stack as its owner would: by editing the Compose file, and bringing the service up again. */
export class ComposeControls implements Controls {
  readonly fileUndoneBy = 'manual';
  readonly #copy: StackCopy;
  readonly #builtImages = new Set<string>();

  constructor(copy: StackCopy) {
    this.#copy = copy;
  }

  /** Every change starts here. A project's name is no proof of ownership, but the folder that it was started from is. */
  async #own(service: string): Promise<[ContainerInspectInfo, ...ContainerInspectInfo[]]> {
    const { run, cluster, folder } = this.#copy;
    const labels = [`${dockerComposeLabels.project}=${cluster}`, `${dockerComposeLabels.service}=${service}`];
    const ids = wordsOf(await run('docker', 'ps', '-aq', ...labels.map((label) => `--filter=label=${label}`)));
    if (ids.length === 0) throw new Error(`${cluster} has no container of ${service}`);
    const containers: [ContainerInspectInfo] = JSON.parse(await run('docker', 'inspect', ...ids));
    for (const { Name, Config, HostConfig } of containers) {
      if (Config.Labels['com.docker.compose.project.working_dir'] !== folder)
        throw new Error(`${Name} was not started by this run of the benchmark`);
      if ([HostConfig.NetworkMode, HostConfig.PidMode].some((mode) => /^(host$|container:)/.test(mode ?? '')))
        throw new Error(`${Name} shares a namespace, so a fault could reach beyond it`);
    }
    return containers;
  }

  async #onEach(service: string, ...command: string[]): Promise<string> {
    return this.#copy.run('docker', ...command, ...(await this.#own(service)).map(({ Id }) => Id));
  }

  #up(service: string, ...flags: string[]): Promise<string> {
    const { run, cluster } = this.#copy;
    return run('docker', 'compose', '-p', cluster, '-f', 'compose.yaml', 'up', '-d', '--no-deps', ...flags, service);
  }

  #edit(change: (file: ComposeFile) => void): void {
    const path = this.#copy.ownPath('compose.yaml');
    const file: ComposeFile = parse(readFileSync(path, 'utf8'), { merge: true });
    change(file);
    writeFileSync(path, stringify(file, { aliasDuplicateObjects: false }));
  }

  async #deploy(service: string, change: (before: ComposeService) => ComposeService): Promise<Undo> {
    await this.#own(service);
    let before: ComposeService = {};
    this.#edit(({ services }) => {
      before = services[service] ?? {};
      services[service] = change(before);
    });
    await this.#up(service);
    return () => this.#deploy(service, () => before);
  }

  async processes(service: string): Promise<number[][]> {
    // Between two starts of a crash loop, a container is `Running` but has no process.
    const running = (await this.#own(service)).filter(({ State }) => State.Running && !State.Restarting);
    return Promise.all(
      running.map(async ({ Id, State }) => {
        const listed = wordsOf(await this.#copy.run('docker', 'top', Id, '-o', 'pid'))
          .slice(1)
          .map(Number);
        const pids = [...new Set([State.Pid, ...listed])];
        // The ids of an engine on another machine, or in a virtual one, would name other processes here.
        if (!readFileSync(`/proc/${State.Pid}/cgroup`, 'utf8').includes(Id))
          throw new Error('the Docker Engine does not run on this machine');
        return pids;
      }),
    );
  }

  async addresses(service: string): Promise<string[]> {
    const networks = (await this.#own(service)).flatMap(({ NetworkSettings }) =>
      Object.values(NetworkSettings.Networks),
    );
    return networks.map(({ IPAddress }) => IPAddress);
  }

  async limit(service: string, resource: string): Promise<Undo> {
    if (resource === 'cpu') {
      await this.#onEach(service, 'update', '--cpus=0.01');
      return () => this.#onEach(service, 'update', '--cpus=1');
    }
    // Cgroup v1 refuses a limit below what a running container uses.
    const setMemory = (size: string) =>
      this.#deploy(service, (before) => ({ ...before, mem_limit: size, memswap_limit: size }));
    await setMemory('16m');
    return () => setMemory('1g');
  }

  changeSetting(service: string, name: string, change: (value: string) => string): Promise<Undo> {
    return this.#deploy(service, (before) => {
      const value = before.environment?.[name];
      if (value === undefined) throw new Error(`compose.yaml has no services.${service}.environment.${name}`);
      return { ...before, environment: { ...before.environment, [name]: change(value) } };
    });
  }

  async changeFile(service: string, file: string, change: (text: string) => string): Promise<Undo> {
    const path = this.#copy.ownPath(file);
    const before = readFileSync(path, 'utf8');
    writeFileSync(path, change(before));
    await this.restart(service);
    return () => this.changeFile(service, file, () => before);
  }

  async changeImage(service: string, script: string): Promise<Undo> {
    const { run, cluster, folder, cleanup } = this.#copy;
    const [{ Config, Path }] = await this.#own(service);
    const image = `${Config.Image}-${cluster}`;
    const context = mkdtempSync(join(folder, '.image-'));
    const steps = [
      `FROM ${Config.Image}`,
      'USER 0',
      `RUN program=$(command -v ${Path}) && ${script}`,
      `USER ${Config.User || 0}`,
    ];
    writeFileSync(join(context, 'Dockerfile'), steps.join('\n'));
    await run('docker', 'build', '-q', '--no-cache', '--network=none', '-t', image, context);
    // A fault that is caused again builds the same tag.
    if (!this.#builtImages.has(image)) cleanup.defer(async () => void (await run('docker', 'rmi', image)));
    this.#builtImages.add(image);
    return this.#deploy(service, (before) => ({ ...before, image }));
  }

  async remove(service: string): Promise<Undo> {
    await this.#onEach(service, 'rm', '-f');
    return () => this.#up(service);
  }

  restart(service: string): Promise<unknown> {
    return this.#onEach(service, 'restart');
  }

  async scale(service: string, factor: number): Promise<unknown> {
    return this.#up(service, '--no-recreate', `--scale=${service}=${(await this.#own(service)).length * factor}`);
  }

  placeVolume(volume: string, folder: string): void {
    this.#edit(({ volumes }) => {
      volumes[volume] = { driver_opts: { type: 'none', o: 'bind', device: folder } };
    });
  }
}
