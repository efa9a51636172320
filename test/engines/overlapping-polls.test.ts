import { expect, test } from 'vitest';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { FreshFactsResponse } from '../../agent/ports.ts';
import { HdfsBlockScanner } from '../../engines/hadoop/block-map.ts';
import type { NameNode } from '../../engines/hadoop/name-node.ts';
import { type PollResult, polledIntegration } from '../../engines/shared/polled-engine.ts';

test.each(['succeeds', 'fails'])(
  'a cached poll is older than an overlapping read for an action that %s',
  async (end) => {
    let nowMs = 1_000;
    const [fresh, cached] = [Promise.withResolvers<PollResult>(), { part: {}, summary: '' }];
    const context = {
      clock: { nowMs: () => nowMs },
      timer: { setAt: () => () => {} },
    } as unknown as IntegrationContext;
    const opened = await polledIntegration('engine', async () => ({
      actions: {},
      describe: async () => [],
      poll: async (_, isForEffect) => (isForEffect ? fresh.promise : cached),
    })).open({}, context);
    if (!opened.ok) throw new Error('the engine did not open');
    const collector = opened.collector!;
    const routinePollTime = () =>
      new Promise((resolve, reject) => collector.start(([one]) => resolve(one!.observedAtMs), reject));

    const answer = new Promise<FreshFactsResponse>((done) =>
      collector.readFacts({ entities: [], timeoutMs: 5_000 }, done),
    );
    // The read begins once all the requests of the step have been made.
    await Promise.resolve();
    nowMs = 2_000;
    expect(await routinePollTime()).toBe(999);
    if (end === 'succeeds') fresh.resolve(cached);
    else fresh.reject(new Error('timed out'));
    expect(await answer).toMatchObject(
      end === 'succeeds' ? { observations: [{ observedAtMs: 1_000 }] } : { ok: false },
    );
    expect(await routinePollTime()).toBe(2_000);
  },
);

test('a slow fsck does not replace the result of one that began later', async () => {
  const slow = Promise.withResolvers<string>();
  const reports = [slow.promise, Promise.resolve('0. blk_1 [DatanodeInfoWithStorage[a:9866,DS-1,DISK]]\nis HEALTHY')];
  const nameNode = {
    rest: { text: () => reports.shift() },
    dataNodes: [{ id: 'a', isHeard: true, adminState: 'In Service' }],
    Safemode: '',
    TotalBlocks: 1,
    TotalECBlockGroups: 0,
  } as unknown as NameNode;
  const [scanner, { signal }] = [new HdfsBlockScanner('root'), new AbortController()];
  const routine = scanner.read(nameNode, signal, false, 0);
  await scanner.read(nameNode, signal, true, 1);
  slow.resolve('is HEALTHY');
  expect((await routine).needs).toMatchObject({ blocks: new Map([['a', 1]]) });
  expect((await scanner.read(nameNode, signal, false, 2)).needs).toMatchObject({ blocks: new Map([['a', 1]]) });
});
