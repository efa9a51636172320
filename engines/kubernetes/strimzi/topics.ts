import type { ManagedTopic } from '../../../model/cluster/managed-topic.ts';
import { firstValueAtFieldPath } from '../conditions/field-paths.ts';
import type { KubeCustomResource } from '../conditions/snapshot.ts';
import { kubeIdOf } from '../objects.ts';

/** The topics whose settings the Topic Operator reconciles. It writes `status.topicName` once it has taken one over. */
export const strimziTopicsOf = (resources: readonly KubeCustomResource[]): ManagedTopic[] =>
  resources.flatMap((resource) => {
    if (resource.kind !== 'KafkaTopic' || !resource.apiVersion.startsWith('kafka.strimzi.io/')) return [];
    const { annotations = {} } = resource.metadata;
    const topic = firstValueAtFieldPath(resource, 'status.topicName');
    if (annotations['strimzi.io/managed'] === 'false' || annotations['strimzi.io/pause-reconciliation'] === 'true')
      return [];
    return typeof topic === 'string' && topic ? { topic, declaredIn: `KafkaTopic ${kubeIdOf(resource)}` } : [];
  });
