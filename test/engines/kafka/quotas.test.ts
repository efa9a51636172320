import { expect, test } from 'vitest';
import { isOwnQuota, quotaEntityToLimit } from '../../../engines/kafka/quotas.ts';

type QuotaEntity = { user?: string | null; clientId?: string | null };
const limit = (subjects: QuotaEntity[], user?: string) =>
  quotaEntityToLimit(
    subjects.map((one) => ({ ...one, bytesPerS: 9 })),
    'backfill',
    user,
  );

test.each<[string, QuotaEntity[], string | undefined, QuotaEntity]>([
  ['there is a default for client ids', [{ clientId: null }], undefined, { clientId: 'backfill' }],
  ['the default user has a quota', [{ user: null, clientId: null }], 'ann', { user: null, clientId: 'backfill' }],
  ['another user has a quota', [{ user: 'bob' }], '', { clientId: 'backfill' }],
  ['its user has one for another client id', [{ user: 'ann', clientId: 'web' }], 'ann', { clientId: 'backfill' }],
])('a limit is set on the quota entity that takes effect if %s', (_, quotas, user, subject) => {
  expect(limit(quotas, user)).toEqual(subject);
});

test.each<[string, QuotaEntity[], string | undefined, string]>([
  ['it has its own', [{ clientId: 'backfill' }], '', 'backfill already has a quota'],
  ['its user has one', [{ user: 'ann', clientId: null }], 'ann', 'quota of user ann'],
  ['a user has one who may be its user', [{ user: 'bob' }], undefined, 'quota of user bob'],
])('a limit is refused if %s', (_, quotas, user, message) => {
  expect(() => limit(quotas, user)).toThrow(message);
});

test.each([
  [{ clientId: 'backfill', bytesPerS: 9 }, true],
  [{ clientId: 'web', bytesPerS: 9 }, false],
  [{ clientId: 'backfill', bytesPerS: 1 }, false],
  [{ user: 'ann', clientId: 'backfill', bytesPerS: 9 }, false],
])('after the agent has limited a client, the quota %j is its own: %s', (quota, isOwn) => {
  expect(isOwnQuota(quota, [{ clientId: 'backfill', bytesPerS: 9 }])).toBe(isOwn);
});
