import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCliTestBench } from '../cli/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { freePort } from './fixture/agent.ts';

const example = join(import.meta.dirname, '../../examples/task-queue');
const project = `found${process.pid}`;
const patiently = { timeout: 120_000, interval: 5_000 };

describe.runIf(canRun('docker', 'compose'))('discovery of the task queue', { timeout: 300_000 }, () => {
  const bench = createCliTestBench();
  const env: NodeJS.ProcessEnv = { ...process.env, HOMEOSTAT_CLUSTER: project };
  const script = (name: string, ...args: string[]) => promisify(execFile)(join(example, name), args, { env });
  const cli = async (line: string) =>
    JSON.parse((await bench.run(`${line} -o json`, { DOCKER_HOST: env.DOCKER_HOST ?? '' })).stdout);

  beforeAll(async () => {
    for (const name of ['HTTP', 'MAILER', 'PROMETHEUS', 'ALERTMANAGER']) env[`${name}_PORT`] ??= `${await freePort()}`;
    await script('up');
  }, 1_200_000);
  afterAll(async () => {
    await script('down');
    await bench.remove();
  }, 120_000);

  test('init finds its queue and SLOs, and a scan with that configuration finds a stale upstream', async () => {
    let tries = 0;
    const init = () =>
      cli(`init out${++tries} --discover --compose ${project} --prometheus 127.0.0.1:${env.PROMETHEUS_PORT}`);
    await expect.poll(init, patiently).toMatchObject({
      slos: expect.arrayContaining(['api-ok', 'celery-on-time'].map((id) => expect.objectContaining({ id }))),
      queues: [{ id: 'celery', consumers: [`${project}-worker`], broker: `${project}-redis` }],
    });
    const findings = async () => (await cli(`scan --config out${tries}/homeostat.yaml`)).findings;
    await expect.poll(findings, patiently).toEqual([]);
    await script('fault', 'stale-upstream');
    await expect
      .poll(findings, patiently)
      .toContainEqual(expect.objectContaining({ type: 'nginx-upstream-unreachable' }));
  });
});
