import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { until } from '../fixture/until.ts';
import type { openDriver } from '../kubernetes/capacity-apis.ts';
import type { Subject } from './trial.ts';

export interface DockerShape {
  readonly tool: 'compose' | 'run';
  readonly replicas: number;
}

const command = ['sh', '-c', 'trap exit TERM; sleep 9999 & wait'];

/** The service `web` on a network of its own, from the images `app:1`, `app:2` and so on. */
export class DockerApp implements Subject {
  readonly actuator;
  readonly see;
  readonly keep = 1;
  readonly project;
  readonly id;
  readonly network;
  readonly shape;
  readonly #socketPath;
  readonly #engine;

  constructor(socketPath: string, driver: Awaited<ReturnType<typeof openDriver>>, project: string, shape: DockerShape) {
    this.actuator = driver.actuator;
    this.see = driver.see;
    this.project = project;
    this.id = `${project}-web`;
    this.network = `${project}_default`;
    this.shape = shape;
    this.#socketPath = socketPath;
    this.#engine = new Docker({ socketPath });
  }

  readonly docker = (words: string, ...more: string[]) =>
    promisify(execFile)('docker', [...words.split(' '), ...more], {
      env: { ...process.env, DOCKER_HOST: `unix://${this.#socketPath}` },
    });

  async deploy(image: string): Promise<void> {
    await (this.shape.tool === 'compose' ? this.#composeUp(image) : this.#runEach(image));
    await this.#settle();
    await this.see();
  }

  async objects() {
    const found = await Promise.all((await this.#list()).map(({ Id }) => this.#engine.getContainer(Id).inspect()));
    return found
      .sort((a, b) => a.Name.localeCompare(b.Name))
      .map(({ Config, HostConfig: { Memory, MemorySwap, NanoCpus }, State, NetworkSettings }) => ({
        image: Config.Image,
        variables: Config.Env,
        configHash: Config.Labels['com.docker.compose.config-hash'],
        limits: { Memory, MemorySwap, NanoCpus },
        isRunning: State.Running,
        hasAlias: NetworkSettings.Networks[this.network]?.Aliases?.includes('web') ?? false,
      }));
  }

  /** A container is unready for two seconds after a start, which is many polls. */
  async measure(act: () => Promise<boolean>): Promise<number> {
    const before = await this.#ready();
    let fewest = before;
    let isOver = false;
    const poll = async () => {
      const wasOver = isOver;
      fewest = Math.min(fewest, await this.#ready());
      return wasOver;
    };
    const acting = act()
      .then(() => this.#settle())
      .finally(() => {
        isOver = true;
      });
    await Promise.all([acting, until('the action ends', 200_000, poll, undefined, 100)]);
    return before - fewest;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { Id } of await this.#list()) await this.#engine.getContainer(Id).remove({ force: true });
  }

  #list() {
    return this.#engine.listContainers({ all: true, filters: { label: [`case=${this.project}`] } });
  }

  async #ready(): Promise<number> {
    const all = await this.#list();
    return all.filter(
      ({ Status, NetworkSettings }) => Status.includes('(healthy)') && this.network in NetworkSettings.Networks,
    ).length;
  }

  #settle() {
    return until(`${this.id} settles`, 90_000, async () =>
      (await this.#list()).every(({ Status }) => /\(healthy|Exited/.test(Status)),
    );
  }

  #composeUp(image: string) {
    const file = join(dirname(this.#socketPath), `${this.project}.yaml`);
    const deploy = { replicas: this.shape.replicas, resources: { limits: { memory: '64M' } } };
    const healthcheck = { test: 'true', interval: '2s' };
    const web = { image, command, deploy, healthcheck, labels: { case: this.project } };
    writeFileSync(file, JSON.stringify({ services: { web } }));
    return this.docker(`compose -p ${this.project} -f ${file} up --detach --pull never`);
  }

  async #runEach(image: string): Promise<void> {
    const isFirst = (await this.#list()).length === 0;
    if (isFirst) await this.docker(`network create ${this.network}`);
    const labels = `-l case=${this.project} -l homeostat.workload=${this.id}`;
    const options = `--network ${this.network} --network-alias web -m 64m --health-cmd true --health-interval 2s`;
    for (let n = 1; n <= this.shape.replicas; n += 1) {
      if (!isFirst) await this.docker(`rm --force ${this.id}-${n}`);
      await this.docker(`run --detach --pull never --name ${this.id}-${n} ${labels} ${options} ${image}`, ...command);
    }
  }
}
