import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { t } from '../../model/messages/language.ts';
import { dataBytesMax, tooManyBytesText } from '../input-limits.ts';
import { decodeText } from './encoding.ts';
import { type FileSource, UnreadableFile } from './unreadable-file.ts';

const decompressors = [
  ['1f8b', 'gzip', gunzipSync],
  ['28b52ffd', 'zstd', zstdDecompressSync],
] as const;

const otherFormats = [
  ['504b0304', 'ZIP (.zip, .xlsx, .docx)'],
  ['d0cf11e0', 'Office (.xls, .doc)'],
  ['425a68', 'bzip2'],
  ['fd377a585a', 'xz'],
  ['255044462d', 'PDF'],
  ['5041523115', 'Parquet'],
] as const;

/**
 * Reads a file that a user wrote or exported, and decompresses gzip and zstd.
 * @throws UnreadableFile, or the error of the file system
 */
export function readTextFile(path: string, source: FileSource = { file: path }): string {
  const bytes = decompressed(readLimitedBytes(path, source), source);
  const format = otherFormats.find(([magic]) => startsWith(bytes, magic))?.[1];
  if (format !== undefined) {
    const message = t`is a binary ${format} file, not text`;
    const hint = t`decompress it, or export it as plain text or CSV`;
    throw new UnreadableFile({ code: 'FILE_NOT_TEXT', message, where: source.file, hint });
  }
  const text = decodeText(bytes, source);
  // The YAML parser does not take a lone CR for a line end.
  return text.includes('\n') ? text : text.replaceAll('\r', '\n');
}

/**
 * Stops at the limit even if the file does not know its size, as a pipe does not.
 * @throws UnreadableFile, or the error of the file system
 */
function readLimitedBytes(path: string, source: FileSource): Buffer {
  const { bytesMax = dataBytesMax } = source;
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const chunks: Buffer[] = [];
    for (let total = 0; Math.max(size, total) <= bytesMax;) {
      const chunk = Buffer.allocUnsafe(Math.max(size - total, 65_536));
      const length = readSync(file, chunk);
      if (length === 0) return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, length));
      total += length;
    }
    throw tooLarge(source);
  } finally {
    closeSync(file);
  }
}

const startsWith = (bytes: Buffer, magic: string): boolean => bytes.toString('hex', 0, magic.length / 2) === magic;

function decompressed(bytes: Buffer, source: FileSource): Buffer {
  const [, format, decompress] = decompressors.find(([magic]) => startsWith(bytes, magic)) ?? [];
  try {
    return decompress?.(bytes, { maxOutputLength: source.bytesMax ?? dataBytesMax }) ?? bytes;
  } catch (error) {
    if (error instanceof RangeError) throw tooLarge(source);
    const message = t`its ${format} compression is damaged: ${(error as Error).message}`;
    throw new UnreadableFile({ code: 'FILE_NOT_TEXT', message, where: source.file, hint: t`copy the file again` });
  }
}

function tooLarge({ file, bytesMax = dataBytesMax }: FileSource): UnreadableFile {
  const hint =
    bytesMax === dataBytesMax
      ? t`cut it into files of at most 500 MB, for instance with split -l`
      : t`check that this is the right file, or shorten it`;
  return new UnreadableFile({ code: 'FILE_TOO_LARGE', message: tooManyBytesText(bytesMax), where: file, hint });
}
