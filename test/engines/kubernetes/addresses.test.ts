import { expect, test } from 'vitest';
import { hostAddressesInLogLine } from '../../../engines/kubernetes/conditions/addresses.ts';

test.each([
  ['cannot resolve the storage endpoint', []],
  ['DNS lookup failed', []],
  ['cannot resolve storage', ['storage']],
  ['Could not connect to Redis at stock:6379', ['stock']],
  ['cannot connect to stock at 10:15', ['stock']],
])('"%s" names the hosts %j', (line, hosts) => {
  expect(hostAddressesInLogLine(line).map(({ host }) => host)).toEqual(hosts);
});
