import { execFile, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from './until.ts';

const run = promisify(execFile);

/** The server without its web UI, pandas, scikit-learn and the like: a quarter of the full package. */
const serverPackages = [
  'mlflow-skinny==3.19.0',
  'aiohttp<4',
  'alembic<2',
  'flask<4',
  'flask-cors<7',
  'numpy<3',
  'sqlalchemy<3',
];

/** Environment variables that keep MLflow from contacting the internet. */
export const offlineMlflowEnv = {
  MLFLOW_DISABLE_TELEMETRY: 'true',
  MLFLOW_MODEL_CATALOG_URI: '',
  MLFLOW_SERVER_ENABLE_JOB_EXECUTION: 'false',
};

/**
 * A cached virtual environment with these packages. Debian has no `ensurepip`, so the system's pip fills it.
 * @param cwd a folder whose `.python-version` chooses the Python
 */
export async function pythonWith(packages: readonly string[] = serverPackages, cwd?: string): Promise<string> {
  const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'homeostat');
  const folder = join(cache, `mlflow-${hash('sha256', packages.join()).slice(0, 8)}`);
  const [python, done] = [join(folder, 'bin/python'), join(folder, 'installed')];
  if (existsSync(done) && existsSync(python)) return python;
  await run('python3', ['-m', 'venv', '--clear', '--without-pip', folder], { cwd });
  await run('python3', ['-m', 'pip', '--python', python, 'install', '--quiet', '--no-compile', ...packages]);
  writeFileSync(done, '');
  return python;
}

export type MlflowServer = Awaited<ReturnType<typeof startMlflow>>;

/** A real tracking server on loopback, with SQLite, below a path prefix. */
export async function startMlflow(python: string, port: number) {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-mlflow-'));
  const url = `http://127.0.0.1:${port}/ml`;
  const options = ['--host=127.0.0.1', `--port=${port}`, '--workers=1', '--static-prefix=/ml'];
  const stores = [`--backend-store-uri=sqlite:///${folder}/mlflow.db`, `--artifacts-destination=${folder}/artifacts`];
  const server = spawn(python, ['-m', 'mlflow', 'server', ...options, ...stores], {
    cwd: folder,
    env: { ...process.env, ...offlineMlflowEnv, PYTHONDONTWRITEBYTECODE: '' },
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  server.stderr.on('data', (chunk) => (log = (log + chunk).slice(-4_000)));
  const closed = once(server, 'close');
  const stop = async () => {
    if (server.exitCode === null && server.signalCode === null) process.kill(-server.pid!, 'SIGKILL');
    await closed;
    rmSync(folder, { recursive: true, force: true });
  };
  const isUp = async () => server.exitCode !== null || (await fetch(`${url}/health`)).ok;
  await until('MLflow', isUp, 500_000).catch(stop);
  if (server.exitCode !== null || server.signalCode !== null) throw new Error(`MLflow did not start: ${log}`);
  return { url, stop, ...clientOf(url) };
}

function clientOf(url: string) {
  const call = async (route: string, body?: object, method = body ? 'POST' : 'GET') => {
    const sent = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const response = await fetch(`${url}/api/2.0/mlflow/${route}`, { method, ...sent });
    if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
    return JSON.parse(await response.text());
  };
  const upload = async (runId: string, path: string, body: Buffer | string) => {
    const address = `${url}/api/2.0/mlflow-artifacts/artifacts/0/${runId}/artifacts/model/${path}`;
    if (!(await fetch(address, { method: 'PUT', body: new Uint8Array(Buffer.from(body)) })).ok)
      throw new Error(`${path} was not stored`);
  };
  const setAlias = (name: string, version: string) =>
    call('registered-models/alias', { name, version, alias: 'candidate' });
  return {
    call,
    upload,
    setAlias,
    /** A new version of a registered model, with these files and a run of its own, under the alias `candidate`. */
    async register(name: string, files: Readonly<Record<string, Buffer | string>>, scheme = 'mlflow-artifacts') {
      const runId: string = (await call('runs/create', { experiment_id: '0' })).run.info.run_id;
      for (const [path, body] of Object.entries(files)) await upload(runId, path, body);
      const source = scheme === 'runs' ? `runs:/${runId}/model` : `mlflow-artifacts:/0/${runId}/artifacts/model`;
      const version: string = (await call('model-versions/create', { name, source, run_id: runId })).model_version
        .version;
      await setAlias(name, version);
      return { runId, version };
    },
    async tags(name: string, version: string): Promise<Record<string, string>> {
      const { tags = [] } = (await call(`model-versions/get?name=${name}&version=${version}`)).model_version;
      return Object.fromEntries(tags.map(({ key, value }: { key: string; value: string }) => [key, value]));
    },
  };
}
