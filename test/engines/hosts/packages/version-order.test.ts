import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareDpkg, compareRpm } from '../../../../engines/hosts/packages/version-order.ts';

const joined = (...parts: string[]) => fc.array(fc.constantFrom(...parts), { maxLength: 3 }).map((one) => one.join(''));
const tail = joined('.', '~', '+', '0', '1', '01', '10', 'a', 'Z', 'rc', '99999999999999999999');
const version = fc
  .tuple(fc.constantFrom('', '', '', '0:', '1:'), tail, fc.option(tail, { freq: 2 }))
  .map(([epoch, upstream, revision]) => `${epoch}1${upstream}${revision ? `-${revision}` : ''}`);

test('random Debian versions sort in the same order as in dpkg', async () => {
  const sorted = [...new Set(await fc.sample(version, { seed: 1, numRuns: 500 }))].sort(compareDpkg);
  // The order is total, so checking adjacent pairs covers all pairs.
  const pairs = sorted
    .slice(1)
    .map((one, i) => `${sorted[i]} ${compareDpkg(sorted[i]!, one) < 0 ? 'lt' : 'eq'} ${one}\n`);
  const script = 'while read -r a is b; do dpkg --compare-versions "$a" "$is" "$b" || echo "$a $is $b"; done';
  expect(execFileSync('sh', ['-c', script], { input: pairs.join(''), encoding: 'utf8' })).toBe('');
  expect(pairs.length).toBeGreaterThan(300);
  expect(pairs.some((one) => one.includes(' eq '))).toBe(true);
});

test.each([
  ['1.0~rc1-1', '1.0-1'],
  ['1.0-1', '1.0^git1-1'],
  ['1.0^git1-1', '1.0.1-1'],
  ['1.0a-1', '1.0.1-1'],
  ['1.9-1', '1.10-1'],
  ['9.9-9', '1:0.1-1'],
  ['3.0.7-6.el9_2', '3.0.7-16.el9'],
])('for rpm %s is older than %s', (older, newer) => {
  expect([Math.sign(compareRpm(older, newer)), Math.sign(compareRpm(newer, older))]).toEqual([-1, 1]);
});

test.each([
  ['0:1.01-1', '1_1-1'],
  ['1.1', '1.1-7.el9'],
])('for rpm %s equals %s', (one, other) => expect(compareRpm(one, other)).toBe(0));
