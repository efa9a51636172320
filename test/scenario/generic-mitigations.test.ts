import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { simulateScenario } from '../../chaos/run.ts';
import { isHarmfulAction } from '../../chaos/suite/harm.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import { parseScenario } from '../../sim/scenario.ts';

const loaded = loadAgentFiles({ policy: new URL('../../sim/policy.yaml', import.meta.url).pathname, playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { files } = loaded;
/** For tests of drains, which replacing the slow workers would make unnecessary. */
const withoutReplacement = files.playbooks.filter(({ name }) => name !== 'replace-slow-replica');

/** The simulator's policy with a passage replaced. */
function policyWith(passage: string | RegExp, replacement: string) {
  const compiled = compilePolicy(files.policy.text.replace(passage, replacement), 'test');
  if (!compiled.ok || compiled.policy.text === files.policy.text) throw new Error(`cannot replace ${passage}`);
  return compiled.policy;
}

function runFaults(
  faults: object[],
  {
    optIn = true,
    duration = '14m',
    scrapeInterval = '5s',
    metrics = 'engine',
    people = [] as object[],
    zones = 1,
    policy = files.policy,
    only = '',
    playbooks = files.playbooks,
    replicas = 4,
    messagesPerS = 240,
    gatewayMs = 0.2,
  } = {},
) {
  const cluster = {
    sites: [{ id: 'site', kind: 'core' }],
    zones: Array.from({ length: zones }, (_, n) => ({ id: `zone-${n}`, site: 'site' })),
    nodes: [1, 2, 3, 4].map((n) => ({ id: `node-${n}`, zone: `zone-${n % zones}`, cpuCores: 8 })),
    workloads: [
      { id: 'enrich', role: 'worker', replicas, serviceMs: 2.75 * replicas, consumes: 'in' },
      { id: 'gateway', role: 'gateway', replicas: 1, serviceMs: gatewayMs, produces: 'in' },
    ],
    queues: [{ id: 'in', partitions: 16, messagesPerS }],
    slos: [{ id: 'fresh', queue: 'in', below: 60_000 }],
  };
  const parsed = parseScenario(
    stringify({ version: 1, name: 'test', duration, scrapeInterval, metrics, people, cluster, faults }),
    'test',
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { world, rows } = simulateScenario(parsed.scenario, 1, {
    playbooks: playbooks.filter(({ name }) => only === '' || only.split(' and ').includes(name)),
    policy: { ...policy, genericMitigations: optIn },
  });
  const actions = world.truth.actions.filter(({ byPerson, spec }) => !byPerson && spec.name !== 'person.page');
  expect(actions.filter((action) => isHarmfulAction(action, world))).toEqual([]);
  return {
    actions: actions.map(({ spec }) => `${spec.name} ${spec.target.id}`),
    plans: rows.flatMap(({ record }) => (record.type === 'plan' ? [record] : [])),
    scaledTo: actions.flatMap(({ spec }) => (spec.name === 'workload.scale' ? spec.params.to : [])),
    records: rows.map(({ record }) => record),
    startMs: world.startMs,
    lostMs: world.truth.sloMsLost,
    version: world.state.workloads.get('enrich')!.version,
  };
}

const slower = { at: '4m', kind: 'bad-deploy', target: 'enrich', errorRatio: '0%', factor: 2.2 };

test.each(['5s', '30s'])(
  'a version that is only slower is rolled back, with a scrape interval of %s',
  (scrapeInterval) => {
    const run = runFaults([slower], { scrapeInterval });
    expect(run.actions).toEqual(['workload.rollback enrich']);
    expect(run.lostMs).toBeLessThan(120_000);
  },
);

test('a request that rests on queried metrics stays open between their samples, until it is approved', () => {
  const people = [{ after: '1m', answer: 'approve' }];
  const run = runFaults([slower], {
    metrics: 'queried',
    scrapeInterval: '15s',
    people,
    only: 'mitigate-rollback',
    duration: '9m',
  });
  expect(run.plans).toMatchObject([{ trust: 'queried' }]);
  expect(run.actions).toEqual(['workload.rollback enrich']);
});

test('a policy that does not opt in gets no generic mitigation', () => {
  const run = runFaults([slower], { optIn: false });
  expect(run.plans.filter(({ cause }) => cause.kind.startsWith('suspected-'))).toEqual([]);
});

test('a second bad rollout within the hour is rolled back too, and never to the first bad version', () => {
  const run = runFaults([slower, { ...slower, at: '13m', version: 'v3' }], { duration: '22m' });
  expect(run.actions).toEqual(['workload.rollback enrich', 'workload.rollback enrich']);
  expect(run.version).toBe('v1');
});

test('a harmless rollout is not rolled back for a surge that follows it', () => {
  const run = runFaults([
    { ...slower, factor: 1 },
    { at: '6m', kind: 'load-surge', target: 'in', factor: 2 },
  ]);
  expect(run.version).toBe('v2');
  expect(run.actions[0]).toBe('workload.scale enrich');
  expect(run.lostMs).toBeLessThan(120_000);
});

test('a singleton on a slow node gets a second replica before the node is drained', () => {
  const { actions } = runFaults([{ at: '4m', kind: 'slow-node', target: 'node-1', factor: 8 }], {
    playbooks: withoutReplacement,
  });
  expect(actions).toContain('node.drain node-1');
  expect(actions.indexOf('workload.scale gateway')).toBeGreaterThanOrEqual(0);
  expect(actions.indexOf('workload.scale gateway')).toBeLessThan(actions.indexOf('node.drain node-1'));
});

test('nothing is done while no SLO is at risk', () => {
  expect(runFaults([{ ...slower, factor: 1.15 }]).actions).toEqual([]);
});

const withoutRehearsal = policyWith(/rehearsal.sparedMs > 60000.0 && /g, '');

test.each(['mitigate-move', 'cordon-failing-node and move-off-failing-node'])(
  '%s: one plan starts a replacement and drains',
  (only) => {
    const faults = [{ at: '4m', kind: 'slow-node', target: 'node-1', factor: 8 }];
    const run = runFaults(faults, { policy: withoutRehearsal, duration: '8m', only });
    const move = run.plans.findLast(({ kind }) => kind === 'remediation')!;
    const own = run.records.filter((record) => 'decisionId' in record && record.decisionId === move.decisionId);
    expect(own.flatMap((one) => (one.type === 'action' && one.state === 'intended' ? one.spec.name : []))).toEqual([
      ...(only === 'mitigate-move' ? ['node.cordon'] : []),
      'workload.scale',
      'node.drain',
    ]);
    expect(own.filter(({ type }) => type === 'outcome')).toMatchObject([{ result: 'succeeded' }]);
  },
);

test('a second, different rollout that fails is rolled back by its diagnosis', () => {
  const failing = { ...slower, errorRatio: '60%', factor: 1 };
  const run = runFaults([failing, { ...failing, at: '11m', version: 'v3' }], {
    optIn: false,
    duration: '16m',
    policy: withoutRehearsal,
  });
  expect(run.actions).toEqual(['workload.rollback enrich', 'workload.rollback enrich']);
  expect(run.version).toBe('v1');
});

test('instances of a lost zone are rescheduled, unless the storm limit forbids it', () => {
  const faults = [{ at: '4m', kind: 'zone-loss', target: 'zone-1' }];
  const run = runFaults(faults, { zones: 2, duration: '8m' });
  expect(run.actions).toContain('node.drain node-1');
  expect(run.lostMs).toBeLessThan(60_000);
  const policy = policyWith(', allowReschedule: true, allowScaleOut: true', '');
  expect(runFaults(faults, { zones: 2, duration: '8m', policy }).actions).toEqual([]);
});

test('a surge is handled by one plan, or by the largest part of it that the rules allow', () => {
  const faults = [{ at: '4m', kind: 'load-surge', target: 'in', factor: 3 }];
  expect(runFaults(faults, { duration: '6m' }).scaledTo[0]).toBeGreaterThan(8);
  const policy = policyWith(/plan.change <= \d+.0/g, 'plan.change <= 3.0');
  expect(runFaults(faults, { duration: '6m', policy }).scaledTo[0]).toBe(7);
});

test("load shedding does not block the incident's next plan", () => {
  const faults = [
    { at: '4m', kind: 'hot-key', target: 'in', share: '50%' },
    { at: '6m', kind: 'poison-message', target: 'in' },
  ];
  const { actions, records } = runFaults(faults, { duration: '11m' });
  expect(actions.slice(0, 2)).toEqual(['traffic.shed gateway', 'queue.quarantine-message in']);
  const sent = records.flatMap((one) => (one.type === 'action' && one.state === 'intended' ? one : []));
  expect(sent[1]!.incidentId).toBe(sent[0]!.incidentId);
});

test('while load is shed, a second cause gets another plan than shedding at the same gateway', () => {
  const faults = [
    { at: '4m', kind: 'retry-storm', target: 'orders', burst: 2.2, retries: 1 },
    { at: '5m', kind: 'hot-key', target: 'orders', share: '50%' },
  ];
  const cluster = { preset: 'stream-small' };
  const parsed = parseScenario(stringify({ version: 1, name: 'test', duration: '12m', cluster, faults }), 'test');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { rows } = simulateScenario(parsed.scenario, 1, files);
  const planned = rows.flatMap(({ record }) => (record.type === 'plan' ? record.playbook : []));
  expect(planned.slice(planned.indexOf('shed-hot-key')).slice(0, 2)).toEqual(['shed-hot-key', 'isolate-hot-key']);
});

test("every shipped playbook with a cooldown over 10 s has a backoff, its own or the policy's for instances", () => {
  const flat = files.playbooks.filter(
    ({ trigger, steps }) =>
      trigger.cooldownMs > 10_000 &&
      trigger.backOffMs === undefined &&
      !steps.every(({ action }) => action.startsWith('instance.')),
  );
  expect(flat.map(({ name }) => name)).toEqual([]);
});

test('the leader is handed over before its node is drained', () => {
  const parsed = readScenario(`${import.meta.dirname}/regressions/leader-on-drained-node.yaml`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { truth } = simulateScenario(parsed.scenario, 1, { ...files, playbooks: withoutReplacement }).world;
  const names = truth.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`);
  expect(names.slice(names.indexOf('replica.transfer-leader main'))).toContain('node.drain node-1');
  expect(truth.breaches.filter(({ action }) => action !== null)).toEqual([]);
});

test.each(['10s', '30s'])(
  'a surge is diagnosed and handled in time, with a scrape interval of %s',
  (scrapeInterval) => {
    const run = runFaults([{ at: '6m', kind: 'load-surge', target: 'in', factor: 2.6 }], {
      scrapeInterval,
      duration: '9m',
    });
    expect(run.plans[0]).toMatchObject({ playbook: 'scale-on-backlog' });
    expect(run.plans[0]!.atMs - run.startMs).toBeLessThanOrEqual(7 * 60_000);
    expect(run.lostMs).toBe(0);
  },
);

test('a disk that is filling up does not hide a surge', () => {
  const faults = [
    { at: '2m', kind: 'disk-fill', target: 'node-1', rate: '8GiB/min' },
    { at: '4m', kind: 'load-surge', target: 'in', factor: 2 },
  ];
  expect(runFaults(faults, { duration: '5m', optIn: false }).actions).toEqual(['workload.scale enrich']);
});

test('a hot key that one consumer can process gets more consumers, and no load is shed', () => {
  const run = runFaults([{ at: '4m', kind: 'hot-key', target: 'in', share: '28%' }], { duration: '9m' });
  expect(run.plans.map(({ playbook }) => playbook)).toContain('isolate-hot-key');
  expect(run.actions).toEqual(['workload.scale enrich']);
  expect(run.lostMs).toBe(0);
});

test('just after a restart, a scale-out at most doubles the ready replicas', () => {
  const faults = [
    { at: '230s', kind: 'instance-crash', target: 'enrich-1' },
    { at: '4m', kind: 'load-surge', target: 'in', factor: 3 },
  ];
  expect(runFaults(faults, { duration: '6m' }).scaledTo[0]).toBe(8);
});

test('a failing rollout is diagnosed before a generic rollback, and not as a configuration error', () => {
  const run = runFaults([{ ...slower, errorRatio: '60%', factor: 1 }], { duration: '6m', replicas: 8 });
  expect(new Set(run.plans.map(({ playbook }) => playbook))).toEqual(new Set(['rollback-bad-deploy']));
  expect(run.actions).toEqual(['workload.rollback enrich']);
  const sure = run.records.flatMap((one) => (one.type === 'diagnosis' ? one.causes : []));
  expect(sure.filter(({ kind, confidence }) => kind === 'config-error' && confidence >= 0.5)).toEqual([]);
});

test('a broker outage causes no useless scale-out and no rollback of a stalled singleton', () => {
  const parsed = readScenario(`${import.meta.dirname}/regressions/broker-outage.yaml`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { world, rows } = simulateScenario(parsed.scenario, 1, files);
  expect(world.truth.actions.filter((action) => isHarmfulAction(action, world))).toEqual([]);
  expect(rows.filter(({ record }) => record.type === 'outcome' && record.undone === 'undo-failed')).toEqual([]);
});

test('one lost replica of eight is made up for without doubling the workload', () => {
  const faults = [{ at: '4m', kind: 'crash-loop', target: 'enrich-1' }];
  const run = runFaults(faults, { replicas: 8, duration: '8m', messagesPerS: 290 });
  expect(run.scaledTo).toEqual([10]);
  expect(run.lostMs).toBe(0);
});

test('a slow node that is not drained has its worker replaced, and none is added', () => {
  const only = 'cordon-failing-node and replace-slow-replica and add-workers-meanwhile and mitigate-scale-out';
  const run = runFaults([{ at: '4m', kind: 'slow-node', target: 'node-2', factor: 3 }], { only, duration: '8m' });
  expect(run.actions).toEqual(['node.cordon node-2', 'instance.restart enrich-2']);
  expect(run.lostMs).toBe(0);
});

test('a saturated gateway that is left on a cordoned node is moved, and no worker is added', () => {
  const only = 'cordon-failing-node and replace-slow-replica and mitigate-move and mitigate-scale-out';
  const faults = [{ at: '4m', kind: 'slow-node', target: 'node-1', factor: 3 }];
  const run = runFaults(faults, { only, duration: '10m', gatewayMs: 1.8 });
  expect(run.actions.slice(2)).toEqual(['workload.scale gateway', 'node.drain node-1', 'workload.scale gateway']);
  expect(run.scaledTo).toEqual([2, 1]);
  expect(run.lostMs).toBe(0);
});

test.each([
  ['gateway', 120, 5],
  ['enrich', 240, 2],
])('behind a saturated gateway, the bottleneck is scaled first: %s', (bottleneck, messagesPerS, gatewayMs) => {
  const faults = [{ at: '4m', kind: 'load-surge', target: 'in', factor: 2.4 }];
  const run = runFaults(faults, { only: 'mitigate-scale-out', duration: '7m', messagesPerS, gatewayMs });
  expect(run.actions[0]).toBe(`workload.scale ${bottleneck}`);
});

test.each([
  [1, 0],
  [2, 1],
])('with a budget of %i and a rollback to come, %i scale-outs run', (count, scaleOuts) => {
  const policy = policyWith('perTarget: 3 per', `perTarget: ${count} per`);
  const run = runFaults([{ ...slower, factor: 5 }], { policy, duration: '8m', only: 'mitigate-scale-out' });
  expect(run.scaledTo).toHaveLength(scaleOuts);
});

test('a single replica of a slower version gets a second one and its rollback without a wait', () => {
  const run = runFaults([{ ...slower, factor: 4 }], { replicas: 1, duration: '7m' });
  expect(run.actions).toEqual(['workload.scale enrich', 'workload.rollback enrich']);
  expect(run.lostMs).toBe(0);
});

test.each([
  [2.5, true],
  [8, false],
])('with one consumer %s times slower, adding consumers is tried: %s', (factor, isTried) => {
  const faults = [{ at: '4m', kind: 'slow-node', target: 'node-2', factor }];
  const run = runFaults(faults, { only: 'mitigate-scale-out', duration: '7m' });
  expect(run.scaledTo.length > 0).toBe(isTried);
});

test('a rollback is not undone because a node is down', () => {
  const faults = [
    { ...slower, errorRatio: '60%' },
    { at: '5m', kind: 'node-crash', target: 'node-2' },
  ];
  const { records } = runFaults(faults, { only: 'rollback-bad-deploy', duration: '7m' });
  expect(records.filter(({ type }) => type === 'outcome')).toMatchObject([{ result: 'succeeded' }]);
});

test('a replica that was added for an overheating node gets time to take over when the node dies', () => {
  const faults = [{ at: '4m', kind: 'cooling-failure', target: 'node-1' }];
  const only = 'cordon-failing-node and add-second-instance and add-workers-meanwhile';
  const run = runFaults(faults, { only, replicas: 1, messagesPerS: 180, scrapeInterval: '30s' });
  expect([run.scaledTo, run.lostMs]).toEqual([[2], 0]);
});

test('a surge that began within the last scrape interval is not met with the smallest size', () => {
  const parsed = readScenario(`${import.meta.dirname}/regressions/surge-between-scrapes.yaml`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  expect(simulateScenario(parsed.scenario, 1, files).world.truth.sloMsLost).toBe(0);
});

test('the drain of a partitioned node is read back as partial, and puts no hold on the node', () => {
  const faults = [{ at: '4m', kind: 'partition', target: 'node-1' }];
  const run = runFaults(faults, { only: 'mitigate-reschedule', duration: '8m' });
  expect(run.actions).toContain('node.drain node-1');
  expect(run.records.filter((one) => one.type === 'control' && one.event === 'held')).toEqual([]);
});
