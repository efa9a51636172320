import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';

/**
 * Parses `Retry-After`: seconds or a date (RFC 9110, 10.2.3). A date is compared with the response's `Date` header, to
 * avoid clock skew.
 */
export function retryAfterMsOf(headers: { get(name: string): string | null }): number | undefined {
  const value = headers.get('retry-after')?.trim() ?? '';
  const respondedAtMs = Date.parse(headers.get('date') ?? '') || Date.now();
  const waitMs = /^\d+(\.\d+)?$/.test(value) ? Number(value) * 1_000 : Date.parse(value) - respondedAtMs;
  return waitMs > 0 ? waitMs : undefined;
}

/**
 * Reads a response body. Returns null and closes the connection if it exceeds `bytesMax`. With `onChunk`, nothing is
 * buffered.
 */
export async function readBodyBytes(
  body: Readable,
  bytesMax: number,
  onChunk?: (chunk: Buffer) => void,
): Promise<Buffer<ArrayBuffer> | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  // An async iterator would copy the chunks that are waiting into one, and take a promise for each.
  body.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    try {
      if (bytes > bytesMax) body.destroy();
      else if (onChunk === undefined) chunks.push(chunk);
      else onChunk(chunk);
    } catch (error) {
      body.destroy(error as Error);
    }
  });
  await finished(body).catch((error) => {
    if (bytes <= bytesMax) throw error;
  });
  return bytes > bytesMax ? null : Buffer.concat(chunks);
}
