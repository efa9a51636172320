import { expect, test } from 'vitest';
import {
  conjunction,
  disjunction,
  isSatisfiable,
  negated,
  opaqueAtom,
} from '../../../agent/guard/policy-analysis/formula.ts';
import { type PolicyScope, policyCells } from '../../../agent/guard/policy-analysis/matrix.ts';
import type { TeamDomain } from '../../../model/cluster/domain.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { policyMatrixView } from '../../../views/policy-matrix.ts';
import { policySheet } from '../../../views/policy-matrix-sheet.ts';
import { policySheetLines, policySheetMarkdown } from '../../../views/policy-matrix-text.ts';
import { noonMs, policyOf, policyWith, testCluster, testInstance } from './fixture.ts';

const rule = (effect: string, more: object = {}) => ({ effect, actions: ['*'], why: 'test', ...more });
const when = (effect: string, condition: string) => rule(effect, { when: condition });
const policyFrom = (rules: readonly object[], more = '') =>
  policyWith(
    {},
    `replace:${more}\nrules: ${JSON.stringify(rules.map((one, index) => ({ id: 'abc'[index], ...one })))}`,
  );
const on = (more: Partial<Inventory>) => ({ cluster: { inventory: testCluster(more), canBeDone: () => true } });
const scopeOf = (more: Partial<PolicyScope>): PolicyScope => ({
  policy: policyFrom([rule('auto')]),
  mode: 'autonomous',
  platformLimits: '',
  ...on({}),
  ...more,
});

function cellOf(scope: Partial<PolicyScope>, key = 'worker instance.restart') {
  const cell = policyCells(scopeOf(scope)).find(({ target, action }) => `${target} ${action}` === key);
  return cell && [cell.effect, cell.rule, cell.condition ?? []].flat().join(' ');
}

test.each<[string, object[]]>([
  ['deny default', [when('auto', 'target.role == "broker"')]],
  ['deny default', [when('auto', 'plan.to > 1.0')]],
  ['deny b', [rule('auto'), rule('deny')]],
  ['ask lint.b', [rule('auto'), when('deny', 'target.role == "brokers"')]],
  ['deny a', [rule('deny')]],
  ['ask b', [rule('auto'), rule('ask')]],
  ['auto b', [when('auto', 'plan.generic'), rule('auto')]],
  [
    'auto a !target.healthy',
    [when('auto', 'target.role == "worker" && !target.healthy'), when('ask', 'target.healthy')],
  ],
  ['auto a !(target.zone == "zone-a")', [rule('auto'), when('deny', 'target.zone == "zone-a"')]],
  ['auto a target.id == "worker-2"', [when('auto', 'target.id.endsWith("2")')]],
  ['auto a incident.severity in [1, 2]', [rule('auto', { match: { severity: [1, 2], holdsData: false } })]],
  ['ask b', [rule('auto'), when('ask', 'diagnosis.confidence < 0.8'), when('ask', 'diagnosis.confidence >= 0.8')]],
  ['auto a data.ageMs >= 5 && !(data.ageMs > 5)', [when('auto', 'data.ageMs >= 5'), when('deny', 'data.ageMs > 5')]],
  ['deny b', [when('auto', 'data.ageMs > 5'), when('deny', 'data.ageMs >= 5')]],
  ['deny b', [when('auto', '5 < data.ageMs'), when('deny', 'data.ageMs >= 5')]],
  ['ask b', [rule('auto'), when('ask', 'plan.targets <= 1'), when('ask', 'plan.targets >= 2')]],
  ['ask c', [rule('auto'), when('ask', 'target.id.endsWith("2")'), when('ask', '!target.id.endsWith("2")')]],
])('a cell is %s under %j', (expected, rules) => {
  expect(cellOf({ policy: policyFrom(rules) })).toBe(expected);
});

test('modes cap a cell, and an approval that nobody can give is a denial', () => {
  expect((['observe', 'propose', 'guarded'] as const).map((mode) => cellOf({ mode }))).toEqual([
    'deny mode',
    'ask mode',
    'auto a',
  ]);
  expect(cellOf({ mode: 'guarded' }, 'node/node-1 storage.reclaim')).toBe('ask mode');
  expect(cellOf({ policy: policyOf(policyFrom([rule('ask')]).text.replace(/^(people|approval):.*/gm, '')) })).toBe(
    'deny approval',
  );
});

test('team and platform policies restrict, and never grant', () => {
  const policy = JSON.stringify({ rules: [rule('ask', { id: 'own' })] });
  const workloads = testCluster().workloads.map((one) => ({ ...one, domainId: one.id }));
  const team = on({ workloads, domains: [{ id: 'worker', policy } as TeamDomain] });
  expect([cellOf(team), cellOf(team, 'node/node-1 node.drain')]).toEqual(Array(2).fill('ask domain.worker.rule.own'));
  expect(cellOf(team, 'broker instance.restart')).toBe('auto a');
  expect(cellOf({ ...team, policy: policyFrom([]) })).toBe('deny default');
  expect(cellOf({ platformLimits: 'mode: observe' })).toBe('deny platform.mode');
  expect([cellOf({ platformLimits: null }), cellOf({ platformLimits: null }, 'cluster/test person.page')]).toEqual([
    'ask platform',
    'auto a',
  ]);
});

test('patching, planned capacity, track records and containment show in their cells', () => {
  const patch = [rule('auto', { actions: ['node.patch'] })];
  const policy = policyFrom(
    patch,
    'patching: { windows: [{ cron: "0 2 * * *", lasts: 2h }], hosts: { exclude: [node-1] } }',
  );
  expect(cellOf({ policy: policyFrom(patch) }, 'node/node-2 node.patch')).toBe('deny patching');
  expect(cellOf({ policy }, 'node/node-1 node.patch')).toBe('deny patching');
  expect(cellOf({ policy }, 'node/node-2 node.patch')).toMatch(/^auto a .*rollout/);
  expect(cellOf({ policy: policyFrom([rule('auto')], 'capacity: {}') }, 'worker workload.scale')).toMatch(
    /^auto a .*planned/,
  );
  expect(cellOf({ policy: policyFrom([rule('auto', { earned: { succeededMin: 7, lowerBound: 0.5 } })]) })).toMatch(
    /^auto a .*7/,
  );
  expect(
    cellOf({ policy: policyFrom([rule('ask', { actions: ['instance.isolate'] })]) }, 'worker evidence.save-pod'),
  ).toMatch(/^ask a .*isolate/);
});

test('a workload without instances has cells, and an action that no integration offers has none', () => {
  expect(cellOf(on({ instances: [] }))).toBe('auto a');
  expect(policyCells(scopeOf({ cluster: { inventory: testCluster(), canBeDone: () => false } }))).toEqual([]);
});

test('without a cluster, names become conditions', () => {
  const policy = policyFrom([
    rule('auto', { match: { namespace: 'staging' } }),
    rule('deny', { match: { holdsData: true } }),
  ]);
  expect(cellOf({ policy, cluster: null })).toBe('auto a match: { namespace: staging } && !holdsData');
  expect(cellOf({ policy, cluster: null }, 'broker instance.restart')).toBe('deny b');
});

test('a search that is cut short counts as reachable', () => {
  const pairs = (length: number) =>
    Array.from({ length }, (_, n) => disjunction([opaqueAtom(`a${n}`), opaqueAtom(`b${n}`)]));
  const never = [opaqueAtom('z'), negated(opaqueAtom('z'))];
  expect([2, 40].map((count) => isSatisfiable(conjunction([...pairs(count), ...never])))).toEqual([false, true]);
});

test('a comparison marks a changed condition, and lists the changed keys', () => {
  const view = policyMatrixView(
    scopeOf({}),
    policyFrom([when('auto', 'plan.generic')], 'genericMitigations: true'),
    noonMs,
  );
  expect(view.cells[0]).toMatchObject({ effect: 'auto', was: null, condition: 'plan.generic', wasCondition: null });
  expect(view.settings).toEqual([
    { key: 'rules.a.when', was: null, value: 'plan.generic' },
    { key: 'genericMitigations', was: null, value: 'true' },
  ]);
});

test('500 workloads fold into their distinct rows within 80 columns, and names cannot break the Markdown', () => {
  const workloads = Array.from({ length: 500 }, (_, n) => ({
    ...testCluster().workloads[0]!,
    id: `${n % 2 ? 'staging' : 'prod'}/a|\`${'x'.repeat(40)}-${n}`,
  }));
  const instances = workloads.map(({ id }) => testInstance(`${id}-0`, id, 'node-1'));
  const policy = policyFrom([rule('auto', { actions: ['instance.*'], match: { namespace: 'staging' } })]);
  const sheet = policySheet(policyMatrixView(scopeOf({ policy, ...on({ workloads, instances }) }), null, noonMs));
  expect(sheet.tables[0]!.rows.map(({ targets }) => targets.length)).toEqual([250, 250]);
  expect(policySheetLines(sheet, 80).filter((line) => line.length > 80)).toEqual([]);
  expect(policySheetMarkdown(sheet)).toContain("| `prod/a\\|'xx");
});
