import { afterAll, expect, test } from 'vitest';
import type { AgentOptions } from '../../agent/agent-state.ts';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { LanguageModelResponse } from '../../agent/ports.ts';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { ExternalAlert, ExternalSilence } from '../../model/alerts/external-alert.ts';
import type { TrustLevel } from '../../model/observation.ts';
import { createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { overviewOf } from '../../views/overview.ts';
import { liveQueryContext } from '../../views/query/query-context.ts';
import { updateIncidentChart } from '../../views/reporting/annex.ts';
import { buildSituation } from '../../views/situation/situation.ts';
import { draftOptions } from '../campaign/proposal-run.ts';
import { startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { simAgentFiles } from '../investigations/simulated.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { noonMs } from './guard/fixture.ts';
import { ReportHarness } from './report-harness.ts';

const server = await startStreamingOpenAi();
afterAll(() => server.close());

const failing = { alertname: 'TasksFail', workload: 'worker', severity: 'critical' };
const down = { alertname: 'NodeDown', node: 'node-1', severity: 'critical' };
const details: Partial<ExternalAlert> = {
  description: 'the ledger refuses\n\u001b[2J password=hunter2hunter2',
  query: 'smuggled_query',
  measured: { expression: 'failed > 3', threshold: 3, fromMs: noonMs, stepMs: 30_000, values: [null, 1, 7.25] },
};
const prometheus = { name: 'prometheus', trust: 'queried', owns: [], actions: [] } as const;
const advice = { ...draftOptions, plans: true, investigate: 'always' } as const;

const started = (more: Partial<AgentOptions> = {}) =>
  new ReportHarness(noonMs, { advice, playbooks: simAgentFiles.playbooks, ...more }).watch(5);
const open = ({ agent }: ReportHarness) => openIncidents(agent.knowledge);

function poll(
  harness: ReportHarness,
  alerts: readonly ExternalAlert[],
  { source = 'prometheus', trust = 'queried' as TrustLevel, silences = [] as ExternalSilence[] } = {},
) {
  return harness.send(trust, {
    kind: 'alerts',
    source,
    observedAtMs: harness.nowMs,
    alerts,
    silences,
    areSymptoms: true,
  });
}

/** Lets a model answer the first request for a draft, and returns what it was sent. */
async function investigate(harness: ReportHarness) {
  server.setScript(() => ({ says: { harmed: true, cause: 'The ledger is down.', choices: [] } }));
  const parsed = parseLlmConfig(server.baseUrl, { investigate: 'always' });
  const asked = harness.sent.find((request) => request.type === 'draft');
  if (!parsed.ok || !parsed.config.llm || !asked?.request.question) throw new Error('nothing is investigated');
  const investigations = new Investigations(
    { queryContext: () => liveQueryContext(harness.agent, harness.nowMs), describe: async () => [] },
    { consultant: new LlmInvestigator(parsed.config.llm, systemTime) },
  );
  const brief = asked.request.question;
  const model = investigations.withTools(createChatLanguageModel(parsed.config.llm, systemTime));
  const answer = await new Promise<LanguageModelResponse>((done) => model.ask(asked.request, done));
  harness.step([{ type: 'drafted', requestId: asked.requestId, answer }]);
  const view = investigations.investigationOf(brief.incidentId, ownerReadAccess);
  return { brief, view, prompt: JSON.stringify(server.requests) };
}

test.each([
  ['without an engine', { integrations: [prometheus] }, failing],
  ['about an unknown entity', { integrations: [prometheus] }, { ...failing, workload: 'ghost' }],
  ['about no entity', { integrations: [prometheus] }, { alertname: 'TasksFail', severity: 'critical' }],
])('an alert %s is investigated from its description, runbook and expression', async (_, more, labels) => {
  const harness = started(more);
  poll(harness, [harness.alert(labels, details)]).watch(25);
  expect(open(harness)).toMatchObject([{ trust: 'queried', severity: 3 }]);
  expect(updateIncidentChart(liveQueryContext(harness.agent, harness.nowMs), 'INC-0001', null)).toMatchObject({
    numbers: { limit: 3 },
    points: [
      [noonMs + 30_000, 1],
      [noonMs + 60_000, 7.25],
    ],
  });
  const { brief, view, prompt } = await investigate(harness);
  for (const text of ['the ledger refuses', 'https://wiki.example/down', 'failed > 3', ': 1 7.25'])
    expect(prompt).toContain(text);
  expect(prompt).not.toMatch(/hunter2|smuggled_query|\\\\u001b"/);
  expect(JSON.stringify(harness.records)).not.toContain('hunter2');
  expect(view).toMatchObject({ state: 'done', cause: 'The ledger is down.' });
  expect(brief).toMatchObject({ menu: [], stepKinds: [], tools: 'without-brief' });
  expect(harness.watch(60).requests.filter((type) => type !== 'keep-model')).toEqual(['draft']);
  expect(open(poll(harness, []).watch(15))).toEqual([]);
});

test('an alert about a workload that an engine reports gets a brief', () => {
  const harness = started();
  poll(harness, [harness.alert(failing, details)]).watch(25);
  const asked = harness.sent.filter((request) => request.type === 'draft');
  expect(asked).toMatchObject([{ request: { question: {}, user: expect.stringContaining('TasksFail') } }]);
});

test('without llm.plans, no alert is investigated', () => {
  const harness = started({ integrations: [prometheus], advice: { ...advice, plans: false } });
  expect(poll(harness, [harness.alert(failing, details)]).watch(130).requests).not.toContain('draft');
});

test('without the key, or if pushed, an alert is not investigated and keeps no description', () => {
  const [unchanged, pushed] = [started(), started()];
  unchanged.send('queried', unchanged.alerts([unchanged.alert(failing, details)], []));
  poll(pushed, [pushed.alert(failing, details)], { trust: 'pushed' });
  for (const harness of [unchanged, pushed]) {
    expect(open(harness.watch(130))).toMatchObject([{ trust: 'pushed' }]);
    expect(harness.requests).toEqual([]);
    expect(JSON.stringify(harness.records)).not.toMatch(/ledger|failed > 3/);
  }
});

test('without the key and without an engine, no incident is investigated', () => {
  const harness = started({ integrations: [prometheus] })
    .lose('node-1')
    .watch(130);
  expect(open(harness)).toMatchObject([{ trust: 'queried' }]);
  expect(harness.requests).not.toContain('draft');
});

test('heartbeats and informational alerts open nothing', () => {
  const harness = started();
  const all = [{ alertname: 'Watchdog' }, { alertname: 'InfoInhibitor' }, { ...failing, severity: 'info' }];
  expect(
    open(
      poll(
        harness,
        all.map((labels) => harness.alert(labels)),
      ).watch(5),
    ),
  ).toEqual([]);
});

test('an alert joins the incident of its entity, however late it fires', () => {
  const harness = started().lose('node-1').watch(620);
  poll(harness, [harness.alert(down, details)]).watch(2);
  expect(harness.incidents()).toHaveLength(1);
  expect(harness.view().alerts).toMatchObject([{ rule: 'NodeDown', measured: { threshold: 3 } }]);
});

test.each([
  ['just before takes over its incident', 0, [undefined]],
  ['for days gets its own incident', -3 * 86_400_000, [undefined, undefined]],
])('a measured fault beside an alert that has fired %s', (_, agoMs, resolutions) => {
  const harness = started();
  poll(harness, [harness.alert(down, { startedAtMs: harness.nowMs + agoMs })]).watch(5);
  harness.lose('node-1').watch(20);
  expect(harness.incidents().map(({ resolution }) => resolution)).toEqual(resolutions);
  expect(harness.incidents().at(-1)).toMatchObject({ severity: 2, signalIds: ['node-down:node/node-1'] });
});

test('a measured fault does not inherit the mute of the alert that came before it', () => {
  const harness = started();
  poll(harness, [harness.alert(down, { startedAtMs: harness.nowMs })]).watch(5);
  const muted = { incidentId: harness.incidents()[0]!.id, untilMs: harness.nowMs + 3_600_000 };
  const record = createControlRecord('muted', harness.nowMs, verbatimStatement('noisy'));
  applyRecordToKnowledge(harness.agent.knowledge, { ...record, ...muted, person: { id: 'unix:maria', via: 'cli' } });
  harness.lose('node-1').watch(20);
  expect(harness.incidents().map(({ resolution }) => resolution)).toEqual(['merged', undefined]);
});

test('one alert from a webhook, Prometheus and Alertmanager is one incident, and a silence mutes it', () => {
  const harness = started();
  const routed = harness.alert(failing);
  const unrouted = harness.alert(failing, { ...details, fingerprint: 'p', isUnrouted: true });
  harness.send('pushed', harness.alerts([routed])).watch(2);
  poll(harness, [unrouted]).watch(2);
  expect(open(harness)).toMatchObject([{ trust: 'queried' }]);
  poll(harness, [routed], { source: 'alertmanager' }).watch(2);
  expect(harness.view(open(harness)[0]).alerts).toHaveLength(1);
  poll(harness, [{ ...routed, silencedBy: ['s1'] }], { source: 'alertmanager', silences: [harness.silence([])] });
  expect(open(poll(harness, [unrouted]).watch(15))).toEqual([]);
});

test('a storm of warnings opens ten incidents, and leaves room for a critical alert', () => {
  const harness = started();
  const storm = Array.from({ length: 300 }, (_, n) => harness.alert({ alertname: 'Flood', pod: `p${n}` }));
  poll(harness, storm).watch(2);
  poll(harness, [...storm, harness.alert(failing)]).watch(2);
  expect(open(harness).map(({ severity }) => severity)).toEqual([3, ...Array(10).fill(4)]);
});

const standing = ['KubeSchedulerDown', 'KubeProxyDown'].map((alertname) => ({ alertname, severity: 'critical' }));
const noOrders = { alertname: 'NoOrders', severity: 'P0' };

test.each(['queried', 'pushed'] as const)('%s alerts without a subject stay apart by rule', (trust) => {
  const harness = started();
  const old = standing.map((labels) => harness.alert(labels));
  poll(harness, old, { trust }).watch(20);
  poll(harness, [...old, harness.alert(noOrders)], { trust }).watch(20);
  expect(open(harness).map(({ severity, signalIds }) => [severity, signalIds.length])).toEqual(Array(3).fill([3, 1]));
  const { causes } = buildSituation({ knowledge: harness.agent.knowledge, nowMs: harness.nowMs });
  expect(causes.at(-1)?.title).toContain('NoOrders');
});

test('a new alert without a subject gets its own investigation', async () => {
  const harness = started({ integrations: [prometheus] });
  const old = harness.alert({ alertname: 'KubeProxyDown', severity: 'critical' });
  await investigate(poll(harness, [old]).watch(25));
  poll(harness, [old, harness.alert(noOrders)]).watch(70);
  expect(harness.requests.filter((type) => type === 'draft')).toHaveLength(2);
});

test.each([
  [60_000, 1],
  [1_800_000, 2],
])('alerts on one entity that begin %i ms apart make %i incidents', (agoMs, count) => {
  const harness = started();
  const old = harness.alert(failing, { startedAtMs: harness.nowMs - agoMs });
  poll(harness, [old]).watch(5);
  poll(harness, [old, harness.alert({ ...failing, ...noOrders })]).watch(20);
  expect(open(harness)).toHaveLength(count);
});

test('what fired long before the start is listed as background, until it fires anew', () => {
  const harness = started();
  poll(
    harness,
    standing.map((labels) => harness.alert(labels, { startedAtMs: noonMs - 86_400_000 })),
  ).watch(20);
  const { openIncidents, backgroundAlerts } = overviewOf(
    createLiveAgentApi(harness.agent, { nowMs: () => harness.nowMs }),
  );
  expect([openIncidents, backgroundAlerts]).toEqual([[], ['KubeSchedulerDown', 'KubeProxyDown']]);
  expect(
    open(
      poll(
        harness,
        standing.map((labels) => harness.alert(labels)),
      ).watch(5),
    ),
  ).toHaveLength(2);
});

test('an alert that outlasts its pod stays with it', () => {
  const harness = started();
  const nameWorker = (name: string) => {
    const instances = harness.inventory.instances.map((own) => (own.id === 'worker-1' ? { ...own, name } : own));
    harness.inventory = { ...harness.inventory, instances };
    return harness.watch(5);
  };
  const alert = harness.alert({ alertname: 'TasksFail', pod: 'worker-old', severity: 'critical' });
  for (const name of ['worker-old', 'worker-new']) poll(nameWorker(name), [alert]).watch(5);
  expect(harness.incidents()).toMatchObject([{ entity: { id: 'worker-1' } }]);
});

const pageSeveritiesOf = ({ sent }: ReportHarness) => [
  ...new Set(sent.flatMap((request) => (request.type === 'notify' && request.note.rung ? request.note.severity : []))),
];

test.each([
  ['critical', 'queried', [2]],
  ['warning', 'queried', []],
  ['critical', 'pushed', []],
] as const)('after 90 s, a %s alert that is %s has paged with the severities %j', (severity, trust, expected) => {
  const harness = started({ playbooks: [] });
  poll(harness, [harness.alert({ ...failing, severity }, { startedAtMs: harness.nowMs })], { trust }).watch(85);
  expect(pageSeveritiesOf(harness)).toEqual([]);
  expect(pageSeveritiesOf(harness.watch(10))).toEqual(expected);
});
