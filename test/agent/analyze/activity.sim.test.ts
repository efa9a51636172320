import { describe, expect, test } from 'vitest';
import { readApplications } from '../../../agent/analyze/slis/read-applications.ts';
import { startingPolicyText } from '../../../cli/commands/init/starting-policy.ts';
import { frontEndsOf } from '../../fixtures/task-stack/front-ends.ts';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { screensOf } from '../../fixtures/task-stack/screens.ts';
import type { WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { startWithModel } from '../plan/model/fixture.ts';
import { offers } from '../plan/moves-fixture.ts';

// A bounded trial would repair some of these stalls before they can be read or page.
const policy = startingPolicyText('autonomous@1', 'stack', 'UTC');
const start = (setup: ActivitySetup = {}) => watchActivity({ policy, ...setup }).run(240);

const stops = ({ records }: WatchedStack, sinceMs = 0) =>
  records.flatMap((record) =>
    record.type === 'signal' &&
    record.kind === 'activity-stopped' &&
    record.clearedAtMs === null &&
    record.atMs > sinceMs
      ? record
      : [],
  );

const pages = ({ records }: WatchedStack) => records.filter(({ type }) => type === 'call');

function expectStall(watched: WatchedStack, hungAtMs: number): void {
  const stall = stops(watched, hungAtMs).find(({ harm }) => harm);
  expect(stall?.entity).toEqual({ kind: 'workload', id: 'worker' });
  expect(Math.abs((stall?.sinceMs ?? 0) - hungAtMs)).toBeLessThan(15_000);
  expect((stall?.atMs ?? Infinity) - hungAtMs).toBeLessThanOrEqual(60_000);
}

const setups: Record<string, ActivitySetup> = {
  'logs and traffic': {},
  'logs alone': { hasNetwork: false },
  'an API that logs nothing': { silent: ['api'] },
  'workers that log nothing': { silent: ['worker'] },
  'no logs at all': { silent: ['api', 'worker'] },
};

describe.each(Object.entries(setups))('with %s', (_, setup) => {
  test('hung workers behind a working API have stalled, and their restart asks', () => {
    const watched = start(setup);
    const hungAtMs = hangWorkers(watched);
    expectStall(watched.run(120), hungAtMs);
    const steps = offers(watched).flatMap(({ plan }) => plan.steps);
    expect(new Set(steps.map(({ action }) => `${action.name} ${action.target.id.split('-')[0]}`))).toEqual(
      new Set(['instance.restart worker']),
    );
    expect(watched.summary()).toMatchObject({ incidents: ['open'], actions: [] });
  });

  test('a lull opens no incident', () => {
    const watched = start(setup);
    watched.stack.jobsPerS = 0;
    watched.run(400).stack.jobsPerS = 1.5;
    expect(watched.run(120).summary().incidents).toEqual([]);
  });
});

test('an approved restart ends the incident, and a second hang ten minutes later is found as fast', () => {
  const watched = start({ approvesAfterMs: 180_000 });
  hangWorkers(watched);
  expect(watched.run(480).summary()).toMatchObject({ incidents: ['recovered'], outcomes: ['succeeded'] });
  const hungAtMs = hangWorkers(watched.run(360));
  expectStall(watched.run(70), hungAtMs);
});

test('a stall is not resolved before its repair has been judged', () => {
  const watched = start({ approvesAfterMs: 60_000 });
  hangWorkers(watched);
  const ends = watched.run(420).records.flatMap((record) => {
    if (record.type === 'outcome') return 'judged';
    return record.type === 'incident' && record.resolvedAtMs !== null ? 'resolved' : [];
  });
  expect(ends).toEqual(['judged', 'resolved']);
});

test('a hang that ends by itself does not hide the next', () => {
  const watched = start();
  hangWorkers(watched);
  watched.run(240).stack.deaf.clear();
  const hungAtMs = hangWorkers(watched.run(280));
  expectStall(watched.run(70), hungAtMs);
});

test('an outage of the API, in which the workers got no jobs, does not hide their next hang', () => {
  const watched = start({ counted: ['api'] });
  watched.stack.isApiBroken = true;
  watched.run(90).stack.isApiBroken = false;
  const hungAtMs = hangWorkers(watched.run(100));
  expectStall(watched.run(70), hungAtMs);
});

test('a stall lasts until the output returns, even if the demand ends first', () => {
  const watched = start();
  hangWorkers(watched);
  watched.run(120).stack.jobsPerS = 0;
  expect(watched.run(1_500).summary().incidents).toEqual(['open']);
});

test('workers that hang in a lull are found when the jobs return', () => {
  const watched = start();
  watched.stack.jobsPerS = 0;
  hangWorkers(watched.run(120));
  watched.run(120).stack.jobsPerS = 1.5;
  expect(stops(watched.run(150)).map(({ harm }) => harm)).toEqual([true]);
});

test.each([
  ['five minutes', 300],
  ['most of an hour', 3_000],
])('a batch of %s beside an API that is always busy is no stall when it ends', { timeout: 120_000 }, (_, batchS) => {
  const watched = watchActivity({ policy, jobsPerS: 0 });
  watched.more.otherWritesPerS = 2;
  watched.run(1_800).stack.jobsPerS = 0.6;
  watched.run(batchS).stack.jobsPerS = 0;
  expect(watched.run(300).summary().incidents).toEqual([]);
});

test('workers that finish a backlog after its producer has stopped are idle', () => {
  const watched = start({ jobsPerS: 5 });
  watched.stack.jobsPerS = 0;
  expect(watched.run(400).stack.depth).toBe(0);
  expect(stops(watched)).toEqual([]);
});

test.each([
  ['other words', (job: number) => `INFO finished the document ${job}`],
  ['nothing', () => null],
])('a release that logs %s for each job has not stalled', (_, jobLine) => {
  const watched = start();
  watched.stack.deploy('worker', 'v2');
  watched.more.jobLine = jobLine;
  expect(stops(watched.run(300))).toEqual([]);
});

test('error lines in place of the usual ones are a stall', () => {
  const watched = start();
  const failsAtMs = watched.kernel.nowMs();
  watched.more.jobLine = (job) => `ERROR invoice ${job} could not be rendered`;
  expectStall(watched.run(70), failsAtMs);
});

describe('an API that no longer logs any request', () => {
  const stalledIds = (watched: WatchedStack) => stops(watched).flatMap(({ harm, entity }) => (harm ? entity.id : []));

  test('has stalled if its clients keep giving up', () => {
    const watched = start();
    watched.stack.jobsPerS = 0;
    watched.more.abandonedPerS = 1;
    expect(new Set(stalledIds(watched.run(150)))).toEqual(new Set(['api']));
    expect(pages(watched)).toHaveLength(1);
  });

  test('is idle if they have only left', () => {
    const watched = start();
    watched.stack.jobsPerS = 0;
    watched.more.abandonedPerS = 5;
    watched.run(20).more.abandonedPerS = 0;
    expect(watched.run(300).summary().incidents).toEqual([]);
  });

  test('is idle if it has always logged as many that give up', () => {
    const watched = watchActivity({ policy });
    watched.more.abandonedPerS = 1;
    watched.run(240).stack.jobsPerS = 0;
    expect(watched.run(300).summary().incidents).toEqual([]);
  });
});

describe.each<[string, ActivitySetup]>([
  ['logs and traffic', {}],
  ['logs alone', { hasNetwork: false }],
  ['logs and counters', { counted: ['api', 'worker'] }],
  ["logs and the worker's counter", { counted: ['worker'] }],
])('when traffic dips, with %s', (_, setup) => {
  test.each([0.4, 0.6])('workers that hang at %s of it have stalled', (share) => {
    const watched = start(setup);
    hangWorkers(watched);
    watched.stack.jobsPerS *= share;
    expect(pages(watched.run(180))).toMatchObject([{ severity: 2 }]);
  });

  test.each([0.4, 0.2])('workers that keep up with %s of it are quiet', (share) => {
    const watched = start(setup);
    watched.stack.jobsPerS *= share;
    expect(watched.run(400).summary().incidents).toEqual([]);
  });
});

test('a stall in a dip ends when the output matches the traffic that is left', () => {
  const watched = start();
  hangWorkers(watched);
  watched.stack.jobsPerS *= 0.35;
  expect(watched.run(120).summary().incidents).toEqual(['open']);
  watched.stack.depth = 0;
  watched.stack.deaf.clear();
  expect(watched.run(400).summary().incidents).toEqual(['recovered']);
});

test.each([0.5, 2, 2.5])('a route with %s other requests for each job shows that the jobs have ended', (others) => {
  const watched = watchActivity({ policy, jobsPerS: 2, hasNetwork: false });
  watched.more.otherWritesPerS = 2 * others;
  watched.run(240).stack.jobsPerS = 0;
  expect(watched.run(400).summary().incidents).toEqual([]);
});

describe('error lines beside the usual ones', () => {
  const rendered = (job: number) => `INFO invoice ${job} rendered`;
  const failed = (job: number) => `ERROR invoice ${job} could not be rendered`;

  test.each([2, 3])('are harm if they replace %s in five, until the errors end', (failing) => {
    const watched = start();
    watched.more.jobLine = (job) => (job % 5 < failing ? failed(job) : rendered(job));
    expect(pages(watched.run(180))).toMatchObject([{ severity: 2 }]);
    expect(watched.run(600).summary()).toMatchObject({ incidents: ['open'], actions: [] });
    watched.more.jobLine = rendered;
    expect(watched.run(600).summary().incidents).toEqual(['recovered']);
  });

  test.each([1, 0.65, 0.4])('are no harm if they are only added, at %s of the traffic', (share) => {
    const watched = start();
    watched.stack.jobsPerS *= share;
    watched.more.jobLine = (job) => `${rendered(job)}\n${failed(job)}`;
    expect(stops(watched.run(400))).toEqual([]);
  });
});

test('a failing share is found beside a line that every job still logs', () => {
  const watched = watchActivity({ policy, hasNetwork: false, jobsPerS: 2 });
  const logged = (end: (job: number) => string) => (job: number) => `INFO task ${job} received\n${end(job)}`;
  watched.more.jobLine = logged((job) => `INFO task ${job} succeeded`);
  watched.run(130);
  watched.more.jobLine = logged((job) => (job % 5 < 3 ? `ERROR task ${job} raised` : `INFO task ${job} succeeded`));
  expect(pages(watched.run(180))).toMatchObject([{ severity: 2 }]);
});

test('a log that cannot be read is not a silent one', () => {
  const watched = start();
  watched.more.isReadable = false;
  expect(stops(watched.run(300))).toEqual([]);
});

test('one silent replica among working ones is a warning, and no harm', () => {
  const watched = start();
  watched.stack.deaf.add('worker-2');
  const [stop, ...others] = stops(watched.run(200));
  expect([stop?.entity.id, stop?.harm, others]).toEqual(['worker-2', undefined, []]);
  expect([...watched.shell.agent.knowledge.incidents.values()].map(({ severity }) => severity)).toEqual([4]);
});

test.each([
  [true, 1],
  [false, 0],
])('output that stops while its demand is unknown pages only if the model reads it as harm: %s', (harmed, count) => {
  const { watched, requests } = startWithModel([{ choices: [], harmed }], {}, {}, (setup) =>
    start(setup?.llm && { llm: setup.llm }),
  );
  watched.stack.deaf.add('worker-2');
  expect(stops(watched.run(300)).map(({ harm }) => harm ?? false)).toEqual([false]);
  expect(requests.length).toBeGreaterThan(0);
  expect(pages(watched)).toHaveLength(count);
});

test.each([
  [true, 1],
  [false, 0],
])('a measured fault that no SLI shows pages only if the model reads it as harm: %s', (harmed, count) => {
  const { watched, requests } = startWithModel([{ choices: ['hand-over'], harmed }]);
  watched.stack.set('worker-2', { ready: false });
  watched.run(300);
  expect(requests.length).toBeGreaterThan(0);
  expect(pages(watched)).toHaveLength(count);
});

describe("a worker's SLI without a declared queue", () => {
  const reasonOf = ({ shell, kernel }: WatchedStack) =>
    readApplications(shell.agent.monitor, kernel.nowMs())[0]?.slis.find(({ workloadId }) => workloadId === 'worker')
      ?.reason;
  const counted = { counted: ['api', 'worker'], silent: ['api', 'worker'], hasNetwork: false };

  test('is stalled while another client of its broker goes on', () => {
    const watched = start(counted);
    hangWorkers(watched);
    expect(reasonOf(watched.run(75))).toBe('stalled');
  });

  test('is idle when that client rests too', () => {
    const watched = start(counted);
    watched.stack.jobsPerS = 0;
    expect(reasonOf(watched.run(75))).toBe('idle');
  });

  test.each([
    [true, 'stalled'],
    [false, 'idle'],
  ])('in a dip of that client, with hung workers (%s), is %s', (hangs, reason) => {
    const watched = start(counted);
    if (hangs) hangWorkers(watched);
    watched.stack.jobsPerS *= hangs ? 0.4 : 0;
    expect(reasonOf(watched.run(150))).toBe(reason);
  });

  test('is not made bad by log text, which only raises a signal that asks', () => {
    const watched = start({ counted: ['worker'], hasNetwork: false });
    hangWorkers(watched);
    expect(reasonOf(watched.run(200))).toBe('idle');
    expect(stops(watched).map(({ harm }) => harm)).toContain(true);
    expect(watched.actions).toEqual([]);
  });
});

test('the screens do not call a workload well of which only activity is known', async () => {
  const watched = start();
  const { status, terminal, web } = frontEndsOf(watched);
  for (const text of [status, await terminal(), web.markup])
    expect(text).toMatch(/worker.*\brunning; (its|their) work is not measured/);
  expect(web.markup).not.toContain('All is well');
  hangWorkers(watched);
  expect(screensOf(watched.run(90)).overview.situation).toMatchObject({
    level: 'critical',
    headline: expect.stringContaining('worker'),
  });
});
