import { expect, test } from 'vitest';
import { createAgentState } from '../../agent/agent-state.ts';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { approvalForm } from '../../chatops/approval-message.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import type { RevertibleChange } from '../../model/changes/revertible-change.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import { statement } from '../../model/statement.ts';
import { approvalsView } from '../../views/approvals.ts';
import { statementsIn } from '../fixtures/statements-in.ts';
import { FaultyCluster, shopWorkload, testCondition } from './faulty-cluster.ts';
import { openPolicyText } from './guard/fixture.ts';

const web = shopWorkload('web');
const service = { kind: 'resource', id: 'Service/shop/web' } as const;
const change = {
  id: 'C-1',
  object: { kind: 'Service', namespace: 'shop', name: 'web' },
  atMs: 0,
  by: 'helm',
  fields: [{ path: 'spec.selector.app', before: '"web"', after: '"wbe"' }],
  revertible: true,
};

/** The real loop and playbooks, under a policy that lets everything of a catalogue version run. */
function started(catalogue = 3): FaultyCluster {
  const faulty = new FaultyCluster();
  const { options } = faulty.agent;
  const integrations = options.integrations.map((one) => ({
    ...one,
    actions: [...one.actions, 'change.revert'] as const,
  }));
  const read = compilePolicy(`${openPolicyText}actionCatalogue: ${catalogue}\n`, 'policy.yaml');
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  faulty.agent = createAgentState({ ...options, integrations }, read.policy);
  return faulty.run(10);
}

function offer(faulty: FaultyCluster, entity: EntityRef, more: Partial<RevertibleChange> = {}): FaultyCluster {
  const scope = { workloadIds: [web.id], affectedIds: [web.id], rolledIds: [] };
  const state = { atMs: 0, mayBeManual: false, isOffered: true, triedAtMs: null, faultLasts: true };
  faulty.more = { revertibleChanges: [{ id: 'C-1', entity, ...scope, ...state, ...more }] };
  return faulty;
}

const noBackend = (more: Partial<Condition> = {}) => testCondition('no-backend', service, { change, ...more });
const recordsOf = <Type extends string>(faulty: FaultyCluster, type: Type) =>
  faulty.records.filter((one): one is Extract<typeof one, { type: Type }> => one.type === type);
const outcomeOf = (faulty: FaultyCluster) =>
  recordsOf(faulty, 'outcome').find(({ decisionId }) => decisionId === 'D-1');

function reverted(): FaultyCluster {
  const faulty = offer(started(), service).report(noBackend()).run(50);
  expect(faulty.actions).toEqual(['change.revert Service/shop/web']);
  return faulty;
}

test('the plan names the field and its values, and succeeds once the condition has cleared', () => {
  const faulty = reverted();
  expect(statementsIn(recordsOf(faulty, 'plan')[0]!.summary)).toContainEqual(
    statement('restores-field', { path: 'spec.selector.app', from: '"wbe"', to: '"web"' }),
  );
  offer(faulty, service, { isOffered: false, triedAtMs: faulty.nowMs, faultLasts: false }).report().run(40);
  expect(outcomeOf(faulty)).toMatchObject({ result: 'succeeded' });
  expect(faulty.actions).toHaveLength(1);
});

test.each([
  ['the condition lasts', true, true],
  ['the workload stays unavailable', false, false],
])('the change is applied again when %s', (_, faultLasts, ready) => {
  const faulty = reverted().set('shop/web', { ready, state: ready ? 'running' : 'pending' });
  offer(faulty, service, { isOffered: false, triedAtMs: faulty.nowMs, faultLasts }).run(640);
  expect(outcomeOf(faulty)).toMatchObject({ result: 'failed' });
  const undo = recordsOf(faulty, 'action').find(({ purpose, ok }) => purpose === 'undo' && ok);
  expect(undo?.spec).toMatchObject({ name: 'change.revert', params: { changeId: 'C-1', restore: 'after' } });
});

test.each([
  ['a suspected condition', 3, { suspected: true } as const],
  ['a policy whose wildcard is older than the action', 2, {}],
])('with %s nothing is reverted, and the on-call is paged', (_, catalogue, more) => {
  const faulty = offer(started(catalogue), service).report(noBackend(more)).run(240);
  expect(faulty.actions).toEqual([]);
  expect(faulty.pages).not.toEqual([]);
});

test('a rollback is preferred to a revert of the same rollout', () => {
  const faulty = offer(started(), web, { rolledIds: [web.id] });
  const attributes = { previous: 'v1', version: 'v2', controller: 'helm' };
  faulty.observe({
    kind: 'event',
    source: 'engine',
    observedAtMs: faulty.nowMs,
    entity: web,
    name: 'workload.deployed',
    attributes,
  });
  faulty.workloads['shop/web'] = { rollout: 'stuck' };
  faulty.set('shop/web', { version: 'v2', state: 'crash-looping', ready: false, restarts: 4 });
  faulty.report(testCondition('missing-config', web, { change, confidence: 0.99 })).run(120);
  expect(faulty.actions[0]).toBe('workload.rollback shop/web');
});

test('a request names the other readers, and is made again when a new consequence appears', () => {
  const readBy = (...readers: string[]) => ({
    after: { readers, dangling: [], dataVolumes: [], unchecked: readers.map((from) => ({ from, to: 'port' })) },
  });
  const faulty = offer(started(), service, readBy('Ingress old')).report(noBackend()).run(50);
  offer(faulty, service, readBy('Ingress old', 'Ingress new')).run(30);
  expect(recordsOf(faulty, 'approval').map(({ state }) => state)).toEqual(['requested', 'withdrawn', 'requested']);
  const { knowledge } = faulty.agent;
  const { id, incidentId, consequences } = approvalsView(knowledge, faulty.nowMs)[0]!;
  const form = approvalForm('', { verb: 'approve', incidentId } as never, knowledge.decisions.get(id)!.plan, {
    knowledge,
    nowMs: 0,
  });
  for (const shown of [
    consequences,
    form,
    incidentCard({ knowledge, nowMs: 0 }, incidentId, { clusterId: 'test', tokenOf: () => '' }),
  ])
    expect(JSON.stringify(shown)).toContain('Ingress old, Ingress new');
  expect(faulty.actions).toEqual([]);
});
