import { accessSync, constants, existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/** As is a mounted backup, or a disk that the kernel has remounted after an error. */
export function isOnReadOnlyMedia(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}

/** Even a reader creates the WAL files, unless the database is immutable. That would ignore the rows in an existing WAL. */
export function readerLocationOf(path: string): string {
  return isOnReadOnlyMedia(path) && !existsSync(`${path}-wal`) ? `${pathToFileURL(path)}?immutable=1` : path;
}
