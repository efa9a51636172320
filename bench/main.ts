import { parseArgs } from 'node:util';
import { runOutageBench } from './outages/main.ts';
import type { BenchRow } from './pair.ts';

/** One benchmark. Each is imported lazily, so that it can be run alone. */
interface Bench {
  readonly name: string;
  /** An older name, which also selects the benchmark and prefixes its row names. */
  readonly alias: string;
  /** @param count number of cases, for benchmarks that count cases instead of pairs; defaults to a few */
  readonly load: (
    count?: number,
    dataRoot?: string,
    rounds?: number,
    reference?: string,
  ) => Promise<readonly BenchRow[]>;
}

const benches: readonly Bench[] = [
  {
    name: 'scrape',
    alias: 'INGEST',
    load: async (count, _, rounds) => (await import('./scrape/main.ts')).benchScrape(count, rounds),
  },
  {
    name: 'pods',
    alias: 'PODS',
    load: async (count, _, rounds) => (await import('./pods/main.ts')).benchPods(count, rounds),
  },
  {
    name: 'chaos-suite',
    alias: 'SUITE',
    load: async (count, _, rounds, reference) =>
      (await import('./chaos-suite.ts')).benchChaosSuite(reference, count, rounds),
  },
  {
    name: 'idle',
    alias: 'IDLE',
    load: async (count, _, rounds, reference) => (await import('./idle.ts')).benchIdle(reference, count, rounds),
  },
  {
    name: 'commands',
    alias: 'COMMANDS',
    load: async (_count, _data, rounds) => (await import('./commands.ts')).benchCommands(rounds),
  },
  {
    name: 'sampling',
    alias: 'SAMPLING',
    load: async (count, _, rounds) => (await import('./sampling.ts')).benchSampling(count, rounds),
  },
  { name: 'risks', alias: 'RISKS', load: async (count) => (await import('./risks/main.ts')).benchRisks(count) },
  { name: 'storms', alias: 'STORMS', load: async (count) => (await import('./storms/main.ts')).benchStorms(count) },
  { name: 'ingest-path', alias: 'P3', load: async (count) => (await import('./ingest.ts')).benchIngest(count) },
  { name: 'otlp-decode', alias: 'P4', load: async () => (await import('./otlp.ts')).benchOtlp() },
  {
    name: 'change-history',
    alias: 'CHANGES',
    load: async () => (await import('./change-history.ts')).changeHistoryRows(),
  },
  { name: 'brief', alias: 'BRIEF', load: async (count) => (await import('./brief.ts')).benchBrief(count) },
  { name: 'chunk-size', alias: 'P5', load: async () => (await import('./chunk-size.ts')).chunkSizeRows() },
  { name: 'series-memory', alias: 'P6', load: async (count) => (await import('./store.ts')).benchStore(count) },
  { name: 'log-templates', alias: 'P7', load: async () => (await import('./log-templates.ts')).logTemplateRows() },
  {
    name: 'redaction',
    alias: 'REDACTION',
    load: async (_, dataRoot) => (await import('./redaction/main.ts')).redactionRows(dataRoot),
  },
  { name: 'forecast', alias: 'P8', load: async () => (await import('./forecast.ts')).forecastRows() },
  {
    name: 'resources',
    alias: 'RESOURCES',
    load: async (count) => (await import('./resources.ts')).benchResources(count),
  },
  { name: 'sim-kernel', alias: 'P9', load: async () => (await import('./sim-kernel.ts')).benchSimKernel() },
  { name: 'sim-cluster', alias: 'P10', load: async () => (await import('./sim-cluster.ts')).benchSimCluster() },
  { name: 'guard', alias: 'P11', load: async () => (await import('./guard.ts')).benchGuard() },
  { name: 'journal', alias: 'P12', load: async () => (await import('./journal.ts')).benchJournal() },
  {
    name: 'detection-delay',
    alias: 'P13',
    load: async (count) => (await import('./detection-delay.ts')).detectionDelayRows(count),
  },
  {
    name: 'scaling',
    alias: 'P16',
    load: async (_, dataRoot) => (await import('./capacity/traces.ts')).scalingTraceRows(dataRoot),
  },
  {
    name: 'nodes',
    alias: 'NODES',
    load: async (_, dataRoot) => (await import('./nodes/main.ts')).nodeScalingRows(dataRoot),
  },
  {
    name: 'scaling-validation',
    alias: 'P16-VALIDATION',
    load: async (_, dataRoot) => (await import('./capacity/traces.ts')).scalingValidationRows(dataRoot),
  },
  {
    name: 'nodes-validation',
    alias: 'NODES-VALIDATION',
    load: async (_, dataRoot) => (await import('./nodes/main.ts')).nodeValidationRows(dataRoot),
  },
  {
    name: 'node-parking',
    alias: 'FLEET',
    load: async (count) => (await import('./capacity/fleet.ts')).capacityFleetRows(count),
  },
  {
    name: 'patching',
    alias: 'PATCHING',
    load: async (count) => (await import('./patching/main.ts')).patchingRows(count),
  },
  { name: 'restart', alias: 'P17', load: async () => (await import('./restart.ts')).benchRestart() },
  {
    name: 'ageing',
    alias: 'AGEING',
    load: async (_count, _data, rounds, against) => (await import('./ageing/main.ts')).benchAgeing(rounds, against),
  },
  {
    name: 'storm-cost',
    alias: 'STORM-COST',
    load: async (count) => (await import('./storm-cost/main.ts')).benchStormCost(count),
  },
  {
    name: 'interfaces',
    alias: 'INTERFACES',
    load: async (count, _, rounds) => (await import('./interfaces/main.ts')).benchInterfaces(count, rounds),
  },
  { name: 'overload', alias: 'P18', load: async () => (await import('./overload.ts')).benchOverload() },
  { name: 'fleet', alias: 'AGENTS', load: async (count) => (await import('./agents.ts')).benchAgents(count) },
  {
    name: 'failover',
    alias: 'COPIES',
    load: async () => (await import('./high-availability.ts')).benchHighAvailability(),
  },
  { name: 'kafka', alias: 'KAFKA', load: async (count) => (await import('./kafka.ts')).benchKafka(count) },
  { name: 'hosts', alias: 'HOSTS', load: async (count) => (await import('./hosts.ts')).benchHosts(count) },
  { name: 'ranking', alias: 'RANKING', load: async (count) => (await import('./ranking.ts')).benchRanking(count) },
  { name: 'twin', alias: 'TWIN', load: async () => (await import('./twin.ts')).benchTwin() },
  { name: 'web-ui', alias: 'PAGE', load: async (count) => (await import('./web-ui.ts')).benchWebUi(count) },
  { name: 'chart', alias: 'CHART', load: async () => (await import('./chart.ts')).benchChart() },
  { name: 'status', alias: 'STATUS', load: async () => (await import('./cli-start.ts')).benchCliStart() },
  { name: 'tui', alias: 'TUI', load: async () => (await import('./tui.ts')).benchTui() },
];

const removed = ['P1', 'detector-pass', 'P2', 'half-space-trees'];

/**
 * `npm run -s bench -- [-o json] [--count N] [--rounds N] [--data ROOT] [--reference BUILD] [NAME...]`:
 * prints the results, whether or not
 * they meet their goals, and returns the exit code. `npm run -s bench -- outages [--only NAME...] [--ci] [--keep
 * FOLDER] [-o json]` takes an hour and runs only when named, as does `prediction [--half development|held-out]
 * [--set recordings|traces] [-o json]`, which takes minutes, `faults` (docs/measurements/fault-benchmark.md),
 * `leaks` (docs/measurements/prediction.md) and `live-storms` (docs/measurements/large-clusters.md).
 */
async function main(argv: readonly string[]): Promise<number> {
  if (argv.includes('faults'))
    return (await import('./faults/main.ts')).runFaultBench(argv.filter((word) => word !== 'faults'));
  if (argv.includes('leaks'))
    return (await import('./leaks/main.ts')).runLeakBench(argv.toSpliced(argv.indexOf('leaks'), 1));
  if (argv.includes('live-storms'))
    return (await import('./live-storms/main.ts')).runLiveStorms(argv.filter((word) => word !== 'live-storms'));
  if (argv.includes('outages')) return runOutageBench(argv.filter((word) => word !== 'outages'));
  if (argv.includes('prediction'))
    return (await import('./prediction/main.ts')).runPredictionBench(argv.filter((word) => word !== 'prediction'));
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: {
      output: { type: 'string', short: 'o', default: 'table' },
      count: { type: 'string' },
      rounds: { type: 'string' },
      reference: { type: 'string' },
      data: { type: 'string' },
    },
    allowPositionals: true,
  });
  const bad = (['count', 'rounds'] as const).find((option) => !/^[1-9]\d*$/.test(String(Number(values[option] ?? 1))));
  if (bad !== undefined) {
    console.error(`--${bad} takes a whole number above 0, not ${values[bad]}`);
    return 2;
  }
  const [count, rounds] = [values.count, values.rounds].map((text) => (text === undefined ? undefined : Number(text)));
  const gone = positionals.find((name) => removed.includes(name));
  if (gone !== undefined) {
    console.error(`the benchmark ${gone} was removed: it measured code that the agent never ran; use INGEST or P3`);
    return 2;
  }
  const unknown = positionals.filter((name) => !benches.some((bench) => isNamed(bench, name)));
  if (unknown.length > 0) {
    console.error(`no benchmark ${unknown.join(', ')}; there are ${benches.map(({ name }) => name).join(', ')}`);
    return 2;
  }
  const chosen =
    positionals.length === 0 ? benches : benches.filter((bench) => positionals.some((name) => isNamed(bench, name)));
  for (const bench of chosen) {
    for (const row of await bench.load(count, values.data, rounds, values.reference))
      console.log(values.output === 'json' ? JSON.stringify(row) : rowText(row));
  }
  return Number(process.exitCode ?? 0);
}

function isNamed({ name, alias }: Bench, given: string): boolean {
  return given === name || given === alias;
}

function rowText(row: BenchRow): string {
  const number = (value: number) => value.toPrecision(3);
  const noisy =
    row.referenceSpread > 0.3 ? `; the reference alone spread by ${number(row.referenceSpread)}: noisy` : '';
  return `${row.name}: ratio ${number(row.ratioMedian)} (${number(row.ratioMin)} to ${number(row.ratioMax)}, ${row.pairs} pairs), ${number(row.candidate)} against ${number(row.reference)} ${row.unit}${noisy}`;
}

process.exitCode = await main(process.argv.slice(2));
