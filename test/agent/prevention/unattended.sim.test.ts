import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { forecastsText } from '../../../cli/commands/forecast/forecast.ts';
import { rulesOfRepair } from '../../../config/commands/unattended.ts';
import { forecastsView } from '../../../views/forecasts.ts';
import { forecastChartData } from '../../../web/chart-data.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';
import { screensOf } from '../../fixtures/task-stack/screens.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import type { Reply } from '../plan/model/fixture.ts';
import { command, writtenEngine } from '../plan/model/written-engine.ts';
import { type Leak, LeakingStack, leakTo } from './leaking-stack.ts';

const threads: Leak = { id: 'api-1', resource: 'threads', limit: 500, used: leakTo(500) };
const maxConnections = { value: 100, source: 'file', setting: 'max_connections', path: '/etc/db.conf' } as const;
const connections: Leak = {
  ...{ id: 'db-1', resource: 'connections', limit: null, used: leakTo(100), client: 'api-1' },
  setting: { ...maxConnections, kind: 'cliff', statedBy: 'profile' },
};
const fixedPort: StackSetup = {
  preflight: ({ name }) =>
    name === 'workload.scale' ? { status: 'refused', detail: 'its port is published' } : { status: 'possible' },
  tamper: (_, sent) =>
    sent.map((seen) => {
      if (seen.kind !== 'inventory' || !seen.part.workloads) return seen;
      const workloads = seen.part.workloads.map((one) => ({ ...one, scaleRange: { min: 1, max: one.desired } }));
      return { ...seen, part: { ...seen.part, workloads } };
    }),
};
const restart = 'instance.restart api-1';
const renewal = ['workload.scale api', restart, 'workload.scale api'];

describe('a leak toward a cliff', () => {
  test('is ended behind a second replica, with a warning minutes ahead and no page', () => {
    const stack = new LeakingStack([{ ...threads, isCured: true }]).run(13);
    expect([stack.actions, stack.pages()]).toEqual([renewal, []]);
    expect(stack.peaks[0]).toBeLessThan(470);
    const [warning] = stack.notices();
    expect(stack.minuteOf(warning!.raisedAtMs)).toBeLessThan(8.5);
    expect(warning?.title).toContain('threads');
    expect(stack.outcomes()).toMatchObject([{ result: 'succeeded', growth: { course: 'stopped' } }]);
    expect(stack.notices().at(-1)?.text).not.toContain('Still to fix');
  });

  test('is ended twice in a day, is reported as a defect, and then pages in time', () => {
    const stack = new LeakingStack([threads], fixedPort).run(26);
    expect(stack.actions).toEqual([restart, restart]);
    expect(stack.outcomes().map(({ growth }) => growth?.course)).toEqual(['goes-on', 'goes-on']);
    expect(
      stack
        .notices()
        .map(({ text }) => text)
        .join(),
    ).toContain('Still to fix: the leak in api has returned');
    expect(stack.unmet()).toContain('twice-a-day');
    expect([...stack.notices(), ...stack.pages()].map(({ text }) => text).join()).not.toContain('first suspect');
    expect(stack.pages()).toMatchObject([{ severity: 2, text: expect.stringContaining('defect') }]);
    expect(stack.peaks[0]).toBeLessThan(500);
  });

  test('that slows down beside its second replica is expected back at its earlier pace', () => {
    let stack!: LeakingStack;
    const used = (minutes: number) => leakTo(500)(stack?.actions.includes(restart) ? minutes / 2 : minutes);
    stack = new LeakingStack([{ ...threads, used }]);
    const text = stack.run(11).notices().at(-1)?.text ?? '';
    expect(Number(/reach the limit in about (\d+) min/.exec(text)?.[1])).toBeLessThan(12);
  });

  test('in all replicas is ended in one at a time', () => {
    const ids = ['worker-1', 'worker-2', 'worker-3'];
    const stack = new LeakingStack(ids.map((id) => ({ ...threads, id, isCured: true }))).run(12);
    expect(stack.actions.toSorted()).toEqual(ids.map((id) => `instance.restart ${id}`));
    const startsMs = ids.map((id) => stack.night.stack.instances.get(id)?.startedAtMs ?? 0).sort();
    expect(Math.min(startsMs[1]! - startsMs[0]!, startsMs[2]! - startsMs[1]!)).toBeGreaterThan(
      stack.night.stack.startMs,
    );
    expect([Math.max(...stack.peaks) < 500, stack.pages()]).toEqual([true, []]);
  });

  test('of connections is ended at the client, and is expected when it returns', () => {
    const stack = new LeakingStack([connections], fixedPort).run(19);
    expect([stack.actions, stack.pages()]).toEqual([[restart, restart], []]);
    expect(stack.outcomes()[0]).toMatchObject({ result: 'succeeded', growth: { course: 'goes-on' } });
    expect(stack.notices()[0]?.text).toMatch(/connections with api-1.*max_connections in \/etc\/db.conf/s);
    expect(stack.peaks[0]).toBeLessThan(95);
  });

  test('of connections gets no second replica of the client, which would open more of them', () => {
    const stack = new LeakingStack([{ ...connections, isCured: true }]).run(12);
    expect([stack.actions, stack.pages()]).toEqual([[restart], []]);
  });

  test('in two services is ended in both, although their renewals overlap', () => {
    const cured = { ...threads, isCured: true };
    const later = { ...cured, id: 'tax-1', used: (minutes: number) => leakTo(500)(Math.max(0, minutes - 2)) };
    const stack = new LeakingStack([cured, later]).run(14);
    expect([stack.outcomes().map(({ result }) => result), stack.pages()]).toEqual([['succeeded', 'succeeded'], []]);
  });

  test.each([
    ['succeeded', 'was forecast', [{ id: 'worker-1', resource: 'disk', part: '/tmp', limit: 1e9, used: leakTo(1e9) }]],
    ['failed', 'nothing explains', []],
  ])('has %s if a probe of another workload fails meanwhile, which %s', (result, _, others) => {
    const stack = new LeakingStack([{ ...threads, id: 'nginx-1', isCured: true }, ...others], { countsWork: true });
    const { forge } = stack.night;
    let probedAtMs = 0;
    stack.night.forge = (source, atMs) => {
      if (source !== 'docker' || atMs - probedAtMs < 10_000) return forge(source, atMs);
      probedAtMs = atMs;
      const run = { kind: 'command', list: 'probes', name: 'job', purpose: '', lines: [], source } as const;
      const result = stack.minuteOf(atMs) < 8.2 ? 'passed' : 'failed';
      const entity = { kind: 'workload', id: 'worker' } as const;
      return [...forge(source, atMs), { ...run, entity, result, startedAtMs: atMs - 100, observedAtMs: atMs }];
    };
    expect(stack.run(13.5).actions).toContain('instance.restart nginx-1');
    expect(stack.outcomes()[0]?.result).toBe(result);
  });

  test('of memory in an only replica gets a higher limit if the model chooses that', () => {
    const memory = { ...threads, resource: 'memory', limit: 2 ** 28, used: leakTo(2 ** 28) };
    const setup = { ...fixedPort, accepts: ['workload.set-resources'] } as const;
    const stack = new LeakingStack([memory], setup, { choices: [`memory api ${2 ** 29}`] }).run(9.5);
    expect([stack.actions[0], stack.pages()]).toEqual(['workload.set-resources api', []]);
  });

  test('of descriptors that a client holds is ended at that client', () => {
    const held = { id: 'tax-1', used: leakTo(1_000), client: 'worker-2', isCured: true };
    const stack = new LeakingStack([
      { ...held, resource: 'descriptors', limit: 1_000 },
      { ...held, resource: 'connections', limit: null },
    ]).run(12);
    expect([stack.actions, stack.pages()]).toEqual([['instance.restart worker-2'], []]);
  });
});

describe('a prevention does not run alone, and on-call is warned 2 min ahead and paged,', () => {
  const byModel = { ...connections, setting: { ...maxConnections, kind: 'cliff', statedBy: 'model' } } as const;
  const queue: Leak = { id: 'api-1', resource: 'queue', limit: 1e6, used: () => 400 };
  const asking = { policy: presetPolicy('autonomous@1') };

  test.each<[string, Leak[], StackSetup, string[]]>([
    ['if only the model calls the limit a cliff', [byModel], {}, ['copy', 'cliff']],
    ['if work waits in the process', [threads, queue], {}, ['no-waiting-work']],
    ['under a policy that would not restart it after the failure either', [threads], asking, []],
    ['if nothing can restart a data store', [{ ...threads, id: 'db-1' }], {}, []],
  ])('%s', (_, leaks, setup, unmet) => {
    const stack = new LeakingStack(leaks, setup).run(10.5);
    expect([stack.actions, stack.unmet()]).toEqual([[], unmet]);
    const warnedAtMs = Math.min(...[...stack.notices(), ...stack.pages()].map(({ raisedAtMs }) => raisedAtMs));
    expect(stack.minuteOf(warnedAtMs)).toBeLessThan(9);
    expect(stack.pages()).toMatchObject([{ severity: 2 }]);
  });
});

describe('nobody is paged, and nothing is restarted,', () => {
  const mebibyte = 2 ** 20;
  const cache: Leak = {
    ...{ id: 'redis-1', resource: 'memory', limit: 128 * mebibyte },
    used: (minutes) => Math.min(108 * mebibyte, leakTo(128 * mebibyte)(minutes)),
    setting: { value: 104 * mebibyte, source: 'argument', setting: 'maxmemory', kind: 'ceiling', statedBy: 'profile' },
  };
  const unknown = { ...connections, setting: { ...maxConnections, kind: 'unknown', statedBy: null } } as const;
  const pool = { ...threads, id: 'db-1', used: (minutes: number) => Math.min(350, leakTo(500)(minutes)) };

  test.each<[string, Leak, string[]]>([
    ['for a cache that fills to its ceiling', cache, []],
    ['for a pool that levels off at 70 %', pool, ['db-1 will run out of threads']],
    ['for a limit of unknown kind', unknown, ['db-1 may run out of connections']],
    ['for growth without a limit', { ...threads, limit: null }, ['api-1 uses ever more threads']],
  ])('%s', (_, leak, titles) => {
    const stack = new LeakingStack([leak]).run(10.8);
    expect([stack.actions, stack.pages()]).toEqual([[], []]);
    expect(stack.notices().map(({ title }) => title)).toEqual(titles.map((title) => expect.stringContaining(title)));
  });
});

test('each resource has its own incident, also on one instance and along a dependency', () => {
  const leaks: Leak[] = [
    threads,
    { ...threads, resource: 'descriptors' },
    { ...threads, id: 'redis-1', resource: 'ports' },
  ];
  const stack = new LeakingStack(leaks, { policy: presetPolicy('ask@2') }).run(10);
  const { incidents } = stack.night.watched.shell.agent.knowledge;
  expect([...incidents.values()].map(({ signalIds }) => signalIds.join()).sort()).toEqual([
    'trend-to-limit:instance/api-1:resource.descriptors',
    'trend-to-limit:instance/api-1:resource.threads',
    'trend-to-limit:instance/redis-1:resource.ports',
  ]);
  expect(
    stack
      .pages()
      .map(({ title }) => title.match(/\S+ will run out of \w+/)?.[0])
      .sort(),
  ).toEqual(['api-1 will run out of file', 'api-1 will run out of threads', 'redis-1 will run out of connections']);
});

describe('the model', () => {
  const cleanUp = { name: 'clean-up', workload: 'db', purpose: 'It removes old dumps.', effects: [], exec: ['clean'] };
  const accepted = (runsAlone: boolean): StackSetup => ({
    actions: [cleanUp],
    policy: presetPolicy('autonomous@2', stringify({ rules: rulesOfRepair(cleanUp.name, runsAlone) })),
  });
  const volume: Leak = {
    ...{ id: 'db-1', resource: 'disk', part: '/data', limit: 1e9, used: leakTo(1e9) },
    ...{ endedBy: 'custom.clean-up db', isCured: true },
  };
  const choosesCleanUp = { choices: ['custom db custom.clean-up'] };

  test('prevents a full volume with an accepted repair', () => {
    const stack = new LeakingStack([volume], accepted(true), choosesCleanUp).run(13);
    expect([stack.actions, stack.pages()]).toEqual([['custom.clean-up db'], []]);
    expect(stack.outcomes()).toMatchObject([{ result: 'succeeded', growth: { course: 'stopped' } }]);
  });

  test('cannot run a repair alone that would have asked after the failure', () => {
    const stack = new LeakingStack([volume], accepted(false), choosesCleanUp).run(10);
    expect([stack.actions, stack.pages().length]).toEqual([[], 1]);
  });

  test.each([
    ['chooses it', { choices: ['restart api'] }],
    ['wants to wait', { choices: ['wait'], harmed: false }],
    ['chooses to restart another workload', { choices: ['restart tax'] }],
    ['never replies', null],
  ])('leaves the restart to run in time if it %s', (_, reply) => {
    const stack = new LeakingStack([{ ...threads, isCured: true }], fixedPort, reply).run(11);
    expect([stack.actions, stack.pages()]).toEqual([[restart], []]);
    expect(stack.peaks[0]).toBeLessThan(480);
  });

  test('is told which forecast it is asked about, and may choose a repair that must wait for another', () => {
    const asked: string[] = [];
    const stack = new LeakingStack([{ ...threads, isCured: true }, volume], accepted(true), ({ user }) => {
      const forecast = /Answer only about this forecast.*/.exec(user)?.[0] ?? '';
      asked.push(forecast);
      return forecast.includes('disk') ? choosesCleanUp : { choices: ['restart api'] };
    }).run(13);
    expect(asked.join()).toMatch(/api-1 will run out of threads/);
    expect([stack.actions.toSorted(), stack.pages()]).toEqual([[...renewal, 'custom.clean-up db'].toSorted(), []]);
  });

  test('stops only the repair of the forecast for which it names a risk', () => {
    const stack = new LeakingStack([{ ...threads, isCured: true }, volume], accepted(true), ({ user }) =>
      /Answer only about this forecast.*disk/.test(user)
        ? { choices: ['wait'], risk: 'It is the only dump.' }
        : { choices: ['restart api'] },
    ).run(13);
    expect(stack.actions).toEqual(renewal);
  });

  describe('expects a growth to stop by itself', () => {
    const calm = { choices: ['wait'], harmed: false };
    const rotating = { ...volume, used: (minutes: number) => Math.min(0.84e9, leakTo(1e9)(minutes)) };

    test.each<[string, Reply | undefined, number]>([
      ['and is right, so nobody is paged', calm, 0],
      ['which the rules alone cannot know', undefined, 1],
    ])('%s', (_, reply, pages) => {
      const stack = new LeakingStack([rotating], {}, reply).run(13);
      expect([stack.pages().length, stack.notices().length > 0]).toEqual([pages, true]);
    });

    test('and is wrong, so on-call is paged before the failure', () => {
      const stack = new LeakingStack([volume], {}, calm).run(11);
      expect(stack.pages()).toMatchObject([{ severity: 2 }]);
      expect(stack.minuteOf(stack.pages()[0]!.raisedAtMs)).toBeLessThan(10.5);
    });
  });

  describe('may write a repair', () => {
    const writes = { choices: ['STEPS'], steps: [command('clean', { in: 'db' })] } as Reply;
    const writing = () => ({ extendsEngine: writtenEngine(() => undefined).extendsEngine });

    test('which pages before a cliff', () => {
      const stack = new LeakingStack([volume], writing(), writes).run(10);
      expect(stack.pages().at(-1)?.text).toContain('homeostat approve');
    });

    test('which wakes nobody for growth without a limit', () => {
      const stack = new LeakingStack([{ ...threads, id: 'db-1', limit: null }], writing(), writes).run(9);
      expect([stack.night.watched.approvals, stack.pages()]).toEqual([1, []]);
    });
  });

  test('stops the restart by naming a risk, which pages', () => {
    const reply = { choices: ['restart api'], risk: 'It holds sessions in memory.' };
    const stack = new LeakingStack([threads], fixedPort, reply).run(10);
    expect([stack.actions, stack.pages().length]).toEqual([[], 1]);
  });
});

test('forecast and the web UI show a growth without a limit, with its chart', () => {
  const stack = new LeakingStack([{ ...threads, limit: null }]).run(8);
  const { agent } = screensOf(stack.night.watched);
  const view = forecastsView(agent.knowledge(), { nowMs: stack.night.watched.kernel.nowMs() });
  expect(view.breaksNext).toMatchObject([{ hasNoLimit: true, stage: 'notify', chart: { limit: null } }]);
  const text = forecastsText({
    ...view,
    notWatched: [{ resources: ['disk'], workloadIds: ['db'], text: 'No volume of db.' }],
  });
  expect(text).toMatch(/api-1 uses ever more threads and processes \(INC-0001\)\n +▁.*\|.*█\n.*no limit is known/);
  expect(text).toContain('NOT WATCHED\n· No volume of db.');
  const chart = forecastChartData(agent.queryContext(), { kind: 'instance', id: 'api-1' }, 'resource.threads');
  expect([chart?.limit, (chart?.rows.length ?? 0) > 20]).toEqual([null, true]);
});
