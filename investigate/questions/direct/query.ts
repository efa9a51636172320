import { indexInventory } from '../../../agent/monitor/inventory-index.ts';
import { consumersOf, topologyOf } from '../../../agent/monitor/topology.ts';
import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import { type Instance, type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import type { SuggestedNextStep } from '../../../model/investigation/investigation.ts';
import type { ToolName } from '../../../model/investigation/investigation-tools.ts';
import { t, term } from '../../../model/messages/language.ts';
import type { WhatIfQuestion, WhatIfResult } from '../../../model/simulation/risk.ts';
import type { AgentApi } from '../../../views/agent-api.ts';
import { instancesOfEntity } from '../../../views/impact.ts';
import { isInNamespace } from '../../../views/query/names.ts';
import type { QueryContext } from '../../../views/query/query-context.ts';
import type { Situation } from '../../../views/situation/types.ts';
import type { QuestionSlots } from '../slots.ts';

/** What only a running agent can say. */
export type LiveQueries = Pick<AgentApi, 'status' | 'explainPolicy' | 'policyMatrix' | 'whatIf'> & {
  readonly simulated?: ((question: WhatIfQuestion) => WhatIfResult) | undefined;
};

export type RecordQuery = QuestionSlots & QueryContext;
export type LiveQuery = RecordQuery & LiveQueries & { readonly inventory: Inventory; situation(): Situation };

export interface DirectAnswer {
  /** Restates its subject, so that a misread question shows. Never quotes logs. */
  readonly answer: string;
  readonly details?: readonly { readonly from: ToolName; readonly id: string; readonly text: string }[];
  readonly nextSteps?: readonly SuggestedNextStep[];
  /** The answer is that the agent cannot tell. */
  readonly isUnknown?: true;
  /** A safety limit objects to the action in question. */
  readonly isHarmful?: boolean;
}

export const unknownAnswer = (answer: string): DirectAnswer => ({ answer, isUnknown: true });

export function listText(items: readonly string[], separator = ', ', shownMax = 6): string {
  const distinct = [...new Set(items)];
  const rest = distinct.length - shownMax;
  return [...distinct.slice(0, shownMax), ...(rest > 0 ? [t`and ${rest} more`] : [])].join(separator);
}

export const idsText = (items: readonly { readonly id: string }[]): string => listText(items.map(({ id }) => id));

/** The instances of a queue are its consumers. */
export function membersOf({ inventory }: LiveQuery, entity: EntityRef): readonly Instance[] {
  const { instancesOfWorkload, jobs } = indexInventory(inventory);
  if (entity.kind === 'job') return instancesOfWorkload.get(jobs.get(entity.id)?.workloadId ?? '') ?? [];
  if (entity.kind !== 'queue') return instancesOfEntity(inventory, entity);
  return consumersOf(topologyOf(inventory), entity.id).flatMap(({ id }) => instancesOfWorkload.get(id) ?? []);
}

/** Names of one kind add up, and kinds narrow each other: "workers and brokers on node-1". */
export function askedInstances(query: LiveQuery): readonly Instance[] {
  const sets = [...Map.groupBy(query.entities, ({ kind }) => kind).values()].map(
    (alike) => new Set(alike.flatMap((one) => membersOf(query, one)).map(({ id }) => id)),
  );
  return query.inventory.instances.filter(
    ({ id }) => sets.every((set) => set.has(id)) && isInScope(query, { kind: 'instance', id }),
  );
}

export function askedOfKind(query: LiveQuery, kind: EntityKind): EntityRef[] {
  const { inventory, entities } = query;
  const named = entities.filter((one) => one.kind === kind);
  if (named.length > 0) return named;
  const instances = askedInstances(query);
  const used = new Set(instances.flatMap(({ nodeId, workloadId }) => [nodeId, workloadId]));
  const isUsed = ({ id }: { id: string }) => entities.length === 0 || used.has(id);
  const lists: Partial<Record<EntityKind, readonly { id: string }[]>> = {
    instance: instances,
    node: inventory.nodes.filter((one) => isUsed(one) || entities.some(({ id }) => id === one.zoneId)),
    workload: inventory.workloads.filter(isUsed),
    queue: inventory.queues,
    job: inventory.jobs,
    zone: inventory.zones,
  };
  return (lists[kind] ?? []).map(({ id }) => ({ kind, id })).filter((one) => isInScope(query, one));
}

export function isInScope({ namespace }: QuestionSlots, entity: EntityRef): boolean {
  return namespace === null || entity.kind === 'node' || isInNamespace(entity, namespace);
}

export function subjectText({ entities, namespace }: QuestionSlots): string {
  return idsText(entities) || (namespace ?? t`the cluster`);
}

export function instanceStateText(one: Instance): string {
  return one.state === 'running' && !isInstanceReady(one) ? t`not ready` : term(one.state);
}
