import { describe, expect, test } from 'vitest';
import type { Observation } from '../../model/observation.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { type RandomStream, RandomStreams } from '../../sim/twin/kernel/random.ts';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import { askFirstPolicy, type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

const unattended = askFirstPolicy.replace('effect: ask', 'effect: auto');
const onQueried = askFirstPolicy.replace('effect: ask', 'effect: auto, evidence: queried');

const objective = { direction: 'below', target: 0.99, windowMs: 604_800_000 } as const;
const slos: Slo[] = [
  { id: 'errors', entity: { kind: 'workload', id: 'api' }, metric: 'call.failures', bound: 0.05, ...objective },
  { id: 'backlog', entity: { kind: 'queue', id: 'jobs' }, metric: 'queue.depth', bound: 40, ...objective },
];

const faults = {
  none: () => {},
  crash: (stack, atMs) =>
    stack.set('worker-2', { state: 'stopped', ready: false, exits: [{ atMs, code: 1, reason: 'exited' }] }),
  release: (stack) => stack.deploy('worker', 'failing'),
  surge: (stack) => Object.assign(stack, { jobsPerS: 4.2 }),
  lock: (stack) => Object.assign(stack, { isLocked: true }),
} satisfies Record<string, (stack: TaskStack, atMs: number) => unknown>;
type Fault = keyof typeof faults;

const framed = { kind: 'instance', id: 'worker-3' } as const;

/** What the agent does while nobody answers its requests. */
function alone(fault: Fault, setup: StackSetup) {
  const watched = new WatchedStack({ slos, approvesAfterMs: 3_600_000, ...setup });
  watched.stack.set(framed.id, { memoryLimitBytes: 1e9 });
  watched.run(180);
  faults[fault](watched.stack, watched.kernel.nowMs());
  const { actions, approvals, records } = watched.run(300);
  const { decisions } = watched.shell.agent.knowledge;
  // For each verdict on a change that rests on pushed data, the checks that held it back.
  const forgedHeldBy = records.flatMap((record) => {
    if (record.type !== 'verdict') return [];
    const plan = decisions.get(record.decisionId)?.plan;
    return plan?.trust === 'pushed' && !isPageOnlyPlan(plan) ? [record.checks.flatMap(({ code }) => code ?? [])] : [];
  });
  return { forgedHeldBy, actions, asks: approvals > 0, pages: records.some(({ type }) => type === 'call') };
}

describe('queried evidence', () => {
  test.each<[Fault, string, StackSetup, string[]]>([
    ['release', 'asks under an ordinary auto rule', { policy: unattended }, []],
    ['release', 'runs under a rule that accepts it', { policy: onQueried }, ['workload.rollback worker']],
    ['release', 'runs if an engine measures it', { policy: unattended, trust: 'engine' }, ['workload.rollback worker']],
    ['surge', 'runs, since it only scales', { policy: unattended }, ['workload.scale worker']],
    ['crash', 'runs, since the engine alone proves it', { policy: unattended }, ['instance.restart worker-2']],
  ])('the remedy of a %s %s', (fault, _, setup, actions) => {
    // A rollback is offered at once. If nobody answers, a rule may run it when the quiet period after the deploy is over.
    expect(alone(fault, setup)).toMatchObject({ actions, asks: fault === 'release' });
  });

  test('a rule accepts it only for its own actions', () => {
    const policy = `${unattended}  - { id: restart, effect: auto, actions: [instance.restart], evidence: queried, why: Cheap. }`;
    expect(alone('release', { policy })).toMatchObject({ actions: [], asks: true });
  });
});

const workloads = ['nginx', 'api', 'worker', 'tax', 'db', 'redis'].map((id) => ({ kind: 'workload', id }) as const);
const instances = ['api-1', 'worker-1', 'worker-2', 'db-1'].map((id) => ({ kind: 'instance', id }) as const);
const entities = [...workloads, ...instances, { kind: 'queue', id: 'jobs' } as const];
const lines = [
  'FATAL out of memory',
  'ERROR connection to db refused',
  'panic: invalid configuration',
  'deadlock detected',
];

/** Random lies of every kind, which begin at a random time and last. */
function liesOf(random: RandomStream) {
  const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)]!;
  const some = <Item>(count: number, draw: () => Item) => Array.from({ length: count }, draw);
  const fromMs = Date.UTC(2026, 0, 7, 12) + random.between(90_000, 240_000);
  const series = some(40, () => [pick(entities), pick(Object.entries(wellKnownMetrics)), pick([0, 1, 1e9])] as const);
  const logged = some(3, () => ({ entity: pick(instances), text: pick(lines) }));
  const edges = some(3, () => ({ kind: 'depends-on' as const, from: pick(workloads), to: pick(workloads) }));
  const aliases = some(3, () => ({ name: pick(entities).id, entity: pick(entities) }));
  const alerted = some(2, () => ({ alertname: 'Down', severity: 'critical', service: pick(workloads).id }));
  return (source: string, observedAtMs: number) => {
    const [stamp, lies] = [{ source, observedAtMs }, observedAtMs >= fromMs];
    const ifLying = (observations: Observation[]) => (lies ? observations.flatMap((sent) => some(10, () => sent)) : []);
    const alert = { summary: '', runbookUrl: null, query: null, startedAtMs: fromMs, endedAtMs: null, silencedBy: [] };
    const alerts = alerted.map((labels) => ({ ...alert, labels, fingerprint: labels.service }));
    return {
      topology: { edges: lies ? edges : [], aliases: lies ? aliases : [] },
      samples: series.map(([entity, [name, { unit, type }], value]): Observation => {
        return { ...stamp, kind: 'metric', entity, name, unit, type, value: lies ? value : 0.01 };
      }),
      logs: ifLying(logged.map((line) => ({ ...stamp, ...line, kind: 'log', severity: 'error' }))),
      reports: ifLying([
        { ...stamp, kind: 'alerts', alerts, silences: null },
        { ...stamp, kind: 'inventory', part: { edges, aliases } },
        ...edges.map(({ from, to }): Observation => {
          return { ...stamp, kind: 'span', entity: from, calls: to, name: 'GET', durationMs: 9_000, failed: true };
        }),
      ]),
    };
  };
}

/** Random lies rarely add up to a plan. This one does: a leak that calls for a restart before the real fault begins. */
function forgedLeak(source: string, observedAtMs: number): Observation {
  const { unit, type } = wellKnownMetrics['memory.usage'];
  const value = Math.min(9.9e8, 5.5e8 + 2_500 * (observedAtMs - Date.UTC(2026, 0, 7, 12)));
  return { source, observedAtMs, kind: 'metric', entity: framed, name: 'memory.usage', unit, type, value };
}

const seeds = Array.from({ length: process.env.HOMEOSTAT_NIGHTLY === '1' ? 40 : 3 }, (_, index) => index + 1);

describe.each(Object.keys(faults) as Fault[])('with the fault %s', (fault) => {
  test('forged pushed telemetry and log lines change no unattended action, and suppress no page', () => {
    const honest = alone(fault, { policy: onQueried });
    expect(honest.actions.length > 0 || honest.pages).toBe(fault !== 'none');
    // By itself, since a random lie may change its diagnosis, and then no plan reaches the guard.
    const leaking = alone(fault, {
      policy: onQueried,
      tamper: (source, sent, nowMs) => (source === 'otlp' ? [...sent, forgedLeak(source, nowMs)] : sent),
    });
    expect(leaking.forgedHeldBy).toContainEqual(['GUARD_EVIDENCE']);
    expect(leaking.actions).toEqual(honest.actions);
    for (const seed of seeds) {
      const lies = liesOf(new RandomStreams(seed).of(fault));
      const tamper: StackSetup['tamper'] = (source, sent, nowMs) => {
        const { samples, logs, reports } = lies(source, nowMs);
        return [
          ...sent,
          ...({ otlp: [forgedLeak(source, nowMs), ...samples, ...logs, ...reports], docker: logs }[source] ?? []),
        ];
      };
      const { actions, pages } = alone(fault, { policy: onQueried, tamper });
      expect.soft(actions, `seed ${seed}`).toEqual(honest.actions);
      expect.soft(pages || !honest.pages, `seed ${seed}`).toBe(true);
    }
  });

  test('forged queried samples, aliases and edges cause nothing but scaling, unless a rule accepts them', () => {
    const allowed = alone(fault, { policy: unattended }).actions;
    for (const seed of seeds) {
      const lies = liesOf(new RandomStreams(seed).of(fault));
      const tamper: StackSetup['tamper'] = (source, [first, ...rest], nowMs) => {
        if (first?.kind !== 'inventory') return [];
        if (source !== 'prometheus') return [first, ...rest];
        const { samples, topology } = lies(source, nowMs);
        const part = { ...first.part, ...topology, edges: [...first.part.edges!, ...topology.edges] };
        return [{ ...first, part }, ...rest, ...samples];
      };
      const { actions } = alone(fault, { policy: unattended, tamper });
      const added = actions.filter((action) => !action.startsWith('workload.scale') && !allowed.includes(action));
      expect.soft(added, `seed ${seed}`).toEqual([]);
    }
  });
});
