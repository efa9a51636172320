import { expect, test } from 'vitest';
import { joinedPatterns, matchesAny } from '../../config/profile-recognition.ts';

const numbered = Array.from({ length: 120 }, (_, code) => new RegExp(`^error (E)${code}$`, 'mu'));
const patterns = [...numbered, /(\w+) waits for \1$/mu, /(?<word>a+)-\k<word>/mu, /(?<word>full)/mu, /timeout/iu];
const joined = joinedPatterns(patterns);

test.each([
  ['error E0', true],
  ['trace\nerror E119', true],
  ['error E120', false],
  ['ERROR E1', false],
  ['lock waits for lock', true],
  ['lock waits for disk', false],
  ['aa-aa', true],
  ['TIMEOUT', true],
])('joined patterns match %j as the single ones do: %s', (line, isMatch) => {
  expect([matchesAny(joined, line), matchesAny(patterns, line)]).toEqual([isMatch, isMatch]);
  expect(joined.length).toBeLessThan(10);
});
