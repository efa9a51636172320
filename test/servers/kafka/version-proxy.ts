import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { apiWith, type Limits, onFrames } from './wire.ts';

const apiVersionsKey = 18;

/** In front of a real broker, which then seems to lack APIs and versions. `limit` holds for new connections, and closes the others. */
export async function startVersionProxy(port: number, brokerPort: number) {
  let limits: Limits = {};
  const violations: string[] = [];
  const sockets = new Set<Socket>();
  const newest = (key: number) => limits[apiWith(key)!] ?? Number.POSITIVE_INFINITY;
  const server = createServer((client) => {
    const broker = connect(brokerPort, '127.0.0.1');
    const negotiations = new Set<number>();
    sockets.add(client);
    client.on('close', () => [broker.destroy(), sockets.delete(client)]);
    broker.on('close', () => client.destroy());
    onFrames(client, (frame) => {
      const [key, version] = [frame.readInt16BE(4), frame.readInt16BE(6)];
      if (key === apiVersionsKey) negotiations.add(frame.readInt32BE(8));
      if (version <= newest(key)) return void broker.write(frame);
      violations.push(`${apiWith(key)} ${version}`);
      client.destroy();
    });
    onFrames(broker, (frame) => client.write(negotiations.has(frame.readInt32BE(4)) ? limited(frame, newest) : frame));
  }).listen(port, '127.0.0.1');
  await once(server, 'listening');
  const limit = (next: Limits) => {
    limits = next;
    for (const socket of sockets) socket.destroy();
  };
  return { violations, limit, close: () => [server.close(), limit({})] };
}

/** Of an ApiVersions response before version 3: length, correlation id, error code, count, and six bytes for each API. */
function limited(frame: Buffer, newest: (key: number) => number): Buffer {
  const count = frame.readInt32BE(10);
  const entries = Array.from({ length: count }, (_, i) => frame.subarray(14 + 6 * i, 20 + 6 * i));
  for (const entry of entries) entry.writeInt16BE(Math.min(entry.readInt16BE(4), newest(entry.readInt16BE(0))), 4);
  const kept = entries.filter((entry) => entry.readInt16BE(4) >= entry.readInt16BE(2));
  const result = Buffer.concat([frame.subarray(0, 14), ...kept, frame.subarray(14 + 6 * count)]);
  result.writeInt32BE(result.length - 4, 0);
  result.writeInt32BE(kept.length, 10);
  return result;
}
