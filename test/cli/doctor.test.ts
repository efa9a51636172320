import { chmodSync, readFileSync, utimesSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ensureApiTokenFile } from '../../api/tokens.ts';
import { readPseudonymKey } from '../../daemon/safe-names.ts';
import { recordsUntilApproval } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

interface Finding {
  readonly what: string;
  readonly result: string;
  readonly says: string;
  readonly fix: string | null;
}

async function finding(what: string, env: Record<string, string> = {}): Promise<Finding> {
  const { findings } = JSON.parse((await bench.run('doctor -o json', env)).stdout) as { findings: Finding[] };
  return findings.find((one) => one.what === what)!;
}

test.each([
  ['0.0.0.0', 'WARN'],
  ['::', 'WARN'],
  ['127.0.0.1', 'ok'],
  ['localhost', 'ok'],
])('an API on %s without TLS is %s', async (host, result) => {
  const api = await finding('api', { HOMEOSTAT_API_HOST: host });
  expect(api).toMatchObject({ result, fix: result === 'ok' ? null : expect.stringContaining('api.tls') });
});

test("warns if another server responds on the daemon's port", async () => {
  const other = createServer((_request, response) => response.writeHead(502).end());
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  const env = { HOMEOSTAT_API_PORT: String((other.address() as AddressInfo).port) };
  expect(await finding('daemon', env)).toMatchObject({ result: 'WARN', says: 'answered 502' });
  expect(await bench.run('status', env)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('502') });
  other.close();
});

test('names the files of the state directory that others may read', async () => {
  bench.journal(recordsUntilApproval);
  expect(await finding('files')).toMatchObject({ result: 'ok' });
  const journal = join(bench.folder, 'journal.db');
  chmodSync(journal, 0o644);
  expect(await finding('files')).toMatchObject({ result: 'WARN', fix: `chmod 600 ${journal}` });
  chmodSync(bench.folder, 0o777);
  expect(await finding('files')).toMatchObject({ result: 'WARN', fix: `chmod o-w ${bench.folder}` });
});

test('asks for a restart if the configuration is newer than the running daemon', async () => {
  await bench.serve();
  expect(await finding('config')).toMatchObject({ result: 'ok' });
  utimesSync(join(bench.folder, 'api-address'), 1, 1);
  expect(await finding('config')).toMatchObject({ result: 'WARN', fix: 'restart the agent' });
});

test('a check keeps its released id in the JSON, whatever its label on screen', async () => {
  const agent = await bench.serve();
  const own = {
    memoryBytes: 1,
    memoryBytesMax: 2,
    cpuRatio: 0,
    cpuRatioMax: 1,
    callsPerMinute: 0,
    callsPerMinuteMax: 1,
  };
  agent.setStatus({ own });
  expect(await finding('own use')).toMatchObject({ result: 'ok' });
  expect((await bench.run('doctor')).stdout).toMatch(/^ok +own resources /m);
});

test("accepts only a daemon with this configuration's cluster and state directory", async () => {
  const agent = await bench.serve();
  expect(await finding('daemon')).toMatchObject({ result: 'ok' });
  agent.setStatus({ clusterId: 'shop' });
  expect(await finding('daemon')).toMatchObject({
    result: 'FAIL',
    says: expect.stringContaining('belongs to cluster shop'),
  });

  const { port } = new URL(readFileSync(join(bench.folder, 'api-address'), 'utf8').trim());
  const other = createCliTestBench();
  const doctor = async () => JSON.parse((await other.run('doctor -o json', { HOMEOSTAT_API_PORT: port })).stdout);
  const strange = { what: 'daemon', result: 'FAIL', says: expect.stringContaining('another state directory') };
  agent.setStatus({ clusterId: 'lab' });
  expect((await doctor()).findings).toContainEqual(expect.objectContaining(strange));
  ensureApiTokenFile(other.folder);
  expect((await doctor()).findings).toContainEqual(expect.objectContaining(strange));
  expect(await other.run('pause', { HOMEOSTAT_API_PORT: port })).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining('does not belong to'),
  });
  await other.remove();
});

function configure(more: string): void {
  const own = 'version: 1\ncluster: { id: lab }\nstateDir: ./new\napi: { port: 0 }\nintegrations: [{ kind: sim }]';
  bench.write('homeostat.yaml', `${own}\n${more}\n`);
  bench.write('policy.yaml', 'version: 1\nname: t\nmode: observe\ntimezone: UTC\nrules: []\n');
}

test('exits with 0 before the first run, though it warns that nobody would be paged, and with 8 once stopped', async () => {
  configure('');
  expect(await bench.run('doctor')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^WARN +paging +nobody would be paged/m),
  });
  readPseudonymKey(join(bench.folder, 'new'));
  expect(await finding('daemon')).toMatchObject({ result: 'WARN' });
  expect(await bench.run('doctor')).toMatchObject({ exitCode: 8 });
});

test.each([
  ['{ teams: { urlFile: missing } }', 'ok', 'teams'],
  ['{ pagers: { db: { teams: { urlFile: missing } } } }', 'WARN', 'no team'],
])('with the receivers %s, paging is %s', async (notify, result, says) => {
  configure(`notify: ${notify}`);
  expect(await finding('paging')).toMatchObject({ result, says: expect.stringContaining(says) });
});

test('config show hides the secrets in the URLs of webhooks, in queries, in headers and in bodies', async () => {
  const headers = 'headers: { Authorization: Bearer sesame, X-Scope-OrgID: shown-tenant }';
  configure(`notify:
  webhook: { url: "https://hooks.test/T1/sesame", ${headers} }
  heartbeat: { url: "https://ping.test/sesame" }
  alertmanagerUrl: "https://alerts.test/shown-path?token=sesame"
llm: { baseUrl: "http://127.0.0.1:1/v1", model: m, apiKeyEnv: SHOWN_KEY, extraBody: { api_key: sesame, user: shown-user } }`);
  const { stdout } = await bench.run('config show -o json');
  expect(stdout).toContain('SHOWN_KEY');
  expect(stdout.match(/sesame|shown-\w+/g)?.toSorted()).toEqual(['shown-path', 'shown-tenant', 'shown-user']);
});

test('config show hides the topic of ntfy and the signature of Teams', async () => {
  const receivers = 'ntfy: { url: "https://ntfy.test/hidden" }, teams: { url: "https://teams.test/a?sig=hidden" }';
  configure(`notify: { ${receivers}, pagers: { db: { ${receivers} } } }`);
  const { stdout } = await bench.run('config show');
  expect(stdout.match(/\.test\/\[secret]/g)).toHaveLength(4);
  expect(stdout).not.toContain('hidden');
});

test('config show hides a password among the arguments of an action', async () => {
  configure('actions: [{ name: a, workload: web, exec: [redis-cli, -a, sesame, --password, sesame, shown-word] }]');
  expect((await bench.run('config show')).stdout.match(/sesame|shown-word/g)).toEqual(['shown-word']);
});
