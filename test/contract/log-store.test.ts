import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { checkLogStore } from '../../daemon/check-log-store.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { freePort } from '../e2e/fixture/agent.ts';
import { until } from '../e2e/fixture/until.ts';
import { recordedCaseAgent } from '../investigations/fixture.ts';
import { canRun } from '../servers/availability.ts';

const version = '2.1.1';
const folder = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'homeostat', `mcp-grafana-${version}`);
const program = join(folder, 'mcp_grafana/bin/mcp-grafana');

describe.runIf(canRun('pip'))('Grafana’s MCP server, before a mock of Grafana and Loki', () => {
  const logStore = { url: '', readOnlyTools: ['query_loki_logs'], proxy: 'none' };
  const search = 'query_loki_logs {"datasourceUid":"loki","logql":"{app=\\"api\\"}","limit":100}';
  let [lines, requests] = [[''], 0];
  const call = (query: string, mayRead: ReadAccess['mayRead'] = () => true) =>
    new Investigations(recordedCaseAgent('sim-memory-leak'), { logStore }).callTool(
      { tool: 'log_store', query },
      { id: 'a', mayRead, mayInspect: true },
    );

  beforeAll(async () => {
    if (!existsSync(program))
      execFileSync('python3', ['-m', 'pip', 'install', '-q', '--target', folder, `mcp-grafana==${version}`]);
    const grafana = createServer(({ url = '' }, response) => {
      requests++;
      const result = [{ stream: { app: 'api' }, values: lines.map((line, index) => [`${index}`, line]) }];
      const body = url.includes('/api/v1/')
        ? { status: 'success', data: { resultType: 'streams', result } }
        : { uid: 'loki', type: 'loki' };
      response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
    });
    await once(grafana.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${await freePort()}`;
    const env = { GRAFANA_URL: `http://127.0.0.1:${(grafana.address() as AddressInfo).port}`, DO_NOT_TRACK: '1' };
    execFileSync('chmod', ['+x', program]);
    const server = spawn(program, ['-t', 'streamable-http', '-address', address], { env, stdio: 'ignore' });
    logStore.url = `http://${address}/mcp`;
    await until('it listens', 60_000, () => fetch(`http://${address}/healthz`).catch(() => null));
    return () => {
      server.kill();
      grafana.close();
    };
  }, 300_000);

  test('only the listed tools are described', async () => {
    expect((await call('')).facts).toMatchObject([{ text: expect.stringMatching(/^query_loki_logs: /) }]);
    expect(JSON.stringify(await call('query_loki_logs'))).toContain('logql (required)');
  });

  test('a result is redacted and bounded', async () => {
    lines = Array(90).fill('ERROR refused {"password":"hunter2hunter2"}');
    const { facts, leftOut, problem } = await call(search);
    // The result's own fields, such as its totals, come before the lines.
    const shown = facts.filter(({ text }) => text.includes('ERROR refused')).length;
    expect([problem, facts.length, shown + leftOut]).toEqual([null, 40, 90]);
    expect(shown).toBeGreaterThanOrEqual(30);
    expect(JSON.stringify(facts)).not.toContain('hunter2');
    lines = Array(90).fill('long '.repeat(5_000));
    expect((await call(search)).problem).toContain('larger than');
  });

  test('an unlisted tool, bad arguments and a reader of one team reach nothing', async () => {
    requests = 0;
    const refused = [call('list_datasources {}'), call('query_loki_logs {'), call(search, (of) => of === null)];
    expect((await Promise.all(refused)).map(({ problem }) => problem)).not.toContain(null);
    expect(requests).toBe(0);
  });

  test('doctor warns of a tool that writes, and fails for one that is missing', async () => {
    const readOnlyTools = ['query_loki_logs', 'update_dashboard', 'typo'];
    const findings = await checkLogStore({ logStore: { ...logStore, readOnlyTools } });
    expect(findings.map(({ result }) => result)).toEqual(['ok', 'WARN', 'FAIL']);
  });
});
