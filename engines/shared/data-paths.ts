import { isScratchFolder, mayStoreRecords, namesRecords } from '../../model/cluster/scratch-space.ts';
import type { VolumeContent } from '../../model/plans/state-after.ts';

/** Sockets, devices, kernel interfaces, logs, caches and configuration, by the Filesystem Hierarchy Standard. */
const notData = /^\/(dev|proc|sys|run|tmp|etc|lib\/modules|var\/(run|log|cache|lock))(\/|$)|\.sock$/;

/**
 * Code, logs and configuration directly in a program's own folder. Not `/config` or `/app/config`, where many images
 * keep their database.
 */
const besideProgram =
  /^\/((opt(\/bitnami)?|usr\/(local|share))\/[^/]+\/(dags|plugins|src|logs?|conf|config)|(usr\/src\/)?app\/(src|logs?))\/?$/;

/** Whether a directory that a container mounts at this path may hold an application's data. In doubt it does. */
export const isDataPath = (path: string): boolean =>
  namesRecords(path) || (!notData.test(path) && (!besideProgram.test(path) || mayStoreRecords.test(path)));

/** Code and certificates come from the owner, so a mounted copy is never the only one. */
const suppliedPath =
  /\/(scripts?|bin|templates?|static|certs|certificates|docker-entrypoint[\w.-]*)\/?$|\.(conf|cfg|cnf|ini|ya?ml|toml|properties|env|sh|py|js|rb|php|pem|crt|key)$/;
const settingsWord = /(^|[/._-])(etc|conf|configs?|settings|keys?|secrets?)($|[/._-])/;

/**
 * What a volume holds, as far as its name and the paths at which it is mounted show. Undefined if it may hold records.
 * @param isSupplied tells further paths whose files the container only runs or serves
 */
export function volumeContentOf(
  name: string,
  paths: readonly string[],
  isSupplied: (path: string) => boolean = () => false,
): VolumeContent | undefined {
  if (paths.length === 0 || paths.some((path) => mayStoreRecords.test(path) && !/\/docker-entry/.test(path)))
    return undefined;
  if (paths.every((path) => isScratchFolder(path) || suppliedPath.test(path) || isSupplied(path))) return 'replaceable';
  const isOfSettings = settingsWord.test(name.replace(/^.*\//, '')) || paths.every((path) => settingsWord.test(path));
  return isOfSettings ? 'settings' : undefined;
}
