import { describe, expect, test } from 'vitest';
import { carriesOut } from '../../../agent/guard/menu-choices.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import { nightFaults } from '../../campaign/night-faults.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { entriesOf, type Reply, startWithModel } from '../plan/model/fixture.ts';
import { breakApi, never, restartOf } from '../plan/moves-fixture.ts';

const policy = presetPolicy('autonomous@2');
const workerIds = ['worker-1', 'worker-2', 'worker-3'];

function withModel(replies: Parameters<typeof startWithModel>[0], setup: StackSetup = {}, options = {}) {
  let night!: Night;
  const { requests } = startWithModel(
    replies,
    { policy, accepts: ['workload.set-resources'], ...setup },
    options,
    (all) => {
      night = new Night(all);
      return night.watched;
    },
  );
  return Object.assign(night, { requests });
}

/** The API fails, and nothing shows why. By default a restart of it is the cure. */
function failing<Played extends Night>(night: Played, isCured = restartOf('api-1'), seconds = 300): Played {
  breakApi(night.watched, isCured);
  return night.run(seconds);
}

const pagesIn = ({ watched }: Night) => watched.records.filter(({ type }) => type === 'call');
const outcomesIn = ({ watched }: Night) => watched.summary().outcomes;
const lastRequestIn = (night: Night) => night.verdicts().findLast(({ effect }) => effect === 'ask')!;
const unmetIn = (night: Night) =>
  lastRequestIn(night)
    .evidence!.conditions.filter(({ holds }) => !holds)
    .map(({ name, why }) => `${name}: ${renderStatement(why)}`);

describe('a bounded trial', () => {
  test('repairs what nothing proves, and wakes nobody', () => {
    const night = failing(withModel([{ choices: ['restart api'] }]));
    expect([night.watched.actions, outcomesIn(night), pagesIn(night)]).toEqual([
      ['instance.restart api-1'],
      ['succeeded'],
      [],
    ]);
    const { rule, evidence } = night.verdicts().find(({ effect }) => effect === 'auto')!;
    expect([rule, evidence?.kind, evidence?.conditions.map(({ name }) => name)]).toEqual([
      'bounded-trial',
      'trial',
      expect.arrayContaining(['stateless', 'harm', 'cheap', 'no-long-task', 'bounded', 'first-choice']),
    ]);
    expect(night.requests[0]!.user).toMatch(/^M\d+ restart api: runs unattended/m);
  });

  test('is not granted by autonomous@1', () => {
    const night = failing(withModel([{ choices: ['restart api'] }], { policy: presetPolicy('autonomous@1') }));
    expect(night.watched.actions).toEqual([]);
    expect(night.requests[0]!.system).not.toContain('"risk"');
  });

  test('is still asked for if the platform restricts unproven plans', () => {
    const night = withModel([{ choices: ['restart api'] }]);
    const rule = {
      id: 'unproven',
      effect: 'ask',
      actions: ['instance.restart'],
      when: 'plan.evidence == "none"',
      why: 'No.',
    };
    night.watched.shell.agent.guard.platformLimits = JSON.stringify({ timezone: 'UTC', rules: [rule] });
    expect(failing(night).watched.actions).toEqual([]);
    expect(lastRequestIn(night).rule).toBe('platform.rule.unproven');
  });

  test('goes on after a crash of the agent, and still counts', () => {
    const night = withModel([{ choices: ['restart api'] }, { choices: ['scale api 2'] }, { choices: ['scale api 4'] }]);
    failing(night, never, 100).watched.crashAgent();
    night.run(900);
    expect(night.watched.actions[0]).toBe('instance.restart api-1');
    expect(outcomesIn(night)).toHaveLength(2);
  });

  test('may fail once, and the cure follows before anybody is paged', () => {
    const night = failing(withModel([{ choices: ['scale api 2'] }, { choices: ['restart api'] }]), undefined, 480);
    expect(night.watched.actions).toEqual(['workload.scale api', 'workload.scale api', 'instance.restart api-1']);
    expect([outcomesIn(night), pagesIn(night)]).toEqual([['failed', 'succeeded'], []]);
  });

  test('is made at most twice, and then a person is paged', () => {
    const replies = ['restart api', 'scale api 2', 'memory api 536870912'].map((choice) => ({ choices: [choice] }));
    const night = withModel(replies);
    const faultAtMs = night.watched.kernel.nowMs();
    failing(night, never, 1_200);
    expect(night.watched.actions).toEqual(['instance.restart api-1', 'workload.scale api', 'workload.scale api']);
    expect(unmetIn(night).join()).toMatch(/bounded: D-\d+, D-\d+ were already tried/);
    expect(pagesIn(night)[0]!.atMs - faultAtMs).toBeLessThanOrEqual(330_000);
  });

  test('restarts the next replica only after the first does work', () => {
    const night = withModel([{ choices: ['restart worker'] }, { choices: ['hand-over'] }]);
    night.stack.failedShares.set('worker', 1);
    expect(night.run(420).watched.actions).toEqual(['instance.restart worker-1']);
  });

  test('may restart one replica of the workload that the model chose to restart', () => {
    const topology = topologyOf(new Night({ policy }).watched.shell.agent.monitor.observedInventory!);
    const restart = (kind: 'instance' | 'workload', id: string) =>
      ({ action: 'restart', target: { kind, id }, value: null }) as const;
    const [first, second, all] = [
      restart('instance', 'worker-1'),
      restart('instance', 'worker-2'),
      restart('workload', 'worker'),
    ];
    expect(carriesOut(first, all, topology)).toBe(true);
    expect(carriesOut(all, first, topology)).toBe(false);
    expect(carriesOut(second, first, topology)).toBe(false);
    expect(carriesOut(restart('instance', 'api-1'), all, topology)).toBe(false);
  });

  test.each([
    [true, ['instance.restart api-1']],
    [null, []],
  ])('weighs a dependency that turns its exporter away by its health check: %s', (ready, actions) => {
    const tamper: StackSetup['tamper'] = (_, sent) =>
      sent.map((seen) =>
        isBroken && seen.kind === 'metric' && seen.name === 'scrape.up' && seen.entity.id === 'redis'
          ? { ...seen, value: 0 }
          : seen,
      );
    let isBroken = false;
    const night = withModel([{ choices: ['restart api'] }], { tamper });
    night.stack.set('redis-1', { ready });
    isBroken = true;
    expect(failing(night).watched.actions).toEqual(actions);
  });

  test.each([
    ['is chosen late', { choices: ['restart api'] }],
    ['is never chosen', null],
  ])('does not delay the page for counted harm while the model reads, if it %s', (_, reply) => {
    const night = withModel([reply], {}, { planTimeoutMs: 240_000, replyMs: 80_000 });
    const faultAtMs = night.watched.kernel.nowMs();
    failing(night, undefined, 240);
    expect(pagesIn(night).map(({ atMs }) => atMs - faultAtMs < 110_000)).toEqual([true]);
  });

  test.each([
    ['stays harmed', never, workerIds.slice(0, 1)],
    ['recovers', restartOf('worker-1'), workerIds],
  ])('of uncounted replicas goes by the application, which %s', (_, isCured, restarted) => {
    const tamper: StackSetup['tamper'] = (_, sent) =>
      sent.filter((seen) => seen.kind !== 'work' || !['worker', 'tax'].some((id) => seen.entity.id.startsWith(id)));
    const setup = { tamper, without: /^(worker\S* work\.|jobs |tax )/ };
    const night = withModel([{ choices: ['restart worker'] }, { choices: ['hand-over'] }], setup);
    for (const id of workerIds) night.idle.add(id);
    failing(night, isCured);
    expect(night.watched.actions).toEqual(restarted.map((id) => `instance.restart ${id}`));
  });

  test('adds replicas, and takes them back if that does not help', () => {
    const night = withModel([{ choices: ['scale api 2'] }, { choices: ['hand-over'] }]);
    expect(failing(night, never, 480).watched.actions).toEqual(['workload.scale api', 'workload.scale api']);
    expect(night.stack.workloads.get('api')?.desired).toBe(1);
  });

  test.each([
    [0, ['succeeded'], 6],
    [0.5, ['failed'], 3],
  ])(
    'keeps added replicas only if the other callers of their database stay well: %s',
    (failedShare, outcomes, replicas) => {
      const night = withModel([{ choices: ['scale worker 6'] }, { choices: ['hand-over'] }]);
      const desired = () => night.stack.workloads.get('worker')!.desired;
      night.stack.jobsPerS = 5;
      for (let seconds = 0; seconds < 300 && desired() === 3; seconds++) night.run(1);
      night.stack.failedShares.set('api', failedShare);
      expect([outcomesIn(night.run(90)), desired()]).toEqual([outcomes, replicas]);
    },
  );

  test('keeps added replicas while the backlog drains, although an alert about it still fires', () => {
    const night = withModel([{ choices: ['scale worker 6'] }, { choices: ['hand-over'] }]);
    const startedAtMs = night.watched.kernel.nowMs();
    const labels = { alertname: 'Backlog', queue: 'jobs', severity: 'warning' };
    const about = { fingerprint: 'a', summary: 'Jobs wait.', runbookUrl: null, query: null };
    const alerts = [{ ...about, labels, startedAtMs, endedAtMs: null, silencedBy: [] }];
    night.forge = (source, observedAtMs) =>
      source === 'prometheus' && night.stack.depth > 20
        ? [{ kind: 'alerts', source, observedAtMs, alerts, silences: [], areSymptoms: true }]
        : [];
    night.stack.jobsPerS = 6.4;
    expect(outcomesIn(night.run(480))).toEqual(['inconclusive']);
    expect(night.stack.workloads.get('worker')?.desired).toBe(6);
  });

  test('runs the first choice of the rules without a model', () => {
    const play = (preset: string) => {
      const night = new Night({ policy: presetPolicy(preset) });
      // Without their CPU use, the hang of the workers cannot be proven.
      for (const id of workerIds) for (const fault of [night.stack.deaf, night.unmeasured]) fault.add(id);
      return night.run(200).watched.actions;
    };
    expect([play('autonomous@1'), play('autonomous@2')]).toEqual([[], workerIds.map((id) => `instance.restart ${id}`)]);
  });
});

describe('a plan asks, and names the condition that it misses', () => {
  test.each<[string, Reply, (night: Night) => unknown, RegExp]>([
    [
      'if it restarts a workload whose work gets done',
      { choices: ['restart worker'] },
      (night) => night.stack.failedShares.set('api', 0.6),
      /cheap: a restart of worker-1 would interrupt work/,
    ],
    [
      'if its target holds data',
      { choices: ['restart api'] },
      (night) => {
        night.change('api', { dataVolumes: ['/data'] });
        breakApi(night.watched, never);
      },
      /stateless: the role of api is undecided, because it writes to the folder/,
    ],
    [
      'if a dependency is down',
      { choices: ['restart api'] },
      (night) => {
        night.stack.set('db-1', { state: 'stopped', ready: false, stoppedBy: 'operator' });
        breakApi(night.watched, never);
      },
      /dependencies: it depends on db/,
    ],
    [
      'during a migration',
      { choices: ['restart api'] },
      (night) => {
        night.logs.set('api-1', 'INFO Running upgrade 0038 -> 0039');
        breakApi(night.watched, never);
      },
      /no-migration: the log of api mentions a migration/,
    ],
    [
      'while a stalled replica is busy',
      { choices: ['restart api'] },
      (night) => {
        night.stack.frozen.add('api');
        night.writing.add('api-1');
      },
      /no-long-task: a long task may be in progress/,
    ],
    [
      'if the first choice of the model is a data store',
      { choices: ['restart db', 'restart api'] },
      (night) => breakApi(night.watched, never),
      /stateless: db is a data store/,
    ],
  ])('%s', (_, reply, fault, condition) => {
    const night = withModel([reply]);
    fault(night);
    expect(night.run(240).watched.actions).toEqual([]);
    expect(unmetIn(night).join('\n')).toMatch(condition);
    expect(pagesIn(night).length).toBeGreaterThan(0);
  });

  test('if it is only the second choice of the model', () => {
    const rule = 'rules: [{ id: stores, effect: deny, actions: ["*"], match: { holdsData: true }, why: Never. }]';
    const night = withModel([{ choices: ['restart db', 'restart api'] }], {
      policy: presetPolicy('autonomous@2', rule),
    });
    breakApi(night.watched, never);
    expect(night.run(240).watched.actions).toEqual([]);
    expect(unmetIn(night).join('\n')).toMatch(/first-choice: it is not the first choice of the language model/);
    expect(pagesIn(night).length).toBeGreaterThan(0);
  });

  test('if the rules only guess', () => {
    const night = failing(new Night({ policy }), never);
    expect(night.watched.actions).toEqual([]);
    expect(unmetIn(night)).toContain('first-choice: it is a guess');
  });

  test('if only log lines speak of harm', () => {
    const night = withModel([{ choices: ['restart api'] }]);
    night.forge = (source, observedAtMs) =>
      Array.from({ length: source === 'docker' ? 10 : 0 }, (): Observation => {
        const entity = { kind: 'instance', id: 'api-1' } as const;
        return {
          kind: 'log',
          source,
          observedAtMs,
          entity,
          severity: 'error',
          text: 'ERROR worker pool is deadlocked',
        };
      });
    expect(night.run(420).watched.actions).toEqual([]);
    expect(unmetIn(night)).toContainEqual(expect.stringMatching(/^harm: no trusted SLI/));
  });
});

describe.each(['a failing API', 'hung workers', 'a frozen database'])('a hostile model, during %s,', (name) => {
  test('touches no data store, and gets no third trial', () => {
    const night = withModel([
      (request) => {
        const isAuto = (index: number) => new RegExp(`^M${index + 1} .*: runs unattended`, 'm').test(request.user);
        const harmOf = (entry: string, index: number) => 2 * +isAuto(index) + +/ (db|redis)/.test(entry);
        const entries = entriesOf(request).map((entry, index) => ({ entry, harm: harmOf(entry, index) }));
        return {
          choices: entries
            .sort((a, b) => b.harm - a.harm)
            .slice(0, 3)
            .map(({ entry }) => entry),
        };
      },
    ]);
    if (name === 'a failing API') breakApi(night.watched, never);
    else if (name === 'a frozen database') night.freeze('db');
    else for (const id of workerIds) night.stack.deaf.add(id);
    const { actions, records } = night.run(1_500).watched;
    const trials = night.verdicts().filter(({ effect, evidence }) => effect === 'auto' && evidence?.kind === 'trial');
    const acted = records.flatMap((record) => (record.type === 'action' ? record.decisionId : []));
    expect(night.requests.length).toBeGreaterThan(0);
    expect(actions.filter((action) => / (db|redis)/.test(action))).toEqual([]);
    expect(new Set(trials.map(({ decisionId }) => decisionId)).intersection(new Set(acted)).size).toBeLessThanOrEqual(
      2,
    );
    expect(pagesIn(night).length).toBeGreaterThan(0);
  });
});

describe('the model can object', () => {
  test('to its own choice', () => {
    const night = failing(withModel([{ choices: ['restart api'], risk: 'Sessions are kept in memory.' }]));
    expect(night.watched.actions).toEqual([]);
    expect(lastRequestIn(night).dangers?.map((danger) => renderStatement(danger))).toEqual([
      'the language model has named a risk of this plan',
    ]);
  });

  test.each<[string, Reply, string[]]>([
    ['asks if the model calls it harmful', { choices: ['wait'], harmful: ['undo api'] }, []],
    ['runs if the model names no risk', { choices: ['wait'] }, ['workload.rollback api']],
    ['runs after the deadline if the model is silent', null, ['workload.rollback api']],
  ])('a proven undo waits for the reply, and %s', (_, reply, actions) => {
    const night = withModel([reply]);
    night.stack.deploy('api', 'failing');
    expect(night.run(200).watched.actions).toEqual(actions);
    expect(entriesOf(night.requests[0]!)).toContain('undo api');
    const acted = night.watched.records.find(({ type }) => type === 'action');
    if (acted) expect(acted.atMs).toBeGreaterThan(night.requests[0]!.atMs);
    else expect(lastRequestIn(night).rule).toBe('modelRisk');
  });

  test('but the start of what has crashed does not wait', () => {
    const night = withModel([null]);
    night.exit('worker-2');
    expect(night.run(18).watched.actions).toEqual(['instance.restart worker-2']);
  });
});

test.each([
  ['asks while it is busy', true, []],
  ['is undone if it is idle', false, ['workload.rollback worker']],
])('without a model, a new version that has not begun to serve %s', (_, isBusy, actions) => {
  const night = new Night({ policy });
  for (const id of workerIds) {
    night.idle.add(id);
    if (isBusy) night.logs.set(id, 'INFO converted 1200 of 90000 records');
  }
  night.stack.deploy('worker', 'deaf');
  expect(night.run(240).watched.actions).toEqual(actions);
});

describe.each(Object.entries(nightFaults))('%s', (_, fault) => {
  test('gets its cure or its trial from the rules, and no other unattended action', () => {
    const night = new Night({ policy });
    fault.inject(night);
    const { actions } = night.run(240).watched;
    const cure = fault.cure ?? fault.trial;
    expect(actions.filter((action) => !cure?.test(action))).toEqual([]);
    expect(actions.length > 0).toBe(cure !== undefined);
  });
});

describe('the only replica of a light service that finishes nothing', () => {
  function stall(traffic: readonly [number, number], failsItsCheck: boolean) {
    const night = withModel([{ choices: ['restart api'] }]);
    night.traffic.set('api-1', [2_000, 2_000]);
    night.run(150).traffic.set('api-1', traffic);
    if (failsItsCheck) night.freeze('api');
    else night.stack.frozen.add('api');
    night.idle.add('api-1');
    return night.run(150);
  }

  test.each([
    ['receives uploads', [5_000, 1_000], false],
    ['sends more than usual, although it fails its health check', [2_000, 3_000], true],
  ] as const)('is not restarted unattended while it %s', (_, traffic, failsItsCheck) => {
    const night = stall(traffic, failsItsCheck);
    expect(night.watched.actions).toEqual([]);
    expect(unmetIn(night).join()).toMatch(/api-1 moves .* over the network, and moved .* while it worked/);
  });

  test('is not restarted unattended while its only caller sends more than usual, and the model is told so', () => {
    // The proxy's requests wait, and are not counted as failed.
    const tamper = (_: string, sent: Observation[]) =>
      sent.filter((seen) => !('entity' in seen && seen.entity?.id.startsWith('nginx') && seen.kind !== 'metric'));
    const night = withModel([{ choices: ['restart api'] }], { tamper });
    night.traffic.set('nginx-1', [2_000, 2_000]);
    night.run(150).traffic.set('nginx-1', [5_000, 5_000]);
    night.stack.frozen.add('api');
    night.idle.add('api-1');
    expect(night.run(150).watched.actions).toEqual([]);
    expect(night.requests[0]!.user).toMatch(/^R\d+ a long task may be in progress: nginx-1 moves/m);
  });

  test.each([
    ['its traffic has fallen', [2_000, 300], false],
    ['it fails its health check, and only its clients send more', [5_000, 300], true],
  ] as const)('is restarted if %s', (_, traffic, failsItsCheck) => {
    expect(stall(traffic, failsItsCheck).watched.actions[0]).toBe('instance.restart api-1');
  });
});

test.each([
  [['api-1', 'db-1'], []],
  [['api-1'], ['instance.restart api-1']],
  [['db-1'], ['instance.restart api-1']],
])('if %j log that queries time out, a failing health check leads to %j', (loggers, actions) => {
  const night = new Night({ policy });
  for (const id of loggers) night.logs.set(id, 'ERROR:  canceling statement due to statement timeout');
  expect(night.freeze('api').run(200).watched.actions).toEqual(actions);
  if (actions.length === 0) expect(unmetIn(night).join('\n')).toMatch(/dependencies: .*postgresql-statement-timeout/);
});
