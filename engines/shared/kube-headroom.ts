import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Clock } from '../../agent/ports.ts';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import {
  type Headroom,
  headroomAskedBy,
  headroomOf,
  noResources,
  placeholderSizeOf,
  type Resources,
  scaleResources,
} from '../../model/cluster/resources.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { headroomPlaceholderLabel, type headroomSettings } from './kube-headroom-settings.ts';
import {
  kubeConditionsShape,
  kubeQuantitiesShape,
  medianNodeSize,
  nodeGroupPermissionsFinding,
  parseKubeTimeMs,
  withKubeConflictRetries,
} from './kube-node-groups.ts';
import { parseQuantity } from './kube-quantity.ts';
import { type KubeResourceClient, kubeObjectMetaShape, kubeResourcePath } from './kube-resources.ts';
import type { ActionHandler } from './polled-engine.ts';

const jobType = { apiVersion: 'batch/v1', plural: 'jobs' };
const priorityClassType = { apiVersion: 'scheduling.k8s.io/v1', plural: 'priorityclasses' };

const containerShape = z.object({ resources: z.object({ requests: kubeQuantitiesShape }).prefault({}) });

const jobShape = z.object({
  metadata: kubeObjectMetaShape,
  spec: z.object({
    parallelism: z.number().default(1),
    template: z.object({ spec: z.object({ containers: z.array(containerShape) }) }),
  }),
  status: z
    .object({ ready: z.number().default(0), startTime: z.string().optional(), conditions: kubeConditionsShape })
    .prefault({}),
});
type Job = z.output<typeof jobShape>;

export const taintsShape = z
  .array(z.object({ key: z.string(), value: z.string().optional(), effect: z.string().optional() }))
  .default([]);

/** A node group, with the selector and taints needed to schedule a pod on its nodes. */
export interface NodeGroupPlacement {
  readonly group: Omit<NodeGroup, 'control'>;
  readonly nodeSelector: Readonly<Record<string, string>>;
  readonly taints: z.output<typeof taintsShape>;
}

/**
 * Share of a node's resources that the placeholder for a whole node requests. It leaves room for DaemonSets, but not
 * for a second placeholder.
 */
const shareOfNode = 0.75;

const isFinished = ({ metadata, status }: Job): boolean =>
  metadata.deletionTimestamp !== undefined ||
  status.conditions.some(({ type, status: is }) => is === 'True' && /^(Complete|Failed|FailureTarget)$/.test(type));

/** Set on a Job that reserves cores and bytes: the number of nodes that it counts as, and the size of one. */
const annotations = {
  nodes: 'homeostat.dev/nodes',
  cpu: 'homeostat.dev/node-cpu',
  memory: 'homeostat.dev/node-memory',
};

type Order = { readonly nodes: number } & Partial<Headroom>;

const isSized = ({ metadata }: Job): boolean => /^[1-9]\d{0,4}$/.test(metadata.annotations[annotations.nodes] ?? '');

function reservedBy(job: Job | null | undefined): number {
  if (job == null || isFinished(job) || job.spec.parallelism === 0) return 0;
  return isSized(job) ? Number(job.metadata.annotations[annotations.nodes]) : job.spec.parallelism;
}

function podSizeOf({ spec }: Job): Resources {
  const { cpu, memory } = spec.template.spec.containers[0]?.resources.requests ?? {};
  return scaleResources({ cpuCores: parseQuantity(cpu) ?? 0, memoryBytes: parseQuantity(memory) ?? 0 }, 1);
}

/** Whether the Job's pods are those that the order asks for. They cannot be resized. */
function hasPodsFor(job: Job, order: Order): boolean {
  const room = headroomAskedBy(order);
  if (room === undefined) return !isSized(job);
  return isSized(job) && isDeepStrictEqual(podSizeOf(job), placeholderSizeOf(room));
}

const holds = (job: Job | null, order: Order): boolean =>
  reservedBy(job) === order.nodes &&
  (order.nodes === 0 || (hasPodsFor(job!, order) && job!.spec.parallelism === (order.pods ?? order.nodes)));

/** A reservation is counted and priced in the node size that it began with. */
function reservedNodeSizeOf(job: Job): NodeGroup['nodeSize'] {
  if (!isSized(job)) return scaleResources(podSizeOf(job), 1 / shareOfNode);
  const { [annotations.cpu]: cpu, [annotations.memory]: memory } = job.metadata.annotations;
  return medianNodeSize([{ cpu, memory }]);
}

function requestsFor({ id, nodeSize }: NodeGroupPlacement['group'], order: Order): Record<string, string> {
  const room = headroomAskedBy(order);
  if (room !== undefined) {
    const { cpuCores, memoryBytes } = placeholderSizeOf(room);
    const memory = memoryBytes % 1_024 === 0 ? `${memoryBytes / 1_024}Ki` : `${memoryBytes}`;
    return { cpu: `${cpuCores}`, memory };
  }
  if (nodeSize === null)
    throw new Error(`the node size of ${id} is unknown while it has no node; set it in the configuration`);
  return {
    cpu: `${Math.ceil(1_000 * shareOfNode * nodeSize.cpuCores)}m`,
    memory: `${Math.ceil((shareOfNode * nodeSize.memoryBytes) / 2 ** 20)}Mi`,
  };
}

/**
 * Makes a cluster autoscaler keep spare room, by running low-priority placeholder pods in it. The pods
 * belong to a Job with a deadline, so they expire even if the agent is down.
 */
export class HeadroomReserver {
  readonly #kube: KubeResourceClient;
  readonly #settings: z.output<typeof headroomSettings.placeholders>;
  readonly #provider: string;
  readonly #clock: Clock;

  constructor(
    kube: KubeResourceClient,
    settings: z.output<typeof headroomSettings.placeholders>,
    provider: string,
    clock: Clock,
  ) {
    this.#kube = kube;
    this.#settings = settings;
    this.#provider = provider;
    this.#clock = clock;
  }

  async groups(placements: readonly NodeGroupPlacement[], signal: AbortSignal): Promise<NodeGroup[]> {
    const path = `${kubeResourcePath(jobType, this.#settings.namespace)}?labelSelector=${encodeURIComponent(headroomPlaceholderLabel)}`;
    const jobs = (await this.#kube.get(path, z.object({ items: z.array(jobShape) }), signal))?.items ?? [];
    return placements.map(({ group }) => {
      const job = jobs.find(({ metadata }) => metadata.name === this.#nameOf(group.id));
      const reserved = reservedBy(job);
      const [pod, pods] = reserved > 0 ? [podSizeOf(job!), job!.spec.parallelism] : [noResources, 0];
      const ready = Math.min(pods, job?.status.ready ?? 0);
      return {
        ...group,
        nodeSize: (reserved > 0 && reservedNodeSizeOf(job!)) || group.nodeSize,
        control: { by: 'headroom', reserved },
        reservedReady: Math.floor((reserved * ready) / Math.max(1, pods)),
        headroom: headroomOf(pod, pods),
        headroomReady: scaleResources(pod, ready),
      };
    });
  }

  reserve(
    placements: (signal: AbortSignal) => Promise<readonly NodeGroupPlacement[]>,
  ): ActionHandler<'node-group.reserve'> {
    return withKubeConflictRetries({
      isDone: async ({ spec, signal }) => holds(await this.#job(spec.target.id, signal), spec.params),
      prepare: async ({ spec: { target, params }, generation, signal }) => {
        if ((generation ?? 'headroom') !== 'headroom')
          throw new Error(`${target.id} was changed after the plan was made`);
        const job = await this.#job(target.id, signal);
        if (job !== null && params.nodes === 0) return () => this.#delete(job, signal);
        const placement = (await placements(signal)).find(({ group }) => group.id === target.id);
        if (placement === undefined) throw new Error(`no node group ${target.id} exists`);
        if (params.nodes === 0) return async () => {};
        if (params.nodes > reservedBy(job))
          await this.#assertCanReserve(placement.group, params.nodes - reservedBy(job), signal);
        if (job !== null && !isFinished(job) && hasPodsFor(job, params)) return () => this.#resize(job, params, signal);
        const body = this.#manifest(placement, params);
        return async () => {
          if (job !== null) await this.#delete(job, signal);
          // The name is fixed, so a request that is repeated cannot create a second Job.
          return this.#kube.send({
            method: 'POST',
            path: kubeResourcePath(jobType, this.#settings.namespace),
            body,
            signal,
          });
        };
      },
    });
  }

  async findings(signal: AbortSignal): Promise<IntegrationCheckFinding[]> {
    const { namespace } = this.#settings;
    const verbs = ['create', 'patch', 'delete'];
    const may = await Promise.all(verbs.map((verb) => this.#kube.isAllowed(verb, jobType, namespace, signal)));
    const says = await this.#priorityProblem(signal).catch(({ message }: Error) => message);
    const fix = t`create it with the value -5 and \`preemptionPolicy: Never\`, or install the chart with \`reserveHeadroom: true\``;
    return [
      nodeGroupPermissionsFinding(verbs.flatMap((verb, i) => (may[i] ? [] : `${verb} jobs${t` in ${namespace}`}`))),
      ...(says === null ? [] : [{ result: 'WARN', what: phrase('placeholders'), says, fix } as const]),
    ];
  }

  #nameOf(groupId: string): string {
    const readable = groupId
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, 30);
    return `headroom-${readable}-${hash('sha256', `${this.#provider} ${groupId}`).slice(0, 8)}`;
  }

  async #job(groupId: string, signal: AbortSignal): Promise<Job | null> {
    const job = await this.#kube.get(
      kubeResourcePath(jobType, this.#settings.namespace, this.#nameOf(groupId)),
      jobShape,
      signal,
    );
    if (job === null || headroomPlaceholderLabel in job.metadata.labels) return job;
    throw new Error(`Job ${job.metadata.namespace}/${job.metadata.name} exists and is not the agent's`);
  }

  async #assertCanReserve(
    { id, max, desired }: NodeGroupPlacement['group'],
    more: number,
    signal: AbortSignal,
  ): Promise<void> {
    if (max !== null && desired + more > max)
      throw new Error(`the limits of ${id} allow ${Math.max(0, max - desired)} more nodes; ${more} were requested`);
    const problem = await this.#priorityProblem(signal);
    if (problem !== null) throw new Error(problem);
  }

  /**
   * Checks the PriorityClass value. At 0 or above, placeholders would keep real pods out; below -10 the Cluster
   * Autoscaler adds no node for them.
   */
  async #priorityProblem(signal: AbortSignal): Promise<string | null> {
    const name = this.#settings.priorityClass;
    const found = await this.#kube.get(
      kubeResourcePath(priorityClassType, '', name),
      z.object({ value: z.number() }),
      signal,
    );
    if (found === null) return t`PriorityClass ${name} does not exist`;
    return found.value < 0 && found.value >= -10
      ? null
      : t`PriorityClass ${name} has the value ${found.value}, not -10 to -1`;
  }

  #delete({ metadata: { namespace, name, uid } }: Job, signal: AbortSignal): Promise<unknown> {
    // Delete the Job's pods too; by default the API leaves them running.
    const body = { propagationPolicy: 'Background', preconditions: { uid } };
    return this.#kube.send({ method: 'DELETE', path: kubeResourcePath(jobType, namespace, name), body, signal });
  }

  #resize({ metadata, status }: Job, { nodes, pods }: Order, signal: AbortSignal): Promise<unknown> {
    const nowMs = this.#clock.nowMs();
    const ranS = Math.max(0, Math.round((nowMs - (parseKubeTimeMs(status.startTime) ?? nowMs)) / 1_000));
    const operations = [
      { op: 'add', path: '/spec/parallelism', value: pods ?? nodes },
      ...(pods === undefined
        ? []
        : [{ op: 'add', path: `/metadata/annotations/${annotations.nodes.replace('/', '~1')}`, value: `${nodes}` }]),
      { op: 'add', path: '/spec/activeDeadlineSeconds', value: ranS + 60 * this.#settings.expireMinutes },
    ];
    return this.#kube.patch(jobType, metadata, operations, signal);
  }

  #manifest({ group, nodeSelector, taints: taintsShape }: NodeGroupPlacement, order: Order): object {
    const { id, nodeSize } = group;
    const { priorityClass, image, runAsUser, expireMinutes } = this.#settings;
    const labels = { [headroomPlaceholderLabel]: 'true' };
    const requests = requestsFor(group, order);
    const counted = order.pods !== undefined && {
      [annotations.nodes]: `${order.nodes}`,
      ...(nodeSize && { [annotations.cpu]: `${nodeSize.cpuCores}`, [annotations.memory]: `${nodeSize.memoryBytes}` }),
    };
    const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
    const pod = {
      priorityClassName: priorityClass,
      nodeSelector,
      tolerations: taintsShape.map(({ key, effect }) => ({ key, operator: 'Exists', effect })),
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      securityContext: {
        runAsNonRoot: true,
        ...(runAsUser !== null && { runAsUser }),
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [{ name: 'pause', image, resources: { requests, limits: requests }, securityContext }],
    };
    return {
      apiVersion: jobType.apiVersion,
      kind: 'Job',
      metadata: {
        name: this.#nameOf(id),
        labels,
        annotations: { 'homeostat.dev/idempotent': 'true', 'homeostat.dev/node-group': id, ...counted },
      },
      spec: {
        parallelism: order.pods ?? order.nodes,
        activeDeadlineSeconds: 60 * expireMinutes,
        ttlSecondsAfterFinished: 0,
        // Allow practically unlimited retries, because Kubernetes counts each preempted placeholder pod as a failure of
        // the Job.
        backoffLimit: 1_000_000,
        template: { metadata: { labels }, spec: pod },
      },
    };
  }
}
