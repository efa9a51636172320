import { describe, expect, test } from 'vitest';
import { toContainerProfile } from '../../../../engines/docker/profile.ts';
import { inLanguage } from '../../../../model/messages/language.ts';
import type { MenuEntry } from '../../../../model/plans/brief.ts';
import { templated } from '../../../../model/statement.ts';
import { composeContainer } from '../../../engines/docker/container.ts';
import { instance, logged, type Seen, Shop, workload } from './shop.ts';

const cpu = (id: string, value: number): Seen => ({
  kind: 'metric',
  entity: instance(id),
  name: 'cpu.utilization',
  unit: '1',
  type: 'gauge',
  value,
});
const healthy = (shop: Shop) =>
  ['worker-1', 'worker-2'].flatMap((id) => [shop.jobs(id, 5), logged(id, `order ${shop.nowMs} shipped`), cpu(id, 0.2)]);
const failing = (shop: Shop) =>
  ['worker-1', 'worker-2'].flatMap((id) => [
    shop.jobs(id, 0, 5),
    logged(id, 'ERROR cannot reach the converter'),
    cpu(id, 0.9),
  ]);
const used = ({ nowMs }: Shop, id: string, cpuCores: number): Seen => ({
  kind: 'activity',
  entity: instance(id),
  logRead: { fromMs: nowMs - 5_000 },
  cpuCores,
});
const afterHealthyTime = () => new Shop().run(600, healthy);

describe('work and workloads', () => {
  test('an SLI and the usage are shown before the fault and now', () => {
    const shop = afterHealthyTime().open().run(40, failing);
    expect(shop.section('WORK\n')).toMatch(/worker jobs \(jobs_total\): BAD \(failing\).* good 2→0\/s, failed 0→2\/s/);
    expect(shop.section('WORKLOADS')).toMatch(
      /worker: 2 of 2 ready; v1; limits 500m 256 MiB; uses db \| cpu 200→900m \(90 % of limit\)/,
    );
    expect(shop.section('WORKLOADS')).toMatch(/db: .*a data store/);
  });

  test('the baseline of an old incident still lies before its onset', () => {
    const shop = afterHealthyTime()
      .open()
      .run(45 * 60, failing);
    expect(shop.section('WORK\n')).toContain('good 2→0/s');
    expect(shop.section('LOGS')).toMatch(/worker GONE, was 2[3-5]\/min, last 45 min ago: order/);
    expect(shop.section('LOGS')).toMatch(/worker NEW, 1080 lines, first 45 min ago.*: ERROR cannot reach/);
  });

  test('the replica that differs is named', () => {
    const shop = afterHealthyTime().open();
    shop.run(60, () => [shop.jobs('worker-1', 5), shop.jobs('worker-2', 0)]);
    expect(shop.section('WORKLOADS')).toMatch(/differ now\. good jobs: worker-2 0, worker-1 \d\d/);
  });

  test('a replica that is down is shown with its last exit', () => {
    const shop = afterHealthyTime().open();
    const exits = [{ atMs: shop.nowMs, code: 137, reason: 'out-of-memory' } as const];
    shop.instances[0] = { ...shop.instances[0]!, state: 'crash-looping', restarts: 3, exits };
    expect(shop.report().run(10).section('WORKLOADS')).toContain(
      'api-1: CRASH-LOOPING, 3 restarts, last exit 10 s ago (code 137, out-of-memory)',
    );
  });

  test('an outside service is named by its host, and only to a reader who may inspect', () => {
    const Env = [
      'CONVERTER_URL=https://me:pw@convert.example.com/v1?key=a',
      'DB_URL=postgres://db:5432/a',
      'OLD_URL=redis://abc/def@cache',
    ];
    const profile = toContainerProfile(composeContainer('api', { config: { Env } }), []);
    const shop = afterHealthyTime()
      .report({ identities: [{ entity: instance('api-1'), attributes: {}, profile }] })
      .open();
    expect(shop.section('WORKLOADS')).toContain(
      'uses db; its settings name convert.example.com, which the agent does not watch',
    );
    expect(shop.section('WORKLOADS', { mayInspect: false })).not.toContain('example.com');
  });

  test('a stage is shown with its lag and its source, and a job with its state', () => {
    const shop = afterHealthyTime();
    const job = { kind: 'job', id: 'enrich' } as const;
    const stagesAt = (total: number) =>
      [
        {
          kind: 'topic',
          name: 'clicks',
          entity: { kind: 'resource', id: 'topic/clicks' },
          state: 'running',
          in: { total },
        },
        {
          kind: 'job',
          name: 'enrich',
          entity: job,
          state: 'down',
          reads: [{ kind: 'topic', name: 'clicks' }],
          backlog: total,
        },
      ] as const;
    const jobs = [{ id: 'enrich', workloadId: 'worker', state: 'failed', attempts: 4 } as const];
    for (const total of [0, 3_000, 6_000]) shop.run(30).report({ jobs, stages: stagesAt(total) });
    const work = shop.open(job).section('WORK\n');
    expect(work).toMatch(/stage job enrich: DOWN.*lag 6000.*fed by topic clicks/);
    expect(work).toMatch(/stage topic clicks: running, written .*100 records\/s/);
    expect(work).toContain('job enrich: failed, attempt 4');
  });

  test("the rules' title of the incident is not passed on, and the text is English for every reader", () => {
    const shop = afterHealthyTime().open().run(40, failing);
    expect(shop.brief().text).not.toContain('a guess');
    expect(inLanguage('ko', () => shop.brief())).toEqual(shop.brief());
  });
});

describe('calls between workloads', () => {
  const withDb =
    (value: number, ...lines: Seen[]) =>
    (shop: Shop) => [...healthy(shop), used(shop, 'db-1', value), ...lines];
  const linksAfter = (before: (shop: Shop) => Seen[], during: (shop: Shop) => Seen[]) =>
    new Shop()
      .run(600, before)
      .open()
      .run(60, during)
      .section('WORK\n')
      .match(/calls from \w+ to .*/g) ?? [];
  const dial = (id: string, host = 'db:5432') => logged(id, `ERROR dial tcp ${host}: i/o timeout`);

  test('one caller that cannot connect is shown beside the signs that the called workload runs', () => {
    expect(linksAfter(withDb(0.1), withDb(0.1, dial('api-1')))).toEqual([
      'calls from api to db: the caller logs that new connections get no answer, last 0 s ago. db itself: 1 of 1 ready; has used some CPU during the fault; no such failure is logged by billing, worker',
    ]);
  });

  test('a called workload that has stopped shows in its CPU and at its other callers', () => {
    const [link] = linksAfter(withDb(0.1), withDb(0, dial('api-1'), dial('billing-1')));
    expect(link).toMatch(/has used NO CPU during the fault; calls from \w+ fail too/);
  });

  test('a failure that was there before, or that names another host, is left out', () => {
    expect(linksAfter(withDb(0.1, dial('api-1')), withDb(0.1, dial('api-1')))).toEqual([]);
    expect(linksAfter(withDb(0.1), withDb(0.1, dial('api-1', 'other-db:5432')))).toEqual([]);
  });
});

test('usage that the engine reports late is shown with its age', () => {
  const shop = new Shop().run(600, (one) => [used(one, 'api-1', 0.1)]).open();
  shop.run(60, () => [used(shop, 'api-1', 0.4)]).run(60);
  expect(shop.section('WORKLOADS')).toMatch(/api: .*last measured 1 min ago: cpu 100→400m/);
});

describe('changes', () => {
  const port = [{ path: 'env.DB_PORT', before: '"5432"', after: '"5433"' }];

  test('a change has its diff, its author, and the work that was done until the first symptom', () => {
    const shop = afterHealthyTime().change('worker', port).run(60, healthy).open().run(30, failing);
    expect(shop.section('CHANGES')).toMatch(
      /worker updated by deployer \(change C-1\): env.DB_PORT "5432" → "5433".* 120 good and 0 failed jobs/,
    );
  });

  test('the deletion of a workload is shown to those who may read it', () => {
    const entity = { kind: 'resource', id: 'Service/mailer' } as const;
    const shop = afterHealthyTime().change('mailer', [], { verb: 'deleted', entity }).open().run(30);
    expect(shop.section('CHANGES')).toContain('mailer deleted by deployer');
    expect(shop.section('CHANGES', { mayRead: ({ kind }) => kind !== 'resource' })).not.toContain('mailer');
  });

  test('a change that was undone is still shown', () => {
    const shop = afterHealthyTime();
    shop
      .change('api', port, { ended: { how: 'taken-back', atMs: shop.nowMs + 20_000 } })
      .open()
      .run(30);
    expect(shop.section('CHANGES')).toContain('NO LONGER IN EFFECT: undone 10 s ago');
  });

  test('a migration near a change is pointed out', () => {
    const shop = afterHealthyTime().change('api', port).see(logged('api-1', 'Running migration 0042')).open().run(30);
    expect(shop.section('CHANGES')).toContain('SIGN OF A MIGRATION: the log of api');
  });
});

describe('logs', () => {
  test('an error that was there before the fault is left out', () => {
    const noisy = () => [logged('api-1', 'ERROR the cache is cold')];
    expect(new Shop().run(600, noisy).open().run(40, noisy).section('LOGS')).not.toContain('cache');
  });

  test('a traceback becomes one line with its innermost exception, and its stray parts are dropped', () => {
    const trace =
      'ERROR job failed\nTraceback (most recent call last):\n  File "a.py", line 3, in run\n    pay()\nKeyError: amount';
    const shop = afterHealthyTime()
      .open()
      .see(logged('api-1', trace), logged('api-1', '  File "b.py", line 9, in other'));
    const logs = shop.run(5, healthy).section('LOGS');
    expect(logs).toContain('ERROR job failed … KeyError: amount');
    expect(logs).not.toContain('.py');
  });

  test('a long line keeps its beginning and its end', () => {
    const line = `ERROR upload failed ${'because of this and that '.repeat(60)}no space left on device`;
    expect(afterHealthyTime().open().see(logged('api-1', line)).section('LOGS')).toMatch(
      /ERROR upload failed .* … .*no space left on device/,
    );
  });

  test('a flood of different lines does not push out the steady one that stopped', () => {
    const shop = afterHealthyTime().open();
    const word = (n: number) => n.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'.charAt(Number(digit)));
    shop.run(40, () => Array.from({ length: 600 }, (_, n) => logged('worker-1', `noise aa${word(Math.floor(n / 3))}`)));
    expect(shop.section('LOGS')).toMatch(/worker GONE.*shipped/);
  });
});

test('the series that a search found are shown with the replica that differs', () => {
  const extremes = [
    { instanceId: 'worker-2', value: 0 },
    { instanceId: 'worker-1', value: 2 },
  ];
  const found = [{ series: 'free_slots{pool="a"}', isRate: false, baseline: 4, value: 2, score: 9, extremes }];
  const shop = afterHealthyTime().open().run(10);
  shop.monitor.deviations.set('workload/worker', {
    kind: 'deviations',
    source: 'metrics',
    observedAtMs: shop.nowMs,
    entity: workload('worker'),
    found,
  });
  expect(shop.section('METRICS')).toContain('worker: free_slots{pool=a} 4→2 (worker-2 0, worker-1 2)');
  expect(shop.section('METRICS', { mayInspect: false })).not.toContain('free_slots');
});

test('inspections since the onset are shown, those with a finding first', () => {
  const look = (id: string, line: string, findings: object[] = []) =>
    ({ kind: 'look', entity: instance(id), look: 'sessions', askedBy: 'INC-0001', lines: [line], findings }) as Seen;
  const held = { cause: 'lock-held', holderId: 'billing-1', summary: templated('billing-1 holds a lock') };
  const shop = afterHealthyTime()
    .see(look('api-1', 'stale'))
    .run(60)
    .open()
    .run(10)
    .see(look('db-1', '3 sessions wait', [held]));
  expect(shop.section('INSIDE')).toMatch(
    /^\[\d+\] db-1 sessions, 0 s ago: billing-1 holds a lock\n\[\d+\] db-1 sessions: 3 sessions wait$/,
  );
});

test('what the processes of a replica wait for is not crowded out by everyday findings', () => {
  const look = (id: string, name: string, lines: string[], findings: object[] = []) =>
    ({ kind: 'look', entity: instance(id), look: name, askedBy: 'INC-0001', lines, findings }) as Seen;
  const held = { cause: 'connections-held', summary: templated('api holds most connections') };
  const peers = Array.from({ length: 8 }, (_, index) => `1 × from ${'a-long-name-'.repeat(12)}${index}, established`);
  const shop = afterHealthyTime().open().run(10);
  for (const id of ['db-1', 'worker-1', 'worker-2']) shop.see(look(id, 'connections', peers, [held]));
  shop.see(look('api-1', 'processes', ['processes: 8 blocked', '8 × php: blocked on a file lock']));
  expect(shop.section('INSIDE')).toContain('less important lines are left out');
  expect(shop.section('INSIDE')).toContain(
    'api-1 processes, 0 s ago: processes: 8 blocked; 8 × php: blocked on a file lock',
  );
});

test('what fills a full volume is not crowded out by idle processes', () => {
  const look = (id: string, name: string, lines: string[]) =>
    ({ kind: 'look', entity: instance(id), look: name, askedBy: 'INC-0001', lines, findings: [] }) as unknown as Seen;
  const shop = afterHealthyTime().open().run(10);
  const idle = ['processes: 5 sleeping, '.repeat(11), 'waiting for network or other events, '.repeat(7)];
  for (const id of ['api-1', 'worker-1', 'worker-2', 'db-1']) shop.see(look(id, 'processes', idle));
  shop.see(look('db-1', 'growth', ['/data holds 9 GiB in 3 files; largest: /data/dump.sql 8 GiB']));
  expect(shop.section('INSIDE')).toMatch(/largest: \/data\/dump.sql.*less important line/s);
});

test("the sections of the owner's runbooks that name the workload are quoted", () => {
  const shop = afterHealthyTime().open();
  shop.options.runbooks = [
    { file: 'shop.md', text: '# Stuck worker\nRestart one replica.\n# Certificates\nRenew them in May.' },
  ];
  expect(shop.section('HISTORY')).toMatch(/Runbook shop.md \(Stuck worker\): Restart one replica\./);
  expect(shop.section('HISTORY')).not.toContain('May');
});

test('menu entries share their reason, and the data of the brief lists them', () => {
  const restart = (id: string, number: number): MenuEntry => ({
    ...{ id: `M${number}`, action: 'restart', target: workload(id), value: null, verdict: 'deny' },
    ...{ does: templated('restart {0}', id), why: templated('{0} is on hold', id) },
  });
  const { text, menu } = afterHealthyTime()
    .open()
    .brief({ menu: [restart('api', 1), restart('db', 2)] });
  expect(text).toContain('\nM1 restart api: refused R1\nM2 restart db: refused R1\nR1 the target is on hold\n');
  // Only the kinds of action that are on the menu are explained.
  expect(text).toContain('\nA restart gives a replica new processes');
  expect(text).not.toContain('Scaling adds replicas');
  expect(menu[1]).toEqual({
    id: 'M2',
    action: 'restart',
    target: 'workload/db',
    value: null,
    verdict: 'deny',
    why: 'db is on hold',
  });
});

describe('an agent that arrives late', () => {
  test('says that it does not know the past, and shows the errors that go on', () => {
    const shop = new Shop().open().run(20, failing);
    expect(shop.brief().text).toContain('does not know when the fault began');
    expect(shop.section('WORK\n')).toContain('good ?→0/s');
    expect(shop.section('LOGS')).toMatch(/not known whether new: ERROR cannot reach/);
  });
});

test('a menu with too many notes keeps those of the repairs that run unattended', () => {
  const menu = Array.from({ length: 20 }, (_, index) => ({
    ...({ id: `M${index + 1}`, action: 'custom', target: workload('api'), value: `custom.r${index}` } as const),
    ...{ does: templated('run it'), why: templated('why'), notes: [templated('It helps. '.repeat(30))] },
    verdict: index === 19 ? ('auto' as const) : ('ask' as const),
  }));
  const { text } = new Shop().run(60).open().brief({ menu });
  expect(['M1', 'M19', 'M20'].filter((id) => text.includes(`Note on ${id}:`))).toEqual(['M1', 'M20']);
});

test.each(['shop/', 'shop-'])('names are written without the prefix %s, but quoted text stays exact', (prefix) => {
  const shop = new Shop();
  for (const name of ['web', 'admin-web']) shop.add(prefix + name);
  shop.report().run(600).open();
  shop.run(60, () => [logged(`${prefix}web-1`, `ERROR no answer from ${prefix}admin-web`)]);
  const { text } = shop.brief({ workloadIds: [`${prefix}web`, `${prefix}admin-web`] });
  expect(text).toContain(`without their prefix ${prefix}\n`);
  expect(text).toMatch(/\] admin-web: 1 of 1 ready/);
  expect(text).toMatch(new RegExp(`\\] web NEW.*no answer from ${prefix}admin-web`));
});
