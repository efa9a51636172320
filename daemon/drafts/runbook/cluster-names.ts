import { nearestValueHint } from '../../../agent/policy/lint/invalid-values.ts';
import { aliasesOf, type EntityAlias, idNamed, idsNamed } from '../../../model/cluster/entity-alias.ts';
import type { Instance } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';

/** The part of an inventory that names things. */
export interface ClusterNames {
  readonly workloads: readonly { readonly id: string }[];
  readonly instances: readonly Pick<Instance, 'id' | 'name' | 'workloadId'>[];
  /** Names of images and executables, by workload. */
  readonly programs: ReadonlyMap<string, readonly string[]>;
  readonly aliases?: readonly EntityAlias[];
}

export interface NamedTarget {
  readonly workload: string;
  /** Set if the name means one of several replicas. */
  readonly instance?: string;
  readonly warning?: string;
}

const replicaNumber = /-\d{1,3}$/;

/** What a name in a runbook means in the cluster. Without a cluster, only its form tells. */
export function resolveRunbookName(name: string, cluster: ClusterNames | null): NamedTarget {
  const asWritten = { workload: name.replace(replicaNumber, ''), ...(replicaNumber.test(name) && { instance: name }) };
  if (cluster === null) return asWritten;
  // Compose 1 joined a container's name with underscores.
  for (const spelling of [name, name.replaceAll('_', '-')]) {
    const workload = idNamed([cluster], 'workload', spelling);
    if (workload !== undefined) return { workload };
    const instance = cluster.instances.find(({ id }) => id === idNamed([cluster], 'instance', spelling));
    if (instance === undefined) continue;
    const hasPeers = cluster.instances.some((other) => other !== instance && other.workloadId === instance.workloadId);
    return { workload: instance.workloadId, ...(hasPeers && { instance: instance.id }) };
  }
  const meant = idsNamed([cluster], 'workload', name);
  const known = cluster.workloads.flatMap(({ id }) => namesOf(id, cluster));
  const warning =
    meant.length > 1
      ? t`${name} is ambiguous: it matches ${meant.join(', ')}`
      : `${t`the cluster has no ${name}`}; ${nearestValueHint(name, known)}`;
  return { ...asWritten, warning };
}

const namesOf = (id: string, cluster: ClusterNames) => [id, ...aliasesOf(cluster, { kind: 'workload', id })];

/** The workloads that a text names, in the singular or the plural. */
export function workloadsMentionedIn(text: string, cluster: ClusterNames | null): string[] {
  const words = (text.toLowerCase().match(/[a-z][\w-]+/g) ?? []).flatMap((word) => [word, word.replace(/s$/, '')]);
  return [...new Set(words.flatMap((word) => (cluster && idNamed([cluster], 'workload', word)) ?? []))];
}

export function programsOf(workload: string, cluster: ClusterNames | null): readonly string[] {
  return cluster?.programs.get(workload) ?? [];
}
