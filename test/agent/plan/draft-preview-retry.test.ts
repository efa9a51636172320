import { assert, expect, test } from 'vitest';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { patchRefusal } from '../../../model/patches/resource-patch.ts';
import { templated } from '../../../model/statement.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../faulty-cluster.ts';

test.each([
  [null, 30],
  ['PATCH_UNAVAILABLE', 30],
  ['PATCH_OUT_OF_BOUNDS', 1],
] as const)('the lost dry run of an automatic draft, then answered with %s, is repeated %d times', (code, count) => {
  const cluster = new FaultyCluster().report(testCondition('tls-error', shopWorkload('web'))).run(60);
  const patch = parsePatchText('Deployment/shop/web', ['env.WORKERS=2']);
  assert(typeof patch !== 'string');
  cluster.preview = code && patchRefusal(code, templated('no'));
  cluster.agent.proposals.previewing.set('lost', {
    incidentId: 'INC-0001',
    patch,
    proposer: { source: 'model', by: null, model: 'test', draft: 1 },
    reason: 'Too few workers',
    evidence: [],
    dryRun: false,
    caller: null,
    sinceMs: cluster.nowMs,
  });
  expect(cluster.run(30).dryRuns).toBe(1);
  expect(cluster.run(640).dryRuns).toBe(count);
  expect(cluster.agent.proposals.previewing.size).toBe(0);
});
