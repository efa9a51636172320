import { expect, test } from 'vitest';
import { blockedAddressesOn, checkContainment } from '../../../agent/guard/limits/containment.ts';
import {
  clusterIpAddresses,
  confirmedIntrusionSuspects,
  containedInstances,
  containmentFacts,
  entitiesUnderInvestigation,
} from '../../../agent/guard/security-facts.ts';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { EntityIdentity } from '../../../model/inventory.ts';
import type { SecurityDetails, SecuritySubject } from '../../../model/security/causes.ts';
import type { ContainmentKind } from '../../../model/security/containment-kinds.ts';
import type { Signal } from '../../../model/signal.ts';
import { incident, signal } from '../../views/records.ts';
import { guardContextFor } from './expected-checks.ts';
import { actionOn, policyWith, testCluster, testInstance } from './fixture.ts';

const subject = (more: Partial<SecuritySubject> = {}): SecuritySubject => ({
  kind: 'pod',
  name: 'shop/api',
  entity: { kind: 'cluster', id: 'test' },
  vouched: true,
  ...more,
});
const signalAbout = (one: SecuritySubject, more: object = {}): Signal => {
  const security: SecurityDetails = { intrusion: 'i', subjects: [one] };
  return { ...signal, condition: { security, ...more } as ReportedCondition };
};
const pods = (...ids: string[]) =>
  testCluster({ instances: ids.map((id) => testInstance(id, 'api', 'node-1', { name: id.split('/').at(-1)! })) });

test('only vouched subjects of a confirmed condition are suspects', () => {
  for (const one of [signal, signalAbout(subject({ vouched: false })), signalAbout(subject(), { suspected: true })])
    expect(confirmedIntrusionSuspects(one, testCluster())).toEqual([]);
});

test.each<[Partial<SecuritySubject>, string[], string]>([
  [{}, ['east/shop/api', 'east/other/api', 'east/shop/db'], 'instance/east/shop/api'],
  [{}, ['east/shop/api', 'west/shop/api'], 'cluster/test'],
  [{}, [], 'cluster/test'],
  [{ kind: 'account' }, ['shop/api'], 'cluster/test'],
  [{ entity: { kind: 'instance', id: 'known' } }, ['shop/api'], 'instance/known'],
])('the subject shop/api with %j among %j is %s', (more, ids, key) => {
  expect(entitiesUnderInvestigation([signal, signalAbout(subject(more))], pods(...ids))).toEqual(new Set([key]));
});

test("a containment rests on its own incident's signals", () => {
  const agent = { monitor: createMonitor({ clusterId: 'test' }), knowledge: createKnowledge() };
  agent.monitor.inventory = testCluster();
  agent.knowledge.incidents.set(incident.id, incident);
  const raised = [signalAbout(subject()), { ...signalAbout(subject({ name: 'other' })), id: 'other' }];
  expect(containmentFacts(agent, raised, incident.id).subjects).toEqual([subject()]);
  expect(containmentFacts(agent, raised, 'INC-9').subjects).toEqual([]);
});

test("the cluster's addresses come from every source, and a node without one is named", () => {
  const node = (n: number, more: object) =>
    ({ entity: { kind: 'node', id: `node-${n}` }, attributes: {}, ...more }) as EntityIdentity;
  const identities = [
    node(1, { attributes: { 'server.address': '192.0.2.1' } }),
    node(2, { profile: { addresses: ['192.0.2.2'], machine: ['192.0.2.3'] } }),
    node(3, { endpoint: { addresses: ['192.0.2.4', '192.0.2.1'] } }),
    node(4, { attributes: { 'server.address': 'host.example' } }),
  ];
  const parts = new Map([{ identities }, {}].map((part, n) => [`${n}`, { source: `${n}`, observedAtMs: 0, part }]));
  const host = {
    nodeId: 'node-5',
    addresses: ['192.0.2.5'],
    enabled: [],
    infrastructure: [],
    agentAddress: null,
    agentAccount: null,
  };
  expect(clusterIpAddresses({ parts, inventory: testCluster({ containmentHosts: [host] }) })).toEqual({
    known: [1, 2, 3, 4, 5].map((n) => `192.0.2.${n}`),
    unknownNodeIds: ['node-4', 'node-6'],
  });
  expect(clusterIpAddresses({ parts: new Map(), inventory: null })).toEqual({ known: [], unknownNodeIds: [] });
});

test('throttled and isolated entities are under investigation, and such instances serve nothing while it lasts', () => {
  const contained = (kind: ContainmentKind, entity: EntityRef, isInForce = true) => ({
    kind,
    entity,
    name: '',
    isInForce,
  });
  const inventory = testCluster({
    containments: [
      contained('throttle', { kind: 'instance', id: 'a' }),
      contained('isolation', { kind: 'instance', id: 'b' }, false),
      contained('block', { kind: 'node', id: 'c' }),
    ],
  });
  expect(entitiesUnderInvestigation([], inventory)).toEqual(new Set(['instance/a', 'instance/b']));
  expect(containedInstances(inventory)).toEqual(['a']);
});

test('only blocks in force on that node count towards blocksMax', () => {
  const entity = { kind: 'node', id: 'node-1' } as const;
  const block = { kind: 'block', entity, name: '192.0.2.1', isInForce: true } as const;
  const inventory = testCluster({
    containments: [
      block,
      { ...block, isInForce: false },
      { ...block, kind: 'lock' },
      { ...block, entity: { ...entity, id: 'node-2' } },
    ],
  });
  expect(blockedAddressesOn('node-1', inventory)).toEqual(['192.0.2.1']);

  const actions = [actionOn('traffic.block-address', 'node-1', { addresses: ['192.0.2.2'], forMs: 60_000 })];
  const context = guardContextFor({
    actions,
    facts: { inventory },
    policy: policyWith({}, 'containment: { blocksMax: 1 }'),
  });
  expect(checkContainment(context).map(({ code }) => code)).toEqual([
    'GUARD_UNVOUCHED',
    'GUARD_PROTECTED',
    'GUARD_BLOCKS_MAX',
  ]);
});
