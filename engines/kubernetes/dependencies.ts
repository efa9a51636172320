import type { Edge } from '../../model/inventory.ts';
import { remembered } from '../../model/remembered.ts';
import type { Objects } from './cluster.ts';
import { idOf, type Keeper, type KubernetesObject, type Service } from './objects.ts';
import { hostDigest } from './templates.ts';

/** From each workload to those behind the Services that its variables, command or arguments name. */
export function serviceEdges(cluster: Objects, keepers: readonly Keeper[]): Edge[] {
  const labelled = keepers.flatMap((keeper) =>
    labelKeys(keeper, keeper.spec.template.metadata?.labels).map((key) => ({ key, keeper })),
  );
  const byLabel = Map.groupBy(labelled, ({ key }) => key);
  const workloadsBehind = remembered((service: Service) => {
    const candidates = labelKeys(service, service.spec.selector).map((key) => byLabel.get(key) ?? []);
    const [fewest = []] = candidates.sort((a, b) => a.length - b.length);
    return fewest.map(({ keeper }) => keeper).filter((one) => selects(service, one));
  });
  const services = new Map(cluster.all('services').flatMap((one) => keysOf(one).map((key) => [key, one] as const)));
  return keepers.flatMap((keeper) => {
    const named = (keeper.spec.template.hosts ?? []).flatMap(
      (host) => services.get(`${keeper.metadata.namespace} ${host}`) ?? services.get(host) ?? [],
    );
    const called = [...new Set(named)].flatMap((service) => {
      const behind = workloadsBehind(service);
      // An idle canary beside the workload that serves is no dependency.
      const serving = behind.filter(({ status }) => (status.readyReplicas ?? status.numberReady ?? 0) > 0);
      if (behind.includes(keeper)) return [];
      return serving.length > 0 ? serving : behind;
    });
    const from = { kind: 'workload', id: idOf(keeper) } as const;
    return called.map((one): Edge => ({ kind: 'connects-to', from, to: { kind: 'workload', id: idOf(one) } }));
  });
}

const labelKeys = ({ metadata }: KubernetesObject, labels: object = {}): string[] =>
  Object.entries(labels).map(([key, value]) => `${metadata.namespace} ${key}=${value}`);

/** Its short name resolves only in its own namespace. */
const keysOf = remembered(({ metadata: { name, namespace }, spec: { clusterIP = 'None' } }: Service): string[] => {
  const addresses = clusterIP === 'None' ? [] : [hostDigest(clusterIP)];
  return [`${namespace} ${hostDigest(name)}`, hostDigest(`${name}.${namespace}`), ...addresses];
});

function selects({ spec: { selector = {} } }: Service, { spec: { template } }: Keeper): boolean {
  const wanted = Object.entries(selector);
  return wanted.length > 0 && wanted.every(([key, value]) => template.metadata?.labels?.[key] === value);
}
