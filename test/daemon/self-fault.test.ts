import { pino } from 'pino';
import { expect, test } from 'vitest';
import type { NotificationMessage, Notifier } from '../../agent/ports.ts';
import { AgentFaultTracker } from '../../daemon/self-fault.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { JournalError } from '../../stores/journal-error.ts';

const minuteMs = 60_000;
const timer = { setAt: () => () => {} };

test('pages when the agent cannot act, and repeats while that lasts, but not on every failure', () => {
  const notes: NotificationMessage[] = [];
  let nowMs = 0;
  const selfFault = new AgentFaultTracker('orders', {
    clock: { nowMs: () => nowMs },
    timer,
    notifiers: [{ name: 'pager', notify: (note, done) => done(notes.push(note) > 0, '') }],
    logger: pino({ enabled: false }),
  });
  expect(selfFault.now()).toBeNull();
  for (; nowMs < 20 * minuteMs; nowMs += 10_000)
    selfFault.report('store', new JournalError('JOURNAL_FULL', '/state/journal.db'));
  expect(notes).toHaveLength(2);
  expect(notes[0]).toMatchObject({ severity: 1, title: 'the agent of orders is not working', text: selfFault.now() });
  expect(selfFault.now()).toBe(
    'the agent cannot act: JOURNAL_FULL: no space is left for the journal (/state/journal.db); free space on its disk; it then resumes by itself',
  );
  selfFault.clear('store');
  expect(selfFault.now()).toBeNull();
});

test("pages in the team's language, and reports the status in the caller's language", () => {
  const notes: NotificationMessage[] = [];
  const selfFault = new AgentFaultTracker('orders', {
    clock: { nowMs: () => 0 },
    timer,
    notifiers: [{ name: 'pager', notify: (note, done) => done(notes.push(note) > 0, '') }],
    logger: pino({ enabled: false }),
    language: 'ko',
  });
  const error = new JournalError('JOURNAL_FULL', '/state');
  selfFault.report('store', error);
  expect(`${notes[0]!.title} ${notes[0]!.text}`.match(/\w+/g)).toEqual(['orders', 'JOURNAL_FULL', 'state']);
  expect(selfFault.now()).toContain(error.message);
});

test('a receiver that fails is retried', async () => {
  let [nowMs, tries] = [0, 0];
  let fire = () => {};
  const selfFault = new AgentFaultTracker('orders', {
    clock: { nowMs: () => nowMs },
    timer: {
      setAt(_atMs, next) {
        fire = next;
        return () => {};
      },
    },
    notifiers: [{ name: 'pager', notify: (_note, done) => done(++tries > 1, '') }],
    logger: pino({ enabled: false }),
  });
  await selfFault.report('store', new JournalError('JOURNAL_FULL', '/state'));
  for (; nowMs < minuteMs; nowMs += 1_000) fire();
  expect(tries).toBe(2);
});

function trackerWithPager() {
  const kernel = new SimulationKernel(0);
  const events: string[] = [];
  const pager: Notifier = {
    name: 'pager',
    notify: (note, done) => done(events.push(`open ${note.key}`) > 0, ''),
    renew(alerts, done) {
      for (const { note, endedAtMs } of alerts) if (endedAtMs !== null) events.push(`close ${note.key}`);
      done(true, '');
    },
  };
  const chat: Notifier = { name: 'chat', notify: (note, done) => done(events.push(`say ${note.key}`) > 0, '') };
  const ports = { clock: kernel, timer: kernel, notifiers: [pager, chat], logger: pino({ enabled: false }) };
  const pass = (seconds: number) => {
    kernel.runUntilMs(kernel.nowMs() + seconds * 1_000);
    return events.splice(0);
  };
  return { tracker: new AgentFaultTracker('orders', ports), pass };
}

const cause = new JournalError('JOURNAL_FULL', '/state');

test('each problem has one page, which is resolved only after two minutes without a relapse', () => {
  const { tracker, pass } = trackerWithPager();
  for (const key of ['store', 'tokens', 'models'] as const) tracker.report(key, cause);
  tracker.clear('store');
  expect(pass(119)).toEqual(['open agent-store', 'say agent-store', 'open agent-tokens', 'say agent-tokens']);
  tracker.report('store', cause);
  tracker.clear('store');
  expect([pass(119), pass(1), pass(3_600)]).toEqual([[], ['close agent-store'], []]);
  tracker.report('store', cause);
  expect(pass(1)).toContain('open agent-store');
});

test("a healthy start resolves an earlier process's pages, except those of problems that remain", () => {
  const { tracker, pass } = trackerWithPager();
  tracker.resolveInherited();
  tracker.report('tokens', cause);
  pass(60);
  tracker.keepOpen('policy');
  // Another replica has this one.
  tracker.resolveInherited(['disk']);
  const events = pass(60);
  expect(events).toEqual(expect.arrayContaining(['close agent-store', 'close agent-database']));
  expect(events.filter((one) => /say|tokens|policy|disk/.test(one))).toEqual([]);
  expect(pass(60)).toEqual(['close agent-disk', 'close agent-policy']);
});

test('a database is paged once its absences add up to 30 s', () => {
  const { tracker, pass } = trackerWithPager();
  const away = (seconds: number, backSeconds: number) => {
    tracker.report('database', new JournalError('STORE_UNREACHABLE', 'db'));
    const events = pass(seconds);
    tracker.clear('database');
    return [...events, ...pass(backSeconds)];
  };
  tracker.resolveInherited(['database']);
  expect([away(29, 120), away(29, 119)]).toEqual([['close agent-database'], []]);
  expect(away(1, 120)).toEqual(['open agent-database', 'say agent-database', 'close agent-database']);
  tracker.report('database', new JournalError('STORE_REFUSED', 'db'));
  expect(pass(1)).toContain('open agent-database');
});
