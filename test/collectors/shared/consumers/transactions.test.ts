import { expect, test } from 'vitest';
import { type Moment, offsetAt, reportsOf, typesIn } from './log-model.ts';

/** A sink commits a transaction every `everyS`. Its reader takes 15 s for each, and commits every 5 s. */
function exactlyOnce(everyS: number, { phaseS = 0, sinkHangsAtS = Infinity, readerHangsAtS = Infinity } = {}) {
  const releasedAt = (s: number) => everyS * Math.floor((Math.min(s, sinkHangsAtS) + phaseS) / everyS) - phaseS;
  const readAt = (s: number) => releasedAt(s) - (everyS * Math.max(0, 3 - Math.floor((s - releasedAt(s)) / 5))) / 3;
  return (s: number): Moment => ({
    committed: () => offsetAt(1_000 + readAt(Math.min(s, readerHangsAtS))),
    end: () => offsetAt(1_000 + s),
    facts: {
      transactions: new Map([0, 1, 2, 3].map((i) => [`orders-${i}`, { offset: offsetAt(1_000 + releasedAt(s)) }])),
    },
  });
}

const watch = (moment: (s: number) => Moment, seconds: number) => reportsOf(moment, seconds, moment);
const faultsIn = (reports: ReturnType<typeof watch>) => [
  ...typesIn(reports),
  ...new Set(reports.flatMap(({ complaints }) => complaints.map(({ kind }) => kind))),
];

test.each([60, 120, 180, 300, 600])('transactions of %i s raise nothing, whenever the agent starts', (everyS) => {
  for (const phaseS of [0, 70, 110, 121, 130])
    expect(faultsIn(watch(exactlyOnce(everyS, { phaseS }), 6 * everyS)), `${phaseS}`).toEqual([]);
});

test.each([
  ['twice its producer’s rhythm', 720, 720 + 360],
  ['most of the timeout, if the rhythm is unknown', -130, -120 + 660],
])('a transaction hangs after %s', (_, sinkHangsAtS, quietUntilS) => {
  const moment = exactlyOnce(180, { sinkHangsAtS });
  expect(faultsIn(watch(moment, quietUntilS))).toEqual([]);
  expect(typesIn(watch(moment, quietUntilS + 45))).toEqual(['transaction-hanging']);
});

test('a reader that hangs behind healthy transactions is stalled, and the producer is not blamed', () => {
  expect(faultsIn(watch(exactlyOnce(180, { readerHangsAtS: 800 }), 1_290))).toEqual(['consumer-stalled']);
});

test('long pauses between bursts of commits are reported twice, and then learned', () => {
  const bursts = (s: number) => ({ committed: () => offsetAt(Math.min(s, s - (s % 600) + 60)) });
  const reports = reportsOf(bursts, 3_600);
  expect([faultsIn(reports.slice(240, 440)), faultsIn(reports.slice(450))]).toEqual([['consumer-stalled'], []]);
});
