import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';

const mirror = process.env.HOMEOSTAT_DEBIAN_MIRROR ?? 'http://deb.debian.org/debian';

/** Serves the Debian mirror and its security archive to the example's hosts, which reach only this machine. */
export async function relayDebianMirror(address: string) {
  const server = createServer((request, response) => {
    const [, path] = /^\/debian((-security)?\/.*)$/.exec(request.url ?? '') ?? [];
    if (path === undefined) return void response.writeHead(404).end();
    get(mirror + path, (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers))).on(
      'error',
      () => response.destroy(),
    );
  });
  await once(server.listen(0, address), 'listening');
  return { url: `http://${address}:${(server.address() as AddressInfo).port}/debian`, close: () => server.close() };
}
