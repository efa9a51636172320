import type { EntityAlias } from '../../model/cluster/entity-alias.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { memoizeWeak, memoizeWeakById } from '../../model/collections/memoize.ts';
import { hostDigest } from '../shared/setting-hosts.ts';
import type { KubeObjects } from './cluster-cache.ts';
import type { CachedConfigMap } from './conditions/shapes.ts';
import { matchesLabelSelector } from './label-selector.ts';
import { type KubernetesObject, type KubeService, kubeIdOf, type WorkloadController } from './objects.ts';

/**
 * The name and address of each Service, as aliases of the workloads behind it, and edges to those from each workload that
 * names the Service in its environment, command, arguments or ConfigMaps.
 */
export function kubeServiceTopology(
  cluster: KubeObjects,
  controllers: readonly WorkloadController[],
): { readonly edges: TopologyEdge[]; readonly aliases: EntityAlias[] } {
  const labelled = controllers.flatMap((controller) =>
    labelKeys(controller, controller.spec.template.metadata?.labels).map((key) => ({ key, controller })),
  );
  const byLabel = Map.groupBy(labelled, ({ key }) => key);
  const workloadsBehind = memoizeWeak((service: KubeService) => {
    const candidates = labelKeys(service, service.spec.selector).map((key) => byLabel.get(key) ?? []);
    const [fewest = []] = candidates.sort((a, b) => a.length - b.length);
    return fewest.map(({ controller }) => controller).filter((one) => selects(service, one));
  });
  const services = new Map(
    cluster
      .all('services')
      .flatMap((service) =>
        [...keysOf(service), ...firstPodKeysOf(service, workloadsBehind(service))].map(
          (key) => [key, service] as const,
        ),
      ),
  );
  const aliases = cluster.all('services').flatMap((service) => {
    const { clusterIP = 'None' } = service.spec;
    const names = [kubeIdOf(service), ...(clusterIP === 'None' || clusterIP === '' ? [] : [clusterIP])];
    return workloadsBehind(service).flatMap((controller) =>
      names.map((name): EntityAlias => ({ name, entity: { kind: 'workload', id: kubeIdOf(controller) } })),
    );
  });
  const edges = controllers.flatMap((controller) => {
    const named = [...(controller.spec.template.hosts ?? []), ...hostsInConfigMaps(cluster, controller)].flatMap(
      (host) => services.get(`${controller.metadata.namespace} ${host}`) ?? services.get(host) ?? [],
    );
    const called = [...new Set(named)].flatMap((service) => {
      const behind = workloadsBehind(service);
      // Prefer workloads with ready pods, so that an idle canary behind the same Service does not count as a
      // dependency.
      const serving = behind.filter(({ status }) => (status.readyReplicas ?? status.numberReady ?? 0) > 0);
      if (behind.includes(controller)) return [];
      return serving.length > 0 ? serving : behind;
    });
    const from = { kind: 'workload', id: kubeIdOf(controller) } as const;
    return called.map(
      (one): TopologyEdge => ({
        kind: 'connects-to',
        from,
        to: { kind: 'workload', id: kubeIdOf(one) },
        source: 'settings',
      }),
    );
  });
  return { edges, aliases };
}

function hostsInConfigMaps(cluster: KubeObjects, { metadata, spec }: WorkloadController): string[] {
  return (spec.template.configMaps ?? []).flatMap((used) => {
    const [name, usedKey] = used.split('/');
    const map = cluster.get('configmaps', `${metadata.namespace}/${name}`) as CachedConfigMap | undefined;
    return Object.entries(map?.hosts ?? {}).flatMap(([key, hosts]) => (key === (usedKey ?? key) ? hosts : []));
  });
}

const labelKeys = ({ metadata }: KubernetesObject, labels: object = {}): string[] =>
  Object.entries(labels).map(([key, value]) => `${metadata.namespace} ${key}=${value}`);

/** Lookup keys of a Service. Its short name resolves only in its own namespace. */
const keysOf = memoizeWeak(({ metadata: { name, namespace }, spec: { clusterIP = 'None' } }: KubeService): string[] => {
  const addresses = clusterIP === 'None' ? [] : [hostDigest(clusterIP)];
  return [`${namespace} ${hostDigest(name)}`, hostDigest(`${name}.${namespace}`), ...addresses];
});

/** A headless Service also gives each pod of a StatefulSet a name. Any list of those has the first. */
const firstPodKeysOf = (service: KubeService, behind: readonly WorkloadController[]): string[] =>
  service.spec.clusterIP === 'None' ? behind.flatMap(({ metadata }) => podKeysOf(service, `${metadata.name}-0`)) : [];

const podKeysOf = memoizeWeakById(({ metadata }: KubeService, pod) => [
  `${metadata.namespace} ${hostDigest(`${pod}.${metadata.name}`)}`,
]);

const selectorOf = memoizeWeak(({ spec }: KubeService) => ({ matchLabels: spec.selector ?? {} }));

function selects(service: KubeService, { spec: { template } }: WorkloadController): boolean {
  const selector = selectorOf(service);
  return (
    Object.keys(selector.matchLabels).length > 0 && matchesLabelSelector(selector, template.metadata?.labels ?? {})
  );
}
