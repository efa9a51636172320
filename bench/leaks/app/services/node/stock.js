import { json } from 'node:stream/consumers';
import mysql from 'mysql2/promise';
import { reply, serve } from './web.js';

const pool = mysql.createPool({ uri: process.env.DATABASE_URL, connectionLimit: 10 });

serve({
  async 'GET /stock'(_request, response, query) {
    const [rows] = await pool.execute('select quantity from stock where sku = ?', [query.get('sku')]);
    reply(response, 200, rows);
  },
  async 'POST /availability'(request, response) {
    const available = [];
    for (const sku of (await json(request)).skus) {
      const [rows] = await pool.execute(`select quantity from stock where sku = ${Number(sku)}`);
      available.push(rows[0]?.quantity ?? 0);
    }
    reply(response, 200, available);
  },
});
