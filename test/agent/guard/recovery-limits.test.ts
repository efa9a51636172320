import { describe, expect, test } from 'vitest';
import { policyOfTeam } from '../../../agent/policy/domain-policy.ts';
import { policyNotes } from '../../../agent/policy/policy-reader.ts';
import {
  actionsAddedAfter,
  catalogueVersionByAction,
  defaultActionCatalogueVersion,
} from '../../../model/actions/action-versions.ts';
import { actionOn, policyOf, priorAction, testCluster, verdictFor } from './fixture.ts';

const head = 'version: 1\nname: p\nmode: autonomous\ntimezone: UTC\npeople: { oncall: { users: ["unix:maria"] } }';
const policy = (text: string, rules = '{ id: start, effect: auto, actions: [instance.restart], why: t }') =>
  policyOf(`${head}\n${text}\nrules: [${rules}]`);
const open = (effect: string) => `{ cron: "* * * * *", lasts: 1h, effect: ${effect}, why: t }`;

const dead = new Set(['worker-1', 'worker-2']);
const inventory = testCluster({
  instances: testCluster().instances.map((one) => (dead.has(one.id) ? { ...one, state: 'stopped' } : one)),
});
const history = [priorAction({ atMs: priorAction().atMs - 700_000 })];
const recovery = {
  actions: [...dead].map((id) => actionOn('instance.restart', id)),
  facts: { inventory, history, unhealthyInstances: dead },
};

describe('a recovery', () => {
  test.each([
    ['', 'auto start'],
    ['limits: { targetsAtOnce: 1 }', 'deny limits.targetsAtOnce'],
    ['limits: { targetsAtOnce: 1, recovery: { atFirst: 5 } }', 'deny limits.targetsAtOnce'],
    ['limits: { targetsAtOnce: 1, recovery: { setAside: [targetsAtOnce] } }', 'auto start'],
    ['limits: { changeBudget: { perCluster: 9 per 1h } }', 'auto start'],
    ['limits: { changeBudget: { perTarget: 1 per 30m } }', 'deny limits.changeBudget.perTarget'],
    ['limits: { fixable: { unhealthyOver: "10%", atLeast: 2 } }', 'ask limits.fixable'],
    [`windows: { a: ${open('deny')} }`, 'deny windows.a'],
    [
      `windows: { a: ${open('deny')}, b: ${open('ask')} }\nlimits: { recovery: { setAside: [windows.a] } }`,
      'ask windows.b',
    ],
    [`windows: { a: ${open('deny')} }\nlimits: { recovery: { keep: [storm] } }`, 'deny windows.a'],
    [`windows: { a: ${open('deny')} }\nlimits: { recovery: { keep: [storm], setAside: [] } }`, 'deny windows.a'],
    ['limits: { recovery: { keep: [targetsAtOnce], setAside: [targetsAtOnce] } }', 'deny limits.targetsAtOnce'],
  ])('under %j is %s', (text, expected) => {
    expect(verdictFor({ ...recovery, policy: policy(text) })).toBe(expected);
  });

  test.each([
    ['{ keep: [] }', `windows: { a: ${open('deny')} }`, 'deny platform.windows.a'],
    ['{ setAside: [targetsAtOnce] }', 'limits: { targetsAtOnce: 1 }', 'deny platform.limits.targetsAtOnce'],
    ['{}', 'limits: { targetsAtOnce: 1, recovery: { setAside: [targetsAtOnce] } }', 'auto start'],
    ['{ setAside: [targetsAtOnce] }', 'mode: autonomous', 'auto start'],
  ])('in a cluster with recovery: %s, under a second policy with %j, is %s', (own, text, expected) => {
    const ofCluster = policy(`limits: { recovery: ${own} }`);
    const platform = policyOfTeam(ofCluster, { id: '', policy: text });
    expect(verdictFor({ ...recovery, policy: ofCluster, platform })).toBe(expected);
  });
});

describe('a wildcard', () => {
  const all = (effect: string) => `{ id: all, effect: ${effect}, actions: ["*"], why: t }`;
  const named = '{ id: named, effect: auto, actions: [workload.pause-rollout], why: t }';

  test.each([
    ['actionCatalogue: 1', all('auto'), 'deny default'],
    ['actionCatalogue: 1', all('ask'), 'deny default'],
    ['actionCatalogue: 1', `${all('auto')}, ${named}`, 'auto named'],
    ['actionCatalogue: 1', `${all('ask')}, ${named}`, 'ask all'],
    ['actionCatalogue: 1', `${all('deny')}, ${named}`, 'deny all'],
    ['actionCatalogue: 2', all('auto'), 'auto all'],
    ['', all('auto'), 'auto all'],
  ])('with %j and %s, an action of catalogue 2 gets %s', (text, rules, expected) => {
    expect(verdictFor({ policy: policy(text, rules), actions: [actionOn('workload.pause-rollout', 'worker')] })).toBe(
      expected,
    );
  });

  test('grants no action that is added to the catalogue: give a new action the next version', () => {
    const count = (version: number) =>
      Object.values(catalogueVersionByAction).filter((since) => since === version).length;
    expect([count(1), count(2), defaultActionCatalogueVersion]).toEqual([23, 15, 2]);
    expect(Math.min(...Object.values(catalogueVersionByAction))).toBe(1);
    expect(policy('', all('auto')).rules[0]!.grants.size).toBe(38);
  });

  test('gets a lint note that lists the actions it does not grant', () => {
    const [warning, ...more] = policyNotes(policy('actionCatalogue: 1', all('auto')), 'p.yaml');
    expect(warning).toMatchObject({
      where: expect.stringMatching(/^p.yaml:7:/),
      message: expect.stringContaining(actionsAddedAfter(1).join(', ')),
    });
    expect(more).toEqual([]);
    expect(policyNotes(policy('', all('auto')), 'p.yaml').at(-1)?.hint).toContain('actionCatalogue: 1');
    expect(policyNotes(policy('', all('deny')), 'p.yaml')).toEqual([]);
  });
});

test('lint names each limit that blocks recovery, with its line and the fix', () => {
  const text = `limits:\n  targetsAtOnce: 1\n  storm: { atLeast: 3 }\n  keepHealthy: { worker: 2 }\n  recovery: { setAside: [storm] }\nwindows:\n  freeze: ${open('deny')}`;
  expect(policyNotes(policy(text), 'p.yaml').map(({ where, hint }) => `${where} ${hint}`)).toEqual([
    'p.yaml:7:18 if that is not intended, add targetsAtOnce to limits.recovery.setAside',
    'p.yaml:12:11 if that is not intended, add windows.freeze to limits.recovery.setAside',
  ]);
});
