import { expect, test } from 'vitest';
import { calibrationOf, reliabilityText, statedDaily } from '../../../../bench/accuracy/train/reliability.ts';

const steps = [
  { logOdds: 0, probability: 0.1 },
  { logOdds: 1, probability: 0.5 },
];
const drive = (name: string, failed: boolean, scores: number[]) => {
  const life = { drive: name, kind: '', features: [], firstHour: 0, endHour: 100 * 24, failed };
  return { ...life, hours: [0, 20 * 24, 60 * 24], odds: [0, 0, 1], scores };
};

test('each day of an alarm is held against the month after it, as far as that is known', () => {
  const drives = [drive('fails', true, [0, 1, 0]), drive('lasts', false, [0, 0, 1]), drive('silent', true, [0, 0, 0])];
  // At 0.5: 40 days of the one, 30 of them in its last month, and the 10 decided days of the other.
  expect(reliabilityText(statedDaily(drives, 1, steps))).toBe('0.0-0.2: 0.10 / 0.00 (1); 0.4-0.6: 0.50 / 0.60 (2)');
});

test('a reading counts for as long as it stood, not once', () => {
  const lasts = { ...drive('lasts', false, [1]), hours: [0], odds: [0] };
  const hours = Array.from({ length: 30 }, (_, day) => (70 + day) * 24);
  const dies = { ...drive('dies', true, []), hours, odds: hours.map(() => 0) };
  expect(calibrationOf([lasts, dies])).toEqual([{ logOdds: 0, probability: 0.3 }]);
});
