import { KubeApiError, type KubeRequest, type KubernetesApi } from '../shared/kube-api.ts';
import type { Preflight } from '../shared/preflight.ts';

/** A client that sends only reads and server-side dry runs. Any other request ends the preflight. */
export function readOnlyKubeApi(api: KubernetesApi, preflight: Preflight): KubernetesApi {
  const guarded =
    <Answer>(send: (request: KubeRequest) => Promise<Answer>) =>
    (request: KubeRequest): Promise<Answer> => {
      const { method = 'GET', path } = request;
      if (method !== 'GET' && !/[?&]dryRun=All(&|$)/.test(path)) return preflight.stopBeforeWrite();
      return send(request).catch((error) => {
        preflight.noteFailure(error instanceof KubeApiError ? error.status : null);
        throw error;
      });
    };
  return { ...api, request: guarded(api.request), text: guarded(api.text), webSocket: preflight.stopBeforeWrite };
}
