import type { EngineLatency } from './engine-latency.ts';
import type { KubeRequest, KubernetesApi } from './kube-api.ts';

/** A kubelet or an aggregated API answers the other paths, and one that hangs says nothing about the API server. */
const isOwnPath = (path: string): boolean =>
  /^\/(readyz|api\/v1\/|apis\/apps\/)/.test(path) && !/\/(proxy\/|log\?)/.test(path);

/** A client that measures how long the API server takes to answer. */
export function measuredKubeApi(api: KubernetesApi, latency: EngineLatency): KubernetesApi {
  const measured =
    <Answer>(send: (request: KubeRequest) => Promise<Answer>) =>
    (request: KubeRequest) =>
      isOwnPath(request.path) ? send(request).finally(latency.begin()) : send(request);
  return { ...api, latency, request: measured(api.request), text: measured(api.text) };
}

/** The deadline for `requests` in a row. It is fixed if the client does not measure, as in a scan. */
export function kubeDeadline({ latency }: KubernetesApi, baseMs: number, requests = 1): AbortSignal {
  return latency?.deadline(baseMs, requests) ?? AbortSignal.timeout(baseMs);
}
