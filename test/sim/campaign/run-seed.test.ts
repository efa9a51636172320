import { expect, it } from 'vitest';
import { leaseWithInvariantChecks } from '../../../chaos/campaign/lease-invariant.ts';
import { runRandomChaosTest } from '../../../chaos/campaign/run-seed.ts';
import { sharedJournal } from '../../../chaos/campaign/shared-journal.ts';
import { loadPlaybooks } from '../../../daemon/agent-files.ts';
import { createControlRecord } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { memoryLease } from '../../../stores/lease-memory.ts';

const playbooks = loadPlaybooks([]);
if (!playbooks.ok) throw new Error('the built-in playbooks are unsound');
const loaded = playbooks.playbooks;
const noHooks = { before: () => {}, after: () => {} };

it('a seed violates no invariant, and replays to the same journal', () => {
  const first = runRandomChaosTest(5, loaded);
  expect(first.safetyBroken).toEqual([]);
  expect(first.livenessBroken).toEqual([]);
  expect(first.calls).toBeGreaterThan(0);
  expect(runRandomChaosTest(5, loaded)).toEqual(first);
});

it('detects the later crash of a worker that kept running while its node was unreachable', () => {
  const without = ['stored-data', 'usurpers', 'meddling', 'strict-policy', 'other-processes', 'F-1', 'F-2', 'F-4'];
  expect(runRandomChaosTest(143, loaded, without).livenessBroken).toEqual([]);
});

it('a process is fenced once another has written to its journal', () => {
  const file = sharedJournal();
  const stale = file.open(noHooks);
  file.open(noHooks).append(1, [createControlRecord('resumed', 1, verbatimStatement(''))]);
  expect(() => stale.append(2, [])).toThrow('JOURNAL_FENCED');
});

it('a node loss recorded while the clock was ahead does not absorb a crash after the clock is set back', () => {
  const others = ['stored-data', 'stalls', 'pauses', 'meddling', 'objections', 'strict-policy', 'crashes'];
  const without = [...others, 'F-1', 'F-2', 'F-3'];
  expect(runRandomChaosTest(747, loaded, without).livenessBroken).toEqual([]);
});

it.each([
  ['a call whose answer and read-back were both lost is asked about again', 9_200_025],
  ['a plan whose first calls are still under way keeps the next one waiting', 9_200_076],
  ['an acknowledgement recorded while the clock was ahead does not cause endless pages', 950_046],
])('%s', (_, seed) => {
  expect(runRandomChaosTest(seed, loaded, ['stored-data'])).toMatchObject({ safetyBroken: [], livenessBroken: [] });
});

it('detects a lease that is granted to another agent while still held', () => {
  const broken: string[] = [];
  const careless = { ...memoryLease(), acquire: () => ({ epoch: 1, expiresAtMs: 100 }) };
  let nowMs = 0;
  const lease = leaseWithInvariantChecks(careless, { nowMs: () => nowMs }, (what) => broken.push(what));
  lease.acquire('one', 100, 0);
  nowMs = 20;
  lease.acquire('two', 100, 50);
  expect(broken).toEqual([
    'the lease changed its holder without a new epoch (epoch 1)',
    'the lease was granted to another agent before it expired',
  ]);
});
