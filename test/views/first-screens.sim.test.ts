import { expect, test } from 'vitest';
import type { Observation } from '../../model/observation.ts';
import { buildIncidentReport } from '../../views/report.ts';
import { missingSliText } from '../../views/work/text.ts';
import { frontEndsOf } from '../fixtures/task-stack/front-ends.ts';
import { Night } from '../fixtures/task-stack/night.ts';
import { actAlonePolicy, screensOf } from '../fixtures/task-stack/screens.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

function badDeploy(setup: StackSetup, seconds: number): WatchedStack {
  const watched = new WatchedStack({ countsWork: true, ...setup }).run(140);
  watched.stack.deploy('api', 'failing');
  return watched.run(seconds);
}

const outage = frontEndsOf(badDeploy({ approvesAfterMs: 9e6 }, 180));
const repaired = badDeploy({}, 540);

test('status, the terminal and the web UI put the next action before the explanation', async () => {
  const lines = outage.status.split('\n');
  const approval = lines.findIndex((line) => line.includes('$ homeostat approve'));
  expect(approval).toBeGreaterThan(0);
  expect(approval).toBeLessThan(lines.findIndex((line) => line.startsWith('Evidence')));
  expect(await outage.terminal()).toMatch(/NEEDS YOU \(1\).*Roll back api.*WORKLOADS.*\n bad /s);
  expect(outage.web.markup).toMatch(/<h1.*class="ask".*class="work".*data-row="impact"/s);
});

test('each first screen lists every workload, and calls none healthy whose work it does not count', async () => {
  const { overview, status, web, terminal, agent } = outage;
  const rows = overview.workloads ?? [];
  expect(rows.map(({ name }) => name).sort()).toEqual(agent.status().applications?.[0]?.workloadIds.toSorted());
  expect(rows.filter(({ state, work }) => state === 'healthy' && work?.state !== 'good')).toEqual([]);
  const text = await terminal();
  for (const { name } of rows) {
    for (const screen of [status, text]) expect(screen).toMatch(new RegExp(`^.{2,3}${name} `, 'm'));
    expect(web.markup).toContain(`>${name}</a>`);
  }
  for (const screen of [status, text, web.markup]) expect(screen).toContain('running; its work is not measured');
});

test('all is well only where work is counted', () => {
  const headlineOf = (countsWork: boolean) => screensOf(new WatchedStack({ countsWork }).run(140)).web.markup;
  expect([true, false].map((countsWork) => headlineOf(countsWork).includes('All is well'))).toEqual([true, false]);
});

test('all is not well above a workload that is not ready, even before an incident opens', () => {
  const night = new Night({});
  expect(screensOf(night.watched).web.markup).toContain('All is well');
  night.stack.set('worker-1', { ready: false });
  const shown = Array.from({ length: 12 }, () => screensOf(night.run(1).watched)).filter(({ overview }) =>
    overview.workloads?.some(({ health }) => health !== 'ok'),
  );
  expect(shown[0]?.overview.openIncidents).toEqual([]);
  for (const { web } of shown) expect(web.markup).not.toContain('All is well');
});

test('the web UI states the cause directly below the headline, and the impact only once', () => {
  const { markup } = outage.web;
  expect(markup.indexOf('data-row="where"')).toBeGreaterThan(0);
  expect(markup.indexOf('data-row="where"')).toBeLessThan(markup.indexOf('<div class="situation">'));
  expect(/data-row="impact">.*?<\/dd>/s.exec(markup)?.[0] ?? '').not.toContain(outage.overview.situation.headline);
});

test('SLOs that have counted nothing yet are not taken for missing SLIs', () => {
  const applications = [{ name: 'shop', workloadIds: ['shop/api'], state: 'unknown', slis: [] }] as const;
  expect(missingSliText({ applications, slos: [{ good: null }] })).toMatch(/^The SLOs of shop have not counted/);
  expect(missingSliText({ applications, slos: [{ good: true }] })).toBeNull();
  expect(missingSliText({ applications, slos: [] })).toMatch(/^No SLI: shop/);
});

test('the map of the terminal has the edges, with the rates that are known', async () => {
  const map = await outage.terminal('4');
  expect(map).toMatch(/nginx +[\d.]+\/s, .*errors.*\n.*─→ api/);
  expect(outage.agent.traffic?.()?.edges).toContainEqual(
    expect.objectContaining({ from: 'workload/worker', figures: [expect.stringMatching(/^takes [\d.]+\/s$/)] }),
  );
});

test('a workload without a change to undo is not given a verdict on a made-up one', () => {
  const { agent } = screensOf(new WatchedStack({ accepts: ['change.revert'] }).run(20));
  const actions = agent.entity({ kind: 'workload', id: 'api' })?.permitted.map(({ action }) => action);
  expect(actions).toContain('workload.scale');
  expect(actions).not.toContain('change.revert');
});

test('the colours of a log line are removed when it is read', () => {
  const entity = { kind: 'instance', id: 'api-1' } as const;
  const text = '\u001b[2m12:00\u001b[0m \u001b[31mERROR\u001b[0m no answer';
  const tamper = (source: string, sent: Observation[], observedAtMs: number): Observation[] =>
    source === 'docker' ? [...sent, { kind: 'log', source, observedAtMs, entity, text } as Observation] : sent;
  const { monitor } = new WatchedStack({ tamper }).run(20).shell.agent;
  expect(monitor.logs.lastLines(entity).at(-1)).toBe('12:00 ERROR no answer');
});

test.each([
  'why is the site returning 500s?',
  'is the site down?',
  'is the checkout page broken?',
  'customers say they cannot log in',
  'why is checkout failing?',
  'help!!',
  '사이트가 왜 안 돼요?',
])('during an outage, "%s" gets the summary of the incident', async (question) => {
  const { summary, answer } = await outage.ask(question);
  expect(summary?.incidentId).toBe(outage.overview.briefing?.incidentId);
  expect(summary?.rows.map(({ text }) => text).join()).toContain('api');
  expect(answer).not.toMatch(/concerns site/);
});

test.each(['api', 'nginx', 'worker'])('the answer about %s names it first', async (name) => {
  const { answer, summary } = await outage.ask(`what is wrong with ${name}?`);
  expect(/\b(api|nginx|worker)\b/.exec(answer)?.[0]).toBe(name);
  expect(summary).toBeDefined();
});

test('a question in the present tense is not answered by an incident that is over', async () => {
  const { ask } = frontEndsOf(repaired);
  expect(await ask('why are jobs not being processed?')).toMatchObject({
    answer: expect.stringMatching(/^No incident is open\./),
    sure: 'unsure',
  });
  expect((await ask('what went wrong?')).answer).not.toMatch(/^No incident is open/);
});

test('why nobody was paged is answered from the record of pages', async () => {
  const answerOf = async (watched: WatchedStack) => (await frontEndsOf(watched).ask('why was nobody paged?')).answer;
  expect(await answerOf(new WatchedStack().run(20))).toMatch(/saw no incident/);
  expect(await answerOf(badDeploy({ policy: actAlonePolicy }, 240))).toMatch(/the agent repaired it alone \(D-1\)/);
  expect((await outage.ask('why did we not get a page?')).answer).toMatch(/^INC-0001 paged /);
});

test('a report begins with one line for each fault, with its consequences and its repair', () => {
  const knowledge = { ...repaired.shell.agent.knowledge, incidents: new Map(repaired.shell.agent.knowledge.incidents) };
  const [first] = knowledge.incidents.values();
  knowledge.incidents.set('INC-0009', { ...first!, id: 'INC-0009', waitsFor: first!.id, decisionIds: [] });
  const { data, markdown } = buildIncidentReport(knowledge, { only: null, fromMs: 0, nowMs: repaired.kernel.nowMs() })!;
  expect(data.faults).toMatchObject([
    { incidentIds: ['INC-0001', 'INC-0009'], repair: expect.stringMatching(/^Roll back api.*Repaired$/) },
  ]);
  expect(markdown.match(/^## .*/m)?.[0]).toBe('## Faults');
});

test('the terminal lists an incident that is over without the confidence of its diagnosis', async () => {
  const list = await frontEndsOf(repaired).terminal('I');
  expect(list).toMatch(/0001.*resolved/);
  expect(list).not.toMatch(/\((high|medium|low)/);
});
