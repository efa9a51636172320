/**
 * Measures the agent's resource use on the example's cluster: as it is, with 1,000 more pods, and with 10,000. Exits
 * with 1 above 256 MiB for the second, or above 450 MB or 0.1 cores for the third. `--largest` measures only the third.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubeCollectionPath } from '../../../engines/kubernetes/collections.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';
import { adminShell, exampleDir, kubeconfig, TestNamespace } from './cluster.ts';
import { simulatedNode, startSimulatedApps, widerServiceRange } from './simulated-apps.ts';
import { startKubernetesAgent } from './start-agent.ts';

// The same memory settings as in the container image.
Object.assign(process.env, { NODE_OPTIONS: '--max-semi-space-size=4', MALLOC_ARENA_MAX: '2' });
const [warmS, measuredS, ticksPerS] = [20, 120, 100];
const podsPer = { node: 100, namespace: 1_000 };

interface Usage {
  readonly peakMB: number;
  readonly cores: number;
}

/** Measures the agent while one pod changes every 2 s, so that it keeps rebuilding its inventory. */
async function measure(changing?: TestNamespace): Promise<Usage> {
  const pods = (await changing?.get('pods', '.items[*].metadata.name'))?.split(' ') ?? [];
  await using agent = await startKubernetesAgent({ kubelets: 'none' });
  const proc = (name: string) => readFileSync(`/proc/${agent.pid}/${name}`, 'utf8');
  const usedTicks = () =>
    proc('stat')
      .split(' ')
      .slice(13, 15)
      .reduce((sum, ticks) => sum + Number(ticks), 0);
  await sleep(1_000 * warmS);
  const [before, startMs] = [usedTicks(), Date.now()];
  for (let step = 1; Date.now() - startMs < 1_000 * measuredS; step += 1) {
    const path = kubeCollectionPath('pods', changing?.name ?? '', pods[step]);
    const body = [{ op: 'add', path: '/metadata/labels/changed', value: String(startMs) }];
    await Promise.all([sleep(2_000), changing && api.request({ method: 'PATCH', path, body })]);
  }
  const cores = (usedTicks() - before) / ticksPerS / ((Date.now() - startMs) / 1_000);
  const peakKiB = Number(/VmHWM:\s+(\d+)/.exec(proc('status'))![1]);
  return { peakMB: Math.round(peakKiB / 976.6), cores: Number(cores.toFixed(3)) };
}

/** A namespace with its nodes, workloads and Services. */
async function addNamespace(): Promise<TestNamespace> {
  const space = await TestNamespace.create();
  const names = Array.from({ length: podsPer.namespace / podsPer.node }, (_, i) => `${space.name}-${i}`);
  await space.apply(...names.map((name) => simulatedNode(name)));
  await startSimulatedApps(space, podsPer.namespace, (i) => ({ nodeName: names[i % names.length] }));
  return space;
}

const isLargestOnly = process.argv.includes('--largest');
// Raise the node grace period: a control plane that creates so many pods on a small machine processes heartbeats late.
await adminShell(`${exampleDir}/down; NODE_GRACE_S=300 ${exampleDir}/up`);
const api = await connectToKubernetes({ kubeconfig });
try {
  const alone = isLargestOnly ? undefined : await measure();
  const first = await addNamespace();
  const thousand = isLargestOnly ? undefined : await measure(first);
  await first.apply(widerServiceRange);
  for (let pods = podsPer.namespace; pods < 10_000; pods += podsPer.namespace) await addNamespace();
  const tenThousand = await measure(first);
  console.table(isLargestOnly ? { tenThousand } : { alone, thousand, tenThousand });
  process.exitCode = (thousand?.peakMB ?? 0) <= 268 && tenThousand.peakMB <= 450 && tenThousand.cores <= 0.1 ? 0 : 1;
} finally {
  await adminShell(`${exampleDir}/down`);
}
