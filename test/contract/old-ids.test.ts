import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { recordCommits, writeHistory } from '../../bench/ageing/history.ts';
import { parseConfig } from '../../config/config.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations as integrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { startPostgres } from '../servers/postgres.ts';
import { until } from '../servers/until.ts';

const day = recordCommits('stream-small', 7, ['{ at: 3m, kind: instance-crash, target: worker-1 }']);

async function runDaemon(file: string) {
  const parsed = parseConfig(readFileSync(file, 'utf8'), file, { kinds: integrations });
  const loaded = parsed.ok ? loadAgentFiles(parsed.config) : parsed;
  if (!parsed.ok || !loaded.ok) throw new Error(JSON.stringify(loaded));
  return startDaemon({
    ...loaded.files,
    config: parsed.config,
    logger: pino({ level: 'fatal' }),
    integrations,
    time: systemTime,
  });
}

async function checkOldIds(isShared: boolean): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const cli = opened.adopt(createCliTestBench(), (one) => one.remove());
  const json = async (line: string) => {
    const { exitCode, stdout, stderr } = await cli.run(`${line} -o json`);
    expect(exitCode, stdout + stderr).toBe(0);
    return JSON.parse(stdout);
  };
  const store = isShared
    ? { postgres: await opened.adopt(await startPostgres(), (one) => one.end()).database() }
    : undefined;
  cli.write(
    'homeostat.yaml',
    JSON.stringify({
      version: 1,
      cluster: { id: 'lab' },
      stateDir: '.',
      integrations: [{ kind: 'sim' }],
      api: { port: 0 },
      store,
    }),
  );
  cpSync(join(packageRoot(), 'sim/policy.yaml'), join(cli.folder, 'policy.yaml'));
  writeHistory(cli.folder, day, 110, Date.now());
  if (isShared) await json('store copy --to postgres');
  opened.defer((await runDaemon(join(cli.folder, 'homeostat.yaml'))).close);
  await until('the daemon is ready', async () => (await json('status')).status.ready);

  expect(await json('why D-3')).toMatchObject({ id: 'D-3', outcome: { result: 'succeeded' }, card: {} });
  expect(await json('incident show INC-1')).toMatchObject({ state: 'resolved', decisions: [{ id: 'D-1' }] });
  expect(JSON.stringify(await json('report INC-5'))).toContain('INC-0004');
  expect(JSON.stringify(await json('ask INC-2'))).toContain('worker-1');
  expect(await json('policy replay policy.yaml --since 9000d')).toMatchObject({ decisions: 110 });
  await json('feedback wrong-cause INC-1');
  expect((await json('feedback ls')).feedback).toMatchObject([{ incidentId: 'INC-0001', says: 'wrong-cause' }]);
  expect((await json('incident ls')).next).toBe('INC-0011');
  expect((await json('incident ls --before INC-0011')).incidents).toHaveLength(10);
  expect((await json('incident ls --all')).incidents).toHaveLength(110);
}

test('every command answers for ids that have left memory', () => checkOldIds(false), 180_000);
test.runIf(canRun('postgres'))('they do so with PostgreSQL too', () => checkOldIds(true), 180_000);
