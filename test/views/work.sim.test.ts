import { expect, test } from 'vitest';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { mcpStatusSummary } from '../../api/mcp/briefs.ts';
import type { ApplicationWork } from '../../model/telemetry/application-work.ts';
import type { SliState } from '../../model/telemetry/sli.ts';
import { restOfSituation } from '../../views/briefing.ts';
import { outcomeLabel } from '../../views/outcome-reason.ts';
import { overviewOf } from '../../views/overview.ts';
import { screensOf, sentBy } from '../fixtures/task-stack/screens.ts';
import { WatchedStack } from '../fixtures/task-stack/watch.ts';
import { incident } from './records.ts';

test('an outage shows its counts in status, on both first screens and in the page, but not through MCP', () => {
  const watched = new WatchedStack({ countsWork: true, approvesAfterMs: 9e6 }).run(140);
  watched.stack.deploy('api', 'failing');
  const { overview, status, tui, web } = screensOf(watched.run(180));
  expect(overview.slis[0]).toMatchObject({
    id: 'nginx:requests',
    application: 'stack',
    source: 'metric',
    state: 'bad',
  });
  expect(status).toMatch(/^Impact +Requests fail at nginx .*: \d+ of \d+ requests good$/m);
  expect(sentBy(watched, 'page')[0]?.text).toMatch(/^Impact: \d+ of \d+ requests to nginx fail/);
  expect(tui()).toMatch(/work is bad.*Roll back api.*\n bad +_+[▁-█]+ +nginx: .* C +C change\n/s);
  expect(tui({ isPlain: true })).toContain('stack requests, BAD');
  expect(web.markup).toMatch(/<rect class="missed"[^>]* height="2\d"/);
  expect(JSON.stringify(mcpStatusSummary(overview))).not.toContain('nginx:requests');
});

test('an application without an SLI is named, and four calm weeks are not claimed', () => {
  const watched = new WatchedStack().run(140);
  watched.stack.deploy('api', 'failing');
  const { overview, status, tui, web } = screensOf(watched.run(240));
  expect(overview.slis).toEqual([]);
  for (const text of [status, tui(), web.markup]) expect(text).toContain('No SLI: stack.');
  expect(web.markup).not.toMatch(/4 weeks/);
});

test('a success by readiness is not called a repair', () => {
  expect(outcomeLabel({ result: 'succeeded', verifiedBy: 'readiness' })).not.toMatch(/repair|helped/i);
});

test('a stop and start before an incident is among its changes', () => {
  const watched = new WatchedStack({ countsWork: true, approvesAfterMs: 9e6 }).run(140);
  watched.stack.set('tax-1', { exits: [{ atMs: watched.kernel.nowMs(), code: 0, reason: 'exited' }] });
  watched.stack.isApiBroken = true;
  expect(screensOf(watched.run(120)).status).toMatch(/tax-1 stopped, .* before the incident, and was started again/);
});

function application(name: string, state: SliState, good: number, bad: number, isTrusted = true): ApplicationWork {
  const workloadId = `${name}/web`;
  const measure = { name: 'http', source: isTrusted ? 'metric' : 'access-log', unit: 'requests' } as const;
  const sli = { ...measure, id: workloadId, application: name, workloadId, isTrusted };
  return {
    name,
    workloadIds: [workloadId],
    state,
    slis: [{ ...sli, state, reason: null, counts: { good, bad }, sinceMs: 0 }],
  };
}

/** Adds another service, whose work is good. */
function withSliOf(workloadId: string, own: ApplicationWork): ApplicationWork {
  const good = application(own.name, 'good', 61, 0).slis.map((sli) => ({ ...sli, id: workloadId, workloadId }));
  return { ...own, state: 'good', slis: [...good, ...own.slis] };
}

test.each([
  [application('shop', 'good', 61, 0), /^no failed or late work; shop\/web: 61 of 61/],
  [{ ...application('shop', 'good', 61, 0), unmeasuredIds: ['shop/web'] }, /^not known, since the work of shop\/web/],
  [{ ...application('shop', 'good', 61, 0), unmeasuredIds: ['shop/load'] }, /^no failed or late work/],
  [withSliOf('shop/gateway', application('shop', 'unknown', 0, 0)), /^not known yet; shop\/web: no requests/],
  [application('shop', 'good', 99, 1), /^shop\/web: 99 of 100/],
  [application('shop', 'unknown', 0, 2), /^not known yet; shop\/web: 0 of 2/],
  [application('shop', 'bad', 0, 44, false), /^Requests fail at shop\/web .* 0 of 44 requests good \(access log\)/],
  [{ ...application('shop', 'unknown', 0, 0), slis: [] }, /^not known/],
])('the impact of an incident is that of its own application: %#', (own, expected) => {
  const { agent } = screensOf(new WatchedStack());
  const knowledge = agent.knowledge();
  applyRecordToKnowledge(knowledge, { ...incident, decisionIds: [], workloadIds: ['shop/web'] });
  const status = { ...agent.status(), applications: [application('blog', 'bad', 0, 9), own] };
  const { briefing, situation } = overviewOf({ ...agent, status: () => status });
  expect(briefing?.rows[0]?.lines).toMatchObject([{ text: expect.stringMatching(expected) }]);
  expect(restOfSituation(situation, briefing).impacts).toMatchObject([{ sliId: 'blog/web' }]);
});
