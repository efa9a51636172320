import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Prometheus extends AsyncDisposable {
  readonly url: string;
}

export interface RangeSeries {
  readonly metric: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [atS: number, value: string])[];
}

/** Starts a Prometheus server on a free loopback port, and waits until it is ready. */
export async function startPrometheus(configFile: string, dataFolder: string, ...more: string[]): Promise<Prometheus> {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const address = `127.0.0.1:${(probe.address() as AddressInfo).port}`;
  await once(probe.close(), 'close');
  const storage = [`--storage.tsdb.path=${dataFolder}`, '--storage.tsdb.retention.time=100y'];
  const flags = [`--config.file=${configFile}`, `--web.listen-address=${address}`, '--log.level=error', ...storage];
  const server = spawn('prometheus', [...flags, ...more], { stdio: ['ignore', 'ignore', 'inherit'] });
  await once(server, 'spawn');
  const exited = once(server, 'exit');
  const url = `http://${address}`;
  while (!(await fetch(`${url}/-/ready`).catch(() => null))?.ok) {
    if (server.exitCode !== null) throw new Error(`prometheus exited with code ${server.exitCode}`);
    await sleep(200);
  }
  return {
    url,
    async [Symbol.asyncDispose]() {
      server.kill();
      await exited;
    },
  };
}

export async function queryRange(
  url: string,
  query: string,
  fromS: number,
  toS: number,
  stepS: number,
): Promise<RangeSeries[]> {
  const body = new URLSearchParams({ query, start: `${fromS}`, end: `${toS}`, step: `${stepS}` });
  const response = await fetch(`${url}/api/v1/query_range`, { method: 'POST', body });
  if (!response.ok) throw new Error(`${query}: ${await response.text()}`);
  return ((await response.json()) as { data: { result: RangeSeries[] } }).data.result;
}
