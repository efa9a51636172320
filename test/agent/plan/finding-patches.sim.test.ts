import { expect, test } from 'vitest';
import { createAgentState } from '../../../agent/agent-state.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { type AcceptedPatchPreview, type PatchPreview, patchRefusal } from '../../../model/patches/resource-patch.ts';
import { templated } from '../../../model/statement.ts';
import { approvalsView } from '../../../views/approvals.ts';
import { FaultyCluster, shopWorkload, testCondition } from '../faulty-cluster.ts';
import { openPolicyText, policyOf } from '../guard/fixture.ts';
import { patchParamsWith } from '../guard/patch-action.ts';

const web = shopWorkload('web');
const { patch } = patchParamsWith({ workloadIds: [web.id], rolledIds: [web.id] });
const accepted: AcceptedPatchPreview = {
  ok: true,
  target: web,
  patch,
  rehearsal: { verdict: 'needs-running', findings: [] },
};
const fix = { text: templated('-'), patch: { object: patch.object, set: [{ field: 'spec.a', value: 1 }] } };
const finding = testCondition('missing-config', web, { fix, confidence: 0.95 });
const rule = (effect: string, action = 'resource.patch') =>
  `  - { id: ${action.replace('.', '-')}, effect: ${effect}, actions: [${action}], why: test }\n`;

/** The real loop and playbooks, under a wildcard rule and the given ones. */
function started(rules = rule('ask'), preview: PatchPreview | null = accepted, condition: Condition = finding) {
  const faulty = new FaultyCluster();
  const { options } = faulty.agent;
  const integrations = options.integrations.map((one) => ({
    ...one,
    actions: [...one.actions, 'resource.patch'] as const,
  }));
  faulty.agent = createAgentState(
    { ...options, integrations },
    policyOf(`${openPolicyText}${rules}actionCatalogue: 4\n`),
  );
  faulty.preview = preview;
  return faulty.run(10).report(condition);
}

const waiting = ({ agent: { knowledge }, nowMs }: FaultyCluster) =>
  approvalsView(knowledge, nowMs).map(({ id }) => knowledge.decisions.get(id)!);
const offered = (faulty: FaultyCluster) => waiting(faulty).map(({ plan }) => plan.steps[0]!.action.name);
const requestCount = ({ records }: FaultyCluster) =>
  records.filter((one) => one.type === 'approval' && one.state === 'requested').length;

function answered(answer: 'approve' | 'deny') {
  const faulty = started().run(60);
  const { id, plan } = waiting(faulty)[0]!;
  return faulty.submit('unix:maria', { type: 'answer', decisionId: id, planHash: plan.planHash, answer, reason: null });
}

test('one request outlasts repeated dry runs and one poll without the finding, but not its end', () => {
  const faulty = started().run(60).report().run(2).report(finding).run(60);
  expect([offered(faulty), requestCount(faulty), faulty.dryRuns, faulty.actions]).toEqual([
    ['resource.patch'],
    1,
    2,
    [],
  ]);
  expect(offered(faulty.report().run(60))).toEqual([]);
});

test.each([
  ['only a wildcard', '', finding],
  ['a rule that denies patches', rule('deny'), finding],
  ['a suspected finding', rule('ask'), { ...finding, suspected: true } as const],
])('with %s there is no dry run, and on-call is paged', (_, rules, condition) => {
  const faulty = started(rules, accepted, condition).run(240);
  expect([faulty.dryRuns, requestCount(faulty), faulty.pages.length]).toEqual([0, 0, 1]);
});

test.each<[string, PatchPreview | null]>([
  ['is refused', patchRefusal('PATCH_INVALID', templated('-'))],
  ['is never answered', null],
  ['cannot be rehearsed', { ...accepted, rehearsal: { verdict: 'unknown', findings: [] } }],
])('if the dry run %s, on-call is paged, and a later one can still be offered', (_, preview) => {
  const faulty = started(rule('ask'), preview).run(120);
  expect([faulty.dryRuns, requestCount(faulty), faulty.pages.length]).toEqual([2, 0, 1]);
  faulty.preview = accepted;
  expect(offered(faulty.run(120))).toEqual(['resource.patch']);
});

test('a fix that keeps changing does not hold up the page', () => {
  const faulty = started(rule('ask'), null);
  for (let value = 0; value < 30; value++)
    faulty.report({ ...finding, fix: { ...fix, patch: { ...fix.patch, set: [{ field: 'spec.a', value }] } } }).run(4);
  expect(faulty.pages).toHaveLength(1);
});

test('a rejected patch is not offered again, but one with other values is', () => {
  const faulty = answered('deny').run(1_200);
  expect(faulty.records).toContainEqual(expect.objectContaining({ type: 'approval', state: 'rejected' }));
  expect([requestCount(faulty), faulty.actions]).toEqual([1, []]);
  faulty.preview = { ...accepted, patch: { ...patch, diff: patch.diff.map((one) => ({ ...one, after: '"other"' })) } };
  expect(offered(faulty.run(120))).toEqual(['resource.patch']);
});

test('a patch that has not helped is undone, and not offered in the next incident either', () => {
  const faulty = answered('approve').run(700);
  expect(faulty.actions).toEqual(['resource.patch shop/web', 'resource.patch shop/web']);
  expect(faulty.report().run(2_400).open()).toEqual([]);
  const paged = faulty.pages.length;
  faulty.report(finding).run(240);
  expect([faulty.incidents().length, requestCount(faulty)]).toEqual([2, 1]);
  expect(faulty.pages.length).toBeGreaterThan(paged);
});

test.each([
  ['auto', ['workload.rollback shop/web'], []],
  ['ask', [], ['resource.patch']],
  ['deny', [], ['resource.patch']],
])('with a rollback on %s, %j runs and %j is offered', (effect, actions, offers) => {
  // The patch is known first, so that both plans compete.
  const faulty = started(rule('ask') + rule(effect, 'workload.rollback'), accepted, { ...finding, type: 'tls-error' });
  const attributes = { previous: 'v1', version: 'v2', controller: 'helm' };
  faulty.observe({
    kind: 'event',
    source: 'engine',
    observedAtMs: faulty.nowMs,
    entity: web,
    name: 'workload.deployed',
    attributes,
  });
  faulty.workloads[web.id] = { rollout: 'stuck' };
  faulty.set(web.id, { version: 'v2', state: 'crash-looping', ready: false, restarts: 4 }).run(120);
  expect(faulty.dryRuns).toBeGreaterThan(0);
  expect([faulty.actions, offered(faulty)]).toEqual([actions, offers]);
});
