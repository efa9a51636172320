import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scanProgramConditions } from '../../../agent/analyze/programs/conditions.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import type { InstanceWithNetworkProfile } from '../../../agent/monitor/match-members.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { exporterEdges } from '../../../agent/monitor/service-edges.ts';
import { withNextLine } from '../../../collectors/log-text.ts';
import { compileLogFilePattern } from '../../../collectors/logs/file-pattern.ts';
import { LogFilesTailer } from '../../../collectors/logs/followed-files.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { recognize } from '../../../config/profile-recognition.ts';
import { basePodProfile } from '../../../engines/kubernetes/profile.ts';
import { switchesIn } from '../../../engines/shared/instance-profile.ts';
import { testCluster } from '../guard/fixture.ts';

const profiles = builtInProfiles();

test.each([
  [{ programs: ['store', 'mariadbd'] }, ['mysql']],
  [{ programs: ['store'], ports: [5432] }, ['postgresql']],
  [{ programs: ['nginx'], ports: [5432] }, ['nginx']],
  [{ programs: ['redis-exporter'] }, []],
])('%j is recognized as %j', (clues, names) => {
  expect(recognize(profiles, clues).map(({ name }) => name)).toEqual(names);
});

test.each([
  ['mysqld-exporter', ['mariadb', 'vault'], ['mariadb']],
  ['postgres-exporter', ['ledger'], ['ledger']],
  ['postgres-exporter', ['ledger', 'vault'], []],
  ['postgres-exporter', ['redis'], []],
  ['celery-exporter', ['broker'], []],
])('%s, which calls %j, watches %j', (exporter, called, watched) => {
  const workload = (id: string) => ({ kind: 'workload', id }) as const;
  const edges = called.map((id) => ({ kind: 'depends-on', from: workload(exporter), to: workload(id) }) as const);
  const instances = [exporter, ...called].map((id) => ({ instance: { workloadId: id }, profile: { programs: [id] } }));
  const found = exporterEdges(edges, instances as unknown as InstanceWithNetworkProfile[], profiles);
  expect(found.map(({ to }) => to.id)).toEqual(watched);
});

test('a long traceback keeps its exception', () => {
  const lines = ['Traceback', ...Array(200).fill('  File "app.py", line 7'), 'KeyError: total'];
  expect(lines.reduce(withNextLine)).toMatch(/\nKeyError: total$/);
});

test.each([
  [100, ['redis-maxmemory']],
  [4, []],
])('a scan of %i errors within one second finds %j', (count, causes) => {
  const monitor = createMonitor({ clusterId: 'scan', profiles });
  const stamp = { source: 'docker', observedAtMs: 1e9 };
  const text = "OOM command not allowed when used memory > 'maxmemory'.";
  const line = { ...stamp, kind: 'log', entity: { kind: 'workload', id: 'api' }, severity: 'error', text };
  ingestObservations(monitor, 1e9, [{ ...stamp, kind: 'inventory', part: {} }, ...Array(count).fill(line)]);
  expect(scanProgramConditions(monitor, 1e9).map(({ type }) => type)).toEqual(causes);
});

test.each([
  [50_000, ['errors-logged']],
  [3_600_000, []],
])('a scan of 45 s of errors in a workload that started %i ms ago finds %j', (ageMs, causes) => {
  const monitor = createMonitor({ clusterId: 'scan', profiles });
  const { workloads, instances } = testCluster();
  const started = instances.map((one) => ({ ...one, startedAtMs: one.workloadId === 'gateway' ? 1e9 - ageMs : 0 }));
  const part = { workloads, instances: started };
  ingestObservations(monitor, 1e9 - 45_000, [
    { source: 'docker', observedAtMs: 1e9 - 45_000, kind: 'inventory', part },
  ]);
  const line = {
    source: 'docker',
    kind: 'log',
    entity: { kind: 'instance', id: 'gateway-1' },
    severity: 'error',
  } as const;
  for (let atMs = 1e9 - 45_000; atMs <= 1e9; atMs += 1_000)
    ingestObservations(monitor, atMs, [
      { ...line, observedAtMs: atMs, text: 'ERROR order failed: Connection refused' },
    ]);
  expect(scanProgramConditions(monitor, 1e9).map(({ type }) => type)).toEqual(causes);
});

test.each([
  ['--enable-source-maps', 'memory'],
  ['--max-old-space-size=32', undefined],
])('a full heap under NODE_OPTIONS=%s has the remedy %s', (value, remedy) => {
  const monitor = createMonitor({ clusterId: 'test', profiles });
  const { workloads, instances } = testCluster();
  const pod = { metadata: {}, status: {}, spec: { containers: [{ env: [{ name: 'NODE_OPTIONS', value }] }] } };
  const entity = { kind: 'instance', id: 'gateway-1' } as const;
  const identities = [{ entity, attributes: {}, profile: { ...basePodProfile(pod as never), machine: [] } }];
  const limited = instances.map((instance) => ({ ...instance, startedAtMs: 0, memoryLimitBytes: 2 ** 29 }));
  const stamp = { source: 'docker', observedAtMs: 1e9 };
  ingestObservations(monitor, 1e9, [
    { ...stamp, kind: 'inventory', part: { workloads, instances: limited, identities } },
  ]);
  const line = { ...stamp, kind: 'log', entity, severity: 'error', text: 'FATAL ERROR: JavaScript heap out of memory' };
  ingestObservations(monitor, 1e9, Array(100).fill(line));
  expect(scanProgramConditions(monitor, 1e9).map(({ program }) => program?.remedy)).toEqual([remedy]);
});

test.each([
  ['redis-server', ['gateway']],
  ['nginx', []],
  ['redis-exporter', []],
])('a workload without a volume that runs %s gives the data stores %j', (program, stores) => {
  expect(workloadsRunning([program]).flatMap(({ id, isDataStore }) => (isDataStore ? id : []))).toEqual(stores);
});

test.each([
  ['celery -A tasks beat', true],
  ['celery --app=tasks worker -B', true],
  ['celery -A beat worker', false],
  ['metronome beat', true],
  ['metronome -B', false],
])('a workload that runs %s must run once: %s', (command, isSingleton) => {
  expect(workloadsRunning(command.split(' ')).some((workload) => workload.isSingleton)).toBe(isSingleton);
});

test.each([
  ['redis-server', true],
  ['redis-server --appendonly no', true],
  ['redis-server --appendonly yes', false],
])('a restart of %s may lose data: %s', (command, isVolatile) => {
  expect(workloadsRunning(command.split(' ')).some((workload) => workload.keepsDataInMemory)).toBe(isVolatile);
});

test('the switches of a command hold no value of a flag', () => {
  expect(switchesIn(['sh', '-c', 'app serve -a hunter --token=abc PASSWORD swordfish'])).toEqual({
    switches: ['-c', 'serve', '-a'],
  });
});

function workloadsRunning(command: string[]) {
  const monitor = createMonitor({ clusterId: 'test', profiles });
  const { workloads, instances } = testCluster();
  const network = { addresses: [], hostNames: [], machine: [], usesHostNetwork: false, published: [], ports: [] };
  const profile = {
    ...network,
    memberIds: [],
    programs: command.slice(0, 1),
    ...switchesIn(command),
    mayKeepData: false,
  };
  const identities = [{ entity: { kind: 'instance', id: 'gateway-1' }, attributes: {}, profile }] as const;
  const part = { workloads, instances, identities };
  ingestObservations(monitor, 1e9, [{ source: 'docker', observedAtMs: 1e9, kind: 'inventory', part }]);
  return monitor.inventory?.workloads ?? [];
}

test.each([
  ['{instance}.log', { kind: 'workload', id: 'gateway' }],
  ['*.log', { kind: 'node', id: 'node-1' }],
])('a lock wait in the file %s of a host is a fault of %j until it ends', async (pattern, entity) => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-logs-'));
  const patterns = [compileLogFilePattern(join(folder, pattern), null)];
  const files = new LogFilesTailer(patterns, { kind: 'node', id: 'node-1' }, expect.unreachable);
  onTestFinished(async () => {
    await files.close();
    rmSync(folder, { recursive: true });
  });
  const monitor = createMonitor({ clusterId: 'test', profiles });
  const { nodes, workloads, instances } = testCluster();
  const inventory = { source: 'hosts', kind: 'inventory', part: { nodes, workloads, instances } } as const;
  async function findingsAfter(name: string, observedAtMs: number) {
    const recorded = new URL(`../../../profiles/postgresql/recorded/${name}.log`, import.meta.url);
    appendFileSync(join(folder, 'gateway-1.log'), readFileSync(recorded));
    ingestObservations(monitor, observedAtMs, [{ ...inventory, observedAtMs }]);
    const stamp = { source: 'logs', kind: 'log', severity: 'unknown', observedAtMs } as const;
    // The last line counts as complete only after some polls.
    for (let poll = 0; poll < 7; poll += 1)
      for (const line of await files.readNew()) ingestObservations(monitor, observedAtMs, [{ ...stamp, ...line }]);
    return scanProgramConditions(monitor, observedAtMs + 40_000);
  }
  expect(await findingsAfter('healthy', 1e6)).toEqual([]);
  expect(await findingsAfter('lock-wait', 1.1e6)).toMatchObject([{ type: 'postgresql-lock-wait', entity }]);
  expect(await findingsAfter('lock-released', 1.2e6)).toEqual([]);
});

test.each([
  ['INFO indexed ticket title="%"', 0],
  ['{"level":"info","title":"%"}', 0],
  ['level=info msg="retrying" err="%"', 1],
  ['ERROR query failed reply="%"', 1],
])('an error that is quoted as in %j gives %i findings', (form, count) => {
  const monitor = createMonitor({ clusterId: 'scan', profiles });
  const stamp = { source: 'docker', observedAtMs: 1e9 };
  const text = form.replace('%', 'FATAL: sorry, too many clients already');
  const line = { ...stamp, kind: 'log', entity: { kind: 'workload', id: 'api' }, severity: 'info', text };
  ingestObservations(monitor, 1e9, [{ ...stamp, kind: 'inventory', part: {} }, ...Array(100).fill(line)]);
  expect(scanProgramConditions(monitor, 1e9)).toHaveLength(count);
});
