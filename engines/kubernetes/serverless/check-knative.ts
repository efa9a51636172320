import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import { t } from '../../../model/messages/language.ts';
import type { KubernetesApi } from '../../shared/kube-api.ts';
import { kubeCollectionPath } from '../collections.ts';
import type { KubernetesObject } from '../objects.ts';
import { knativeDefaultsRef, knativeReleaseOf } from './knative.ts';

/** Checks that Knative, if it is installed, supports warm-ups. They are optional, so this never fails. */
export async function checkKnative(api: KubernetesApi, signal: AbortSignal): Promise<IntegrationCheckFinding[]> {
  const read = (path: string) =>
    api.request({ path, signal }).then(
      (object) => object as KubernetesObject,
      (error: Error) => error,
    );
  if ((await read('/apis/serving.knative.dev')) instanceof Error) return [];
  const { namespace, name } = knativeDefaultsRef;
  const config = await read(kubeCollectionPath('configmaps', namespace, name));
  const [what, id] = ['Knative', `${namespace}/${name}`];
  const warning = (says: string, fix: string) => [{ result: 'WARN', what, says, fix } as const];
  if (config instanceof Error)
    return warning(
      t`its version and default scale bounds are unknown: ${config.message}`,
      t`for warm-ups, use Knative 1.21 or newer, and let the agent read the ConfigMap ${id}`,
    );
  const release = knativeReleaseOf(config);
  const upgrade = t`for warm-ups, use Knative 1.21 or newer`;
  if (release === null) return warning(t`the labels of the ConfigMap ${id} name no version`, upgrade);
  return release.isOutdated
    ? warning(t`version ${release.version} ignores a changed minimum, so nothing is warmed up`, upgrade)
    : [{ result: 'ok', what, says: t`version ${release.version} supports warm-ups`, fix: null }];
}
