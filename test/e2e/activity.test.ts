import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { checkHungAndIdleWorker, type JobQueue } from './job-queue/hung-worker.ts';

const run = promisify(execFile);
const composeFile = join(import.meta.dirname, 'job-queue/compose.yaml');

describe.runIf(canRun('docker', 'compose', 'example-image'))('a job queue with no metrics or health check', () => {
  test('a worker that gets no jobs is left alone, and one that hangs pages', {
    timeout: 2_600_000,
  }, async (context) => {
    const id = `jobs-${process.pid}`;
    const env = { ...process.env, IMAGE: (await run('examples/docker-cluster/build-image')).stdout.trim() };
    const compose = (...args: string[]) => run('docker', ['compose', '-p', id, '-f', composeFile, ...args], { env });
    context.onTestFinished(async () => void (await compose('down', '-t', '0')), 120_000);
    await compose('up', '-d');
    const queue: JobQueue = {
      id,
      integration: { kind: 'docker', label: `job-queue=${id}` },
      workloadId: `${id}-worker`,
      restart: `instance.restart ${id}-worker-1`,
      exec: (role, ...command) => compose('exec', '-T', role, ...command),
      workerLogSince: async (time) => (await compose('logs', '--since', time, 'worker')).stdout,
    };
    await checkHungAndIdleWorker(queue, context);
  });
});
