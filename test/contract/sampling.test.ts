import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { createResourceState } from '../../agent/analyze/predict/resources/tracks.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { limitOf } from '../../agent/monitor/resources/limit-of.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInProfiles } from '../../config/profile-files.ts';
import { readCluster } from '../../daemon/read-cluster.ts';
import type { SamplingPorts } from '../../daemon/sampling/ports.ts';
import { samplingPortsOf } from '../../daemon/sampling/with-sampling.ts';
import { WorkloadReader } from '../../daemon/sampling/workload-reader.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { sampleUsage } from '../../investigate/looks/usage.ts';
import { callBudget } from '../../net/call-budget.ts';
import { until } from '../e2e/fixture/until.ts';
import { canRun } from '../servers/availability.ts';
import { buildBusyboxImage } from '../servers/busybox-image.ts';

const project = `sampler-${process.pid}`;
const run = promisify(execFile);
const compose = (...args: string[]) =>
  run('docker', ['compose', '-p', project, '-f', 'test/contract/sampling/compose.yaml', ...args]);

describe.runIf(canRun('docker', 'compose', 'example-image'))('samples of real containers', { timeout: 60_000 }, () => {
  let monitor: Monitor;
  let ports: SamplingPorts;
  const idOf = (service: string) => `${project}-${service}-1`;
  const sample = (service: string, ...folders: string[]) =>
    sampleUsage(ports.targetOf(monitor, idOf(service)) ?? expect.unreachable(), { folders, countsOutgoing: false });
  const measured = async (service: string, resource: string) =>
    (await sample(service)).measured.find((one) => one.resource === resource);

  beforeAll(async () => {
    await run('docker', ['inspect', 'task-queue/python:bookworm']).catch(() => run('examples/task-queue/build-images'));
    await buildBusyboxImage();
    const down = async () => void (await compose('down', '-t', '0'));
    await compose('up', '-d', '--wait').catch(async (error) => down().then(() => Promise.reject(error)));
    const kinds = [dockerIntegration];
    const integration = `{ kind: docker, label: com.docker.compose.project=${project}, looks: true }`;
    const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nintegrations: [${integration}]`;
    const parsed = parseConfig(text, 'homeostat.yaml', { kinds });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    ({ monitor } = await readCluster(parsed.config, kinds));
    const agent = { monitor, analysis: { resources: createResourceState() } };
    ports = samplingPortsOf(
      { config: parsed.config, integrations: kinds, acting: () => agent },
      { ...systemTime, calls: callBudget(6_000, systemTime.clock) },
      (found) => ingestObservations(monitor, found.observedAtMs, [found]),
    );
    return down;
  }, 1_200_000);

  test('descriptors, threads and the sockets of both ends are counted', async () => {
    const holding = await until('the client holds its connections', 30_000, async () => {
      const found = await measured('cache', 'connections');
      return found?.used === 30 ? found : null;
    });
    expect(holding.shares).toMatchObject([{ instanceId: idOf('client'), used: 30 }]);
    expect((await sample('client')).measured).toMatchObject([
      { resource: 'descriptors', used: 33, limit: 256, shares: [{ name: 'python3' }] },
      { resource: 'threads', used: 6, limit: 64 },
      { resource: 'ports', used: 30, limit: expect.any(Number), shares: [{ name: `${idOf('cache')} port 6379` }] },
    ]);
  });

  test.each(['client', 'busybox'])('in %s, a volume shows its space, its inodes and what fills it', async (service) => {
    const fill = 'for n in 1 2 3; do head -c 1048576 /dev/zero >"/my data/dump-$n.bin"; done';
    await run('docker', ['exec', idOf(service), 'sh', '-c', fill]);
    const { fileSystems, gaps } = await sample(service, '/my data');
    expect(gaps).toEqual([]);
    expect(fileSystems.find(({ path }) => path === '/')?.isOfNode).toBe(true);
    expect(fileSystems.find(({ path }) => path === '/my data')).toMatchObject({
      isOfNode: false,
      measured: [
        { resource: 'disk', used: 3 * 2 ** 20, limit: 8 * 2 ** 20, shares: [{ name: '/my data/dump*.bin' }] },
        { resource: 'inodes', used: 4, limit: 100, shares: [{ used: 3 }] },
      ],
    });
  });

  test('limits are read from arguments and from a file of the image', async () => {
    const reader = new WorkloadReader(ports, () => []);
    for (const _round of [1, 2]) await reader.readDue(monitor, builtInProfiles());
    const limitIn = (service: string, metric: string) =>
      limitOf(monitor, {
        entity: { kind: 'instance', id: idOf(service) },
        metric,
        used: 1,
        given: null,
        isQueried: false,
      }).limit;
    expect(limitIn('cache', 'memory.usage')).toMatchObject({
      value: 20 * 2 ** 20,
      kind: 'ceiling',
      source: 'argument',
    });
    expect(limitIn('proxy', 'resource.connections')).toMatchObject({ kind: 'cliff', path: '/etc/nginx/nginx.conf' });
  });
});
