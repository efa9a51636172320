import { expect, test } from 'vitest';
import { byNearness, nearestWord } from '../../config/nearest-word.ts';

test('two swapped letters are one slip', () => {
  expect(byNearness('wroker-3', ['broker-1', 'broker-2', 'worker-3'])[0]).toBe('worker-3');
  expect(nearestWord('rseatrt', ['restart'])).toBe('restart');
  expect(nearestWord('drain', ['restart'])).toBeNull();
});
