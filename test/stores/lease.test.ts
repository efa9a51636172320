import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Lease } from '../../agent/ports.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { scratchDir } from '../agent/knowledge/records.ts';
import { journalError } from './matchers.ts';

const stores: readonly (readonly [string, () => { readonly a: Lease; readonly b: Lease }])[] = [
  [
    'in memory',
    () => {
      const lease = memoryLease();
      return { a: lease, b: lease };
    },
  ],
  [
    'on SQLite, through two connections',
    () => {
      const path = join(scratchDir(), 'lease.db');
      return { a: openSqliteLease(path), b: openSqliteLease(path) };
    },
  ],
];

describe.each(stores)('a lease %s', (_name, open) => {
  test('is given to one holder at a time and renewed without a new epoch', () => {
    const { a, b } = open();
    expect(a.acquire('a', 10_000, 0)).toEqual({ epoch: 1, expiresAtMs: 10_000 });
    expect(b.acquire('b', 10_000, 9_999)).toBeNull();
    expect(a.acquire('a', 10_000, 5_000)).toEqual({ epoch: 1, expiresAtMs: 15_000 });
    expect(b.current('b', 5_000)).toBeNull();
    expect(b.current('a', 5_000)).toEqual({ epoch: 1, expiresAtMs: 15_000 });
  });

  test('can be taken over on expiry, with a higher epoch', () => {
    const { a, b } = open();
    a.acquire('a', 10_000, 0);
    expect(a.current('a', 10_000)).toBeNull();
    expect(b.acquire('b', 10_000, 10_000)).toEqual({ epoch: 2, expiresAtMs: 20_000 });
    expect(a.current('a', 10_001)).toBeNull();
    expect(a.acquire('a', 10_000, 20_000)?.epoch).toBe(3);
  });

  test('can be taken over immediately after release', () => {
    const { a, b } = open();
    a.acquire('a', 10_000, 0);
    b.release('b');
    expect(b.acquire('b', 10_000, 1)).toBeNull();
    a.release('a');
    expect(b.acquire('b', 10_000, 1)?.epoch).toBe(2);
  });

  test('gives the same holder a new epoch after its time ran out', () => {
    const { a } = open();
    a.acquire('a', 10_000, 0);
    expect(a.acquire('a', 10_000, 10_000)?.epoch).toBe(2);
  });

  test('is not shortened by a clock that steps back', () => {
    const { a } = open();
    a.acquire('a', 10_000, 100_000);
    expect(a.acquire('a', 10_000, 50_000)?.expiresAtMs).toBeGreaterThanOrEqual(110_000);
  });

  const hourMs = 3_600_000;
  /**
   * Tries to acquire the lease every second.
   * @returns the seconds waited and the grant, or null if it was never granted
   */
  const waitFor = (lease: Lease, fromMs: number, forS: number, eachSecond: (nowMs: number) => void = () => {}) => {
    for (let s = 0; s <= forS; s++) {
      const nowMs = fromMs + s * 1_000;
      eachSecond(nowMs);
      const grant = lease.acquire('b', 10_000, nowMs);
      if (grant !== null) return { s, grant };
    }
    return null;
  };

  test('held by a process that died while the clock was ahead is free after one TTL, with a new epoch', () => {
    const { a, b } = open();
    a.acquire('a', 10_000, hourMs);
    expect(waitFor(b, 0, 60)).toEqual({ s: 10, grant: { epoch: 2, expiresAtMs: 20_000 } });
    expect(a.current('a', 11_000)).toBeNull();
  });

  test('held by a live process is never taken over, however far ahead its expiry is', () => {
    const { a, b } = open();
    a.acquire('a', 10_000, hourMs);
    expect(waitFor(b, 0, 600, (nowMs) => a.acquire('a', 10_000, nowMs))).toBeNull();
  });

  test('is not granted to a contender whose clock jumped, or that slept, between two attempts', () => {
    const { a, b } = open();
    a.acquire('a', 10_000, 2 * hourMs);
    expect(b.acquire('b', 10_000, 0)).toBeNull();
    expect(b.acquire('b', 10_000, hourMs)).toBeNull();
  });
});

test('epochs survive a restart', () => {
  const path = join(scratchDir(), 'lease.db');
  const first = openSqliteLease(path);
  first.acquire('a', 10, 0);
  first.close();
  const second = openSqliteLease(path);
  expect(second.acquire('b', 10, 100)?.epoch).toBe(2);
  second.close();
});

test('whatever the order of calls, an epoch never belongs to two holders and never falls', async () => {
  const calls = fc.array(
    fc.record({
      holder: fc.constantFrom('a', 'b', 'c'),
      what: fc.constantFrom('acquire', 'release', 'current'),
      stepMs: fc.integer({ min: -50, max: 200 }),
    }),
    { maxLength: 200 },
  );
  await fc.assert(
    fc.property(calls, (steps) => {
      const lease = memoryLease();
      const holderOf = new Map<number, string>();
      let nowMs = 1_000;
      let highest = 0;
      for (const { holder, what, stepMs } of steps) {
        nowMs += stepMs;
        if (what === 'release') lease.release(holder);
        const grant = what === 'acquire' ? lease.acquire(holder, 100, nowMs) : lease.current(holder, nowMs);
        if (grant === null) continue;
        expect(grant.epoch).toBeGreaterThanOrEqual(highest);
        highest = grant.epoch;
        expect(holderOf.get(grant.epoch) ?? holder).toBe(holder);
        holderOf.set(grant.epoch, holder);
      }
    }),
  );
});

describe('a lease on disk that fails', () => {
  test('names the file in its errors, and a failed call leaves no state behind', () => {
    const dir = scratchDir();
    expect(() => openSqliteLease(dir)).toThrow(journalError('JOURNAL_IO', `(${dir}`));
    const path = join(dir, 'lease.db');
    const lease = openSqliteLease(path);
    expect(() => lease.acquire(undefined as unknown as string, 1_000, 5)).toThrow(`(${path}: `);
    expect(lease.acquire('agent-a', 1_000, 5)).toMatchObject({ epoch: 1 });
    lease.close();
    expect(() => lease.acquire('agent-a', 1_000, 5)).toThrow(`(${path}: `);
  });

  test('fails with JOURNAL_BUSY on a locked file, and recovers once it is unlocked', () => {
    const path = join(scratchDir(), 'lease.db');
    const lease = openSqliteLease(path);
    const other = new DatabaseSync(path);
    other.exec('BEGIN IMMEDIATE');
    expect(() => lease.acquire('agent-a', 1_000, 5)).toThrow('JOURNAL_BUSY');
    other.exec('ROLLBACK');
    other.close();
    expect(lease.acquire('agent-a', 1_000, 5)).toMatchObject({ epoch: 1 });
    lease.close();
  });
});

describe('the lease of a holder whose process is gone', () => {
  test('is taken over immediately, whereas a hung holder keeps it until expiry', () => {
    const path = join(scratchDir(), 'lease.db');
    const [a, b, c] = [openSqliteLease(path), openSqliteLease(path), openSqliteLease(path)];
    a.acquire('a', 30_000, 0);
    expect(b.acquire('b', 30_000, 1_000)).toBeNull();
    a.close();
    expect(b.acquire('b', 30_000, 2_000)).toEqual({ epoch: 2, expiresAtMs: 32_000 });
    expect(c.acquire('c', 30_000, 3_000)).toBeNull();
    expect(c.acquire('c', 30_000, 32_000)?.epoch).toBe(3);
    // The hung process still holds the liveness lock, so the lock cannot show that the new holder is gone.
    c.close();
    expect(b.acquire('b', 30_000, 33_000)).toBeNull();
  });
});
