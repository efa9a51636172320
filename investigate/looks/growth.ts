import { type Look, linesOf, rowsOf, shell } from './look-target.ts';
import { foldersOf, formatBytes, fullnessOf } from './space.ts';

/**
 * Sums the lines `BLOCKS MODIFIED PATH` of one folder inside the container. It prints the total, the three largest parts
 * two levels down, and the three largest files above 1 MiB that were written in the last 5 min.
 */
const summing = String.raw`
function top(kind, sizes,   i, key, best) {
  for (i = 0; i < 3; i++) {
    best = ""
    for (key in sizes) if (best == "" || sizes[key] > sizes[best]) best = key
    if (best == "") return
    printf "%s %d %.0f %d %s\n", kind, number, sizes[best], files[best], best; fflush(); delete sizes[best]
  }
}
{
  path = $0; sub(/^[^ ]+ [^ ]+ /, "", path); total += $1
  start = length(ENVIRON["folder"]); if (start == 1) start = 0
  depth = split(substr(path, start + 2), names, "/")
  part = substr(path, 1, start + 1) names[1] (depth > 2 ? "/" names[2] : "")
  parts[part] += $1; files[part]++
  if ($1 > 2048 && $2 > now - 300) recent[path] = $1
}
END { printf "total %d %.0f %d -\n", number, total, NR; fflush(); top("part", parts); top("recent", recent) }`;

/**
 * Searches the folders side by side, each for at most 6 s and only on its own file system. The image's programs and
 * libraries are left out; a file that grows among them is still found while a process has it open. `stat` is no child of
 * `timeout`, because PostgreSQL as process 1 takes an orphan that was killed for a crash.
 */
const script = String.raw`summing=$1; shift; now=$(date +%s); number=0
for program in timeout find xargs stat awk; do
  command -v $program >/dev/null || { echo "$program: not found"; exit 127; }
done
exec 2>/dev/null 3>&1
for folder; do
  export folder
  { timeout 6 find "$folder" -xdev \( -path /usr -o -path /lib -o -path /lib64 -o -path /bin -o -path /sbin \
      -o -path /proc -o -path /sys -o -name node_modules -o -name site-packages \) -prune -o -type f -print0 ||
      echo "partial $number $?" >&3
  } | xargs -0r stat -c '%b %Y %n' | awk -v number=$number -v now="$now" "$summing" &
  number=$((number + 1))
done
timeout 3 find -L /proc/[0-9]*/fd -maxdepth 1 -type f -size +1024k | head -n 200 | while read -r link; do
  case $(stat -c %A "$link") in l?w*) echo "open $now $(stat -L -c '%b %Y' "$link") $(readlink "$link")";; esac
done
wait`;

const sumRow = /^(total|part|recent) (\d+) (\d+) (\d+) (.+)/;
const openRow = /^open (\d+) (\d+) (\d+) (\/.+)/;
const foldersMax = 6;
const blockBytes = 512;
const recentSeconds = 300;

const sizeOf = (blocks: string | undefined) => formatBytes(Number(blocks) * blockBytes);

/** Shows what takes up the space of each volume and data folder, the fullest first, and which files are growing. */
export const lookAtGrowth: Look = async (target) => {
  const folders = (await foldersOf(target)).sort((a, b) => fullnessOf(b) - fullnessOf(a)).slice(0, foldersMax);
  const paths = [...folders.map(({ path }) => path), '/'];
  const output = await linesOf(target, shell(script, summing, ...paths), sumRow);
  const sums = rowsOf(output, sumRow);
  const contents = paths.flatMap((path, number) => {
    const own = sums.filter((row) => Number(row[1]) === number);
    const [, , blocks, files = '0'] = own.find(([kind]) => kind === 'total') ?? [];
    const [code] = rowsOf(output, new RegExp(`^partial ${number} (\\d+)`)).flat();
    if (files === '0' && code === undefined) return [];
    const parts = own
      .filter(([kind]) => kind === 'part')
      .map(([, , size, count, part]) => `${part} ${sizeOf(size)}${count === '1' ? '' : ` in ${count} files`}`);
    const gap = code && (code === '1' ? ' (some folders could not be read)' : ' (the search was stopped after 6 s)');
    const name = path === '/' ? '/, without its programs and volumes,' : path;
    const total = `${name} holds ${gap ? 'at least ' : ''}${sizeOf(blocks ?? '0')} in ${files} files${gap ?? ''}`;
    return parts.length > 0 ? `${total}; largest: ${parts.join(', ')}` : total;
  });
  const open = rowsOf(output, openRow)
    .filter(([now, , at, path = '']) => path.endsWith(' (deleted)') || Number(at) > Number(now) - recentSeconds)
    .filter(([, , , path = '']) => !/^\/(memfd:|dev\/zero|SYSV)/.test(path));
  const written = new Map([
    ...sums.filter(([kind]) => kind === 'recent').map(([, , blocks, , path = '']) => [path, blocks] as const),
    ...open.map(([, blocks, , path = '']) => [path, blocks] as const),
  ]);
  const files = [...written]
    .sort(([, a], [, b]) => Number(b) - Number(a))
    .map(([path, blocks]) => {
      const state = path.endsWith(' (deleted)') ? 'still held open by a process' : 'written in the last 5 min';
      return `${path}: ${sizeOf(blocks)}, ${state}`;
    });
  return {
    lines: [...contents.slice(0, 3), ...files.slice(0, 4), ...contents.slice(3), ...files.slice(4)],
    findings: [],
  };
};
