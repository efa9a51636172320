import { expect, onTestFinished, test } from 'vitest';
import type { HistoricalAlert, HistorySource } from '../../agent/ports.ts';
import { replayReportHtml } from '../../cli/commands/replay/replay-report.ts';
import { builtInPlaybooksFolder, loadPlaybooks, loadPolicy, packageRoot } from '../../daemon/agent-files.ts';
import { type ReplayOptions, replayHistory } from '../../daemon/replay/replay-history.ts';
import type { Instance, InventoryPart } from '../../model/inventory.ts';
import { setLanguage } from '../../model/messages/language.ts';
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

/** A history source with data for every minute except those in `hole`. */
function historyWith(alerts: readonly HistoricalAlert[], hole: readonly [number, number] = [0, 0]): HistorySource {
  return {
    coverage: async () => ({ ok: true, found: { fromMs, toMs, intervalMs: 15_000 } }),
    resources: async () => ({ ok: true, found: [] }),
    read: async (range) => {
      const steps = Math.ceil((range.toMs - range.fromMs) / range.stepMs);
      const times = Array.from({ length: steps }, (_, index) => range.fromMs + index * range.stepMs);
      const moments = times
        .filter((atMs) => atMs < hole[0] || atMs >= hole[1])
        .map((atMs) => ({
          atMs,
          observations: [{ kind: 'inventory', source: 'history', observedAtMs: atMs, part: partAt(atMs) } as const],
        }));
      const within = alerts.flatMap((one) => {
        const [first, last] = [Math.max(one.fromMs, range.fromMs), Math.min(one.toMs, times.at(-1)!)];
        return first > last ? [] : [{ ...one, fromMs: first, toMs: last }];
      });
      return { ok: true, found: { moments, alerts: within } };
    },
  };
}

async function replayed(history: HistorySource, more: Partial<ReplayOptions> = {}) {
  const policy = loadPolicy(`${packageRoot()}/sim/policy.yaml`);
  const playbooks = loadPlaybooks([builtInPlaybooksFolder()]);
  if (!policy.ok || !playbooks.ok) throw new Error('the built-in files are sound');
  const answer = await replayHistory({
    ...{ clusterId: 'orders', slos: [], policy: policy.policy, playbooks: playbooks.playbooks },
    ...{
      histories: [{ name: 'history', history }],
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
  expect(incident!.openedAtMs - downFromMs).toBeLessThan(minuteMs);
  expect(incident!.leadMs).toBeGreaterThan(5 * minuteMs);
  expect(view).toMatchObject({ isPartial: false, needlessPages: [], summary: { sooner: 1, falseAlarms: 0, pages: 1 } });
});

test('separates pages about healthy entities from pages about unobserved ones, and ignores warnings', async () => {
  const healthyRange = { fromMs: fromMs + 20 * minuteMs, toMs: fromMs + 130 * minuteMs };
  const view = await replayed(
    historyWith([
      alert('Eager', { ...healthyRange, entity: { kind: 'instance', id: 'worker-1' } }),
      alert('OrdersLate', { ...healthyRange, entity: null }),
      alert('Mild', { ...healthyRange, entity: null, severity: 'warning' }),
    ]),
  );
  // An alert that spans two query ranges counts once.
  expect(view.needlessPages).toMatchObject([{ name: 'Eager', entity: 'worker-1', ...healthyRange }]);
  expect(view.unseenPages).toMatchObject([{ name: 'OrdersLate', entity: null }]);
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
