import { expect, test } from 'vitest';
import type { FreshFactsRequest, FreshFactsResponse } from '../../../agent/ports.ts';
import { sharingReads } from '../../../engines/shared/shared-reads.ts';
import type { Observation } from '../../../model/observation.ts';

test('the requests of one step share a read, whose events come once, and a later request gets a new one', async () => {
  const reads: FreshFactsRequest[] = [];
  const [inventory, event] = [{ kind: 'inventory' }, { kind: 'event' }] as [Observation, Observation];
  const readFacts = sharingReads((request, done) => {
    reads.push(request);
    done({ ok: true, observations: [event, inventory] });
  });
  const instance = (id: string) => ({ kind: 'instance', id }) as const;
  const ask = (id: string, timeoutMs: number) =>
    new Promise<FreshFactsResponse>((done) => readFacts({ entities: [instance(id)], timeoutMs }, done));
  expect(await Promise.all([ask('a', 9_000), ask('b', 5_000)])).toEqual([
    { ok: true, observations: [event, inventory] },
    { ok: true, observations: [inventory] },
  ]);
  await ask('c', 9_000);
  expect(reads).toEqual([
    { entities: [instance('a'), instance('b')], timeoutMs: 5_000 },
    { entities: [instance('c')], timeoutMs: 9_000 },
  ]);
});
