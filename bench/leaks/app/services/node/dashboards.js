import pg from 'pg';
import { log, reply, serve } from './web.js';

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: Number(process.env.POOL_SIZE),
  idleTimeoutMillis: 0,
});
pool.on('error', (error) => log('ERROR', error.message));

serve({
  async 'GET /dashboard'(_request, response, query) {
    const panel = (_, region) => pool.query('select sum(amount) from records where region = $1', [region]);
    const panels = await Promise.all(Array.from({ length: Number(query.get('panels')) }, panel));
    reply(
      response,
      200,
      panels.map(({ rows }) => rows[0].sum),
    );
  },
});
