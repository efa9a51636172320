import type { LookFinding } from '../../model/investigation/look.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import {
  counted,
  type Look,
  type LookTarget,
  largestFirst,
  optionalStep,
  peerName,
  rowsOf,
  shell,
} from './look-target.ts';
import { type ProcessSample, readProcessTable } from './process-table.ts';
import { lockFinding, untracedLock } from './sessions.ts';
import { calleeNames, socketsOf } from './sockets.ts';

/** In the order in which they are listed. */
const conditions = ['stopped', 'blocked', 'busy', 'waiting', 'sleeping', 'zombie'] as const;
type Condition = (typeof conditions)[number];

const socketWait = /^(sk_wait_data|wait_woken|tcp_recvmsg|sk_stream_wait|inet_wait_for_connect|unix_stream_)/;
const fileLock = 'a file lock';

/**
 * What a thread waits for, by the kernel function that it sleeps in. An idle program waits for a socket or a futex too,
 * so those do not count as blocked.
 */
const knownWaits: readonly (readonly [RegExp, Condition, string])[] = [
  [/locks_lock|flock|fcntl_setlk|posix_lock/, 'blocked', fileLock],
  [/pipe_write/, 'blocked', 'a full pipe that nothing reads'],
  [/fifo_open|wait_for_partner/, 'blocked', 'a named pipe whose other end is not open'],
  [/nfs|rpc_wait|fuse|request_wait_answer|ceph|cifs/, 'blocked', 'a network or FUSE file system'],
  [/mem_cgroup/, 'blocked', 'memory, at its limit'],
  [/io_schedule|(folio|page)_(wait_)?bit|wait_on_page|jbd2|balance_dirty|blk_|xfs_|rwsem/, 'blocked', 'the disk'],
  [socketWait, 'waiting', 'the peer of a socket'],
  [/pipe_read|pipe_wait/, 'sleeping', 'input from a pipe'],
  [/futex/, 'sleeping', 'another thread or a timer'],
  [/poll|select/, 'sleeping', 'network or other events'],
  [/accept/, 'sleeping', 'a new connection'],
  [/nanosleep/, 'sleeping', 'a timer'],
  [/do_wait|kernel_wait/, 'sleeping', 'a child process'],
  [/sigsuspend|sigtimedwait|pause/, 'sleeping', 'a signal'],
];
const busyRatioMin = 0.5;
const throttledRatioMin = 0.25;
const socketWaitersMax = 8;

const percent = (ratio: number) => `${Math.round(ratio * 100)} %`;
const rank = (condition: Condition) => conditions.indexOf(condition);

/** Says whether a process runs, and why not. */
function describe({ states, cpuRatio, waits, lockHolderPid }: ProcessSample, all: readonly ProcessSample[]) {
  const result = (condition: Condition, text: string) => ({ condition, text });
  if (states[1] === 'T') return result('stopped', 'stopped by a signal');
  if (states[1] === 't') return result('stopped', 'stopped by a debugger');
  if (states[1] === 'Z' && waits.length <= 1) return result('zombie', 'exited, and not reaped by its parent');
  const holder = all.find(({ pid }) => pid === lockHolderPid);
  const known = waits.flatMap((wait) => {
    const [, condition, what] = knownWaits.find(([pattern]) => pattern.test(wait)) ?? [];
    const heldBy = what === fileLock && holder ? ` that ${holder.name} (pid ${holder.pid}) holds` : '';
    return condition ? { condition, what: `${what}${heldBy}` } : [];
  });
  known.sort((a, b) => rank(a.condition) - rank(b.condition));
  const reasons = [...Map.groupBy(known, ({ what }) => what)]
    .slice(0, 3)
    .map(([what, { length }]) => (waits.length > 1 ? `${what} (${length} of ${waits.length} threads)` : what))
    .join('; ');
  const condition = known[0]?.condition ?? 'sleeping';
  if (condition === 'blocked') return result(condition, `blocked on ${reasons}`);
  if (states.every((state) => state === 'D')) return result('blocked', 'blocked in the kernel, usually on a disk');
  // A CPU limit keeps the use of a busy process low, but the process is then runnable in both samples.
  if (cpuRatio >= busyRatioMin || states.every((state) => state === 'R')) return result('busy', 'busy');
  if (reasons !== '') return result(condition, `waiting for ${reasons}`);
  return result('sleeping', states[1] === 'R' ? 'running' : 'sleeping; the kernel does not show on what');
}

/** The outbound connections of the processes that wait for a socket, by process id. */
async function calleesOfWaiters(target: LookTarget, processes: readonly ProcessSample[]) {
  const pids = processes.filter(({ waits }) => waits.some((wait) => socketWait.test(wait))).map(({ pid }) => pid);
  if (pids.length === 0 || !target.allowed.includes('connections')) return new Map<string, string[]>();
  const script = String.raw`for pid; do ls -l "/proc/$pid/fd" | sed -n "s/.*socket:\[\([0-9]*\)]$/$pid \1/p"; done`;
  const { lines } = await target.run(shell(script, ...pids.slice(0, socketWaitersMax)));
  const owners = new Map(rowsOf(lines, /^(\d+) (\d+)$/).map(([pid = '', inode]) => [inode, pid]));
  const sockets = (await socketsOf(target)).outbound.filter(({ inode }) => owners.has(inode));
  const names = await calleeNames(target, sockets);
  return Map.groupBy(names, (_, index) => owners.get(sockets[index]?.inode));
}

export const lookAtProcesses: Look = async (target) => {
  const { processes, backends, throttledRatio } = await readProcessTable(target);
  const callees = (await optionalStep(calleesOfWaiters(target, processes))).value;
  const described = processes
    .map((process) => ({ ...process, ...describe(process, processes) }))
    .sort((a, b) => rank(a.condition) - rank(b.condition) || Number(a.pid) - Number(b.pid));
  const groups = [...Map.groupBy(described, ({ name, text }) => `${name} ${text}`).values()].map((group) => {
    const [{ name, pid, text }] = group as [(typeof described)[number]];
    const cpuRatio = group.reduce((sum, process) => sum + process.cpuRatio, 0);
    const peers = counted(group.flatMap((process) => callees?.get(process.pid) ?? [])).slice(0, 3);
    return [
      `${group.length === 1 ? `${name} (pid ${pid})` : `${group.length} × ${name}`}: ${text}`,
      ...(cpuRatio >= 0.05 ? [`uses ${percent(cpuRatio)} of a core`] : []),
      ...(peers.length > 0 ? [`connected to ${peers.join(', ')}`] : []),
    ].join('; ');
  });
  const totals = largestFirst(described, ({ condition }) => (condition === 'waiting' ? 'sleeping' : condition));
  const count = (wanted: Condition) => totals.find(([condition]) => condition === wanted)?.[1].length ?? 0;
  const overview = (['stopped', 'blocked', 'busy', 'sleeping'] as const).map((one) => `${count(one)} ${one}`);
  const throttling = throttledRatio >= throttledRatioMin && `; at its CPU limit ${percent(throttledRatio)} of the time`;
  const stopped = processes.filter(({ states }) => states[1] === 'T').length;
  const summary = templated(phrase('processes of {0} that a signal has stopped: {1}'), target.id, stopped);
  return {
    lines: [
      `processes: ${overview.join(', ')}${throttling || ''}`,
      ...groups,
      ...counted(backends.map(([address = '', state]) => `backend of ${peerName(target, address)}, ${state}`)),
    ],
    findings: stopped > 0 ? [{ cause: 'process-stopped', summary }] : lockInTitles(target, backends),
  };
};

/** Titles have no times, so only a pile-up counts. */
const waitingMin = 10;

/** Once the waiting sessions have taken every connection, only the titles still show the lock. */
function lockInTitles(target: LookTarget, backends: readonly string[][]): LookFinding[] {
  const { waiting = [], busy = [] } = Object.groupBy(backends, ([, state = '']) =>
    state.endsWith(' waiting') ? 'waiting' : /^([A-Z]|idle in)/.test(state) ? 'busy' : 'idle',
  );
  if (waiting.length < Math.max(waitingMin, backends.length / 2)) return [];
  const [holder, ...others] = new Set(busy.map(([address]) => address));
  return [holder && others.length === 0 ? lockFinding(target, holder, waiting.length) : untracedLock(target)];
}
