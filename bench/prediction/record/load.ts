import { Agent, get } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import type { Container } from './containers.ts';
import { type Hold, requestsPerMinute } from './program.ts';

/** Resolves to the program's own error, or to null. Rejects if the program cannot be reached. */
type Send = (path: 'request' | 'job', hold: Required<Hold> | null) => Promise<string | null>;

const agent = new Agent({ keepAlive: true });
const foreverS = 86_400;

function httpClient(host: string): Send {
  return (path, hold) =>
    new Promise((resolve, reject) => {
      const query = Object.entries(hold ?? {}).map((pair) => pair.join('='));
      get({ host, port: 8000, path: `/${path}?${query.join('&')}`, agent }, (response) => {
        text(response).then((body) => resolve(response.statusCode === 200 ? null : body.trim()), reject);
      }).on('error', reject);
    });
}

function redisClient(host: string): Send {
  return (_, hold) =>
    new Promise((resolve, reject) => {
      const expiry = hold === null || hold.ttlS === foreverS ? [] : ['EX', `${hold.ttlS}`];
      const words = hold === null ? ['PING'] : ['SET', hold.key, 'x'.repeat(hold.size * 1024), ...expiry];
      const socket = connect(6379, host).on('error', reject).on('close', reject);
      socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
      socket.once('data', (reply) => {
        resolve(String(reply).startsWith('-') ? String(reply).slice(1).trim() : null);
        socket.end();
      });
    });
}

function postgresClient(host: string): Send {
  const settings = { host, user: 'postgres', connectionTimeoutMillis: 10_000 };
  const pool = new pg.Pool({ ...settings, max: 1, idleTimeoutMillis: 0 });
  // A lost connection shows in the next query, or as the container's exit.
  pool.on('error', () => {});
  return async (_, hold) => {
    try {
      if (hold === null) await pool.query('select 1');
      else if (hold.kind === 'rows') {
        await pool.query('create table if not exists events (body text)');
        await pool.query(`insert into events select repeat('x', 990) from generate_series(1, ${hold.size})`);
      } else {
        const client = new pg.Client(settings).on('error', () => {});
        await client.connect();
        setTimeout(() => void client.end(), hold.ttlS * 1000).unref();
      }
      return null;
    } catch (error) {
      // Class 53 is "insufficient resources".
      if (error instanceof pg.DatabaseError && error.code?.startsWith('53')) return error.message;
      throw error;
    }
  };
}

/** Sends a program its requests and jobs until the signal, or until the first error that it reports, which is returned. */
export async function drive(container: Container, random: () => number, signal: AbortSignal): Promise<string | null> {
  const { program, address, name } = container;
  const clients: Partial<Record<string, (host: string) => Send>> = { redis: redisClient, postgres: postgresClient };
  const send = (clients[program.runtime] ?? httpClient)(address);
  while (!signal.aborted && (await send('job', null).catch(() => 'starting')) !== null) await sleep(1000);
  const gap = (): number => -Math.log(random());
  const startMs = Date.now();
  let [count, keys, unanswered] = [0, 0, 0];
  for (let second = 0; !signal.aborted; second++) {
    await sleep(Math.max(0, startMs + second * 1000 - Date.now()));
    const minute = second / 60;
    const job = program.job?.(second) ?? null;
    const calls: ['request' | 'job', Hold | null][] = job === null ? [] : [['job', job]];
    const perSecond = ((program.load?.(minute) ?? 1) * requestsPerMinute) / 60;
    for (let waited = gap(); waited < perSecond; waited += gap())
      calls.push(['request', program.request?.({ minute, count: count++, random }) ?? null]);
    for (const [path, hold] of calls) {
      const failure = await send(path, hold && { key: `k${keys++}`, ttlS: foreverS, ...hold }).catch((error) => {
        if (unanswered++ === 0) console.error(`${name}: no answer after ${second} s: ${error}`);
        return null;
      });
      if (failure !== null) return failure;
    }
  }
  return null;
}
