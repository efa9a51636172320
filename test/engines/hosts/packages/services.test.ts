import { expect, test } from 'vitest';
import { parsePackageListing, parsePackageStatus } from '../../../../engines/hosts/packages/listing.ts';
import { staleServicesOf } from '../../../../engines/hosts/packages/services.ts';

const head = ['stamp\t1\t1', `refresh\t${Date.UTC(2026, 0, 7, 12) / 1_000}`];
const status = (restarts: number, startedAt: string, run = 'a', name = 'queue.service') => [
  ...head,
  `service\t${name}\trunning\tdaemon\t${restarts}\tWed 2026-01-07 ${startedAt} UTC\t${run}\t1\tallowed`,
  'services\tread',
];
const servicesOf = (lines: string[]) => parsePackageStatus(lines).running.services;

test.each([
  [0, '11:59:59', 'running', false],
  [1, '11:59:46', 'restarting', true],
  [1, '11:59:45', 'running', true],
  [1, '11:00:00', 'running', false],
])('a service with %i restarts that started at %s is %s at noon', (restarts, startedAt, state, isRecycled) => {
  expect(servicesOf(status(restarts, startedAt))).toMatchObject([{ state, isRecycled }]);
});

test('an older forced command, a silent systemd and an invalid name are told apart', () => {
  const replies = [head, [...head, 'services\tunknown'], status(0, '11:00:00', 'a', 'a" b.service')];
  expect(replies.map(servicesOf)).toEqual([undefined, null, []]);
});

test('a service is stale until its next start', () => {
  const { replaced } = parsePackageListing([
    ...status(0, '11:00:00'),
    'host\tapt',
    'stale-service\tqueue.service',
    'end',
  ]);
  const staleIn = (run: string) => staleServicesOf(parsePackageStatus(status(0, '11:00:00', run)).running, replaced);
  expect([staleIn('a'), staleIn('b')]).toEqual([['queue.service'], []]);
});
