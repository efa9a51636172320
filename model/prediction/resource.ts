import { phrase } from '../messages/language.ts';
import { dayMs } from '../time.ts';

/** Something that runs out. Profiles and the configuration name it, and say where it is measured. */
export interface ResourceType {
  /** A key of `resourceKinds`, or a name of the user's own. */
  readonly name: string;
  readonly unit: string;
  /** Whether a restart of the instance gives it back. */
  readonly isFreedByRestart: boolean;
  /** The share of the limit at which it counts as full; null if usage may sit at the limit without harm. */
  readonly fullRatio: number | null;
  /** How long before the failure an incident opens. */
  readonly noticeMs: number;
  /** What an operator can do, as a translation key or in the user's own words. */
  readonly advice: string;
  /** Its limit is only the threshold of a warning, for which its owner does not want to be woken. */
  readonly neverPages?: true;
  /** A metric that is only named after a setting. It counts in the workloads that have that setting. */
  readonly isLimitedBySetting?: true;
}

/**
 * - `leak`: it grows without more load, and a restart gives it back.
 * - `load`: it follows the load.
 * - `growth`: any other growth, such as data on a disk.
 * - `expiry`: it ends at a known time.
 */
export type ExhaustionPattern = 'leak' | 'load' | 'growth' | 'expiry';

type Kind = Omit<ResourceType, 'name'> & { readonly noun: string };

const kept = { unit: '{item}', isFreedByRestart: false, fullRatio: 0.98, noticeMs: 7 * dayMs };
const leaked = { ...kept, isFreedByRestart: true, noticeMs: 3 * dayMs };

/** The defaults of the resources that many programs have. */
export const resourceKinds = {
  memory: {
    ...leaked,
    unit: 'By',
    noun: phrase('memory'),
    advice: phrase('Restart it before then, and look for the leak with a heap profile; or raise its memory limit.'),
  },
  heap: {
    ...leaked,
    unit: 'By',
    // The collector runs without pause before the last bytes are used.
    fullRatio: 0.95,
    noun: phrase('heap'),
    advice: phrase('Restart it before then, and look for the leak in a heap dump; or raise its heap size.'),
  },
  descriptors: {
    ...leaked,
    noun: phrase('file descriptors'),
    advice: phrase('Look in /proc/PID/fd for files or sockets that are never closed; or raise ulimit -n.'),
  },
  threads: {
    ...leaked,
    noun: phrase('threads and processes'),
    advice: phrase('Look for threads that never end or children that are never reaped; or raise its pids limit.'),
  },
  pool: {
    ...leaked,
    noun: phrase('pooled connections'),
    advice: phrase('Look for code that does not return its connection to the pool; or enlarge the pool.'),
  },
  connections: {
    ...kept,
    noticeMs: 3 * dayMs,
    noun: phrase('connections'),
    advice: phrase('Find the client that keeps opening connections, and restart it; or add a connection pooler.'),
  },
  ports: {
    ...leaked,
    noun: phrase('connections to one server'),
    advice: phrase('Look for code that opens a connection and never closes it, or never returns it to its pool.'),
  },
  disk: {
    ...kept,
    unit: 'By',
    // A write needs room for a whole file or log segment.
    fullRatio: 0.97,
    noun: phrase('disk space'),
    advice: phrase('Find what grows with du -x, then free space or enlarge the volume.'),
  },
  inodes: {
    ...kept,
    noun: phrase('inodes'),
    advice: phrase('Find the directory with many small files with du --inodes -x, and clean it up.'),
  },
  conntrack: {
    ...kept,
    noun: phrase('connection tracking entries'),
    advice: phrase('Look at conntrack -L for the source of the connections; or raise net.netfilter.nf_conntrack_max.'),
  },
  quota: {
    ...kept,
    // Owners often size a quota to exactly what runs.
    fullRatio: null,
    noun: phrase('quota'),
    advice: phrase('Remove what is no longer needed, or raise the quota.'),
  },
  certificate: {
    ...kept,
    unit: 'ms',
    noticeMs: 14 * dayMs,
    noun: phrase('certificate'),
    advice: phrase('Renew the certificate, and reload the program that serves it.'),
  },
} as const satisfies Readonly<Record<string, Kind>>;

const ownKind = { ...kept, advice: phrase('Free some of it, or raise its limit.') };

export function resourceKindOf(name: string): Kind | undefined {
  return Object.hasOwn(resourceKinds, name) ? resourceKinds[name as keyof typeof resourceKinds] : undefined;
}

/** Whether it holds what is stored, as opposed to what running programs use at the moment. */
export const isData = ({ name, isFreedByRestart }: ResourceType): boolean =>
  !isFreedByRestart && name !== 'connections' && name !== 'conntrack';

/** A resource with the defaults of its kind. */
export function resourceType(
  name: string,
  own: { readonly [Key in keyof ResourceType]?: ResourceType[Key] | undefined } = {},
): ResourceType {
  const defaults = resourceKindOf(name) ?? ownKind;
  return {
    name,
    unit: own.unit ?? defaults.unit,
    isFreedByRestart: own.isFreedByRestart ?? defaults.isFreedByRestart,
    fullRatio: own.fullRatio === undefined ? defaults.fullRatio : own.fullRatio,
    noticeMs: own.noticeMs ?? defaults.noticeMs,
    advice: own.advice ?? defaults.advice,
  };
}

/**
 * The metric under which signals and forecasts name a resource. Memory and disks keep the names of their series.
 * @param part which one, if the entity has several: a mount point, a pool
 */
export function resourceMetric(name: string, part: string | null): string {
  if (name === 'disk') return part === null || part === '/' ? 'disk.usage' : `disk.usage{volume=${part}}`;
  const metric = name === 'memory' ? 'memory.usage' : `resource.${name}`;
  return part === null ? metric : `${metric}{part=${part}}`;
}

/** The inverse of `resourceMetric`; null for a metric that is no resource. */
export function resourceOfMetric(metric: string | null): { name: string; part: string | null } | null {
  const [, base, own, part = null] =
    /^(?:(memory|disk)\.usage|resource\.([^{]+))(?:\{\w+=(.*)\})?$/s.exec(metric ?? '') ?? [];
  const name = base ?? own;
  return name === undefined ? null : { name, part };
}

/** Whether a metric is the memory of an entity, or of one of its containers. */
export const isMemoryUsage = (metric: string | null): boolean =>
  metric === 'memory.usage' || (metric?.startsWith('memory.usage{part=') ?? false);
