/** In the order of `Date.getUTCDay`. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;
export type Weekday = (typeof weekdays)[number];

/** A shell command, or the files of `test/e2e` that begin with a prefix. A file belongs to its longest prefix only. */
type Work = { readonly command: string } | { readonly prefixes: readonly string[] };

export type NightlyEntry = Work & {
  readonly name: string;
  /** An entry without a turn runs only when it is named. */
  readonly turn?: Turn;
  /** On two cores. The budget of a campaign that takes one; otherwise an estimate, not a measurement. */
  readonly minutes: number;
  /** What its turn runs in place of the full count. */
  readonly shortCommand?: (seed: number) => string;
};
type Turn = Weekday | 'daily';

const campaign = 'npm run -s campaign --';
const bench = 'npm run -s bench --';

const fixed = (turn: Turn, minutes: number, name: string, command: string): NightlyEntry => ({
  name,
  turn,
  minutes,
  command,
});
const e2e = (turn: Turn, minutes: number, name: string, ...prefixes: string[]): NightlyEntry => ({
  name,
  turn,
  minutes,
  prefixes,
});
const byName = (name: string, command: string): NightlyEntry => ({ name, minutes: 0, command });
const budgeted = (turn: Turn, minutes: number, name: string, args: string, fullCount: number): NightlyEntry => ({
  ...fixed(turn, minutes, name, `${campaign} ${args} --count ${fullCount}`),
  shortCommand: (seed) => `${campaign} ${args} --budget ${minutes}m --seed ${seed}`,
});

/** CI's tests, on the version that has to be built from source. */
const onNewestKubernetes =
  'export HOMEOSTAT_KUBERNETES_VERSION=newest HOMEOSTAT_NIGHTLY=0; examples/kubernetes/build helm && npm run -s test:e2e -- e2e/kubernetes';

export const nightlyEntries: readonly NightlyEntry[] = [
  {
    ...fixed('daily', 3, 'generated', `${campaign} generated --node-faults`),
    // The seeds that have a recorded result.
    shortCommand: () => `${campaign} generated --node-faults --seeds 2001..2020`,
  },
  budgeted('daily', 3, 'fresh clusters', 'generated', 200),
  budgeted('daily', 3, 'whole-system simulation', 'system', 1_000),
  budgeted('daily', 1, 'adversarial plans', 'guard', 1_000_000),
  budgeted('daily', 1, 'mutated input of parsers', 'parsers', 50_000_000),
  budgeted('daily', 1, 'mutated approvals', 'approvals', 100_000),
  budgeted('daily', 1, 'agent and people', 'interleavings', 100_000),

  e2e('mon', 80, 'kubernetes: all rows, interleavings', 'kubernetes'),
  e2e('mon', 20, 'task queue', 'task-queue'),
  e2e('sat', 5, 'looks', 'looks'),
  budgeted('sun', 8, 'built-in scenarios, 50 seeds', 'scenarios', 50),
  budgeted('mon', 2, 'hostile patches', 'patches', 10_000),
  budgeted('mon', 4, 'random and hostile proposals', 'proposals', 10_000),

  e2e('tue', 60, 'data engines', 'data-engines'),
  e2e('tue', 25, 'Spark on YARN and Kubernetes', 'spark-deployments'),
  budgeted('sat', 6, 'the judge of repairs', 'judge', 5_000),
  e2e('tue', 10, 'stored drafts of commands', 'stored-drafts'),
  budgeted('tue', 3, 'lying sensors', 'sensors', 5_000),
  budgeted('tue', 2, 'a stolen ingest token', 'attacker', 20_000),

  e2e('wed', 50, 'hosts', 'hosts'),
  e2e('wed', 25, 'replacing containers', 'replacement-'),
  e2e('wed', 8, 'OpenStack', 'cloud-openstack'),
  budgeted('wed', 6, 'generated nights without a person', 'night', 5_000),
  budgeted('wed', 2, 'falsified journals', 'tamper', 100_000),
  budgeted('wed', 2, 'falsified databases', 'tamper --postgres', 5_000),
  budgeted('wed', 3, 'killed agents', 'crash', 10_000),
  budgeted('wed', 3, 'killed databases', 'crash --postgres', 1_000),
  budgeted('wed', 2, 'killed writers', 'restart', 200),
  budgeted('wed', 4, 'lost leaders', 'failover', 200),
  budgeted('wed', 2, 'power cuts', 'replay', 1_000_000),

  e2e('thu', 55, 'data engines: Kafka and its clients', 'data-engines-kafka', 'data-engines-con'),
  fixed('thu', 37, 'thirty days of running', `${campaign} long-run --days 30`),
  fixed('thu', 15, 'known bugs are found', `${campaign} bugs`),

  e2e('fri', 50, 'controllers', 'controllers'),
  fixed('fri', 12, 'coverage', 'npm run -s coverage'),
  fixed('fri', 30, 'newest Kubernetes', onNewestKubernetes),
  fixed('fri', 15, 'kube-prometheus-stack: 5,000 pods', 'node test/e2e/kube-stack/run.ts'),

  e2e('sat', 45, 'data engines: jobs and pipelines', 'data-engines-'),
  budgeted('sat', 20, 'nobody loses less than the oracle', 'limit', 3),
  budgeted('sat', 4, 'post-mortems', 'postmortems', 1_000),
  budgeted('sat', 2, 'failing steps and undo', 'undo', 50),
  budgeted('sat', 2, 'hostile texts for the investigator', 'hostile', 2_000),
  fixed('sat', 10, 'replies of a hostile model', `${campaign} advice --count 400`),
  fixed('sat', 8, 'replay of a month', `${campaign} past --days 30`),
  fixed('sat', 5, 'incidents that need no token', `${campaign} tokens`),

  e2e('sun', 8, 'leaks on Docker', 'leaks'),
  e2e('sun', 40, 'end to end', ''),
  e2e('sun', 15, 'conformance', 'kubernetes-conformance', 'kubernetes-engine-effects', 'docker-conformance'),
  e2e('sun', 4, 'outages in sequence', 'outage-sequence'),
  e2e('sun', 3, 'MLflow example', 'mlflow-example'),
  e2e('sun', 5, 'llama.cpp', 'llama-cpp'),
  e2e('sun', 8, 'global install', 'install'),
  fixed('sun', 10, 'a sample of guard and executor mutants', 'npm run -s mutation -- --sample 300'),
  fixed('tue', 4, 'verdicts', 'npx vitest run test/agent/execute/verdicts.sim.test.ts'),
  fixed('tue', 3, 'forged evidence', 'npx vitest run test/agent/evidence.sim.test.ts'),
  fixed('sun', 5, 'policy matrix', 'npx vitest run test/views/policy-matrix-properties.test.ts'),

  // Benchmarks and scores are not tests.
  byName('mutants of guard, lease and journal', 'npm run -s mutation'),
  byName('stated probabilities', `${campaign} calibration`),
  byName('reach of the offered moves', `${campaign} reach --all`),
  byName('a year of history', `${bench} ageing --rounds 11`),
  byName('50 agents in one database', `${bench} fleet`),
  byName('ingest beside Prometheus', `${bench} INGEST P3 P18`),
  byName('delay of detection', `${bench} detection-delay --count 2000`),
  byName('capacity: parking and draining', `${bench} node-parking --count 20`),
  byName('a million active series', `${bench} series-memory --count 1000000`),
  byName('patching beside scripts', `${bench} patching --count 12`),
  byName('outages beside ordinary automation', `${bench} outages`),
  byName('recorded faults', `${bench} faults`),
  byName('prediction beside alerting rules', `${bench} prediction`),
  byName('prediction: 10,000 resources', `${bench} resources`),
  byName('kubernetes: 10,000 pods', 'node test/e2e/kubernetes/at-scale.ts'),
  byName('kubernetes-cases', 'node test/e2e/kubernetes-cases/run.ts'),
  byName('predicted-faults', 'node test/e2e/predictions/run.ts'),
  byName('second-stack', `${bench} faults parcels --live`),
  byName('unattended repairs and traps', `${bench} faults --live --unattended --jobs 4`),
  byName('unattended: a healthy hour', `${bench} faults --live --unattended --set healthy`),
  byName('unattended: by replay', `${bench} faults --unattended`),
  byName('live placebos', `${bench} faults --live --placebo --jobs 4`),
  byName('change-sets', 'node test/e2e/change-sets/run.ts --protections'),
  byName('data engines: what watching costs', 'node test/e2e/data-engines/cost.ts'),
  byName('data engines: 10,000 Kafka partitions', `${bench} kafka`),
];
