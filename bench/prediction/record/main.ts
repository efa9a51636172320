// `node bench/prediction/record/main.ts`: records the programs again, in 40 minutes. It needs root on Debian 12 with
// cgroup v1, Docker, Prometheus, node-exporter, Redis, PostgreSQL 15, Java 17, Maven, Go and pip.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '../../random.ts';
import { startPrometheus } from '../prometheus.ts';
import { type Container, cadvisorLines, Lab, type Replica, replicasOf } from './containers.ts';
import { drive } from './load.ts';
import { buildImage, buildServices, image, run } from './prepare.ts';
import { programs } from './programs.ts';
import { type Failure, saveRecording } from './save.ts';

const lengthS = 36 * 60;
const stepS = 15;

function scrapeConfig(replicas: readonly Replica[], cadvisorPort: number): string {
  const job = (name: string, targets: string[], labels = {}) => ({
    job_name: name,
    static_configs: [{ targets, labels }],
  });
  const hosts = replicas.filter(({ program }) => program.disk).map(({ hostAddress }) => `${hostAddress}:9100`);
  const targetsOf = (name: string): string[] =>
    replicas.filter(({ program }) => program.name === name).map(({ address }) => `${address}:8000`);
  return JSON.stringify({
    global: { scrape_interval: `${stepS}s` },
    scrape_configs: [
      job('cadvisor', [`127.0.0.1:${cadvisorPort}`], { instance: 'cadvisor:8080' }),
      job('node', hosts),
      ...programs.map(({ name }) => job(name, targetsOf(name))),
    ],
  });
}

async function exitOf({ id }: Container): Promise<Omit<Failure, 'name'> | null> {
  const state = JSON.parse(await run('docker', ['inspect', '-f', '{{json .State}}', id]));
  if (state.Running) return null;
  return { atMs: Date.parse(state.FinishedAt), event: state.OOMKilled ? 'OOMKilled' : `exit code ${state.ExitCode}` };
}

async function record(folder: string, lab: Lab, stop: AbortController): Promise<void> {
  const replicas = replicasOf(programs);
  const containers: Container[] = [];
  const cadvisor = createServer((_, response) => {
    response.setHeader('Content-Type', 'text/plain; version=0.0.4').end(containers.flatMap(cadvisorLines).join(''));
  });
  await new Promise<void>((resolve) => cadvisor.listen(0, '127.0.0.1', resolve).unref());
  const config = join(folder, 'prometheus.json');
  writeFileSync(config, scrapeConfig(replicas, (cadvisor.address() as AddressInfo).port));
  await using prometheus = await startPrometheus(config, join(folder, 'tsdb'));
  await lab.open();
  const startS = Math.floor(Date.now() / 1000);
  const failures: Failure[] = [];
  for (const [index, replica] of replicas.entries()) {
    const container = await lab.start(replica);
    containers.push(container);
    void drive(container, seededRandom(index + 1), stop.signal).then((event) => {
      if (event === null) return;
      console.error(`${replica.name}: ${event}`);
      failures.push({ name: replica.name, atMs: Date.now(), event });
    });
  }
  console.error(`recording ${containers.length} containers into ${folder}; Prometheus is at ${prometheus.url}`);
  await sleep((startS + lengthS) * 1000 - Date.now(), null, { signal: stop.signal });
  for (const container of containers) {
    const exit = await exitOf(container);
    if (exit !== null) failures.push({ name: container.name, ...exit });
  }
  await saveRecording(prometheus.url, { startS, lengthS, stepS, failures });
}

const folder = mkdtempSync(join(tmpdir(), 'pred-'));
const lab = new Lab(folder);
const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stop.abort());
try {
  await Promise.all([buildServices(join(folder, 'app')), buildImage(join(folder, 'image'))]);
  await record(folder, lab, stop);
} finally {
  stop.abort();
  await lab.close();
  await run('docker', ['rmi', image]).catch(console.error);
}
// After an error the folder stays, with the samples so far.
rmSync(folder, { recursive: true });
// Connections to the removed containers would keep the process alive.
process.exit();
