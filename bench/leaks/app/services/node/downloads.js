import { once } from 'node:events';
import { createReadStream, statSync, writeFileSync } from 'node:fs';
import { reply, serve } from './web.js';

const sizes = { 'cover.jpg': 24_000, 'episode.mp3': 12_000_000 };
for (const [name, size] of Object.entries(sizes)) writeFileSync(`/data/${name}`, Buffer.alloc(size, name));

serve({
  async 'GET /media'(_request, response, query) {
    const name = query.get('name');
    if (!Object.hasOwn(sizes, name)) return reply(response, 404, { error: 'no such file' });
    const file = createReadStream(`/data/${name}`);
    await once(file, 'open');
    response.writeHead(200, { 'content-length': statSync(file.path).size });
    file.pipe(response);
  },
});
