/**
 * Checks that the tick stays within its second with 200 open web UI tabs: a full daemon on 60 simulated nodes, in
 * wall-clock time. Another thread sends the browsers' requests at twice their rate; 200 real browsers would only
 * measure the machine.
 */
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { pino } from 'pino';
import type { Timer } from '../agent/ports.ts';
import { parseConfig } from '../config/config.ts';
import { loadAgentFiles, packageRoot } from '../daemon/agent-files.ts';
import { builtInIntegrations } from '../daemon/integrations.ts';
import { startDaemon } from '../daemon/main.ts';
import { systemTime } from '../daemon/system-clock.ts';
import { type BenchRow, goalRow } from './pair.ts';

const pages = 200;
const paths = [
  '/',
  '/map',
  '/forecast',
  '/stories',
  '/stories/INC-0001',
  '/sources',
  '/week',
  '/entities',
  '/entities?kind=instances',
  '/entity?q=workload/worker',
  '/audit',
];

export async function benchWebUi(seconds = 30): Promise<BenchRow[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-bench-'));
  const sim = { kind: 'sim', scenario: join(import.meta.dirname, 'page.yaml') };
  const file = {
    version: 1,
    cluster: { id: 'bench' },
    policy: join(packageRoot(), 'sim/policy.yaml'),
    integrations: [sim],
    api: { port: 0 },
  };
  const parsed = parseConfig(JSON.stringify(file), join(folder.path, 'homeostat.yaml'), { kinds: builtInIntegrations });
  const loaded = parsed.ok ? loadAgentFiles(parsed.config) : parsed;
  if (!parsed.ok || !loaded.ok) throw new Error(JSON.stringify(loaded));
  const { clock } = systemTime;
  const doneAfterMs: number[] = [];
  const timer: Timer = {
    setAt: (atMs, run) =>
      systemTime.timer.setAt(atMs, () => {
        run();
        doneAfterMs.push(clock.nowMs() - atMs);
      }),
  };
  const daemon = await startDaemon({
    ...loaded.files,
    config: parsed.config,
    logger: pino({ enabled: false }),
    integrations: builtInIntegrations,
    time: { clock, timer },
  });
  try {
    const url = `http://127.0.0.1:${daemon.port}`;
    const signal = AbortSignal.timeout(60_000);
    while (!(await fetch(`${url}/v1/incidents/INC-0001`, { signal })).ok) await sleep(200);
    doneAfterMs.length = 0;
    const [waitsMs] = (await once(new Worker(import.meta.filename, { workerData: { url, seconds } }), 'message')) as [
      number[],
    ];
    const p99 = waitsMs.sort((a, b) => a - b)[Math.floor(0.99 * waitsMs.length)]!;
    return [
      goalRow(
        `PAGE the latest end of a tick or timer beside ${pages} pages`,
        'ms',
        Math.max(...doneAfterMs),
        1_000,
        doneAfterMs.length,
      ),
      goalRow('PAGE p99 of a refresh, beside its period', 'ms', p99, 2_000, waitsMs.length),
    ];
  } finally {
    await daemon.close();
  }
}

async function keepOpen(page: number, { url, seconds }: { url: string; seconds: number }): Promise<number[]> {
  const waitsMs: number[] = [];
  while (waitsMs.length < seconds) {
    const beganMs = performance.now();
    const response = await fetch(url + paths[page % paths.length], {
      headers: { 'accept-language': page % 2 ? 'ko' : 'en' },
    });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    waitsMs.push(performance.now() - beganMs);
    await sleep(1_000);
  }
  return waitsMs;
}

if (!isMainThread)
  parentPort!.postMessage(
    (await Promise.all(Array.from({ length: pages }, (_, page) => keepOpen(page, workerData)))).flat(),
  );
