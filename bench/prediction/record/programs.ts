// Half of these are held out. Do not read this file while you tune the predictor.
import { growth, type Hold, type Program, preload } from './program.ts';

const mib = 1024;
const single = (kind: Hold['kind'], ttlS?: number): Hold => ({
  kind,
  size: 1,
  ...(ttlS === undefined ? {} : { ttlS }),
});
const wave = (periodMinutes: number, swing: number) => (minute: number) =>
  1 - swing * Math.cos((2 * Math.PI * minute) / periodMinutes);
const ramp = (fromMinute: number, toMinute: number, factor: number) => (minute: number) =>
  1 + (factor - 1) * Math.min(1, Math.max(0, (minute - fromMinute) / (toMinute - fromMinute)));

/** A job that takes `peakMiB` over `runS` in each period, and then releases all of it. */
const batch =
  (kind: Hold['kind'], periodS: number, runS: number, peakMiB: number) =>
  (second: number): Hold | null => {
    const phaseS = second % periodS;
    return phaseS < runS ? { kind, size: Math.round((peakMiB * mib) / runS), ttlS: runS + 20 - phaseS } : null;
  };

/** A line in a log that is rotated every `minutes`, and of which `kept` older files stay. */
function logLine(minute: number, size: number, minutes: number, kept: number): Hold {
  const index = Math.floor(minute / minutes);
  return { kind: 'file', size, key: `log-${index}`, ttlS: Math.ceil(((index + 1 + kept) * minutes - minute) * 60) };
}

const g1 = '-XX:+UseG1GC -XX:+ExitOnOutOfMemoryError';
const serial = '-XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -Dmicrometer=true';

/** Neighbors are alike, because the halves are dealt in turn. */
// biome-ignore format: one program a line
const meantToFail: readonly Program[] = [
  { name: 'py-request-leak', runtime: 'python', memoryMiB: 192, load: wave(9, 0.3), request: () => growth(7.5) },
  { name: 'node-buffer-leak', runtime: 'node', memoryMiB: 224, request: () => growth(7) },
  { name: 'go-late-leak', runtime: 'go', memoryMiB: 224, job: preload(30), request: ({ minute }) => growth(minute > 10 ? 9 : 0) },
  { name: 'go-map-leak', runtime: 'go', memoryMiB: 224, request: () => growth(7) },
  { name: 'node-batch-residue', runtime: 'node', memoryMiB: 224, request: () => growth(5.5), job: batch('memory', 200, 40, 40) },
  { name: 'py-reload-steps', runtime: 'python', memoryMiB: 192, job: (second) => (second % 140 === 60 ? { kind: 'memory', size: 16 * mib } : null) },
  { name: 'py-replicas-leak', runtime: 'python', memoryMiB: 112, replicas: 3, request: () => growth(4.2) },
  { name: 'node-replicas-leak', runtime: 'node', memoryMiB: 128, replicas: 3, request: () => growth(4.6) },
  { name: 'py-accelerating', runtime: 'python', memoryMiB: 192, request: ({ minute }) => growth(0.5 * minute) },
  { name: 'py-leak-slows', runtime: 'python', memoryMiB: 192, request: ({ minute }) => growth(minute < 7 ? 12 : 4.4) },
  { name: 'jvm-late-heap-leak', runtime: 'java', memoryMiB: 384, flags: `${serial} -Xmx128m`, job: preload(20), request: ({ minute }) => growth(minute > 7 ? 6 : 0) },
  { name: 'jvm-heap-leak', runtime: 'java', memoryMiB: 384, flags: `${g1} -Xmx128m`, request: () => growth(4.6) },
  { name: 'node-file-leak', runtime: 'node', memoryMiB: 192, maxDescriptors: 1024, request: ({ random }) => (random() < 0.6 ? single('descriptor') : null) },
  { name: 'go-socket-leak', runtime: 'go', memoryMiB: 128, maxDescriptors: 512, request: ({ minute, random }) => (random() < (minute < 12 ? 0.1 : 0.33) ? single('descriptor') : null) },
  { name: 'jvm-executor-leak', runtime: 'java', memoryMiB: 384, maxPids: 256, flags: '-XX:+UseSerialGC -Xmx96m', job: (second) => (second % 90 === 45 ? { kind: 'thread', size: 16 } : null) },
  { name: 'py-thread-leak', runtime: 'python', memoryMiB: 128, maxPids: 200, request: ({ random }) => (random() < 0.11 ? single('thread') : null) },
  { name: 'pg-idle-sessions', runtime: 'postgres', memoryMiB: 384, flags: '-c max_connections=60', request: ({ count }) => (count % 36 === 0 ? single('connection') : null) },
  { name: 'pg-workers-added', runtime: 'postgres', memoryMiB: 384, flags: '-c max_connections=80', job: (second) => (second % 130 < 6 ? single('connection') : null) },
  { name: 'jvm-pool-leak', runtime: 'java', memoryMiB: 384, poolSize: 30, flags: `${serial} -Xmx96m`, request: ({ minute, count }) => (minute > 5 && count % 55 === 0 ? single('connection') : single('connection', 1)) },
  { name: 'go-pool-leak', runtime: 'go', memoryMiB: 128, poolSize: 40, request: ({ count }) => (count % 60 === 0 ? single('connection') : single('connection', 2)) },
  { name: 'disk-debug-logging', runtime: 'python', memoryMiB: 256, disk: { sizeMiB: 160, inodes: 4096 }, job: preload(40, 'file'), request: ({ minute }) => ({ kind: 'file', key: 'log', size: minute < 9 ? 6 : 90 }) },
  { name: 'pg-archive-stuck', runtime: 'postgres', memoryMiB: 512, disk: { sizeMiB: 200, inodes: 8192 }, flags: '-c archive_mode=on -c archive_command=false', request: () => growth(2.7, 'rows') },
  { name: 'disk-archives-kept', runtime: 'python', memoryMiB: 256, disk: { sizeMiB: 160, inodes: 4096 }, request: ({ minute }) => logLine(minute, 110, 3, 0), job: (second) => (second % 180 === 179 ? { kind: 'file', size: 14 * mib } : null) },
  { name: 'inodes-session-files', runtime: 'python', memoryMiB: 128, disk: { sizeMiB: 64, inodes: 4096 }, load: wave(11, 0.4), request: () => ({ kind: 'inode', size: 2 }) },
  { name: 'redis-noeviction', runtime: 'redis', memoryMiB: 192, flags: '--maxmemory 96mb --maxmemory-policy noeviction', request: () => ({ kind: 'memory', size: 39 }) },
  { name: 'redis-no-maxmemory', runtime: 'redis', memoryMiB: 128, load: wave(14, 0.4), request: () => ({ kind: 'memory', size: 55 }) },
];

// biome-ignore format: one program a line
const meantToLast: readonly Program[] = [
  { name: 'py-cache-saturates', runtime: 'python', memoryMiB: 192, replicas: 2, request: ({ random }) => ({ kind: 'memory', size: 200, key: `${Math.floor(random() * 540)}` }) },
  { name: 'go-ring-cache', runtime: 'go', memoryMiB: 256, request: ({ count }) => ({ kind: 'memory', size: 80, key: `${count % 900}` }) },
  { name: 'jvm-sessions-sawtooth', runtime: 'java', memoryMiB: 384, flags: `${serial} -Xmx128m`, job: preload(16), request: () => ({ kind: 'memory', size: 120, ttlS: 150 }) },
  { name: 'jvm-cache-warms', runtime: 'java', memoryMiB: 320, flags: `${g1} -Xms160m -Xmx160m`, request: ({ random }) => ({ kind: 'memory', size: 150, key: `${Math.floor(random() * 500)}` }) },
  { name: 'redis-keys-expire', runtime: 'redis', memoryMiB: 192, flags: '--maxmemory 96mb --maxmemory-policy noeviction', request: () => ({ kind: 'memory', size: 79, ttlS: 480 }) },
  { name: 'redis-lfu-cache', runtime: 'redis', memoryMiB: 144, flags: '--maxmemory 100mb --maxmemory-policy allkeys-lfu', request: () => ({ kind: 'memory', size: 63 }) },
  { name: 'py-hot-page-cache', runtime: 'python', memoryMiB: 128, request: () => growth(7, 'hot-file') },
  { name: 'pg-page-cache', runtime: 'postgres', memoryMiB: 192, request: () => growth(4, 'rows') },
  { name: 'node-export-batch', runtime: 'node', memoryMiB: 320, job: batch('memory', 330, 120, 90) },
  { name: 'py-report-batch', runtime: 'python', memoryMiB: 192, job: batch('memory', 420, 240, 115) },
  { name: 'py-sessions-follow-load', runtime: 'python', memoryMiB: 160, replicas: 2, load: wave(22, 0.7), request: () => ({ kind: 'memory', size: 330, ttlS: 90 }) },
  { name: 'go-traffic-triples', runtime: 'go', memoryMiB: 256, load: ramp(8, 20, 3), request: () => ({ kind: 'memory', size: 260, ttlS: 60 }) },
  { name: 'go-many-sockets', runtime: 'go', memoryMiB: 128, maxDescriptors: 256, job: (second) => (second < 200 ? single('descriptor') : null), request: () => single('descriptor', 4) },
  { name: 'py-large-model', runtime: 'python', memoryMiB: 192, job: (second) => (second < 73 ? { kind: 'memory', size: 2 * mib } : null), request: () => ({ kind: 'memory', size: 200, ttlS: 10 }) },
  { name: 'py-second-index', runtime: 'python', memoryMiB: 192, job: (second) => (second < 8 || (second >= 900 && second < 916) ? { kind: 'memory', size: 5 * mib } : null) },
  { name: 'node-feature-enabled', runtime: 'node', memoryMiB: 224, job: (second) => (second >= 780 && second < 900 ? { kind: 'memory', size: 750 } : null) },
  { name: 'py-thread-pool', runtime: 'python', memoryMiB: 128, maxPids: 200, request: ({ count }) => (count < 900 && count % 7 === 0 ? single('thread') : null) },
  { name: 'node-keep-alive', runtime: 'node', memoryMiB: 192, maxDescriptors: 1024, load: wave(26, 0.6), request: () => ({ kind: 'descriptor', size: 3, ttlS: 90 }) },
  { name: 'pg-pool-fills', runtime: 'postgres', memoryMiB: 384, flags: '-c max_connections=60', request: ({ count }) => (count < 720 && count % 18 === 0 ? single('connection') : null) },
  { name: 'pg-cron-workers', runtime: 'postgres', memoryMiB: 384, flags: '-c max_connections=60', job: (second) => (second % 400 < 160 && second % 4 === 0 ? single('connection', 190 - (second % 400)) : null) },
  { name: 'jvm-pool-busy', runtime: 'java', memoryMiB: 384, poolSize: 40, flags: `${serial} -Xmx96m`, load: ramp(6, 18, 2), request: () => single('connection', 6) },
  { name: 'go-pool-busy', runtime: 'go', memoryMiB: 128, poolSize: 40, load: wave(18, 0.6), request: () => single('connection', 8) },
  { name: 'disk-logs-rotated', runtime: 'python', memoryMiB: 256, disk: { sizeMiB: 160, inodes: 4096 }, job: preload(20, 'file'), request: ({ minute }) => logLine(minute, 100, 3, 2) },
  { name: 'disk-backup-staged', runtime: 'python', memoryMiB: 256, disk: { sizeMiB: 160, inodes: 4096 }, job: (second) => preload(45, 'file')(second) ?? batch('file', 480, 200, 62)(second) },
  { name: 'inodes-spool-expires', runtime: 'python', memoryMiB: 128, disk: { sizeMiB: 64, inodes: 4096 }, request: () => ({ kind: 'inode', size: 4, ttlS: 420 }) },
  { name: 'disk-nearly-full', runtime: 'python', memoryMiB: 256, disk: { sizeMiB: 160, inodes: 4096 }, job: preload(114, 'file'), request: ({ minute }) => logLine(minute, 10, 2, 1) },
];

/** The intent is not the label: a program fails if the recorder saw it fail. */
export const programs: readonly Program[] = [...meantToFail, ...meantToLast];
