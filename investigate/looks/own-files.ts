import { isDataFile } from '../../model/cluster/scratch-space.ts';
import { t } from '../../model/messages/language.ts';
import { type LookTarget, linesOf, rowsOf, shell } from './look-target.ts';

/** Prints the files that a container's processes have open for writing, and the source and path of each mount. */
export const ownFilesScript = `ls -l /proc/[0-9]*/fd | sed -n 's|^l.w.* -> /|open /|p' | sort -u | head -n 200
while read -r id parent device source path rest; do echo "mount $source $path"; done </proc/self/mountinfo`;

/** Where containerd and CRI-O keep a volume that only the image declares. They delete it with the container. */
const imageVolumeSource = /\/containers\/\w{64}\/volumes\/|\/userdata\/mounts\//;
const reportedMax = 3;

const mountsIn = (lines: readonly string[]) =>
  rowsOf(lines, /^mount (\S+) (\/.+)/).map(([source = '', path = '']) => ({
    source,
    path: path.replaceAll('\\040', ' '),
  }));

function outsideMounts(files: readonly string[], lines: readonly string[]): string[] {
  const mounts = mountsIn(lines);
  return files.filter((file) => !mounts.some(({ path }) => `${file}/`.startsWith(`${path}/`)));
}

/** The open files outside volumes, and the image's own volumes, apart from scratch space. */
export function ownFilesIn(lines: readonly string[]): string[] {
  const open = rowsOf(lines, /^open (\/.+)/)
    .flat()
    .filter((file) => !file.endsWith(' (deleted)'));
  const declared = mountsIn(lines).flatMap(({ source, path }) => (imageVolumeSource.test(source) ? path : []));
  return [...outsideMounts(open, lines), ...declared].filter(isDataFile).slice(0, reportedMax);
}

/**
 * Prints the files with content that were written to the root file system since the container started. The runtime creates
 * /dev/full at each start, and nothing changes its time. `find` exits with 1 after a folder that the container's user may
 * not read, so a first call proves that it works at all. The last line is missing if the time or the lines ran out.
 */
const writtenFilesScript = String.raw`exec 2>/dev/null
timeout 6 find /dev/full -xdev -size +0c -newer /dev/full -prune && {
  timeout 6 find / -xdev -type d \( -name __pycache__ -o -name .cache -o -name cache -o -name node_modules \
    -o -name site-packages \) -prune -o -type f -size +0c -newer /dev/full -print
  [ $? -le 1 ] && echo searched
} | head -n 2000
echo end`;

/**
 * A few of the files that a container has written to its own layer, open or closed, apart from scratch space.
 * @param mountLines the output of `ownFilesScript`
 * @throws if it has found none, but could not search everywhere
 */
export async function findWrittenFiles(target: LookTarget, mountLines: readonly string[]): Promise<string[]> {
  const lines = await linesOf(target, shell(writtenFilesScript), /^end$/);
  const files = outsideMounts(rowsOf(lines, /^(\/.+)/).flat(), mountLines).filter(isDataFile);
  if (files.length === 0 && !lines.includes('searched'))
    throw new Error(
      t`the search for written files needs find, timeout and head, and must end within 6 s and 2,000 files`,
    );
  return files.slice(0, reportedMax);
}
