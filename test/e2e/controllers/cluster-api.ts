import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { ControlPlane } from '../../servers/controllers/control-plane.ts';
import { builtController, installCrds } from '../../servers/controllers/published.ts';
import { until } from '../../servers/until.ts';
import { freePort } from '../fixture/agent.ts';

/* Cluster API's real core controllers and webhooks, managing their own cluster. The infrastructure provider is played. */

export const clusterApiVersion = 'cluster.x-k8s.io/v1beta2';
export const clusterApiPoolLabel = 'node.cluster.x-k8s.io/pool';
const apiGroup = 'infrastructure.cluster.x-k8s.io';
const provided = (kind: string, name: string, rest: object) => ({
  apiVersion: `${apiGroup}/v1`,
  kind,
  metadata: { name },
  ...rest,
});

function providerCrd(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${apiGroup}`, labels: { [clusterApiVersion]: 'v1' } },
    spec: {
      group: apiGroup,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

function publishedWebhooks(folder: string, port: number, caBundle: string): object[] {
  const text = readFileSync(join(folder, 'config/core/config/webhook/manifests.yaml'), 'utf8');
  const configurations = parseAllDocuments(text).map((one) => one.toJS());
  for (const hook of configurations.flatMap(({ webhooks }) => webhooks))
    hook.clientConfig = { url: `https://127.0.0.1:${port}${hook.clientConfig.service.path}`, caBundle };
  return configurations;
}

function ownCluster(plane: ControlPlane): object[] {
  const controlPlaneEndpoint = { host: '127.0.0.1', port: plane.apiPort };
  const status = {
    externalManagedControlPlane: true,
    initialization: { controlPlaneInitialized: true },
  };
  const secret = (name: string, value: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, labels: { 'cluster.x-k8s.io/cluster-name': 'prod' } },
    stringData: { value },
  });
  return [
    secret('prod-kubeconfig', plane.kubectl(['config', 'view', '--flatten'])),
    secret('bootstrap', 'none'),
    provided('LabCluster', 'prod', { spec: {}, status: { initialization: { provisioned: true } } }),
    provided('LabControlPlane', 'prod', { spec: { controlPlaneEndpoint }, status }),
    {
      apiVersion: clusterApiVersion,
      kind: 'Cluster',
      metadata: { name: 'prod' },
      spec: {
        controlPlaneEndpoint,
        infrastructureRef: { apiGroup, kind: 'LabCluster', name: 'prod' },
        controlPlaneRef: { apiGroup, kind: 'LabControlPlane', name: 'prod' },
      },
    },
  ];
}

async function provideMachines(plane: ControlPlane): Promise<void> {
  const path = `/apis/${apiGroup}/v1/namespaces/default/labmachines`;
  for (const { metadata, spec, status } of await plane.list(path)) {
    const [own, providerID] = [`${path}/${metadata.name}`, `lab:///${metadata.name}`];
    if (spec.providerID === undefined)
      await plane.set(own, { '/spec/providerID': providerID, '/status': { initialization: { provisioned: true } } });
    else if (!status.hasBooted && Date.now() - Date.parse(metadata.creationTimestamp) >= 1_000 * spec.bootS) {
      await plane.addNode(metadata.name, {}, { cpu: '4', memory: '16Gi' }, { providerID });
      await plane.set(own, { '/status/hasBooted': true });
    }
  }
}

export async function startClusterApi(plane: ControlPlane) {
  const [folder, certificate, port] = [builtController('cluster-api'), plane.certificate(), await freePort()];
  await installCrds(plane, 'cluster-api');
  plane.apply(
    ...['LabCluster', 'LabControlPlane', 'LabMachine', 'LabMachineTemplate'].map(providerCrd),
    ...publishedWebhooks(folder, port, certificate.caBundle),
  );
  const flags = [`--webhook-cert-dir=${certificate.folder}`, '--diagnostics-address=0'];
  const { log } = plane.startController(join(folder, 'bin/core'), flags, { expose: { [port]: 9443 } });
  await until('Cluster API', () => log().includes('Starting workers'), 180_000).catch(() =>
    Promise.reject(new Error(log())),
  );
  plane.apply(...ownCluster(plane));
  plane.play(() => provideMachines(plane));
}

/** Machines of 4 cores that become nodes after `bootS`. Changing that time starts a rollout. */
export function machineDeployment(name: string, replicas: number, bootS: number): object[] {
  const infrastructureRef = { apiGroup, kind: 'LabMachineTemplate', name: `boots-in-${bootS}` };
  const labels = { [clusterApiPoolLabel]: name };
  const spec = { clusterName: 'prod', bootstrap: { dataSecretName: 'bootstrap' }, infrastructureRef };
  return [
    provided(infrastructureRef.kind, infrastructureRef.name, { spec: { template: { spec: { bootS } } } }),
    {
      apiVersion: clusterApiVersion,
      kind: 'MachineDeployment',
      metadata: { name },
      spec: {
        clusterName: 'prod',
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
      },
    },
  ];
}
