import { expect, test } from 'vitest';
import { brokerCountersOf } from '../../../../collectors/shared/consumers/broker-counters.ts';
import { beginMs, type Moment, offsetAt, reportsOf, typesIn } from './log-model.ts';

/** The topic gets this share of its usual 4,000 bytes a second. */
const limited =
  (share: number, bytesPerS: number, tightenedAtMs: number | null = beginMs) =>
  (s: number): Moment => ({
    end: () => Math.round(offsetAt(share * s)),
    facts: { writeQuotas: [{ clientId: 'writer', bytesPerS, tightenedAtMs }] },
  });
const free = (): Moment => ({ facts: { writeQuotas: [] } });

test('a quota that cuts a topic’s writes is named, also after a restart, until it is removed', () => {
  const moment = (s: number) => (s <= 300 ? limited(0.1, 400)(s) : free());
  expect(reportsOf(moment, 300, free, 150).at(-1)!.conditions).toMatchObject([
    { type: 'producer-throttled', entity: { id: 'topic/orders' }, object: { name: 'client-id=writer' } },
  ]);
  expect(reportsOf(moment, 318, free).at(-1)!.conditions).toEqual([]);
});

test.each([
  ['the topic keeps its rate', limited(1, 4_000)],
  ['the topic stays far below it', limited(0.1, 1e6)],
  ['the topic stays far above it', limited(0.4, 100)],
  ['the topic falls silent', limited(0, 400)],
  ['it is old', limited(0.1, 400, null)],
])('a quota is not blamed if %s', (_, moment) => {
  expect(typesIn(reportsOf(moment, 240, free))).toEqual([]);
});

test('a producer that the brokers keep delaying is advisory', () => {
  const labels = { __name__: 'kafka_server_produce_throttle_time', client_id: 'writer' };
  const moment = () => ({ facts: { counters: brokerCountersOf([{ labels, value: 800 }]) } });
  expect(typesIn(reportsOf(moment, 240))).toEqual([]);
  expect(reportsOf(moment, 330).at(-1)!.conditions).toMatchObject([{ type: 'producer-throttled', advisory: true }]);
});
