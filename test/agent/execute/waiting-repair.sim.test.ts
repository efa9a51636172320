import { expect, test } from 'vitest';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';

const uncounted = { countsWork: false, without: /./ };

/** The severities of the pages after a busy process has failed its check, whose restart asks. */
function pagesAfterFailure(night: Night, id: string, seconds = 240): number[] {
  night.stack.set(id, { ready: false });
  const { watched } = night.run(seconds);
  expect(watched.summary()).toMatchObject({ approvals: 1, actions: [] });
  return watched.records.flatMap((record) => (record.type === 'call' ? record.severity : []));
}

test('a waiting repair of uncounted work wakes on-call once, after the time that proof takes', () => {
  expect(pagesAfterFailure(new Night(uncounted), 'tax-1')).toEqual([2]);
  expect(pagesAfterFailure(new Night(uncounted), 'tax-1', 80)).toEqual([]);
});

test('that of a replica whose peers serve wakes nobody', () => {
  expect(pagesAfterFailure(new Night(uncounted), 'worker-1')).toEqual([]);
});

test('nor does it under a policy whose owner watches the requests', () => {
  expect(pagesAfterFailure(new Night({ ...uncounted, policy: presetPolicy('ask@2') }), 'tax-1')).toEqual([]);
});

test('nor while the work is counted as good', () => {
  const night = new Night(uncounted);
  const counted = {
    kind: 'work',
    entity: { kind: 'workload', id: 'worker' },
    measure: { name: 'jobs', source: 'metric', unit: 'jobs' },
    good: 30,
    bad: 0,
  } as const;
  night.forge = (source, nowMs) =>
    source === 'prometheus' ? [{ ...counted, source, observedAtMs: nowMs, fromMs: nowMs - 15_000 }] : [];
  expect(pagesAfterFailure(night.run(120), 'tax-1')).toEqual([]);
});
