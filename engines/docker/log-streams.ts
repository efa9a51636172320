import { PassThrough } from 'node:stream';
import type { Clock, Timer } from '../../agent/ports.ts';
import type { LogLine } from '../../model/observation.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import type { LazyDockerClient } from './client.ts';
import { readStreamLines } from './lines.ts';
import { type ContainerLog, containerLog } from './log-lines.ts';

/** Log lines are flushed at this interval, so that lines written together stay in one batch. */
const flushIntervalMs = 1_000;

export interface ContainerLogTarget {
  readonly containerId: string;
  readonly instanceId: string;
  /**
   * Whether the container has a TTY. With a TTY, Docker sends logs as plain text; without one, as frames with 8-byte
   * headers.
   */
  readonly tty: boolean;
  /** When a container that is down exited. Its log is read once more, as the whole run may lie between two polls. */
  readonly exitedAt?: string;
}

/** Maximum number of containers whose log cursors are saved. */
const containersMax = 2_000;

/** By container id, the Docker timestamp of the last log line read. */
export type ContainerLogCursors = Readonly<Record<string, string>>;

export interface ContainerLogStreams {
  follow(targets: readonly ContainerLogTarget[]): void;
  /** @returns the log cursors, for resuming later */
  end(): ContainerLogCursors;
}

interface Stream {
  readonly abort: AbortController;
  readonly log: ContainerLog;
}

/** @param before log positions saved by an earlier agent process; for other containers, only new lines are read */
export function containerLogStreams(
  docker: LazyDockerClient,
  { clock, timer }: { readonly clock: Clock; readonly timer: Timer },
  emit: (lines: readonly LogLine[]) => void,
  before: ContainerLogCursors,
): ContainerLogStreams {
  const open = new Map<string, Stream>();
  const cursors = new Map(Object.entries(before));
  const exitsRead = new Map<string, string>();
  let followedAtMs: number | null = null;
  let flushing: RepeatingTask | null = null;

  const flush = (containerId: string, log: ContainerLog): void => {
    const lines = log.take();
    cursors.set(containerId, log.cursor);
    if (lines.length > 0) emit(lines);
  };

  const begin = async ({ containerId, instanceId, tty }: ContainerLogTarget, sinceMs: number): Promise<void> => {
    const until = cursors.get(containerId) ?? '';
    const stream = { abort: new AbortController(), log: containerLog(instanceId, until) };
    const { abort, log } = stream;
    open.set(containerId, stream);
    const text = await openText(docker, { containerId, tty }, Date.parse(until) || sinceMs, abort.signal);
    if (text !== null) await readStreamLines(text, (line) => abort.signal.aborted || log.append(line, clock.nowMs()));
    flush(containerId, log);
    if (open.get(containerId) === stream) open.delete(containerId);
  };

  return {
    follow(targets) {
      flushing ??= startRepeatingTask({ clock, timer, intervalMs: flushIntervalMs }, async () => {
        for (const [containerId, { log }] of open) flush(containerId, log);
      });
      const wanted = new Set(targets.map(({ containerId }) => containerId));
      for (const [containerId, { abort }] of open) if (!wanted.has(containerId)) abort.abort();
      // A container that started since the last poll is read from its first line.
      const nowMs = clock.nowMs();
      for (const containerId of exitsRead.keys()) if (!wanted.has(containerId)) exitsRead.delete(containerId);
      for (const target of targets) {
        const { containerId, exitedAt } = target;
        if (open.has(containerId) || (exitedAt && exitsRead.get(containerId) === exitedAt)) continue;
        if (exitedAt) exitsRead.set(containerId, exitedAt);
        if (!exitedAt || followedAtMs !== null) void begin(target, followedAtMs ?? nowMs);
      }
      followedAtMs = nowMs;
    },
    end() {
      flushing?.end();
      flushing = null;
      followedAtMs = null;
      for (const { abort } of open.values()) abort.abort();
      open.clear();
      return Object.fromEntries([...cursors].filter(([, until]) => until !== '').slice(-containersMax));
    },
  };
}

/**
 * Opens a stream of a container's timestamped stdout and stderr lines. Null if the container is gone or Docker is
 * unreachable.
 */
async function openText(
  docker: LazyDockerClient,
  target: Omit<ContainerLogTarget, 'instanceId'>,
  sinceMs: number,
  signal: AbortSignal,
) {
  try {
    const client = await docker();
    const container = client.getContainer(target.containerId);
    const since = Math.floor(sinceMs / 1_000);
    const raw = await container.logs({
      follow: true,
      stdout: true,
      stderr: true,
      timestamps: true,
      since,
      abortSignal: signal,
    });
    const text = new PassThrough();
    raw.on('end', () => text.end());
    raw.on('close', () => text.end());
    raw.on('error', () => text.end());
    if (target.tty) raw.pipe(text);
    else client.modem.demuxStream(raw, text, text);
    return text;
  } catch {
    // The container was removed after the last inventory poll. The next poll reports the removal.
    return null;
  }
}
