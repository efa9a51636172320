import { EventEmitter } from 'node:events';
import { json } from 'node:stream/consumers';
import { log, reply, serve } from './web.js';

const index = new EventEmitter().setMaxListeners(0);

serve({
  'GET /search'(_request, response, query) {
    reply(response, 200, { query: query.get('q'), hits: [] });
  },
  async 'POST /similar'(request, response) {
    const document = await json(request);
    index.on('unavailable', () => log('WARN', `no result for document ${document.id}`));
    reply(response, 200, { id: document.id, length: document.text.length, hits: [] });
  },
});
