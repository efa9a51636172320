import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { isNightly } from './test/e2e/fixture/nightly.ts';

/*
 * `npm test` runs `unit*`: the files that run inside the test process, in a few seconds each.
 * `npm run test:integration` runs those that need a process of their own, start another program, or take longer.
 * `npm run test:contract` runs against real servers. Suites ask `test/servers/availability.ts` what this
 * machine has: they skip with a printed reason where one is missing, and fail instead where HOMEOSTAT_CI=1.
 * `npm run test:simulation` runs the simulator's tests and whole scenarios, which take minutes of CPU.
 * `npm run test:e2e` injects faults into a real Docker cluster, one file at a time.
 */
/** Real servers on a busy machine may be late once; what fails again after they have settled is broken. Tests that needed it say so. */
const realServers = { hookTimeout: 180_000, retry: { count: 1, delay: 10_000 } };
const sequential = { ...realServers, fileParallelism: false };

/** Tests keep invalidating optimized code, and every core has a worker: V8's slowest compiler and its GC threads do not pay. */
const leanV8 = { execArgv: ['--invocation-count-for-turbofan=30000', '--no-parallel-scavenge'] };

/**
 * By default Vitest leaves one core idle, which is half of a small machine. Beside CI's other stages a test can take thirty
 * times as long, so the limits only end a hang, and no test sets its own.
 */
const parallel = { maxWorkers: availableParallelism(), testTimeout: 900_000, hookTimeout: 900_000 };

/** Node.js loads and runs the source with less CPU than Vite's module runner, which watch mode and the coverage floor need. */
const needsVite = process.argv.some((argument) => /^(--)?(watch|coverage)/.test(argument));
const native = { ...leanV8, ...(!needsVite && { experimental: { viteModuleRunner: false, nodeLoader: false } }) };

/** These load JSX or mock a module, which only Vite's module runner can do. */
const transformed = ['test/tui/{screens,terminal}.test.{ts,tsx}', 'test/engines/member-tracker.test.ts'];

/** Importing the product takes about a second, so files share a process unless they are listed in `isolated`. */
const shared = { ...parallel, ...native, isolate: false };

const isolated = [
  // These start a daemon, which ends its process if that exceeds `ownLimits.memory`.
  'test/{daemon,releases}/**/*.test.ts',
  'test/{api/mcp/{agent,patch},cli/upgrade,stores/format-version}.test.ts',
  // These teach the process's redactor a secret.
  'test/{cli/profile-new,engines/kubernetes/pod-setup}.test.ts',
  // These change the environment, the timers or the terminal.
  'test/{net,recordings,tui}/**/*.test.{ts,tsx}',
  'test/bench/{faults/kubernetes,replay-time}.test.ts',
  'test/engines/{docker/{client,large-engine},hosts/inventory,kafka/sasl,openstack/openstack,shared/engine-latency}.test.ts',
  'test/{investigations/{daemon,front-ends,model},llm/{chat-model,keys,providers},tools/opentelemetry-docs}.test.ts',
];
const simulation = ['test/{campaign,scenario,sim}/**/*.test.ts', 'test/**/*.sim.test.ts'];
const elsewhere = ['test/{bugs,contract,e2e}/**', ...isolated, ...transformed, ...simulation];

/** Found by their imports, so that `npm test` cannot come to depend on what is installed. */
const startPrograms = globSync('test/**/*.test.ts', { cwd: import.meta.dirname }).filter((file) =>
  /from '(node:child_process|.*\/servers\/availability\.ts)'/.test(
    readFileSync(join(import.meta.dirname, file), 'utf8'),
  ),
);

/** Each takes more than about 5 s of CPU time. */
const slow = [
  'test/agent/{declared-conditions,guard/properties,members/standalone-engine,pipeline/paging-decisions,revert-change}.test.ts',
  'test/agent/{analyze/{detectors/log-anomalies,resources/readings},patching/{policy,whole-host},plan/proposals/{draft,offer-again,propose}}.test.ts',
  'test/{api/{ingest,traced-calls},chatops/{conversation,discord,orders},web/{practice,sign-in}}.test.ts',
  'test/{bench/prediction/generate,cli/{backtest-malformed-input,demo-next-command},tools/type-schemas}.test.ts',
  'test/{custom-actions/agent,engines/{flink/flink,kafka/consumer-lag}}.test.ts',
  'test/{investigations/{always,direct-answers,model-actions},views/{entities,policy-matrix-properties}}.test.ts',
];
const integration = [...startPrograms, ...slow];

/** These mostly wait, and share no server or port. */
const parallelContracts = [
  'test/contract/{changed-series,clock-step,data-engines-bad-servers,discovery,fault-benchmark,guides,measured-calls,prometheus-resources,query-volume,shared-store,simulator,terminal-journeys}.test.ts',
  'test/contract/{fleet,high-availability,old-ids,releases,store-commands,stores,takeover}.test.ts',
];

// Tests, and the programs that they start, speak English whatever the developer's shell does.
for (const name of ['HOMEOSTAT_LANG', 'LC_ALL', 'LC_MESSAGES']) delete process.env[name];
process.env.LANG = 'C.UTF-8';
// No test may ask a cloud's instance metadata service for credentials.
process.env.AWS_EC2_METADATA_DISABLED = 'true';
process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED = 'true';
// Tests start the product from its source many times, and would strip its types each time.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/node');

export default defineConfig({
  test: {
    reporters: ['dot'],
    setupFiles: process.env.HOMEOSTAT_CI_REPORT ? ['tools/ci/cpu-time.ts'] : [],
    // Many tests take seconds by design; listing them would bury the failures.
    slowTestThreshold: Number.POSITIVE_INFINITY,
    coverage: {
      include: ['**/*.{ts,tsx}'],
      exclude: ['{bench,dist,examples,test,tools}/**', 'model/locales/**'],
      reporter: ['text-summary', 'html', 'lcovonly'],
      reportOnFailure: true,
      // The floor, in percent. `npm run coverage -- --coverage.thresholds.autoUpdate` raises it to the measured values.
      thresholds: { statements: 80.1, branches: 74.3, functions: 78.8, lines: 81.8 },
    },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: [...elsewhere, ...integration],
          ...shared,
        },
      },
      { test: { name: 'integration', include: integration, exclude: elsewhere, ...shared } },
      { test: { name: 'integration-isolated', include: isolated, exclude: transformed, ...parallel, ...native } },
      { test: { name: 'unit-transformed', include: transformed, ...parallel, ...leanV8 } },
      { test: { name: 'simulation', include: simulation, ...shared } },
      {
        test: {
          name: 'contract-parallel',
          include: parallelContracts,
          ...parallel,
          ...realServers,
          ...native,
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'contract',
          include: ['test/contract/**/*.test.ts'],
          exclude: parallelContracts,
          testTimeout: 180_000,
          ...sequential,
          ...native,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['test/e2e/**/*.test.ts'],
          exclude: isNightly ? [] : ['**/*.nightly.test.ts'],
          testTimeout: 300_000,
          maxConcurrency: 20,
          ...sequential,
          ...native,
        },
      },
    ],
  },
});
