import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The socket that `DOCKER_HOST` or the Docker context selects, as with Colima, Docker Desktop or a rootless engine. A
 * remote engine stays a URL, which callers reject.
 */
export function selectedDockerSocket(env: Environment = {}): string | undefined {
  return (env.DOCKER_HOST || hostOfContext(env))?.replace(/^unix:\/\//, '');
}

function hostOfContext({ DOCKER_CONFIG, DOCKER_CONTEXT, HOME }: Environment): string | undefined {
  const folder = DOCKER_CONFIG || (HOME && join(HOME, '.docker'));
  if (!folder) return undefined;
  const read = (path: string) => JSON.parse(readFileSync(join(folder, path), 'utf8'));
  try {
    const name: string = DOCKER_CONTEXT || read('config.json').currentContext;
    return read(`contexts/meta/${hash('sha256', name)}/meta.json`).Endpoints.docker.Host;
  } catch {
    // The default context has no files.
    return undefined;
  }
}
