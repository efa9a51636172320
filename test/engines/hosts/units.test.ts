import { expect, test } from 'vitest';
import { parseJournalEntry } from '../../../engines/hosts/journal.ts';
import { parseResponse } from '../../../engines/hosts/ssh-session.ts';
import { readUnits } from '../../../engines/hosts/units/reading.ts';
import { nextUnit, stateOf, type Unit } from '../../../engines/hosts/units/unit.ts';

const startedAt = 'Sat 2026-01-03 12:00:00 UTC';
const nowMs = Date.parse('2026-01-03T13:00:00Z');

/** Each poll is `Key=value` for a property and `key:value` for a detail. */
function after(...polls: string[]): Unit {
  return polls.reduce<Unit | undefined>((before, poll) => {
    const own = poll.split(' ').map((word) => (word.includes(':') ? `@ a.service ${word.replace(':', ' ')}` : word));
    const lines = ['Id=a.service', 'UnitFileState=enabled', `ExecMainStartTimestamp=${startedAt}`, ...own];
    return nextUnit(before, { name: 'a.service', settings: { name: 'a.service' } }, readUnits(lines, 0)[0]!, nowMs);
  }, undefined)!;
}

const [active, failed] = ['ActiveState=active', 'ActiveState=failed lastJob:start'];

test.each([
  ['failure', [failed]],
  ['failure', ['ActiveState=inactive lastJob:start']],
  ['failure', [`${active} UnitFileState=disabled`, `${failed} UnitFileState=disabled`]],
  ['operator', ['ActiveState=failed lastJob:stop']],
  ['operator', ['ActiveState=inactive']],
  ['operator', [`${failed} UnitFileState=masked`]],
  ['operator', [active, `${active} UnitFileState=disabled`, `${failed} UnitFileState=disabled`]],
])('a unit is stopped by %s after %j', (stoppedBy, polls) => {
  expect(stateOf(after(...polls))).toMatchObject({ state: 'stopped', stoppedBy });
});

test('one failed probe is not a hang and two are; a probe that cannot run says nothing', () => {
  const readyAfter = (...codes: number[]) => stateOf(after(...codes.map((code) => `${active} probe:${code}`))).ready;
  expect([readyAfter(0, 1), readyAfter(0, 1, 1), readyAfter(0, 127, 127)]).toEqual([true, false, null]);
});

test('figures of cgroup v2 are read, and those that are not set are null', () => {
  const poll = `${active} MemoryCurrent=900 inactive_file:400 CPUUsageNSec=5000000 MemoryMax=18446744073709551615`;
  expect(after(poll).reading).toMatchObject({ memoryBytes: 500, cpuMs: 5, memoryLimitBytes: null });
});

test('output cannot pass for another section, name a unit that is no unit, or keep escape characters', () => {
  const { replies } = parseResponse('version v\n|done a 0\n|\u001b[2Jx\ndone b 0\nend 0\n');
  expect([...replies]).toEqual([['b', { code: 0, lines: ['done a 0', '[2Jx'] }]]);
  expect(readUnits(['Id=../x;id.service', 'ActiveState=active'], 0)).toEqual([]);
});

test('a journal field that occurs twice is not trusted, and a malformed cursor is never sent back', () => {
  const entry = { __CURSOR: 's=1;i=2', __REALTIME_TIMESTAMP: '1000', MESSAGE: 'x', _UID: ['0', '1000'], _COMM: 'sshd' };
  expect(parseJournalEntry(JSON.stringify(entry))?.trusted).toMatchObject({ uid: null, comm: 'sshd' });
  expect(parseJournalEntry(JSON.stringify({ ...entry, __CURSOR: 's=1\nreboot' }))).toBeNull();
});
