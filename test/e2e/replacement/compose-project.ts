import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { type PrivateDockerEngine, startPrivateDockerEngine } from '../fixture/private-docker-engine.ts';

export const idleScript = 'trap exit TERM INT QUIT; sleep 99999 & wait';
export const idleService = { image: 'app:1', pull_policy: 'never', command: ['sh', '-c', idleScript] };

/** An engine with the images `app:1` to `app:3`, which differ in a variable and a label. */
export async function startEngineWithImages(): Promise<PrivateDockerEngine> {
  const engine = await startPrivateDockerEngine();
  // To copy a file for a user, Docker 20.10 looks that user up on the host, so these are users that every host has.
  const addUsers = 'printf "%s\\n" daemon:x:1:1::/:/bin/sh bin:x:2:2::/:/bin/sh >>/etc/passwd';
  engine.docker('run', '--name', 'base', '--network', 'none', engine.docker('images', '--quiet'), 'sh', '-c', addUsers);
  for (const n of [1, 2, 3]) {
    const revision = `LABEL org.opencontainers.image.revision=${n}f9c2d7be41a6083c5d1e7f4a9b02c68d3e5f71a`;
    engine.docker('commit', '-c', `ENV RELEASE=${n}`, '-c', revision, 'base', `app:${n}`);
  }
  return engine;
}

/** A project of the real Docker Compose. Nothing here goes through the product. */
export class ComposeProject {
  readonly name;
  readonly label;
  readonly socketPath;
  readonly folder;
  readonly engine;

  constructor({ socketPath }: PrivateDockerEngine, name: string) {
    this.name = name;
    this.label = `com.docker.compose.project=${name}`;
    this.socketPath = socketPath;
    this.folder = join(dirname(socketPath), name);
    this.engine = new Docker({ socketPath });
    mkdirSync(this.folder);
    writeFileSync(join(this.folder, 'mounted.txt'), 'mounted');
  }

  async docker(...args: string[]): Promise<string> {
    const env = { ...process.env, DOCKER_HOST: `unix://${this.socketPath}`, MADE_UP: 'made-up' };
    return (await promisify(execFile)('docker', args, { env, cwd: this.folder })).stdout.trim();
  }

  /** Services may use the secrets `copied` and `mounted`, the config `inline`, the volume `data` and the network `back`. */
  up(services: object, more: object = {}, ...flags: string[]) {
    const shared = {
      secrets: { copied: { environment: 'MADE_UP' }, mounted: { file: 'mounted.txt' } },
      configs: { inline: { content: 'workers=4' } },
      volumes: { data: {} },
      networks: { back: {} },
    };
    writeFileSync(join(this.folder, 'compose.yaml'), JSON.stringify({ services, ...shared, ...more }));
    return this.docker('compose', '--progress', 'quiet', 'up', '--detach', ...flags);
  }

  inspect(service: string, replica = 1) {
    return this.engine.getContainer(`${this.name}-${service}-${replica}`).inspect();
  }

  shell(service: string, script: string, replica = 1) {
    return this.docker('exec', '--user', '0', `${this.name}-${service}-${replica}`, 'sh', '-c', script);
  }

  /** `NAME STATE` of each container. */
  async containers(): Promise<string[]> {
    const all = await this.engine.listContainers({ all: true, filters: { label: [this.label] } });
    return all.map(({ Names, State }) => `${Names[0]?.slice(1)} ${State}`).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.docker('compose', 'down', '--volumes', '--timeout', '0').catch(async (error) => {
      // The engine can lose count of a network's endpoints, and then keeps the empty network until it stops.
      if (!error.message.includes('has active endpoints') || (await this.containers()).length > 0) throw error;
    });
  }
}
