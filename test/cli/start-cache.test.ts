import { chmodSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withCachedConfig } from '../../cli/cached-config.ts';
import { loadConfig } from '../../cli/config-file.ts';
import { CliError } from '../../cli/io.ts';
import { privateCacheFolder } from '../../cli/start-cache.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

async function load({ env = {}, buildId = 'a', folder = bench.folder } = {}) {
  const io = createTestIo(bench.folder, []);
  const [loadIntegrations, log] = [vi.fn(io.loadIntegrations), vi.fn()];
  const config = loadConfig(await withCachedConfig({ ...io, env, log, loadIntegrations }, { folder, buildId }));
  return { config, warnings: log.mock.calls, isCached: loadIntegrations.mock.calls.length === 0 };
}

test('the second command gets the same configuration and warnings from the cache', async () => {
  const slo =
    '{ id: lag, entity: { kind: queue, id: jobs }, metric: queue.oldest-age, below: 5, objective: 99%, window: 30d }';
  bench.write('homeostat.yaml', `version: 1\ncluster: { id: lab }\nintegrations: [{ kind: sim }]\nslos: [${slo}]\n`);
  const first = await load();
  expect(first.warnings).not.toEqual([]);
  expect(await load()).toStrictEqual({ ...first, isCached: true });
});

test.each([{ env: { HOMEOSTAT_API_PORT: '3' } }, { buildId: 'b' }, { folder: '/dev/null/unwritable' }])(
  'with %j the file is parsed again',
  async (change) => {
    await load();
    expect((await load(change)).isCached).toBe(false);
  },
);

test('a damaged entry is not used, and a file that became invalid is refused', async () => {
  const first = await load();
  for (const entry of globSync(join(bench.folder, 'config-*')))
    writeFileSync(entry, readFileSync(entry, 'latin1').replace('lab', 'lob'), 'latin1');
  expect(await load()).toEqual(first);
  bench.write('homeostat.yaml', 'typo: 1');
  await expect(load()).rejects.toThrow(CliError);
});

test('only a folder that is private to this user serves as the cache', () => {
  const [env, folder] = [{ HOME: bench.folder }, join(bench.folder, '.cache/homeostat-cli')];
  expect(privateCacheFolder(env, -1)).toBeNull();
  expect(existsSync(folder)).toBe(false);
  expect(privateCacheFolder(env)).toBe(folder);
  chmodSync(folder, 0o770);
  expect(privateCacheFolder(env)).toBeNull();
  expect(privateCacheFolder({})).toBeNull();
  expect(privateCacheFolder({ HOME: join(bench.folder, 'homeostat.yaml') })).toBeNull();
});
