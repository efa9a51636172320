import { expect, test } from 'vitest';
import { resourceKinds, resourceType } from '../../../model/prediction/resource.ts';
import { WatchedStack } from '../../fixtures/task-stack/watch.ts';

const types = {
  disk: { name: 'disk', ...resourceKinds.disk },
  gauge: resourceType('tags', { fullRatio: null }),
};
const limit = 1_000 * 2 ** 20;

/** A resource fills up in a quarter of an hour. The API breaks once this share of it is in use. */
function pagesWhenFilling(id: string, kind: keyof typeof types, breaksAt = 1) {
  let [used, growth] = [0.1 * limit, 0];
  const watched = new WatchedStack({
    countsWork: true,
    approvesAfterMs: 1e9,
    tamper(source, sent, observedAtMs) {
      if (source !== 'prometheus') return sent;
      used = Math.min(limit, used + growth);
      const about = { source, observedAtMs, entity: { kind: 'instance', id }, type: types[kind], part: null } as const;
      return [...sent, { kind: 'resource', role: 'usage', ...about, used, limit }];
    },
  }).run(300);
  growth = 0.015 * limit;
  while (used < breaksAt * limit) watched.run(5);
  watched.stack.isApiBroken = true;
  return watched.run(150).pages.map(({ title, text }) => `${title}\n${text}`);
}

const outagePageAmong = (pages: readonly string[]) => pages.find((page) => /^INC-\d+: Requests fail/.test(page));

test.each([
  ['db-1', 'disk', 'Disk of db-1 filled up'],
  ['db-1', 'gauge', 'db-1 neared the limit of a resource'],
  ['api-1', 'gauge', 'api-1 neared the limit of a resource'],
] as const)('work that fails when %s reaches the limit of its %s pages again, with that cause', (id, kind, cause) => {
  const pages = pagesWhenFilling(id, kind);
  expect(pages[0]).toContain(`${id} will run out of`);
  expect(outagePageAmong(pages)).toContain(`Cause: ${cause}`);
});

test.each([
  ['a service that the failing one does not call', 'worker-1', 1],
  ['a resource that has minutes left', 'db-1', 0.7],
])('the prediction for %s explains no failure', (_, id, breaksAt) => {
  expect(outagePageAmong(pagesWhenFilling(id, 'disk', breaksAt))).toContain('Cause: not known yet');
});
