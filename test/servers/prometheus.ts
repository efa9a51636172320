import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

/** A program that serves; whoever starts one ends it. */
export interface Served {
  /** `host:port` on the loopback device. */
  readonly address: string;
  readonly pid: number;
  signal(name: 'SIGSTOP' | 'SIGCONT'): void;
  kill(): Promise<void>;
}

export async function freeAddress(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return `127.0.0.1:${port}`;
}

/** Starts a program and waits until it says that it is ready. */
async function serve(program: string, args: readonly string[], address: string, ready: string): Promise<Served> {
  const child: ChildProcess = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let said = '';
  await new Promise<void>((resolve, reject) => {
    // It is read to the end: a program whose words go nowhere dies of it.
    child.stderr!.on('data', (chunk) => {
      said += chunk;
      if (said.includes(ready)) resolve();
    });
    child.on('error', reject);
    child.on('exit', (code) => reject(new Error(`${program} ended with ${code}: ${said}`)));
  });
  return {
    address,
    pid: child.pid!,
    signal: (name) => child.kill(name),
    async kill() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}

export async function startNodeExporter(): Promise<Served> {
  const address = await freeAddress();
  return serve('prometheus-node-exporter', [`--web.listen-address=${address}`], address, 'Listening on');
}

/** The exporter of the example, for the containers of one cluster. */
export async function startContainerMetrics(clusterId: string): Promise<Served> {
  const address = await freeAddress();
  const program = join(import.meta.dirname, '../../examples/docker-cluster/container-metrics.ts');
  return serve(process.execPath, [program, address.split(':')[1]!, clusterId], address, 'container metrics at');
}

/** A NATS server that keeps its streams in `folder`. */
export async function startJetStream(folder: string, flags: readonly string[], address?: string): Promise<Served> {
  const at = address ?? (await freeAddress());
  const args = ['--jetstream', '--store_dir', folder, '--addr', '127.0.0.1', '--port', at.split(':')[1]!, ...flags];
  // Debian keeps it where an ordinary user's PATH does not look.
  return serve('env', [`PATH=${process.env.PATH}:/usr/sbin`, 'nats-server', ...args], at, 'Server is ready');
}

interface PrometheusMore {
  readonly flags?: readonly string[];
  /** Of its targets, and how long each may take; `1s` unless told. */
  readonly interval?: string;
  readonly address?: string;
  readonly webConfig?: string;
  /** Jobs beside those of `targets`, as Prometheus takes them. */
  readonly scrapeConfigs?: readonly object[];
  /** Rules by which alerts fire, and where the Alertmanager is that hears of them. */
  readonly alerts?: { readonly alertmanager: string; readonly rules: readonly object[] };
}

function alertingTo(folder: string, { alertmanager, rules }: NonNullable<PrometheusMore['alerts']>): object {
  const file = join(folder, 'rules.yml');
  writeFileSync(file, JSON.stringify({ groups: [{ name: 'test', rules }] }));
  const alertmanagers = [{ static_configs: [{ targets: [alertmanager] }] }];
  return { rule_files: [file], alerting: { alertmanagers } };
}

/** An Alertmanager that tells one receiver of everything, at once. */
export async function startAlertmanager(
  folder: string,
  webhook: object | null,
  inhibitRules: readonly object[] = [],
): Promise<Served> {
  const config = join(folder, 'alertmanager.yml');
  const route = { receiver: 'homeostat', group_wait: '0s', group_interval: '1s', group_by: ['...'] };
  const receivers = [{ name: 'homeostat', webhook_configs: webhook === null ? [] : [webhook] }];
  writeFileSync(config, JSON.stringify({ route, receivers, inhibit_rules: inhibitRules }));
  const address = await freeAddress();
  const args = [
    `--config.file=${config}`,
    `--storage.path=${join(folder, 'alertmanager')}`,
    `--web.listen-address=${address}`,
    '--cluster.listen-address=',
  ];
  return serve('prometheus-alertmanager', args, address, 'Listening on');
}

/**
 * A Prometheus that asks its targets every second.
 * @param folder where it keeps what it measured, in `data`
 * @param targets address by name of the job, with the path of its page where that is not `/metrics`
 */
export async function startPrometheus(
  folder: string,
  targets: Readonly<Record<string, string>>,
  { address, webConfig, alerts, flags = [], scrapeConfigs = [], interval = '1s' }: PrometheusMore = {},
): Promise<Served> {
  const jobs = Object.entries(targets).map(([job, target]) => {
    const [address, path = 'metrics'] = target.split('/');
    return { job_name: job, metrics_path: `/${path}`, static_configs: [{ targets: [address] }] };
  });
  const config = join(folder, 'prometheus.yml');
  const global = { scrape_interval: interval, evaluation_interval: alerts === undefined ? '1s' : interval };
  const more = alerts === undefined ? {} : alertingTo(folder, alerts);
  // Every JSON file is a YAML file.
  writeFileSync(config, JSON.stringify({ global, scrape_configs: [...jobs, ...scrapeConfigs], ...more }));
  const listensAt = address ?? (await freeAddress());
  const args = [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(folder, 'data')}`,
    `--web.listen-address=${listensAt}`,
    '--enable-feature=native-histograms',
    // It knows its Alertmanager after the first alerts have fired, and would tell of them again in a minute.
    '--rules.alert.resend-delay=1s',
    ...(webConfig === undefined ? [] : [`--web.config.file=${webConfig}`]),
    ...flags,
  ];
  return serve('prometheus', args, listensAt, 'Server is ready');
}
