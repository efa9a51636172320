import { assert, describe, expect, test } from 'vitest';
import { loadPlaybooks } from '../../daemon/agent-files.ts';
import type { CommandResult } from '../../model/command.ts';
import { type IncidentId, noIncident } from '../../model/entity.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { askFirstPolicy, type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

const refused = { status: 'refused', detail: 'the image is gone' } as const;
const possible = { status: 'possible' } as const;
const objective = { direction: 'below', target: 0.99, windowMs: 604_800_000 } as const;
const slos: Slo[] = [
  { id: 'backlog', entity: { kind: 'queue', id: 'jobs' }, metric: 'queue.depth', bound: 40, ...objective },
];
const unanswered = { approvesAfterMs: 1e9 };

const watch = (setup: StackSetup) => new WatchedStack(setup).run(140);
const decisionsOn = ({ shell }: WatchedStack, name: string) =>
  [...shell.agent.knowledge.decisions.values()].filter(({ plan }) => plan.steps[0]?.action.name === name);
const requestsFor = (watched: WatchedStack, name: string) =>
  decisionsOn(watched, name).flatMap(({ approval }) => approval?.state ?? []);

function crash(watched: WatchedStack, id = 'worker-2'): WatchedStack {
  const exits = [{ atMs: watched.kernel.nowMs(), code: 1, reason: 'exited' } as const];
  watched.stack.set(id, { state: 'stopped', ready: false, exits });
  return watched;
}

function propose(
  watched: WatchedStack,
  lines: string[],
  incidentId: IncidentId = noIncident,
  clears: string[] | null = null,
) {
  const steps = lines
    .map((line) => line.split(' '))
    .map(([action = '', target = '', value = null]) => ({ action, target, value }));
  const command = {
    type: 'propose',
    incidentId,
    origin: 'person',
    dryRun: false,
    proposal: { steps, clears, reason: null },
  } as const;
  const results: CommandResult[] = [];
  const request = {
    idempotencyKey: `${watched.kernel.nowMs()}`,
    person: { id: 'token:local', via: 'cli' },
    command,
  } as const;
  watched.shell.submit(request, (result) => results.push(result));
  watched.run(2);
  return results[0]?.ok ? results[0].proposed : results[0];
}

/** Two candidates for one cause. */
function restartOrStart() {
  const loaded = loadPlaybooks([]);
  const restart = loaded.ok && loaded.playbooks.find(({ name }) => name === 'restart-dead-instance');
  assert(restart);
  const steps = restart.steps.map((step) => ({ ...step, action: 'instance.start' as const, params: {} }));
  return [restart, { ...restart, name: 'start-instead', steps }];
}

describe('a step that the engine would refuse', () => {
  test.each([false, true])('is not asked for, and the next candidate is (rehearsed: %s)', (rehearses) => {
    const watched = watch({
      rehearses,
      playbooks: restartOrStart(),
      accepts: ['instance.start'],
      preflight: ({ name }) => (name === 'instance.restart' ? refused : possible),
    });
    crash(watched).run(60);
    expect(decisionsOn(watched, 'instance.restart')[0]?.verdict).toMatchObject({ effect: 'deny', rule: 'preflight' });
    expect(requestsFor(watched, 'instance.restart')).toEqual([]);
    expect(watched.actions).toEqual(['instance.start worker-2']);
  });

  test('is asked for once it has become possible', () => {
    let checks = 0;
    const watched = crash(watch({ preflight: () => (++checks <= 2 ? refused : possible) })).run(150);
    expect([watched.approvals, checks]).toEqual([0, 2]);
    expect(watched.run(120).actions).toEqual(['instance.restart worker-2']);
  });

  test('loses its request if the refusal comes late', () => {
    const watched = crash(watch({ ...unanswered, preflight: () => refused, preflightMs: 20_000 })).run(200);
    expect(requestsFor(watched, 'instance.restart')).toEqual(['withdrawn']);
  });

  test('denies an order with the reason, and a repeated order is checked anew', () => {
    let checks = 0;
    const watched = watch({ preflight: () => (++checks === 1 ? refused : possible) });
    const order = () => propose(watched, ['workload.scale workload/worker 4']);
    expect(order()).toMatchObject({ effect: 'deny', deniedBecause: [expect.stringContaining(refused.detail)] });
    expect(order()).toMatchObject({ effect: 'ask' });
  });

  test.each([
    ['api', 'deny'],
    ['worker', 'ask'],
  ])('on a worker, after a step on %s, gives %s', (first, effect) => {
    const policy = askFirstPolicy.replace('limits: {', 'limits: { targetsAtOnce: 2, capacityAtOnce: 50%,');
    const watched = watch({ policy, preflight: ({ name }) => (name === 'instance.restart' ? refused : possible) });
    const steps = [`workload.scale workload/${first} 4`, 'instance.restart instance/worker-1'];
    expect(propose(watched, steps)).toMatchObject({ effect });
  });
});

test.each<[string, StackSetup]>([
  ['cannot tell', { preflight: () => ({ status: 'unknown', detail: 'HTTP 503' }) }],
  ['never answers', { preflightMs: 1e9 }],
])('an engine that %s does not keep a stopped instance down', (_, setup) => {
  const watched = crash(watch(setup)).run(60);
  expect(watched.actions).toEqual(['instance.restart worker-2']);
  const checks = watched.records.flatMap((record) =>
    record.type === 'verdict' && record.effect === 'ask' ? record.checks : [],
  );
  expect(checks.map(({ name }) => name)).toContain('stateAfter.preflight');
});

test('a plan only has to wait if a running plan uses up the targets, but not if it has too many itself', () => {
  const watched = crash(watch({}));
  for (let seconds = 0; seconds < 60 && watched.actions.length === 0; seconds += 1) watched.run(1);
  const [api, tax] = ['workload.scale workload/api 2', 'workload.scale workload/tax 2'];
  expect(propose(watched, [api])).toMatchObject({ effect: 'deny', mustWait: true });
  const both = propose(watched, [api, tax]);
  expect(both).toMatchObject({ effect: 'deny' });
  expect(both).not.toHaveProperty('mustWait');
});

describe('while its incident stays open, a request ends', () => {
  test('if the fault of a proposal has ended', () => {
    const watched = crash(crash(watch(unanswered)), 'worker-3').run(30);
    const { signals, incidents } = watched.shell.agent.knowledge;
    const clears = [...signals.values()].filter(({ entity }) => entity.id === 'worker-3').map(({ id }) => id);
    expect(propose(watched, ['workload.scale workload/api 2'], 'INC-0001', clears)).toMatchObject({ effect: 'ask' });
    const [decision] = decisionsOn(watched, 'workload.scale');
    expect(watched.run(30) && decision?.approval?.state).toBe('requested');
    watched.stack.restart('worker-3');
    watched.run(60);
    expect([decision?.approval?.state, incidents.get('INC-0001')?.resolvedAtMs]).toEqual(['withdrawn', null]);
  });

  test('if its plan is no longer needed', () => {
    const watched = watch({ ...unanswered, slos });
    watched.stack.jobsPerS = 6;
    expect(requestsFor(watched.run(150), 'workload.scale')).toContain('requested');
    watched.stack.jobsPerS = 0.5;
    expect(requestsFor(watched.run(130), 'workload.scale')).not.toContain('requested');
    expect(watched.summary().incidents).toEqual(['open']);
  });
});
