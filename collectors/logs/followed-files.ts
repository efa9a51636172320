import { stat } from 'node:fs/promises';
import type { EntityRef } from '../../model/entity.ts';
import { type FilePattern, filesOf, writerOf } from './pattern.ts';
import { fileId, findRest, isSameFile, openFile, type Place } from './place.ts';
import { Tail, type Turn } from './tail.ts';

export interface WrittenText {
  readonly entity: EntityRef;
  readonly text: string;
  readonly writtenAtMs: number;
}

/** What the next process must know to go on where this one ended. */
export interface KeptFiles {
  /** Files of a pattern that is not among them were there before anybody asked for them. */
  readonly patterns: readonly string[];
  readonly places: readonly Place[];
}

/** Files read at once, by one integration. */
export const filesMax = 500;
/** Events taken in one turn, of all files together. */
const eventsMax = 5_000;
/** Turns between two looks for new files. */
const turnsPerLook = 5;
/** Turns without a new byte after which one that was rotated away is let go. */
const oldQuietTurns = 60;

/** Reads files as they grow, wherever they are moved to. One turn after the other; never two at once. */
export class FollowedFiles {
  readonly #patterns: readonly FilePattern[];
  readonly #here: EntityRef;
  readonly #report: (problem: string) => void;
  readonly #lineBytesMax: number | undefined;
  #tails: Tail[] = [];
  #known: Set<string>;
  #turns = 0;

  constructor(
    patterns: readonly FilePattern[],
    here: EntityRef,
    report: (problem: string) => void,
    lineBytesMax?: number,
  ) {
    this.#lineBytesMax = lineBytesMax;
    this.#patterns = patterns;
    this.#here = here;
    this.#report = report;
    this.#known = new Set();
  }

  get kept(): KeptFiles {
    return { patterns: [...this.#known], places: this.#tails.map(({ place }) => place) };
  }

  /** Goes on where an earlier process ended, also in what was rotated away since. */
  async resume({ patterns, places }: KeptFiles): Promise<void> {
    this.#known = new Set(patterns);
    for (const place of places.slice(0, filesMax)) {
      const file = await openFile(place.path);
      const ino = (await file?.stat())?.ino;
      if (file !== null && ino === place.ino && (await isSameFile(file, place))) {
        this.#tails.push(await Tail.begin(place.path, file, place.at));
        continue;
      }
      await file?.close();
      await this.#readRestOf(place);
    }
  }

  /** What was written since the last turn. */
  async readOn(): Promise<WrittenText[]> {
    const left = await this.#letGo();
    if (left || this.#turns % turnsPerLook === 0) await this.#look();
    this.#turns += 1;
    const texts: WrittenText[] = [];
    // Whoever came last in one turn comes first in another.
    const first = this.#tails.length === 0 ? 0 : this.#turns % this.#tails.length;
    for (const tail of [...this.#tails.slice(first), ...this.#tails.slice(0, first)]) {
      const entity = writerOf(this.#patterns, tail.place.path, this.#here);
      const { events, writtenAtMs } = await this.#readOne(tail, eventsMax - texts.length);
      for (const { text } of events) texts.push({ entity, text, writtenAtMs });
    }
    return texts;
  }

  async #readOne(tail: Tail, most: number): Promise<Pick<Turn, 'events' | 'writtenAtMs'>> {
    const { path } = tail.place;
    try {
      if (await tail.isEmptied()) {
        await this.#readRestOf(tail.place);
        await tail.beginAnew();
      }
      const turn = await tail.readOn(most, this.#lineBytesMax);
      if (turn.leftOut > 0) {
        this.#report(`${path}: skipped ${turn.leftOut} bytes, because the file grows faster than it can be read`);
      }
      return turn;
    } catch (error) {
      // A disk that fails, or a server of files that is gone: the others are read on, and this one once it is back.
      this.#report(`cannot continue reading ${path}: ${(error as Error).message}`);
      return { events: [], writtenAtMs: 0 };
    }
  }

  async close(): Promise<void> {
    const tails = this.#tails;
    this.#tails = [];
    await Promise.all(tails.map(({ file }) => file.close()));
  }

  /** @returns whether a file went elsewhere, so that there may be a new one in its place */
  async #letGo(): Promise<boolean> {
    let someLeft = false;
    for (const tail of this.#tails) {
      if (tail.isOld) continue;
      const there = await stat(tail.place.path).catch(() => null);
      tail.isOld = there === null || fileId(there) !== tail.id;
      someLeft ||= tail.isOld;
    }
    const ended = this.#tails.filter(({ isOld, quietTurns }) => isOld && quietTurns >= oldQuietTurns);
    this.#tails = this.#tails.filter((tail) => !ended.includes(tail));
    await Promise.all(ended.map(({ file }) => file.close()));
    return someLeft;
  }

  async #look(): Promise<void> {
    for (const pattern of this.#patterns) {
      const isNewPattern = !this.#known.has(pattern.path);
      for (const path of await filesOf(pattern, filesMax)) await this.#follow(path, isNewPattern ? null : 0);
      this.#known.add(pattern.path);
    }
  }

  async #follow(path: string, from: number | null): Promise<void> {
    const about = await stat(path).catch(() => null);
    if (!about?.isFile() || this.#isFollowed(fileId(about))) return;
    if (this.#tails.length >= filesMax) return this.#report(`more than ${filesMax} files match; ${path} is not read`);
    const file = await openFile(path);
    if (file === null) return this.#report(`${path} cannot be read; give the agent's user read permission`);
    this.#tails.push(await Tail.begin(path, file, from));
  }

  /** The end of a file that is not there any more, or not as it was. */
  async #readRestOf(place: Place): Promise<void> {
    const file = await findRest(place, (id) => this.#isFollowed(id));
    if (file !== null) this.#tails.push(await Tail.begin(place.path, file, place.at, true));
    else this.#report(`${place.path} was rotated or truncated; any lines after byte ${place.at} were missed`);
  }

  #isFollowed(id: string): boolean {
    return this.#tails.some((tail) => tail.id === id);
  }
}
