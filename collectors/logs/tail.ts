import type { FileHandle } from 'node:fs/promises';
import {
  deviceAndInodeId,
  fileFingerprintBytesMax,
  fileMatchesStoredPosition,
  hashFileHead,
  type LogFilePosition,
} from './file-position.ts';
import { endsOf, type LogFileIdleState, type RawLogEvent, splitLogEvents } from './split-events.ts';

/** Maximum bytes read from one file per poll. */
const chunkBytesMax = 256 * 1_024;
/** If more than this many bytes of a file are unread, the reader skips ahead to the newest lines. */
const lagBytesMax = 16 * 1_024 * 1_024;
/**
 * If a file has not grown for this many polls, its last line is emitted even without a newline. The writing process has
 * probably died.
 */
const abandonedAfterPolls = 10;

export interface TailReadResult {
  readonly events: readonly RawLogEvent[];
  readonly skippedBytes: number;
  /** Modification time of the file, Unix ms. All events were written by then. */
  readonly writtenAtMs: number;
}

/** Tails one log file. The handle stays open, so that a deleted file can be read to its end. */
export class FileTail {
  readonly file: FileHandle;
  readonly id: string;
  /** Read position in the file. All events before it have been returned to the caller. */
  position: LogFilePosition;
  /** Both ends of what has been read of a line that is longer than a chunk. */
  #longLine: { readonly ends: Buffer; readonly toByte: number } | null = null;
  /** Consecutive polls in which the file size did not change. */
  idlePolls = 0;
  /** True if the file was rotated away. It is read to its end and then closed. */
  isRotated: boolean;
  #size: number;

  private constructor(file: FileHandle, id: string, position: LogFilePosition, isRotated: boolean) {
    this.file = file;
    this.id = id;
    this.position = position;
    this.isRotated = isRotated;
    this.#size = position.at;
  }

  /** @param from byte offset to start at; null for the current end of the file */
  static async begin(path: string, file: FileHandle, from: number | null, isRotated = false): Promise<FileTail> {
    const stats = await file.stat();
    const position = { path, ino: stats.ino, at: from ?? stats.size, ...(await hashFileHead(file)) };
    return new FileTail(file, deviceAndInodeId(stats), position, isRotated);
  }

  /** Whether the file was truncated or rewritten. */
  async isTruncated(): Promise<boolean> {
    const { size } = await this.file.stat();
    return size !== this.#size && !(await fileMatchesStoredPosition(this.file, this.position));
  }

  async rewind(): Promise<void> {
    this.position = { ...this.position, at: 0, ...(await hashFileHead(this.file)) };
    this.#size = 0;
  }

  /** Reads the events written since the last poll: at most `eventsMax` events and `chunkBytesMax` bytes. */
  async readNew(eventsMax: number, lineBytesMax?: number): Promise<TailReadResult> {
    const { size, mtimeMs } = await this.file.stat();
    this.idlePolls = size === this.#size ? this.idlePolls + 1 : 0;
    this.#size = size;
    const skippedBytes = size - this.position.at > lagBytesMax ? size - this.position.at - chunkBytesMax : 0;
    this.#advance(skippedBytes);
    if (eventsMax <= 0 || size <= this.position.at) return { events: [], skippedBytes, writtenAtMs: 0 };
    const { bytesRead, buffer } = await this.file.read(
      Buffer.alloc(this.#nextChunkBytes()),
      0,
      this.#nextChunkBytes(),
      this.position.at,
    );
    const chunk = buffer.subarray(0, bytesRead);
    const isAtEnd = this.position.at + bytesRead >= size;
    const events = this.#eventsIn(chunk, isAtEnd ? this.#idleState() : 'no', eventsMax, lineBytesMax);
    if (this.position.headBytes < Math.min(size, fileFingerprintBytesMax)) {
      this.position = { ...this.position, ...(await hashFileHead(this.file)) };
    }
    return { events, skippedBytes, writtenAtMs: Math.floor(mtimeMs) };
  }

  /** Splits a chunk into events, and moves the position past them. */
  #eventsIn(chunk: Buffer, idleState: LogFileIdleState, eventsMax: number, lineBytesMax?: number): RawLogEvent[] {
    const begun = this.#longLine?.toByte === this.position.at ? this.#longLine.ends : Buffer.alloc(0);
    const bytes = begun.length > 0 ? Buffer.concat([begun, chunk]) : chunk;
    const isFull = chunk.length === chunkBytesMax;
    if (isFull && !chunk.includes('\n')) {
      this.#advance(chunk.length);
      this.#longLine = { ends: endsOf(bytes, lineBytesMax), toByte: this.position.at };
      return [];
    }
    const events = splitLogEvents(bytes, idleState, eventsMax, lineBytesMax);
    // An event of many lines that is longer than a whole chunk is returned in pieces.
    if (events.length === 0 && isFull) events.push(...splitLogEvents(bytes, 'abandoned', 1));
    if (events.length === 0) return events;
    this.#advance(events.reduce((total, event) => total + event.bytes, -begun.length));
    this.#longLine = null;
    return events;
  }

  #idleState(): LogFileIdleState {
    if (this.idlePolls === 0) return 'no';
    return this.idlePolls < abandonedAfterPolls ? 'quiet' : 'abandoned';
  }

  #nextChunkBytes(): number {
    return Math.min(chunkBytesMax, Math.max(0, this.#size - this.position.at));
  }

  #advance(bytes: number): void {
    this.position = { ...this.position, at: this.position.at + bytes };
  }
}
