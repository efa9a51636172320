import { expect, onTestFinished, test } from 'vitest';
import type { Collector, HistoricalAlert, HistorySource } from '../../agent/ports.ts';
import { replayReportHtml } from '../../cli/commands/replay/replay-report.ts';
import { replayResultText } from '../../cli/commands/replay/replay-text.ts';
import { builtInPlaybooksFolder, loadPlaybooks, loadPolicy, packageRoot } from '../../daemon/agent-files.ts';
import { type ReplayOptions, replayHistory } from '../../daemon/replay/replay-history.ts';
import type { Instance, InventoryPart } from '../../model/inventory.ts';
import { setLanguage } from '../../model/messages/language.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { historyReplayView } from '../../views/history-replay.ts';
import { untranslatedWords, withoutMarkup } from '../model/untranslated-words.ts';

const minuteMs = 60_000;
const fromMs = Date.UTC(2026, 0, 5);
const toMs = fromMs + 4 * 60 * minuteMs;
const downFromMs = fromMs + 150 * minuteMs;
const downToMs = fromMs + 180 * minuteMs;

/** Three workers on one host, of which one is not ready for half an hour. */
function partAt(atMs: number): InventoryPart {
  const worker = (id: string): Instance => ({
    id,
    name: id,
    workloadId: 'worker',
    nodeId: 'node-1',
    state: 'running',
    ready: !(id === 'worker-2' && atMs >= downFromMs && atMs < downToMs),
    generation: id,
    startedAtMs: fromMs - minuteMs,
    restarts: 0,
    exits: [],
    networkAttached: true,
    cpuLimitCores: null,
    memoryLimitBytes: null,
    version: null,
    labels: {},
  });
  return {
    sites: [{ id: 'default', kind: 'core' }],
    zones: [{ id: 'default', siteId: 'default' }],
    nodes: [
      {
        ...{ id: 'node-1', zoneId: 'default', state: 'ready', cordoned: false },
        ...{ cpuCores: 4, memoryBytes: 2 ** 33, diskBytes: 2 ** 36, labels: {} },
      },
    ],
    workloads: [{ id: 'worker', role: 'worker', desired: 3, version: null, previousVersion: null, labels: {} }],
    instances: ['worker-1', 'worker-2', 'worker-3'].map(worker),
  };
}

const alert = (name: string, more: Partial<HistoricalAlert>): HistoricalAlert => ({
  ...{ name, key: name, severity: 'critical', entity: { kind: 'instance', id: 'worker-2' } },
  ...{ fromMs: downFromMs + 10 * minuteMs, toMs: downToMs },
  ...more,
});

type History = HistorySource & Pick<ReplayOptions, 'open'>;

/** A queried server with data for every step except those in `hole`. */
function historyWith(
  alerts: readonly HistoricalAlert[],
  hole: readonly [number, number] = [0, 0],
  countsRequests = false,
): History {
  const playbooks = loadPlaybooks([builtInPlaybooksFolder()]);
  if (!playbooks.ok) throw new Error('the built-in playbooks are sound');
  const integrations = [{ name: 'history', trust: 'queried', owns: [], actions: [] }] as const;
  const requests = {
    kind: 'metric',
    entity: { kind: 'workload', id: 'worker' },
    name: 'call.rate',
    unit: '1/s',
    type: 'gauge',
    value: 5,
  } as const;
  return {
    coverage: async () => ({ ok: true, found: { fromMs, toMs, intervalMs: 15_000 } }),
    resources: async () => ({ ok: true, found: [] }),
    alerts: async (range) => ({
      ok: true,
      // In two parts, as if it spanned two windows.
      found: alerts.flatMap((whole) => [
        { ...whole, toMs: whole.fromMs },
        { ...whole, fromMs: whole.fromMs + range.stepMs },
      ]),
    }),
    async open(ports) {
      const start: Collector['start'] = (emit) =>
        void startRepeatingTask({ ...ports, intervalMs: ports.past?.steps?.stepMs ?? minuteMs }, async () => {
          const stamp = { source: 'history', observedAtMs: ports.clock.nowMs() };
          if (stamp.observedAtMs >= hole[0] && stamp.observedAtMs < hole[1]) return;
          emit([{ kind: 'inventory', ...stamp, part: partAt(stamp.observedAtMs) }]);
          const latency = { ...requests, name: 'call.duration', unit: 'ms' };
          if (countsRequests) emit([requests, latency].map((sample) => ({ ...sample, ...stamp })));
        });
      return {
        collectors: [{ name: 'history', start, stop() {}, readFacts() {} }],
        agent: {
          clusterId: 'orders',
          slos: [],
          playbooks: playbooks.playbooks,
          integrations,
          someoneCanAnswer: true,
          rehearses: true,
          advice: null,
        },
      };
    },
  };
}

async function replayed(history: History, more: Partial<ReplayOptions> = {}) {
  const policy = loadPolicy(`${packageRoot()}/sim/policy.yaml`);
  if (!policy.ok) throw new Error('the built-in files are sound');
  const answer = await replayHistory({
    ...{ policy: policy.policy, open: history.open },
    ...{
      histories: [history],
      fromMs,
      toMs,
      signal: new AbortController().signal,
      onProgress: () => {},
    },
    ...more,
  });
  if (!answer.ok) throw new Error(answer.why);
  return historyReplayView(answer.found);
}

test('detects an outage before the alert, and reports the proposed remediation and the downtime', async () => {
  const view = await replayed(historyWith([alert('PodNotReady', {})]));
  expect(view.incidents).toMatchObject([
    {
      entity: 'worker-2',
      alerts: ['PodNotReady'],
      downMs: 30 * minuteMs,
      proposal: { does: expect.stringContaining('worker-2') },
      standing: 'borne-out',
    },
  ]);
  const [incident] = view.incidents;
  expect([incident?.followed, new Set(incident?.series?.points.map(([, down]) => down))]).toEqual([
    'downtime',
    new Set([1, 0]),
  ]);
  expect(replayResultText(view)).toMatch(/█+▁+ instances down/);
  expect(incident!.openedAtMs - downFromMs).toBeLessThan(minuteMs);
  expect(incident!.leadMs).toBeGreaterThan(5 * minuteMs);
  expect(view).toMatchObject({ isPartial: false, needlessPages: [], summary: { sooner: 1, falseAlarms: 0, pages: 1 } });
});

test('a plan that is not due yet is not reported as denied', async () => {
  const view = await replayed(historyWith([]), { fromMs: downFromMs - 10 * minuteMs, toMs: downToMs });
  const [incident] = view.incidents;
  const textIn = (state: 'planned' | 'denied') =>
    replayResultText({
      ...view,
      incidents: [{ ...incident!, proposal: { ...incident!.proposal!, effect: 'deny', state } }],
    });
  expect(textIn('denied')).toContain('would deny');
  expect(textIn('planned')).not.toContain('would deny');
});

test('separates pages about healthy entities from pages about unobserved ones, and ignores warnings', async () => {
  const healthyRange = { fromMs: fromMs + 20 * minuteMs, toMs: fromMs + 130 * minuteMs };
  const view = await replayed(
    historyWith(
      [
        alert('HighLatency', { ...healthyRange, entity: { kind: 'instance', id: 'worker-1' } }),
        alert('OrdersLate', { ...healthyRange, entity: null }),
        alert('BackupFailed', { ...healthyRange, entity: { kind: 'instance', id: 'worker-1' } }),
        alert('HighErrorRate', { ...healthyRange, entity: { kind: 'instance', id: 'worker-1' } }),
        alert('Mild', { ...healthyRange, entity: null, severity: 'warning' }),
      ],
      [0, 0],
      true,
    ),
  );
  // An alert that spans two query ranges counts once.
  expect(view.needlessPages).toMatchObject([{ name: 'HighLatency', entity: 'worker-1', ...healthyRange }]);
  expect(view.unseenPages).toMatchObject([
    { name: 'OrdersLate', entity: null },
    { name: 'BackupFailed' },
    { name: 'HighErrorRate' },
  ]);
});

test('calls a page a possible miss if the work of its entity is not measured', async () => {
  const view = await replayed(historyWith([alert('Slow', { fromMs, toMs: fromMs + 20 * minuteMs })]));
  expect(view).toMatchObject({ needlessPages: [], unseenPages: [{ name: 'Slow', entity: 'worker-2' }] });
});

test('calls a page a possible miss if it fired during a gap', async () => {
  const range = { fromMs: fromMs + 30 * minuteMs, toMs: fromMs + 45 * minuteMs };
  const history = historyWith([alert('HighLatency', range)], [range.fromMs, range.toMs], true);
  const view = await replayed(history, { toMs: range.toMs + 5 * minuteMs });
  expect(view).toMatchObject({ needlessPages: [], unseenPages: [{ name: 'HighLatency' }] });
});

test('reports gaps in the history, and marks an interrupted replay as partial', async () => {
  const hole = [fromMs + 30 * minuteMs, fromMs + 45 * minuteMs] as const;
  expect(await replayed(historyWith([], hole))).toMatchObject({ gaps: [hole] });
  const stopped = new AbortController();
  const view = await replayed(historyWith([]), {
    signal: stopped.signal,
    onProgress: (doneRatio) => doneRatio > 0.5 && stopped.abort(),
  });
  expect(view).toMatchObject({ isPartial: true, endedBecause: 'it was interrupted' });
  expect(view.toMs).toBeLessThan(toMs);
});

test('the HTML report comes from the message catalogue', async () => {
  setLanguage('marked');
  onTestFinished(() => setLanguage('en'));
  const alerts = [
    alert('PodNotReady', {}),
    alert('OrdersLate', { fromMs, toMs: fromMs + 20 * minuteMs, entity: null }),
  ];
  const page = replayReportHtml(await replayed(historyWith(alerts)));
  expect(page).toContain('⟦It would have proposed⟧');
  expect(page).toContain('<figure>');
  expect(untranslatedWords(withoutMarkup(page))).toEqual(['OrdersLate']);
});

test('replays at the given step, also a recording that lies between two hourly points', async () => {
  const history = historyWith([]);
  const range = { fromMs: downFromMs - 10 * minuteMs, toMs: downFromMs + 10 * minuteMs };
  const coverage: HistorySource['coverage'] = async ({ stepMs }) => ({
    ok: true,
    found: stepMs < 60 * minuteMs ? { ...range, intervalMs: 15_000 } : null,
  });
  const view = await replayed({ ...history, coverage }, { ...range, stepMs: 5_000 });
  expect(view).toMatchObject({ stepMs: 5_000, gaps: [], incidents: [{ entity: 'worker-2' }] });
});
