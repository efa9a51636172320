import { supervisorName } from '../../model/investigation/container-command.ts';
import { type LookTarget, linesOf, rowsOf, shell } from './look-target.ts';

export interface ProcessSample {
  readonly pid: string;
  readonly name: string;
  /** The kernel's letter for the main thread in each of the two samples, such as `T` for stopped. */
  readonly states: readonly string[];
  /** 1 is one core. */
  readonly cpuRatio: number;
  /** The kernel function in which each thread waits. `0` if it runs, or if the process belongs to another user. */
  readonly waits: readonly string[];
  /** Set if it waits for a file lock: the process that holds it. */
  readonly lockHolderPid: string | undefined;
}

/**
 * Reads /proc twice, a second apart, since slim images have no `ps`. Arguments may be secrets, so only the titles that
 * PostgreSQL writes leave the container.
 */
const script = String.raw`exec 2>/dev/null; echo "self $$"
sample() {
  echo "uptime $(cat /proc/uptime)"; cat /proc/[0-9]*/stat
  cat /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat | grep '^nr_'
}
sample; sleep 1; sample
cd /proc && grep -H . [0-9]*/task/*/wchan | head -n 20000
grep -B 1 -e '->' /proc/locks
cat /proc/[0-9]*/cmdline | tr '\0' '\n' | grep '^postgres: '`;

/** The process id, name, state, parent, and CPU time in user and kernel mode; see proc_pid_stat(5). */
const statRow = /^(\d+) \((.{0,64})\) ([A-Za-z]) (\d+)(?:(?: \S+){9} (\d+) (\d+))?/;
const titleRow = /^postgres: .{1,200} (\[local]|[\w.:-]+(?=\())(?:\(\d+\))? ([A-Za-z ()]{0,60}[A-Za-z)])/;
/** In /proc/locks, a waiter has an arrow and the number of the lock that it waits for. */
const lockRow = /^(\d+): +(-> )?\w+ +\w+ +\w+ +(-?\d+) /;
const ticksPerSecond = 100;

/** How much a counter grew between its first and its last line. */
function growthOf(lines: readonly string[], name: string): number {
  const values = rowsOf(lines, new RegExp(`^${name} ([\\d.]+)`)).map(([value]) => Number(value));
  return (values.at(-1) ?? 0) - (values[0] ?? 0);
}

/** The container's processes, without those of the agent's commands and those that exited while it ran. */
export async function readProcessTable(target: LookTarget) {
  const lines = await linesOf(target, shell(script), statRow);
  const [self] = rowsOf(lines, /^self (\d+)$/).flat();
  const second = Math.max(
    0,
    lines.findLastIndex((line) => line.startsWith('uptime ')),
  );
  const before = new Map(rowsOf(lines.slice(0, second), statRow).map((row) => [row[0], row]));
  const seconds = growthOf(lines, 'uptime') || 1;
  const waits = Map.groupBy(rowsOf(lines, /^(\d+)\/task\/\d+\/wchan:([\w.]{1,64})$/), ([pid]) => pid);
  const locks = rowsOf(lines, lockRow);
  const holders = new Map(locks.flatMap(([id, arrow, pid]) => (arrow ? [] : [[id, pid]])));
  const awaited = new Map(locks.flatMap(([id, arrow, pid]) => (arrow ? [[pid, holders.get(id)]] : [])));
  const ticksOf = ([, , , , user = '0', kernel = '0']: readonly string[]) => Number(user) + Number(kernel);
  const rows = rowsOf(lines.slice(second), statRow);
  const own = new Set([self, ...rows.filter(([, name]) => name === supervisorName).map(([pid]) => pid)]);
  // A set also iterates over what is added meanwhile.
  for (const ancestor of own) for (const [pid, , , parent] of rows) if (parent === ancestor) own.add(pid);
  const processes = rows
    .filter(([pid]) => !own.has(pid))
    .map((row): ProcessSample => {
      const [pid = '', name = '', state = ''] = row;
      const earlier = before.get(pid);
      return {
        pid,
        name,
        states: [earlier?.[2] ?? '', state],
        cpuRatio: (ticksOf(row) - ticksOf(earlier ?? row)) / ticksPerSecond / seconds,
        waits: (waits.get(pid) ?? []).map(([, wait = '']) => wait),
        lockHolderPid: awaited.get(pid),
      };
    });
  return {
    processes,
    /** The client address and the activity of each PostgreSQL backend. */
    backends: rowsOf(lines, titleRow),
    /** The share of scheduling periods in which the container reached its CPU limit. */
    throttledRatio: growthOf(lines, 'nr_throttled') / (growthOf(lines, 'nr_periods') || 1),
  };
}
