import { describe, expect, test } from 'vitest';
import { lastInspection } from '../../agent/monitor/inspections.ts';
import { briefOf } from '../../agent/plan/brief/brief.ts';
import { type Commands, commandsSchema, noCommands } from '../../config/commands/schema.ts';
import { CommandRunner, commandSource } from '../../daemon/commands/command-runner.ts';
import type { ReadingResult } from '../../daemon/commands/run-reading.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { commandProblems, commandRows } from '../../views/command-results.ts';
import { startWithModel } from '../agent/plan/model/fixture.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import type { StackSetup } from '../fixtures/task-stack/watch.ts';
import { commandsSetup } from '../night/commands.ts';

const entry = (name: string, workload: string) => ({ name, workload, purpose: `the purpose of ${name}`, exec: ['x'] });
const file = commandsSchema.parse({
  probes: [entry('job', 'nginx')],
  inspections: [entry('version', 'db'), entry('nodes', 'worker')],
  gauges: [entry('slots', 'db')],
});
const passed: ReadingResult = { result: 'passed', lines: [] };
const failed: ReadingResult = { result: 'failed', lines: ['job 7 is PENDING'], problem: 'exit code 1' };

/** The real schedule and the whole agent on virtual time. Only what a command prints is made up. */
class Commanded {
  readonly watched;
  readonly starts: string[] = [];
  commands: Commands = file;
  probe = (): ReadingResult | 'hangs' => passed;
  nodes = ['NODE STATE', 'c1 idle'];
  slots = () => 10;
  isStandby = false;
  readonly #runner;
  readonly idle;
  readonly logs;

  constructor(setup: StackSetup = {}) {
    const { watched, idle, logs } = new Night({ countsWork: false, policy: presetPolicy('autonomous@2'), ...setup }, 0);
    const { kernel, shell } = watched;
    this.watched = watched;
    this.idle = idle;
    this.logs = logs;
    this.#runner = new CommandRunner({
      clock: kernel,
      commands: () => this.commands,
      acting: () => (this.isStandby ? null : shell.agent),
      emit: (observations) =>
        shell.push({ type: 'observed', source: commandSource, from: commandSource, trust: 'engine', observations }),
      run: (_, { entry: { name }, timeoutMs }) => {
        this.starts.push(name);
        const found = {
          job: this.probe(),
          nodes: { ...passed, lines: this.nodes },
          slots: { ...passed, instanceId: 'db-1', gauge: { used: this.slots(), limit: 1_000 } },
        }[name] ?? { ...passed, lines: ['15.1'] };
        const [afterMs, result] = found === 'hangs' ? [timeoutMs + 500, failed] : [500, found];
        return new Promise((resolve) => kernel.after(afterMs, () => resolve(result)));
      },
    });
  }

  get agent() {
    return this.watched.shell.agent;
  }

  get incidents() {
    return this.watched.summary().incidents;
  }

  get pages() {
    return this.watched.records.filter((record) => record.type === 'notification' && record.kind === 'page');
  }

  count = (name: string) => this.starts.filter((one) => one === name).length;

  async run(seconds: number): Promise<this> {
    for (let passed = 0; passed < seconds; passed += 0.5) {
      this.watched.run(0.5);
      await new Promise(setImmediate);
      this.#runner.startDue();
    }
    return this;
  }

  async untilProbeStarts(): Promise<void> {
    for (const before = this.count('job'); this.count('job') === before;) await this.run(0.5);
  }

  brief(mayInspect = true): string {
    const [incident = null] = this.agent.knowledge.incidents.values();
    const workloadIds = [...this.watched.stack.workloads.keys()];
    const nowMs = this.watched.kernel.nowMs();
    return briefOf(this.agent, { incident, workloadIds, menu: [], mayRead: () => true, mayInspect, nowMs }).text;
  }
}

describe('a probe', () => {
  test.each([
    ['fails', failed, 5],
    ['fails', failed, 300],
    ['hangs', 'hangs', 5],
    ['hangs', 'hangs', 300],
  ] as const)('that %s opens an incident within 60 s in a lull, and then pages (%#)', async (_, answer, warmUpS) => {
    const night = new Commanded({ countsWork: true });
    night.watched.stack.jobsPerS = 0;
    await night.run(warmUpS);
    await night.untilProbeStarts();
    night.probe = () => answer;
    expect((await night.run(60)).incidents).toEqual(['open']);
    expect((await night.run(120)).pages).not.toEqual([]);
    night.probe = () => passed;
    expect((await night.run(400)).incidents).toEqual(['recovered']);
  });

  test('that fails every other time, or twice during a deploy, shows no harm', async () => {
    const night = await new Commanded().run(120);
    night.probe = () => (night.count('job') % 2 ? failed : passed);
    await night.run(120);
    night.probe = () => passed;
    await night.untilProbeStarts();
    await night.run(14);
    night.watched.stack.deploy('tax', 'v2');
    night.probe = () => failed;
    await night.run(20);
    night.probe = () => passed;
    expect((await night.run(120)).incidents).toEqual([]);
  });

  test.each(['missing', 'unknown'] as const)('that is %s shows no harm, and `status` names it', async (result) => {
    const night = await new Commanded().run(60);
    night.probe = () => ({ result, lines: [], problem: 'why' });
    expect((await night.run(200)).incidents).toEqual([]);
    expect(commandRows(night.agent.monitor, true)[0]).toMatchObject({ name: 'job', isSuspect: result === 'missing' });
    expect(commandProblems(night.agent.monitor)).toHaveLength(1);
  });

  test('that a good release has broken is suspect, also in the next lull, and nothing is undone or paged', async () => {
    const night = await new Commanded({ countsWork: true }).run(400);
    night.watched.stack.deploy('api', 'v2', 1_000);
    night.probe = () => failed;
    await night.run(400);
    expect([night.watched.actions, night.pages]).toEqual([[], []]);
    expect(night.incidents).not.toContain('open');
    night.watched.stack.jobsPerS = 0;
    await night.run(200);
    expect(night.agent.monitor.commands.get('job')?.suspicion).toBe('work-is-good');
    expect(night.agent.analysis.badWork.findings.has('nginx:command-job')).toBe(false);
    night.probe = () => passed;
    expect((await night.run(20)).agent.monitor.commands.get('job')?.suspicion).toBeNull();
  });

  test.each([
    ['fails', true, failed, 2],
    // A logged fault that has no repair pages as a SEV3 by itself.
    ['fails', false, failed, 3],
    ['passes', true, passed, 2],
  ])('that %s beside good counts and a logged fault, with harm by the model: %s', async (_, harmed, result, worst) => {
    let night!: Commanded;
    startWithModel([{ harmed, choices: [] }], {}, {}, (all) => {
      night = new Commanded(all);
      return night.watched;
    });
    await night.run(400);
    night.probe = () => result;
    await night.run(400);
    night.logs.set('api-1', 'OSError: [Errno 24] Too many open files');
    await night.run(300);
    expect(night.incidents.at(-1)).toBe('open');
    const severities = night.pages.flatMap((page) => (page.type === 'notification' ? page.note.severity : []));
    expect([night.watched.actions.length, Math.min(...severities)]).toEqual([0, worst]);
  });

  function withModel(harmed: boolean, options = {}) {
    let night!: Commanded;
    const { requests } = startWithModel([{ harmed, choices: [] }], {}, options, (all) => {
      night = new Commanded(all);
      return night.watched;
    });
    return { night, requests };
  }

  test('that is suspect pages if the model finds harm, and its incident lasts until it passes', async () => {
    const { night, requests } = withModel(true);
    await night.run(200);
    night.probe = () => failed;
    expect((await night.run(120)).pages).not.toEqual([]);
    expect(night.agent.monitor.commands.get('job')?.suspicion).toBe('work-is-good');
    expect(requests[0]?.user).toContain('FAILS while the counted work is good');
    expect((await night.run(300)).incidents.at(-1)).toBe('open');
    night.probe = () => passed;
    expect((await night.run(90)).incidents).not.toContain('open');
    expect(night.watched.actions).toEqual([]);
  });

  test('that is suspect is left alone after the model has twice found no harm', async () => {
    const { night, requests } = withModel(false);
    await night.run(200);
    night.probe = () => failed;
    await night.run(800);
    expect([night.pages, night.incidents.at(-1), requests.length]).toEqual([[], 'recovered', 2]);
  });

  test.each([
    [['NODE STATE', 'c1 drained'], true, 1],
    [['NODE STATE', 'c2 idle'], true, 0],
    [['NODE STATE', 'c1 drained'], false, 0],
  ])(
    'that passes does not hide a change after which an inspection prints %j (may be sent: %s)',
    async (nodes, writesRepairs, count) => {
      const recordedChanges: RecordedChange[] = [];
      let night!: Commanded;
      const { requests } = startWithModel([{ harmed: false, choices: [] }], {}, { writesRepairs }, (all) => {
        night = new Commanded({
          ...all,
          tamper: (source, sent) =>
            sent.map((seen) =>
              source === 'docker' && seen.kind === 'inventory'
                ? { ...seen, part: { ...seen.part, recordedChanges: [...recordedChanges] } }
                : seen,
            ),
        });
        return night.watched;
      });
      await night.run(200);
      night.watched.stack.deploy('tax', 'v2', 1_000);
      recordedChanges.push(recordedChange('tax', { atMs: night.watched.kernel.nowMs() }));
      night.nodes = nodes;
      await night.run(400);
      expect(requests.map(({ user }) => user.includes('CHANGED'))).toEqual(Array(count).fill(true));
    },
  );

  test('of jobs is harm although requests are answered, and confirms the undo of another workload', async () => {
    const night = new Commanded({
      countsWork: true,
      tamper: (_, sent) => sent.filter((one) => one.kind !== 'work' || one.measure.unit !== 'jobs'),
    });
    const { stack } = night.watched;
    night.probe = () => (stack.workloads.get('tax')?.version === 'v2' ? failed : passed);
    await night.run(400);
    stack.deploy('tax', 'v2', 1_000);
    await night.run(400);
    expect(night.watched.summary()).toMatchObject({ actions: ['workload.rollback tax'], outcomes: ['succeeded'] });
  });
});

test('a probe that passes again confirms no repair while another measure is still bad', async () => {
  const night = new Commanded({ countsWork: true, approvesAfterMs: 3_000 });
  const { stack } = night.watched;
  night.probe = () => (stack.workloads.get('worker')?.version === 'v2' ? failed : passed);
  await night.run(400);
  stack.deploy('worker', 'v2', 1_000);
  stack.failedShares.set('worker', 1);
  const { actions, outcomes } = (await night.run(500)).watched.summary();
  expect([actions[0], outcomes.length > 0]).toEqual(['workload.rollback worker', true]);
  expect(outcomes).not.toContain('succeeded');
});

test('nothing runs on a standby, and entries come and go', async () => {
  const night = new Commanded();
  night.isStandby = true;
  expect((await night.run(60)).starts).toEqual([]);
  [night.isStandby, night.commands] = [false, noCommands];
  expect((await night.run(60)).starts).toEqual([]);
  night.commands = file;
  night.probe = () => failed;
  expect((await night.run(60)).incidents).toEqual(['open']);
  night.commands = noCommands;
  const { length } = (await night.run(5)).starts;
  expect([night.agent.monitor.commands.size, night.agent.monitor.work.list()]).toEqual([0, []]);
  expect((await night.run(300)).starts).toHaveLength(length);
  expect(night.incidents).not.toContain('open');
});

test('an inspection runs once while all is well, again after a change, and repeatedly in an incident', async () => {
  const night = await new Commanded().run(600);
  expect(night.count('nodes')).toBe(1);
  night.watched.stack.deploy('tax', 'v2');
  expect((await night.run(100)).count('nodes')).toBe(1);
  expect((await night.run(700)).count('nodes')).toBe(2);
  night.nodes = ['NODE STATE', 'c1 drained'];
  night.probe = () => failed;
  await night.run(40);
  expect(lastInspection(night.agent.monitor, 'nodes')?.lines).toEqual(night.nodes);
  expect((await night.run(65)).count('nodes')).toBe(5);

  const brief = night.brief();
  expect(brief).toMatch(/\(command-job\): BAD .*; good 0, failed \d+$/m);
  expect(brief).toMatch(/probe job in nginx \(the purpose of job\) FAILS.*job 7 is PENDING/);
  expect(brief).toMatch(
    /inspection nodes .*purpose of nodes.*healthy .*: c1 idle; now .*: c1 drained.*\n.*version.*as when/,
  );
  expect(brief).toMatch(/gauge slots in db .*: 10 of 1000/);
  expect(night.brief(false)).not.toMatch(/PENDING|drained|10 of 1000/);
  expect(JSON.stringify(commandRows(night.agent.monitor, false))).not.toMatch(/PENDING|drained/);
  expect(JSON.stringify(night.watched.records)).not.toMatch(/PENDING|drained/);
});

test('a gauge that grows is forecast to reach its limit, and one that sits at its limit is no incident', async () => {
  const [growing, full] = [new Commanded(), new Commanded()];
  growing.slots = () => 100 + 20 * growing.count('slots');
  full.slots = () => 1_000;
  await growing.run(1_500);
  expect(growing.brief()).toMatch(/forecast: .*slots/);
  expect((await full.run(1_500)).incidents).toEqual([]);
});

describe('a gauge that moves fast', () => {
  /** From now on the gauge prints this function of the seconds that have passed. */
  function follow(night: Commanded, usedAt: (seconds: number) => number): Commanded {
    const { kernel } = night.watched;
    const fromMs = kernel.nowMs();
    night.slots = () => Math.min(1_000, Math.round(usedAt((kernel.nowMs() - fromMs) / 1_000)));
    return night;
  }
  const fullAfter200s = (seconds: number) => 10 + 25 * Math.floor(seconds / 5);

  test.each([600, 620, 640, 655])('opens an incident 40 s before it is full (%#)', async (healthyS) => {
    const night = follow(await new Commanded().run(healthyS), fullAfter200s);
    expect((await night.run(160)).incidents).toEqual(['open']);
    expect(night.brief()).toMatch(/gauge slots .* of 1000; it was 10 \d+ min/);
    const runs = (await night.run(720)).count('slots');
    expect((await night.run(180)).count('slots') - runs).toBe(3);
  });

  test('keeps an interval that the owner has set', async () => {
    const night = new Commanded();
    night.commands = commandsSchema.parse({ gauges: [{ ...entry('slots', 'db'), every: '1m' }] });
    expect((await follow(night, fullAfter200s).run(230)).count('slots')).toBe(4);
  });

  test.each<[string, (seconds: number) => number]>([
    ['noise', (seconds) => 100 + 700 * Math.abs((Math.sin(Math.floor(seconds)) * 43_758) % 1)],
    ['a saw-tooth', (seconds) => 100 + 2 * (seconds % 250)],
    ['one step', (seconds) => (seconds < 700 ? 10 : 850)],
  ])('is no incident with %s', async (_, usedAt) => {
    const night = await follow(await new Commanded().run(300), usedAt).run(1_500);
    expect(night.incidents).toEqual([]);
  });

  test('stops warning of a steep saw-tooth, whose first rise looks like a real one', async () => {
    const night = await follow(await new Commanded().run(300), (seconds) => 100 + 7 * (seconds % 97)).run(600);
    const early = night.incidents;
    expect((await night.run(900)).incidents).toEqual(early.map(() => 'recovered'));
    expect(night.pages).toEqual([]);
  });

  test('puts the accepted repairs before the model, and its choice runs alone before work fails', async () => {
    let night!: Commanded;
    const repair = 'custom db custom.analyze';
    const { requests } = startWithModel(
      [{ choices: [repair], values: [{ entry: repair, name: 'table', value: 'orders' }] }],
      { ...commandsSetup, countsWork: false },
      { writesRepairs: true },
      (all) => {
        night = new Commanded(all);
        return night.watched;
      },
    );
    const { actions } = night.watched;
    follow(await night.run(600), (seconds) => (actions.length > 0 ? 10 : fullAfter200s(seconds)));
    night.probe = () => (night.slots() < 1_000 ? passed : failed);
    await night.run(190);
    expect(requests[0]?.user).toMatch(/forecast: .*slots.*custom.analyze on db/s);
    expect(actions).toEqual(['custom.analyze db']);
    const { records } = (await night.run(300)).watched;
    expect(actions).toEqual(['custom.analyze db']);
    expect(records.find((record) => record.type === 'outcome')).toMatchObject({ result: 'succeeded' });
  });
});

describe('a model’s restart of a workload other than the probe’s', () => {
  /** `tax` is stuck until it is restarted, and only the probe shows that. */
  async function stuck(setup: StackSetup, cores = 'idle') {
    let night!: Commanded;
    startWithModel(
      [{ choices: ['restart tax'] }],
      { policy: presetPolicy('autonomous@2'), countsWork: false, ...setup },
      {},
      (all) => {
        night = new Commanded(all);
        return night.watched;
      },
    );
    await night.run(300);
    if (cores === 'idle') night.idle.add('tax-1');
    night.probe = () => (night.watched.actions.length > 0 ? passed : failed);
    return (await night.run(400)).watched.summary();
  }

  test('runs as a bounded trial, and the probe confirms it', async () => {
    expect(await stuck({})).toMatchObject({ actions: ['instance.restart tax-1'], outcomes: ['succeeded'] });
  });

  test('asks while that workload’s own work is counted as good', async () => {
    const tamper: StackSetup['tamper'] = (_, sent) =>
      sent.filter((one) => one.kind !== 'work' || one.entity.id === 'tax');
    expect(await stuck({ countsWork: true, tamper })).toMatchObject({ incidents: ['open'], actions: [] });
  });

  test('asks while that workload is busy', async () => {
    expect(await stuck({}, 'busy')).toMatchObject({ incidents: ['open'], actions: [] });
  });
});
