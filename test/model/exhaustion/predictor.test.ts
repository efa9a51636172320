import { describe, expect, test } from 'vitest';
import { ExhaustionCalibration, gradeOf } from '../../../model/prediction/calibration.ts';
import { ExpiryTracker } from '../../../model/prediction/expiry.ts';
import { findOpenGrowth } from '../../../model/prediction/open-growth.ts';
import { ExhaustionPredictor, type Outlook } from '../../../model/prediction/predictor.ts';
import { resourceMetric, resourceOfMetric, resourceType } from '../../../model/prediction/resource.ts';
import { UsageHistory } from '../../../model/prediction/usage-history.ts';
import { dayMs as day, hourMs as hour, minuteMs as minute } from '../../../model/time.ts';

const startMs = 20_000 * day;

/** Feeds a usage in percent, until it reaches 100. Returns the outlook after each sample. */
function follow(name: string, forMs: number, percent: (ms: number) => number, killedAtMs?: number) {
  const predictor = new ExhaustionPredictor();
  const stepMs = forMs > 3 * hour ? 5 * minute : 15_000;
  const seen: { ms: number; outlook: Outlook | null }[] = [];
  for (let ms = 0; ms <= forMs && percent(ms) < 100; ms += stepMs) {
    if (ms === killedAtMs) predictor.restarted(startMs + ms, true);
    predictor.observe(startMs + ms, percent(ms) + ((ms / stepMs) % 7) / 20);
    seen.push({ ms, outlook: predictor.predict(resourceType(name), 100) });
  }
  const isRaised = (index: number) => (seen[index]?.outlook?.state ?? 'possible') !== 'possible';
  const raises = seen.filter((_, index) => isRaised(index) && !isRaised(index - 1));
  return { seen, raises, endMs: seen.at(-1)!.ms, isRaisedAtEnd: isRaised(seen.length - 1) };
}

const daily = (ms: number) => Math.sin((2 * Math.PI * ms) / day);
const backup = (ms: number) => (ms % day < hour ? (33 * (ms % day)) / hour : 0);

describe('what runs out is predicted once, and in time', () => {
  test.each([
    ['a leak of 25 min', 'memory', hour, 6 * minute, (ms: number) => 10 + (3.6 * ms) / minute],
    ['a leak in steps', 'memory', hour, 3 * minute, (ms: number) => 5 + 14 * Math.floor(ms / (4 * minute))],
    [
      'a leak under a sawtooth',
      'heap',
      hour,
      3 * minute,
      (ms: number) => 10 + (3 * ms) / minute + (ms % minute) / 5_000,
    ],
    ['a leak of 12 h', 'memory', day, 4 * hour, (ms: number) => 30 + (70 * ms) / (12 * hour)],
    ['a leak under a daily cycle', 'memory', 9 * day, day, (ms: number) => 35 + (9 * ms) / day + 8 * daily(ms)],
    ['a disk that grows for two weeks', 'disk', 15 * day, 4 * day, (ms: number) => 50 + (3.7 * ms) / day],
    ['a disk whose backup will not fit', 'disk', 15 * day, 3 * day, (ms: number) => 30 + (3 * ms) / day + backup(ms)],
    [
      'a runaway after a quiet week',
      'disk',
      8 * day,
      hour,
      (ms: number) => 45 + Math.max(0, (9 * (ms - 7 * day)) / hour),
    ],
  ])('%s', (_, name, forMs, leadMs, percent) => {
    const { raises, endMs, isRaisedAtEnd } = follow(name, forMs, percent);
    expect(raises).toHaveLength(1);
    expect(endMs - raises[0]!.ms).toBeGreaterThanOrEqual(leadMs);
    const [soonestMs, , latestMs] = new ExhaustionCalibration().band(raises[0]!.outlook!);
    expect(endMs - raises[0]!.ms).toSatisfy((leftMs) => leftMs >= soonestMs && leftMs <= latestMs);
    expect(isRaisedAtEnd).toBe(true);
  });
});

describe('a healthy program is left alone', () => {
  test.each([
    ['a warm-up', 'memory', hour, (ms: number) => 80 - 70 * Math.exp(-ms / (5 * minute))],
    ['a cache that warms for a day', 'memory', 4 * day, (ms: number) => 75 - 55 * Math.exp(-ms / (10 * hour))],
    ['a batch', 'memory', hour, (ms: number) => 5 + Math.max(0, 12 * ((ms / minute) % 7) - 24)],
    ['a pool that fills to half', 'descriptors', hour, (ms: number) => Math.min(50, (4 * ms) / minute)],
    ['a nightly backup', 'disk', 5 * day, (ms: number) => 45 + backup(ms)],
    ['a daily cycle', 'memory', 5 * day, (ms: number) => 55 + 18 * daily(ms - day / 4)],
    ['one large write', 'disk', hour, (ms: number) => (ms < 20 * minute ? 10 : 88)],
    ['high and flat', 'disk', 3 * day, () => 92],
  ])('%s', (_, name, forMs, percent) => {
    expect(follow(name, forMs, percent).raises).toEqual([]);
  });
});

test.each([
  ['after a quiet start', 5],
  ['from the start of its process', 0],
])('a leak of 11 min %s is predicted 2 min ahead from one sample a minute, under a varying load', (_, quietMinutes) => {
  const predictor = new ExhaustionPredictor();
  const warnedAt = Array.from({ length: 11 + quietMinutes }, (_, index) => index - quietMinutes).find((at) => {
    const minutes = Math.max(0, at);
    predictor.observe(startMs + at * minute, 5 + (95 * (minutes + 0.3 * Math.sin(1.3 * minutes))) / 11);
    return predictor.predict(resourceType('descriptors'), 100)?.state === 'predicted';
  });
  expect(warnedAt).toBeLessThanOrEqual(9);
});

test('growth up to a ceiling is no evidence of a leak beyond it', () => {
  const predictedFrom = (circumstances: { ceiling?: number }) => {
    const predictor = new ExhaustionPredictor();
    return Array.from({ length: 100 }, (_, percent) => percent).find((percent) => {
      predictor.observe(startMs + percent * 15_000, percent);
      return predictor.predict(resourceType('memory'), 100, () => circumstances)?.state === 'predicted';
    });
  };
  expect(predictedFrom({})).toBeLessThan(70);
  expect(predictedFrom({ ceiling: 70 })).toSatisfy((percent) => percent > 85 && percent < 95);
});

test.each([
  ['a steady rise of descriptors', '{item}', (minutes: number) => 20 + 30 * minutes, true],
  ['a few more descriptors', '{item}', (minutes: number) => 20 + 2 * minutes, false],
  ['a warm-up', '{item}', (minutes: number) => 400 - 380 * Math.exp(-minutes / 2), false],
  ['memory that doubles', 'By', (minutes: number) => 2 ** 29 * (1 + minutes / 20), false],
  ['memory that grows tenfold', 'By', (minutes: number) => 2 ** 27 * (1 + minutes / 2), true],
])('without a limit, %s gets a notice only if it is large and lasts', (_, unit, usedAt, expected) => {
  const history = new UsageHistory();
  const notable = Array.from({ length: 50 }, (_, step) => {
    const used = usedAt(Math.max(0, step / 2 - 5));
    history.add(startMs + step * 30_000, used);
    return findOpenGrowth({ history, used, unit, renewedAtMs: [] }, null, () => ({}))?.isNotable;
  });
  expect(notable.includes(true)).toBe(expected);
});

test('early growth is listed long before it is predicted', () => {
  const { seen, raises } = follow('memory', hour, (ms) => 10 + (3.6 * ms) / minute);
  expect(seen.find(({ outlook }) => outlook !== null)!.ms).toBeLessThan(raises[0]!.ms - 8 * minute);
});

test('a cycle that alarmed once is learnt, and a leak beyond it is still found', () => {
  const cycle = (ms: number) => 10 + 6.5 * ((ms / minute) % 10);
  // The flat start keeps the first rise from counting as a warm-up.
  const at = (ms: number) => (ms < 20 * minute ? 10 : ms < 70 * minute ? cycle(ms) : 10 + 6.5 * (ms / minute - 70));
  const { raises } = follow('memory', 2 * hour, at);
  expect(raises.map(({ ms }) => Math.floor(ms / (10 * minute)))).toEqual([2, 8]);
});

test('a prediction outlasts a pause, and is withdrawn when the plateau lasts', () => {
  const paused = follow('memory', hour, (ms) => 10 + 3 * (ms / minute - Math.min(5, Math.max(0, ms / minute - 22))));
  expect([paused.raises.length, paused.isRaisedAtEnd]).toEqual([1, true]);
  const level = follow('memory', hour, (ms) => Math.min(75, 10 + (3 * ms) / minute));
  expect([level.raises.length, level.isRaisedAtEnd]).toEqual([1, false]);
});

test('a full resource is a fault whatever its slope, unless it may sit at its limit', () => {
  expect(follow('disk', 5 * minute, () => 99).seen.at(-1)!.outlook).toMatchObject({ state: 'full', leftMs: 0 });
  expect(follow('quota', 5 * minute, () => 99).raises).toEqual([]);
  expect(follow('pool', hour, (ms) => (ms % (5 * minute) < 30_000 ? 99 : 20)).raises).toEqual([]);
});

test('a leak that ran out before is predicted earlier the next time', () => {
  const { raises } = follow('memory', 50 * minute, (ms) => 10 + 3.5 * ((ms / minute) % 25), 25 * minute);
  expect(raises.map(({ outlook }) => outlook!.endedAtMs.length)).toEqual([0, 1]);
  expect(raises[1]!.outlook!.used).toBeLessThan(raises[0]!.outlook!.used - 15);
});

test.each([
  ['was survived', 'memory', 95, false, []],
  ['ended with a restart', 'memory', 95, true, [1]],
  ['ended with a deploy far from the limit', 'memory', 80, true, []],
  ['ended after the stage full', 'memory', 99, false, [1]],
  ['may have failed a write', 'disk', 97.1, false, [0]],
])('the rise after a peak that %s', (_, name, peak, isRestarted, earlierFailures) => {
  const predictor = new ExhaustionPredictor();
  const raised = new Set<number>();
  for (let ms = 0; ms < 51 * minute; ms += 15_000) {
    // The first run is backfilled, except to see that it is full.
    predictor.observe(startMs + ms, Math.min(peak, 10 + 3.5 * ((ms / minute) % 30)));
    if (ms === 30 * minute && isRestarted) predictor.noteEnd({ atMs: startMs + ms, wasKilled: false });
    const outlook = ms > 30 * minute || peak === 99 ? predictor.predict(resourceType(name), 100) : null;
    if (ms > 30 * minute && outlook?.state === 'predicted') raised.add(outlook.endedAtMs.length);
  }
  expect([...raised]).toEqual(earlierFailures);
});

test('bands and probabilities move with outcomes', () => {
  const outlook = follow('memory', hour, (ms) => 10 + (3.6 * ms) / minute).raises[0]!.outlook!;
  const after = (outcome: { held: boolean; timeRatio?: number }) =>
    new ExhaustionCalibration(Array.from({ length: 40 }, () => ({ grade: gradeOf(outlook), ...outcome })));
  const shipped = new ExhaustionCalibration();
  expect(after({ held: false }).probability(outlook)).toBeLessThan(shipped.probability(outlook) / 2);
  expect(after({ held: true, timeRatio: 5 }).band(outlook)[2]).toBeCloseTo(5 * outlook.leftMs, -1);
  expect(shipped.band(outlook)[2]).toBeLessThan(3 * outlook.leftMs);
});

test('the history keeps the extremes of four weeks, and forgets what is older', () => {
  const history = new UsageHistory();
  for (let ms = 0; ms <= 40 * day; ms += 10 * minute)
    history.add(startMs + ms, ms === 20 * day || ms === day ? 90 : 10);
  expect(history.range(startMs + 19 * day, startMs + 21 * day)).toMatchObject({ low: 10, high: 90 });
  expect(history.range(startMs, startMs + 2 * day)).toBeNull();
});

test('a certificate that is always renewed within the notice is overdue only past its usual renewal', () => {
  const expiry = new ExpiryTracker();
  expiry.observe(0, day);
  expect(expiry.noticeMs(14 * day)).toBe(14 * day);
  expiry.observe(16 * hour, 40 * hour);
  expect(expiry.noticeMs(14 * day)).toBe(4 * hour);
});

test.each([
  ['memory', null, 'memory.usage'],
  ['disk', '/data', 'disk.usage{volume=/data}'],
  ['pool', 'a}b', 'resource.pool{part=a}b}'],
])('%s %s is the metric %s', (name, part, metric) => {
  expect([resourceMetric(name, part), resourceOfMetric(metric)]).toEqual([metric, { name, part }]);
});

test('a disk that runs away after quiet days is predicted half an hour ahead', () => {
  const { raises, endMs } = follow('disk', 4 * day, (ms) => 70 + (27 * Math.max(0, ms - 3 * day)) / hour);
  expect(endMs - raises[0]!.ms).toBeGreaterThanOrEqual(25 * minute);
});

test('a disk that was cleaned once, when nearly full, is listed while it refills', () => {
  const { seen } = follow('disk', 10 * day, (ms) => 63 + (4 * ms) / day - (ms >= 8 * day ? 18 : 0));
  expect(seen.at(-1)!.outlook!.leftMs / day).toBeCloseTo(3.7, 0);
});

test('one full sample among samples that are minutes apart is no fault', () => {
  expect(follow('pool', day, (ms) => (ms % hour === 30 * minute ? 99 : 20)).raises).toEqual([]);
});
