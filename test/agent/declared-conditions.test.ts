import { expect, test } from 'vitest';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import type { Job } from '../../model/cluster/job.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { statement, templated } from '../../model/statement.ts';
import { FaultyCluster, shippedPlaybooks, shopWorkload, testCondition } from './faulty-cluster.ts';
import { testCluster } from './guard/fixture.ts';

const [web, db] = [shopWorkload('web'), shopWorkload('db')];
const ingress = { kind: 'resource', id: 'Ingress/shop/door' } as const;
const missingConfig = testCondition('missing-config', web, {
  object: { kind: 'Pod', namespace: 'shop', name: 'web-7d9f-x2', container: 'app' },
  reason: 'CreateContainerConfigError',
  summary: templated('ConfigMap {0} does not exist', 'layouts'),
  field: { path: 'spec.volumes[0].configMap.name', value: 'layouts' },
  evidence: [templated('event: {0}', 'configmap "layouts" not found')],
  change: {
    id: 'c1',
    object: { kind: 'Deployment', namespace: 'shop', name: 'web' },
    atMs: 0,
    by: 'helm',
    fields: [{ path: 'spec.volumes[0].configMap.name', before: '"layout"', after: '"layouts"' }],
    revertible: true,
  },
  fix: {
    text: templated('Create it'),
    command: ['kubectl', 'create', 'configmap', 'layouts', "--from-literal=a=it's"],
  },
});
const started = () => new FaultyCluster().run(10);

test('a condition opens one incident after its hold-down, and none if it clears sooner', () => {
  const faulty = started().report(missingConfig).run(24).report().run(20);
  expect(faulty.incidents()).toEqual([]);
  const [incident, ...others] = faulty.report(missingConfig).run(36).incidents();
  expect(others).toEqual([]);
  expect(incident).toMatchObject({
    severity: 3,
    title: renderStatement(
      statement('condition-title', {
        template: '* needs a missing ConfigMap',
        entity: 'shop/web',
        reason: 'CreateContainerConfigError',
        object: 'Pod shop/web-7d9f-x2',
      }),
    ),
    causes: { 0: { kind: 'missing-config', confidence: 0.85, object: { namespace: 'shop', name: 'web-7d9f-x2' } } },
  });
});

test('the incident and its page lead with cause, object, field, evidence, diff and fix', () => {
  const faulty = started().report(missingConfig).run(90);
  const explanation = `Cause: ConfigMap layouts does not exist
Object: Pod shop/web-7d9f-x2, container app (CreateContainerConfigError)
Field: spec.volumes[0].configMap.name = layouts
Evidence: event: configmap "layouts" not found
Change: Deployment shop/web at 1970-01-01T00:00:00Z by helm
  spec.volumes[0].configMap.name: "layout" -> "layouts"
Fix: Create it
  kubectl create configmap layouts '--from-literal=a=it'\\''s'`;
  expect(faulty.show().split('\n').slice(3, 11).join('\n')).toBe(explanation);
  expect(faulty.pages).toHaveLength(1);
  const [page] = faulty.pages;
  expect(page).toMatch(
    /Changed: helm changed name of Deployment shop\/web.*Evidence: ConfigMap layouts does not exist/s,
  );
  for (const line of explanation.split('\n').filter((text) => !text.startsWith('Change:')))
    expect(page).toContain(line.replace(/^(Cause|Evidence): /, ''));
});

test("earlier signals join the condition's incident, and the condition replaces their causes", () => {
  const faulty = started().set('shop/web', { ready: false }).run(8);
  expect(faulty.open()).toEqual(['instance-hang']);
  faulty.report(missingConfig).run(180);
  expect(faulty.open()).toEqual(['missing-config']);
  expect(faulty.actions).toEqual([]);
});

test('replicas that a network fault makes unready are not restarted', () => {
  const faulty = started().set('shop/web', { ready: false }).report(testCondition('no-backend', web)).run(60);
  expect([faulty.open(), faulty.actions]).toEqual([['no-backend'], []]);
});

test('a dependency scaled to zero explains its callers and their conditions', () => {
  const atZero = testCondition('scaled-to-zero', db, { explains: [web, ingress], severity: 2 });
  const faulty = started().set('shop/web', { ready: false });
  faulty.report(testCondition('unavailable', web), testCondition('no-backend', ingress), atZero).run(180);
  expect(faulty.incidents()).toMatchObject([{ severity: 2, entity: 'workload/shop/db' }]);
  expect(faulty.open()).toEqual(['scaled-to-zero']);
  expect(faulty.actions).toEqual([]);
});

test('conditions that explain each other are one incident, led by the lower layer', () => {
  const both = [testCondition('no-backend', ingress, { explains: [web] }), { ...missingConfig, explains: [ingress] }];
  expect(
    started()
      .report(...both)
      .run(60)
      .open(),
  ).toEqual(['missing-config']);
});

test('a hung instance is still restarted under a condition of a higher layer', () => {
  const faulty = started().set('shop/web-1', { ready: false }).report(testCondition('unavailable', web)).run(40);
  expect(faulty.open()).toEqual(['instance-hang']);
  expect(faulty.actions).toEqual(['instance.restart shop/web-1']);
  expect(faulty.show()).toContain(
    renderStatement(statement('condition-cause', { why: 'unavailable of shop/web', suspected: false })),
  );
});

test('a bad rollout is still rolled back, with the condition as its explanation', () => {
  const faulty = started();
  faulty.workloads = { 'shop/web': { rollout: 'stuck' } };
  faulty.set('shop/web-1', { state: 'pending', ready: false }).report(missingConfig).run(60);
  expect(faulty.incidents()).toMatchObject([
    { causes: { 0: { kind: 'bad-deploy', reason: 'CreateContainerConfigError' } } },
  ]);
  expect(faulty.actions).toEqual(['workload.rollback shop/web']);
});

test("a lost node's incident absorbs only the conditions of workloads that ran on it", () => {
  const faulty = started().set('shop/web-1', { ready: false });
  faulty.more = {
    nodes: testCluster().nodes.map((one) => (one.id === 'node-1' ? { ...one, state: 'not-ready' } : one)),
  };
  faulty.report(testCondition('unavailable', web), testCondition('missing-config', db)).run(60);
  expect(faulty.open()).toEqual(['node-crash', 'missing-config']);
});

test('a scheduled job that fails each minute is one incident with few records', () => {
  const faulty = started();
  const jobs: Job[] = [];
  for (let run = 1; run <= 11; run += 1) {
    const id = `shop/report-${run}`;
    jobs.push({ id, workloadId: id, state: 'failed', attempts: 1 } as Job);
    faulty.more = { jobs: jobs.slice(-3) };
    const explains = jobs.slice(-3).map((job) => ({ kind: 'job', id: job.id }) as const);
    const evidence = [templated('run {0} failed', id)];
    faulty
      .report(testCondition('runs-fail', { kind: 'resource', id: 'CronJob/shop/report' }, { explains, evidence }))
      .run(60);
  }
  expect(faulty.incidents()).toMatchObject([{ severity: 3, entity: 'resource/CronJob/shop/report' }]);
  expect(faulty.pages).toHaveLength(1);
  expect(faulty.records.filter((one) => one.type === 'signal' && one.kind === 'condition')).toHaveLength(1);
});

test('a more specific condition updates the incident, and a flapping one is recorded with backoff', () => {
  const vague = testCondition('unavailable', web, { key: missingConfig.key });
  const faulty = started().report(vague).run(40).report(missingConfig).run(12);
  expect(faulty.incidents()).toMatchObject([{ title: expect.stringContaining('ConfigMap') }]);
  expect(faulty.open()).toEqual(['missing-config']);
  for (let i = 0; i < 150; i += 1) faulty.report(i % 2 === 0 ? vague : missingConfig).run(4);
  expect(faulty.incidents()).toHaveLength(1);
  expect(faulty.records.filter(({ type }) => type === 'diagnosis').length).toBeLessThan(12);
});

test('the incident resolves only on measured recovery, not while its source is silent or replicas are missing', () => {
  const faulty = started().set('shop/web', { state: 'starting', ready: false }).report(missingConfig).run(60);
  faulty.isSilent = true;
  expect(faulty.run(120).incidents()[0]!.resolvedAtMs).toBeNull();
  expect(faulty.restart().run(120).incidents()[0]!.resolvedAtMs).toBeNull();
  faulty.isSilent = false;
  expect(faulty.report().run(120).incidents()[0]!.pendingRecovery).toBe(
    renderStatement(statement('awaits-replicas', { workload: 'shop/web', ready: 0, desired: 2 })),
  );
  expect(faulty.set('shop/web', { state: 'running', ready: true }).run(30).incidents()[0]!.resolution).toBe(
    'recovered',
  );
});

test("a resource's incident survives an agent restart, and resolves when its condition clears", () => {
  const faulty = started().report(testCondition('runs-fail', ingress)).run(100).restart().run(200);
  expect(faulty.incidents()).toMatchObject([{ resolvedAtMs: null }]);
  expect(faulty.report().run(30).incidents()).toMatchObject([{ resolution: 'recovered' }]);
});

test('a suspected cause is paged, and no playbook acts on it', () => {
  const rollback = shippedPlaybooks.find(({ name }) => name === 'rollback-bad-deploy')!;
  const eager = { ...rollback, diagnose: { require: 0, of: [] }, trigger: { ...rollback.trigger, minConfidence: 0 } };
  const actionsOn = (more: { suspected?: true }) => {
    const faulty = new FaultyCluster({ playbooks: [eager, ...shippedPlaybooks.filter((one) => one !== rollback)] }).run(
      10,
    );
    return faulty.report(testCondition('bad-deploy', web, { severity: 3, ...more })).run(150);
  };
  expect(actionsOn({}).actions).toEqual(['workload.rollback shop/web']);
  const suspected = actionsOn({ suspected: true });
  expect(suspected.actions).toEqual([]);
  expect(suspected.pages).toEqual([
    expect.stringContaining(
      renderStatement(
        statement('condition-cause', {
          why: statement('templated', { template: '{0} of {1}', detail: ['bad-deploy', 'shop/web'] }),
          suspected: true,
        }),
      ),
    ),
  ]);
});

test('a suspected cause does not block the restart of a hung instance', () => {
  const faulty = started().set('shop/web-1', { ready: false });
  faulty.report(testCondition('tls-error', web, { suspected: true })).run(40);
  expect(faulty.actions).toEqual(['instance.restart shop/web-1']);
  expect(faulty.incidents()).toMatchObject([{ severity: 3 }]);
});

test('suspected causes open at most twelve incidents an hour, and do not block other incidents', () => {
  const many = Array.from({ length: 30 }, (_, i) =>
    testCondition('tls-error', { kind: 'resource', id: `Service/shop/s${i}` }, { suspected: true }),
  );
  const faulty = started()
    .report(...many, missingConfig)
    .run(40);
  expect(faulty.open().toSorted()).toEqual(['missing-config', ...Array(12).fill('tls-error')]);
});

const pagePlaybook = (trigger: string, action = 'person.page') =>
  parsePlaybook(
    `version: 1
playbook: page-us
summary: Page the on-call for these causes
params: { cluster: { type: cluster, from: cluster } }
trigger: { ${trigger} cooldown: 1h }
checks: []
steps: [{ id: page, each: cluster, action: ${action}, params: { severity: 2, summary: look }, timeout: 30s }]
verify: { after: 1s, within: 2s, expect: [] }
undo: { reason: a page changes nothing }`,
    'playbook.yaml',
  );

test('an owner’s playbook that pages for other causes keeps no declared cause from paging', () => {
  const copy = pagePlaybook('causes: [crash-loop],');
  const faulty = new FaultyCluster({ playbooks: copy.ok ? [copy.playbook] : [] }).run(10);
  expect(faulty.report(missingConfig, testCondition('no-backend', ingress)).run(120).pages).toHaveLength(2);
});

test.each([
  ['fallback: true,', 'instance.restart', 'a fallback playbook may only page'],
  ['', 'person.page', 'the trigger names no cause'],
])('the trigger "%s" with %s is refused', (trigger, action, message) => {
  expect(pagePlaybook(trigger, action)).toMatchObject({
    problems: expect.arrayContaining([expect.objectContaining({ message })]),
  });
});
