import { expect, test } from 'vitest';
import { explainDecisionBlocks } from '../../../agent/knowledge/blocked-by.ts';
import type { Decision } from '../../../agent/knowledge/knowledge.ts';
import { statement } from '../../../model/statement.ts';

test('the age in a block advances with the time of reading, and its limit does not', () => {
  const why = statement('cooling-down', { target: 'web', elapsedMs: 5_000, cooldownMs: 600_000 });
  const check = { name: 'cooldown', ok: false, code: 'GUARD_COOLDOWN', effect: 'deny', retryAfterMs: 595_000, why };
  const verdict = { effect: 'deny', atMs: 1_000, checks: [check] };
  const decision = { verdict, approval: null, outcome: null, actions: new Map() } as unknown as Decision;
  expect(explainDecisionBlocks(decision, 61_000)[0]!.why.values).toMatchObject({
    elapsedMs: 65_000,
    cooldownMs: 600_000,
  });
});
