import { serve } from './web.js';

serve({
  'GET /tile'(_request, response, query) {
    const tile = Buffer.alloc(39_000, `tile ${query.get('id')}`);
    response.writeHead(200, { 'content-type': 'application/x-protobuf', 'content-length': tile.length });
    response.end(tile);
  },
});
