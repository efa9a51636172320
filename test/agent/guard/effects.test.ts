import { expect, test } from 'vitest';
import { decideVerdictWithoutHints } from '../../../agent/guard/decide.ts';
import { effectsOf } from '../../../agent/guard/effects.ts';
import { allEntities, findEntities } from '../../../agent/monitor/find-entities.ts';
import { type ActionSpec, actionCatalogue, actionEntryOf, type BuiltInActionName } from '../../../model/actions.ts';
import { type EntityRef, entityKinds } from '../../../model/entity.ts';
import { isWrittenAction } from '../../../model/plans/written-steps.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  planFor,
  priorAction,
  testCluster,
  testInstance,
} from './fixture.ts';
import { patchParamsWith } from './patch-action.ts';

/* Four sites that share nothing. Instance iN runs on node nN, in node group gN, zone zN and site sN. */
const base = testCluster();
const four = [1, 2, 3, 4];
const machine = { names: [], state: 'running', createdAtMs: 0 } as const;
const inventory = testCluster({
  sites: four.map((n) => ({ id: `s${n}`, kind: 'core' })),
  zones: four.map((n) => ({ id: `z${n}`, siteId: `s${n}` })),
  nodes: four.map((n) => ({ ...base.nodes[0]!, id: `n${n}`, zoneId: `z${n}` })),
  nodeGroups: four.map((n) => ({
    id: `g${n}`,
    control: { by: 'agent' },
    desired: 2,
    min: 0,
    zones: [],
    canPark: true,
    max: null,
    nodeSize: null,
    quotaLeft: null,
    startMs: null,
    pricePerHour: null,
    members: [
      { ...machine, id: `m${n}`, nodeId: `n${n}`, zone: null },
      { ...machine, id: `unjoined${n}`, zone: `z${n}` },
    ],
  })),
  workloads: ['app', 'db'].map((id) => ({ ...base.workloads[0]!, id, desired: 2 })),
  instances: four.map((n) => testInstance(`i${n}`, n <= 2 ? 'app' : 'db', `n${n}`)),
  replicaGroups: [
    {
      id: 'raft',
      members: ['i3', 'i4'].map((instanceId) => ({ instanceId, online: true, inSync: true })),
      leaderId: 'i3',
      quorum: 1,
      minInSync: 1,
    },
  ],
  jobs: [{ ...base.jobs[0]!, id: 'job', workloadId: 'app' }],
  edges: [{ ...base.edges[0]!, from: { kind: 'workload', id: 'app' } }],
  revertibleChanges: [
    {
      id: 'C-example',
      entity: { kind: 'resource', id: 'config' },
      workloadIds: ['app', 'db'],
      affectedIds: ['app'],
      rolledIds: ['app'],
      atMs: 0,
      mayBeManual: false,
      isOffered: true,
      triedAtMs: null,
      faultLasts: true,
    },
  ],
});

const node = 'n1 g1 z1 s1';
const instance = `i1 app ${node}`;
const nodeAndGuests = `${node} i1 app`;
const allReplicas = `app i1 ${node} i2 n2 g2 z2 s2`;
const allMembers = 'raft db i3 n3 g3 z3 s3 i4 n4 g4 z4 s4';

/** The target, then every other entity but the cluster whose hold must deny the action. Written by hand. */
const affected: Readonly<Record<BuiltInActionName, string>> = {
  'instance.restart': instance,
  'instance.stop': instance,
  'instance.start': instance,
  'instance.reconnect-network': instance,
  'instance.drain': instance,
  'instance.undrain': instance,
  'instance.decommission': instance,
  'instance.throttle': instance,
  'instance.unthrottle': instance,
  'instance.isolate': instance,
  'instance.unisolate': instance,
  'storage.enlarge': instance,
  'evidence.save-pod': instance,
  'workload.scale': allReplicas,
  'workload.set-resources': allReplicas,
  'workload.rollback': allReplicas,
  'workload.restart': allReplicas,
  'workload.resume-rollout': allReplicas,
  'workload.set-autoscaler': allReplicas,
  'workload.pause-rollout': 'app',
  'workload.keep-warm': 'app',
  'traffic.shed': 'app',
  'node.cordon': node,
  'node.uncordon': node,
  'node.unpark': node,
  'node.fetch-packages': node,
  'storage.reclaim': node,
  'evidence.save-host': node,
  'traffic.block-address': node,
  'traffic.block-destination': node,
  'traffic.unblock-address': node,
  'account.lock': node,
  'account.unlock': node,
  'node.drain': nodeAndGuests,
  'node.reboot': nodeAndGuests,
  'node.park': nodeAndGuests,
  'node.restart-services': nodeAndGuests,
  'node.patch': nodeAndGuests,
  'replica.transfer-leader': allMembers,
  'replica.rebalance': allMembers,
  'replica.elect-preferred': allMembers,
  'traffic.limit-client': 'raft',
  'queue.pause-consumer': 'orders app',
  'queue.resume-consumer': 'orders app',
  'queue.quarantine-message': 'orders app',
  'job.restart': 'job app',
  'job.stop': 'job app',
  'job.rescale': 'job app',
  'job.restore': 'job app',
  'job.enlarge': 'job app',
  'job.move': 'job app',
  'queue.extend-retention': 'orders',
  'queue.restore-retention': 'orders',
  'replica.raise-throttle': 'raft',
  'replica.restore-throttle': 'raft',
  'job.restart-tasks': 'job app',
  'job.kill': 'job app',
  'node-group.grow': 'g1',
  'node-group.set-floor': 'g1',
  'node-group.reserve': 'g1',
  'node-group.remove-node': `g1 ${nodeAndGuests}`,
  'node-group.park-node': `g1 ${nodeAndGuests}`,
  'node-group.unpark-node': `g1 ${node}`,
  'command.run': instance,
  'setting.change': allReplicas,
  'resource.patch': `config db ${allReplicas}`,
  'change.revert': `config db ${allReplicas}`,
  'person.page': 'test',
};

function example(name: BuiltInActionName): ActionSpec {
  if (name === 'resource.patch')
    return actionOn(name, 'config', patchParamsWith({ workloadIds: ['app', 'db'], rolledIds: ['app'] }));
  const params = actionEntryOf(name).sample({ to: null, count: 1, bytes: null });
  return actionOn(name, affected[name].split(' ')[0]!, 'member' in params ? { member: 'm1' } : params);
}

const verdictOn = (action: ActionSpec, facts: GuardCase['facts'], plan: GuardCase['plan'] = {}) =>
  decideVerdictWithoutHints(guardInputFor({ actions: [action], plan, facts: { inventory, ...facts } }));
const codesOf = (...given: Parameters<typeof verdictOn>) => verdictOn(...given).checks.map(({ code }) => code);

const held = (entity: EntityRef) => ({
  holds: [{ entity, untilMs: noonMs + 1, personId: 'unix:maria', why: verbatimStatement('test') }],
});
const changed = (target: EntityRef) => ({ history: [priorAction({ by: 'person', name: null, target })] });
const withCluster = (ids: string) => new Set(`${ids} test`.split(' '));

function blockers(action: ActionSpec, factsOf: (entity: EntityRef) => GuardCase['facts'], code: string): Set<string> {
  const blocking = allEntities(inventory).filter((entity) => {
    const { effect, checks } = verdictOn(action, factsOf(entity), { atMs: noonMs - 61_000 });
    return effect === 'deny' && checks.some((check) => check.code === code && check.effect === 'deny');
  });
  return new Set(blocking.map(({ id }) => id));
}

const names = Object.keys(actionCatalogue) as BuiltInActionName[];
const remove = example('node-group.remove-node');

test('an entity of every kind can be found by its name', () => {
  const all = allEntities(inventory);
  expect(new Set(all.map(({ kind }) => kind))).toEqual(new Set(entityKinds));
  expect(all.flatMap(({ id }) => findEntities(inventory, id))).toEqual(all);
});

test('a node group that is named after a workload needs its kind', () => {
  const same = { ...inventory, nodeGroups: [{ ...inventory.nodeGroups![0]!, id: 'app' }] };
  expect(findEntities(same, 'app')).toEqual([{ kind: 'workload', id: 'app' }]);
  expect(findEntities(same, 'node-group/app')).toEqual([{ kind: 'node-group', id: 'app' }]);
});

test.each(names)('%s is denied by a hold or a manual change on what it affects, and nowhere else', (name) => {
  expect(blockers(example(name), held, 'GUARD_HELD')).toEqual(withCluster(affected[name]));
  // The approver of a written step is told of a manual change, and decides.
  const ofChange = isWrittenAction(name) ? new Set() : withCluster(affected[name]);
  expect(blockers(example(name), changed, 'GUARD_PERSON_CHANGE')).toEqual(ofChange);
});

test.each([
  ['a scale-out', actionOn('workload.scale', 'app', { to: 3 }), 'app'],
  ['a machine without a node', actionOn('node-group.remove-node', 'g1', { member: 'unjoined1' }), 'g1 z1 s1'],
  ['a member of a replica group', actionOn('instance.restart', 'i3'), 'i3 db raft n3 g3 z3 s3'],
])('holds bind %s', (_what, action, ids) => {
  expect(blockers(action, held, 'GUARD_HELD')).toEqual(withCluster(ids));
});

test('what ends a suspected host’s processes or deletes its files needs an approval', () => {
  const facts = { underInvestigation: new Set(['node/n1'] as const) };
  expect(names.filter((name) => codesOf(example(name), facts).includes('GUARD_DESTROYS_EVIDENCE')).sort()).toEqual([
    'node-group.park-node',
    'node-group.remove-node',
    'node.park',
    'node.patch',
    'node.reboot',
    'node.restart-services',
    'storage.reclaim',
  ]);
});

test.each([
  ['node.reboot', 'n1', false, true],
  ['node.reboot', 'n1', true, true],
  ['node.reboot', 'n3', false, false],
  ['instance.restart', 'i1', false, true],
  ['instance.restart', 'i2', false, true],
  ['instance.restart', 'i1', true, false],
] as const)('beside %s of %s (verifying: %s), the removal of n1 waits: %s', (name, id, isVerifying, waits) => {
  const inFlight = [planFor([actionOn(name, id)], inventory, { decisionId: 'D-7' })];
  const verifying = new Set(isVerifying ? (['D-7'] as const) : []);
  expect(codesOf(remove, { inFlight, verifying }).includes('GUARD_IN_FLIGHT')).toBe(waits);
});

test('a removal is withdrawn if its node is uncordoned, but not for what it did itself', () => {
  const { footprint } = planFor([remove], {
    ...inventory,
    nodes: inventory.nodes.map((one) => ({ ...one, cordoned: true })),
  });
  const history = [priorAction({ decisionId: 'D-1', name: remove.name, target: remove.target })];
  expect(codesOf(remove, {}, { footprint })).toContain('GUARD_FOOTPRINT_CHANGED');
  expect(codesOf(remove, { history }, { footprint })).not.toContain('GUARD_FOOTPRINT_CHANGED');
});

test.each([
  ['change.revert', ['config changes-spec', 'i1 interrupts', 'i2 interrupts', 'app reverts', 'db touches']],
  ['workload.scale', ['app scales', 'i1 removes?', 'i2 removes?']],
] as const)('the effects of %s say what happens to each entity', (name, expected) => {
  const effects = effectsOf([example(name)], inventory);
  expect(effects.map(({ entity, how, isCertain }) => `${entity.id} ${how[0]}${isCertain ? '' : '?'}`)).toEqual(
    expected,
  );
});
