import type { FileHandle } from 'node:fs/promises';
import { fileId, headBytesMax, headOf, isSameFile, type Place } from './place.ts';
import { type Ended, splitEvents, type WrittenEvent } from './split-events.ts';

/** Read of one file at once. */
const chunkBytesMax = 256 * 1_024;
/** Who is farther behind than this is not read up to the end: what is old helps nobody. */
const behindBytesMax = 16 * 1_024 * 1_024;
/** Turns without a new byte after which a line without its end is taken as it is: most likely its writer has died. */
const abandonedAfterTurns = 10;

export interface Turn {
  readonly events: readonly WrittenEvent[];
  /** Bytes that were passed over. */
  readonly leftOut: number;
  /** Moment by which all of it was written, Unix ms. */
  readonly writtenAtMs: number;
}

/** One open file that is read as it grows. It holds the file, so that the rest can be read of one that was deleted. */
export class Tail {
  readonly file: FileHandle;
  readonly id: string;
  /** What was read is given on by then: nothing of it comes again, and nothing after it is lost. */
  place: Place;
  /** Turns in which nobody has written. */
  quietTurns = 0;
  /** It was rotated away; only its end is still to be read. */
  isOld: boolean;
  #size: number;

  private constructor(file: FileHandle, id: string, place: Place, isOld: boolean) {
    this.file = file;
    this.id = id;
    this.place = place;
    this.isOld = isOld;
    this.#size = place.at;
  }

  /** @param from where to begin; null: at its present end */
  static async begin(path: string, file: FileHandle, from: number | null, isOld = false): Promise<Tail> {
    const about = await file.stat();
    const place = { path, ino: about.ino, at: from ?? about.size, ...(await headOf(file)) };
    return new Tail(file, fileId(about), place, isOld);
  }

  /** Whether the file was emptied, or written anew. */
  async isEmptied(): Promise<boolean> {
    const { size } = await this.file.stat();
    return size !== this.#size && !(await isSameFile(this.file, this.place));
  }

  async beginAnew(): Promise<void> {
    this.place = { ...this.place, at: 0, ...(await headOf(this.file)) };
    this.#size = 0;
  }

  /** Takes what was written since the last turn, as far as there is room for it. */
  async readOn(eventsMax: number, lineBytesMax?: number): Promise<Turn> {
    const { size, mtimeMs } = await this.file.stat();
    this.quietTurns = size === this.#size ? this.quietTurns + 1 : 0;
    this.#size = size;
    const leftOut = size - this.place.at > behindBytesMax ? size - this.place.at - chunkBytesMax : 0;
    this.#moveOn(leftOut);
    if (eventsMax <= 0 || size <= this.place.at) return { events: [], leftOut, writtenAtMs: 0 };
    const { bytesRead, buffer } = await this.file.read(Buffer.alloc(this.#room()), 0, this.#room(), this.place.at);
    const chunk = buffer.subarray(0, bytesRead);
    const isAll = this.place.at + bytesRead >= size;
    const events = splitEvents(chunk, isAll ? this.#ended() : 'no', eventsMax, lineBytesMax);
    // One event that is longer than all that is read at once: it is taken in pieces.
    if (events.length === 0 && bytesRead === chunkBytesMax) events.push(...splitEvents(chunk, 'abandoned', 1));
    for (const { bytes } of events) this.#moveOn(bytes);
    if (this.place.headBytes < Math.min(size, headBytesMax)) {
      this.place = { ...this.place, ...(await headOf(this.file)) };
    }
    return { events, leftOut, writtenAtMs: Math.floor(mtimeMs) };
  }

  #ended(): Ended {
    if (this.quietTurns === 0) return 'no';
    return this.quietTurns < abandonedAfterTurns ? 'quiet' : 'abandoned';
  }

  #room(): number {
    return Math.min(chunkBytesMax, Math.max(0, this.#size - this.place.at));
  }

  #moveOn(bytes: number): void {
    this.place = { ...this.place, at: this.place.at + bytes };
  }
}
