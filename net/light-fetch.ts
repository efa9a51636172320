import { request as httpRequest, type IncomingMessage } from 'node:http';

export type LightResponse = Pick<Response, 'ok' | 'status' | 'text' | 'body'> & {
  readonly headers: Pick<Headers, 'get'>;
};

export interface LightRequest {
  readonly method?: string;
  readonly headers: Record<string, string>;
  readonly body?: string;
  readonly signal: AbortSignal | null;
}

const redirectStatuses = [301, 302, 303, 307, 308];
/** As in `fetch`. */
const silenceMsMax = 300_000;

/**
 * The part of `fetch` that a short command needs: the first `fetch` of a process costs more than the start of Node.js.
 * It fails in the same way, with the signal's reason or with the network's error as `cause`, and follows no redirect.
 */
export async function lightFetch(url: string, { body, signal, ...options }: LightRequest): Promise<LightResponse> {
  const send = url.startsWith('https:') ? (await import('node:https')).request : httpRequest;
  const fail = (error: NodeJS.ErrnoException): never => {
    signal?.throwIfAborted();
    const isClosed = error.message === 'socket hang up' || error.message === 'aborted';
    throw new TypeError('fetch failed', { cause: isClosed ? new Error('other side closed') : error });
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    // No pool: an event stream answers `keep-alive` even to a request that closes the connection.
    const connection = { agent: false, signal: signal ?? undefined, timeout: silenceMsMax };
    const request = send(url, { ...options, ...connection }, resolve);
    request.on('timeout', () => request.destroy(new Error('timed out')));
    request.on('error', reject).end(body);
  }).catch(fail);
  const status = response.statusCode ?? 0;
  if (redirectStatuses.includes(status)) {
    response.destroy();
    fail(new Error('unexpected redirect'));
  }
  async function* chunks(): AsyncGenerator<Buffer<ArrayBuffer>> {
    try {
      yield* response;
    } catch (error) {
      fail(error as Error);
    }
  }
  return {
    status,
    ok: status < 300,
    headers: { get: (name) => response.headers[name]?.toString() ?? null },
    text: async () => new TextDecoder().decode(Buffer.concat(await Array.fromAsync(chunks()))),
    get body() {
      const reader = chunks();
      return new ReadableStream({
        async pull(controller) {
          const { done, value } = await reader.next();
          if (done) controller.close();
          else controller.enqueue(value);
        },
        cancel: () => void response.destroy(),
      });
    },
  };
}
