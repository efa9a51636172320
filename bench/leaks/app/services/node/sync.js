import { reply, serve } from './web.js';

const feeds = new Set();
setInterval(() => {
  for (const feed of feeds) feed.write('\n');
}, 60_000);

serve({
  'GET /document'(_request, response, query) {
    reply(response, 200, { id: query.get('id'), revision: 1 });
  },
  'GET /changes'(_request, response) {
    response.writeHead(200, { 'content-type': 'application/x-ndjson' });
    response.write('{"seq":0}\n');
    feeds.add(response);
    response.on('close', () => feeds.delete(response));
  },
});
