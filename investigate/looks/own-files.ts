import { isDataFile } from '../../model/cluster/scratch-space.ts';
import { rowsOf } from './look-target.ts';

/** Prints the files that a container's processes have open for writing, and the source and path of each mount. */
export const ownFilesScript = `ls -l /proc/[0-9]*/fd | sed -n 's|^l.w.* -> /|open /|p' | sort -u | head -n 200
while read -r id parent device source path rest; do echo "mount $source $path"; done </proc/self/mountinfo`;

/** Where containerd and CRI-O keep a volume that only the image declares. They delete it with the container. */
const imageVolumeSource = /\/containers\/\w{64}\/volumes\/|\/userdata\/mounts\//;
const reportedMax = 3;

/** The open files outside volumes, and the image's own volumes, apart from scratch space. */
export function ownFilesIn(lines: readonly string[]): string[] {
  const mounts = rowsOf(lines, /^mount (\S+) (\/.+)/).map(([source = '', path = '']) => ({
    source,
    path: path.replaceAll('\\040', ' '),
  }));
  const open = rowsOf(lines, /^open (\/.+)/)
    .flat()
    .filter((file) => !file.endsWith(' (deleted)') && !mounts.some(({ path }) => `${file}/`.startsWith(`${path}/`)));
  const declared = mounts.flatMap(({ source, path }) => (imageVolumeSource.test(source) ? path : []));
  return [...open, ...declared].filter(isDataFile).slice(0, reportedMax);
}
