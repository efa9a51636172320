import { randomUUID } from 'node:crypto';
import { readFile, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { buffer } from 'node:stream/consumers';
import { reply, serve } from './web.js';

serve({
  async 'POST /tables'(request, response) {
    const path = `${tmpdir()}/upload_${randomUUID()}`;
    await writeFile(path, await buffer(request));
    const table = await readFile(path, 'latin1');
    if (!table.startsWith('id,')) return reply(response, 422, { error: 'the first column must be id' });
    await unlink(path);
    reply(response, 201, { bytes: table.length });
  },
});
