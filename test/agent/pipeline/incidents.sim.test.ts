import { expect, test } from 'vitest';
import { setIncidentState } from '../../../agent/analyze/incidents/incidents.ts';
import { resolveRecoveredIncidents } from '../../../agent/analyze/incidents/resolve.ts';
import { compileSlo, sloSchema } from '../../../config/slo.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { conditionOn, Line } from './line.ts';

const job = { kind: 'job', id: 'enrich' } as const;
const shipping = { kind: 'queue', id: 'shipping' } as const;

function brokenAt(stage: string, { hidden = [] as string[], slos = [] as Slo[] } = {}) {
  const line = new Line(slos);
  for (const name of hidden) line.hidden.add(name);
  expect(line.after(240)).toEqual([]);
  line.broken.add(stage);
  return line;
}
const incidentsOf = ({ harness }: Line) => [...harness.agent.knowledge.incidents.values()];

test.each([
  ['source', [], 'source stage-stalled'],
  ['source', ['source'], 'topic/orders stage-silent'],
  ['enrich', [], 'enrich stage-stalled'],
  ['enrich', ['enrich'], 'enriching consumer-stall'],
  ['shipping', [], 'shipping consumer-stall'],
])('a break at %s, with %j unseen, is one incident until records pass again', (stage, hidden, expected) => {
  const line = brokenAt(stage, { hidden });
  expect(line.after(180)).toEqual([`${expected} open`]);
  expect(line.after(900)).toEqual([`${expected} open`]);
  expect(incidentsOf(line)[0]!.title.code).not.toBe('trouble');
  line.broken.clear();
  expect(line.after(240)).toEqual([`${expected} recovered`]);
});

test('the backlog before a stage and the starvation behind it are signals of its incident', () => {
  const line = brokenAt('enrich');
  line.after(180);
  expect(incidentsOf(line)[0]!.signalIds).toEqual(
    expect.arrayContaining(['consumer-stalled:queue/enriching', 'condition:engine/starved/topic/topic/enriched']),
  );
});

test.each([0, 200])('an engine’s own reason wins when it comes after %i s', (seconds) => {
  const line = brokenAt('enrich');
  line.after(seconds);
  line.conditions = [conditionOn(job, 'sink-refuses')];
  expect(line.after(300)).toEqual(['enrich sink-refuses open']);
});

test('a restart loop explains the lag of the job’s group', () => {
  const line = brokenAt('enrich');
  line.after(90);
  line.complaints = [{ kind: 'job-looping', entity: job, restarts: 5, detail: '' }];
  expect(line.after(200)).toEqual(['enrich restart-loop open']);
});

test('the brokers’ reason for a group explains its job', () => {
  const line = brokenAt('enrich');
  line.conditions = [conditionOn({ kind: 'queue', id: 'enriching' }, 'open-transaction')];
  expect(line.after(300)).toEqual([expect.stringMatching(/^enriching .* open$/)]);
});

test.each([
  ['its symptom', { input: 'missing' } as const, ['enriching blocked open']],
  ['a fault of its own', {}, ['enrich of-job open', 'enriching blocked open']],
])('records that are withheld from a job are not merged into %s', (_, more, expected) => {
  const line = brokenAt('nothing');
  line.conditions = [conditionOn(job, 'of-job', more)];
  line.after(90);
  line.conditions.push(conditionOn({ kind: 'queue', id: 'enriching' }, 'blocked', { input: 'withheld' }));
  expect(line.after(120)).toEqual(expected);
});

test('a suspected loss is worded as one, and closes by itself unless it is proven', () => {
  const line = brokenAt('nothing');
  const proven = conditionOn(shipping, 'records-lost', { loss: { count: 7 } });
  const suspected = { ...proven, key: 'suspicion', suspected: true } as const;
  for (const conditions of [[suspected], [], [suspected], [proven], []]) {
    line.conditions = conditions;
    line.after(120);
  }
  expect(line.harness.incidents()).toMatchObject([
    { title: 'shipping may have lost records', severity: 3, resolution: 'recovered' },
    { title: 'shipping lost 7 records', severity: 2, resolvedAtMs: null },
  ]);
});

test.each([
  [600_000, 'running', 0],
  [100_000, 'running', 1],
  [600_000, 'down', 1],
] as const)(
  '5 min without a commit of a job that checkpoints every %i ms and is %s open %i incidents',
  (commitIntervalMs, state, count) => {
    const line = brokenAt('nothing');
    line.changes.enrich = { commitIntervalMs, state };
    const stall = { sinceMs: line.harness.nowMs, stalled: 1, partitions: 1, lag: 900, hasMembers: false, detail: '' };
    line.complaints = [{ kind: 'consumer-stalled', entity: { kind: 'queue', id: 'enriching' }, ...stall }];
    expect(line.after(300)).toHaveLength(count);
  },
);

test.each([
  ['verifying', 0],
  ['open', 1],
] as const)('a saturated job that looks relieved while its incident is %s closes %i incidents', (state, count) => {
  const line = brokenAt('nothing');
  line.complaints = [{ kind: 'job-saturated', entity: job, busyRatio: 1, detail: '' }];
  line.after(120);
  const [registry, { nowMs }] = [line.harness.agent.analysis.incidents, line.harness];
  setIncidentState(registry, 'INC-0001', { state, decisionIds: [] }, nowMs);
  const closed = [0, 60_000].flatMap((ms) => resolveRecoveredIncidents(registry, { signals: [], nowMs: nowMs + ms }));
  expect(closed).toHaveLength(count);
});

test('a stage that broke earlier keeps its incident', () => {
  const line = brokenAt('enrich');
  line.after(300);
  line.broken.add('source');
  expect(line.after(300)).toEqual(['enrich stage-stalled open', 'source stage-stalled open']);
});

test('a paused source is no fault, nor is its resumption', () => {
  const line = brokenAt('source');
  line.changes.source = { state: 'stopped' };
  line.after(600);
  line.changes.source = {};
  line.after(60);
  line.broken.clear();
  expect(line.after(200)).toEqual([]);
});

test('an unreachable engine stalls no stage', () => {
  const line = brokenAt('nothing');
  line.isReachable = false;
  line.after(400);
  line.isReachable = true;
  expect(line.after(60).join()).not.toContain('stage-');
});

test('failing records are a fault although the rest flows', () => {
  const line = brokenAt('nothing');
  line.changes.enrich = { errors: { perS: 0.2 } };
  expect(line.after(300)).toEqual([]);
  line.changes.enrich = { errors: { perS: 4 } };
  expect(line.after(600)).toEqual(['enrich stage-errors open']);
});

test.each([
  ['records-lost', [{ ...conditionOn({ kind: 'job', id: 'source' }, 'records-lost'), loss: { count: 9 } }]],
  ['stage-errors', []],
])('a connector’s failing records are one incident: %s', (type, conditions) => {
  const line = brokenAt('nothing');
  line.changes.source = { errors: { perS: 0 } };
  line.after(300);
  line.changes.source = { errors: { perS: 4 } };
  line.conditions = conditions;
  expect(line.after(600)).toEqual([`source ${type} open`]);
});

test.each([true, false])('a stall outlasts a restart of the agent (with its models: %s)', (withModels) => {
  const line = brokenAt('source');
  line.after(200);
  line.harness.restart({ withModels });
  expect(line.after(400)).toEqual(['source stage-stalled open']);
  line.broken.clear();
  expect(line.after(60)).toEqual(['source stage-stalled recovered']);
});

test('a source that stops while the agent restarts is found', () => {
  const line = brokenAt('source');
  line.harness.restart({ withModels: true });
  expect(line.after(180)).toEqual(['source stage-stalled open']);
});

const slo = {
  id: 'fresh',
  entity: { kind: 'topic', id: 'enriched' },
  metric: 'stage.freshness',
  below: 30_000,
  objective: '99%',
  window: '1d',
};

test('a freshness SLO pages, and its incident moves to the stage that stands', () => {
  const line = brokenAt('source', { slos: [compileSlo(sloSchema.parse(slo))] });
  expect(line.harness.agent.analysis.slos).toMatchObject([{ value: 0, good: true }]);
  expect(line.after(200)).toEqual(['source stage-stalled open']);
  expect(incidentsOf(line)[0]!.severity).toBe(2);
  expect(line.harness.notified).not.toEqual([]);
  line.broken.clear();
  expect(line.after(90)).toEqual(['source stage-stalled recovered']);
});

test('an SLO on a topic needs a metric that topics have', () => {
  expect(sloSchema.safeParse({ ...slo, metric: 'queue.depth' }).error?.issues).toMatchObject([{ path: ['metric'] }]);
});

const lost = (count: number) => [conditionOn(shipping, 'records-lost', { loss: { count } })];

test('a loss pages with its count, and only a person closes it', () => {
  const line = brokenAt('shipping');
  line.after(120);
  line.conditions = lost(100);
  line.after(9);
  line.conditions = lost(1_310);
  line.broken.clear();
  line.after(60);
  line.conditions = [];
  const expected = ['shipping consumer-stall merged', 'shipping records-lost open'];
  expect(line.after(300)).toEqual(expected);
  expect(line.harness.notified.join()).toContain('"count":1310');
  line.harness.restart();
  expect(line.after(2_000)).toEqual(expected);
  line.broken.add('shipping');
  line.after(120);
  line.broken.clear();
  expect(line.after(300)).toEqual([...expected, 'shipping consumer-stall recovered']);
  line.harness.accept('INC-0002');
  expect(line.after(30)[1]).toBe('shipping records-lost accepted');
});

test('accepting a loss does not accept a greater one', () => {
  const line = new Line();
  line.conditions = lost(100);
  line.after(30);
  line.harness.accept('INC-0001');
  expect(line.after(60)).toHaveLength(1);
  line.conditions = lost(101);
  expect(line.after(60)[1]).toBe('shipping records-lost open');
});

test('stages that are broken in turn do not learn each other’s outages', () => {
  const line = brokenAt('nothing');
  for (const stage of ['source', 'source', 'enrich']) {
    line.broken.add(stage);
    expect(line.after(150).at(-1)).toBe(`${stage} stage-stalled open`);
    line.broken.clear();
    line.after(90);
  }
});

test('the stages behind a batch source are quiet between its runs', () => {
  const line = new Line();
  for (let run = 0; run < 6; run++) {
    line.broken.clear();
    line.after(9);
    line.broken.add('source');
    expect(line.after(291)).toEqual([]);
  }
  expect(line.after(180)).toEqual(['source stage-missed-run open']);
});

test('an old fault of a job does not hide that it has stopped', () => {
  const line = new Line();
  line.conditions = [conditionOn(job, 'state-grows')];
  line.after(700);
  line.broken.add('enrich');
  line.after(150);
  expect(incidentsOf(line)[0]!.signalIds).toContain('condition:engine/stage/job/enrich');
});

test('a topic whose writer is not known joins the incident of the topic that stopped with it', () => {
  const line = new Line();
  line.hidden.add('source');
  line.changes.enrich = { writes: [] };
  line.after(120);
  line.broken.add('source');
  expect(line.after(150)).toEqual(['topic/orders stage-silent open']);
});

test('a job that waits for resources is a symptom of the fault that took them away', () => {
  const line = new Line();
  line.complaints = [{ kind: 'job-waiting', entity: job, detail: '' }];
  expect(line.after(90)).toEqual(['enrich job-starved open']);
  line.conditions = [conditionOn({ kind: 'resource', id: 'worker' }, 'node-unhealthy', { explains: [job] })];
  expect(line.after(90)).toEqual(['worker node-unhealthy open']);
});
