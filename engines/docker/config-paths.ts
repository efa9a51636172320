import type { ContainerSettings } from './container.ts';

const pathsMax = 8;

const configName =
  /(?:\.(?:conf|cfg|cnf|config|ini|ya?ml|json|toml|properties|hcl|vcl|xml|template)|(?:^|\/)Caddyfile)$/;
/** Compose mounts its secrets as files, under `/run/secrets`. Hidden files are mostly logins. */
const secretPath = /secret|credential|passw|token|(?:^|\/)\.[^/]/i;

export const isConfigFilePath = (path: string): boolean => configName.test(path) && !secretPath.test(path);

/** Such a file holds variables. It is read only so that their secrets can be masked. */
export const isEnvFilePath = (path: string): boolean => /(?:\.env|(?:^|\/)\.env\.[\w.-]+)$/.test(path);

/**
 * The bind-mounted configuration that a container uses: files mounted by themselves, `conf.d` directories, and files
 * that its command or environment names. Other files of a mounted directory may be those of other services.
 */
export function mountedConfigPaths({ Mounts, Config: { Env, Entrypoint, Cmd } }: ContainerSettings): string[] {
  const binds = (Mounts ?? []).filter(({ Type }) => Type === 'bind');
  const named = [Entrypoint ?? [], Cmd ?? [], Env ?? []].flat().flatMap((text) => text.match(/\/[\w./-]+/g) ?? []);
  const paths = binds.flatMap(({ Source, Destination }) => {
    if (/secret|credential/i.test(Source)) return [];
    return [Destination, ...named.filter((path) => path.startsWith(`${Destination}/`))];
  });
  const isWanted = (path: string) => isConfigFilePath(path) || (path.endsWith('/conf.d') && !secretPath.test(path));
  const sorted = [...new Set(paths)].sort();
  const envFiles = sorted.filter((path) => isEnvFilePath(path) && !path.startsWith('/run/secrets/'));
  return [...new Set([...sorted.filter(isWanted), ...envFiles])].slice(0, pathsMax);
}

/**
 * More of a container's configuration, which is too much to read after every start: folders that are mounted where
 * configuration is kept, and the files in any mount that its processes or variables name.
 */
export function mountedConfigPathsOf({ Mounts, Config }: ContainerSettings, processes: readonly string[]): string[] {
  const mounts = (Mounts ?? []).flatMap(({ Source, Destination }) =>
    /secret|credential/i.test(Source) || secretPath.test(Destination) ? [] : Destination,
  );
  const named = [...processes, ...(Config.Env ?? [])]
    .flatMap((text) => text.match(/\/[\w./-]+/g) ?? [])
    .filter((path) => isConfigFilePath(path) && mounts.some((mount) => path.startsWith(`${mount}/`)));
  const folders = mounts.filter((path) => /\/(?:etc|conf|config)(?:\/|$)/.test(path));
  return [...new Set([...named, ...folders])].slice(0, pathsMax);
}
