import { existsSync, statSync } from 'node:fs';
import { delimiter } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';

/**
 * Loads a kubeconfig, or a list of them as in `KUBECONFIG`. As with kubectl, missing and empty files of a list are
 * skipped, and the first definition of a name wins. The library's own merge refuses all three.
 */
export async function loadKubeconfig(paths: string | undefined): Promise<KubeConfig> {
  const { KubeConfig } = await import('@kubernetes/client-node');
  const merged = new KubeConfig();
  if (!paths) {
    merged.loadFromDefault();
    return merged;
  }
  const listed = existsSync(paths)
    ? []
    : paths.split(delimiter).filter((file) => existsSync(file) && statSync(file).size > 0);
  for (const file of listed.length > 0 ? listed : [paths]) {
    const one = new KubeConfig();
    one.loadFromFile(file);
    // The library looks a name up from the front.
    merged.clusters.push(...one.clusters);
    merged.users.push(...one.users);
    merged.contexts.push(...one.contexts);
    merged.currentContext ||= one.currentContext;
  }
  return merged;
}
