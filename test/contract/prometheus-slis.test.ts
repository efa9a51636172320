import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterScanContext } from '../../agent/integration.ts';
import { scanPrometheus } from '../../collectors/prometheus/scan/scan.ts';
import { canRun } from '../servers/availability.ts';
import { startPrometheus } from '../servers/prometheus.ts';
import { systemClock, systemTimer } from './docker-cluster.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };

/** The API exports the whole queue, with a counter that stays at 0. The mailer does the work. */
const programs: Record<string, (scrapes: number) => string> = {
  api: (n) => `bullmq_job_count{queue="mail",state="waiting"} 40
bullmq_job_count{queue="mail",state="prioritized"} 2
bullmq_job_count{queue="mail",state="completed"} 900
bullmq_job_completed_total{queue="mail"} 0
bullmq_job_failed_total{queue="mail"} 0
http_requests_total{code="200"} ${n}`,
  mailer: (n) => `jobs_processed_total{status="success"} ${n}
# TYPE tasks_completed_total gauge
tasks_completed_total ${n}
tasks_failed_total ${n}
mailer_api_requests_total{code="200",operation="PollQueue"} ${n}`,
};

test.runIf(canRun('prometheus'))(
  'a scan of a real server finds a queue by its state label, and only the counters of work',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'homeostat-slis-'));
    const jobs: Record<string, string> = {};
    for (const [job, responseOf] of Object.entries(programs)) {
      let scrapes = 0;
      const target = createServer((_, reply) =>
        reply.setHeader('content-type', 'text/plain').end(`${responseOf(++scrapes)}\n`),
      );
      await once(target.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => target.close().closeAllConnections());
      jobs[job] = `127.0.0.1:${(target.address() as AddressInfo).port}`;
    }
    const server = await startPrometheus(folder, jobs);
    onTestFinished(async () => {
      await server.kill();
      rmSync(folder, { recursive: true });
    });
    const scan = async () => {
      const context = { signal: AbortSignal.timeout(30_000), clock: systemClock, timer: systemTimer };
      const source = { server: { url: `http://${server.address}`, ...access }, only: {} };
      return (await scanPrometheus(source, context as ClusterScanContext)).metrics;
    };
    await vi.waitFor(
      async () => {
        const { queues, slis = [] } = (await scan()) ?? {};
        expect(queues).toMatchObject([{ id: 'mail', finishers: ['mailer'], depths: expect.arrayContaining([42]) }]);
        expect(slis.map(({ workload, measure }) => [workload, measure.name, measure.cannotConfirm])).toEqual([
          ['api', 'http_requests_total', true],
          ['mailer', 'jobs_processed_total', undefined],
        ]);
      },
      { timeout: 60_000, interval: 2_000 },
    );
  },
  90_000,
);
