// An HTTP server that keeps the given number of MiB a minute, and finishes its requests when it is stopped.
import { createServer } from 'node:http';
import { Server } from 'node:net';

const kept = [];
const bytesPerMs = (Number(process.argv[2]) * 2 ** 20) / 60_000;
let lastMs = Date.now();
setInterval(() => {
  const nowMs = Date.now();
  kept.push(Buffer.alloc(Math.round((nowMs - lastMs) * bytesPerMs), 1));
  lastMs = nowMs;
}, 500);

const server = createServer((_, response) => response.end(`${kept.length}`)).listen(8000);
// The HTTP server's own `close` would also drop connections whose request has not arrived yet.
process.on('SIGTERM', () => setImmediate(() => Server.prototype.close.call(server, () => process.exit(0))));
