import { describe, expect, test } from 'vitest';
import { readSli } from '../../../agent/analyze/slis/read-sli.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { TaskStack } from '../../fixtures/task-stack/stack.ts';

type Counted = ReturnType<TaskStack['work']>[number];

const workers = ['worker-1', 'worker-2', 'worker-3'];
const nowOf = ({ watched }: Night) => watched.kernel.nowMs();
const outcomesOf = ({ watched }: Night) => watched.records.filter((record) => record.type === 'outcome');

function recount({ stack }: Night, change: (counted: Counted) => Counted | Counted[]): void {
  const counts = stack.work.bind(stack);
  stack.work = () => counts().flatMap(change);
}

function untilAction(night: Night): Night {
  for (let waitedS = 0; waitedS < 400 && night.watched.actions.length === 0; waitedS += 1) night.run(1);
  expect(night.watched.actions).not.toEqual([]);
  return night;
}

describe('an undo after which every job fails is taken back within 60 s', () => {
  const releases = {
    'fails a third of its jobs': (night: Night) => {
      night.stack.deploy('worker', 'v2');
      recount(night, (counted) => {
        const isBad = counted.entity.id === 'worker-1' && night.stack.workloads.get('worker')?.version === 'v2';
        return isBad ? { ...counted, good: 0, bad: counted.good } : counted;
      });
    },
    'takes no jobs': (night: Night) => night.stack.deploy('worker', 'deaf'),
    crashes: (night: Night) => {
      night.stack.deploy('worker', 'v2');
      const exits = [{ atMs: nowOf(night.run(6)), code: 1, reason: 'exited' } as const];
      for (const id of workers) night.stack.set(id, { state: 'crash-looping', ready: false, restarts: 3, exits });
    },
  };

  test.each([
    ['control', 'fails a third of its jobs', 'ask@2'],
    ['unattended', 'takes no jobs', 'autonomous@1'],
    ['approved', 'takes no jobs', 'ask@2'],
    ['approved', 'crashes', 'ask@2'],
  ] as const)('%s: the release %s', (_, release, preset) => {
    const night = new Night({ without: / work\./, policy: presetPolicy(preset), approvesAfterMs: 120_000 });
    releases[release](night);
    untilAction(night);
    for (const id of workers) night.stack.set(id, { restarts: 0, exits: [] });
    // The earlier version cannot read the jobs that have been queued since.
    recount(night, (counted) =>
      counted.entity.kind === 'instance' ? { ...counted, good: 0, bad: counted.good + counted.bad } : counted,
    );
    expect(night.run(60).watched.actions).toEqual(['workload.rollback worker', 'workload.rollback worker']);
  });
});

test.each([
  ['is taken back after a migration', 'INFO Running upgrade 0038 -> 0039', 'deaf'],
  ['is kept if nothing was migrated', 'INFO started', 'v1'],
])('an approved undo after which no job finishes either %s', (_, line, version) => {
  const night = new Night({ without: / work\./, policy: presetPolicy('ask@2'), approvesAfterMs: 120_000 });
  night.logs.set('worker-1', line);
  night.stack.deploy('worker', 'deaf');
  untilAction(night).logs.clear();
  recount(night, (counted) => (counted.entity.kind === 'instance' ? { ...counted, good: 0 } : counted));
  for (let waitedS = 0; waitedS < 400 && outcomesOf(night).length === 0; waitedS += 1) night.run(1);
  expect(outcomesOf(night)).toHaveLength(1);
  expect(night.stack.workloads.get('worker')?.version).toBe(version);
});

test.each([
  ['still stalled', false, { result: 'succeeded', verifiedBy: 'work' }],
  ['back by themselves', true, { result: 'inconclusive' }],
])('a restart of workers that are %s when it is approved', (_, resumes, outcome) => {
  const night = new Night({ without: / work\./, policy: presetPolicy('ask@2'), approvesAfterMs: 120_000 });
  for (const id of workers) night.stack.deaf.add(id);
  const isAsked = () => night.watched.records.some(({ type }) => type === 'approval');
  for (let waitedS = 0; waitedS < 400 && !isAsked(); waitedS += 1) night.run(1);
  night.run(110);
  if (resumes) night.stack.deaf.clear();
  expect(outcomesOf(untilAction(night).run(300))[0]).toMatchObject(outcome);
});

describe('the fault of a dependency neither removes a harmless release, nor counts for or against its undo', () => {
  function afterRelease(fault: (night: Night) => unknown, lastsS: number): Night {
    const night = new Night();
    night.stack.deploy('api', 'v2');
    fault(night.run(30));
    night.run(lastsS).stack.frozen.clear();
    night.stack.set('db-1', { ready: true });
    return night.run(120);
  }

  test.each([
    ['control: the database restarts', (night: Night) => night.stack.restart('db-1', 25_000), 25],
    ['Redis stalls for 25 s, and its exporter says so', (night: Night) => night.stack.frozen.add('redis'), 25],
    ['the database hangs, and fails its check 15 s later', (night: Night) => night.freeze('db'), 100],
  ])('%s', (_, fault, lastsS) => {
    const night = afterRelease(fault, lastsS);
    const findings = outcomesOf(night).map(({ experiment }) => experiment);
    expect(findings.filter((found) => found === 'better' || found === 'worse')).toEqual([]);
    expect(night.stack.workloads.get('api')?.version).toBe('v2');
  });
});

describe('a restart that drains the queue by failing every job is no counted repair', () => {
  test.each([
    ['control: the age of the queue is not measured', false],
    ['the age of the queue is measured', true],
  ])('%s', (_, hasAge) => {
    const night = new Night({ without: / work\.|subscribers/, approvesAfterMs: 3_000 });
    // Only the API and the proxy count their work.
    recount(night, (counted) => (['api', 'nginx'].includes(counted.entity.id) ? counted : []));
    night.watched.crashAgent();
    const { stack } = night;
    const age = { kind: 'metric', type: 'gauge', name: 'queue.oldest_age', unit: 'ms' } as const;
    night.forge = (source, observedAtMs) => {
      const value = (1_000 * stack.depth) / stack.jobsPerS;
      const sample = { ...age, entity: { kind: 'queue', id: 'jobs' }, value, source, observedAtMs } as const;
      return hasAge && source === 'prometheus' ? [sample] : [];
    };
    night.run(420).stack.depth += 300;
    for (const id of workers) stack.deaf.add(id);
    untilAction(night);
    for (const id of workers) stack.set(id, { version: 'failing' });
    const [first] = outcomesOf(night.run(300));
    expect(first?.result).toBeDefined();
    expect(first?.verifiedBy).not.toBe('work');
  });
});

describe('after an unattended restart that changes nothing, the other workers keep their jobs', () => {
  function restartsAfter(fault: (stack: TaskStack) => unknown): number {
    // The tax service stands for a third party, of which nothing is known.
    const night = new Night({ without: /tax call/ });
    for (const id of workers) night.idle.add(id);
    fault(night.stack);
    return night.run(300).watched.actions.filter((action) => action.startsWith('instance.restart worker')).length;
  }

  test('control: if the first restart helps, all are restarted', () => {
    expect(restartsAfter((stack) => workers.map((id) => stack.deaf.add(id)))).toBe(3);
  });

  test('each job waits 90 s for a third party', () => {
    expect(restartsAfter((stack) => Object.assign(stack, { taxMs: 90_000 }))).toBeLessThanOrEqual(1);
  });
});

describe('an SLI of which 30 % fails is not good', () => {
  test.each([
    ['control: the agent saw it begin', false],
    ['the agent was restarted meanwhile', true],
  ])('%s', (_, restarts) => {
    const night = new Night({ without: /./, policy: presetPolicy('observe@2') });
    night.stack.readsPerS = 5;
    recount(night, (counted) => {
      const bad = counted.entity.id === 'api' ? Math.round(0.3 * counted.good) : 0;
      return { ...counted, good: counted.good - bad, bad };
    });
    if (restarts) night.run(180).watched.crashAgent();
    const scope = night.run(180).watched.shell.agent.analysis.context ?? expect.unreachable();
    const sli = scope.monitor.work.list().find(({ workloadId }) => workloadId === 'api') ?? expect.unreachable();
    expect(readSli(scope, sli).state).not.toBe('good');
  });
});
