import { z } from 'zod';
import type { EdgeKind, TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { InventoryPart, Queue } from '../../../model/inventory.ts';
import { promqlSelectorsIn } from '../promql-selectors.ts';

const text = z.string().trim().min(1);

export const declaredQueueSchema = z.strictObject({
  id: text.describe('name of the queue'),
  depth: text.describe('PromQL query for the number of waiting messages'),
  enqueued: text.optional().describe('PromQL query for the messages that arrive per second'),
  dequeued: text.optional().describe('PromQL query for the messages that are consumed per second'),
  consumers: z.array(text).min(1).describe('workloads that consume from the queue'),
  producers: z.array(text).optional().describe('workloads that produce to the queue'),
  broker: text.optional().describe('workload that stores the queue'),
});

export type DeclaredQueue = z.output<typeof declaredQueueSchema>;

const matchersOf = memoizeWeak(({ depth }: DeclaredQueue) =>
  promqlSelectorsIn(depth).flatMap(({ matchers }) => matchers),
);

/** The queues that an exporter may mean by a name: their id, or a label value in their `depth` query. */
export function queuesNamed(queues: readonly DeclaredQueue[], name: string): DeclaredQueue[] {
  const selects = (queue: DeclaredQueue) =>
    matchersOf(queue).some(({ label, value }) => label !== 'job' && value === name);
  return queues.filter((queue) => queue.id === name || selects(queue));
}

/** Whether two names are equal, but for a project or a namespace before one of them. */
export function isSameServiceName(a: string, b: string): boolean {
  return a === b || [...'-_/:'].some((separator) => a.endsWith(separator + b) || b.endsWith(separator + a));
}

/** Adds the declared queues with their edges, and the queues that custom series measure. */
export function withDeclaredQueues(
  part: InventoryPart,
  queues: readonly DeclaredQueue[],
  measured: readonly EntityRef[],
): InventoryPart {
  const ids = new Set([...queues, ...measured.filter(({ kind }) => kind === 'queue')].map(({ id }) => id));
  if (ids.size === 0) return part;
  for (const { id } of part.queues ?? []) ids.delete(id);
  const added = [...ids].map((id): Queue => ({ id, kind: 'task-queue', consumerPaused: false }));
  return {
    ...part,
    queues: [...(part.queues ?? []), ...added],
    edges: [...(part.edges ?? []), ...queues.flatMap(edgesOf)],
  };
}

function edgesOf({ id, consumers, producers = [], broker }: DeclaredQueue): TopologyEdge[] {
  const queue: EntityRef = { kind: 'queue', id };
  const workload = (name: string): EntityRef => ({ kind: 'workload', id: name });
  const edge = (from: EntityRef, kind: EdgeKind, to: EntityRef) => ({ kind, from, to });
  return [
    ...consumers.map((name) => edge(workload(name), 'consumes-from', queue)),
    ...producers.map((name) => edge(workload(name), 'produces-to', queue)),
    ...(broker === undefined ? [] : [edge(queue, 'depends-on', workload(broker))]),
  ];
}
