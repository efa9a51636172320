import { describe, expect, test } from 'vitest';
import { requestApproval } from '../../../../agent/guard/approvals.ts';
import { failedCheck } from '../../../../agent/guard/check.ts';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { checkApprovalCovers, checkStateAfter } from '../../../../agent/guard/limits/state-after.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { NodeGroup } from '../../../../model/capacity/node-group.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { isStateAfterCheck } from '../../../../model/plans/state-after.ts';
import { statement } from '../../../../model/statement.ts';
import { denying, guardContextFor } from '../expected-checks.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  planFor,
  reasonCodeFor,
  testApproval,
  testStep,
  verdictFor,
} from '../fixture.ts';
import { clusterWith, reference, revertWith } from '../state-after/cluster.ts';

/** Each check as `EFFECT NAME CODE STATEMENT VALUES`. */
function checksOf(action: ActionSpec | ActionSpec[], inventory: Inventory, more: GuardCase = {}): string[] {
  const { checks, rule } = decideVerdict(
    guardInputFor({ ...more, actions: [action].flat(), facts: { inventory, ...more.facts } }),
  );
  expect(rule).not.toBe('guard');
  return checks
    .filter(isStateAfterCheck)
    .map(
      ({ effect, name, code, why }) =>
        `${effect} ${name.replace('stateAfter.', '')} ${code} ${why.code} ${Object.values(why.values)}`,
    );
}

const drain = actionOn('node.drain', 'node-4');
const restart = actionOn('instance.restart', 'worker-4');
const rollback = actionOn('workload.rollback', 'gateway', { toVersion: 'v0' });
const placement = { namespace: 'shop', requests: { pods: 1 } };
const scheduling = { name: 'spare', allocatable: { pods: 1 }, taints: [] };

describe('evicted instances', () => {
  const tied = { 'worker-4': { localVolume: 'pv' } };
  const denied = ['deny placement.worker-4 GUARD_STRANDED tied-to-node worker-4,pv,node-4'];

  test('a local volume denies the drain of its node, also with an approval', () => {
    const inventory = clusterWith(tied);
    expect(checksOf(drain, inventory)).toEqual(denied);
    expect(reasonCodeFor({ actions: [drain], facts: { inventory }, approval: testApproval() })).toBe('GUARD_STRANDED');
    expect(verdictFor({ actions: [actionOn('node.drain', 'node-5')], facts: { inventory } })).toBe('auto any');
  });

  test('a node that is down, or about to be reclaimed, has nothing to lose', () => {
    expect(
      checksOf(drain, clusterWith({ 'worker-4': { placement }, 'node-4': { state: 'not-ready', localVolumes: null } })),
    ).toEqual([]);
    expect(checksOf(drain, clusterWith({ ...tied, 'node-4': { state: 'unknown' } }))).toEqual(denied);
    const reclaiming = (id: string) => {
      const members = ['node-4', 'node-5'].map((nodeId) => ({
        id: nodeId,
        nodeId,
        ...(nodeId === id && { interruptionAtMs: noonMs }),
      }));
      return clusterWith(tied, {
        nodeGroups: [
          { id: 'spot', members },
          { id: 'empty', members: [] },
        ] as unknown as NodeGroup[],
      });
    };
    expect([checksOf(drain, reclaiming('node-4')), checksOf(drain, reclaiming('node-5'))]).toEqual([[], denied]);
  });

  test('a node that is down is drained only if one of its instances can move', () => {
    const lost = { ...tied, 'node-4': { state: 'not-ready' } } as const;
    expect(checksOf(drain, clusterWith({ ...lost, 'worker-5': { nodeId: 'node-4', pinned: true } }))).toEqual(denied);
    expect(checksOf(drain, clusterWith({ ...lost, 'worker-5': { nodeId: 'node-4' } }))).toEqual([
      'auto placement.worker-4 null tied-to-node worker-4,pv,node-4',
    ]);
  });

  test('an instance may wait for its node if the plan uncordons that afterwards', () => {
    const uncordon = actionOn('node.uncordon', 'node-4');
    expect(
      checksOf([drain, uncordon], clusterWith({ ...tied, 'node-4': { localVolumes: null } }), { stepIds: ['s1'] }),
    ).toEqual([]);
    expect(checksOf([uncordon, drain], clusterWith(tied))).toEqual(denied);
  });

  test('a restart strands an instance only if a scheduler replaces it and its node is cordoned', () => {
    const [pod, cordoned] = [{ 'worker-4': { localVolume: 'pv', placement } }, { 'node-4': { cordoned: true } }];
    expect(checksOf(restart, clusterWith({ ...pod, ...cordoned }))).toEqual(denied);
    expect(checksOf(actionOn('node.reboot', 'node-4'), clusterWith({ ...pod, ...cordoned }))).toEqual([]);
    expect(checksOf(restart, clusterWith(pod))).toEqual([]);
    expect(checksOf(restart, clusterWith({ ...tied, ...cordoned }))).toEqual([]);
  });

  test('plans in flight take room and close nodes first', () => {
    const inventory = clusterWith({
      'worker-4': { placement },
      'worker-5': { placement },
      'worker-6': { localVolume: 'pv' },
      'node-1': { scheduling },
    });
    const beside = (other: ActionSpec) => checksOf(drain, inventory, { facts: { inFlight: [planFor([other])] } });
    expect(beside(actionOn('node.drain', 'node-6'))).toEqual([]);
    expect(beside(actionOn('node.uncordon', 'node-1'))).toEqual([]);
    expect(beside(actionOn('node.drain', 'node-5'))).toEqual([
      'ask placement.worker-4 GUARD_STRANDED no-node-fits worker-4,room',
    ]);
    expect(beside(actionOn('node.cordon', 'node-1'))).toEqual([
      'ask placement.worker-4 GUARD_STRANDED no-node-fits worker-4,no-node',
    ]);
  });

  test('what cannot be read needs an approval', () => {
    expect(checksOf(drain, clusterWith({ 'node-4': { localVolumes: null }, 'worker-4': { pinned: true } }))).toEqual([
      'ask node.node-4 GUARD_STATE_UNKNOWN node-volumes-unreadable node-4',
    ]);
    expect(
      checksOf(drain, clusterWith({ 'node-4': { scheduling: { ...scheduling, isPartlyWatched: true } } })),
    ).toEqual(['ask node.node-4 GUARD_STATE_UNKNOWN node-partly-watched node-4']);
    expect(
      checksOf(
        drain,
        clusterWith({ 'node-1': { scheduling }, 'worker-4': { placement: { ...placement, unchecked: 'x' } } }),
      ),
    ).toEqual(['ask unchecked.worker-4 GUARD_STATE_UNKNOWN placement-unchecked worker-4,x']);
  });
});

describe('stored data', () => {
  const scale = (to: number) => actionOn('workload.scale', 'worker', { to });
  const deleting = { worker: { deletedOnScaleIn: ['data'] } };
  const lost = ['deny data.worker GUARD_DATA_LOSS scale-in-deletes-data worker,data'];
  const written = { gateway: { dataVolumes: ['pvc'] } };
  const older = ['ask version.gateway GUARD_OLDER_VERSION older-version-on-data gateway,pvc'];
  const undoing = (undo: ActionSpec, members: string[] = []): GuardCase => ({
    purpose: 'undo',
    plan: { steps: [testStep(undo, { undo })], footprint: { clusterId: 'test', targets: {}, members } },
  });

  test('nothing may end an instance that keeps a deleted volume, healthy or not', () => {
    const cluster = clusterWith({ 'worker-4': { deletedOnExit: 'pvc', ready: false } });
    const denied = ['deny data.worker-4 GUARD_DATA_LOSS volume-deletion-pending worker-4,pvc'];
    for (const action of [restart, drain, scale(5), actionOn('instance.stop', 'worker-4')])
      expect(checksOf(action, cluster)).toEqual(denied);
    expect(checksOf(scale(7), cluster, undoing(scale(5)))).toEqual(denied);
    for (const action of [scale(7), actionOn('instance.restart', 'worker-3')])
      expect(checksOf(action, cluster)).toEqual([]);
  });

  test('giving up a ready instance asks if its replacement may not start', () => {
    const cluster = (ready: boolean) => clusterWith({ 'worker-4': { replacementRisk: 'quota', ready } });
    for (const action of [restart, drain]) {
      expect(checksOf(action, cluster(true))).toEqual([
        'ask replacement.worker GUARD_STATE_UNKNOWN replacement-may-not-start worker,quota',
      ]);
      expect(checksOf(action, cluster(false))).toEqual([]);
    }
    expect(checksOf(actionOn('workload.restart', 'worker'), cluster(true))).toEqual([]);
  });

  test('a scale-in is denied if it deletes volumes', () => {
    const lowered = actionOn('workload.set-autoscaler', 'worker', { floor: 1, ceiling: 5 });
    expect(checksOf(lowered, clusterWith(deleting))).toEqual(lost);
    expect(checksOf(scale(5), clusterWith(deleting))).toEqual(lost);
    expect(checksOf(scale(6), clusterWith(deleting))).toEqual([]);
    expect(checksOf(scale(5), clusterWith({ worker: { dataVolumes: ['data'] } }))).toEqual([]);
  });

  test('the undo of a scale-out deletes only the volumes of replicas that never started', () => {
    const undo = undoing(
      scale(5),
      [1, 2, 3, 4, 5].map((n) => `worker-${n}`),
    );
    expect(checksOf([], clusterWith(deleting), undo)).toEqual(lost);
    expect(checksOf([], clusterWith({ ...deleting, 'worker-6': { state: 'pending' } }), undo)).toEqual([]);
  });

  test('replacing an instance with only ephemeral data asks once, unless it does not run', () => {
    const worker = { ephemeralData: ['data'] };
    for (const action of [drain, restart, actionOn('workload.restart', 'worker')])
      expect(checksOf(action, clusterWith({ worker }))).toEqual([
        'ask ephemeral.worker GUARD_DATA_LOSS ephemeral-data-lost worker,data',
      ]);
    for (const state of ['stopped', 'pending'] as const)
      expect(checksOf(restart, clusterWith({ worker, 'worker-4': { state } }))).toEqual([]);
  });

  test.each([
    [['/app/orders.sqlite'], ['GUARD_DATA_LOSS']],
    [null, ['GUARD_STATE_UNKNOWN']],
    [[], []],
  ])('with %j in a container’s own layer, only an action that removes it gets %j', (layerFiles, codes) => {
    const cluster = clusterWith({ 'worker-4': { layerFiles } });
    const codesOf = (action: ActionSpec) => checksOf(action, cluster).map((check) => check.split(' ')[2]);
    const back = actionOn('workload.rollback', 'worker', { toVersion: 'v0' });
    expect([back, scale(5)].map(codesOf)).toEqual([codes, codes]);
    expect([restart, scale(7), rollback].flatMap(codesOf)).toEqual([]);
  });

  test.each([
    [null, 'requested', false],
    [null, 'approved', true],
    [['/app/orders.sqlite'], 'requested', true],
  ] as const)('layer files that become %j withdraw an approval that is %s: %s', (layerFiles, state, isWithdrawn) => {
    const code = reasonCodeFor({
      actions: [actionOn('workload.rollback', 'worker', { toVersion: 'v0' })],
      facts: { inventory: clusterWith({ 'worker-4': { layerFiles } }) },
      approval: testApproval({ covers: [], state }),
    });
    expect(code === 'GUARD_NEW_CONSEQUENCE').toBe(isWithdrawn);
  });

  test('a rollback over a writable volume asks; its undo and a restart do not', () => {
    expect(checksOf(rollback, clusterWith(written))).toEqual(older);
    expect(checksOf(rollback, clusterWith({ gateway: { dataVolumes: [] } }))).toEqual([]);
    expect(checksOf([], clusterWith(written), undoing(rollback))).toEqual([]);
    expect(checksOf(actionOn('workload.restart', 'gateway'), clusterWith(written))).toEqual([]);
  });

  test('so does a revert, unless the engine reports that the same program keeps running', () => {
    const checks = ({ action, ...more }: ReturnType<typeof revertWith>) => checksOf(action, clusterWith(written, more));
    const own = { entity: rollback.target, rolledIds: ['gateway'] };
    for (const revert of [
      revertWith({}, { rolledIds: ['gateway'] }),
      revertWith(null, own),
      revertWith({ dataVolumes: ['pvc'] }, own),
    ])
      expect(checks(revert)).toEqual(older);
    expect([checks(revertWith({})), checks(revertWith({}, own))]).toEqual([[], []]);
  });

  test('an approval from before a job lost its checkpoint does not cover a restart from nothing', () => {
    const jobs = clusterWith({}).jobs.map((job) => ({ ...job, resumesFrom: { kind: 'nothing' } as const }));
    const given = { actions: [actionOn('job.restart', 'job-1')], facts: { inventory: clusterWith({}, { jobs }) } };
    expect(reasonCodeFor({ ...given, approval: testApproval({ covers: [] }) })).toBe('GUARD_NEW_CONSEQUENCE');
  });

  test('an approval covers only what its request named', () => {
    const given = { actions: [rollback], facts: { inventory: clusterWith(written) } };
    const input = guardInputFor(given);
    const { covers = [] } = requestApproval(input.plan, decideVerdict(input), noonMs);
    expect(covers).toEqual(['stateAfter.version.gateway older-version-on-data']);
    for (const approval of [testApproval({ covers }), testApproval()])
      expect(verdictFor({ ...given, approval })).toBe('auto any');
    const approval = testApproval({ covers: [] });
    expect([verdictFor({ ...given, approval }), reasonCodeFor({ ...given, approval })]).toEqual([
      'deny newConsequence',
      'GUARD_NEW_CONSEQUENCE',
    ]);
    const { action, ...more } = revertWith({ readers: ['Job new'] });
    expect(reasonCodeFor({ actions: [action], facts: { inventory: clusterWith({}, more) }, approval })).not.toBe(
      'GUARD_NEW_CONSEQUENCE',
    );
  });
});

describe('references', () => {
  const values = Object.values(reference);
  const dangles = `deny reference.Deployment/checkout GUARD_DANGLING_REFERENCE reference-would-dangle ${values}`;
  const unknown = `ask unchecked.Deployment/checkout GUARD_STATE_UNKNOWN reference-unchecked ${values}`;
  const mentioned = `auto unchecked.Deployment/checkout null reference-unchecked ${values}`;
  const down = { 'gateway-1': { ready: false } };

  test('a revert names the other readers, and is denied if one would break', () => {
    const checks = ({ action, ...more }: ReturnType<typeof revertWith>, changes = {}) =>
      checksOf(action, clusterWith(changes, more));
    expect(checks(revertWith({ readers: ['a', 'b'], dangling: [reference] }))).toEqual([
      dangles,
      'auto readers null read-by settings,a,b',
    ]);
    expect(checks(revertWith({ unchecked: [reference] }))).toEqual([unknown]);
    const own = revertWith({ unchecked: [reference] }, { entity: rollback.target, rolledIds: ['gateway'] });
    expect([checks(own), checks(own, down)]).toEqual([[unknown], [mentioned]]);
  });

  test('a rollback needs what its template names, but the unknown keeps nothing down', () => {
    const earlier = (found: object, previousVersion = 'v0') => ({
      gateway: { previousVersion, afterRollback: { dangling: [], unchecked: [], ...found } },
    });
    expect(checksOf(rollback, clusterWith(earlier({})))).toEqual([]);
    expect(checksOf(rollback, clusterWith(earlier({ dangling: [reference] })))).toEqual([dangles]);
    expect(checksOf(actionOn('workload.restart', 'gateway'), clusterWith(earlier({ dangling: [reference] })))).toEqual(
      [],
    );
    expect(checksOf(rollback, clusterWith(earlier({ unchecked: [reference] })))).toEqual([unknown]);
    expect(checksOf(rollback, clusterWith({ ...earlier({ unchecked: [reference] }), ...down }))).toEqual([mentioned]);
    expect(checksOf(rollback, clusterWith(earlier({}, 'other')))).toEqual([
      'ask unchecked.gateway GUARD_STATE_UNKNOWN version-unchecked gateway,v0',
    ]);
  });

  test('a ready instance is not replaced by one that cannot start', () => {
    const [gateway, evict] = [{ missingReferences: [reference] }, actionOn('node.drain', 'node-6')];
    for (const version of ['v1', null])
      expect(checksOf(evict, clusterWith({ gateway, 'gateway-1': { version } }))).toEqual([
        dangles.replace('would-dangle', 'dangles'),
      ]);
    expect(checksOf(evict, clusterWith({ gateway, 'gateway-1': { version: 'v0' } }))).toEqual([]);
    expect(checksOf(evict, clusterWith({ gateway, ...down }))).toEqual([]);
    expect(checksOf(rollback, clusterWith({ gateway }))).toEqual([]);
  });
});

test.each([drain, restart, rollback])(
  '$name has no known consequence for what the inventory does not list',
  (action) => {
    for (const missing of [{ workloads: [] }, { instances: [] }, { nodes: [] }])
      expect(
        checkStateAfter(guardContextFor({ actions: [action], facts: { inventory: clusterWith({}, missing) } })),
      ).toEqual([]);
  },
);

test('an empty node that is down may be drained', () => {
  expect(checksOf(drain, clusterWith({ 'node-4': { state: 'not-ready' }, 'worker-4': { nodeId: 'node-5' } }))).toEqual(
    [],
  );
});

test('a reboot leaves a node open, and so does the isolation of an instance with its name', () => {
  const inventory = clusterWith({ 'worker-4': { localVolume: 'pv', placement }, 'worker-5': { id: 'node-4' } });
  for (const first of [actionOn('node.reboot', 'node-4'), actionOn('instance.isolate', 'node-4')])
    expect(checksOf([first, restart], inventory)).toEqual([]);
});

test('a consequence that the approval does not cover is named', () => {
  const why = statement('node-partly-watched', { node: 'node-4' });
  const check = failedCheck('stateAfter.node.node-4', 'ask', 'GUARD_STATE_UNKNOWN', why);
  expect(
    checkApprovalCovers(
      [{ ...check, name: 'mode', code: 'GUARD_MODE', why: statement('mode-propose') }, check],
      guardContextFor({ approval: testApproval({ covers: [] }) }),
    ),
  ).toEqual([denying('newConsequence', 'GUARD_NEW_CONSEQUENCE', statement('new-consequence', { why }))]);
});
