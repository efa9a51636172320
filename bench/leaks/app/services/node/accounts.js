import pg from 'pg';
import { log, reply, serve } from './web.js';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => log('ERROR', error.message));

async function findAccount(id) {
  const client = await pool.connect();
  const { rows } = await client.query('select * from records where id = $1', [id]);
  client.release();
  return rows[0];
}

serve({
  async 'GET /account'(_request, response, query) {
    try {
      const account = await findAccount(query.get('id'));
      reply(response, account ? 200 : 404, account ?? { error: 'no such account' });
    } catch (error) {
      if (error.code !== '22P02') throw error;
      reply(response, 400, { error: 'malformed id' });
    }
  },
});
