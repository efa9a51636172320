/**
 * `npm run nightly [-- NAME...]` runs the long test suites listed below, one after another. With NAME, it runs only
 * those whose name contains it. It prints a table of results, and exits with 1 if any failed.
 * `--seeds A..B` sets the random seeds for the suite named `generated`.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

interface Campaign {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
}

const { values, positionals: filters } = parseArgs({
  options: { seeds: { type: 'string' }, list: { type: 'boolean' }, exact: { type: 'boolean' } },
  allowPositionals: true,
});
const seeds = values.seeds === undefined ? [] : ['--seeds', values.seeds];

const campaigns: readonly Campaign[] = [
  {
    name: 'built-in scenarios, 50 seeds',
    command: ['./bin/homeostat', 'chaos', 'run', 'sim/scenarios', '--seeds', '1..50'],
  },
  { name: 'generated', command: ['npm', 'run', '-s', 'campaign:generated', '--', '--node-faults', ...seeds] },
  { name: 'nobody loses less than the oracle', command: ['npm', 'run', '-s', 'campaign:limit', '--', '--count', '3'] },
  { name: 'whole-system simulation', command: ['./bin/homeostat', 'chaos', 'campaign', '--seeds', '1..1000'] },
  { name: 'replay of a month', command: ['npm', 'run', '-s', 'campaign:past', '--', '--days', '30'] },
  { name: 'thirty days of running', command: ['npm', 'run', '-s', 'campaign:long-run', '--', '--days', '30'] },
  { name: 'a year of history', command: ['npm', 'run', '-s', 'bench', '--', 'ageing', '--rounds', '11'] },
  { name: 'stated probabilities', command: ['npm', 'run', '-s', 'campaign:calibration'] },
  { name: 'known bugs are found', command: ['npm', 'run', '-s', 'bugs'] },
  { name: 'lying sensors', command: ['npm', 'run', '-s', 'campaign:sensors', '--', '--count', '5000'] },
  { name: 'post-mortems', command: ['npm', 'run', '-s', 'campaign:postmortems', '--', '--count', '1000'] },
  { name: 'adversarial plans', command: ['npm', 'run', '-s', 'campaign:guard', '--', '--count', '1000000'] },
  { name: 'a stolen ingest token', command: ['npm', 'run', '-s', 'campaign:attacker', '--', '--count', '20000'] },
  { name: 'hostile texts for the investigator', command: ['npm', 'run', '-s', 'campaign:hostile'] },
  { name: 'incidents that need no token', command: ['npm', 'run', '-s', 'campaign:tokens'] },
  { name: 'mutated input of parsers', command: ['npm', 'run', '-s', 'campaign:parsers', '--', '--count', '50000000'] },
  { name: 'every reply of the adviser', command: ['npm', 'run', '-s', 'campaign:advice', '--', '--all'] },
  {
    name: 'random and hostile proposals',
    command: ['npm', 'run', '-s', 'campaign:proposals', '--', '--count', '10000'],
  },
  { name: 'hostile patches', command: ['npm', 'run', '-s', 'campaign:patches', '--', '--count', '10000'] },
  { name: 'reach of the offered moves', command: ['npm', 'run', '-s', 'campaign:reach', '--', '--all'] },
  { name: 'baselines of drafts', command: ['npm', 'run', '-s', 'draft', '--', '--model', 'none'] },
  { name: 'policy matrix', command: ['npx', 'vitest', 'run', 'test/views/policy-matrix-properties.test.ts'] },
  { name: 'mutated approvals', command: ['npm', 'run', '-s', 'campaign:approvals', '--', '--count', '100000'] },
  { name: 'failing steps and undo', command: ['npm', 'run', '-s', 'campaign:undo', '--', '--count', '50'] },
  { name: 'agent and people', command: ['npm', 'run', '-s', 'campaign:interleavings', '--', '--count', '100000'] },
  { name: 'falsified journals', command: ['npm', 'run', '-s', 'campaign:tamper', '--', '--count', '100000'] },
  {
    name: 'falsified databases',
    command: ['npm', 'run', '-s', 'campaign:tamper', '--', '--postgres', '--count', '5000'],
  },
  { name: 'killed databases', command: ['npm', 'run', '-s', 'campaign:crash', '--', '--postgres', '--count', '1000'] },
  { name: '50 agents in one database', command: ['npm', 'run', '-s', 'bench', '--', 'fleet'] },
  { name: 'ingest beside Prometheus', command: ['npm', 'run', '-s', 'bench', '--', 'INGEST', 'P3', 'P18'] },
  { name: 'lost leaders', command: ['npm', 'run', '-s', 'campaign:failover', '--', '--count', '200'] },
  { name: 'killed agents', command: ['npm', 'run', '-s', 'campaign:crash', '--', '--count', '10000'] },
  { name: 'killed writers', command: ['npm', 'run', '-s', 'campaign:restart', '--', '--count', '200'] },
  { name: 'power cuts', command: ['npm', 'run', '-s', 'campaign:replay', '--', '--count', '1000000'] },
  { name: 'delay of detection', command: ['npm', 'run', '-s', 'bench', '--', 'detection-delay', '--count', '2000'] },
  {
    name: 'capacity: parking and draining',
    command: ['npm', 'run', '-s', 'bench', '--', 'node-parking', '--count', '20'],
  },
  {
    name: 'a million active series',
    command: ['npm', 'run', '-s', 'bench', '--', 'series-memory', '--count', '1000000'],
  },
  { name: 'patching beside scripts', command: ['npm', 'run', '-s', 'bench', '--', 'patching', '--count', '12'] },
  { name: 'mutants of guard, lease and journal', command: ['npm', 'run', '-s', 'mutation'] },
  {
    name: 'a sample of guard and executor mutants',
    command: ['npm', 'run', '-s', 'mutation', '--', '--sample', '300'],
  },
  { name: 'outages beside ordinary automation', command: ['npm', 'run', '-s', 'bench', '--', 'outages'] },
  { name: 'kubernetes: all rows, interleavings', command: ['npm', 'run', '-s', 'test:e2e', '--', 'kubernetes'] },
  { name: 'kubernetes: 10,000 pods', command: ['node', 'test/e2e/kubernetes/at-scale.ts'] },
  { name: 'kube-prometheus-stack: 5,000 pods', command: ['node', 'test/e2e/kube-stack/run.ts'] },
  { name: 'kubernetes-cases', command: ['node', 'test/e2e/kubernetes-cases/run.ts'] },
  { name: 'data engines', command: ['npm', 'run', '-s', 'test:e2e', '--', 'data-engines'] },
  { name: 'data engines: what watching costs', command: ['node', 'test/e2e/data-engines/cost.ts'] },
  { name: 'data engines: 10,000 Kafka partitions', command: ['npm', 'run', '-s', 'bench', '--', 'kafka'] },
  { name: 'controllers', command: ['npm', 'run', '-s', 'test:e2e', '--', 'e2e/controllers'] },
  { name: 'hosts', command: ['npm', 'run', '-s', 'test:e2e', '--', 'e2e/hosts'] },
  { name: 'Spark on YARN and Kubernetes', command: ['npm', 'run', '-s', 'test:e2e', '--', 'spark-deployments'] },
  { name: 'MLflow example', command: ['npm', 'run', '-s', 'test:e2e', '--', 'mlflow-example'] },
  { name: 'OpenStack', command: ['npm', 'run', '-s', 'test:e2e', '--', 'cloud-openstack'] },
  { name: 'llama.cpp', command: ['npm', 'run', '-s', 'test:e2e', '--', 'llama-cpp'] },
  { name: 'global install', command: ['npm', 'run', '-s', 'test:e2e', '--', 'install'] },
  { name: 'outages in sequence', command: ['npm', 'run', '-s', 'test:e2e', '--', 'outage-sequence'] },
  { name: 'end to end', command: ['npm', 'run', 'test:e2e'] },
];

const cwd = fileURLToPath(new URL('..', import.meta.url));
if (values.list) {
  console.log(JSON.stringify(campaigns.map(({ name }) => name)));
  process.exit(0);
}
const matches = (name: string): boolean =>
  filters.some((filter) => (values.exact ? name === filter : name.includes(filter)));
const chosen = campaigns.filter(({ name }) => filters.length === 0 || matches(name));
if (chosen.length === 0) {
  console.error(
    `no campaign has ${filters.join(' or ')} in its name; there are:\n${campaigns.map(({ name }) => name).join('\n')}`,
  );
  process.exit(2);
}
const results = chosen.map(({ name, command: [program, ...args] }) => {
  console.log(`\n=== ${name}: ${program} ${args.join(' ')}`);
  const startedAtMs = Date.now();
  const { status } = spawnSync(program, args, {
    cwd,
    env: { ...process.env, HOMEOSTAT_NIGHTLY: '1' },
    stdio: 'inherit',
  });
  return {
    campaign: name,
    result: status === 0 ? 'passed' : `failed (exit code ${status})`,
    minutes: minutesSince(startedAtMs),
  };
});
console.table(results);
process.exitCode = results.every(({ result }) => result === 'passed') ? 0 : 1;

function minutesSince(startedAtMs: number): number {
  return Math.round((Date.now() - startedAtMs) / 6000) / 10;
}
