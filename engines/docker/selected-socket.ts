import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** The socket that `DOCKER_HOST` or a local Docker context selects, as with Colima, Docker Desktop or a rootless engine. */
export function selectedDockerSocket(env: Environment = {}): string | undefined {
  return (env.DOCKER_HOST || localHostOfContext(env))?.replace(/^unix:\/\//, '');
}

function localHostOfContext({ DOCKER_CONFIG, DOCKER_CONTEXT, HOME }: Environment): string | undefined {
  const folder = DOCKER_CONFIG || (HOME && join(HOME, '.docker'));
  if (!folder) return undefined;
  const read = (path: string) => JSON.parse(readFileSync(join(folder, path), 'utf8'));
  try {
    const name: string = DOCKER_CONTEXT || read('config.json').currentContext;
    const host: string = read(`contexts/meta/${hash('sha256', name)}/meta.json`).Endpoints.docker.Host;
    return host.startsWith('unix://') ? host : undefined;
  } catch {
    // The default context has no files.
    return undefined;
  }
}
