import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { ActionSpec } from '../../../../model/actions.ts';
import { hourMs } from '../../../../model/time.ts';
import { type Done, knowledgeOf, recordsOf, scale } from '../../give-back/journal.ts';
import { actionOn, type GuardCase, noonMs, policyWith, priorAction, testCluster, verdictFor } from '../fixture.ts';

const cluster = testCluster();
const inventory = testCluster({ nodes: cluster.nodes.map((one) => ({ ...one, cordoned: one.id === 'node-1' })) });
const { desired } = cluster.workloads.find(({ id }) => id === 'worker')!;
const policy = policyWith({}, 'giveBack: true');
const out = { spec: scale(desired), undo: scale(desired - 1) };
const cordon = { spec: actionOn('node.cordon', 'node-1'), undo: actionOn('node.uncordon', 'node-1') };
const shedding = (ratio: number) => actionOn('traffic.shed', 'worker', { ratio });
const shed = { spec: shedding(0.5), undo: shedding(0) };
const quota = (bytesPerS: number | null) =>
  actionOn('traffic.limit-client', cluster.replicaGroups[0]!.id, { clientId: 'a', bytesPerS });
const touched = ({ target }: ActionSpec, agoMs = hourMs, by: 'person' | 'agent' = 'person') => ({
  facts: { history: [priorAction({ by, target, atMs: noonMs - agoMs })] },
});

function verdict(done: Done, { facts, ...given }: GuardCase = {}) {
  const { ledger } = knowledgeOf(recordsOf(done));
  return verdictFor({
    policy,
    actions: [done.undo!],
    plan: { kind: 'give-back' },
    facts: { inventory, ledger, ...facts },
    ...given,
  });
}

test.each<[string, Done, GuardCase?]>([
  ['replicas, down to the declared count', out],
  ['a cordon', cordon],
  ['shed load', shed],
  ['a node that an operator worked on before', cordon, touched(cordon.spec, hourMs + 1)],
  ['a node that the agent worked on', cordon, touched(cordon.spec, hourMs, 'agent')],
  ['a node while an operator worked elsewhere', cordon, touched(out.spec)],
  ['replicas after a deploy', out, touched(out.spec)],
])('gives back %s', (_, done, given) => expect(verdict(done, given)).toBe('auto any'));

test.each<[string, Done, GuardCase?]>([
  ['going below the declared count', out, { actions: [scale(desired - 2)] }],
  ['a step that returns nothing', out, { actions: [scale(desired)] }],
  ['a count that has changed since', { ...out, spec: scale(desired + 1) }],
  ['an unknown declared count', { spec: out.spec }, { actions: [out.undo] }],
  ['another value than the declared one', shed, { actions: [shedding(0.7)] }],
  ['an operator’s cordon', { ...cordon, action: { wasInForce: true } }],
  ['a node under investigation', cordon, { facts: { underInvestigation: new Set(['node/node-1'] as const) } }],
  [
    'a cordon for an intrusion',
    {
      ...cordon,
      plan: { cause: { kind: 'runtime-alert' as never, entity: cordon.spec.target, confidence: 1, signals: 1 } },
    },
  ],
])('denies %s', (_, done, given) => expect(verdict(done, given)).toBe('deny giveBack'));

const withData = testCluster({ workloads: cluster.workloads.map((one) => ({ ...one, dataVolumes: ['data'] })) });

test.each<[string, Done, GuardCase?]>([
  ['replicas under an unchanged policy', out, { policy: policyWith() }],
  ['a cordon under an unchanged policy', cordon, { policy: policyWith() }],
  ['a change from before the upgrade', { ...cordon, isOld: true }],
  ['a proposed change', { ...out, plan: { kind: 'proposal' } }],
  ['replicas with data', out, { facts: { inventory: withData } }],
  ['a limit', { spec: quota(1), undo: quota(null) }],
  ['a node that an operator has worked on', cordon, touched(cordon.spec)],
])('asks about %s', (_, done, given) => expect(verdict(done, given)).toBe('ask giveBack'));

test.each(['values.yaml', 'rules.yaml', 'templates/_policy.tpl'])('the chart’s %s does not opt in', (file) => {
  expect(readFileSync(new URL(`../../../../charts/homeostat/${file}`, import.meta.url), 'utf8')).not.toContain(
    'giveBack',
  );
});

const budget = { changeBudget: '{ perTarget: 1 per 2h, perCluster: 1 per 2h }' };

test('a spent budget holds back replicas, and a node only without the opt-in', () => {
  const spent = (done: Done, more: string) =>
    verdict(done, { ...touched(done.spec, hourMs, 'agent'), policy: policyWith(budget, more) });
  expect(spent(out, 'giveBack: true')).toBe('deny limits.changeBudget.perTarget');
  expect(spent(cordon, 'giveBack: true')).toBe('auto any');
  expect(spent(cordon, '')).toBe('deny limits.changeBudget.perTarget');
});

test('a give-back uses neither the budget nor the cooldown of a remediation', () => {
  const history = [priorAction({ name: 'workload.scale', target: out.spec.target, planKind: 'give-back' })];
  expect(
    verdictFor({
      policy: policyWith(budget),
      actions: [scale(desired + 2)],
      plan: { cooldownMs: hourMs },
      facts: { history },
    }),
  ).toBe('auto any');
});

test.each([
  ['its own first call', 'D-7', 'auto any'],
  ['another plan', 'D-6', 'deny giveBack'],
] as const)('a count halfway back, after %s', (_, decisionId, expected) => {
  const history = [priorAction({ target: out.spec.target, decisionId, atMs: noonMs - hourMs })];
  const given = { plan: { kind: 'give-back', decisionId: 'D-7' }, facts: { history } } as const;
  expect(verdict({ ...out, spec: scale(desired + 1) }, given)).toBe(expected);
});
