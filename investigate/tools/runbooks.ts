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
export async function readRunbooks(
  folder: string,
  onProblem: (problem: string) => void,
): Promise<PrefetchedText['runbooks']> {
  const paths = (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && entry.name.endsWith('.md'))
    .map(({ parentPath, name }) => join(parentPath, name));
  const found = [];
  for (const path of paths.toSorted().slice(0, filesMax)) {
    if ((await stat(path)).size > fileBytesMax) continue;
    try {
      found.push({ file: relative(folder, path), text: decodeText(await readFile(path), { file: path }) });
    } catch (error) {
      if (!(error instanceof UnreadableFile)) throw error;
      onProblem(`a runbook is left out: ${error.message}; ${error.problem.hint}`);
    }
  }
  return found;
}

/** Reads all folders for the brief. One that cannot be read is reported and left out. */
export async function readRunbooksIn(
  folders: readonly string[],
  onProblem: (problem: string) => void,
): Promise<PrefetchedText['runbooks']> {
  const read = (folder: string) =>
    readRunbooks(folder, onProblem).catch(({ message }: Error) => {
      onProblem(`the runbooks in ${folder} cannot be read: ${message}`);
      return [];
    });
  return (await Promise.all(folders.map(read))).flat();
}
