import { expect, test, vi } from 'vitest';
import { updateThroughExit } from '../../../engines/docker/resources.ts';

test.each([
  ['runc did not terminate successfully: exit status 1: container not running', 2, 'fulfilled', 3],
  ['cannot update a stopped container', 9, 'rejected', 5],
  ['unable to set memory limit', 1, 'rejected', 1],
])('an update that gets "%s" %i times is %s after %i calls', async (message, failures, status, calls) => {
  const update = vi.fn(async () => {
    if (update.mock.calls.length <= failures) throw new Error(message);
  });
  const sent = updateThroughExit({ update, inspect: async () => ({}) } as never, { Memory: 2 ** 28 });
  expect(await Promise.allSettled([sent])).toMatchObject([{ status }]);
  expect(update).toHaveBeenCalledTimes(calls);
});
