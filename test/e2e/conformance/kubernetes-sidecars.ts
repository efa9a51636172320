import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { ControlPlane } from '../../servers/controllers/control-plane.ts';

const unlimited = { name: 'sidecar', image: 'sidecar:1' };
const limited = { ...unlimited, resources: { requests: { memory: '128Mi' }, limits: { cpu: '2', memory: '1G' } } };
const native = { ...limited, restartPolicy: 'Always' };

/** By the pod's label `inject`. */
const injections: Record<string, object> = {
  first: { op: 'add', path: '/spec/containers/0', value: limited },
  unlimited: { op: 'add', path: '/spec/containers/-', value: unlimited },
  native: { op: 'add', path: '/spec/initContainers', value: [native] },
};

/** The fields of a pod template that give its pods a sidecar. */
export const sidecars = {
  declared: { 'spec/containers/-': limited },
  native: { 'spec/initContainers': [native] },
  injected: { 'metadata/labels/inject': 'first' },
  'injected unlimited': { 'metadata/labels/inject': 'unlimited' },
  'injected native': { 'metadata/labels/inject': 'native' },
};
export type Sidecar = keyof typeof sidecars;

interface AdmissionReview {
  readonly request: {
    readonly uid: string;
    readonly object: { readonly metadata: { readonly labels: { readonly inject: string } } };
  };
}

/** A mutating webhook, as a service mesh has. */
export async function startSidecarInjector(plane: ControlPlane, opened: AsyncDisposableStack): Promise<void> {
  const { folder, caBundle } = plane.certificate();
  const [key, cert] = ['tls.key', 'tls.crt'].map((name) => readFileSync(join(folder, name)));
  const server = createServer({ key, cert }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as AdmissionReview;
    const patch = btoa(JSON.stringify([injections[request.object.metadata.labels.inject]]));
    const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch };
    outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ ...review, response }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  opened.defer(() => server.close().closeAllConnections());
  const webhook = {
    name: 'sidecars.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    objectSelector: { matchExpressions: [{ key: 'inject', operator: 'Exists' }] },
    clientConfig: { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, caBundle },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
  };
  await plane.post('/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations', {
    metadata: { name: 'sidecars' },
    webhooks: [webhook],
  });
}
