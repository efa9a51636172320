import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { startDaemonWithModels } from '../daemon/models/rig.ts';
import { offlineMlflowEnv, pythonWith, startMlflow } from '../servers/mlflow.ts';

const example = join(import.meta.dirname, '../../examples/mlflow');
const read = (name: string) => readFileSync(join(example, name), 'utf8');

test('examples/mlflow goes from export through training to promotion', { timeout: 1_800_000 }, async () => {
  const python = await pythonWith(read('requirements.txt').trim().split('\n'), example);
  const mlflow = await startMlflow(python, 21524);
  onTestFinished(mlflow.stop);
  const bench = createCliTestBench();
  onTestFinished(bench.remove);
  const text = `${read('homeostat.yaml')}api: { port: 0 }\n`
    .replace('http://127.0.0.1:5000', mlflow.url)
    .replace(/(policy|scenario): /g, `$1: ${example}/`);
  bench.write('homeostat.yaml', text);
  const rig = await startDaemonWithModels(bench.folder, text, builtInIntegrations, Date.UTC(2030, 5, 3, 12));
  onTestFinished(rig.close);
  await rig.pass(210);
  expect(rig.problems).toContainEqual(expect.stringContaining('orders@candidate'));
  const rows = (await bench.run('models export orders')).stdout;
  bench.write('orders.csv', rows);
  const env = { ...process.env, ...offlineMlflowEnv, MLFLOW_TRACKING_URI: mlflow.url, PYTHONDONTWRITEBYTECODE: '' };
  await promisify(execFile)(python, [join(example, 'train.py'), 'orders.csv'], { cwd: bench.folder, env });
  const verdict = async () => (await mlflow.tags('orders', '1'))['homeostat.example.orders.verdict'];
  await rig.pass(5);
  expect(await verdict()).toBe('pending');
  let minutes = 5;
  for (; minutes < 120 && (await verdict()) === 'pending'; minutes++) await rig.pass(1);
  const listed = (await bench.run('models ls queue/orders:queue.enqueued')).stdout;
  console.log(`${rows.trim().split('\n').length - 1} rows exported; judged after ${minutes} min\n${listed}`);
  expect(await verdict()).toBe('promoted');
  await rig.pass(1);
  expect((await mlflow.call('registered-models/alias?name=orders&alias=champion')).model_version.version).toBe('1');
});
