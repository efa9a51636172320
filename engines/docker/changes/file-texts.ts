/** The present text, the one before it, and one more, to which the undo of a restore returns. */
const textsPerFile = 3;
/** In characters, for all files together. */
const lengthMax = 2_000_000;

export type StoredFileTexts = readonly (readonly [source: string, texts: readonly string[]])[];

/** The last texts of the mounted configuration files, by their paths on the host. They are not redacted. */
export class FileTexts {
  /** The file that changed last comes last. */
  readonly #bySource: Map<string, readonly string[]>;

  constructor(stored: StoredFileTexts = []) {
    this.#bySource = new Map(stored);
  }

  /** Newest first. */
  of(source: string): readonly string[] {
    return this.#bySource.get(source) ?? [];
  }

  /**
   * @param text undefined if it cannot be kept, so that no older text passes for the last one
   * @returns whether anything has changed
   */
  note(source: string, text: string | undefined): boolean {
    const texts = this.of(source);
    if (texts[0] === text) return false;
    this.#bySource.delete(source);
    if (text !== undefined) this.#bySource.set(source, [text, ...texts].slice(0, textsPerFile));
    let length = 0;
    for (const [other, kept] of this.stored().toReversed()) {
      for (const one of kept) length += one.length;
      if (length > lengthMax) this.#bySource.delete(other);
    }
    return true;
  }

  stored(): StoredFileTexts {
    return [...this.#bySource];
  }
}
