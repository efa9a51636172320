import { Malformed } from './malformed.ts';
import { Phrases } from './phrases.ts';

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const minus = 0x2d;
const point = 0x2e;
const zero = 0x30;
const nine = 0x39;
const letterN = 0x6e;
const [openBracket, closeBracket] = [0x5b, 0x5d];
const [openBrace, closeBrace] = [0x7b, 0x7d];

/** Powers of ten that a double holds exactly: a quotient by them is rounded once, as IEEE 754 asks. */
const powersOfTen = Array.from({ length: 23 }, (_, exponent) => 10 ** exponent);
/** From here on whole numbers are no longer exact. */
const exactMax = 2 ** 53;
const numberText = /^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$/;

/**
 * Reads JSON from its bytes, front to back, as its reader asks for it: no tree is built of what nobody wants. What is
 * stepped over is checked as far as it takes to find its end.
 */
export class JsonBytes {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Steps into the object that comes next; false where it has no fields, as `null` has none. */
  openObject(): boolean {
    return this.#opens(openBrace, closeBrace);
  }

  /** The name of a field, whose value has to be read or skipped next. */
  name(): string {
    const quoted = this.#next() === quote && this.#at + 5 <= this.#bytes.length;
    const from = this.#at + 1;
    const slot = quoted ? Phrases.slotOfWord(this.#view.getInt32(from, true)) : 0;
    const length = quoted ? names.lengthAt(slot, this.#view, from) : 0;
    if (length > 0) {
      this.#at = from + length;
      return names.meaningOf(slot);
    }
    const name = sameText(this.text());
    if (this.#next() !== colon) throw this.#wrong('a colon');
    this.#at += 1;
    if (quoted) names.learn(slot, this.#bytes.subarray(from, this.#at), name);
    return name;
  }

  /** Whether the object has another field; else it is left. */
  hasField(): boolean {
    return this.#goesOn(closeBrace);
  }

  /** Steps into the list that comes next; false where it is empty. */
  openList(): boolean {
    return this.#opens(openBracket, closeBracket);
  }

  /** Whether the list has another item; else it is left. */
  hasItem(): boolean {
    return this.#goesOn(closeBracket);
  }

  /**
   * The list that comes next where it was read before, else as `read` reads it. Most lists end with their first bracket;
   * what ends there by mistake is no whole list, and so is not among those that were read.
   */
  knownList<Meaning>(known: Phrases<Meaning>, read: () => Meaning): Meaning {
    const from = this.#next() === openBracket ? this.#at : -1;
    const length = from < 0 ? 0 : this.#bytes.indexOf(closeBracket, from) + 1 - from;
    if (length < 4) return read();
    const slot = Phrases.slotOfBytes(this.#view, from, length);
    if (known.lengthAt(slot, this.#view, from) === length) {
      this.#at = from + length;
      return known.meaningOf(slot);
    }
    const meaning = read();
    if (this.#at === from + length) known.learn(slot, this.#bytes.subarray(from, this.#at), meaning);
    return meaning;
  }

  /** A text; empty for `null`. */
  text(): string {
    if (this.#isNull()) return '';
    const bytes = this.#bytes;
    const from = this.#open();
    let at = from;
    // Beyond the end there is nothing, which is not at least a space either.
    for (let byte = bytes[at]!; byte !== quote; byte = bytes[++at]!) {
      if (byte === backslash || !(byte >= 0x20)) return this.#escapedText(from);
    }
    this.#at = at + 1;
    return bytes.toString('utf8', from, at);
  }

  #escapedText(from: number): string {
    this.#at = from - 1;
    this.#skipText();
    try {
      return JSON.parse(this.#bytes.toString('utf8', from - 1, this.#at)) as string;
    } catch {
      throw this.#wrong('a text');
    }
  }

  /** A number, also one that is written as a text, as 64-bit integers and what is not finite are; NaN for `null`. */
  number(): number {
    if (this.#isNull()) return Number.NaN;
    const bytes = this.#bytes;
    const isText = bytes[this.#at] === quote;
    const from = isText ? this.#at + 1 : this.#at;
    const isNegative = bytes[from] === minus;
    let at = isNegative ? from + 1 : from;
    let digits = 0;
    let decimals = 0;
    const first = at;
    for (let byte = bytes[at]!; byte >= zero && byte <= nine; byte = bytes[++at]!) digits = 10 * digits + byte - zero;
    if (at > first && bytes[at] === point) {
      const fraction = at + 1;
      at = fraction;
      for (let byte = bytes[at]!; byte >= zero && byte <= nine; byte = bytes[++at]!) digits = 10 * digits + byte - zero;
      decimals = at - fraction;
    }
    const isPlain = at > first && digits < exactMax && decimals < powersOfTen.length && endsNumber(bytes[at]);
    if (!isPlain) return this.#unusualNumber(from, isText);
    this.#at = isText ? this.#close(at) : at;
    const value = decimals === 0 ? digits : digits / powersOfTen[decimals]!;
    return isNegative ? -value : value;
  }

  #unusualNumber(from: number, isText: boolean): number {
    let at = from;
    while (!endsNumber(this.#bytes[at])) at += 1;
    const written = this.#bytes.toString('latin1', from, at);
    this.#at = isText ? this.#close(at) : at;
    if (numberText.test(written)) return Number(written);
    if (isText && (written === 'NaN' || written === 'Infinity' || written === '-Infinity')) return Number(written);
    throw this.#wrong('a number');
  }

  /** Nanoseconds since 1970 as ms with three decimals, which a double holds exactly; nanoseconds it does not. */
  instantMs(): number {
    if (this.#isNull()) return 0;
    const bytes = this.#bytes;
    const view = this.#view;
    const start = this.#at + 1;
    // As nearly all are written: 19 digits in quotes, of which 16 are microseconds.
    if (bytes[this.#at] === quote && start + 20 <= bytes.length && bytes[start + 19] === quote) {
      const first = fourDigits(view.getInt32(start, true));
      const second = fourDigits(view.getInt32(start + 4, true));
      const third = fourDigits(view.getInt32(start + 8, true));
      const fourth = fourDigits(view.getInt32(start + 12, true));
      const rest = fourDigits(view.getInt32(start + 15, true));
      if (first >= 0 && second >= 0 && third >= 0 && fourth >= 0 && rest >= 0) {
        this.#at = start + 20;
        return ((first * 1e4 + second) * 1e8 + third * 1e4 + fourth) / 1_000;
      }
    }
    const isText = bytes[this.#at] === quote;
    const from = isText ? this.#at + 1 : this.#at;
    let end = from;
    while (bytes[end]! >= zero && bytes[end]! <= nine) end += 1;
    if (end === from || end - from > 20 || !endsNumber(bytes[end])) throw this.#wrong('nanoseconds since 1970');
    let micros = 0;
    for (let at = from; at < end - 3; at += 1) micros = 10 * micros + bytes[at]! - zero;
    this.#at = isText ? this.#close(end) : end;
    return micros / 1_000;
  }

  boolean(): boolean {
    const byte = this.#next();
    this.skip();
    return byte === 0x74;
  }

  /** Steps over one value of any kind. */
  skip(): void {
    const bytes = this.#bytes;
    let depth = 0;
    do {
      const byte = this.#next();
      if (byte === quote) this.#skipText();
      else if (byte === openBrace || byte === openBracket) {
        depth += 1;
        this.#at += 1;
      } else if (byte === closeBrace || byte === closeBracket) {
        depth -= 1;
        this.#at += 1;
      } else if (byte === comma || byte === colon) this.#at += 1;
      else {
        const from = this.#at;
        while (!endsNumber(bytes[this.#at])) this.#at += 1;
        if (this.#at === from) throw this.#wrong('a value');
      }
    } while (depth > 0);
    if (depth < 0) throw this.#wrong('a value');
  }

  #skipText(): void {
    const bytes = this.#bytes;
    let at = this.#at + 1;
    while (bytes[at] !== quote) {
      if (at >= bytes.length) throw this.#wrong('the end of a string');
      at += bytes[at] === backslash ? 2 : 1;
    }
    this.#at = at + 1;
  }

  /** Nothing but space may come after the one value. */
  end(): void {
    if (this.#next() !== undefined) throw this.#wrong('the end');
  }

  #opens(open: number, close: number): boolean {
    if (this.#isNull()) return false;
    if (this.#bytes[this.#at] !== open) throw this.#wrong(open === openBrace ? 'an object' : 'a list');
    this.#at += 1;
    if (this.#next() !== close) return true;
    this.#at += 1;
    return false;
  }

  #goesOn(close: number): boolean {
    const byte = this.#next();
    if (byte !== comma && byte !== close) throw this.#wrong('a comma');
    this.#at += 1;
    return byte === comma;
  }

  #open(): number {
    if (this.#bytes[this.#at] !== quote) throw this.#wrong('a text');
    return this.#at + 1;
  }

  #close(at: number): number {
    if (this.#bytes[at] !== quote) throw this.#wrong('the end of a string');
    return at + 1;
  }

  #isNull(): boolean {
    if (this.#next() !== letterN) return false;
    if (this.#bytes.toString('latin1', this.#at, this.#at + 4) !== 'null') throw this.#wrong('a value');
    this.#at += 4;
    return true;
  }

  /** The next byte that is no space; undefined at the end. */
  #next(): number | undefined {
    const bytes = this.#bytes;
    let byte = bytes[this.#at];
    while (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09) byte = bytes[++this.#at];
    return byte;
  }

  #wrong(expected: string): Malformed {
    return new Malformed(`${expected} was expected at byte ${this.#at}`);
  }
}

/** Whether a number, or a word such as `true`, is over before this byte. */
function endsNumber(byte: number | undefined): boolean {
  return (
    byte === undefined ||
    byte === comma ||
    byte === closeBrace ||
    byte === closeBracket ||
    byte === quote ||
    byte <= 0x20 ||
    byte === colon
  );
}

/** The number that four digits make, as they stand in memory; -1 where they are no digits. */
function fourDigits(word: number): number {
  if ((((word + 0x46464646) | (word - 0x30303030)) & 0x80808080) !== 0) return -1;
  return (word & 15) * 1_000 + ((word >>> 8) & 15) * 100 + ((word >>> 16) & 15) * 10 + ((word >>> 24) & 15);
}

/** Names of fields that were read before, each with the quote and the colon behind it. */
const names = new Phrases<string>();

/** The same text as a name of a property, which the engine keeps once, so that two of them compare at once. */
function sameText(text: string): string {
  return Object.keys({ [text]: 0 })[0]!;
}
