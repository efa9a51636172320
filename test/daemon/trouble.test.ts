import { pino } from 'pino';
import { expect, test } from 'vitest';
import type { Note } from '../../agent/ports.ts';
import { ownTrouble } from '../../daemon/trouble.ts';
import { JournalError } from '../../stores/journal-error.ts';

const minuteMs = 60_000;
const timer = { setAt: () => () => {} };

test('people are called when the agent can do nothing, and again while that lasts, but not at every try', () => {
  const notes: Note[] = [];
  let nowMs = 0;
  const trouble = ownTrouble('orders', {
    clock: { nowMs: () => nowMs },
    timer,
    notifiers: [{ name: 'pager', notify: (note, done) => done(notes.push(note) > 0, '') }],
    logger: pino({ enabled: false }),
  });
  expect(trouble.now()).toBeNull();
  for (; nowMs < 20 * minuteMs; nowMs += 10_000) trouble.begin(new JournalError('JOURNAL_FULL', '/state/journal.db'));
  expect(notes).toHaveLength(2);
  expect(notes[0]).toMatchObject({ severity: 1, title: 'the agent of orders is not working', text: trouble.now() });
  expect(trouble.now()).toBe(
    'the agent cannot act: JOURNAL_FULL: no space is left for the journal (/state/journal.db); free space on its disk; it then resumes by itself',
  );
  trouble.end();
  expect(trouble.now()).toBeNull();
});

test('they are called in the team’s language, and whoever asks is answered in their own', () => {
  const notes: Note[] = [];
  const trouble = ownTrouble('orders', {
    clock: { nowMs: () => 0 },
    timer,
    notifiers: [{ name: 'pager', notify: (note, done) => done(notes.push(note) > 0, '') }],
    logger: pino({ enabled: false }),
    language: 'ko',
  });
  trouble.begin(new JournalError('JOURNAL_FULL', '/state'));
  expect(`${notes[0]!.title} ${notes[0]!.text}`.match(/\w+/g)).toEqual(['orders', 'JOURNAL_FULL', 'state']);
  expect(trouble.now()).toContain('no space is left');
});

test('a receiver that fails is retried', async () => {
  let [nowMs, tries] = [0, 0];
  let fire = () => {};
  const trouble = ownTrouble('orders', {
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
  await trouble.begin(new JournalError('JOURNAL_FULL', '/state'));
  for (; nowMs < minuteMs; nowMs += 1_000) fire();
  expect(tries).toBe(2);
});
