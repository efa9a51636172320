import { describe, expect, it } from 'vitest';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import { askFirstPolicy, playbooksOnlyPolicy, type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

type Fault = (stack: TaskStack, watched: WatchedStack) => unknown;

function inject(fault: Fault, setup: StackSetup = {}, seconds = 420): WatchedStack {
  const watched = new WatchedStack({ policy: playbooksOnlyPolicy, ...setup }).run(140);
  fault(watched.stack, watched);
  return watched.run(seconds);
}

const set =
  (change: Partial<TaskStack>): Fault =>
  (stack) =>
    Object.assign(stack, change);
const release =
  (id: string, version: string): Fault =>
  (stack) =>
    stack.deploy(id, version);
const deafen =
  (...ids: string[]): Fault =>
  (stack) =>
    ids.map((id) => stack.deaf.add(id));
const inTurn =
  (seconds: number, ...faults: Fault[]): Fault =>
  (stack, watched) => {
    for (const fault of faults) {
      fault(stack, watched);
      watched.run(seconds);
    }
  };
const workers = ['worker-1', 'worker-2', 'worker-3'];
const [surge, lock] = [set({ jobsPerS: 4.2 }), set({ isLocked: true })];
const staleUpstream = inTurn(0, (stack) => stack.restart('api-1'), set({ isUpstreamStale: true }));

const objective = { direction: 'below', target: 0.99, windowMs: 604_800_000 } as const;
const slos: Slo[] = [
  { id: 'errors', entity: { kind: 'workload', id: 'api' }, metric: 'call.failures', bound: 0.05, ...objective },
  { id: 'backlog', entity: { kind: 'queue', id: 'jobs' }, metric: 'queue.depth', bound: 40, ...objective },
];
const fewMetrics = /nginx call\.[fd]|tax call|work\.(active|duration|errors|completed)/;
const repaired = (cause: string, actions: string[]) => ({
  incidents: ['recovered'],
  causes: [cause],
  actions,
  approvals: 1,
  outcomes: ['succeeded'],
});
const named = (...causes: string[]) => ({ incidents: ['open'], causes, actions: [], approvals: 0, outcomes: [] });

describe.each<[string, StackSetup]>([
  ['without SLOs', {}],
  ['with SLOs', { slos, seed: 2 }],
  ['with few metrics', { without: fewMetrics, seed: 3 }],
])('a task-queue stack %s', (_, setup) => {
  it.each<[string, Fault, string, string[]]>([
    ['a failing only replica', release('api', 'failing'), 'bad-deploy api', ['workload.rollback api']],
    ['a slower API', release('api', 'slow'), 'bad-deploy api', ['workload.rollback api']],
    ['a release that takes no tasks', release('worker', 'deaf'), 'bad-deploy worker', ['workload.rollback worker']],
    ['a surge of tasks', surge, 'load-surge jobs', ['workload.scale worker']],
    [
      'a surge after a good release',
      inTurn(20, release('worker', 'v2'), surge),
      'load-surge jobs',
      ['workload.scale worker'],
    ],
    ['a surge of requests', set({ readsPerS: 60 }), 'load-surge api', ['workload.scale api']],
    ['idle workers', deafen(...workers), 'idle-consumers worker', workers.map((id) => `instance.restart ${id}`)],
  ])('repairs %s after one approval', (_name, fault, cause, actions) => {
    expect(inject(fault, setup).summary()).toEqual(repaired(cause, actions));
  });

  it('blames a locked database, not the release before, and changes nothing', () => {
    const watched = inject(inTurn(20, release('worker', 'v2'), lock), setup, 200);
    expect(watched.summary()).toEqual(named('slow-service db'));
    watched.stack.isLocked = false;
    expect(watched.run(300).summary()).toEqual({ ...named('slow-service db'), incidents: ['recovered'] });
  });

  it('reports within two minutes that requests no longer reach the API', () => {
    const watched = inject(staleUpstream, setup, 120);
    expect(watched.summary()).toEqual(named('traffic-lost api'));
    expect(JSON.stringify(watched.records)).toContain('address-may-be-stale');
    expect(watched.records).toContainEqual(expect.objectContaining({ type: 'incident', severity: 2 }));
    expect(watched.run(10).records).toContainEqual(expect.objectContaining({ type: 'call', severity: 2 }));
  });
});

describe('a task-queue stack', () => {
  it.each(['failing', 'slow'])('rolls back %s workers', (version) => {
    expect(inject(release('worker', version)).summary()).toEqual(
      repaired('bad-deploy worker', ['workload.rollback worker']),
    );
  });

  it('restarts only the worker that is idle', () => {
    expect(inject(deafen('worker-2')).summary()).toEqual(
      repaired('idle-consumers worker-2', ['instance.restart worker-2']),
    );
  });

  it('finds the idle workers when they are the majority', () => {
    const watched = inject(inTurn(90, (stack) => stack.scale('worker', 4), set({ jobsPerS: 0.8 }), deafen(...workers)));
    expect(watched.actions.toSorted()).toEqual(workers.map((id) => `instance.restart ${id}`));
  });

  it.each(['redis-1', 'db-1', 'tax-1'])('keeps the symptoms of a paused %s in its incident', (id) => {
    const watched = inject((stack) => stack.set(id, { state: 'paused' }), { slos, approvesAfterMs: 150_000 });
    expect(watched.summary()).toEqual(repaired(`instance-hang ${id}`, [`instance.restart ${id}`]));
  });

  const freeze =
    (id: string): Fault =>
    (stack) =>
      stack.frozen.add(id);
  const healthCheck =
    (ready: boolean | null): Fault =>
    (stack) =>
      stack.set('api-1', { ready });

  it.each([
    ['slow-service db', lock],
    ['unresponsive-service redis', freeze('redis')],
  ])('blames %s for an API that fails its health check, and restarts nothing', (cause, fault) => {
    expect(inject(inTurn(35, fault, healthCheck(false)), { slos }, 200).summary()).toEqual(named(cause));
  });

  it.each([
    ['fails its health check', healthCheck(false), 'instance-hang api-1', 'api-1'],
    ['has no health check', inTurn(0, healthCheck(null), freeze('api')), 'instance-hang api-1', 'api-1'],
    ['has only an exporter', freeze('nginx'), 'unresponsive-service nginx', 'nginx-1'],
  ])('restarts a hung service that %s', (_, fault, cause, id) => {
    expect(inject(fault, { without: /nginx call\.[fd]/ }).summary()).toEqual(
      repaired(cause, [`instance.restart ${id}`]),
    );
  });

  it('keeps the cause while the service that it blames shuts down for its repair', () => {
    const stopping: Fault = (stack) => {
      stack.set('api-1', { state: 'terminating' });
      stack.workloads.set('api', { ...stack.workloads.get('api')!, rollout: 'rolling' });
    };
    const watched = inject(
      inTurn(0, inTurn(100, release('api', 'failing')), stopping),
      { approvesAfterMs: 600_000 },
      20,
    );
    expect(watched.summary().causes).toEqual(['bad-deploy api']);
  });

  it('finds idle workers from the queue alone, if they need nothing but its broker', () => {
    const tamper: StackSetup['tamper'] = (source, sent) =>
      sent.map((seen) =>
        source === 'docker' && seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, edges: [] } } : seen,
      );
    expect(inject(deafen(...workers), { tamper, without: /work\./ }).summary().causes).toEqual([
      'idle-consumers worker',
    ]);
  });

  it('names a slow dependency, or says that it is not measured', () => {
    expect(inject(set({ taxMs: 5_000 }), { slos }).summary()).toEqual(named('slow-service tax'));
    const blind = inject(set({ taxMs: 5_000 }), { slos, without: /tax call/ });
    expect(blind.summary()).toEqual(named('slow-sink worker'));
    expect(JSON.stringify(blind.records)).toContain('see-dependencies');
  });

  it('abstains where nothing tells waiting workers from idle ones', () => {
    expect(inject(lock, { slos, without: /tax call|work\./ }).summary()).toEqual(named());
  });

  it('does not roll back to the bad version after the owner has replaced it', () => {
    const watched = inject(inTurn(90, release('api', 'failing'), release('api', 'v3')), {
      slos,
      approvesAfterMs: 75_000,
    });
    expect(watched.summary()).toMatchObject({ incidents: ['recovered'], actions: [], approvals: 1 });
  });

  it('does not call a rollback a success if the requests stop with it', () => {
    const watched = inject(inTurn(60, release('api', 'failing'), set({ isUpstreamStale: true })), {}, 700);
    expect(watched.summary()).toMatchObject({ actions: ['workload.rollback api'], outcomes: ['inconclusive'] });
  });

  it('lets the capacity planner add workers for a surge, but not while they wait for the database', () => {
    const policy = `${playbooksOnlyPolicy}capacity: { mode: act, workloads: { worker: { floor: 3, ceiling: 12, perMember: 1.1 } } }`;
    const setup = { policy, playbooks: [] };
    expect(inject(surge, setup).actions).toContain('workload.scale worker');
    expect(inject(inTurn(100, lock, surge), setup).actions).toEqual([]);
  });

  it('opens no incident in half an hour of deploys, restarts, scaling and bursts', () => {
    const routine = inTurn(
      130,
      (stack) => stack.deploy('api', 'v2', 39_000),
      (stack) => stack.deploy('worker', 'v2', 30_000),
      set({ depth: 100 }),
      (stack) => stack.scale('worker', 5),
      (stack) => stack.scale('worker', 3),
      inTurn(30, set({ jobsPerS: 6, readsPerS: 50 }), set({ jobsPerS: 1.5, readsPerS: 0 })),
      (stack) => [...stack.instances.keys()].map((id) => stack.restart(id, 10_000)),
    );
    expect(inject(inTurn(0, routine, routine), {}, 0).summary().incidents).toEqual([]);
  });

  it('reports the end of traffic only for a service that was always busy', () => {
    const [stop, go] = [set({ jobsPerS: 0 }), set({ jobsPerS: 1.5 })];
    expect(inject(inTurn(150, stop, go, stop, go, go, go, stop)).summary().incidents).toEqual([]);
    expect(inject(inTurn(600, go, stop), {}, 0).summary()).toEqual(named('traffic-lost nginx'));
  });

  /** Only the gateway's requests are measured. `valuesAt` is given the minutes since the start. */
  function incidentsOfGateway(valuesAt: (minutes: number) => Record<string, number>) {
    let startMs: number | undefined;
    const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
      startMs ??= observedAtMs;
      if (source !== 'prometheus') return sent;
      const about = {
        kind: 'metric',
        source,
        observedAtMs,
        entity: { kind: 'workload', id: 'nginx' },
        unit: '1',
        type: 'gauge',
      } as const;
      return Object.entries(valuesAt((observedAtMs - startMs) / 60_000)).map(([name, value]) => ({
        ...about,
        name,
        value,
      }));
    };
    return new WatchedStack({ tamper, approvesAfterMs: 1e9 }).run(1_380).summary().incidents;
  }

  it.each([
    ['ebbs', 0.35, []],
    ['is cut off', 20, ['open']],
  ])('tells an outage from a lull when demand %s', (_, decay, incidents) => {
    const rateAt = (minutes: number) => Math.max(0.2, 8 * Math.exp(-decay * Math.max(0, minutes - 13)));
    expect(incidentsOfGateway((minutes) => ({ 'call.rate': rateAt(minutes) }))).toEqual(incidents);
  });

  it.each([
    [0.2, []],
    [5, ['open']],
  ])('judges a slow percentile beside a normal mean at %d requests a second', (perS, incidents) => {
    const valuesAt = (minutes: number) => ({
      'call.rate': perS,
      'call.duration': 100,
      'work.latency': minutes > 18 ? 900 : 300,
    });
    expect(incidentsOfGateway(valuesAt)).toEqual(incidents);
  });

  it('plans and verifies on a custom series, which must be declared', () => {
    const text = `
version: 1
playbook: resubscribe
summary: Restart a worker without a subscription
params: { idle: { type: instance, from: cause } }
trigger: { causes: [idle-consumers], cooldown: 10m }
checks: ['series.last(target, "subscribers") < 3.0']
steps: [{ id: restart, each: idle, action: instance.restart, params: { graceMs: 1000 }, timeout: 60s }]
verify: { after: 5s, within: 2m, expect: ['series.last(target, "subscribers") == 3.0'] }
undo: { reason: "it was idle" }
`;
    expect(JSON.stringify(parsePlaybook(text, 'playbook.yaml', [], ['subscriber']))).toContain('did you mean');
    const parsed = parsePlaybook(text, 'playbook.yaml', [], ['subscribers']);
    const watched = inject(deafen('worker-2'), { playbooks: parsed.ok ? [parsed.playbook] : [] });
    expect(watched.summary().outcomes).toEqual(['succeeded']);
  });
});

it.each([
  ['v2', ['succeeded']],
  ['failing', ['inconclusive']],
])('a repair of workers whose producer then runs the version %s ends as %j', (version, outcomes) => {
  const text = `
version: 1
playbook: restart-idle
summary: Restart an idle worker
params: { idle: { type: instance, from: cause } }
trigger: { causes: [idle-consumers], cooldown: 1h }
checks: ['!entity.held(target)']
steps: [{ id: restart, each: idle, action: instance.restart, params: { graceMs: 1000 }, timeout: 60s }]
verify: { after: 3m, within: 5m, expect: ['cause.cleared()'] }
undo: { reason: "it was idle" }
`;
  const parsed = parsePlaybook(text, 'playbook.yaml');
  expect(parsed.ok ? [] : parsed.problems).toEqual([]);
  const policy = askFirstPolicy.replace('genericMitigations: true', '');
  const watched = inject(deafen('worker-2'), { policy, playbooks: parsed.ok ? [parsed.playbook] : [] }, 0);
  for (let seconds = 0; seconds < 400 && watched.actions.length === 0; seconds += 5) watched.run(5);
  watched.run(10).stack.deploy('api', version);
  expect(watched.run(420).summary().outcomes).toEqual(outcomes);
});
