import { chmodSync, chownSync, existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';

/**
 * Writes a temporary file and renames it, so that a reader gets the old content or the new one, and never a part.
 * @param whose A file of the `agent` is private, and has one writer. One of a `person` keeps its mode and owner, and is flushed.
 * @throws the error of the file system, after it has deleted the partial file
 */
export function replaceWholeFile(file: string, content: string | Buffer, whose: 'agent' | 'person' = 'agent'): void {
  const isShared = whose === 'person';
  const fresh = isShared ? `${file}.${process.pid}.new` : `${file}.new`;
  try {
    const before = isShared ? statSync(file, { throwIfNoEntry: false }) : undefined;
    const mode = isShared && !before ? 0o666 : 0o600;
    writeFileSync(fresh, content, { mode, flag: isShared ? 'wx' : 'w', flush: isShared });
    if (before) chmodSync(fresh, before.mode);
    if (before && process.getuid?.() === 0) chownSync(fresh, before.uid, before.gid);
    renameSync(fresh, file);
  } catch (error) {
    if (existsSync(fresh)) rmSync(fresh);
    throw error;
  }
}
