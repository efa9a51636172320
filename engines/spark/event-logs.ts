import { open, readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { promisify } from 'node:util';
import { zstdDecompress } from 'node:zlib';
import { t } from '../../model/messages/language.ts';
import { sparkBlockDecoders } from './block-codecs.ts';
import { SparkEventReplay } from './event-replay.ts';
import type { ArchivedSparkApp, SparkArchive } from './run.ts';

/**
 * Matches the name of a Spark event log: a file `ID[_ATTEMPT][.CODEC][.inprogress]`, or a directory
 * `eventlog_v2_ID[_ATTEMPT]`.
 */
const logName =
  /^(eventlog_v2_)?(application_\d+_\d+|[a-z]+-[\w-]+?)(?:_(\d+))?(?:\.(?:zstd|lz4|lzf|snappy))?(\.inprogress)?$/;

const mebibyte = 2 ** 20;
/** Maximum bytes of an event log held in memory at once. It also limits the size of one zstd frame or one line. */
const chunkBytes = 16 * mebibyte;
const frameBytesMax = 256 * mebibyte;
/** Bytes of text replayed per read, so that a long log does not block the agent; the next poll continues. */
const replayedBytesMax = 8 * mebibyte;

interface Log {
  readonly files: readonly string[];
  readonly isComplete: boolean;
  readonly modifiedAtMs: number;
}

/** The event logs in one directory. Each is read incrementally and only once, however often it is requested. */
export class SparkEventLogs implements SparkArchive {
  readonly #directory: string;
  readonly #silentMs: number;
  #readers = new Map<string, LogReader>();
  /**
   * Names of finished event logs that are too old to report. Remembering them avoids checking each old file at every
   * poll.
   */
  #expired = new Set<string>();

  /** @param silentMs how long an unfinished log may be silent before its application counts as ended */
  constructor(directory: string, silentMs = 0) {
    this.#silentMs = silentMs;
    this.#directory = directory;
  }

  async list(endedSinceMs: number, signal: AbortSignal): Promise<ArchivedSparkApp[]> {
    const names = (await readdir(this.#directory)).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    this.#expired = this.#expired.intersection(new Set(names));
    const readers = new Map<string, LogReader>();
    const found = new Map<string, ArchivedSparkApp>();
    for (const name of names) {
      const [, rolling, appId, attempt] = logName.exec(name) ?? [];
      if (appId === undefined || this.#expired.has(name)) continue;
      signal.throwIfAborted();
      const log = await sparkEventLogAt(join(this.#directory, name), rolling !== undefined).catch(unlessRenamed);
      if (log === null) continue;
      if (log.modifiedAtMs + (log.isComplete ? 0 : this.#silentMs) < endedSinceMs) {
        if (log.isComplete) this.#expired.add(name);
        continue;
      }
      const key = `${appId}/${attempt}`;
      const reader = this.#readers.get(key) ?? new LogReader();
      readers.set(key, reader);
      found.set(appId, {
        appId,
        endedAtMs: log.isComplete ? log.modifiedAtMs : null,
        writtenAtMs: log.modifiedAtMs,
        read: () => reader.read(log),
      });
    }
    this.#readers = readers;
    return [...found.values()];
  }
}

/**
 * Returns null for a log file that has disappeared, and rethrows other errors. Spark renames a log when the application
 * ends, and the History Server deletes old logs.
 */
function unlessRenamed(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}

const indexOf = (file: string): number => Number(/^events_(\d+)_/.exec(basename(file))?.[1] ?? 0);

export async function sparkEventLogAt(path: string, isRolling: boolean): Promise<Log | null> {
  const names = isRolling ? await readdir(path) : [];
  const rolled = names
    .filter((name) => indexOf(name) > 0)
    .sort((a, b) => indexOf(a) - indexOf(b) || a.length - b.length);
  // Start at the last compacted file, which replaces all earlier files.
  const current = rolled.slice(
    Math.max(
      0,
      rolled.findLastIndex((name) => name.endsWith('.compact')),
    ),
  );
  const files = isRolling ? current.map((name) => join(path, name)) : [path];
  const last = files.length === 0 ? null : await stat(files.at(-1)!);
  const isComplete = ![path, ...names].some((name) => name.endsWith('.inprogress'));
  return last?.isFile() ? { files, isComplete, modifiedAtMs: last.mtimeMs } : null;
}

class LogReader {
  readonly #replay = new SparkEventReplay();
  readonly #decoder = new StringDecoder();
  #index = 0;
  #offset = 0;
  #partialLine = '';
  #reading: ReturnType<ArchivedSparkApp['read']> | null = null;

  /** Reads new events from the log. Concurrent callers, such as a poll and a check before an action, share one read. */
  read(log: Log): ReturnType<ArchivedSparkApp['read']> {
    this.#reading ??= this.#advance(log).finally(() => {
      this.#reading = null;
    });
    return this.#reading;
  }

  async #advance({ files }: Log): ReturnType<ArchivedSparkApp['read']> {
    let replayedBytes = 0;
    for (const file of files.filter((one) => indexOf(one) >= this.#index)) {
      if (indexOf(file) > this.#index) [this.#index, this.#offset, this.#partialLine] = [indexOf(file), 0, ''];
      for await (const { data, consumed } of sparkEventLogPieces(file, this.#offset)) {
        const lines = (this.#partialLine + this.#decoder.write(data)).split('\n');
        this.#partialLine = lines.pop()!.slice(0, chunkBytes);
        for (const line of lines) this.#replay.add(line);
        this.#offset += consumed;
        replayedBytes += data.length;
        if (replayedBytes > replayedBytesMax) return null;
      }
    }
    return this.#replay.telemetry;
  }
}

/**
 * Reads an event log from byte `offset`, decompressing it if needed. Each piece reports the file bytes it consumed, so
 * that reading can resume after it.
 */
export async function* sparkEventLogPieces(
  file: string,
  offset: number,
): AsyncGenerator<{ data: Buffer; consumed: number }> {
  const codec = /\.(zstd?|lz4|lzf|snappy)(\.compact|\.inprogress)?$/.exec(file)?.[1];
  await using handle = await open(file);
  const { size } = await handle.stat();
  for (let position = offset; position < size;) {
    const buffer = Buffer.alloc(Math.min(codec ? chunkBytes : mebibyte, size - position));
    let rest = buffer.subarray(0, (await handle.read({ buffer, position })).bytesRead);
    const start = position;
    while (rest.length > 0) {
      const piece = codec ? await firstBlock(rest, file, codec) : { data: rest, consumed: rest.length };
      if (piece === null) break;
      yield piece;
      rest = rest.subarray(piece.consumed);
      position += piece.consumed;
    }
    if (position > start) continue;
    // Stop at an incomplete zstd frame at the end of the file. Spark is still writing it, or the driver was killed.
    if (buffer.length < chunkBytes) return;
    throw unreadable(file, 'ERR_BUFFER_TOO_LARGE');
  }
}

function firstBlock(bytes: Buffer, file: string, codec: string) {
  const decode = sparkBlockDecoders[codec];
  if (decode === undefined) return firstFrame(bytes, file);
  try {
    return decode(bytes);
  } catch (cause) {
    throw new Error(t`${basename(file)} is damaged, or is not compressed with ${codec} as Spark writes it`, { cause });
  }
}

const unreadable = (file: string, code = '') =>
  new Error(t`${basename(file)} is damaged or too large to decompress (${code}); use \`historyServer\``);

/**
 * Decompresses the first zstd frame. Spark ends a frame at each flush, and Node.js decompresses only one frame per
 * call.
 * @returns null if the frame is incomplete
 */
async function firstFrame(bytes: Buffer, file: string) {
  try {
    const inflated: unknown = await promisify(zstdDecompress)(bytes, { info: true, maxOutputLength: frameBytesMax });
    const { buffer, engine } = inflated as { buffer: Buffer; engine: { bytesWritten: number } };
    return engine.bytesWritten > 0 ? { data: buffer, consumed: engine.bytesWritten } : null;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR') return null;
    throw unreadable(file, code);
  }
}
