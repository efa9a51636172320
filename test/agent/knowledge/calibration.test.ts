import { expect, test } from 'vitest';
import {
  type CalibrationCase,
  ConfidenceCalibration,
  calibrateChronologically,
  calibrationReliability,
} from '../../../agent/knowledge/calibration.ts';
import { RandomStream } from '../../../sim/twin/kernel/random.ts';

test('in the first 70 incidents of varied clusters, each probability quintile is within 0.05 of the observed rate', () => {
  const random = new RandomStream('first weeks');
  const stated = Array.from({ length: 200 }).flatMap(() => {
    // The rules give all seven causes the same confidence, but each has its own true hit rate in this cluster.
    const truths = Array.from({ length: 7 }, () => random.next());
    const incident = (): CalibrationCase[] => {
      const kind = Math.floor(7 * random.next() ** 2);
      return [{ of: 'cause', kind: `${kind}`, grade: '0.8-1.0', held: random.next() < truths[kind]! }];
    };
    return calibrateChronologically(Array.from({ length: 70 }, incident));
  });
  const fifths = calibrationReliability(stated).filter(({ cases }) => cases >= 50);
  expect(fifths).toHaveLength(5);
  for (const { stated: predicted, came } of fifths) expect(Math.abs(predicted - came)).toBeLessThan(0.05);
});

test('a probability stays unknown despite cases of other kinds and unlabelled cases', () => {
  const times = (kind: string, held: boolean | null): CalibrationCase[][] =>
    Array(20).fill([{ of: 'detector', kind, grade: 'opinion', held }]);
  const stated = calibrateChronologically([...times('level-high', true), ...times('alert', null)]);
  expect([stated[19]!.probability, stated[39]!.probability]).toEqual([0.95, null]);
});

test('feedback given only on wrong causes does not produce a low probability', () => {
  const calibration = new ConfidenceCalibration();
  const claim = { of: 'cause', kind: 'load-surge', grade: '0.8-1.0' } as const;
  for (let i = 0; i < 30; i++) calibration.learn({ ...claim, held: i % 5 === 0 ? false : null });
  expect(calibration.probabilityOf(claim)).toEqual({ probability: null, held: 0, cases: 6, casesNeeded: 15 });
});

test('a few confirmed detections among many unconfirmed ones give no probability', () => {
  const calibration = new ConfidenceCalibration();
  const claim = { of: 'detector', kind: 'level-high', grade: 'opinion' } as const;
  for (let i = 0; i < 30; i++) calibration.learn({ ...claim, held: i % 3 === 0 || null });
  expect(calibration.probabilityOf(claim).probability).toBeNull();
});

test("a detector's recent failures outweigh its earlier successes", () => {
  const calibration = new ConfidenceCalibration();
  const claim = { of: 'detector', kind: 'level-high', grade: 'opinion' } as const;
  for (let i = 0; i < 1_200; i++) calibration.learn({ ...claim, held: i < 1_000 });
  expect(calibration.probabilityOf(claim).probability).toBeLessThan(0.2);
});
