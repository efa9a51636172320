import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../until.ts';

type Project = 'karpenter' | 'knative' | 'keda' | 'spark-operator' | 'cluster-api';

const build = (...args: string[]) =>
  execFileSync(join(import.meta.dirname, 'build'), args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();

/** The project's folder, with `bin/`, `crds/` and `config/`. The first call on a machine compiles for many minutes. */
export const builtController = (project: Project): string => build(project);

/** Installs the CRDs that the project publishes, and waits until they are served. It compiles nothing. */
export async function installCrds(
  server: { readonly kubectl: (args: readonly string[]) => string },
  project: Project,
  fileNames = /./,
): Promise<void> {
  const folder = join(build('--crds', project), 'crds');
  const files = readdirSync(folder).flatMap((name) => (fileNames.test(name) ? ['-f', join(folder, name)] : []));
  const names = server
    .kubectl(['create', '--validate=false', '-o=name', ...files])
    .trim()
    .split('\n');
  await until(`the CRDs of ${project}`, () => server.kubectl(['wait', '--for=condition=Established', ...names]));
}
