import { mkdirSync, statfsSync, statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Undo } from './engine.ts';
import type { StackCopy } from './stack-copy.ts';

const diskBytes = 128 * 2 ** 20;

/** Mounts a file system in memory, which can be filled without harm to the machine. Returns its path. */
export async function mountSmallDisk(copy: StackCopy, name: string): Promise<string> {
  mkdirSync(join(copy.folder, name));
  const path = copy.ownPath(name);
  await copy.run('mount', '-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', path);
  copy.cleanup.defer(async () => void (await copy.run('umount', path)));
  return path;
}

export async function fillSmallDisk(copy: StackCopy, name: string, fileName: string): Promise<Undo> {
  const path = copy.ownPath(name);
  const { blocks, bsize } = statfsSync(path);
  if (statSync(path).dev === statSync(copy.folder).dev || blocks * bsize > diskBytes)
    throw new Error(`${name} is not a small disk that the benchmark mounted`);
  const file = join(path, fileName);
  await writeFile(file, Buffer.alloc(diskBytes), { flag: 'wx' }).catch((error) => {
    if (error.code !== 'ENOSPC') throw error;
  });
  return () => rm(file);
}
