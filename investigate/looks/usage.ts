import { supervisorName } from '../../model/investigation/container-command.ts';
import { t } from '../../model/messages/language.ts';
import type { Measurement, Share } from '../../model/prediction/limit.ts';
import type { SamplingGap } from '../../model/prediction/unwatched.ts';
import { sum } from '../../model/statistics.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { type LookTarget, rowsOf, shell, watchedPeerName } from './look-target.ts';
import { addressOf } from './sockets.ts';

/** Counts the open connections by peer. A table of sockets may have megabytes, so it does not leave the container. */
const countSockets = `
NF == 2 { print "range", $1, $2 }
{ split($2, own, ":"); split($3, peer, ":") }
$4 == "0A" && own[1] != "0B00007F" { listens[own[2]] = 1 }
$4 == "01" || $4 == "02" || $4 == "08" { n++; port[n] = own[2]; host[n] = peer[1]; far[n] = peer[2]; state[n] = $4 }
END {
  for (p in listens) print "listens", p
  for (i = 1; i <= n; i++)
    if (!(port[i] in listens)) to[host[i] " " far[i]]++
    else if (state[i] == "08") unclosed++
    else from[host[i]]++
  if (unclosed) print "unclosed", unclosed
  for (p in from) print "from", from[p], p
  for (p in to) print "to", to[p], p
  print "sockets"
}`;

/** Sums the lines `BLOCKS PATH` by folder, two levels down. Files at the top are summed by their names without numbers. */
const sumFiles = String.raw`
function top(sizes,   i, key, best) {
  for (i = 0; i < 4; i++) {
    best = ""
    for (key in sizes) if (!(key in shown) && (best == "" || sizes[key] > sizes[best])) best = key
    if (best == "") return
    printf "part %d %.0f %d %s\n", number, blocks[best], files[best], best; shown[best] = 1
  }
}
{
  start = length(ENVIRON["folder"]); if (start == 1) start = 0
  path = substr($0, length($1) + 2); depth = split(substr(path, start + 2), names, "/")
  part = names[1] (depth > 2 ? "/" names[2] : "")
  gsub(/[0-9a-f-]*[0-9][0-9a-f-]*/, "*", part); part = substr(path, 1, start + 1) part
  blocks[part] += $1; files[part]++
}
END { top(blocks); top(files) }`;

/**
 * Takes the permitted inspections, the two programs above, and the folders whose contents are wanted. The processes are
 * read with the shell's own commands, so that a usual sample starts only `awk` and `stat`. Even an empty table of sockets
 * takes the kernel milliseconds to list, so that of IPv6 is read only if it is in use.
 */
const script = String.raw`exec 2>/dev/null
wanted=$1 count_sockets=$2 sum_files=$3; shift 3
processes() {
  most=0 left=2000
  for dir in /proc/[0-9]*; do
    [ $((left -= 1)) -gt 0 ] || break
    read -r row <"$dir/stat" || continue
    set -- "$dir"/fd/*; open=$#; [ "$1" = "$dir/fd/*" ] && open=0
    name=${'$'}{row#*\(}; set -- ${'$'}{row##*\) }
    printf 'process %s %s %s %s %s %s\n' "${'$'}{dir#/proc/}" "$2" "$1" "${'$'}{18}" $open "${'$'}{name%\)*}"
    [ $open -gt $most ] || continue
    most=$open
    while read -r a b c soft rest; do
      [ "$b $c" = 'open files' ] && echo "nofile ${'$'}{dir#/proc/} $soft" && break
    done <"$dir/limits"
  done
  for file in /sys/fs/cgroup/pids.max /sys/fs/cgroup/pids/pids.max; do read -r row <$file && echo "pids $row"; done
}
connections() {
  set -- /proc/net/tcp
  read -r a b sockets rest </proc/net/sockstat6 && [ "$sockets" != 0 ] && set -- "$@" /proc/net/tcp6
  awk "$count_sockets" /proc/sys/net/ipv4/ip_local_port_range "$@"
}
space() {
  set -- /etc/hosts
  while read -r id parent device root path options rest; do
    case $path in *\\*) path=$(printf %b "$path");; esac
    case $path,$options in
      /etc/hosts,*) ;;
      /dev/shm,rw*) set -- "$@" "$path";;
      /proc[/,]* | /sys[/,]* | /dev[/,]*) continue;;
      *,rw*) [ $# -le 16 ] && [ -d "$path" ] && set -- "$@" "$path" || continue;;
      *) continue;;
    esac
    printf 'mount %s %s\n' "$device" "$path"
  done </proc/self/mountinfo
  stat -f -c 'space %S %b %a %c %d %n' "$@"
}
echo "self $$"
for look in $wanted; do $look; done
number=0
for folder; do
  export folder
  timeout 2 find "$folder" -xdev \( -path /usr -o -path /lib -o -path /proc -o -path /sys -o -name node_modules \
    -o -name site-packages \) -prune -o -type f -print0 | xargs -0r stat -c '%b %n' | awk -v number=$number "$sum_files" &
  number=$((number + 1))
done
wait
echo end`;

/** A writable mount, or the container's root. */
export interface FileSystem {
  readonly path: string;
  /** The same for every container of a node that uses this file system. */
  readonly key: string;
  /** It lies on the disk that holds the engine's containers. */
  readonly isOfNode: boolean;
  readonly measured: readonly Measurement[];
}

export interface UsageSample {
  readonly measured: readonly Measurement[];
  readonly fileSystems: readonly FileSystem[];
  readonly gaps: readonly SamplingGap[];
  /** The CPU time that it has used in the container. */
  readonly cpuMs: number;
}

const sampledLooks = ['processes', 'connections', 'space'] as const;
const sharesMax = 8;
const blockBytes = 512;

/** The inspections whose figures are sampled all the time, as far as the owner allows them. */
export const sampledLooksOf = ({ allowed, usesHostNetwork }: LookTarget) =>
  sampledLooks.filter((look) => allowed.includes(look) && !(look === 'connections' && usesHostNetwork));

/**
 * Measures all that may run out inside a container, in one call.
 * @param folders the mounts whose contents are summed too, if `growth` is allowed
 * @throws if nothing could be measured
 */
export async function sampleUsage(
  target: LookTarget,
  { folders, countsOutgoing }: { readonly folders: readonly string[]; readonly countsOutgoing: boolean },
): Promise<UsageSample> {
  const looks = sampledLooksOf(target);
  const searched = target.allowed.includes('growth') ? folders : [];
  const { lines, cpuMs = 0 } = await target.run(shell(script, looks.join(' '), countSockets, sumFiles, ...searched));
  if (!lines.includes('end')) throw new Error(t`the output is incomplete`);
  const fileSystems = looks.includes('space') ? fileSystemsIn(lines, searched) : [];
  const hasSockets = looks.includes('connections') && lines.includes('sockets');
  return {
    measured: [
      ...(looks.includes('processes') ? processUsageIn(lines) : []),
      ...(hasSockets ? socketUsageIn(lines, target, countsOutgoing) : []),
    ],
    fileSystems,
    gaps: [
      ...(looks.includes('connections') && !hasSockets ? (['no-awk'] as const) : []),
      ...(looks.includes('space') && !lines.some((line) => line.startsWith('space ')) ? (['no-stat'] as const) : []),
    ],
    cpuMs,
  };
}

/** The largest holders, with those of one name added up. */
function largestShares(shares: readonly Share[]): Share[] {
  const byName = Map.groupBy(shares, ({ name }) => name).values();
  return byName
    .flatMap((same) => same.slice(0, 1).map((first) => ({ ...first, used: sum(same.map(({ used }) => used)) })))
    .toArray()
    .sort((a, b) => b.used - a.used)
    .slice(0, sharesMax)
    .map((share) => ({ ...share, name: sanitizeText(share.name).slice(0, 120) }));
}

function processUsageIn(lines: readonly string[]): Measurement[] {
  const [self] = rowsOf(lines, /^self (\d+)$/).flat();
  const all = rowsOf(lines, /^process (\d+) (\d+) (\w) (\d{1,7}) (\d{1,9}) (.*)/).map(
    ([pid, parent, state, threads, open, name = '']) => ({
      ...{ pid, parent, name, threads: Number(threads), open: Number(open) },
      isZombie: state === 'Z',
    }),
  );
  const supervisors = new Set(all.flatMap(({ pid, name }) => (name === supervisorName || pid === self ? pid : [])));
  const own = all.filter(({ pid, parent }) => !supervisors.has(pid ?? '') && !supervisors.has(parent ?? ''));
  const [most] = own.toSorted((a, b) => b.open - a.open);
  if (most === undefined) return [];
  // The sampling shell may have had more open than any program, and it inherits the same limit.
  const limits = rowsOf(lines, /^nofile (\d+) (\d{1,15})$/);
  const [, nofile] = limits.find(([pid]) => pid === most.pid) ?? limits.at(-1) ?? [];
  const [pidsMax] = rowsOf(lines, /^pids (\d{1,9})$/).flat();
  const ofThreads = own.map(({ name, isZombie, threads: used }): Share => {
    return { kind: 'process', name: isZombie ? `${name} <defunct>` : name, used };
  });
  const ofDescriptors = largestShares([{ kind: 'process', name: most.name, used: most.open }]);
  return [
    { resource: 'descriptors', part: null, used: most.open, limit: Number(nofile) || null, shares: ofDescriptors },
    {
      ...{ resource: 'threads', part: null, used: sum(own.map(({ threads }) => threads)) },
      ...{ limit: Number(pidsMax) || null, shares: largestShares(ofThreads) },
    },
  ];
}

function socketUsageIn(lines: readonly string[], target: LookTarget, countsOutgoing: boolean): Measurement[] {
  const peerOf = (count: string | undefined, hex = '', port?: string): Share => {
    const address = addressOf(hex);
    const instance = target.instanceAt(address);
    // The address of a client that is not watched may be a person's.
    const name = watchedPeerName(target, address) ?? (port ? 'an outside address' : 'unwatched clients');
    const ids = instance && !port ? { instanceId: instance.id, workloadId: instance.workloadId } : {};
    return { kind: 'peer', name: port ? `${name} port ${Number(`0x${port}`)}` : name, used: Number(count), ...ids };
  };
  const from = rowsOf(lines, /^from (\d{1,7}) ([\dA-F]{8}|[\dA-F]{32})$/).map(([count, hex]) => peerOf(count, hex));
  const to = rowsOf(lines, /^to (\d{1,7}) ([\dA-F]{8}|[\dA-F]{32}) ([\dA-F]{4})$/).map(([count, hex, port]) =>
    peerOf(count, hex, port),
  );
  const [low = 0, high = 0] = rowsOf(lines, /^range (\d{1,5}) (\d{1,5})$/)[0]?.map(Number) ?? [];
  // Their clients have left, so they are the server's own leak.
  const unclosed = rowsOf(lines, /^unclosed (\d{1,7})$/).map(
    ([count]): Share => ({ kind: 'process', name: 'CLOSE_WAIT sockets', used: Number(count) }),
  );
  const counted = [...from, ...unclosed, ...(countsOutgoing ? to : [])];
  const busiest = to.reduce((most, { used }) => Math.max(most, used), 0);
  const inbound = { resource: 'connections', part: null, used: sum(counted.map(({ used }) => used)), limit: null };
  return [
    ...(lines.some((line) => line.startsWith('listens ')) ? [{ ...inbound, shares: largestShares(counted) }] : []),
    {
      resource: 'ports',
      part: null,
      used: busiest,
      limit: high > low ? high - low + 1 : null,
      shares: largestShares(to),
    },
  ];
}

function fileSystemsIn(lines: readonly string[], searched: readonly string[]): FileSystem[] {
  const devices = new Map(rowsOf(lines, /^mount (\d+:\d+) (\/.*)/).map(([device, path]) => [path, device]));
  const parts = rowsOf(lines, /^part (\d+) (\d{1,15}) (\d{1,9}) (\/.*)/);
  const rows = rowsOf(lines, /^space (\d{1,9}) ([1-9]\d{0,15}) (\d{1,16}) (\d{1,16}) (\d{1,16}) (\/.{0,200})$/);
  const sizeOf = ([blockSize, blocks]: readonly string[] = []) => `${blockSize} ${blocks}`;
  const hosts = rows.find((row) => row.at(-1) === '/etc/hosts');
  const found = new Map(rows.filter((row) => row !== hosts).map((row) => [row.at(-1) ?? '', row] as const));
  return [...found].slice(0, 16).map(([path, row]) => {
    const [size = 0, blocks = 0, free = 0, inodes = 0, freeInodes = 0] = row.map(Number);
    const own = parts.filter(([number]) => searched[Number(number)] === path);
    const sharesBy = (usedOf: (part: readonly string[]) => number) =>
      searched.includes(path) && {
        shares: largestShares(own.map((part) => ({ kind: 'path', name: part[3] ?? '', used: usedOf(part) }))),
      };
    // Each container's root has a device of its own, and the size of the disk below it.
    const device = path === '/' ? devices.get('/etc/hosts') : devices.get(path);
    const part = sanitizeText(path);
    // The blocks that are reserved for root count as used.
    const disk = { resource: 'disk', part, used: Math.max(0, blocks - free) * size, limit: blocks * size };
    const files = { resource: 'inodes', part, used: Math.max(0, inodes - freeInodes), limit: inodes };
    return {
      path,
      key: `${device} ${sizeOf(row)}`,
      isOfNode: device === devices.get('/etc/hosts') && sizeOf(row) === sizeOf(hosts),
      measured: [
        { ...disk, ...sharesBy(([, used]) => Number(used) * blockBytes) },
        ...(inodes > 0 ? [{ ...files, ...sharesBy(([, , count]) => Number(count)) }] : []),
      ],
    };
  });
}
