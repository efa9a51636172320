/** Nodes and applications that KWOK simulates, for measurements of large clusters. */
import { until } from '../fixture/until.ts';
import { appManifest, type TestNamespace } from './cluster.ts';

export const podsPerDeployment = 10;

/** The example's own Service range has only 254 addresses. */
export const widerServiceRange = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'ServiceCIDR',
  metadata: { name: 'more' },
  spec: { cidrs: ['10.97.0.0/20'] },
};

/** @param options.kwok which KWOK process simulates it; the example's is `fake` */
export function simulatedNode(name: string, { labels = {}, spec = {}, kwok = 'fake' } = {}): object {
  const resources = { cpu: 32, memory: '128Gi', pods: 110 };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels, annotations: { 'kwok.x-k8s.io/node': kwok } },
    spec,
    status: { allocatable: resources, capacity: resources },
  };
}

/**
 * Returns a Deployment that calls the previous one, and its Service, for which the control plane writes EndpointSlices.
 */
function serviceAt(index: number, pod: object): object[] {
  const name = `app-${index}`;
  const container = {
    ports: [{ name: 'http', containerPort: 8080 }],
    env: [{ name: 'UPSTREAM_URL', value: `http://app-${Math.max(0, index - 1)}:80` }],
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
  };
  // With this label kube-proxy writes no rules for the Service: nothing listens behind it.
  const metadata = { name, labels: { 'service.kubernetes.io/service-proxy-name': 'none' } };
  const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: 'http' }] };
  return [
    appManifest({ name, replicas: podsPerDeployment, pod, container }),
    { apiVersion: 'v1', kind: 'Service', metadata, spec },
  ];
}

/**
 * Starts the Deployments `app-0` and so on with their Services, and waits until all their pods are ready.
 * @param podOf further fields of the pods of a Deployment
 */
export async function startSimulatedApps(
  space: TestNamespace,
  pods: number,
  podOf: (index: number) => object = () => ({}),
): Promise<void> {
  await space.apply(...Array.from({ length: pods / podsPerDeployment }, (_, i) => serviceAt(i, podOf(i))).flat());
  const ready = async () =>
    (await space.get('deployments', '.items[*].status.readyReplicas'))
      .split(' ')
      .reduce((sum, one) => sum + Number(one), 0);
  await until('its pods', 900_000, async () => (await ready()) === pods, undefined, 5_000);
}
