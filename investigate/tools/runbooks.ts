import { readdir, readFile, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { decodeText } from '../../config/files/encoding.ts';
import { UnreadableFile } from '../../config/files/unreadable-file.ts';
import type { PrefetchedText } from '../../views/query/tool-scope.ts';

const filesMax = 200;
const fileBytesMax = 64 * 1024;

/**
 * Reads the Markdown files in a folder. Symbolic links are not followed, because one could point to any file that the
 * agent can read.
 */
export async function readRunbooks(folder: string): Promise<PrefetchedText['runbooks']> {
  const paths = (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && entry.name.endsWith('.md'))
    .map(({ parentPath, name }) => join(parentPath, name));
  const found = [];
  for (const path of paths.toSorted().slice(0, filesMax)) {
    if ((await stat(path)).size <= fileBytesMax)
      found.push({ file: relative(folder, path), text: textOf(await readFile(path), path) });
  }
  return found;
}

/** Reads all folders for the brief. One that cannot be read is reported and left out. */
export async function readRunbooksIn(
  folders: readonly string[],
  onProblem: (problem: string) => void,
): Promise<PrefetchedText['runbooks']> {
  const read = (folder: string) =>
    readRunbooks(folder).catch(({ message }: Error) => {
      onProblem(`the runbooks in ${folder} cannot be read: ${message}`);
      return [];
    });
  return (await Promise.all(folders.map(read))).flat();
}

/**
 * Falls back to UTF-8 for an unknown encoding, so that one file does not fail the rest and its ASCII is still readable.
 */
function textOf(bytes: Buffer, file: string): string {
  try {
    return decodeText(bytes, { file }).text;
  } catch (error) {
    if (error instanceof UnreadableFile) return bytes.toString();
    throw error;
  }
}
