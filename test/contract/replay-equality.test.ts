import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pino } from 'pino';
import { expect, onTestFinished, test } from 'vitest';
import { serveTrace, startS } from '../../bench/prediction/serve-trace.ts';
import { encodeSeries, type Labels } from '../../bench/prediction/trace.ts';
import { setupOf } from '../../cli/commands/replay/setup.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { parseConfig } from '../../config/config.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { startDaemon } from '../../daemon/main.ts';
import { PendingWork } from '../../daemon/replay/pending-work.ts';
import { replayHistory } from '../../daemon/replay/replay-history.ts';
import type { Incident } from '../../model/incident.ts';
import type { AgentRecord } from '../../model/record.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { canRun } from '../servers/availability.ts';

const [stepS, faultStep, steps] = [15, 14, 28];
const [fromMs, toMs] = [1_000 * startS, 1_000 * (startS + stepS * steps)];

/** A series that grows by one amount with each scrape before the fault, and by another after it. */
function growing(
  name: string,
  job: string,
  [first, before, after]: readonly [number, number, number],
  labels: Labels = {},
) {
  const valueAt = (_: unknown, step: number) =>
    first + before * Math.min(step, faultStep) + after * Math.max(0, step - faultStep);
  return encodeSeries(name, { job, instance: `${job}:80`, ...labels }, 1, Array.from({ length: steps }, valueAt));
}

/** Four faults at once, each of which needs another part of the configuration. */
const series = [
  ...['web', 'api', 'mailer', 'ledger', 'bank'].flatMap((job) => growing('up', job, [1, 0, 0])),
  ...['web', 'api'].flatMap((job) => [
    ...growing('http_requests_total', job, [0, 150, 120], { code: '200' }),
    ...growing('http_requests_total', job, [0, 0, 30], { code: '500' }),
  ]),
  ...growing('mails_waiting', 'mailer', [0, 0, 40]),
  ...growing('unbooked', 'ledger', [0, 0, 10]),
  ...growing('payments_total', 'bank', [0, 150, 150]),
  ...growing('payments_lost_total', 'bank', [0, 0, 150]),
];

const configText = (url: string) => `
version: 1
cluster: { id: shop }
api: { port: 0 }
integrations:
  - kind: prometheus
    url: ${url}
    queues: [{ id: mail, depth: sum(mails_waiting), consumers: [mailer] }]
    series: [{ name: unbooked, of: { kind: workload, id: ledger }, query: sum(unbooked) }]
dependencies: { web: [api] }
slos:
  - { id: booked, entity: { kind: workload, id: ledger }, metric: unbooked, below: 25, objective: 99%, window: 7d }
  - id: paid
    entity: { kind: workload, id: bank }
    errors: sum(rate(payments_lost_total[1m]))
    total: sum(rate(payments_total[1m]))
    objective: 99%
    window: 7d
`;

/** The daemon ticks every second and a replay every five, so times are compared by the poll. */
const comparable = (incidents: Iterable<Incident>) =>
  Object.fromEntries(
    Array.from(incidents, ({ entity, severity, trust, signalIds, openedAtMs }) => [
      entity.id,
      { severity, trust, signalIds, poll: Math.floor((openedAtMs - fromMs) / 1_000 / stepS) },
    ]),
  );

test.runIf(canRun('prometheus'))(
  'the daemon and a replay open the same incidents on the same samples',
  async () => {
    const bench = createCliTestBench();
    onTestFinished(() => bench.remove());
    await using server = await serveTrace({ step: stepS, series, cases: [] }, bench.folder);
    bench.write('homeostat.yaml', configText(server.url));
    bench.write('policy.yaml', readFileSync('examples/policies/watch.yaml', 'utf8'));
    const integrations = [prometheusIntegration];
    const parsed = parseConfig(configText(server.url), join(bench.folder, 'homeostat.yaml'), { kinds: integrations });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    const { config } = parsed;
    const loaded = loadAgentFiles(config);
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));

    // Without `steps`, the daemon sends each instant query by itself, as it does live.
    const [kernel, pending] = [new SimulationKernel(fromMs), new PendingWork()];
    const time = { clock: kernel, timer: kernel, past: { track: pending.track } };
    const daemon = await startDaemon({
      ...loaded.files,
      config,
      integrations,
      time,
      logger: pino({ level: 'silent' }),
    });
    for (let atMs = fromMs; atMs < toMs; atMs += 1_000) {
      kernel.runUntilMs(atMs);
      await Promise.all([pending.settled(), setImmediate()]);
    }
    await daemon.close();
    const journal = (await bench.run('audit export')).stdout.trim().split('\n');
    const records = journal.flatMap((line): AgentRecord[] => [JSON.parse(line).record ?? []].flat());
    const live = comparable(records.filter((record) => record.type === 'incident'));
    expect(Object.keys(live).sort()).toEqual(['api', 'bank', 'ledger', 'mail']);
    expect(live.api).toMatchObject({ severity: 2, trust: 'queried' });

    const setup = await setupOf({ integrations }, config, loaded.files);
    const options = { ...setup, fromMs, toMs, stepMs: 1_000 * stepS, signal: new AbortController().signal };
    const replayed = await replayHistory({ ...options, onProgress() {} });
    expect(replayed.ok && comparable(replayed.found.knowledge.incidents.values())).toEqual(live);
  },
  120_000,
);
