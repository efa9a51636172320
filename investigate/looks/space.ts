import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { type Look, type LookTarget, linesOf, optionalStep, rowsOf, shell } from './look-target.ts';
import { findWrittenFiles, ownFilesIn, ownFilesScript } from './own-files.ts';

export interface Folder {
  /** `working folder`: databases change into their data folder, which need not be a mount. */
  readonly kind: string;
  readonly path: string;
  readonly sizeBytes: number;
  readonly freeBytes: number;
  /** As `df` counts it: blocks that are reserved for root are neither used nor free. */
  readonly usedRatio: number;
  readonly inodesUsedRatio: number;
}

/**
 * Lists the writable mounts and the data folders. `df` alone misses them: it shows one mount for each device, and on
 * the node's own disk that is usually /etc/hosts.
 */
const script = String.raw`exec 2>/dev/null
show() { [ -d "$2" ] && stat -f -c "$1|%S %b %f %a %c %d|%n" "$2"; }
while read -r device path type options rest; do case $path,$options in
  /dev/shm,rw*) show volume "$path";;
  /,* | /proc[/,]* | /sys[/,]* | /dev[/,]*) ;;
  *,rw*) show volume "$(printf '%s' "$path" | sed 's/\\040/ /g')";;
esac; done </proc/mounts
env | sed -nE 's/^[A-Z_]*(DATA|DATA_?(DIR|PATH))=(\/.*)/\3/p' | while read -r path; do show 'data folder' "$path"; done
ls -l /proc/[0-9]*/cwd | sed -n 's/.* -> //p' | sort -u | while read -r path; do show 'working folder' "$path"; done
${ownFilesScript}
echo end`;
const folderRow = /^([a-z ]+)\|(\d+) ([1-9]\d*) (\d+) (\d+) (\d+) (\d+)\|(\/.+)/;
const mountRow = /^\S+ +([1-9]\d*) +\d+ +(\d+) +(\d+)% (\/.*)/;
const systemPath = /^\/(proc|sys|etc)\/|^\/dev$|^(\/var)?\/run\/secrets\//;

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function formatBytes(bytes: number): string {
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1_024 ** power).toFixed(1))} ${units[power]}`;
}

const isInside = (path: string, folder: string) => `${path}/`.startsWith(`${folder}/`);

const readFolders = (target: LookTarget) => linesOf(target, shell(script), /^end$/);

export const foldersOf = async (target: LookTarget): Promise<Folder[]> => foldersIn(await readFolders(target));

/** The folders to which the container may write data. One that lies inside another is left out, unless it is a mount. */
function foldersIn(output: readonly string[]): Folder[] {
  const folders: Folder[] = [];
  for (const [kind = '', ...fields] of rowsOf(output, folderRow)) {
    const [blockBytes = 0, blocks = 0, unused = 0, free = 0, inodes = 0, freeInodes = 0] = fields.map(Number);
    const path = fields.at(-1) ?? '';
    const isListed = folders.some((other) => (kind === 'volume' ? other.path === path : isInside(path, other.path)));
    if (isListed || (kind === 'working folder' && isInside(path, '/usr'))) continue;
    folders.push({
      kind,
      path,
      sizeBytes: blocks * blockBytes,
      freeBytes: free * blockBytes,
      usedRatio: (blocks - unused) / (blocks - unused + free || 1),
      inodesUsedRatio: inodes > 0 ? 1 - freeInodes / inodes : 0,
    });
  }
  return folders;
}

export const fullnessOf = ({ usedRatio, inodesUsedRatio }: Folder): number => Math.max(usedRatio, inodesUsedRatio);

const nearlyFullRatio = 0.8;
const nearlyFull = 'nearly full';

/** Whether the lines of `space` show a file system for which it is worth searching what fills it. */
export const showsLittleSpace = (lines: readonly string[]): boolean => lines.some((line) => line.endsWith(nearlyFull));

function spaceLine(folder: Folder): string {
  const { kind, path, sizeBytes, freeBytes, usedRatio, inodesUsedRatio } = folder;
  return [
    `${kind} ${path}: ${Math.round(usedRatio * 100)} % used`,
    `${formatBytes(freeBytes)} of ${formatBytes(sizeBytes)} free`,
    ...(inodesUsedRatio >= nearlyFullRatio ? [`${Math.floor(inodesUsedRatio * 100)} % of its inodes used`] : []),
    ...(fullnessOf(folder) >= nearlyFullRatio ? [nearlyFull] : []),
  ].join(', ');
}

export const lookAtSpace: Look = async (target) => {
  const mounts = rowsOf(await linesOf(target, ['df', '-Pk'], mountRow), mountRow);
  const { value: output = [], problem: unread } = await optionalStep(readFolders(target));
  const { value: writtenFiles = [], problem = unread } =
    target.losesFilesOnRestart && !unread ? await optionalStep(findWrittenFiles(target, output)) : {};
  const folders = foldersIn(output);
  const others = mounts
    .filter(([, , , path = '']) => !systemPath.test(path) && !folders.some((folder) => folder.path === path))
    .map(([size, free, used, path = '']): Folder => {
      const [sizeBytes, freeBytes] = [Number(size) * 1_024, Number(free) * 1_024];
      return { kind: 'file system', path, sizeBytes, freeBytes, usedRatio: Number(used) / 100, inodesUsedRatio: 0 };
    });
  const all = [...folders, ...others].sort((a, b) => fullnessOf(b) - fullnessOf(a));
  const isFull = all.some(({ freeBytes, inodesUsedRatio }) => freeBytes === 0 || inodesUsedRatio === 1);
  const summary = templated(phrase('a file system of {0} is full'), target.id);
  return {
    lines: all.map(spaceLine),
    findings: isFull ? [{ cause: 'no-space', summary }] : [],
    ownFiles: ownFilesIn(output),
    writtenFiles,
    ...(problem && { problem }),
  };
};
