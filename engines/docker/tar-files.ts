const blockBytes = 512;

export interface TarFile {
  /** Holds the file's owner and mode. */
  readonly header: Buffer;
  readonly name: string;
  readonly content: Buffer;
  readonly writtenAtMs: number;
}

export const tarTypes = { file: '0', link: '2', folder: '5' } as const;

/** The entries of these types in the start of a tar archive. One that is cut off is left out. */
export function* tarFiles(archive: Buffer, types: readonly string[] = [tarTypes.file]): Generator<TarFile> {
  for (let at = 0; at + blockBytes <= archive.length;) {
    const field = (from: number, length: number) =>
      archive.toString('latin1', at + from, at + from + length).replace(/\0.*/s, '');
    const [start, size] = [at + blockBytes, Number.parseInt(field(124, 12), 8)];
    if (!(size >= 0) || start + size > archive.length) return;
    const writtenAtMs = Number.parseInt(field(136, 12), 8) * 1_000;
    if (types.includes(field(156, 1)))
      yield {
        header: archive.subarray(at, start),
        name: field(0, 100),
        content: archive.subarray(start, start + size),
        writtenAtMs,
      };
    at = start + Math.ceil(size / blockBytes) * blockBytes;
  }
}

export const ownerIdOf = ({ header }: TarFile): number => Number.parseInt(header.toString('latin1', 108, 116), 8);

/** An archive of files that were read from others, under their present names. */
export function tarArchiveOf(files: readonly TarFile[]): Buffer {
  const padded = (data: Buffer) => Buffer.concat([data], Math.ceil(data.length / blockBytes) * blockBytes);
  const entries = files.flatMap(({ name, header, content }) => [...paxPath(name), header, content].map(padded));
  return Buffer.concat([...entries, Buffer.alloc(2 * blockBytes)]);
}

/** A POSIX extended header, which gives the next entry a name of any length. */
function paxPath(path: string): Buffer[] {
  const text = ` path=${path.replace(/^\//, '')}\n`;
  // A record begins with its length, including the digits of that length.
  const withDigitsOf = (length: number) => Buffer.byteLength(text) + String(length).length;
  const record = Buffer.from(`${withDigitsOf(withDigitsOf(Buffer.byteLength(text)))}${text}`);
  const header = Buffer.alloc(blockBytes);
  header.write('PaxHeader');
  header.write(record.length.toString(8).padStart(11, '0'), 124);
  header.write('x', 156);
  header.write('ustar\x0000', 257);
  return [withChecksum(header), record];
}

function withChecksum(header: Buffer): Buffer {
  header.write(' '.repeat(8), 148);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148);
  return header;
}

export function asWrittenAt(file: TarFile, writtenAtMs: number): TarFile {
  const header = Buffer.from(file.header);
  header.write(
    Math.floor(writtenAtMs / 1_000)
      .toString(8)
      .padStart(11, '0'),
    136,
  );
  return { ...file, header: withChecksum(header), writtenAtMs };
}
