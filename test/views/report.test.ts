import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { buildIncidentReport } from '../../views/report.ts';
import { startAgent } from '../agent/fixture.ts';
import { recordsAfterApproval, recordsUntilApproval } from './records.ts';

test("lists the operator's to-do items before the incidents", () => {
  const agent = startAgent({ restart: 'ask' });
  agent.runForMs(3 * 60_000);
  const nowMs = agent.world.clock.nowMs();
  const report = buildIncidentReport(agent.shell.agent.knowledge, { only: null, fromMs: 0, nowMs });
  expect(report?.data.todo).toEqual([expect.stringContaining('Approve or reject D-1')]);
  expect(report?.markdown.indexOf('## To do')).toBeLessThan(report!.markdown.indexOf('## INC-0001'));
});

test('has no to-do items once the incident is resolved, and reports its outcome', () => {
  const agent = startAgent();
  agent.runForMs(5 * 60_000);
  const report = buildIncidentReport(agent.shell.agent.knowledge, {
    only: 'INC-0001',
    fromMs: 0,
    nowMs: agent.world.clock.nowMs(),
  });
  expect(report?.data.todo).toEqual([]);
  expect(report?.markdown).toContain('D-1 succeeded');
});

test('returns null for an incident that is not in the journal', () => {
  const agent = startAgent({ faults: '[]' });
  expect(buildIncidentReport(agent.shell.agent.knowledge, { only: 'INC-0099', fromMs: 0, nowMs: 0 })).toBeNull();
});

const hostile =
  '`</code><script>alert(1)</script>![x](https://evil.example/a.png) [y](//evil.example) www.evil.example a@evil.example | *b*';

/** Appends hostile markup to every free-text field and instance id in the record. */
function poisoned(value: unknown, key = ''): unknown {
  if (typeof value === 'string')
    return /^(title|why|summary|explanation|said|was|text|detail)$/.test(key) ? `${value} ${hostile}` : value;
  if (Array.isArray(value)) return value.map((item) => poisoned(item, key));
  if (typeof value !== 'object' || value === null) return value;
  const { kind, id } = value as { kind?: string; id?: string };
  const entries = Object.entries(value).map(([name, item]) => [name, poisoned(item, name)]);
  return Object.fromEntries(
    kind === 'instance' && id !== undefined ? [...entries, ['id', `${id} ${hostile}`]] : entries,
  );
}

test.each([
  ['that waits for an answer', recordsUntilApproval],
  ['that is over', [...recordsUntilApproval, ...recordsAfterApproval]],
])('renders no markup, image or link from untrusted text, in an incident %s', (_when, records) => {
  const knowledge = createKnowledge();
  for (const record of records) applyRecordToKnowledge(knowledge, poisoned(record) as typeof record);
  const markdown = buildIncidentReport(knowledge, { only: null, fromMs: 0, nowMs: records.at(-1)!.atMs })!.markdown;
  expect(markdown).toContain('evil.example');
  for (const line of markdown.split('\n')) expect(line.replace(/`[^`]*`/g, '')).not.toMatch(/[<>[\]!@|*`]|evil/);
});
