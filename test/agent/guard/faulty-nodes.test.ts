import { expect, test } from 'vitest';
import { suspectNodesOf, widespreadFaultIn } from '../../../agent/guard/faulty-nodes.ts';
import type { PoolMachine } from '../../../agent/guard/node-pools.ts';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { ClusterNode } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { FailurePrediction } from '../../../model/prediction/forecast.ts';
import type { Signal } from '../../../model/signal.ts';
import { diagnosis, incident, signal } from '../../views/records.ts';
import { noonMs, policyWith, testCluster, testInstance } from './fixture.ts';
import { testMember, testNode, testNodeGroup } from './node-group-fixture.ts';

const node = { kind: 'node', id: 'node-2' } as const;
const advisory = { condition: { advisory: true } as ReportedCondition };

test.each<[EntityRef | null, Partial<Signal>[], string[]]>([
  [node, [{}], ['node-2']],
  [node, [{ trust: 'pushed' }, { trust: 'queried' }], ['node-2']],
  [{ kind: 'zone', id: 'zone-a' }, [{}], ['node-1', 'node-4']],
  [{ kind: 'workload', id: 'zone-a' }, [{}], []],
  [null, [{}], []],
  [node, [], []],
  [node, [{ trust: 'pushed' }, advisory], []],
])('an incident that blames %j on the signals %j makes %j suspect', (entity, signals, suspects) => {
  const knowledge = createKnowledge();
  knowledge.incidents
    .set(incident.id, { ...incident, signalIds: ['0', '1'] })
    .set('INC-2', { ...incident, id: 'INC-2' });
  knowledge.diagnoses.set(incident.id, {
    ...diagnosis,
    causes: entity === null ? [] : [{ ...diagnosis.causes[0]!, entity }],
  });
  for (const [n, more] of signals.entries()) knowledge.signals.set(`${n}`, { ...signal, ...more });
  expect([...suspectNodesOf(knowledge, policyWith(), testCluster(), noonMs)]).toEqual(suspects);
});

const drains = 'capacity: { drain: { outage: 10m } }';
const replaces = 'capacity: { nodes: { mode: act, replaceAbove: 0.75, groups: { pool: { ceiling: 9 } } } }';
const ungrouped = { entity: { ...node, id: 'node-3' } };

test.each<[string, Partial<FailurePrediction>, string[]]>([
  ['', {}, []],
  ['capacity: {}', {}, []],
  [replaces, {}, ['node-2']],
  [replaces, { probability: 0.74 }, []],
  [replaces, { metric: 'memory' }, []],
  [replaces, ungrouped, []],
  [drains, { metric: 'memory' }, ['node-2']],
  [drains, { ...ungrouped, probability: 0.5 }, ['node-3']],
  [drains, { ...ungrouped, probability: 0.49 }, []],
  [drains, { disk: { device: 'sda', serial: '1' } }, []],
])('under "%s", the prediction %j makes %j suspect', (section, more, suspects) => {
  const knowledge = createKnowledge();
  knowledge.predictions.set('one', {
    type: 'failure-prediction',
    atMs: noonMs,
    entity: node,
    how: 'crash',
    horizonMs: 1,
    probability: 0.75,
    expectedInMs: null,
    model: 'test',
    reasons: [],
    ...more,
  });
  const inventory = testCluster({ nodeGroups: [testNodeGroup([testMember('i-2', { nodeId: node.id })])] });
  expect([...suspectNodesOf(knowledge, policyWith({}, section), inventory, noonMs)]).toEqual(suspects);
});

const dead = { state: 'not-ready' } as const;
const machine = (id: string, more: Partial<ClusterNode> = {}): PoolMachine => ({ id, node: testNode(id, more) });

/** The node `busy` has an instance that a drain would move; `idle` has only a pinned one. */
function faultAmong(machines: PoolMachine[], suspects?: Set<string>): string | null {
  const pinned = ['busy', 'idle'].map((id) => testInstance(`daemon-${id}`, 'worker', id, { pinned: true }));
  const inventory = testCluster({ instances: [...pinned, testInstance('pod', 'worker', 'busy')] });
  const policy = policyWith({ nodeDisruption: '{ faultyOver: 50% }' });
  const why = widespreadFaultIn({ entity: { kind: 'node-group', id: 'pool' }, machines }, suspects, policy, inventory);
  return why && renderStatement(why);
}

test.each<[string, Partial<ClusterNode>, Partial<NodeGroupMember> | null, boolean]>([
  ['empty', {}, null, false],
  ['empty', { shortOf: ['memory'] }, null, true],
  ['empty', dead, null, true],
  ['empty', dead, {}, false],
  ['empty', dead, { hasJoined: true }, true],
  ['busy', dead, {}, true],
  ['busy', dead, { state: 'parked' }, false],
  ['busy', { ...dead, cordoned: true }, null, false],
  ['busy', { cordoned: true }, null, true],
  ['idle', { cordoned: true }, null, false],
  ['idle', {}, null, true],
])('with busy and idle suspected, the node %s with %j on the machine %j is faulty: %s', (id, state, member, counts) => {
  const judged = { ...machine(id, state), ...(member && { member: testMember(id, member) }) };
  const machines = [machine('dead', dead), judged, { id: 'unmatched', node: undefined }];
  expect(faultAmong(machines, new Set(['busy', 'idle']))).toEqual(
    counts ? expect.stringContaining(`dead, ${id};`) : null,
  );
});

test('a fault is widespread only above the limit, and five of its nodes are named', () => {
  const sixDeadOf = (length: number) => Array.from({ length }, (_, n) => machine(`n${n}`, n < 6 ? dead : {}));
  expect(faultAmong(sixDeadOf(12))).toBeNull();
  expect(faultAmong(sixDeadOf(11))).toMatch(/^6 of 11 .* pool .* n0, n1, n2, n3, n4;.* 50 %/);
});
