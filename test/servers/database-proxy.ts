import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { PostgresConfig } from '../../config/store.ts';

/** A TCP proxy between an agent and its database, for injecting network faults. */
export interface DatabaseProxy {
  /** Connection settings for the same database through the proxy. */
  readonly config: PostgresConfig;
  /** The upstream port for new connections. */
  port: number;
  /** Delay in ms added to everything sent to the server. */
  delayMs: number;
  /** Called with the bytes sent to the server, before they are forwarded or dropped. */
  onSend?: (bytes: Buffer) => void;
  /** Silently drops all traffic, or only the responses. */
  cut(what?: 'all' | 'answers'): void;
  /** Ends the partition and resets existing connections. */
  heal(): void;
  close(): void;
}

export async function startDatabaseProxy(config: PostgresConfig): Promise<DatabaseProxy> {
  const url = new URL(config.url);
  const port = Number(url.port);
  const sockets = new Set<Socket>();
  let lost: 'all' | 'answers' | null = null;
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port: proxy.port, host: url.hostname, noDelay: true });
    near.on('data', (bytes: Buffer) => proxy.onSend?.(bytes));
    near.on('data', (bytes) => lost === 'all' || setTimeout(() => far.write(bytes), proxy.delayMs));
    far.on('data', (bytes) => lost !== null || near.write(bytes));
    for (const socket of [near, far]) {
      sockets.add(socket.on('error', () => {}));
      socket.on('close', () => sockets.delete(socket) && (socket === near ? far : near).end());
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  url.port = `${(server.address() as AddressInfo).port}`;
  const proxy: DatabaseProxy = {
    config: { ...config, url: url.href },
    port,
    delayMs: 0,
    cut(what = 'all') {
      lost = what;
    },
    heal() {
      lost = null;
      for (const socket of sockets) socket.destroy();
    },
    close() {
      proxy.heal();
      server.close();
    },
  };
  return proxy;
}
