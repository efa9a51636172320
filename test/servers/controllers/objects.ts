import type { ObjectMeta } from '../../../engines/kubernetes/objects.ts';
import type { KubeRequest } from '../../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../../engines/shared/kube-connect.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests read the fields of many kinds, which the API server validates.
type Fields = Record<string, any>;

export interface TestObject {
  readonly metadata: ObjectMeta;
  readonly spec: Fields;
  readonly status: Fields;
}

/** Reads and writes objects by their API path, at a fraction of the cost of `kubectl`. */
export async function kubeObjects(kubeconfig: string) {
  const api = await connectToKubernetes({ kubeconfig });
  const ask = <Answer = TestObject>(request: KubeRequest) => api.request(request) as Promise<Answer>;
  return {
    apiPort: Number(new URL(api.server).port),
    get: (path: string) => ask({ path }),
    list: async (path: string) => (await ask<{ items: TestObject[] }>({ path })).items,
    post: (path: string, body: object) => ask({ method: 'POST', path, body }),
    remove: (path: string) => ask({ method: 'DELETE', path }),
    /** @param fields new values, keyed by JSON pointer */
    set: (path: string, fields: Record<string, unknown>) =>
      ask({
        method: 'PATCH',
        path,
        body: Object.entries(fields).map(([at, value]) => ({ op: 'add', path: at, value })),
      }),
  };
}

export type KubeObjects = Awaited<ReturnType<typeof kubeObjects>>;
