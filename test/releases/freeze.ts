/**
 * `node test/releases/freeze.ts CHECKOUT` freezes a release into test/releases/COMMIT/, by running the release itself for about
 * two minutes. CHECKOUT is a clean clone after `npm ci`. It needs PostgreSQL.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startPostgres } from '../servers/postgres.ts';
import { jsonFieldsIn, ownMetricsIn, publicNamesIn, releaseDrillScenario, releaseProbes } from './surface.ts';

const checkout = resolve(process.argv[2]!);
const commit = execFileSync('git', ['-C', checkout, 'rev-parse', '--short=7', 'HEAD'], { encoding: 'utf8' }).trim();
const target = join(import.meta.dirname, commit);
using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-freeze-'));
const agent = join(work.path, 'agent');
const main = join(checkout, 'cli/main.ts');
const run = (line: string) =>
  spawnSync(process.execPath, [main, ...line.split(' '), '-o', 'json'], { cwd: agent, encoding: 'utf8' }).stdout;

function copyFiles(): void {
  const patterns = [
    'examples/*/{homeostat,policy}*.yaml',
    'examples/{policies,scenarios}/*.yaml',
    'playbooks/**/*.{yaml,jsonl}',
    '*/{scenarios/*,policy,demo-*}.yaml',
  ];
  for (const file of globSync(patterns, { cwd: checkout }))
    cpSync(join(checkout, file), join(work.path, 'files', file));
  const example = (name: string) => readFileSync(join(checkout, 'examples/simulated-cluster', name), 'utf8');
  mkdirSync(agent);
  writeFileSync(join(agent, 'homeostat.yaml'), example('homeostat.yaml').replace('port: 7070', 'port: 0'));
  writeFileSync(join(agent, 'policy.yaml'), example('policy.yaml'));
  writeFileSync(join(agent, 'first-hour.yaml'), releaseDrillScenario);
}

async function get(path: string): Promise<string> {
  const state = (name: string) => readFileSync(join(agent, '.homeostat', name), 'utf8').trim();
  const headers = { authorization: `Bearer ${JSON.parse(state('tokens.json')).tokens[0].secret}`, connection: 'close' };
  const response = await fetch(state('api-address') + path, { headers });
  return response.ok ? response.text() : '';
}

async function runAgent(): Promise<void> {
  const daemon = spawn(process.execPath, [main, 'run'], { cwd: agent, stdio: 'inherit' });
  const isReady = async () =>
    existsSync(join(agent, '.homeostat/api-address')) &&
    /"planHash"/.test(await get('/v1/approvals')) &&
    /"succeeded"/.test(await get('/v1/status'));
  try {
    while (daemon.exitCode === null && !(await isReady())) await delay(1_000);
    const fields: string[] = [];
    for (const probe of releaseProbes) {
      const objects = Object.entries(jsonFieldsIn(probe.startsWith('/') ? await get(probe) : run(probe), 'all'));
      fields.push(...objects.map(([path, known]) => JSON.stringify([probe, path, known])));
    }
    writeFileSync(join(target, 'fields.jsonl'), `${fields.join('\n')}\n`);
    const names = [...publicNamesIn(checkout), ...ownMetricsIn(await get('/metrics'))];
    writeFileSync(join(target, 'names.txt'), `${names.join('\n')}\n`);
  } finally {
    if (daemon.kill()) await once(daemon, 'exit');
  }
}

async function dumpDatabase(): Promise<void> {
  const server = await startPostgres();
  try {
    const postgres = await server.database();
    const config = `${readFileSync(join(agent, 'homeostat.yaml'), 'utf8')}\nstore: ${JSON.stringify({ postgres })}\n`;
    writeFileSync(join(agent, 'with-store.yaml'), config);
    console.log(run('store copy --to postgres --config with-store.yaml'));
    const env = { ...process.env, PGPASSWORD: readFileSync(postgres.passwordFile!, 'utf8') };
    const dump = execFileSync('pg_dump', ['--inserts', '--no-owner', postgres.url], { env, encoding: 'utf8' });
    // Without the commands of psql, so that any client can load it.
    writeFileSync(join(agent, 'postgres.sql'), dump.replace(/^\\.*$/gm, ''));
  } finally {
    await server.end();
  }
}

// Only the newest release keeps its lists.
for (const list of globSync('*/{names.txt,fields.jsonl}', { cwd: import.meta.dirname }))
  rmSync(join(import.meta.dirname, list));
mkdirSync(target, { recursive: true });
copyFiles();
await runAgent();
if (existsSync(join(checkout, 'stores/postgres'))) await dumpDatabase();
const options = ['--owner=0', '--group=0', '--numeric-owner', '--sort=name', '--exclude=with-store.yaml'];
execFileSync('tar', ['-C', work.path, ...options, '-czf', join(target, 'files.tar.gz'), 'agent', 'files']);
