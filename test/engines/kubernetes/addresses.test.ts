import { expect, test } from 'vitest';
import { hostAddressesInLogLine } from '../../../engines/kubernetes/diagnosis/addresses.ts';

test.each([
  ['cannot resolve the storage endpoint', []],
  ['DNS lookup failed', []],
  ['cannot resolve storage', ['storage']],
])('"%s" names the hosts %j', (line, hosts) => {
  expect(hostAddressesInLogLine(line).map(({ host }) => host)).toEqual(hosts);
});
