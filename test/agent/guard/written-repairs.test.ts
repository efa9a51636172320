import { describe, expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { describeFootprintChange, planFootprintOf } from '../../../agent/guard/footprint.ts';
import { consequencesToApprove } from '../../../agent/guard/limits/state-after.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Instance, Inventory, Workload } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Plan } from '../../../model/plan.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  planFor,
  policyOf,
  policyWith,
  priorAction,
  testApproval,
  testCluster,
  testInstance,
  testStep,
} from './fixture.ts';
import { commandIn, settingOf, writtenProposal } from './written-action.ts';

const preset = (name: string, more = '') =>
  policyOf(
    `version: 1\nname: test\ntimezone: UTC\nextends: ${name}\npeople: { oncall: { users: ["unix:maria"] } }\n${more}`,
  );

/** The test cluster, and a database with one replica. */
function withStore(instance: Partial<Instance> = {}, workload: Partial<Workload> = {}): Inventory {
  const { workloads, instances } = testCluster();
  const db = {
    ...workloads[0]!,
    id: 'db',
    role: 'storage',
    desired: 1,
    isDataStore: true,
    dataVolumes: ['data'],
  } as const;
  return testCluster({
    workloads: [...workloads, { ...db, ...workload }],
    instances: [...instances, { ...testInstance('db-1', 'db', 'node-1'), ...instance }],
  });
}

function verdictOn(actions: readonly ActionSpec[], { plan, facts, ...given }: GuardCase = {}) {
  const proposal = writtenProposal(actions);
  return decideVerdict(
    guardInputFor({
      actions,
      policy: preset('autonomous@2'),
      plan: { proposal, origin: 'model', playbook: 'proposal', ...plan },
      facts: { inventory: withStore(), ...facts },
      ...given,
    }),
  );
}

const sql = commandIn('db-1', { script: 'psql -c "vacuum"' });
const look = commandIn('db-1', { isReading: true });
const restart = actionOn('instance.restart', 'db-1');
const setting = settingOf('db');
const db1 = { kind: 'instance', id: 'db-1' } as const;
const failures = (count: number, more = {}) =>
  Array.from({ length: count }, (_, index) =>
    priorAction({
      name: 'command.run',
      target: db1,
      decisionId: `D-${900 + index}`,
      atMs: noonMs - 2_000 * (count - index),
      outcome: 'failed',
      ...more,
    }),
  );

const repairs = [
  ['a command', [sql]],
  ['two commands in one container', [sql, commandIn('db-1')]],
  ['a command and a restart', [sql, restart]],
  ['a setting', [setting]],
  ['a setting and a command', [setting, sql]],
  ['steps on three workloads', [sql, settingOf('gateway'), commandIn('worker-1')]],
  ['a reading', [look, look, commandIn('worker-1', { isReading: true })]],
] as const;

describe.each(['ask@2', 'guarded@2', 'autonomous@2'])('under %s', (name) => {
  test.each(repairs)('%s asks, and runs once approved', (_, actions) => {
    expect(verdictOn(actions, { policy: preset(name) }).effect).toBe('ask');
    expect(verdictOn(actions, { policy: preset(name), approval: testApproval() }).effect).toBe('auto');
  });
});

test.each([
  ['ask', 'effect: auto, actions: [command.run, setting.change]'],
  ['deny', 'effect: auto, actions: ["*", "command.*", "setting.*"]'],
])('a written step gets %s from the rule %s', (effect, rule) => {
  const policy = policyWith({}, `replace:actionCatalogue: 5\nrules: [{ id: any, ${rule}, why: test }]`);
  for (const action of [sql, setting]) {
    expect(verdictOn([action], { policy }).effect).toBe(effect);
    expect(decideVerdict(guardInputFor({ actions: [action], policy, facts: { inventory: withStore() } })).effect).toBe(
      effect,
    );
  }
});

const everyId = new Set(withStore().instances.map(({ id }) => id));
const outage = [
  ['six failed commands just before', { history: failures(6) }],
  ['six failed restarts just before', { history: failures(6, { name: 'instance.restart' }) }],
  ['an open breaker', { openBreakers: new Map([['instance/db-1' as const, verbatimStatement('test')]]) }],
  ['every instance unhealthy', { unhealthyInstances: everyId }],
  ['most instances gone', { baselineInstances: 100 }],
  ['a fault that has just begun', { causeSinceMs: noonMs }],
  [
    'a restart by hand since the plan',
    { history: [priorAction({ by: 'person', name: null, target: db1, atMs: noonMs + 1 })] },
  ],
] as const;

describe.each(outage)('with %s', (_, facts) => {
  test.each(repairs)('%s can still be approved', (_, actions) => {
    expect(verdictOn(actions, { facts }).effect).toBe('ask');
    expect(verdictOn(actions, { facts, approval: testApproval() }).effect).toBe('auto');
  });
});

const hold = {
  entity: { kind: 'workload', id: 'db' } as const,
  untilMs: noonMs + 1,
  personId: 'p',
  why: verbatimStatement(''),
};
const denying = 'rules: [{ id: no, effect: deny, actions: ["*"], match: { holdsData: true }, why: test }]';

test.each<[string, GuardCase]>([
  ['stop', { facts: { stop: 'test' } }],
  ['holds', { facts: { holds: [hold] } }],
  ['no', { policy: preset('ask@2', denying) }],
  ['mode', { policy: preset('observe@2') }],
  ['supportedActions', { facts: { canBeDone: () => false } }],
])('%s refuses an approved repair and an approved reading', (rule, given) => {
  for (const action of [sql, setting, look])
    expect(verdictOn([action], { approval: testApproval(), ...given })).toMatchObject({ effect: 'deny', rule });
});

test('a repair that would break a quorum is refused', () => {
  const restarts = ['broker-1', 'broker-2'].map((id) => actionOn('instance.restart', id));
  expect(verdictOn([commandIn('broker-1'), ...restarts]).rule).toBe('limits.keepQuorum');
});

test('a menu step keeps its bounds beside a command', () => {
  expect(verdictOn([sql, actionOn('workload.scale', 'db', { to: 2 })]).effect).toBe('deny');
});

describe('a change budget that the owner has set', () => {
  const policy = preset('ask@2', 'limits: { changeBudget: { perTarget: 2 per 1h } }');

  test('binds a repair', () => {
    expect(verdictOn([sql], { policy, facts: { history: failures(2) } })).toMatchObject({
      effect: 'deny',
      rule: 'limits.changeBudget.perTarget',
    });
  });

  test('neither binds nor counts a reading', () => {
    expect(verdictOn([look], { policy, facts: { history: failures(2) } }).effect).toBe('ask');
    expect(verdictOn([sql], { policy, facts: { history: failures(2, { isReading: true }) } }).effect).toBe('ask');
  });
});

test('failed written commands do not open the breaker against a restart', () => {
  const history = failures(6, { target: { kind: 'instance', id: 'worker-1' } });
  const { checks } = decideVerdict(guardInputFor({ facts: { history } }));
  expect(checks.find(({ name }) => name === 'limits.breaker')?.ok).toBe(true);
});

test('only a repair waits for a plan that is running on its target', () => {
  const facts = { inFlight: [planFor([restart], withStore(), { decisionId: 'D-2' })] };
  expect(verdictOn([sql], { facts, approval: testApproval() }).rule).toBe('inFlight');
  expect(verdictOn([look], { facts, approval: testApproval() }).effect).toBe('auto');
});

test('an approval is used up by one run', () => {
  const history = failures(1, { decisionId: 'D-1' });
  expect(verdictOn([sql], { facts: { history }, approval: testApproval() }).effect).toBe('ask');
});

test('the approver is told of a command whose result is not known', () => {
  const { effect, checks } = verdictOn([sql], { facts: { history: failures(1, { isUnanswered: true }) } });
  expect([effect, checks.some(({ code }) => code === 'GUARD_UNKNOWN_RESULT')]).toEqual(['ask', true]);
});

test('a restart of its container does not make a written repair stale, but its removal does', () => {
  const later = withStore({ generation: 'later' });
  expect(describeFootprintChange(planFootprintOf([sql, restart], withStore()), later)).toBeNull();
  expect(describeFootprintChange(planFootprintOf([restart], withStore()), later)?.code).toBe('target-changed');
  expect(describeFootprintChange(planFootprintOf([sql], withStore()), testCluster())?.code).toBe('target-changed');
});

test('the approval still covers the restart if the command has brought the store back', () => {
  const down = {
    inventory: withStore({ state: 'crash-looping', ready: false }),
    unhealthyInstances: new Set(['db-1']),
  };
  const covers = consequencesToApprove(verdictOn([sql, restart], { facts: down }).checks);
  expect(verdictOn([sql, restart], { approval: testApproval({ covers }), stepIds: ['s2'] }).effect).toBe('auto');
});

test('a setting of an only replica can be taken back, also in a storm', () => {
  const undo = { ...setting, params: { ...setting.params, restore: 'before' } } as ActionSpec;
  const plan = { steps: [testStep(setting, { undo })] };
  for (const facts of [{}, { unhealthyInstances: everyId }])
    expect(verdictOn([setting], { plan, facts, purpose: 'undo', approval: testApproval() }).effect).toBe('auto');
});

describe('the restart of a data store that serves', () => {
  const move = (source: 'model' | 'guess' | 'fact') => ({ source, why: verbatimStatement('test') });
  const proposal = (source: 'model' | 'person' | 'mcp') => ({ source, by: null, reason: null, steps: [], clears: [] });
  const verdictIf = (plan: Partial<Plan>, given: GuardCase = {}) =>
    decideVerdict(
      guardInputFor({
        actions: [restart],
        policy: preset('autonomous@2'),
        plan,
        facts: { inventory: withStore() },
        ...given,
      }),
    );

  test.each<[string, Partial<Plan>]>([
    ['a playbook', {}],
    ['a measurement', { move: move('fact') }],
    ['the model’s choice', { origin: 'model', move: move('model') }],
    ['the model’s proposal', { origin: 'model', proposal: proposal('model') }],
    ['a person', { origin: 'person', proposal: proposal('person') }],
  ])('asks with its danger if it comes from %s', (_, plan) => {
    const { effect, checks } = verdictIf(plan);
    expect(effect).toBe('ask');
    expect(checks.find(({ name }) => name === 'stateAfter.dataStore.db')).toMatchObject({ effect: 'ask' });
    expect(verdictIf(plan, { approval: testApproval() }).effect).toBe('auto');
  });

  test('is denied as a guess of the rules, and under a policy that allows no downtime', () => {
    expect(verdictIf({ move: move('guess') }).effect).toBe('deny');
    expect(verdictIf({ trust: 'pushed' }).effect).toBe('deny');
    expect(verdictIf({}, { policy: preset('ask@2', 'limits: { allowDowntime: [web] }') }).effect).toBe('deny');
  });

  test('warns that a store without a volume may lose its data', () => {
    const { checks } = verdictIf({}, { facts: { inventory: withStore({}, { dataVolumes: [] }) } });
    expect(renderStatement(checks.find(({ name }) => name === 'stateAfter.dataStore.db')!.why)).toContain('may lose');
  });
});
