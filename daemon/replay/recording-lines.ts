import { createReadStream, statSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { t } from '../../model/messages/language.ts';

export const recordingFormat = 'homeostat-recording';

const mebibyte = 2 ** 20;
/** Unpacked. Values are counted because `{}` takes twenty times its size once it is parsed. */
export const recordingLimits = {
  bytes: 256 * mebibyte,
  lines: 1_000_000,
  values: 10_000_000,
  lineBytes: 64 * mebibyte,
  lineValues: 4_000_000,
} as const;

export interface RecordingLine {
  readonly number: number;
  readonly text: string;
  readonly values: number;
}

const tooLarge = () => new Error(t`it holds more than ${recordingLimits.bytes / mebibyte} MiB`);
export const tooManyValuesIn = (line: number, max: number) => new Error(t`line ${line} has more than ${max} values`);
const [newline = 0, quote, backslash, comma, brace, bracket] = Buffer.from('\n"\\,{[');
const gzipMark = 0x1f;

/**
 * The lines that are not blank, one at a time.
 * @throws Error as soon as a limit is passed
 */
export async function* recordingLinesOf(path: string): AsyncGenerator<RecordingLine, void> {
  let pieces: Buffer[] = [];
  let [number, bytes, lineBytes, allValues] = [1, 0, 0, 0];
  const keep = (piece: Buffer) => {
    lineBytes += piece.length;
    if (lineBytes > recordingLimits.lineBytes)
      throw new Error(t`line ${number} is longer than ${recordingLimits.lineBytes / mebibyte} MiB`);
    pieces.push(piece);
  };
  const take = (): RecordingLine | null => {
    if (lineBytes === 0) return null;
    const line = Buffer.concat(pieces);
    [pieces, lineBytes] = [[], 0];
    const values = countValues(line);
    allValues += values;
    if (values > recordingLimits.lineValues) throw tooManyValuesIn(number, recordingLimits.lineValues);
    if (allValues > recordingLimits.values) throw new Error(t`it has more than ${recordingLimits.values} values`);
    const text = line.toString().trim();
    return text === '' ? null : { number, text, values };
  };
  for await (const chunk of unpacked(path)) {
    bytes += chunk.length;
    if (bytes > recordingLimits.bytes) throw tooLarge();
    for (let from = 0; from < chunk.length; number++) {
      if (number > recordingLimits.lines) throw new Error(t`it has more than ${recordingLimits.lines} lines`);
      const end = chunk.indexOf(newline, from);
      if (end !== from) keep(chunk.subarray(from, end < 0 ? chunk.length : end));
      if (end < 0) break;
      const line = take();
      if (line !== null) yield line;
      from = end + 1;
    }
  }
  const last = take();
  if (last !== null) yield last;
}

/** Each JSON value but the outermost follows a comma or an opening bracket. */
function countValues(json: Buffer): number {
  let count = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === backslash) at++;
    else if (byte === quote) isInString = !isInString;
    else if (!isInString && (byte === comma || byte === brace || byte === bracket)) count++;
  }
  return count;
}

async function* unpacked(path: string): AsyncGenerator<Buffer> {
  const stats = statSync(path);
  if (!stats.isFile()) throw new Error(t`${path} is not a file`);
  if (stats.size > recordingLimits.bytes) throw tooLarge();
  const start = await buffer(createReadStream(path, { end: 255 }));
  // Users unpack a recording to read it before they share it.
  if (start[0] !== gzipMark && start.includes(recordingFormat)) return yield* createReadStream(path);
  try {
    // An error of either stream also ends the iteration, so the callback has nothing to do.
    yield* pipeline(createReadStream(path), createGunzip({ chunkSize: mebibyte / 4 }), () => {});
  } catch (cause) {
    throw new Error(t`it is damaged, or not a recording`, { cause });
  }
}
