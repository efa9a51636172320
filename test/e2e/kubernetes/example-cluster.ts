import { existsSync } from 'node:fs';
import { afterAll, beforeAll } from 'vitest';
import { isNightly } from '../fixture/nightly.ts';
import { adminShell, exampleDir, kubeconfig } from './cluster.ts';

/**
 * Uses the example's cluster: a real control plane and a real node, built on first start. A running cluster is reused
 * and left running.
 * @param options.needsMetrics whether to add a metrics-server, which takes minutes to build
 */
export function useExampleCluster({ needsMetrics = isNightly } = {}): void {
  const wasUp = existsSync(kubeconfig);
  beforeAll(async () => {
    await adminShell(`${exampleDir}/build helm; ${exampleDir}/up`);
    if (needsMetrics) await adminShell(`${exampleDir}/metrics`);
  }, 3_600_000);
  afterAll(async () => void (wasUp || (await adminShell(`${exampleDir}/down`))));
}
