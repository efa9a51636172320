import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { LocalSearch } from '../../agent/integration.ts';
import { t } from '../../model/messages/language.ts';
import { loadKubeconfig } from '../shared/load-kubeconfig.ts';

/** The cluster that `connectToKubernetes` reaches by default. Only files are read. */
export async function findKubeconfig(
  { KUBECONFIG, HOME, KUBERNETES_SERVICE_HOST }: Readonly<Record<string, string | undefined>>,
  workDir: string,
): Promise<LocalSearch> {
  const found = (title: string, sources = {}) => ({ stacks: [{ title, sources, isDefault: true }] });
  if (KUBERNETES_SERVICE_HOST !== undefined && KUBECONFIG === undefined)
    return found(t`the Kubernetes cluster of this pod`);
  const named = KUBECONFIG || join(HOME ?? '~', '.kube', 'config');
  const kubeconfig = [...new Set([named, ...named.split(delimiter).filter(Boolean)])]
    .map((path) => resolve(workDir, path))
    .filter(existsSync)
    .join(delimiter);
  if (kubeconfig === '') return { whyNone: t`No kubeconfig at ${named}.` };
  // A damaged file counts as found, so that its scan fails with the reason instead of reading another stack.
  const config = await loadKubeconfig(kubeconfig).catch(() => null);
  if (config === null) return found(t`a kubeconfig that cannot be read`, { kubeconfig });
  if (!config.currentContext) return { whyNone: t`No current context in ${named}.` };
  return found(t`Kubernetes context ${config.currentContext}`, { kubeconfig });
}
