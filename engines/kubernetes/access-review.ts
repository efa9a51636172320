import type { KubernetesApi } from '../shared/kube-api.ts';
import type { RbacRule } from './permissions.ts';

/** A permission in one namespace; `''` means cluster-wide. */
export type ScopedPermission = RbacRule & { readonly namespace: string };

/** Asks the API server about the agent itself, which changes nothing. */
export async function selfReview<Status>(
  api: KubernetesApi,
  group: string,
  kind: string,
  signal: AbortSignal,
  more = {},
) {
  const body = { apiVersion: `${group}/v1`, kind, ...more };
  const path = `/apis/${group}/v1/${kind.toLowerCase()}s`;
  return ((await api.request({ method: 'POST', path, body, signal })) as { readonly status: Status }).status;
}

export async function hasKubePermission(
  api: KubernetesApi,
  { group, resource: path, verbs, namespace }: ScopedPermission,
  signal: AbortSignal,
): Promise<boolean> {
  const [resource, subresource] = path.split('/');
  const answers = verbs.map((verb) =>
    selfReview<{ allowed: boolean }>(api, 'authorization.k8s.io', 'SelfSubjectAccessReview', signal, {
      spec: { resourceAttributes: { group, resource, subresource, verb, namespace } },
    }),
  );
  return (await Promise.all(answers)).every(({ allowed }) => allowed);
}
