import { closeSync, fchmodSync, fstatSync, openSync, writeFileSync } from 'node:fs';

/**
 * Opens a file for an export, which may hold application text, so that only its owner can read it. A file that it
 * replaces becomes private too; a device or a pipe, such as /dev/stdout, keeps its mode.
 */
export function openPrivateFile(path: string, flag: 'w' | 'wx' = 'w'): number {
  const file = openSync(path, flag, 0o600);
  try {
    const stats = fstatSync(file);
    if (stats.isFile() && (stats.mode & 0o077) !== 0) fchmodSync(file, 0o600);
    return file;
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

export function writePrivateFile(path: string, content: string | Uint8Array, flag: 'w' | 'wx' = 'w'): void {
  const file = openPrivateFile(path, flag);
  try {
    writeFileSync(file, content);
  } finally {
    closeSync(file);
  }
}
