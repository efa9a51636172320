import { expect, test } from 'vitest';
import type { Workload } from '../../../model/inventory.ts';
import { askFirstPolicy, type StackSetup, type WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { nobodyAnswers, offers, start } from './moves-fixture.ts';

/* In each case only one veto keeps a harmful or useless plan from an approver. The policy allows downtime, so the guard would ask. */

function startWith(id: string, facts: Partial<Workload>, setup: StackSetup = {}): WatchedStack {
  const watched = start({ policy: askFirstPolicy, accepts: [], ...nobodyAnswers, ...setup });
  const { workloads } = watched.stack;
  workloads.set(id, { ...workloads.get(id)!, ...facts });
  return watched;
}

const offeredBy = (watched: WatchedStack): string[] =>
  offers(watched).flatMap(({ plan }) => plan.steps.map(({ action }) => `${action.name} ${action.target.id}`));

test.each([
  ['is copied', {}, true],
  ['is not copied if it is a data store', { role: 'storage' }, false],
] as const)('a service with two replicas at their CPU limit %s', (_, facts, isCopied) => {
  let isBusy = false;
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.map((seen) =>
      isBusy && seen.kind === 'metric' && /^tax-/.test(seen.entity.id) ? { ...seen, value: 1 } : seen,
    );
  const watched = startWith('tax', facts, { tamper });
  watched.stack.scale('tax', 2);
  watched.run(120).stack.taxMs = 6_000;
  isBusy = true;
  expect(offeredBy(watched.run(300)).includes('workload.scale tax')).toBe(isCopied);
});

test('a slow data store that still serves is not restarted, although it has a replica to spare', () => {
  const watched = startWith('db', { dataVolumes: ['data'] });
  watched.stack.scale('db', 2);
  watched.run(120).stack.isLocked = true;
  expect(offeredBy(watched.run(300))).not.toContain('instance.restart db-1');
});

test.each([
  ['db', false],
  ['tax', true],
])('a guess restarts a server without data only if few need it: %s', (id, isRestarted) => {
  let isFailing = false;
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
    const entity = { kind: 'workload', id } as const;
    const counter = { name: 'counter.errors_total.failure_rate', unit: '1/s', type: 'gauge' } as const;
    return source === 'prometheus'
      ? [...sent, { kind: 'metric', source, observedAtMs, entity, ...counter, value: isFailing ? 2 : 0 }]
      : sent;
  };
  const watched = startWith(id, { role: 'worker' }, { tamper });
  isFailing = true;
  expect(offeredBy(watched.run(300)).includes(`instance.restart ${id}-1`)).toBe(isRestarted);
});
