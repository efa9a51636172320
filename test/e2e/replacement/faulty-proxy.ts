import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface ProxiedCall {
  /** The method and the URL. */
  readonly line: string;
  /** Sends it to the engine, and returns a function that delivers the answer. */
  send(): Promise<() => void>;
  /** Answers with an error of the engine's form. */
  fail(): void;
  /** Closes the connection without an answer. */
  drop(): void;
}

export const passOn = async (call: ProxiedCall) => (await call.send())();

/** Stands between an agent and a test's own engine, and lets `handle` decide the fate of each call. */
export async function startFaultyProxy(
  engineSocket: string,
  socketPath: string,
  handle: (call: ProxiedCall) => unknown,
) {
  const serve = async (incoming: IncomingMessage, outgoing: ServerResponse) => {
    const { method, url: path, headers } = incoming;
    const body = await buffer(incoming);
    await handle({
      line: `${method} ${path}`,
      async send() {
        const sent = request({ socketPath: engineSocket, method, path, headers, agent: false }).end(body);
        const [answer] = (await once(sent, 'response')) as [IncomingMessage];
        outgoing.on('close', () => answer.destroy());
        return () => {
          outgoing.writeHead(answer.statusCode ?? 500, answer.headers).flushHeaders();
          answer.on('error', () => outgoing.destroy()).pipe(outgoing);
        };
      },
      fail: () => outgoing.writeHead(500, { 'content-type': 'application/json' }).end('{"message":"injected fault"}'),
      drop: () => outgoing.destroy(),
    });
  };
  const server = createServer((incoming, outgoing) => serve(incoming, outgoing).catch(() => outgoing.destroy()));
  await once(server.listen(socketPath), 'listening');
  return { socketPath, close: () => server.close().closeAllConnections() };
}
