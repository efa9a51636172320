import type { Serverless } from '../../../model/capacity/serverless.ts';
import type { KubeObjects } from '../cluster-cache.ts';
import { type KubernetesObject, kubeControllerRefOf, kubeIdOf } from '../objects.ts';
import { isScaledObjectTarget, kedaMinReplicasOf } from './keda.ts';
import {
  knativeDefaultsRef,
  knativeMinReplicasOf,
  knativeRevisionNameOf,
  knativeRevisionTrafficShare,
  knativeServiceNameOf,
} from './knative.ts';
import type { ServerlessMinReplicas } from './resources.ts';

const reported = ({ fieldsFor: _, isMinUnknown: __, isUnreachable: ___, ...minimum }: ServerlessMinReplicas) => minimum;

/** @returns a lookup of how Knative or KEDA scales a workload; it gives undefined if neither scales it to zero */
export function serverlessLookup(
  cluster: KubeObjects,
): (kind: string, controller: KubernetesObject) => Serverless | undefined {
  const inNamespace = ({ metadata }: KubernetesObject) => metadata.namespace;
  const [scaled, routes] = [
    Map.groupBy(cluster.all('scaledobjects'), inNamespace),
    Map.groupBy(cluster.all('routes'), inNamespace),
  ];
  return (kind, controller) => {
    const { namespace, name } = controller.metadata;
    const revisionName = knativeRevisionNameOf(controller);
    if (revisionName === undefined) {
      const object = scaled.get(namespace)?.find((one) => isScaledObjectTarget(one, kind, name));
      const minimum = object && kedaMinReplicasOf(object);
      return minimum ? { ...reported(minimum), serviceId: kubeIdOf(controller), trafficShare: 1 } : undefined;
    }
    const revision = cluster.get('revisions', `${namespace}/${revisionName}`);
    const defaults = cluster.get('configmaps', `${knativeDefaultsRef.namespace}/${knativeDefaultsRef.name}`);
    const isKnown = revision?.metadata.uid === kubeControllerRefOf(controller)!.uid && routes.has(namespace);
    return {
      ...reported(knativeMinReplicasOf(revision ?? controller, defaults)),
      serviceId: `${namespace}/${knativeServiceNameOf(revision ?? controller)}`,
      trafficShare: knativeRevisionTrafficShare(revisionName, routes.get(namespace) ?? []),
      ...(!isKnown && { blocked: 'unreadable' }),
    };
  };
}
