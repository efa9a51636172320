import type { Serverless } from '../../../model/serverless.ts';
import type { Objects } from '../cluster.ts';
import { controllerOf, idOf, type KubernetesObject } from '../objects.ts';
import { kedaMinimum, scales } from './keda.ts';
import { knativeMinimum, revisionNameOf, serviceNameOf, trafficShare } from './knative.ts';
import type { Minimum } from './resources.ts';

const reported = ({ fieldsFor: _, ...minimum }: Minimum) => minimum;

/** @returns a lookup of how Knative or KEDA scales a workload, which gives undefined where neither takes it to zero */
export function serverlessIn(cluster: Objects): (kind: string, keeper: KubernetesObject) => Serverless | undefined {
  const inNamespace = ({ metadata }: KubernetesObject) => metadata.namespace;
  const [scaled, routes] = [
    Map.groupBy(cluster.all('scaledobjects'), inNamespace),
    Map.groupBy(cluster.all('routes'), inNamespace),
  ];
  return (kind, keeper) => {
    const { namespace, name } = keeper.metadata;
    const revisionName = revisionNameOf(keeper);
    if (revisionName === undefined) {
      const object = scaled.get(namespace)?.find((one) => scales(one, kind, name));
      const minimum = object && kedaMinimum(object);
      return minimum ? { ...reported(minimum), serviceId: idOf(keeper), trafficShare: 1 } : undefined;
    }
    const revision = cluster.get('revisions', `${namespace}/${revisionName}`);
    const isKnown = revision?.metadata.uid === controllerOf(keeper)!.uid && routes.has(namespace);
    return {
      ...reported(knativeMinimum(revision ?? keeper)),
      serviceId: `${namespace}/${serviceNameOf(revision ?? keeper)}`,
      trafficShare: trafficShare(revisionName, routes.get(namespace) ?? []),
      ...(!isKnown && { blocked: 'unreadable' }),
    };
  };
}
