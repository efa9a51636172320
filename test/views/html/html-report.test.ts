import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { numberTicks, timeTicks } from '../../../views/html/axis.ts';
import { html } from '../../../views/html/html.ts';
import { htmlTable, renderHtmlReport } from '../../../views/html/html-report.ts';
import { incidentTimelineSection, incidentTimelines } from '../../../views/html/incident-timeline.ts';
import { type LineChart, lineChartSvg } from '../../../views/html/line-chart.ts';
import { timelineChart } from '../../../views/html/timeline-chart.ts';
import { recordsAfterApproval, recordsUntilApproval, startMs } from '../records.ts';

const hostile = `"><script src="//evil.example"></script><img src="//evil.example" onerror='x()'>\u202e`;

/** Appends hostile markup to every string in the value, except ids and enum fields. */
function poisoned<Value>(value: Value, key = ''): Value {
  if (typeof value === 'string')
    return (/^(type|kind|code|name|state|result|purpose|id|.*Id)$/.test(key) ? value : value + hostile) as Value;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => poisoned(item, key)) as Value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, poisoned(item, name)])) as Value;
}

const chart: LineChart = {
  description: hostile,
  unit: 'By',
  from: 0,
  to: 100,
  ticks: [{ at: 50, label: hostile }],
  measured: [
    [0, 1],
    [100, 2],
  ],
};

test('untrusted text is escaped in an HTML report, and nothing in it can run or load', () => {
  const knowledge = createKnowledge();
  for (const record of [...recordsUntilApproval, ...recordsAfterApproval])
    applyRecordToKnowledge(knowledge, poisoned(record));
  const page = renderHtmlReport({
    crumbs: [hostile],
    answer: hostile,
    beside: hostile,
    figures: [{ of: hostile, value: hostile, beside: hostile }],
    body: [
      ...incidentTimelines(knowledge, 0).map((incidentTimeline) =>
        incidentTimelineSection({ ...incidentTimeline, id: hostile }, lineChartSvg(chart)),
      ),
      htmlTable([hostile], [[hostile]]),
      timelineChart([{ what: hostile, spans: [[0, 1]], tone: 'held', duration: hostile }], 0, 1),
    ],
  });
  expect(page.match(/evil\.example/g)!.length).toBeGreaterThan(20);
  expect(page).not.toMatch(/<(script|img)|(?<!&quot; )onerror|\u202e/);
  expect(page).toContain(`content="default-src 'none'; style-src 'unsafe-inline'"`);
});

test('an HTML report references no external resource', () => {
  expect(renderHtmlReport({ crumbs: [], answer: 'All is well.', body: [] })).not.toMatch(/https?:|url\(|@import/);
});

test("an incident's timeline runs from detection to outcome, with expected and measured values", () => {
  const knowledge = createKnowledge();
  for (const record of [...recordsUntilApproval, ...recordsAfterApproval]) applyRecordToKnowledge(knowledge, record);
  const [incidentTimeline] = incidentTimelines(knowledge, 0);
  expect(incidentTimeline!.title).toBe('worker-3 is gone');
  expect(incidentTimeline!.events.map(({ what }) => what)).toEqual([
    'Detected',
    'People',
    'Restarted worker-3',
    'It helped',
  ]);
  expect(incidentTimelineSection(incidentTimeline!, null).markup).toContain(
    '<dt>expected</dt><dd>ready within 60\u00a0s</dd><dt>measured</dt><dd>9\u00a0s</dd>',
  );
});

test('a timeline event has the same number in the chart as in the text', () => {
  const pins = [10, 11, 90].map((at) => ({ at, tone: 'seen' as const }));
  const heads = [...lineChartSvg({ ...chart, pins }).markup.matchAll(/class="number".*?>(\d)</g)];
  expect(heads.map(([, number]) => number)).toEqual(['1', '2', '3']);
});

test('a long series is drawn to its end, and its gap is preserved', () => {
  const measured = Array.from(
    { length: 5_000 },
    (_, i) => [i / 50, i > 2_000 && i < 3_000 ? Number.NaN : i % 7] as const,
  );
  const [, path] = /class="line" d="([^"]*)"/.exec(lineChartSvg({ ...chart, measured }).markup)!;
  expect(path!.match(/M/g)).toHaveLength(2);
  expect(Number(path!.split(/[ML]/).at(-1)!.split(' ')[0])).toBeGreaterThan(995);
});

test.each([
  ['a minute', 60_000, ['10:00:00', '10:00:10', '10:00:20', '10:00:30', '10:00:40', '10:00:50', '10:01:00']],
  ['six hours', 6 * 3_600_000, ['10:00', '11:00', '12:00', '13:00', '14:00', '15:00', '16:00']],
  ['a fortnight', 14 * 86_400_000, ['03-05', '03-08', '03-11', '03-14', '03-17']],
])('the axis of %s has few labels, at round times', (_span, lengthMs, labels) => {
  expect(timeTicks(startMs, startMs + lengthMs).map(({ label }) => label)).toEqual(labels);
});

test('the value axis has round numbers for any range', () => {
  expect(numberTicks(0, 573, 4).map(({ label }) => label)).toEqual(['0', '200', '400']);
  expect(numberTicks(-0.03, 0.011, 4).map(({ label }) => label)).toEqual(['-0.02', '0']);
});

test('only a number and its unit are joined by a non-breaking space', () => {
  expect(html`${'3 h 52 min, 5 shards'}`.markup).toBe('3\u00a0h 52\u00a0min, 5 shards');
});
