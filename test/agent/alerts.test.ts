import { expect, test } from 'vitest';
import type { ReportedChange } from '../../model/changes/reported-change.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { ExternalReport } from '../../model/observation.ts';
import { statement } from '../../model/statement.ts';
import { noonMs } from './guard/fixture.ts';
import { ReportHarness } from './report-harness.ts';

const minuteMs = 60_000;
const down = { alertname: 'NodeDown', node: 'node-1', severity: 'critical' };

test('an alert about a node that the engine also reports lost joins that incident with its runbook, and opens no other', () => {
  const harness = new ReportHarness().watch(5).lose('node-1').watch(10);
  harness.send('pushed', harness.alerts([harness.alert(down)])).watch(30);
  expect(harness.incidents()).toMatchObject([{ entity: { kind: 'node', id: 'node-1' } }]);
  expect(harness.incidents()[0]!.trust).toBe(undefined);
  expect(harness.view().alerts).toMatchObject([
    { rule: 'NodeDown', runbookUrl: 'https://wiki.example/down', state: 'fires' },
  ]);
  harness.send(
    'pushed',
    harness.alerts([{ ...harness.alert(down, { startedAtMs: noonMs + 15_000 }), endedAtMs: harness.nowMs }]),
  );
  expect(harness.watch(1).view().alerts).toMatchObject([{ state: 'is over' }]);
});

test('an alert that fires minutes before the engine reports the same entity is merged into that incident', () => {
  const harness = new ReportHarness().watch(5);
  harness
    .send('queried', harness.alerts([harness.alert(down)], []))
    .watch(200)
    .lose('node-1')
    .watch(20);
  expect(harness.incidents().map(({ resolution }) => resolution)).toEqual(['merged', undefined]);
});

test.each([
  ['node-2', statement('alert-alone')],
  ['ghost', statement('alert-of-stranger', { name: 'ghost', rule: 'NodeDown' })],
])('an uncorroborated alert about %s leads to an abstention, with no action and no page', (node, abstention) => {
  const harness = new ReportHarness().watch(5);
  harness.send('queried', harness.alerts([harness.alert({ ...down, node })], [])).watch(120);
  expect(harness.incidents()).toMatchObject([
    { entity: { id: node }, trust: 'pushed', state: 'abstained', severity: 3 },
  ]);
  expect(harness.view().diagnosis!.abstained).toBe(renderStatement(abstention));
  expect(new Set(harness.requests)).toEqual(new Set());
  harness.send('queried', harness.alerts([], [])).watch(605);
  expect(harness.incidents()).toMatchObject([{ state: 'resolved' }]);
});

test('a lost node pages on-call, unless it is silenced in Alertmanager', () => {
  const paged = new ReportHarness().watch(5).lose('node-1').watch(60);
  expect(paged.requests).toContain('notify');
  const harness = new ReportHarness().watch(5);
  const silence = harness.silence([{ node: 'node-1' }]);
  harness.send('queried', harness.alerts([], [silence]));
  harness.lose('node-1').watch(70);
  expect(harness.requests).not.toContain('notify');
  expect(harness.view().quiet).toBe(
    renderStatement(
      statement('quiet-asked', { source: 'alertmanager', by: 'ann', why: 'moving racks', untilMs: silence.endsAtMs }),
    ),
  );
  harness.send('queried', harness.alerts([], [])).watch(70);
  expect(harness.requests).toContain('notify');
  expect(harness.view().quiet).toBe(null);
});

test.each([
  ['of another alert about it', { alertname: 'DiskFills', node: 'node-1' }, -10 * 86_400_000, true],
  ['of the alert that tells of the same', down, 0, false],
])('a silence suppresses the page only if it covers the same fault: a silence %s', (_, labels, startedMs, isPaged) => {
  const harness = new ReportHarness().watch(5);
  const silences = [harness.silence([])];
  const alert = harness.alert(labels, { silencedBy: ['s1'], startedAtMs: harness.nowMs + startedMs });
  harness
    .send('queried', harness.alerts([alert], silences))
    .lose('node-1')
    .watch(70);
  expect(harness.requests.includes('notify')).toBe(isPaged);
});

test('a push-only source can neither silence pages nor resolve an alert that a queried server reports', () => {
  const harness = new ReportHarness().watch(5);
  harness.send('pushed', harness.alerts([], [harness.silence([{ node: 'node-1' }])]));
  const alert = harness.alert(down);
  harness.send('queried', harness.alerts([alert], []));
  harness.send('pushed', harness.alerts([{ ...alert, endedAtMs: harness.nowMs }]));
  harness.lose('node-1').watch(60);
  expect(harness.requests).toContain('notify');
  expect([...harness.agent.knowledge.alerts.values()]).toMatchObject([{ endedAtMs: null, trust: 'queried' }]);
});

test('silences from a server that stopped responding suppress pages for at most ten minutes', () => {
  const harness = new ReportHarness().watch(5);
  harness.send('queried', harness.alerts([], [harness.silence([{ node: 'node-1' }])]));
  harness.lose('node-1').watch(590);
  expect(harness.requests).not.toContain('notify');
  expect(harness.watch(90).requests).toContain('notify');
});

test('an incident lists the changes that preceded it, nearest in topology and time first', () => {
  const harness = new ReportHarness().watch(5);
  const change = (text: string, target: string | null, minutesAgo: number): ExternalReport => {
    const about: ReportedChange = {
      id: text,
      kind: 'deploy',
      text,
      target,
      from: null,
      to: null,
      by: 'ann',
      commit: '3f2c1ab',
      link: null,
      madeAtMs: harness.nowMs - minutesAgo * minuteMs,
    };
    return { kind: 'change', source: 'changes', observedAtMs: harness.nowMs, change: about };
  };
  harness.send('pushed', change('a flag for all', null, 30));
  harness.send('pushed', change('kernel of node-1', 'node-1', 50));
  harness.send('pushed', change('long ago elsewhere', 'node/node-5', 90));
  harness.send('pushed', change('kernel of node-5', 'node/node-5', 2));
  harness.lose('node-1').watch(60);
  expect(harness.view().changedBefore.map(({ what, nearness }) => [what, nearness])).toEqual([
    ['kernel of node-1', 'here'],
    ['a flag for all', 'near'],
  ]);
  expect(harness.view().changedBefore[0]).toMatchObject({ by: 'ann', commit: '3f2c1ab', reported: true });
  expect(harness.records.some((record) => record.type === 'plan')).toBe(false);
});

test('pushed alerts above the hourly quota are dropped and counted', () => {
  const harness = new ReportHarness().watch(5);
  const alerts = Array.from({ length: 2_500 }, (_, n) => harness.alert({ alertname: 'Flood', pod: `p${n}` }));
  harness.send('pushed', harness.alerts(alerts)).watch(2);
  expect(harness.agent.knowledge.alerts.size).toBe(2_000);
  expect(harness.agent.monitor.refused.get('alertmanager')?.get('too-much-at-once')).toBe(500);
  expect(harness.incidents().length).toBeLessThanOrEqual(10);
  expect(renderStatement(harness.incidents()[0]!.title)).toBe('p0: alert Flood (pushed only)');
});

test('an engine-reported release is listed once on the next incident, and does not count as a manual change', () => {
  const harness = new ReportHarness().watch(5);
  const attributes = { controller: 'helm', kind: 'release', previous: 'app:1', version: 'app:2', commit: '3f2c1ab' };
  const entity = { kind: 'workload', id: 'worker' } as const;
  harness.send('engine', {
    kind: 'event',
    source: 'engine',
    observedAtMs: harness.nowMs,
    entity,
    name: 'workload.deployed',
    attributes,
  });
  harness.watch(60);
  const instances = harness.inventory.instances.map((one) =>
    one.id === 'worker-1' ? { ...one, state: 'crash-looping' as const, ready: false } : one,
  );
  harness.inventory = { ...harness.inventory, instances };
  expect(harness.watch(60).view().changedBefore).toMatchObject([
    { kind: 'release', by: 'helm', from: 'app:1', to: 'app:2', commit: '3f2c1ab', reported: false },
  ]);
  expect(harness.records.filter(({ type }) => type === 'change')).toHaveLength(1);
  expect(harness.agent.knowledge.controls.map(({ event }) => event)).not.toContain('person-change-seen');
});
