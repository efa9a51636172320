import { expect, test } from 'vitest';
import { decideVerdictWithoutHints } from '../../../agent/guard/decide.ts';
import { decodeJournalRows, emptyJournalHead, sealJournalRows } from '../../../agent/knowledge/hash-chain.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { parseKnowledge, serializeKnowledge } from '../../../agent/knowledge/snapshot.ts';
import type { Plan } from '../../../model/plan.ts';
import { type PlanKind, planKinds } from '../../../model/plans/plan-kind.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  planFor,
  policyWith,
  priorAction,
  testStep,
  verdictFor,
} from './fixture.ts';

test.each([
  ['instance-crash', 'capacity-replace-node', 'remediation', undefined],
  ['planned-capacity', 'capacity-up', 'capacity', 'queried'],
  ['planned-capacity', 'capacity-replace-node', 'node-replacement', undefined],
  ['planned-patch', 'patch-rollback', 'patch-rollback', undefined],
])('an older release’s plan for %s by %s is read as %s', (cause, playbook, kind, trust) => {
  const plan = planFor([]);
  const old = { ...plan, playbook, cause: { ...plan.cause, kind: cause }, kind: undefined, trust } as unknown as Plan;
  const expected = { ...old, kind, trust: trust ?? 'engine' };
  const [row] = decodeJournalRows([sealJournalRows(emptyJournalHead, 1, [old])[0]!.stored], emptyJournalHead);
  expect(row!.record).toEqual(expected);
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, old);
  expect(parseKnowledge(serializeKnowledge(knowledge)).decisions.get('D-1')!.plan).toEqual(expected);
});

test('a plan of an unknown kind is denied', () => {
  expect(verdictFor({ plan: { kind: 'other' as PlanKind } })).toMatch(/^deny /);
});

const spent = { changeBudget: '{ perTarget: 1 per 1h, perCluster: 1000 per 1h }' };
const facts = { history: [priorAction()], causeSinceMs: noonMs };

test.each<[string, GuardCase, PlanKind[]]>([
  ['GUARD_STOP', { facts: { stop: 'test' } }, []],
  ['GUARD_PAUSED', { facts: { paused: verbatimStatement('test') } }, []],
  ['GUARD_MODE', { mode: 'observe' }, []],
  ['GUARD_MODE', { mode: 'propose' }, ['patch-rollback']],
  [
    'GUARD_HOLD_DOWN',
    { facts, policy: policyWith({ holdDown: '{ instance-crash: 1m }' }) },
    ['patch', 'patch-rollback', 'give-back'],
  ],
  ['GUARD_CHANGE_BUDGET', { facts, policy: policyWith(spent) }, ['patch-rollback']],
  ['GUARD_CHANGE_BUDGET', { facts, policy: policyWith(spent, 'patching: {}') }, ['patch', 'patch-rollback']],
  [
    'GUARD_CHANGE_BUDGET',
    { facts, policy: policyWith(spent, 'capacity: {}') },
    ['capacity', 'node-capacity', 'node-scale-in', 'node-replacement', 'patch-rollback'],
  ],
])('%s spares only the listed kinds (case %#)', (code, given, spared) => {
  const checksOf = (kind: PlanKind) => decideVerdictWithoutHints(guardInputFor({ ...given, plan: { kind } })).checks;
  expect(planKinds.filter((kind) => checksOf(kind).every((check) => check.code !== code))).toEqual(spared);
});

test.each([
  ['hosts: { exclude: [node-4] }', true, 'deny patching'],
  ['packages: { exclude: [curl] }', true, 'deny patching'],
  ['hosts: { exclude: [node-5] }', true, 'auto any'],
  ['hosts: { exclude: [node-5] }', false, 'ask patching.noRollback'],
  ['approval: always', true, 'ask patching.approval'],
])('outside a rollout, a patch under %s (with undo: %s) gets %s', (section, hasUndo, expected) => {
  const patch = (from: string, to: string) =>
    actionOn('node.patch', 'node-4', { changes: [{ package: 'curl', from, to }] });
  const steps = [testStep(patch('1', '2'), { undo: hasUndo ? patch('2', '1') : null })];
  const policy = policyWith({}, `actionCatalogue: 3\npatching: { ${section} }`);
  expect(verdictFor({ actions: [patch('1', '2')], plan: { steps }, policy })).toBe(expected);
});
