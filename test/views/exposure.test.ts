import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { parseKnowledge, serializeKnowledge } from '../../agent/knowledge/snapshot.ts';
import { createPatchExposureTimer, patchExposureRecords } from '../../agent/monitor/exposure.ts';
import type { HostPackages, PendingUpdate } from '../../model/patching/patch.ts';
import { answerRowText } from '../../views/answers/answer-parts.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { startMs } from './records.ts';

const at = (days: number) => startMs + days * 86_400_000;

function update(name: string, more: Partial<PendingUpdate> = {}): PendingUpdate {
  const flags = { security: true, held: false, isKernel: false, needsReboot: false };
  const rank = { urgency: 'medium' as const, priority: 1, cves: [], epss: null, firstSeenAtMs: at(0) };
  return { package: name, sourcePackage: name, installed: '1', candidate: '2', units: [], ...flags, ...rank, ...more };
}

function host(nodeId: string, updates: PendingUpdate[], more: Partial<HostPackages> = {}): HostPackages {
  const lists = { installed: [], fetched: [], staleUnits: [], feeds: [] };
  const refresh = { refreshedAtMs: null, refreshError: null };
  return { nodeId, manager: 'apt', bootId: 'b', updates, isRebootDue: false, job: null, ...lists, ...refresh, ...more };
}

/** The weekly report after these polls. The agent restarts from its stored state before each poll. */
function reportAfter(polls: [day: number, ...hosts: HostPackages[]][], day: number) {
  let knowledge = createKnowledge();
  let records = 0;
  for (const [polledDay, ...hosts] of polls) {
    for (const record of patchExposureRecords(createPatchExposureTimer(), hosts, knowledge.exposure, at(polledDay))) {
      applyRecordToKnowledge(knowledge, record);
      records += 1;
    }
    knowledge = parseKnowledge(serializeKnowledge(knowledge));
  }
  const { answer, parts } = weeklyReport(knowledge, 'c', at(day));
  const own = parts.filter(({ heading }) => heading !== 'What breaks next');
  return { answer, records, text: own.flatMap(({ rows }) => rows.map(answerRowText)).join('\n') };
}

test('the weekly report lists exploited updates first, and counts host-days and patch age', () => {
  const exploited = update('libssl3', { sourcePackage: 'openssl', urgency: 'critical', cves: ['CVE-2026-1'] });
  const all = [update('curl'), exploited, { ...exploited, package: 'openssl' }, update('vim', { security: false })];
  const { answer, text } = reportAfter(
    [
      [0, host('a', all), host('b', all)],
      [1, host('a', [update('curl')]), host('b', all)],
      [2, host('a', []), host('b', all)],
    ],
    4,
  );
  expect(answer).toContain('An exploited vulnerability is open on 1 host.');
  expect(text.split('\n')).toEqual([
    'On 1 of 2 hosts  known to be exploited: 1; urgency medium: 1.  $ homeostat patch ls',
    'openssl  known to be exploited; open for 4 d on 1 host.  [CVE-2026-1]',
    'curl  urgency medium; open for 4 d on 1 host.',
    'Exposure  6.0 host-days with a security update open, 5.0 of them with an exploited one.',
    'Patch age, known to be exploited  median 1 d, longest 1 d, over 1 installation.',
    'Patch age, urgency medium  median 2 d, longest 2 d, over 1 installation.',
  ]);
});

test('an installed update stays open until the reboot', () => {
  const polls: Parameters<typeof reportAfter>[0] = [
    [0, host('a', [update('linux', { needsReboot: true })])],
    [1, host('a', [], { isRebootDue: true })],
  ];
  expect(reportAfter(polls, 2).text).toContain('installed but waiting for a restart on 1');
  expect(reportAfter([...polls, [3, host('a', [])]], 4).text).toContain('median 3 d');
});

test('neither a rollback nor a newer candidate makes an update look patched or young', () => {
  const { text } = reportAfter(
    [
      [0, host('a', [update('curl')])],
      [1, host('a', [])],
      [1.5, host('a', [update('curl')])],
      [2, host('a', [update('curl', { candidate: '3', firstSeenAtMs: at(2) })])],
    ],
    3,
  );
  expect(text).toContain('open for 3 d');
  expect(text).not.toContain('Patch age');
});

test('a silent host stays exposed for a week, and then counts as retired', () => {
  const polls: Parameters<typeof reportAfter>[0] = [[0, host('a', [update('curl')])]];
  expect(reportAfter(polls, 5).text).toMatch(/Not reporting.*\[a\]\nExposure {2}5\.0 host-days/);
  expect(reportAfter(polls, 10).text).toMatch(/4\.0 host-days.*The week before: 3\.0\./);
  expect(reportAfter(polls, 15).text).toBe('');
});

test('an unchanged host is recorded once a day', () => {
  const same = host('a', [update('curl')]);
  expect(
    reportAfter(
      [0, 0.1, 0.9, 1, 1.1].map((day) => [day, same]),
      2,
    ).records,
  ).toBe(2);
});
