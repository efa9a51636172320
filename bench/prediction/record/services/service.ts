// A service whose requests hold buffers or descriptors. The query string is `Hold` of ../program.ts.
import { closeSync, openSync } from 'node:fs';
import { createServer } from 'node:http';
import { Counter, collectDefaultMetrics, register } from 'prom-client';

// The default of 10 ms would be most of this program's CPU time.
collectDefaultMetrics({ eventLoopMonitoringPrecision: 1000 });
const requests = new Counter({ name: 'http_requests_total', help: 'Requests served', labelNames: ['code'] });
const held = new Map<string, { readonly expiresAtMs: number; readonly release: () => void }>();

function acquire(kind: string | null, size: number): () => void {
  if (kind === 'memory') {
    const buffers = [Buffer.alloc(size * 1024, 1)];
    return () => void buffers.pop();
  }
  const descriptors = Array.from({ length: size }, () => openSync('/dev/null', 'r'));
  return () => {
    for (const descriptor of descriptors) closeSync(descriptor);
  };
}

setInterval(() => {
  for (const [key, { expiresAtMs, release }] of held) {
    if (expiresAtMs > Date.now()) continue;
    release();
    held.delete(key);
  }
}, 2000);

createServer(async (request, response) => {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://service');
  let body = '';
  try {
    if (pathname === '/metrics') body = await register.metrics();
    else if (query.has('kind')) {
      const release = acquire(query.get('kind'), Number(query.get('size')));
      held.set(String(query.get('key')), { expiresAtMs: Date.now() + 1000 * Number(query.get('ttlS')), release });
    }
  } catch (error) {
    response.statusCode = 500;
    body = String((error as NodeJS.ErrnoException).code);
  }
  if (pathname === '/request') requests.inc({ code: response.statusCode });
  response.setHeader('Content-Type', register.contentType).end(body);
}).listen(8000);
