import { randomBytes } from 'node:crypto';
import type Docker from 'dockerode';
import type { ContainerCreateOptions, ContainerInspectInfo } from 'dockerode';
import { secondMs } from '../../../model/time.ts';
import { idleCommand } from '../../shared/written/command-calls.ts';
import { type DockerActionCall, sendDockerMutation } from '../action-call.ts';
import { dockerErrorMessage, dockerErrorStatus, type LazyDockerClient, nullIfNotFound } from '../client.ts';
import { homeostatContainerLabels } from '../container.ts';
import { temporaryName } from '../replace/interim-names.ts';
import { patiently, startContainer } from '../replace/swap.ts';

const retryMs = 5 * secondMs;
/** After so long without a call of `cleanUp`, another agent may have been the leader. */
const awayMs = 30 * secondMs;

interface TemporaryContainer {
  readonly options: ContainerCreateOptions & { readonly Image: string };
  /** The id of a container that is stopped for it, and must be started again. */
  readonly holds?: string | undefined;
}

/**
 * Containers that exist for one command. Their labels hold all that is needed to remove them and to start the container
 * that they hold down, so that any agent can do that from a read of the engine.
 */
export class TemporaryContainers {
  readonly #docker: LazyDockerClient;
  readonly #label: string;
  /** By name, which is known before the engine has answered. */
  readonly #inUse = new Set<string>();
  /** By id, when a container that was held down had been started again. */
  readonly #released = new Map<string, string>();
  #sweepAtMs = 0;
  #askedAtMs = 0;

  constructor(docker: LazyDockerClient, label: string) {
    this.#docker = docker;
    this.#label = label;
  }

  /** Whether its last start only ended a hold, and so does not show that it has recovered. */
  wasReleased({ Id, State }: ContainerInspectInfo): boolean {
    return this.#released.get(Id) === State.StartedAt;
  }

  /** Creates an idle container, which `work` starts, and removes it afterwards. */
  async use<Result>(
    call: DockerActionCall,
    { options, holds }: TemporaryContainer,
    work: (container: Docker.Container) => Promise<Result>,
  ): Promise<Result> {
    const name = temporaryName(randomBytes(6).toString('hex'));
    const image = await call.docker.getImage(options.Image).inspect();
    const Labels = {
      // A container inherits the labels of its image, by which Compose and proxies would take it for a replica.
      ...Object.fromEntries(Object.keys(image.Config?.Labels ?? {}).map((key) => [key, ''])),
      [homeostatContainerLabels.temporaryFor]: this.#label,
      [homeostatContainerLabels.holds]: holds ?? '',
    };
    const idle = { Entrypoint: idleCommand, Cmd: [], Healthcheck: { Test: ['NONE'] } };
    const create = () => call.docker.createContainer({ ...options, ...idle, name, Labels, ...patiently() });
    this.#inUse.add(name);
    try {
      return await work(await sendDockerMutation(call, create));
    } finally {
      await this.#remove(call.docker, name).catch(() => {
        this.#sweepAtMs = 0;
      });
      this.#inUse.delete(name);
    }
  }

  /** Removes those that a dead agent or a failing engine has left. */
  cleanUp(report: (problem: string) => void): void {
    const nowMs = Date.now();
    const isDue = nowMs >= this.#sweepAtMs || nowMs - this.#askedAtMs > awayMs;
    this.#askedAtMs = nowMs;
    if (!isDue) return;
    this.#sweepAtMs = Number.POSITIVE_INFINITY;
    void this.#sweep(report)
      // The collector reports an engine that cannot be read.
      .catch(() => false)
      .then((isClean) => {
        if (!isClean) this.#sweepAtMs = Date.now() + retryMs;
      });
  }

  async #sweep(report: (problem: string) => void): Promise<boolean> {
    const docker = await this.#docker();
    const filters = { label: [`${homeostatContainerLabels.temporaryFor}=${this.#label}`] };
    let isClean = true;
    for (const { Names, Labels } of await docker.listContainers({ all: true, filters, ...patiently() })) {
      const name = Names[0]?.slice(1) ?? '';
      if (this.#inUse.has(name) || Labels[homeostatContainerLabels.temporaryFor] !== this.#label) continue;
      const found = await docker.getContainer(name).inspect(patiently()).catch(nullIfNotFound);
      // A command that still runs may finish. Its supervisor and the idle process bound the wait.
      if (found?.State.Running && found.ExecIDs?.length) isClean = false;
      else
        await this.#remove(docker, name).catch((error) => {
          isClean = false;
          report(`the temporary container ${name} is not removed yet: ${dockerErrorMessage(error)}`);
        });
    }
    return isClean;
  }

  /** It goes last, because it is the only record of the hold. */
  async #remove(docker: Docker, name: string): Promise<void> {
    const container = docker.getContainer(name);
    const found = await container.inspect(patiently()).catch(nullIfNotFound);
    if (found === null) return;
    if (found.State.Running) {
      await container.kill(patiently()).catch((error) => dockerErrorStatus(error) === 409 || Promise.reject(error));
      await container.wait({ condition: 'not-running', ...patiently() });
    }
    const held = found.Config.Labels[homeostatContainerLabels.holds];
    if (held) await this.#release(docker, held);
    // `v` spares every volume that was attached by name.
    await container.remove({ force: true, v: true, ...patiently() }).catch(nullIfNotFound);
  }

  async #release(docker: Docker, id: string): Promise<void> {
    // An engine that answers has tried, and the container's own state then shows why it does not start.
    await startContainer(docker, id).catch((error) => dockerErrorStatus(error) ?? Promise.reject(error));
    const started = await docker.getContainer(id).inspect(patiently()).catch(nullIfNotFound);
    if (started) this.#released.set(id, started.State.StartedAt);
  }
}
