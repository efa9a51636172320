import { posix } from 'node:path';
import type { ContainerSettings } from './container.ts';

const pathsMax = 8;

const settingsName = /(?:\.(?:conf|cfg|cnf|cf|config|ini|ya?ml|toml|properties|hcl|vcl)|(?:^|\/)Caddyfile)$/;
/** These hold data as often as settings, so they count only where something else shows that they are configuration. */
const documentName = /\.(?:json|xml|template)$/;
const scriptName = /\.(?:sh|bash|lua|py|rb)$/;
/** Compose mounts its secrets as files, under `/run/secrets`. Hidden files are mostly logins. */
const secretPath = /secret|credential|passw|token|(?:^|\/)\.[^/]/i;
const configFolder = /(?:^|\/)(?:etc|conf|configs?|configuration|settings|[\w-]+\.d)(?:\/|$)/;
/** A monitor or a build container mounts these. They hold the host's configuration, and not the application's. */
const hostFolder = /^\/(?:(?:etc|opt|srv|var|var\/lib|home|root)?\/?$|(?:proc|sys|dev|run|boot|lib)(?:\/|$)|usr\/?$)/;

export const isConfigFilePath = (path: string): boolean =>
  (settingsName.test(path) || documentName.test(path)) && !secretPath.test(path);

/** Such a file holds variables. It is read only so that their secrets can be masked. */
export const isEnvFilePath = (path: string): boolean => /(?:\.env|(?:^|\/)\.env\.[\w.-]+)$/.test(path);

/** A mounted file or folder in which configuration is looked for. */
export interface ConfigPlace {
  /** As the container sees it. */
  readonly path: string;
  /**
   * - `named`: the container uses it.
   * - `config`: it is mounted where configuration is kept, so the scripts and the subfolders in it count too.
   * - `other`: it may hold data, so only the files of settings at its top count.
   */
  readonly kind: 'named' | 'config' | 'other';
}

/** @param name the path of a file from the place's parent folder */
export function isWatchedFile({ kind }: ConfigPlace, name: string): boolean {
  if (secretPath.test(name)) return false;
  if (kind === 'other') return settingsName.test(name);
  return isConfigFilePath(name) || (kind === 'config' && scriptName.test(name));
}

const pathsIn = (texts: readonly string[]): string[] => texts.flatMap((text) => text.match(/\/[\w./-]+/g) ?? []);

const namedPaths = ({ Config: { Entrypoint, Cmd, Env } }: ContainerSettings): string[] =>
  pathsIn([Entrypoint ?? [], Cmd ?? [], Env ?? []].flat());

const readableMounts = ({ Mounts }: ContainerSettings) =>
  (Mounts ?? []).filter(({ Source }) => !/secret|credential/i.test(Source));

/**
 * The bind-mounted configuration that a container uses: files mounted by themselves, `conf.d` directories, and files
 * that its command or environment names. Other files of a mounted directory may be those of other services.
 */
export function mountedConfigPaths(container: ContainerSettings): string[] {
  const named = namedPaths(container);
  const paths = readableMounts(container)
    .filter(({ Type }) => Type === 'bind')
    .flatMap(({ Destination }) => [Destination, ...named.filter((path) => path.startsWith(`${Destination}/`))]);
  const isWanted = (path: string) => isConfigFilePath(path) || (path.endsWith('/conf.d') && !secretPath.test(path));
  const sorted = [...new Set(paths)].sort();
  const envFiles = sorted.filter((path) => isEnvFilePath(path) && !path.startsWith('/run/secrets/'));
  return [...new Set([...sorted.filter(isWanted), ...envFiles])].slice(0, pathsMax);
}

/**
 * Every place that may hold a container's configuration: what it uses, the files that it names in a volume, and its
 * mounted folders.
 * @param mentioned paths from its log, which anyone may have written
 */
export function configPlacesOf(
  container: ContainerSettings,
  processes: readonly string[] = [],
  mentioned: readonly string[] = [],
): ConfigPlace[] {
  const used = mountedConfigPaths(container);
  const mounts = readableMounts(container).filter(
    ({ Source, Destination }) => !hostFolder.test(Source) && !secretPath.test(Destination),
  );
  const named = [...namedPaths(container), ...pathsIn(processes), ...mentioned.filter((one) => settingsName.test(one))]
    .filter((path) => isConfigFilePath(path) && mounts.some(({ Destination }) => path.startsWith(`${Destination}/`)))
    .filter((path) => !used.includes(path));
  const folders = mounts.flatMap(({ Type, Source, Destination: path }): ConfigPlace[] => {
    if (used.includes(path)) return [];
    const isBind = Type === 'bind';
    const isConfig =
      configFolder.test(path) || (isBind && (configFolder.test(posix.basename(Source)) || scriptName.test(path)));
    return isConfig ? [{ path, kind: 'config' }] : isBind ? [{ path, kind: 'other' }] : [];
  });
  const more = [
    ...[...new Set(named)].map((path) => ({ path, kind: 'named' as const })),
    ...folders.sort((a, b) => a.kind.localeCompare(b.kind)),
  ];
  return [
    ...used.map((path) => ({ path, kind: 'named' as const })),
    ...more.filter(({ path }) => !isConfigFilePath(path) || named.includes(path)).slice(0, pathsMax),
  ];
}

/** The mount that holds a path, and the path of the same file on the host. */
export function sourceOfPath({ Mounts }: ContainerSettings, path: string) {
  const [mount] = (Mounts ?? [])
    .filter(({ Destination }) => `${path}/`.startsWith(`${Destination}/`))
    .sort((a, b) => b.Destination.length - a.Destination.length);
  return { mount, source: mount ? mount.Source + path.slice(mount.Destination.length) : path };
}

/** Whether a place is worth reading if it turns out to be a single file. */
export const mayBeWatchedFile = (place: ConfigPlace): boolean =>
  place.kind === 'named' || isWatchedFile(place, posix.basename(place.path));
