import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { freePort } from '../../e2e/fixture/agent.ts';
import { until } from '../../e2e/fixture/until.ts';
import type { ControlPlane } from './control-plane.ts';
import { reconcileLoop, runningStatus } from './kubelet.ts';
import { builtController, installCrds } from './published.ts';

const namespace = 'knative-serving';
const inSystem = (plural: string) => `/api/v1/namespaces/${namespace}/${plural}`;
/** Endpoints may not be loopback addresses. These are reserved for documentation, and no controller has a route to them. */
const address = (host: number) => `192.0.2.${host}`;

async function configure(plane: ControlPlane, core: string): Promise<void> {
  await plane.post('/api/v1/namespaces', { metadata: { name: namespace } });
  plane.kubectl(['create', '--validate=false', '-f', join(core, 'configmaps')]);
  await plane.post(inSystem('configmaps'), { metadata: { name: 'config-network' } });
  await plane.set(inSystem('configmaps/config-deployment'), { '/data/queue-sidecar-image': 'dev.local/queue:1' });
  await plane.set(inSystem('configmaps/config-autoscaler'), {
    // The module says `devel` where a release has its number.
    '/metadata/labels/app.kubernetes.io~1version': '1.21.2',
    '/data/stable-window': '6s',
    '/data/scale-to-zero-grace-period': '6s',
    // With every request going through the activator, the autoscaler scrapes no pod.
    '/data/target-burst-capacity': '-1',
  });
  await plane.post(inSystem('endpoints'), {
    metadata: { name: 'activator-service' },
    subsets: [{ addresses: [{ ip: address(1) }], ports: [{ name: 'http', port: 8012 }] }],
  });
}

/** Registers the published webhooks by URL, and under other names, since Knative would point its own at a Service. */
async function registerWebhooks(plane: ControlPlane, core: string, port: number): Promise<void> {
  const { folder, caBundle } = plane.certificate();
  const key = readFileSync(join(folder, 'tls.key'), 'base64');
  const data = { 'server-key.pem': key, 'server-cert.pem': caBundle, 'ca-cert.pem': caBundle };
  await plane.post(inSystem('secrets'), { metadata: { name: 'webhook-certs' }, data });
  for (const name of ['defaulting', 'resource-validation']) {
    const published = parse(readFileSync(join(core, `webhooks/${name}.yaml`), 'utf8'));
    published.webhooks[0].clientConfig = { url: `https://127.0.0.1:${port}/${name}`, caBundle };
    plane.apply({ ...published, metadata: { name } });
  }
}

/** The activator's report of the requests in flight, as the protobuf message `WireStatMessages`. */
function statMessage(revision: string, concurrency: number) {
  const field = (number: number, bytes: readonly number[]) => [(number << 3) | 2, bytes.length, ...bytes];
  const text = (number: number, value: string) => field(number, [...Buffer.from(value)]);
  const stat = [...text(1, 'activator'), (2 << 3) | 1, ...new Uint8Array(Float64Array.of(concurrency).buffer)];
  return Uint8Array.from(field(1, [...text(1, 'default'), ...text(2, revision), ...field(3, stat)]));
}

/** Plays the controller of the default ingress class. */
async function admitIngresses(plane: ControlPlane): Promise<void> {
  const path = '/apis/networking.internal.knative.dev/v1alpha1/namespaces/default/ingresses';
  const conditions = ['LoadBalancerReady', 'NetworkConfigured', 'Ready'].map((type) => ({ type, status: 'True' }));
  const balancer = { ingress: [{ meshOnly: true }] };
  for (const { metadata, status } of await plane.list(path)) {
    const { name, generation: observedGeneration, annotations = {} } = metadata;
    const isOwn = annotations['networking.knative.dev/ingress.class']?.startsWith('istio.');
    if (isOwn && status?.observedGeneration !== observedGeneration)
      await plane.set(`${path}/${name}/status`, {
        '/status': { observedGeneration, conditions, publicLoadBalancer: balancer, privateLoadBalancer: balancer },
      });
  }
}

/** Runs Knative's controller, autoscaler and webhook, and plays the activator and the ingress in the namespace `default`. */
export async function startKnative(plane: ControlPlane) {
  const folder = builtController('knative');
  const [core, webhookPort, statsPort] = [join(folder, 'config/config/core'), await freePort(), await freePort()];
  await installCrds(plane, 'knative');
  await configure(plane, core);
  await registerWebhooks(plane, core, webhookPort);
  const env = { SYSTEM_NAMESPACE: namespace, POD_IP: address(2), WEBHOOK_NAME: 'webhook', WEBHOOK_PORT: '8443' };
  const programs = Object.entries({
    webhook: { [webhookPort]: 8443 },
    autoscaler: { [statsPort]: 8080 },
    controller: {},
  }).map(([name, expose]) =>
    plane.startController(join(folder, 'bin', name), [], { env: { ...env, POD_NAME: name }, expose }),
  );
  const log = () => programs.map((one) => one.log().slice(-2_000)).join('\n');
  let pods = 0;
  plane.kubelet.podStatus = (pod) =>
    pod.status.phase === 'Pending' ? { ...runningStatus(pod), podIP: address(10 + pods++) } : null;
  const answers = () => fetch(`http://127.0.0.1:${statsPort}`).then(Boolean, () => false);
  await until('the autoscaler listens', 180_000, answers, log);
  const socket = new WebSocket(`ws://127.0.0.1:${statsPort}`);
  await once(socket, 'open');
  /** Requests in flight, by Revision. */
  const requests = new Map<string, number>();
  const stop = reconcileLoop(async () => {
    await admitIngresses(plane);
    for (const { metadata } of await plane.list('/apis/serving.knative.dev/v1/namespaces/default/revisions'))
      socket.send(statMessage(metadata.name, requests.get(metadata.name) ?? 0));
  });
  return { requests, log, stop: () => stop().then(() => socket.close()) };
}
