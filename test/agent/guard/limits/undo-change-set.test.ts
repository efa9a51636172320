import { expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { planFootprintOf } from '../../../../agent/guard/footprint.ts';
import type { GuardContext } from '../../../../agent/guard/guard-input.ts';
import { checkReverts } from '../../../../agent/guard/limits/reverts.ts';
import { checkFootprint } from '../../../../agent/guard/limits/targets.ts';
import { undoPlanParts } from '../../../../agent/plan/undo/undo-plan.ts';
import type { RecordedChange } from '../../../../model/changes/recorded-change.ts';
import type { RollbackChange } from '../../../../model/changes/rollback-change.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { keepsVersionOnData } from '../../../../model/plans/state-after.ts';
import { hasTemplate, verbatimStatement } from '../../../../model/statement.ts';
import { recordedChange } from '../../recorded-change.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  policyWith,
  priorAction,
  testCluster,
  verdictFor,
} from '../fixture.ts';
import { revertWith } from '../state-after/cluster.ts';

interface Given {
  readonly limits?: Record<string, string>;
  readonly facts?: GuardCase['facts'];
  readonly cluster?: Partial<Inventory>;
}

function verdictOn(recordedChanges: RecordedChange[], { limits, facts, cluster }: Given = {}): string {
  const { steps, undoes } = undoPlanParts(recordedChanges);
  const rules = 'replace:rules: [{ id: any, effect: auto, actions: [change.revert], why: test }]';
  return verdictFor({
    policy: policyWith({ ...limits }, rules),
    actions: steps.map(({ action }) => action),
    plan: { undoes, inTurn: true },
    facts: { inventory: testCluster({ recordedChanges, ...cluster }), ...facts },
  });
}

const change = recordedChange('worker');
const { entity } = change;

test('an undo asks even under an auto rule, and does not wait for its author', () => {
  expect(verdictOn([change])).toMatch(/^ask /);
  const history = [priorAction({ by: 'person', atMs: change.atMs, target: entity })];
  expect(verdictOn([change], { facts: { history } })).toMatch(/^ask /);
});

test('the undo of a protection needs its opt-in', () => {
  const protecting = [{ ...change, protection: verbatimStatement('TLS') }];
  expect(verdictOn(protecting)).toBe('deny revertible');
  expect(verdictOn(protecting, { limits: { undoProtections: 'true' } })).toMatch(/^ask /);
});

test('a hold denies it', () => {
  const holds = [{ entity, untilMs: noonMs + 60_000, personId: 'unix:ivo', why: verbatimStatement('mine') }];
  expect(verdictOn([change], { facts: { holds } as never })).toBe('deny holds');
});

test('it stops once somebody else has written', () => {
  expect(verdictOn([{ ...change, ended: { how: 'overwritten', atMs: noonMs } }])).toBe('deny revertible');
});

test.each([
  ['version', ['older-version-on-data', 'templated']],
  ['setting', ['templated']],
] as const)(
  'the undo of a data store’s %s asks, and warns of a migration only for another version',
  (trait, warnings) => {
    const workloads = testCluster().workloads.map((one) => ({
      ...one,
      isDataStore: true as const,
      dataVolumes: ['data'],
    }));
    const recordedChanges = [{ ...change, traits: [trait] }];
    const { steps, undoes } = undoPlanParts(recordedChanges);
    const { effect, checks } = decideVerdict(
      guardInputFor({
        policy: policyWith({}, 'replace:rules: [{ id: any, effect: auto, actions: [change.revert], why: test }]'),
        actions: steps.map(({ action }) => action),
        plan: { undoes },
        facts: { inventory: testCluster({ recordedChanges, workloads }) },
      }),
    );
    expect(effect).toBe('ask');
    const found = checks.filter(({ code }) => code === 'GUARD_OLDER_VERSION').map(({ why }) => why);
    expect(found.map(({ code }) => code).sort()).toEqual(warnings);
    expect(found.some((why) => hasTemplate(why, keepsVersionOnData))).toBe(trait === 'setting');
  },
);

test('an only replica that is not listed is restarted only if it has been restarted with the change', () => {
  const limits = { keepHealthy: '{ gateway: 1 }', allowDowntime: '[worker]' };
  const loaded = [recordedChange('gateway', { loads: [{ workloadId: 'gateway', atMs: noonMs - 30_000 }] })];
  expect(verdictOn(loaded, { limits })).toMatch(/^ask /);
  expect(verdictOn([recordedChange('gateway')], { limits })).toBe('deny limits.keepHealthy');
  expect(verdictOn(loaded, { limits: { ...limits, allowDowntime: '[]' } })).toBe('deny limits.keepHealthy');
});

test('several workloads are restored together only if they fail', () => {
  const [changes, limits] = [[change, recordedChange('gateway')], { targetsAtOnce: '1' }];
  const unhealthyInstances = new Set(['worker-1', 'gateway-1']);
  expect(verdictOn(changes, { limits, facts: { unhealthyInstances } })).toMatch(/^ask /);
});

test.each([
  [true, /^ask /],
  [false, /^deny proposal/],
])('a model’s undo with modelMoves: %s gives %s', (modelMoves, verdict) => {
  const { steps, undoes } = undoPlanParts([change]);
  const rules = 'replace:rules: [{ id: any, effect: auto, actions: [change.revert], why: test }]';
  const proposal = { source: 'model', by: null, reason: null, steps: [], clears: [] } as const;
  const given: GuardCase = {
    policy: { ...policyWith({}, rules), modelMoves },
    actions: steps.map(({ action }) => action),
    plan: { kind: 'proposal', origin: 'model', proposal, undoes },
    facts: { inventory: testCluster({ recordedChanges: [change] }) },
  };
  expect(verdictFor(given)).toMatch(verdict);
});

test('workloads that are well take turns', () => {
  const changes = [change, recordedChange('gateway')];
  const limits = { targetsAtOnce: '1' };
  expect(verdictOn(changes, { limits })).toMatch(/^ask /);
});

test.each<[string, Partial<RecordedChange>, string, RegExp]>([
  ['an ordinary change', {}, 'false', /^auto /],
  ['a protection', { protection: verbatimStatement('TLS') }, 'false', /^deny revertible/],
  ['a protection, with its opt-in', { protection: verbatimStatement('TLS') }, 'true', /^ask stateAfter.protection/],
  ['a credential', { whyNot: verbatimStatement('credential') }, 'true', /^deny revertible/],
])('a revert has the bounds of an undo: %s', (_, more, undoProtections, verdict) => {
  const { action, revertibleChanges } = revertWith({});
  const recordedChanges = [recordedChange('gateway', { id: 'C-1', entity: action.target, ...more })];
  const policy = policyWith(
    { undoProtections },
    'replace:rules: [{ id: any, effect: auto, actions: [change.revert], why: test }]',
  );
  const inventory = testCluster({ revertibleChanges, recordedChanges });
  expect(verdictFor({ policy, actions: [action], facts: { inventory } })).toMatch(verdict);
});

test.each<[Partial<RollbackChange>, string]>([
  [{}, 'auto any'],
  [{ credentials: ['env.TOKEN'] }, 'ask stateAfter.credentials.worker'],
  [{ protections: [verbatimStatement('TLS')] }, 'ask stateAfter.protection.worker'],
  [{ toVersion: 'another' }, 'ask stateAfter.credentials.worker'],
])('a rollback with %j gives %s', (more, verdict) => {
  const rollbacks = [{ toVersion: 'old', fields: [], credentials: [], protections: [], ...more }];
  const workloads = testCluster().workloads.map((workload) => ({ ...workload, previousVersion: 'old', rollbacks }));
  const actions = [actionOn('workload.rollback', 'worker', { toVersion: 'old' })];
  expect(verdictFor({ policy: policyWith(), actions, facts: { inventory: testCluster({ workloads }) } })).toBe(verdict);
});

test.each([
  ['worker', true],
  ['gateway', false],
])('whether a worker may have changed after the undo of a configuration that %s reads', (reader, holds) => {
  const settings = recordedChange(reader, { id: 'C-settings', entity: { kind: 'resource', id: 'ConfigMap/settings' } });
  const before = testCluster({ recordedChanges: [settings, change] });
  const { steps } = undoPlanParts([settings, change]);
  const plan = {
    decisionId: 'D-7',
    steps,
    footprint: planFootprintOf(
      steps.map(({ action }) => action),
      before,
    ),
  };
  const inventory = { ...before, workloads: before.workloads.map((workload) => ({ ...workload, generation: 'next' })) };
  const history = [priorAction({ decisionId: 'D-7', target: settings.entity })];
  expect(checkFootprint({ plan, facts: { inventory, history } } as unknown as GuardContext).ok).toBe(holds);
});

test('the approver is told of a second change of the same object, which needs its own undo', () => {
  const notesFor = (recordedChanges: RecordedChange[]) => {
    const known = { plan: undoPlanParts(recordedChanges), facts: { inventory: testCluster({ recordedChanges }) } };
    return checkReverts({ ...known, targets: [], policy: { limits: {} } } as never);
  };
  expect(notesFor([change])).toEqual([]);
  expect(JSON.stringify(notesFor([change, { ...change, id: 'C-count' }]))).toContain('homeostat change undo C-count');
});
