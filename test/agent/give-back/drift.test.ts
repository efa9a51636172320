import { expect, test } from 'vitest';
import { reconcileChange } from '../../../agent/give-back/reconcile.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { outstandingChanges } from '../../../agent/knowledge/outstanding.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import type { Action } from '../../../model/action.ts';
import { actionOn, noonMs } from '../guard/fixture.ts';
import { clusterWith } from '../guard/state-after/cluster.ts';
import { knowledgeOf, recordsOf, scale } from './journal.ts';

const action = { source: { owner: 'Helm release shop/web', field: 'spec', reverts: 'at-deploy' } } as const;
const done = {
  rollback: { spec: actionOn('workload.rollback', 'worker', { toVersion: 'v0' }), action },
  'scale-out': { spec: scale(8), undo: scale(4), action },
};

test('a rollback is outstanding only if it has a source, and no longer after its undo', () => {
  expect(outstandingChanges(knowledgeOf(recordsOf({ spec: done.rollback.spec })))).toEqual([]);
  const records = recordsOf(done.rollback).slice(0, 2);
  const knowledge = knowledgeOf(records);
  expect(outstandingChanges(knowledge)).toMatchObject([{ class: 'manual', ...action }]);
  applyRecordToKnowledge(knowledge, { ...(records[1] as Action), id: 'D-1.2', purpose: 'undo' });
  expect(outstandingChanges(knowledge)).toEqual([]);
});

test.each([
  ['rollback', 'pending', undefined],
  ['rollback', undefined, undefined],
  ['rollback', 'overwritten', 'change-ended'],
  ['rollback', 'declared', 'change-ended'],
  ['scale-out', 'pending', undefined],
  ['scale-out', 'declared', 'change-ended'],
] as const)('a %s whose drift is %s gives the event %s', (name, state, event) => {
  const knowledge = knowledgeOf(recordsOf(done[name]));
  const inventory = clusterWith(
    { worker: { desired: 8, version: 'v0' } },
    { drifts: state ? [{ actionId: 'D-1.1', state }] : [] },
  );
  const agent = { knowledge, executions: { plans: () => [] }, monitor: { events: [], dataAgeMs: () => 0 } };
  const context = { agent, topology: topologyOf(inventory), nowMs: noonMs };
  expect(reconcileChange(context as never, outstandingChanges(knowledge)[0]!, { inForceAtMs: 0 } as never)?.event).toBe(
    event,
  );
});

test.each([
  ['a later deploy', { traits: ['setting'] }, 'change-ended'],
  ['the deploy that was undone', { traits: ['setting'], atMs: 0 }, undefined],
  ['a later scale-out', { traits: ['replicas'] }, undefined],
  ['a change by the agent', { traits: ['setting'], isOwn: true }, undefined],
])('where no drift is reported, %s decides whether a repair is still outstanding', (_, change, event) => {
  const knowledge = knowledgeOf(recordsOf(done.rollback));
  const [repair] = outstandingChanges(knowledge);
  const recorded = { entity: repair!.spec.target, atMs: repair!.changedAtMs + 1, ...change };
  const inventory = clusterWith({ worker: { version: 'v0' } }, { recordedChanges: [recorded as never] });
  const agent = { knowledge, executions: { plans: () => [] }, monitor: { events: [], dataAgeMs: () => 0 } };
  const context = { agent, topology: topologyOf(inventory), nowMs: noonMs };
  expect(reconcileChange(context as never, repair!, { inForceAtMs: 0 } as never)?.event).toBe(event);
});
