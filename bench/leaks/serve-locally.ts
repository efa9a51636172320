import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';

/** @returns the server's address, as `HOST:PORT` */
export async function serveLocally(cleanup: AsyncDisposableStack, listener: RequestListener): Promise<string> {
  const server = cleanup.use(createServer(listener).listen(0, '127.0.0.1'));
  cleanup.defer(() => server.closeAllConnections());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
