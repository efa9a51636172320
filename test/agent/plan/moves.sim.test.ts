import { describe, expect, test } from 'vitest';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { noIncident } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { buildSituation } from '../../../views/situation/situation.ts';
import { askFirstPolicy } from '../../fixtures/task-stack/watch.ts';
import { recordedChange } from '../recorded-change.ts';
import {
  breakApi,
  never,
  nobodyAnswers,
  offers,
  policy,
  restartOf,
  start,
  submit,
  view,
  whyDropped,
} from './moves-fixture.ts';

describe('moves from facts', () => {
  test('a service that fails for no known reason is restarted, with no SLO, and the offer says that it is a guess', () => {
    const watched = start({ rehearses: true });
    breakApi(watched, restartOf('api-1'));
    expect(watched.run(600).summary()).toMatchObject({
      actions: ['instance.restart api-1'],
      approvals: 1,
      outcomes: ['succeeded'],
      incidents: ['recovered'],
    });
    const { plan } = offers(watched)[0]!;
    expect(plan).toMatchObject({ cause: { confidence: 0 }, rehearsal: { status: 'none' } });
    expect(renderStatement(plan.summary)).toContain('a guess');
    expect(watched.shell.agent.knowledge.repairs).toEqual([]);
  });

  test('a move that a rule denies is not offered', () => {
    const watched = start({
      policy: `${policy}rules: [{ id: never, effect: deny, actions: ["instance.*", "workload.*"], why: No. }]`,
    });
    breakApi(watched, never);
    expect(watched.run(300).approvals).toBe(0);
  });

  test('a move asks even where a rule would run it', () => {
    const autonomous = askFirstPolicy
      .replace('genericMitigations: true\n', '')
      .replace('guarded', 'autonomous')
      .replace('effect: ask', 'effect: auto');
    const watched = start({ policy: autonomous, trust: 'engine', ...nobodyAnswers });
    breakApi(watched, never);
    expect(watched.run(240).summary()).toMatchObject({ actions: [], approvals: 1 });
    expect(offers(watched)[0]!.verdict!.checks).toContainEqual(
      expect.objectContaining({ name: 'origin', ok: false, effect: 'ask' }),
    );
  });

  test('deploys, bursts and a fault that passes ask for nothing', () => {
    const watched = start();
    watched.stack.deploy('api', 'v2');
    watched.run(120).stack.depth += 40;
    watched.run(180).stack.deploy('worker', 'v2');
    watched.run(660).stack.isApiBroken = true;
    watched.run(30).stack.isApiBroken = false;
    expect(watched.run(240).approvals).toBe(0);
  });

  test('the next offer follows a failed attempt within 30 s, and no move is tried twice', () => {
    const watched = start();
    breakApi(watched, never);
    const { actions, outcomes } = watched.run(1_200).summary();
    expect(actions).toEqual(['instance.restart api-1', 'instance.restart nginx-1']);
    expect(outcomes).not.toContain('succeeded');
    const [first, second] = offers(watched);
    expect(second!.approval!.requestedAtMs - first!.outcome!.atMs).toBeLessThan(30_000);
    expect(whyDropped(watched, 'api-1')).toContain(first!.id);
    const [step] = buildSituation({ knowledge: watched.shell.agent.knowledge, nowMs: watched.kernel.nowMs() }).steps;
    expect(step!.otherOptions).toHaveLength(2);
  });

  test('an operator takes over after three attempts', () => {
    const actions = ['a', 'b', 'c'].map((name) => ({ name, workload: 'api', exec: [name], effects: [] }));
    const rule = 'rules:\n  - { id: own, effect: ask, actions: [custom.a, custom.b, custom.c], why: Declared. }\n';
    const watched = start({ actions: actions as never, policy: policy + rule });
    breakApi(watched, never);
    expect(watched.run(1_500).actions).toEqual(['instance.restart api-1', 'custom.a api', 'custom.b api']);
    expect(view(watched).options!.find(({ action }) => action === 'custom.c')!.droppedBecause).toContain('takes over');
  });

  test('a memory limit is doubled once half as much again has failed', () => {
    const watched = start();
    const { stack, kernel } = watched;
    for (let restarts = 1; restarts < 60; restarts++) {
      stack.set('tax-1', { memoryLimitBytes: (watched.actions.length === 1 ? 1.5 : 1) * 2 ** 26 });
      const exits = [{ atMs: kernel.nowMs(), reason: 'out-of-memory', code: 137 }] as never;
      stack.set('tax-1', { state: 'crash-looping', ready: false, restarts, exits, startedAtMs: kernel.nowMs() });
      watched.run(5);
    }
    const [first, second] = offers(watched);
    expect([first, second].map((offer) => offer?.plan.steps[0]?.action.params)).toMatchObject([
      { memoryBytes: 1.5 * 2 ** 26 },
      { memoryBytes: 2 ** 27 },
    ]);
    expect(second!.approval!.requestedAtMs - first!.outcome!.atMs).toBeLessThan(30_000);
  });

  test('a higher limit is not blamed for the restarts before it, while the container waits for its next start', () => {
    const watched = start();
    const { stack, kernel } = watched;
    for (let count = 1; count < 60 && watched.actions.length === 0; count++) {
      const exits = [{ atMs: kernel.nowMs(), reason: 'out-of-memory', code: 137 }] as never;
      stack.set('tax-1', {
        state: 'crash-looping',
        ready: false,
        restarts: 9 + count,
        exits,
        memoryLimitBytes: 2 ** 26,
      });
      watched.run(3);
    }
    stack.set('tax-1', { generation: 'next', memoryLimitBytes: 1.5 * 2 ** 26 });
    watched.run(70).stack.set('tax-1', { state: 'running', ready: true, startedAtMs: kernel.nowMs() });
    expect(watched.run(200).summary().outcomes).toEqual(['succeeded']);
  });

  test('an approved undo keeps its approval while another plan has its turn', () => {
    let recordedChanges: RecordedChange[] = [];
    const watched = start({
      ...nobodyAnswers,
      accepts: ['change.revert'],
      tamper: (source, sent) =>
        sent.map((item) =>
          source === 'docker' && item.kind === 'inventory'
            ? { ...item, part: { ...item.part, recordedChanges } }
            : item,
        ),
    });
    const { stack, kernel } = watched;
    stack.deploy('api', 'failing');
    recordedChanges = [recordedChange('api', { atMs: kernel.nowMs() })];
    watched.run(150);
    const proposal = {
      steps: [{ action: 'instance.restart', target: 'tax-1', value: null }],
      clears: null,
      reason: null,
    };
    submit(watched, { type: 'propose', incidentId: noIncident, origin: 'person', dryRun: false, proposal });
    for (const { id, plan } of offers(watched.run(6)).reverse()) {
      submit(watched, { type: 'answer', decisionId: id, planHash: plan.planHash, answer: 'approve', reason: null });
      watched.run(1);
    }
    expect(watched.run(420).actions.slice(0, 2)).toEqual(['instance.restart tax-1', 'change.revert api']);
  });

  test('a caller is restarted when its requests stop arriving', () => {
    const watched = start();
    watched.stack.isUpstreamStale = true;
    expect(watched.run(240).actions[0]).toBe('instance.restart nginx-1');
  });

  test('a fault that keeps ending by itself stays one incident from its first return, with an offer each time', () => {
    const watched = start(nobodyAnswers);
    for (let episode = 0; episode < 4; episode++) {
      watched.stack.isApiBroken = true;
      expect(offers(watched.run(150)).at(-1)?.approval?.state).toBe('requested');
      watched.stack.isApiBroken = false;
      expect(offers(watched.run(150)).at(-1)?.approval?.state).not.toBe('requested');
    }
    expect(watched.summary().incidents).toEqual(['recovered', 'open']);
    expect(watched.run(300).summary().incidents).toEqual(['recovered', 'recovered']);
  });

  test('a fault that has returned is not taken to flap once it is repaired', () => {
    const watched = start(nobodyAnswers);
    for (let episode = 0; episode < 2; episode++) {
      breakApi(watched, restartOf('api-1'));
      watched.run(150).stack.restart('api-1');
      watched.run(150);
    }
    expect(watched.summary().incidents).toEqual(['recovered', 'recovered']);
  });

  test('a hold on the culprit does not turn the agent on its neighbours', () => {
    const watched = start();
    submit(watched, { type: 'hold', entity: { kind: 'workload', id: 'api' }, forMs: 3_600_000, why: 'debugging' });
    breakApi(watched, never);
    expect(watched.run(300).approvals).toBe(0);
    expect(whyDropped(watched, 'api-1')).toMatch(/^holds/);
  });

  test('a move that the engine refuses is dropped with its reason', () => {
    const watched = start({ preflight: () => ({ status: 'refused', detail: 'read-only socket' }) as never });
    breakApi(watched, never);
    expect(watched.run(600).approvals).toBe(0);
    expect(whyDropped(watched, 'api-1')).toContain('read-only socket');
    expect(watched.shell.agent.knowledge.decisions.size).toBeLessThan(5);
  });

  test.each([
    ['no volume', {}, true],
    ['a volume', { dataVolumes: ['uploads'] }, false],
    ['a volume and leave to run twice', { dataVolumes: ['uploads'], labels: { 'homeostat.surge': 'true' } }, true],
  ])(
    'a service at its CPU limit, with %s, is offered more CPU, a restart, and replicas if safe',
    (_, facts, isCopied) => {
      let isBusy = false;
      const watched = start({
        ...nobodyAnswers,
        tamper: (_, sent) =>
          sent.map((sample) =>
            isBusy && sample.kind === 'metric' && sample.entity.id === 'tax-1' ? { ...sample, value: 1 } : sample,
          ),
      });
      watched.stack.workloads.set('tax', { ...watched.stack.workloads.get('tax')!, ...facts });
      watched.stack.set('tax-1', { cpuLimitCores: 0.5 });
      watched.stack.taxMs = 6_000;
      isBusy = true;
      const { options, culprit } = view(watched.run(400));
      expect(culprit).toEqual({ kind: 'workload', id: 'tax' });
      expect(
        options!
          .filter(({ droppedBecause }) => droppedBecause === null)
          .map(({ action }) => action)
          .sort(),
      ).toEqual(['instance.restart', ...(isCopied ? ['workload.scale'] : []), 'workload.set-resources']);
    },
  );

  test('replicas are still offered after a higher CPU limit has failed, though its share in use has fallen', () => {
    let cpuRatio: (() => number) | undefined;
    const watched = start({
      tamper: (_, sent) =>
        sent.map((sample) =>
          cpuRatio && sample.kind === 'metric' && sample.entity.id === 'tax-1'
            ? { ...sample, value: cpuRatio() }
            : sample,
        ),
    });
    watched.stack.set('tax-1', { cpuLimitCores: 0.5 });
    watched.stack.taxMs = 6_000;
    cpuRatio = () => (watched.actions.length === 0 ? 1 : 0.5);
    for (let waited = 0; waited < 400 && watched.actions.length === 0; waited++) watched.run(1);
    watched.stack.set('tax-1', { cpuLimitCores: 1 });
    const { actions, outcomes } = watched.run(900).summary();
    expect([actions[0], outcomes[0]]).toEqual(['workload.set-resources tax', 'failed']);
    expect(actions, JSON.stringify([watched.summary(), view(watched).options])).toContain('workload.scale tax');
  });

  test('a data store that serves is not restarted', () => {
    const watched = start(nobodyAnswers);
    watched.stack.isLocked = true;
    expect(whyDropped(watched.run(400), 'db-1')).toContain('still serves');
  });

  test.each([
    ['has a volume', { dataVolumes: ['data'] }, ['instance.restart redis-1']],
    ['has no volume', {}, []],
    ['keeps its data in memory', { dataVolumes: ['data'], keepsDataInMemory: true }, []],
  ] as const)('a frozen store that %s', (_, facts, actions) => {
    const watched = start();
    const { workloads, frozen } = watched.stack;
    workloads.set('redis', { ...workloads.get('redis')!, ...facts });
    frozen.add('redis');
    expect(watched.run(400).actions).toEqual(actions);
  });
});

test('a dependency that does not finish starting is the culprit, and its callers are not restarted', () => {
  const watched = start();
  watched.stack.restart('db-1', 3_600_000);
  expect(view(watched.run(200)).culprit?.id).toMatch(/^db/);
  expect(watched.actions).toEqual([]);
});
