import { expect, test } from 'vitest';
import type { GuardInput } from '../../../agent/guard/guard-input.ts';
import { explainPolicyForAction, guardInputForExplain } from '../../../agent/guard/policy-analysis/explain.ts';
import { type PolicyTestFacts, validateFactOverrides } from '../../../agent/policy/fact-overrides.ts';
import { settablePolicyFactNames } from '../../../agent/policy/policy-fixture.ts';
import { type ActionName, actionCatalogue } from '../../../model/actions.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { isStatement, statement } from '../../../model/statement.ts';
import { policyWith } from './fixture.ts';

/*
 * Compares the synthetic cluster of `policy explain` and the guard's verdicts on it with `golden/`, for every action
 * and settable fact. Update the files with `-u`, then review the diff.
 */

const policy = policyWith(
  {
    errorBudget: '{ slo: freshness, under: "25%" }',
    keepHealthy: '{ worker: "60%" }',
    storm: '{ unhealthyOver: 0.4 }',
  },
  `replace:rules:
  - { id: any, effect: auto, actions: ["*"], earned: { succeededMin: 5, lowerBound: 0.5 }, why: test }
  - { id: few, effect: ask, actions: [workload.scale], when: plan.to < 5.0, why: few are left }
windows:
  night: { cron: "0 22 * * *", lasts: 8h, effect: ask, why: one person on call }
`,
);

const actionNames = Object.keys(actionCatalogue) as ActionName[];

/** A non-default value for each settable fact. */
const nonDefaultFacts: PolicyTestFacts = {
  'target.role': 'worker',
  'target.workload': 'orders-worker',
  'target.namespace': 'shop',
  'target.holdsData': true,
  'incident.severity': 1,
  'target.node': 'node-7',
  'target.zone': 'zone-c',
  'target.site': 'edge',
  'target.healthy': false,
  'diagnosis.cause': 'memory-leak',
  'diagnosis.confidence': 0.5,
  'diagnosis.signals': 1,
  'diagnosis.lastedMs': 1_000,
  'plan.playbook': 'restart-leaking-worker',
  evidence: 'queried',
  'plan.evidence': 'saturation',
  'plan.origin': 'model',
  'plan.to': 3,
  'plan.change': 2,
  'plan.bytes': 2 ** 31,
  'data.ageMs': 7_200_000,
  'cluster.unhealthyRatio': 0.25,
  'errorBudget.ratio': 0.1,
  'record.succeeded': 1,
  'record.lowerBound': 0.25,
  'record.demoted': 'true',
  'rehearsal.recoversAlone': 0.75,
  'budget.usedOnTarget': 2,
  'budget.usedInCluster': 3,
  mode: 'propose',
  stop: true,
  paused: true,
  lease: false,
  held: true,
  someoneCanAnswer: false,
  'target.labels.team': 'orders',
  'target.labels["homeostat/protected"]': 'true',
  at: '2026-01-07T23:30',
};

test('every settable fact has a non-default test value', () => {
  const names = Object.keys(nonDefaultFacts).filter((name) => !name.startsWith('target.labels') && name !== 'at');
  expect(names.toSorted()).toEqual([...settablePolicyFactNames].toSorted());
});

test('the default fixture for each action matches the golden file', async () => {
  const [first, ...others] = actionNames.map((name) => [
    name,
    ...describeInput(guardInputForExplain(name, 'x', policy, {})!).split('\n'),
  ]);
  const different = others.map((lines) => lines.filter((line) => !first!.includes(line)));
  const descriptions = [first!, ...different].map((lines) => lines.join('\n'));
  await expect(`${descriptions.join('\n\n')}\n`).toMatchFileSnapshot('golden/calm-scenes.txt');
});

test('the effect of each fact on the fixture matches the golden file', async () => {
  const descriptions = (['workload.scale', 'instance.restart', 'node.drain', 'replica.rebalance'] as const).flatMap(
    (name) => {
      const defaults = describeInput(guardInputForExplain(name, 'x', policy, {})!).split('\n');
      return Object.entries({ ...nonDefaultFacts, 'plan.to ': 0, 'plan.change ': -3, 'plan.to  ': 12 }).map(
        ([fact, value]) => {
          const changed = describeInput(guardInputForExplain(name, 'x', policy, { [fact.trim()]: value })!).split('\n');
          return `${name}, ${fact.trim()} = ${value}\n${changed.filter((line) => !defaults.includes(line)).join('\n')}`;
        },
      );
    },
  );
  await expect(`${descriptions.join('\n\n')}\n`).toMatchFileSnapshot('golden/disturbed-scenes.txt');
});

test('plan.to and plan.change together determine the current replica count', () => {
  const desired = (set: PolicyTestFacts) =>
    guardInputForExplain('workload.scale', 'x', policy, set)?.facts.inventory.workloads.find(({ id }) => id === 'x')
      ?.desired;
  expect(
    [{ 'plan.to': 5, 'plan.change': 5 }, { 'plan.to': 5, 'plan.change': 6 }, { 'plan.to': 1 }].map(desired),
  ).toEqual([0, 11, 0]);
});

test.each([
  'instance.restart',
  'workload.scale',
  'node.drain',
  'replica.rebalance',
  'queue.pause-consumer',
  'job.restart',
] as const)('the explanations of %s match the golden file', async (name) => {
  const explained = Object.entries({ 'target.role ': 'worker', ...nonDefaultFacts }).map(([fact, value]) => {
    const answer = explainPolicyForAction(name, 'x', policy, { [fact.trim()]: value });
    if (!answer.ok) return JSON.stringify(answer.problems);
    const { effect, rule, why, checks, wouldBeAutoIf, approval } = renderForDisplay(answer.explanation);
    const failed = checks.filter(({ ok }) => !ok).map((one) => one.name);
    const need = approval === null ? '' : `; ${JSON.stringify(approval)}`;
    return `${fact} = ${value}: ${effect} ${rule}: ${why} [${failed}] of ${checks.length} <${wouldBeAutoIf.join(' | ')}>${need}`;
  });
  await expect(`${explained.join('\n')}\n`).toMatchFileSnapshot(`golden/explained-${name}.txt`);
});

test('an action outside the catalogue is denied by default, and the closest name is suggested', () => {
  const why = statement('no-such-action', { action: 'instance.restrat', near: 'instance.restart' });
  expect(explainPolicyForAction('instance.restrat', 'x', policy, {})).toEqual({
    ok: true,
    explanation: {
      effect: 'deny',
      rule: 'default',
      why,
      checks: [{ name: 'default', ok: false, why }],
      wouldBeAutoIf: [],
      approval: null,
    },
  });
  expect(explainPolicyForAction('zzzzzzzzzzzzzzz', 'x', policy, {})).toMatchObject({
    explanation: { why: statement('no-such-action', { action: 'zzzzzzzzzzzzzzz', near: null }) },
  });
  expect(guardInputForExplain('constructor', 'x', policy, {})).toBeNull();
  expect(guardInputForExplain('instance.restart', 'x', policy, { 'target.rol': 'worker' })).toBeNull();
});

test('each invalid fact is reported with a hint', () => {
  const set = {
    at: 'noon',
    'target.rol': 'worker',
    zzzzzzzzzzzzzz: 1,
    'target.role': 'king',
    'plan.to': '',
    'plan.change': true,
    'diagnosis.signals': 'two',
    stop: 'yes',
    constructor: 1,
  };
  expect(validateFactOverrides(set, 'UTC')).toEqual([
    {
      code: 'FACT_INSTANT',
      message: 'at: noon is not a time',
      where: 'at',
      hint: 'such as 2026-03-07T10:00 or 2026-03-07T10:00Z',
    },
    fact('target.rol', 'target.rol is not a fact that can be set', 'did you mean target.role?'),
    fact('zzzzzzzzzzzzzz', 'zzzzzzzzzzzzzz is not a fact that can be set', allFacts),
    fact(
      'target.role',
      'target.role: king is not one of: broker, worker, coordinator, storage, gateway',
      'did you mean target.role?',
    ),
    fact('plan.to', 'plan.to:  is not a number', 'did you mean plan.to?'),
    fact('plan.change', 'plan.change: true is not a number', 'did you mean plan.change?'),
    fact('diagnosis.signals', 'diagnosis.signals: two is not a number', 'did you mean diagnosis.signals?'),
    fact('stop', 'stop: yes is neither true nor false', 'did you mean stop?'),
    fact('constructor', 'constructor is not a fact that can be set', allFacts),
  ]);
  expect(explainPolicyForAction('instance.restart', 'x', policy, { stop: 'yes' })).toMatchObject({ ok: false });
  expect(validateFactOverrides({}, 'UTC')).toEqual([]);
});

const allFacts = `facts: ${settablePolicyFactNames.join(', ')}, target.labels.NAME`;

function fact(where: string, message: string, hint: string) {
  return { code: 'FACT', message, where, hint };
}

/** One line per part of the input. Instances that differ only in their id are listed once. */
function describeInput(input: GuardInput): string {
  const { plan, facts, effectiveRecord, policy: asIf, ...rest } = input;
  const { inventory, ...others } = facts;
  const instances = new Map<string, string[]>();
  for (const { id, ...same } of inventory.instances) {
    const key = JSON.stringify(same);
    instances.set(key, [...(instances.get(key) ?? []), id]);
  }
  const parts = {
    ...rest,
    policyMode: asIf.mode,
    ...plan,
    ...others,
    ...inventory,
    effectiveRecord: [...(effectiveRecord ?? [])],
    instances: [...instances].map(([same, ids]) => `${ids.length} from ${ids[0]} to ${ids.at(-1)}: ${same}`),
  };
  return Object.entries(parts)
    .map(([key, value]) => `  ${key}: ${JSON.stringify(value, asList)}`)
    .join('\n');
}

function asList(_key: string, value: unknown): unknown {
  if (isStatement(value)) return renderStatement(value);
  return value instanceof Set || value instanceof Map ? [...value] : value;
}
