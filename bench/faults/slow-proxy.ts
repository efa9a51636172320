import { once } from 'node:events';
import type { ClientRequest, IncomingMessage, RequestOptions, Server } from 'node:http';
import type { ListenOptions } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '../random.ts';

const callDelayMs = { min: 5_000, max: 30_000 };

/** Draws the waits of one call: before the engine gets the request, and before the caller gets the answer. */
export type CallDelays = () => Readonly<Record<'request' | 'answer', () => Promise<unknown>>>;

export function seededDelays(
  seed: number,
  wait = (ms: number): Promise<unknown> => sleep(ms, null, { ref: false }),
): CallDelays {
  const random = seededRandom(seed);
  return () => {
    const totalMs = callDelayMs.min + random() * (callDelayMs.max - callDelayMs.min);
    const requestMs = random() * totalMs;
    return { request: () => wait(requestMs), answer: () => wait(totalMs - requestMs) };
  };
}

/**
 * Makes a server pass each call on, late. As in an overloaded engine, a request still takes effect after its caller has
 * given up, and an answer is old when it arrives. A stream is delayed only at its start.
 */
export async function serveSlowly(
  server: Server,
  address: ListenOptions,
  send: (options: RequestOptions) => ClientRequest,
  delays: CallDelays,
): Promise<Disposable> {
  const sockets = new Set<Duplex>();
  const track = (socket: Duplex) => sockets.add(socket.on('close', () => sockets.delete(socket)).on('error', () => {}));
  const forward = async ({ method, url, headers }: IncomingMessage, body: Buffer) => {
    const delay = delays();
    await delay.request();
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      send({ method, path: url, headers, agent: false })
        .on('socket', track)
        .on('response', resolve)
        .on('upgrade', (response, socket, head) => {
          socket.unshift(head);
          resolve(response);
        })
        .on('error', reject)
        .end(body);
    });
    await delay.answer();
    return answer;
  };
  server.on('connection', track);
  server.on('request', async (request, response) => {
    try {
      const answer = await forward(request, await buffer(request));
      if (response.destroyed) return void answer.destroy();
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      pipeline(answer, response, () => {});
    } catch {
      response.destroy();
    }
  });
  server.on('upgrade', async (request, socket, head) => {
    track(socket);
    try {
      const { statusCode, statusMessage, headers, socket: engine } = await forward(request, head);
      const lines = statusCode === 101 ? Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`) : [];
      socket.write(`HTTP/1.1 ${statusCode} ${statusMessage}\r\n${lines.join('')}\r\n`);
      if (statusCode === 101) pipeline(socket, engine, socket, () => {});
      else socket.end();
    } catch {
      socket.destroy();
    }
  });
  await once(server.listen(address), 'listening');
  return {
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
