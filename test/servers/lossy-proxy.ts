import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface ProxiedRequest {
  readonly method: string;
  readonly path: string;
  readonly body: string;
}

export interface ProxiedResponse {
  readonly status: number;
  readonly body: string;
  readonly headers?: Record<string, string>;
}

/** Decides the response to the client; null resets the connection. `forward` calls the upstream server. */
export type ProxyInterceptor = (
  request: ProxiedRequest,
  forward: (addedHeaders?: Record<string, string>) => Promise<ProxiedResponse>,
) => Promise<ProxiedResponse | null> | ProxiedResponse | null;

/** An HTTP proxy on loopback that can drop, replace or delay responses. */
export async function lossyProxy(target = '') {
  const server = createServer(async (request, response) => {
    const seen = { method: request.method!, path: request.url!, body: await text(request) };
    proxy.seen.push(seen);
    const forward = async (addedHeaders = {}): Promise<ProxiedResponse> => {
      const { host: _host, connection: _connection, ...headers } = request.headers as Record<string, string>;
      const answer = await fetch(target + seen.path, {
        method: seen.method,
        headers: { ...headers, ...addedHeaders },
        body: seen.body || null,
      });
      return { status: answer.status, body: await answer.text() };
    };
    const reply = await Promise.try(() => proxy.meddle(seen, forward)).catch(() => null);
    if (reply === null) request.socket.destroy();
    else response.writeHead(reply.status, reply.headers).end(reply.body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    seen: [] as ProxiedRequest[],
    meddle: ((_, forward) => forward()) as ProxyInterceptor,
    close: () => server.close().closeAllConnections(),
  };
  return proxy;
}
export type LossyProxy = Awaited<ReturnType<typeof lossyProxy>>;
