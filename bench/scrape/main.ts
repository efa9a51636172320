/**
 * Goal INGEST: the whole daemon, detection included, needs at most 1.5 times the CPU per scraped sample of a real
 * Prometheus that scrapes the same 100,000 series at the same time (4 times at 10,000), and no more memory.
 */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startPrometheus } from '../../test/servers/prometheus.ts';
import { type BenchRow, goalRow, rowOfPairs } from '../pair.ts';
import { type ProcessUsage, processUsageOf, type ScrapingDaemon, startScrapingDaemon } from './daemon.ts';
import { type BenchExporters, serveExporters } from './exporters.ts';
import { idleCoresMax, type MachineReading, otherCoresBetween } from './machine-load.ts';
import { benchScrapeIntervalMs, type MetricsEndpoint, metricsEndpointsOf } from './metrics-endpoints.ts';

/** A baseline needs 20 samples and a minute. Until then, only peer comparison can detect anomalies. */
const baselineRounds = 26;
const plantedRounds = 4;
const pairs = 11;
/** The largest series count that the default `ownLimits` are sized for. */
const seriesByDefault = 250_000;

type Scraper = 'daemon' | 'prometheus';
type Reading = MachineReading & Readonly<Record<Scraper, ProcessUsage & { readonly samples: number }>>;

/** @param rounds scrapes of every endpoint; the second half is measured. The default takes 13 minutes. */
export async function benchScrape(series = 100_000, rounds = 48): Promise<BenchRow[]> {
  if (rounds < 2 * plantedRounds) throw new Error(`--rounds must be at least ${2 * plantedRounds}`);
  await using opened = new AsyncDisposableStack();
  const folder = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-bench-'))).path;
  const pages = metricsEndpointsOf(series, Date.now());
  const planted = [...new Set([0, pages.length >> 1, pages.length - 1])].map((index) => pages[index]!);
  const exporters = await serveExporters(pages, opened);
  const targets = Object.fromEntries(exporters.addresses.map((address, i) => [`page-${i}`, address]));
  const prometheus = await startPrometheus(folder, targets, { interval: `${benchScrapeIntervalMs / 1_000}s` });
  opened.defer(prometheus.kill);
  const limits = series > seriesByDefault ? { ownLimits: { memory: '8GiB', cpuRatio: 2 } } : {};
  const daemon = await startScrapingDaemon(folder, exporters.addresses, limits);
  opened.defer(daemon.stop);
  const readings: Reading[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    await exporters.nextRound(daemon.exited).catch(() => daemon.exited.throwIfAborted());
    readings.push({
      atMs: performance.now(),
      stat: readFileSync('/proc/stat', 'utf8'),
      ownCpuMs: [process, daemon, prometheus].reduce((sum, { pid }) => sum + processUsageOf(pid).cpuMs, 0),
      daemon: { ...processUsageOf(daemon.pid), samples: exporters.served.daemon },
      prometheus: { ...processUsageOf(prometheus.pid), samples: exporters.served.prometheus },
    });
    if (round === rounds - plantedRounds) for (const page of planted) page.plantedAtMs = Date.now();
  }
  await sleep(0.9 * benchScrapeIntervalMs);
  const checks = await check(daemon, exporters, planted, rounds - plantedRounds >= baselineRounds);
  const step = rounds >= baselineRounds + 2 * pairs ? 2 : 1;
  const measured = readings.slice(-1 - step * Math.min(pairs, rounds >> 1)).filter((_, i) => i % step === 0);
  return [...costRows(series, measured), ...checks];
}

function costRows(series: number, readings: readonly Reading[]): BenchRow[] {
  const [first, last] = [readings[0]!, readings.at(-1)!];
  const otherCores = otherCoresBetween(first, last);
  const name = `INGEST ${series} series,${otherCores <= idleCoresMax ? '' : ' NOT IDLE,'}`;
  const cpuUs = (who: Scraper, from: Reading, to: Reading) =>
    (1_000 * (to[who].cpuMs - from[who].cpuMs)) / (to[who].samples - from[who].samples);
  const cpu = (who: Scraper) => readings.slice(1).map((to, i) => cpuUs(who, readings[i]!, to));
  const resident = (who: Scraper) => readings.slice(1).map((one) => one[who].residentMiB);
  const [daemonUs, prometheusUs] = [cpuUs('daemon', first, last), cpuUs('prometheus', first, last)];
  return [
    rowOfPairs(`${name} CPU per scraped sample, beside Prometheus`, 'us', cpu('daemon'), cpu('prometheus')),
    // A median hides what happens only now and then, such as a full garbage collection.
    rowOfPairs(`${name} the same over all pairs together`, 'us', [daemonUs], [prometheusUs]),
    rowOfPairs(`${name} resident memory, beside Prometheus`, 'MiB', resident('daemon'), resident('prometheus')),
    rowOfPairs(`${name} peak of the same`, 'MiB', [last.daemon.peakMiB], [last.prometheus.peakMiB]),
    goalRow('INGEST other work, beside the most on an idle machine', 'cores', otherCores, idleCoresMax, 1),
  ];
}

/**
 * Checks that the daemon dropped no samples, which would make it look cheap. If it did, the rows are printed but the
 * command fails.
 */
async function check(
  daemon: ScrapingDaemon,
  exporters: BenchExporters,
  planted: readonly MetricsEndpoint[],
  hasBaseline: boolean,
) {
  const expected = exporters.expectedSeries();
  const { series, completeRatio, leftOut, problem } = await daemon.source();
  const kind = hasBaseline ? 'level-high' : 'peer-outlier';
  const raised = daemon.signals().filter((signal) => signal.kind === kind && signal.metric === 'memory.usage');
  const found = planted.filter((page) => raised.some(({ entity }) => entity.id === page.planted));
  const failures = [
    ...(series === expected ? [] : [`it stored ${series} series of ${expected}`]),
    ...((completeRatio ?? 0) > 0.8 ? [] : [`its series are ${completeRatio} complete`]),
    ...leftOut.map(({ count, says }) => `it left out ${count} samples: ${says}`),
    ...(problem === null ? [] : [`it reports: ${problem.says}`]),
    ...(found.length === planted.length ? [] : [`it found ${found.length} of ${planted.length} planted anomalies`]),
  ];
  for (const failure of failures) console.error(`INGEST does not count: ${failure}`);
  if (failures.length > 0) process.exitCode = 1;
  return [
    goalRow('INGEST stored series, beside those that the pages amount to', 'series', series, expected, 1),
    goalRow(`INGEST planted anomalies raised as ${kind}`, 'anomalies', found.length, planted.length, 1),
  ];
}
