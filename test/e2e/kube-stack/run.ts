/**
 * The agent beside a real Prometheus and Alertmanager that are set up like kube-prometheus-stack: `run.ts [PODS]`, 5,000 by
 * default. Exits with 1 unless it has every pod, two weeks of each one's memory, and each alert on its object.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { startStack } from '../../fixtures/kube-stack/stack.ts';

const pods = Number(process.argv[2] ?? 5_000);
const stack = await startStack({ pods, interval: '30s', replicas: [{}] });
try {
  // In a process of its own, so that the exporters do not count as its CPU and memory; with the image's settings.
  const env = { ...process.env, NODE_OPTIONS: '--max-semi-space-size=4', MALLOC_ARENA_MAX: '2' };
  const args = [join(import.meta.dirname, 'measured-agent.ts'), stack.url, stack.alertmanagerUrl, String(pods)];
  const [code] = await once(spawn(process.execPath, args, { env, stdio: 'inherit' }), 'exit');
  process.exitCode = code ?? 1;
} finally {
  await stack.stop();
}
