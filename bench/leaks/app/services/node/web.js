import { createServer } from 'node:http';

export function log(level, message) {
  console.log(`${new Date().toISOString()} ${level} ${message}`);
}

export function reply(response, status, body) {
  const text = JSON.stringify(body);
  response.writeHead(status, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) });
  response.end(text);
}

/** Serves routes of the form "METHOD /path". A handler gets the request, the response and the query. */
export function serve(routes) {
  const server = createServer(async (request, response) => {
    const url = new URL(request.url, 'http://localhost');
    if (url.pathname === '/health') return reply(response, 200, { status: 'ok' });
    const started = Date.now();
    response.on('close', () =>
      log('INFO', `${request.method} ${url.pathname} ${response.statusCode} ${Date.now() - started}ms`),
    );
    try {
      const handler = routes[`${request.method} ${url.pathname}`];
      if (handler) await handler(request, response, url.searchParams);
      else reply(response, 404, { error: 'not found' });
    } catch (error) {
      log('ERROR', error.stack);
      if (response.headersSent) response.destroy();
      else reply(response, 500, { error: 'internal error' });
    }
  });
  server.listen(8000, () => log('INFO', 'listening on port 8000'));
  process.on('SIGTERM', () => {
    server.close(() => process.exit(0));
    setTimeout(() => process.exit(0), 2000);
  });
}
