import { describe, expect, test } from 'vitest';
import { failedCheck, passedCheck } from '../../../../agent/guard/check.ts';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import type { RolloutFacts } from '../../../../agent/guard/facts.ts';
import {
  checkPatching,
  isPatchUnderWay,
  needsRolloutApproval,
  rolloutApproval,
  rolloutFacts,
} from '../../../../agent/guard/limits/patching.ts';
import { checkFootprint } from '../../../../agent/guard/limits/targets.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import type { ActionName } from '../../../../model/actions.ts';
import type { HostPackages, PackageVersion } from '../../../../model/patching/patch.ts';
import type { PlannedUpdate, Rollout, RolloutHost } from '../../../../model/patching/rollout.ts';
import { type Statement, statement, verbatimStatement } from '../../../../model/statement.ts';
import { action } from '../../../views/records.ts';
import { asking, denying, guardContextFor, passing } from '../expected-checks.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  planFor,
  policyWith,
  priorAction,
  testApproval,
  testCluster,
  testStep,
} from '../fixture.ts';

const update = (name: string, isKernel = false) =>
  ({ package: name, installed: '1', candidate: '2', isKernel }) as PlannedUpdate;
const host: RolloutHost = {
  nodeId: 'node-4',
  zoneId: 'zone-a',
  wave: 1,
  isLeader: false,
  updates: [update('ssl'), update('zip')],
  canRollBack: true,
  state: 'patching',
  sinceMs: 0,
  why: null,
  decisionIds: ['D-7', 'D-8', 'D-1'],
  attempts: 1,
  beganAtMs: 0,
  patchedAtMs: null,
  watched: {},
};
const entity = { kind: 'node', id: 'node-4' } as const;
const plan = { kind: 'patch', cause: { kind: 'planned-patch', entity, confidence: 1, signals: 1 } } as const;
const patch = (to = '2', names = ['ssl', 'zip'], id = 'node-4') =>
  actionOn('node.patch', id, { changes: names.map((name) => ({ package: name, from: to === '1' ? '2' : '1', to })) });
const fetched = (...names: string[]) =>
  testCluster({
    hostPackages: [
      {
        nodeId: 'node-4',
        fetched: names.map((name) => ({ package: name, version: '1' })) as readonly PackageVersion[],
      } as HostPackages,
    ],
  });
const patching = (settings: string) => ({ policy: policyWith({}, `patching: { ${settings} }`) });

function contextOf(given: GuardCase = {}, more: Partial<RolloutFacts> = {}) {
  const rollout = { host, approval: null, asked: [], tookOut: () => false, ...more };
  return guardContextFor({
    actions: [patch()],
    ...patching(''),
    ...given,
    plan: { ...plan, ...given.plan },
    facts: { inventory: fetched('ssl', 'zip'), rollout, ...given.facts },
  });
}
const checksOf = (...given: Parameters<typeof contextOf>) => checkPatching(contextOf(...given));
const passes = [passing('patching', statement('within-rollout'))];
const denied = (why: Statement) => [denying('patching', 'GUARD_PATCH_PLAN', why)];
const unplanned = (id = 'node-4') => denied(statement('not-in-rollout', { host: id }));

test('only the planned versions are installed, on the planned host, during a rollout', () => {
  expect(checksOf()).toEqual(passes);
  for (const one of [patch('3'), patch('1'), patch('2', ['ssl', 'other'])])
    expect(checksOf({ actions: [one] })).toEqual(unplanned());
  expect(checksOf({ actions: [patch('2', ['ssl'], 'node-5')] })).toEqual(unplanned('node-5'));
  expect(checkPatching(guardContextFor({ plan, actions: [patch()] }))).toEqual(unplanned());
});

test('a policy that changed since the rollout was planned stops a patch, but not its rollback', () => {
  const policy = policyWith();
  const rollback = { kind: 'patch-rollback', playbook: 'patch-rollback' } as const;
  expect(checksOf({ policy })).toEqual(denied(statement('patching-not-configured')));
  for (const [key, name] of [
    ['hosts', 'node-4'],
    ['packages', 'zip'],
  ] as const)
    expect(checksOf(patching(`${key}: { exclude: [${name}] }`))).toEqual(
      denied(statement('excluded-from-patching', { name })),
    );
  expect(checksOf({ policy, plan: rollback, actions: [patch('1')] })).toEqual(passes);
  expect(checksOf({ policy, plan: rollback })).toEqual(unplanned());
  expect(checksOf({ policy, purpose: 'undo', plan: { steps: [testStep(patch(), { undo: patch('1') })] } })).toEqual(
    passes,
  );
});

test('a package that is planned without a rollback asks, and does not excuse the others', () => {
  const partly = { host: { ...host, canRollBack: false, irreversible: ['zip'] } };
  expect(checksOf({ facts: { inventory: fetched('zip') } }, partly)).toEqual(
    denied(statement('rollback-not-fetched', { host: 'node-4' })),
  );
  expect(checksOf({ facts: { inventory: fetched('ssl') } }, partly).slice(1)).toEqual([
    asking(
      'patching.noRollback',
      'GUARD_PATCH_ASK',
      statement('no-rollback-asks', { host: 'node-4', packages: ['zip'] }),
    ),
  ]);
});

test('every old package must be on the host, or be fetched by the plan', () => {
  for (const inventory of [testCluster(), fetched('ssl')]) {
    expect(checksOf({ facts: { inventory } })).toEqual(denied(statement('rollback-not-fetched', { host: 'node-4' })));
    expect(
      checksOf({ facts: { inventory }, actions: [actionOn('node.fetch-packages', 'node-4', patch().params), patch()] }),
    ).toEqual(passes);
  }
});

test('a kernel, a missing rollback and `approval: always` each ask', () => {
  const risky = { ...host, canRollBack: false, updates: [...host.updates, update('linux', true)] };
  expect(checksOf({ ...patching('approval: always'), facts: { inventory: fetched() } }, { host: risky })).toEqual([
    ...passes,
    asking('patching.kernel', 'GUARD_PATCH_ASK', statement('kernel-asks')),
    asking('patching.noRollback', 'GUARD_PATCH_ASK', statement('no-rollback-asks', { host: 'node-4' })),
    asking('patching.approval', 'GUARD_PATCH_ASK', statement('rollout-always-asks')),
  ]);
});

test.each(['node.cordon', 'node.uncordon'] as const)("%s leaves an operator's cordon alone", (name) => {
  const facts = { inventory: testCluster({ nodes: testCluster().nodes.map((node) => ({ ...node, cordoned: true })) }) };
  const actions = [actionOn(name, 'node-4')];
  expect(checksOf({ actions, facts })).toEqual(denied(statement('cordoned-by-others', { host: 'node-4' })));
  expect(checksOf({ actions, facts }, { tookOut: () => true })).toEqual(passes);
  expect(checksOf({ actions })).toEqual(passes);
  expect(checksOf({ actions, facts: { inventory: testCluster({ nodes: [] }) } })).toEqual(passes);
  expect(
    checksOf({
      actions: [
        actionOn('node.drain', 'node-4'),
        actionOn('node.reboot', 'node-4'),
        actionOn('instance.throttle', 'worker-4'),
      ],
      facts,
    }),
  ).toEqual(passes);
});

describe("a rollout's approval", () => {
  const ask = (name: string) => failedCheck(name, 'ask', 'GUARD_RULE_ASK', verbatimStatement(''));
  const approval = testApproval();

  test('is requested for lasting reasons only', () => {
    const lasting = ['mode', 'platform.mode', 'rule.a', 'earned.a', 'patching.kernel'];
    expect(
      [...lasting, 'windows.model', 'windows.sale-mode'].filter((name) => needsRolloutApproval(ask(name))),
    ).toEqual(lasting);
    expect(needsRolloutApproval({ ...ask('mode'), effect: 'deny' })).toBe(false);
  });

  test('covers only what was asked, while it is valid', () => {
    const context = contextOf({}, { approval, asked: ['mode'] });
    expect(rolloutApproval(context, [ask('mode'), passedCheck('other', verbatimStatement(''))], approval.need)).toBe(
      approval,
    );
    expect(rolloutApproval(context, [ask('mode'), ask('other')], approval.need)).toBeNull();
    expect(rolloutApproval(context, [], { ...approval.need, need: 2 })).toBeNull();
    expect(rolloutApproval(contextOf(), [], approval.need)).toBeNull();
  });

  test('is read from the journal for a host of the running rollout, if it is for the same plan', () => {
    const own = planFor([patch()], testCluster(), plan);
    const factsOf = (more: Partial<Rollout>, given = approval, judged = own) => {
      const knowledge = createKnowledge();
      const verdict = { ...decideVerdict(guardInputFor()), checks: [ask('mode')] };
      for (const record of [own, verdict, given, { ...action, spec: actionOn('node.cordon', 'node-4') }])
        applyRecordToKnowledge(knowledge, record);
      knowledge.rollouts.set('R-1', {
        endedAtMs: null,
        hosts: [{ ...host, nodeId: 'node-1' }, host],
        approvalId: 'D-1',
        planHash: 'hash-1',
        ...more,
      } as Rollout);
      return rolloutFacts(knowledge, judged).rollout;
    };
    expect([factsOf({}), factsOf({})!.tookOut(entity)]).toMatchObject([{ host, approval, asked: ['mode'] }, true]);
    expect(factsOf({ approvalId: null })).toMatchObject({ approval: null, asked: [] });
    for (const facts of [factsOf({ planHash: 'other' }), factsOf({}, testApproval({ state: 'revoked' }))])
      expect(facts!.approval).toBeNull();
    for (const facts of [factsOf({ endedAtMs: 1 }), factsOf({ hosts: [] }), factsOf({}, approval, planFor([patch()]))])
      expect(facts).toBeUndefined();
  });
});

test('a patch is under way once its own plan has done more than fetch packages', () => {
  const done = (name: ActionName) => ({
    facts: { history: [priorAction(), priorAction({ decisionId: 'D-1', name })] },
  });
  const contexts = [
    contextOf(done('node.cordon')),
    contextOf(done('node.fetch-packages')),
    guardContextFor(done('node.cordon')),
  ];
  expect(contexts.map(isPatchUnderWay)).toEqual([true, false, false]);
});

test('outside a rollout, a package that the host does not list is still bound by the exclusions', () => {
  const context = guardContextFor({ actions: [patch()], ...patching('packages: { exclude: [zip] }') });
  expect(checkPatching(context)).toEqual(denied(statement('excluded-from-patching', { name: 'zip' })));
});

describe('outside a rollout', () => {
  const undoable = testStep(patch(), { undo: patch('1') });
  const namesOf = (given: GuardCase) =>
    checkPatching(guardContextFor({ ...patching(''), plan: { steps: [undoable] }, ...given })).map(({ name }) => name);

  test.each([
    ['zip', ['patching.kernel']],
    ['linux', []],
  ])("the host's list says whether a package is a kernel: %s", (name, expected) => {
    const hostPackages = [{ nodeId: 'node-4', updates: [update(name, true)] }] as unknown as HostPackages[];
    expect(namesOf({ facts: { inventory: testCluster({ hostPackages }) } })).toEqual(expected);
  });

  test("only the patch's own undo is a rollback", () => {
    const cordon = actionOn('node.cordon', 'node-4');
    expect(namesOf({ plan: { steps: [testStep(cordon), undoable] } })).toEqual([]);
    expect(
      namesOf({
        plan: { steps: [testStep(cordon, { undo: actionOn('node.uncordon', 'node-4') }), testStep(patch())] },
      }),
    ).toEqual(['patching.noRollback']);
  });

  test('a patch needs the `patching:` section, and its undo no approval', () => {
    expect(checkPatching(guardContextFor({ actions: [patch()] }))).toEqual(
      denied(statement('patching-not-configured')),
    );
    expect(namesOf({ purpose: 'undo', ...patching('approval: always') })).toEqual([]);
  });
});

test('the footprint binds a patch only until it has begun', () => {
  const footprint = planFor([]).footprint;
  const facts = { history: [priorAction({ decisionId: 'D-1' })] };
  expect(checkFootprint(contextOf({ plan: { footprint }, facts }))).toEqual(
    passing('footprint', statement('footprint-holds')),
  );
  for (const context of [contextOf({ plan: { footprint } }), guardContextFor({ plan: { footprint }, facts })])
    expect(checkFootprint(context).code).toBe('GUARD_FOOTPRINT_CHANGED');
});
