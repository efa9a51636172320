import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { cachedOutputKey } from '../../agent/knowledge/model-outputs.ts';
import type { ModelStore } from '../../agent/ports.ts';
import type { PostgresConfig } from '../../config/store.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { type ErasableJournal, openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { openSqliteModelStore } from '../../stores/model-store-sqlite.ts';
import { openPostgresDatabase, type PostgresDatabase } from '../../stores/postgres/database.ts';
import { acquirePostgresLease } from '../../stores/postgres/lease.ts';
import { restoreSharedOutputs } from '../../stores/postgres/models.ts';
import { SharedPostgresStore } from '../../stores/postgres/shared-store.ts';
import { scratchDir, testControlRecord } from '../agent/knowledge/records.ts';
import { canRun } from '../servers/availability.ts';
import { startDatabaseProxy } from '../servers/database-proxy.ts';
import { type Postgres, startPostgres } from '../servers/postgres.ts';
import { until } from '../servers/until.ts';
import { forecast } from '../views/records.ts';

const ttlMs = 600_000;
let server: Postgres;
let postgres: PostgresConfig;
let database: PostgresDatabase;
let agents = 0;

interface HeldLease {
  readonly epoch: number;
  readonly journal: ErasableJournal;
  readonly models: ModelStore;
  /**
   * Renews the lease, which makes all appended rows durable.
   * @returns the epoch
   */
  commit(): Promise<number | undefined>;
  release(): Promise<void>;
}

/** The store of one agent, for any number of processes. */
interface AgentStore {
  take(holder: string): Promise<HeldLease | null>;
  expire(): Promise<unknown>;
}

function onSqlite(): AgentStore {
  const dir = scratchDir();
  let nowMs = 0;
  return {
    expire: async () => (nowMs += 2 * ttlMs),
    async take(holder) {
      const lease = openSqliteLease(join(dir, 'lease.db'));
      onTestFinished(() => lease.close());
      const commit = async () => lease.acquire(holder, ttlMs, nowMs)?.epoch;
      const epoch = await commit();
      if (epoch === undefined) return null;
      const journal = openSqliteJournal(join(dir, 'journal.db'), { anchor: null });
      const models = openSqliteModelStore(join(dir, 'models.db'), expect.fail);
      return { epoch, journal, models, commit, release: async () => lease.release(holder) };
    },
  };
}

function onPostgres() {
  const agent = `agent-${++agents}`;
  const sql = (text: string) => database.query(`${text} agent = $1`, [agent]);
  const open = async (holder: string, through = postgres) => {
    const stateDir = scratchDir();
    const store = new SharedPostgresStore({
      postgres: through,
      agent,
      holder,
      ttlMs,
      stateDir,
      anchorPath: join(stateDir, 'anchor'),
      onProblem: expect.fail,
    });
    onTestFinished(() => store.close());
    await store.round();
    return Object.assign(store, { file: (name: string) => join(stateDir, name) });
  };
  return {
    agent,
    sql,
    open,
    expire: () => sql('UPDATE homeostat.leases SET expires_at = now() WHERE'),
    async take(holder: string) {
      const store = await open(holder);
      const commit = () => store.round().then(() => store.term?.epoch);
      return store.term && { ...store.term, commit, release: () => store.handOver() };
    },
  };
}

function contract(createStore: () => AgentStore): void {
  test('the lease has one holder, keeps its epoch on renewal, and gives each new holder a higher epoch', async () => {
    const { take, expire } = createStore();
    const a = (await take('a'))!;
    expect([await take('b'), await a.commit()]).toEqual([null, 1]);
    await a.release();
    expect((await take('b'))?.epoch).toBe(2);
    await expire();
    expect((await take('b'))?.epoch).toBe(3);
  });

  test('the next holder finds the models and the rows, hashed and redacted as in the in-memory journal', async () => {
    const { take } = createStore();
    const a = (await take('a'))!;
    const records = ['token=abcdefgh12345', `한글 \0 \ud800 \\ "{,}" ');--`].map((why) => testControlRecord(why));
    const expected = memoryJournal().append(7, records);
    expect(a.journal.append(7, records)).toEqual(expected);
    for (const text of ['one', 'two']) a.models.save('a\0"b', text);
    await a.release();
    const b = (await take('b'))!;
    expect([...b.journal.read(1)]).toEqual(expected);
    expect(b.journal.head()).toEqual({ seq: 2, hash: expected[1]!.hash });
    expect(b.models.load()).toEqual(new Map([['a\0"b', 'two']]));
    expect([...(await createStore().take('of another agent'))!.journal.read(1)]).toEqual([]);
  });

  test('removed models stay removed, and the next holder loads only the newest states of instances', async () => {
    const { take } = createStore();
    const a = (await take('a'))!;
    const state = (minute: number) => JSON.stringify({ layout: 1, endStep: 30_000_000 + minute });
    for (let pod = 0; pod <= 400; pod++) a.models.save(`instance/${pod}:memory.usage`, state(pod));
    for (const key of ['queue/kept:depth', 'queue/gone:depth']) a.models.save(key, state(0));
    await a.release();
    const b = (await take('b'))!;
    b.models.save('queue/gone:depth', null);
    await b.release();
    const stored = (await take('c'))!.models.load();
    expect([stored.size, stored.has('instance/0:memory.usage'), stored.has('queue/kept:depth')]).toEqual([
      401,
      false,
      true,
    ]);
  });

  test('a former holder that missed a takeover cannot write', async () => {
    const { take, expire } = createStore();
    const a = (await take('a'))!;
    await expire();
    const b = (await take('b'))!;
    const rows = b.journal.append(1, [testControlRecord('b')]);
    await b.release();
    await expect(Promise.try(() => a.journal.append(2, [testControlRecord('late')])).then(a.commit)).rejects.toThrow(
      'JOURNAL_FENCED',
    );
    expect([...(await take('c'))!.journal.read(1)]).toEqual(rows);
  });

  test('erased rows are gone, and the erasure records remain', async () => {
    const { take } = createStore();
    const a = (await take('a'))!;
    a.journal.append(1, [testControlRecord('한'), testControlRecord('b')]);
    a.journal.erase(2, [1, 1], null, verbatimStatement('asked'));
    a.journal.erase(3, [2, 3], null, verbatimStatement('asked'));
    const left = ({ journal }: HeldLease) => Array.from(journal.read(1), ({ seq }) => seq);
    expect(left(a)).toEqual([3, 4]);
    await a.release();
    expect(left((await take('b'))!)).toEqual([3, 4]);
  });
}

describe('on SQLite', () => contract(onSqlite));

describe.runIf(canRun('postgres'))('on PostgreSQL', () => {
  beforeAll(async () => {
    server = await startPostgres();
    postgres = await server.database();
    database = openPostgresDatabase(postgres, { connections: 8, timeoutMs: 60_000 });
  });
  afterAll(() => database.close().finally(() => server.end()));

  contract(onPostgres);

  test('a reader finds the forecasts that the leader cached in PostgreSQL', async () => {
    const { agent, take } = onPostgres();
    const leader = (await take('a'))!;
    leader.models.save(cachedOutputKey(forecast), JSON.stringify(forecast));
    await leader.release();
    const knowledge = createKnowledge();
    await restoreSharedOutputs(database.query, agent, knowledge);
    expect([...knowledge.forecasts.values()]).toEqual([forecast]);
  });

  test('only one of many concurrent candidates gets the lease', async () => {
    const { agent, open } = onPostgres();
    await (await open('a')).handOver();
    const epochs = await Promise.all(
      [...'bcdefghi'].map((holder) => acquirePostgresLease(database.query, { agent, holder, ttlMs })),
    );
    expect(epochs.filter((epoch) => epoch !== null)).toEqual([2]);
  });

  test.each([
    ['the lease has run out', 'UPDATE homeostat.leases SET expires_at = now() WHERE'],
    ['the epoch is another', 'UPDATE homeostat.leases SET epoch = 2 WHERE'],
    ['the database has lost a commit', 'DELETE FROM homeostat.journal WHERE'],
    [
      'somebody else has added a row',
      `INSERT INTO homeostat.journal SELECT agent, 2, 0, '', NULL, '' FROM homeostat.leases WHERE`,
    ],
  ])('nothing becomes durable if %s, even though the local lease appears valid', async (_what, change) => {
    const { open, sql } = onPostgres();
    const a = await open('a');
    const { journal, lease } = a.term!;
    journal.append(1, [testControlRecord('a')]);
    await a.round();
    await sql(change);
    expect(lease.current('a', 0)).not.toBeNull();
    journal.append(2, [testControlRecord('intent')]);
    journal.whenDurable(() => expect.fail());
    await expect(a.round()).rejects.toThrow('JOURNAL_FENCED');
    expect([lease.current('a', 0), await sql('SELECT FROM homeostat.journal WHERE at_ms = 2 AND')]).toEqual([null, []]);
  });

  test('a commit whose response was lost counts once, and the lease time is counted from before the request', async () => {
    const { open, sql } = onPostgres();
    const wire = await startDatabaseProxy(postgres);
    onTestFinished(wire.close);
    const a = await open('a', wire.config);
    let durable = 0;
    a.term!.journal.append(1, [testControlRecord('a')]);
    a.term!.journal.whenDurable(() => durable++);
    wire.cut('answers');
    const lost = a.round().catch(({ code }) => code);
    await until('the commit', async () => (await sql('SELECT FROM homeostat.journal WHERE')).length);
    wire.heal();
    expect([await lost, durable]).toEqual(['STORE_UNREACHABLE', 0]);
    wire.delayMs = 100;
    await a.round();
    expect([durable, (await sql('SELECT FROM homeostat.journal WHERE')).length]).toEqual([1, 1]);
    expect(a.term!.lease.current('a', 0)!.expiresAtMs).toBeLessThan(ttlMs - 100);
  });

  test('a standby replicates the journal in pages, and erases what the leader erased', async () => {
    const { open } = onPostgres();
    const [a, b] = [await open('a'), await open('b')];
    a.term!.journal.append(1, Array(4_500).fill(testControlRecord('elm street')));
    for (const replica of [a, b]) await replica.round();
    a.term!.journal.erase(2, [1, 4_500], null, verbatimStatement('asked'));
    await a.handOver();
    await b.round();
    expect(b.term!.journal.head().seq).toBe(4_501);
    for (const replica of [b, await open('c')])
      for (const name of ['journal.db', 'journal.db-wal'])
        expect(readFileSync(replica.file(name)).includes('elm street')).toBe(false);
  });

  test('a STOP file at any replica takes effect before the next row is durable, and is released for all replicas', async () => {
    const { open } = onPostgres();
    const [a, b, c] = [await open('a'), await open('b'), await open('c')];
    const stopped = async () => {
      for (const replica of [b, a, b, c]) await replica.round();
      return [a, b, c].filter((replica) => existsSync(replica.file('STOP')) && replica.stop.engaged()).length;
    };
    writeFileSync(b.file('STOP'), 'by hand');
    let known: string | null = null;
    a.term!.journal.whenDurable(() => (known = a.stop.engaged()));
    expect([await stopped(), known]).toEqual([3, 'by hand']);
    a.stop.release();
    b.stop.engage('one that whoever lifts has not seen');
    expect(await stopped()).toBe(3);
    a.stop.release();
    expect(await stopped()).toBe(0);
  });
});
