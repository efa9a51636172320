import { expect, test } from 'vitest';
import { briefedFactsOf } from '../../../../agent/plan/model/news.ts';
import type { Signal } from '../../../../model/signal.ts';
import { templated } from '../../../../model/statement.ts';
import { instance, Shop } from '../brief/shop.ts';

function keyOf(more: Partial<Signal>): string | undefined {
  const shop = new Shop().open();
  const signal = {
    id: 'S',
    entity: instance('db-1'),
    severity: 'critical',
    explanation: templated('a fault'),
    ...more,
  };
  shop.knowledge.signals.set('S', signal as Signal);
  return briefedFactsOf(shop as never, [{ ...shop.incident!, signalIds: ['S'] }])[0]?.key;
}
const condition = (type: string) => ({ kind: 'condition', condition: { type } }) as Partial<Signal>;

test('a forecast, the failure itself, and each condition that the engine reports are separate news', () => {
  const stages = [{ kind: 'trend-to-limit' }, { kind: 'crash-looping' }, condition('a'), condition('b')] as const;
  expect(new Set(stages.flatMap((stage) => keyOf(stage) ?? [])).size).toBe(stages.length);
});

test('another symptom of the same workload is no news', () => {
  expect(keyOf({ kind: 'not-ready' })).toBe(keyOf({ kind: 'crash-looping' }));
});
