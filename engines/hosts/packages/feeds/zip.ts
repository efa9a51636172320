import { buffer } from 'node:stream/consumers';
import { fromBufferPromise } from 'yauzl';

const entryBytesMax = 64 * 2 ** 20;

export const isZip = (bytes: Buffer): boolean => bytes.toString('latin1', 0, 2) === 'PK';

/** Iterates over the files of a zip archive. Each is inflated only when read, to limit memory use. */
export async function* zipEntries(bytes: Buffer): AsyncGenerator<{ name: string; read(): Promise<Buffer> }> {
  // With this option, reading fails as soon as an entry exceeds the size that it states.
  const zip = await fromBufferPromise(bytes, { validateEntrySizes: true });
  for await (const entry of zip.eachEntry()) {
    const read = async () => {
      if (entry.uncompressedSize > entryBytesMax) throw new RangeError(`${entry.fileName} is too large`);
      return buffer(await zip.openReadStreamPromise(entry));
    };
    yield { name: entry.fileName, read };
  }
}
