import { expect, test } from 'vitest';
import { backtestSecurity } from '../../../agent/analyze/backtest/security.ts';
import { parseSecurityLogFile } from '../../../collectors/security/file-events.ts';
import { policyWith } from '../guard/fixture.ts';

const runner = 'system:serviceaccount:ci:runner';

function request(hour: number, { user = runner, as = '', namespace = 'ci', hostPID = false, subresource = '' } = {}) {
  return JSON.stringify({
    stageTimestamp: new Date(Date.UTC(2026, 2, 3, hour)),
    verb: 'create',
    user: { username: user },
    ...(as && { impersonatedUser: { username: as } }),
    objectRef: { resource: 'pods', namespace, name: `job-${hour}`, subresource },
    requestObject: { spec: { hostPID, containers: [{ securityContext: { privileged: true } }] } },
  });
}

function accused(lines: string[], expected = '') {
  const { security } = policyWith({}, `security: { expectedPrivileged: [${expected}] }`);
  return backtestSecurity(parseSecurityLogFile(lines, 0)!.events, security!.expectedPrivileged).incidents.map(
    ({ accounts }) => accounts[0],
  );
}

test('repeated privileged jobs are one incident; other privileges, namespaces and users, and a long pause, are new', () => {
  const jobs = Array.from({ length: 12 }, (_, index) => request(2 * index));
  expect(accused(jobs)).toEqual([runner]);
  for (const other of [
    request(30, { hostPID: true }),
    request(30, { namespace: 'prod' }),
    request(30, { user: 'eve' }),
    request(300),
  ])
    expect(accused([...jobs, other])).toHaveLength(2);
});

test.each([
  [`{ user: "${runner}", namespace: "c*" }`, {}, 0],
  [`{ user: "${runner}", namespace: ci }`, { subresource: 'attach' }, 0],
  [`{ user: "${runner}", namespace: ci }`, { namespace: 'prod' }, 1],
  [`{ user: "${runner}" }`, { user: 'eve', as: runner }, 1],
  [`{ user: "${runner}", via: proxy }`, { user: 'proxy', as: runner }, 0],
  ['{ namespace: ci }', { subresource: 'exec' }, 1],
  ['{ namespace: ci, name: "build-*" }', {}, 1],
  ['', { user: 'eve', as: 'system:kube-controller-manager' }, 1],
])('expecting %s, a request with %j opens %i incidents', (expected, given, count) => {
  expect(accused([request(0, given)], expected)).toHaveLength(count);
});

test('behind an access proxy, a new user’s first exec is reported under that user', () => {
  const exec = (hour: number, as: string) => request(hour, { user: 'proxy', as, subresource: 'exec' });
  expect(accused([exec(0, 'ann'), exec(5, 'ann'), exec(9, 'bob')])).toEqual(['bob']);
});
