import { describe, expect, test } from 'vitest';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { WatchedStack } from '../../fixtures/task-stack/watch.ts';

const start = (setup: ActivitySetup = {}) => watchActivity({ policy: presetPolicy('autonomous@2'), ...setup });
const pagesSince = ({ records }: WatchedStack, sinceMs = 0) =>
  records.filter(({ type, atMs }) => type === 'call' && atMs >= sinceMs);
const stops = ({ shell }: WatchedStack) =>
  [...shell.agent.knowledge.signals.values()].filter(({ kind }) => kind === 'activity-stopped');

/** Runs the stack at each of these rates of jobs for a minute. */
function vary(watched: WatchedStack, ...jobsPerS: number[]): void {
  for (const perS of jobsPerS) {
    watched.stack.jobsPerS = perS;
    watched.run(60);
  }
}

function expectPageForHang(watched: WatchedStack, withinS = 120): void {
  const sinceMs = hangWorkers(watched);
  expect(pagesSince(watched.run(withinS), sinceMs)).toMatchObject([{ severity: 2 }]);
}

describe("with the engine's earlier logs", () => {
  test.each([0, 20, 70])('a stall that begins %s s after they were read pages', async (afterS) => {
    const watched = start();
    await watched.startAgentAfter(() => watched.run(300));
    expectPageForHang(watched.run(afterS));
  });

  test('a stall that began before the agent pages', async () => {
    const watched = start();
    await watched.startAgentAfter(() => {
      hangWorkers(watched.run(300));
      watched.run(120);
    });
    expect(pagesSince(watched.run(90))).toMatchObject([{ severity: 2 }]);
  });

  test('a stall that had ended opens nothing, and does not hide the next', async () => {
    const watched = start();
    await watched.startAgentAfter(() => {
      hangWorkers(watched.run(300));
      watched.run(120).stack.deaf.clear();
      watched.run(90);
    });
    expect(watched.run(30).summary().incidents).toEqual([]);
    expectPageForHang(watched);
  });

  test('the lines of a start are not taken for the usual output', async () => {
    const watched = start();
    await watched.startAgentAfter(() => {
      watched.run(60).stack.deploy('worker', 'v2');
      watched.more.jobLine = () => 'INFO cache warmed';
      watched.run(20).more.jobLine = (job) => `INFO invoice ${job} rendered`;
      watched.run(120);
    });
    const templates = watched.run(10).shell.agent.monitor.activity.of('worker')?.templates;
    expect([...(templates?.keys() ?? [])].filter((key) => /warmed|rendered/.test(key))).toEqual([
      expect.stringContaining('rendered'),
    ]);
  });

  test('a lull that began before the agent opens nothing', async () => {
    const watched = start();
    await watched.startAgentAfter(() => vary(watched, 1.5, 1.5, 1.5, 0));
    vary(watched, 0, 0, 1.5);
    expect(watched.summary().incidents).toEqual([]);
  });

  test('a batch that began before the agent, beside an API that is always busy, is no stall when it ends', async () => {
    const watched = start();
    watched.more.otherWritesPerS = 2;
    await watched.startAgentAfter(() => vary(watched, 0, 0, 0, 0, 0, 0.6));
    vary(watched, 0.6, 0.6, 0, 0, 0);
    expect(watched.summary().incidents).toEqual([]);
  });
});

describe('without earlier logs', () => {
  test('a stall that begins 80 s after the agent pages', () => {
    expectPageForHang(start().run(80));
  });

  test('a stall pages two minutes after an early one that ended by itself', () => {
    const watched = start().run(60);
    hangWorkers(watched);
    watched.run(120).stack.deaf.clear();
    expectPageForHang(watched.run(120), 300);
  });
});

describe.each<[string, ActivitySetup]>([
  ['logs and traffic', {}],
  ['logs alone', { hasNetwork: false }],
])('under a load that varies, with %s', (_, setup) => {
  test.each([
    ['just after a lull', [1.5, 1.5, 0, 0], 1.5],
    ['between lulls that keep returning', [1, 0, 0, 1, 0, 1], 1],
    ['in a trough', [2, 1, 2, 2], 0.45],
  ])('a stall %s pages', (_, before, jobsPerS) => {
    const watched = start(setup);
    vary(watched, ...before);
    watched.stack.jobsPerS = jobsPerS;
    expectPageForHang(watched, 150);
  });

  test('lulls, troughs and peaks open nothing', () => {
    const watched = start(setup);
    vary(watched, 1, 2, 0, 0, 2, 0.2, 0.2, 1, 0, 1.5, 0.4, 2);
    expect(watched.summary().incidents).toEqual([]);
  });
});

test.each([
  ['the requests that make jobs', true],
  ['other requests', false],
])('a pause of %s, while a route of the same rate goes on, opens nothing', (_, pausesJobs) => {
  const watched = start({ hasNetwork: false });
  Object.assign(watched.more, { otherWritesPerS: 1.34, otherRoute: 'POST /clicks' });
  watched.run(240);
  if (pausesJobs) watched.stack.jobsPerS = 0;
  else watched.more.otherWritesPerS = 0;
  expect(watched.run(300).summary().incidents).toEqual([]);
});

describe('output that falls behind its demand without any error', () => {
  const rendered = (job: number) => `INFO invoice ${job} rendered`;
  const lagging = () => {
    const watched = start().run(180);
    watched.more.jobLine = (job) => (job % 5 < 2 ? null : rendered(job));
    return watched.run(110);
  };

  test.each([false, true])('is a SEV4 until it keeps up again, with a restart of the agent: %s', (restarts) => {
    const watched = lagging();
    expect(stops(watched).map(({ entity, harm }) => [entity.id, harm])).toEqual([['worker', undefined]]);
    if (restarts) watched.crashAgent();
    watched.run(300);
    expect([...watched.shell.agent.knowledge.incidents.values()]).toMatchObject([{ severity: 4, resolvedAtMs: null }]);
    expect(pagesSince(watched)).toEqual([]);
    watched.more.jobLine = rendered;
    expect(watched.run(240).summary().incidents).toEqual(['recovered']);
  });

  test('blames no change, and brings no offer', () => {
    const watched = start().run(180);
    watched.stack.deploy('worker', 'v2');
    watched.run(60).more.jobLine = (job) => (job % 5 < 2 ? null : rendered(job));
    expect(stops(watched.run(180))).toMatchObject([{ stop: { leaderId: 'api' } }]);
    const { incidents, contexts } = watched.shell.agent.knowledge;
    const blamed = contexts.get('INC-0001')?.suspects?.filter(({ isLikely }) => isLikely) ?? [];
    expect([incidents.size, blamed]).toEqual([1, []]);
    expect(watched.records.filter(({ type }) => type === 'plan')).toEqual([]);
  });

  test('pages when it stops altogether', () => {
    expectPageForHang(lagging());
  });

  test('is not reported if other words have taken its place', () => {
    const watched = start().run(180);
    watched.more.jobLine = (job) => (job % 5 < 2 ? `INFO invoice ${job} was cached` : rendered(job));
    expect(watched.run(240).summary().incidents).toEqual([]);
  });
});
