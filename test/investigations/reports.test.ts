import { expect, onTestFinished, test } from 'vitest';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { askSettings } from '../../bench/investigate/settings.ts';
import { recordIncidentChartsAndNarratives } from '../../investigate/incidents/follow-incidents.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import { type ControlRecord, createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { incidentCause, similarIncidents } from '../../views/query/similar-incidents.ts';
import { onCallHandoverReport } from '../../views/reporting/handover.ts';
import { incidentHtmlReport } from '../../views/reporting/incident-sheet.ts';
import { reportSheetHtml, reportSheetMarkdown } from '../../views/reporting/sheet.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { adminQuestion, recordedCaseAgent } from './fixture.ts';
import { twoLeaks } from './simulated.ts';

const { investigations, knowledge, nowMs } = twoLeaks();
const [first, second] = [...knowledge.incidents.values()].filter(
  (one) => incidentCause(knowledge, one)?.kind === 'memory-leak',
);

test('a leak is similar to the previous leak, with its remediation, and not to a crash in the same workload', async () => {
  expect(similarIncidents(knowledge, second!)).toEqual([{ incident: first, alike: ['cause', 'shape', 'place'] }]);
  expect((await investigations.ask(adminQuestion(`has ${second!.id} happened before?`))).answer).toMatch(
    /Restarted worker-3 \(succeeded\); resolved after/,
  );
});

test('an incident report has the summary, the series with its limit, expected and measured values, and next steps', () => {
  const page = incidentHtmlReport({
    knowledge,
    nowMs,
    clusterId: 'c',
    incident: second!,
    ...investigations.annex(second!.id),
  });
  expect(page).toMatch(/<h1>worker-5 leaked memory. The agent restarted it about \d+ minutes before the limit/);
  expect(page).toMatch(/limit 512.*expected without action.*<dt>measured.*2 incidents of this kind.*homeostat ask/s);
});

test("the weekly report shows which of last week's problems recurred", () => {
  const [became] = weeklyReport(knowledge, 'c', second!.openedAtMs - 1 + 7 * 86_400_000).parts;
  expect(became!.rows).toMatchObject([
    { lead: 'Find out why: worker leaked memory.', evidence: [second!.id] },
    { lead: 'Find out why: worker crashed.', text: expect.stringContaining('No recurrence') },
  ]);
});

test('a merged incident counts in neither the handover nor the weekly report', () => {
  const incidents = new Map(knowledge.incidents).set('INC-0099', { ...first!, id: 'INC-0099', resolution: 'merged' });
  const figures = (known: typeof knowledge) =>
    [onCallHandoverReport(known, 'c', 0, nowMs), weeklyReport(known, 'c', nowMs)].map((sheet) => sheet.figures);
  expect(figures({ ...knowledge, incidents })).toEqual(figures(knowledge));
});

test('a handover lists active controls and upcoming limits, omits expired ones, and escapes user text', () => {
  const queryContext = recordedCaseAgent('sim-memory-leak').queryContext();
  const ordered = (event: ControlRecord['event'], forMs: number, more: Partial<ControlRecord>) =>
    applyRecordToKnowledge(queryContext.knowledge, {
      ...createControlRecord(event, queryContext.nowMs - 10, verbatimStatement('<img> www.evil.example')),
      person: { id: 'unix:ann', via: 'cli' },
      untilMs: queryContext.nowMs + forMs,
      ...more,
    });
  ordered('held', 1, { entity: { kind: 'node', id: 'node-1' } });
  ordered('held', -1, { entity: { kind: 'node', id: 'node-2' } });
  ordered('silenced', 1, { incidentId: 'INC-0002' });
  ordered('overridden', 1, { incidentId: 'INC-0002', limits: ['budget'] });
  const sheet = onCallHandoverReport(queryContext.knowledge, 'c', 0, queryContext.nowMs);
  expect(sheet.answer).toBe(
    'You take over 1 open incident, 3 standing orders and 1 limit forecast to be reached before Monday.',
  );
  expect(reportSheetMarkdown(sheet)).toContain('`<img>` `www.evil.example`');
  expect(reportSheetHtml(sheet)).not.toContain('<img>');
  const incident = queryContext.knowledge.incidents.get('INC-0002')!;
  expect(incidentHtmlReport({ ...queryContext, clusterId: 'c', incident, chart: null, draft: null })).toContain(
    'unix:ann overrode a limit',
  );
});

test('if the rules are unsure, the LLM is asked once, without logs, and its draft appears in the report', async () => {
  const server = await startStreamingOpenAi();
  onTestFinished(() => server.close());
  server.setScript(scriptOfTurns({ says: { claims: [{ text: 'It began at worker-3.', evidence: ['INC-0002'] }] } }));
  const [source, clock] = [recordedCaseAgent('sim-memory-leak'), new SimulationKernel(0)];
  const time = { clock, timer: clock };
  const one = new Investigations(source, {
    consultant: new LlmInvestigator({ ...server, model: 'fake', apiKey: 'k', ask: askSettings() }, time),
  });
  const follow = () => {
    const stop = recordIncidentChartsAndNarratives({ ...source, onRow: () => () => {} }, one, time, 'en');
    clock.runUntilMs(clock.nowMs() + 300_000);
    return stop();
  };
  await follow();
  expect(server.requests).toEqual([]);
  const queryContext = source.queryContext();
  queryContext.knowledge.diagnoses.clear();
  await follow();
  expect(server.requests).toHaveLength(1);
  expect(JSON.stringify(server.requests)).not.toContain('processed batch');
  const incident = queryContext.knowledge.incidents.get('INC-0002')!;
  expect(incidentHtmlReport({ ...queryContext, clusterId: 'c', incident, ...one.annex(incident.id) })).toMatch(
    /It began at worker-3.*href="#record-0".*id="record-0"/s,
  );
});
