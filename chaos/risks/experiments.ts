import type { EntityRef } from '../../model/entity.ts';
import type { FaultName } from '../../model/incident.ts';
import { type PlayedFault, slowdownFactor } from '../../model/simulation/risk.ts';
import type { ClusterSpec } from '../../sim/cluster/spec.ts';
import { nodesIn, workloadsOf } from './cluster-graph.ts';

export interface InjectedFault {
  readonly kind: FaultName;
  readonly target: EntityRef;
  /** In base units; the catalogue has the defaults. */
  readonly params?: Readonly<Record<string, number>>;
}

export interface Experiment extends InjectedFault {
  readonly together?: readonly InjectedFault[];
  readonly alike?: readonly string[];
  /** Set if the faults hit every instance of this workload. */
  readonly workloadId?: string;
  readonly horizonMs?: number;
}

export const faultsOf = (experiment: Experiment): InjectedFault[] => [experiment, ...(experiment.together ?? [])];
export const targetsOf = (experiment: Experiment): EntityRef[] => faultsOf(experiment).map(({ target }) => target);

export function describeExperiment(experiment: Experiment): PlayedFault {
  const { kind, alike = [], params } = experiment;
  const target =
    experiment.workloadId ??
    targetsOf(experiment)
      .map(({ id }) => id)
      .join(' + ');
  return { fault: kind, target, alike, ...(params?.factor !== undefined && { factor: params.factor }) };
}

export const loadOn = (target: EntityRef, factor: number): InjectedFault => ({
  kind: 'load-surge',
  target,
  params: { factor },
});

export const lossFaults = { instance: 'instance-crash', node: 'node-crash', zone: 'zone-loss' } as const;

/** Where load enters the cluster. A queue whose producer gets requests follows those. */
export function loadSources({ workloads, queues }: ClusterSpec): EntityRef[] {
  const isDriven = (queueId: string) =>
    workloads.some(({ produces, requestsPerS }) => produces === queueId && requestsPerS);
  return [
    ...workloads.filter(({ requestsPerS }) => requestsPerS).map(({ id }) => ({ kind: 'workload' as const, id })),
    ...queues
      .filter(({ id, messagesPerS }) => messagesPerS > 0 && !isDriven(id))
      .map(({ id }) => ({ kind: 'queue' as const, id })),
  ];
}

/**
 * One loss for each class of targets. Instances are alike if they have one workload and the same roles in the same
 * quorums; nodes, if they are of one make and zone and host such instances. What the policy names stands alone.
 */
export function losses(cluster: ClusterSpec, kind: keyof typeof lossFaults, policyText: string): Experiment[] {
  const named = new Set(policyText.split(/[\s"',[\]{}]+/));
  const instances = cluster.workloads.flatMap((workload) =>
    (workload.instances ?? []).map(({ id, node }) => {
      const roles = cluster.replicaGroups.map(({ members }) => Math.sign(members.indexOf(id)));
      return { id, node, traits: `${workload.id} ${roles} ${named.has(id) && id}` };
    }),
  );
  const hosted = Map.groupBy(instances, ({ node }) => node);
  const hosts = cluster.nodes.filter(({ id }) => hosted.has(id));
  const targets = {
    instance: instances,
    node: hosts.map(({ id, ...make }) => ({
      id,
      traits: JSON.stringify([
        make,
        named.has(id) && id,
        hosted
          .get(id)
          ?.map(({ traits }) => traits)
          .toSorted(),
      ]),
    })),
    zone: [...new Set(hosts.map(({ zone }) => zone))].map((id) => ({ id, traits: id })),
  }[kind];
  return [...Map.groupBy(targets, ({ traits }) => traits).values()].flatMap(([first, ...others]) =>
    first ? { kind: lossFaults[kind], target: { kind, id: first.id }, alike: others.map(({ id }) => id) } : [],
  );
}

/** Replicas share their code and their dependencies, so they often hang together. */
function hangs(cluster: ClusterSpec, policyText: string): Experiment[] {
  const kind = 'instance-hang';
  const whole = cluster.workloads.flatMap(({ id: workloadId, instances = [] }) => {
    const [first, ...together] = instances.map(({ id }): InjectedFault => ({ kind, target: { kind: 'instance', id } }));
    return first && together.length > 0 ? { ...first, together, workloadId } : [];
  });
  return [...losses(cluster, 'instance', policyText).map((loss): Experiment => ({ ...loss, kind })), ...whole];
}

/** To lose a zone that has one node in use is to lose that node. */
function zoneLosses(cluster: ClusterSpec, policyText: string): Experiment[] {
  const used = new Set(cluster.workloads.flatMap(({ instances = [] }) => instances.map(({ node }) => node)));
  return losses(cluster, 'zone', policyText).filter(
    ({ target }) => nodesIn(cluster, target).intersection(used).size > 1,
  );
}

export function allExperiments(cluster: ClusterSpec, policyText: string): Experiment[] {
  const running = cluster.workloads
    .filter(({ replicas }) => replicas > 0)
    .map(({ id }) => ({ kind: 'workload' as const, id }));
  const dependencies = new Set([
    ...cluster.workloads.flatMap(({ dependsOn }) => dependsOn),
    ...cluster.queues.map(({ broker }) => broker),
    ...cluster.replicaGroups
      .flatMap(({ id }) => workloadsOf(cluster, { kind: 'replica-group', id }))
      .map(({ id }) => id),
  ]);
  const sources = loadSources(cluster);
  return [
    ...(sources.length === 1 ? sources : [{ kind: 'cluster' as const, id: cluster.id }, ...sources]).map((target) =>
      loadOn(target, 2),
    ),
    ...zoneLosses(cluster, policyText),
    ...(['node', 'instance'] as const).flatMap((kind) => losses(cluster, kind, policyText)),
    ...hangs(cluster, policyText),
    ...running
      .filter(({ id }) => dependencies.has(id))
      .map((target): Experiment => ({ kind: 'slow-service', target, params: { factor: slowdownFactor } })),
    ...running.map((target): Experiment => ({ kind: 'bad-deploy', target })),
  ];
}
