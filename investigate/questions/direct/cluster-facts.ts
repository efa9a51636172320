import { indexInventory } from '../../../agent/monitor/inventory-index.ts';
import { replicaGroupsOfQueue, topologyOf } from '../../../agent/monitor/topology.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../../model/entity.ts';
import { type Instance, isInstanceReady, type ReplicaGroup } from '../../../model/inventory.ts';
import { currentDisplayLanguage, t, term } from '../../../model/messages/language.ts';
import { sum } from '../../../model/statistics.ts';
import { roughDuration } from '../../../views/situation/chart.ts';
import { unhealthyWords } from '../vocabulary.ts';
import { askedDecisions, decisionName } from './history.ts';
import {
  askedInstances,
  askedOfKind,
  type DirectAnswer,
  idsText,
  instanceStateText,
  type LiveQuery,
  listText,
  membersOf,
  subjectText,
  unknownAnswer,
} from './query.ts';

/* Answers from the inventory: how many, where, which version, who leads. */

export function instanceDetails(instances: readonly Instance[]): NonNullable<DirectAnswer['details']> {
  return instances
    .toSorted((a, b) => Number(isInstanceReady(a)) - Number(isInstanceReady(b)))
    .map((one) => ({
      from: 'inventory',
      id: `inventory:instance/${one.id}`,
      text: `${one.id}: ${[instanceStateText(one), one.nodeId && t`on host ${one.nodeId}`, one.version && t`version ${one.version}`].filter(Boolean).join(', ')}`,
    }));
}

const noInstances = (query: LiveQuery): DirectAnswer => ({ answer: t`${subjectText(query)} has no instances.` });

/** What the engine reports as wrong with an entity; null if nothing. */
export function stateProblemOf(query: LiveQuery, { kind, id }: EntityRef): string | null {
  const index = indexInventory(query.inventory);
  const [instance, node, job] = [index.instances.get(id), index.nodes.get(id), index.jobs.get(id)];
  if (kind === 'instance' && instance) return isInstanceReady(instance) ? null : instanceStateText(instance);
  if (kind === 'node' && node) return node.state === 'ready' ? null : term(node.state);
  if (kind === 'job' && job) return job.state === 'running' || job.state === 'succeeded' ? null : term(job.state);
  if (kind !== 'workload') return null;
  const ready = index.instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0;
  const desired = index.workloads.get(id)?.desired ?? 0;
  return ready < desired ? t`${ready} of ${desired} ready` : null;
}

function countOfKind(count: number, kind: EntityKind): string {
  return currentDisplayLanguage() === 'en' ? `${count} ${kind}${count === 1 ? '' : 's'}` : `${term(kind)} ${count}`;
}

export function answerCount(query: LiveQuery): DirectAnswer {
  const kind: EntityKind =
    query.kind === 'queue' && query.entities.length > 0 ? 'instance' : (query.kind ?? 'instance');
  const all = askedOfKind(query, kind);
  const keys = new Set(all.map(entityKey));
  const stated = all.flatMap((one) => {
    const problem = stateProblemOf(query, one);
    return problem === null ? [] : { id: one.id, text: `${one.id} (${problem})` };
  });
  const { causes, impacts } = query.situation();
  const diagnosed = [...impacts, ...causes].filter(({ entity }) => keys.has(entityKey(entity)));
  // Instances can all be ready while their workload is at fault.
  const shared = causes.filter(
    ({ entity }) => !keys.has(entityKey(entity)) && query.entities.some(({ id }) => id === entity.id),
  );
  const faulty = new Map(
    [...stated, ...diagnosed.map(({ entity, title }) => ({ id: entity.id, text: title }))].map(({ id, text }) => [
      id,
      text,
    ]),
  );
  const [subject, counted, faults] = [
    subjectText(query),
    countOfKind(all.length, kind),
    listText([...faulty.values(), ...shared.map(({ title }) => title)], '; '),
  ];
  const details = kind === 'instance' ? instanceDetails(askedInstances(query)) : [];
  if (unhealthyWords.test(query.text))
    return {
      answer: t`${faulty.size} of ${counted} of ${subject} with a fault of its own${faults && `; ${faults}`}.`,
      details,
    };
  const names = /\bhow many|\bnumber|\bcount|몇/.test(query.text) ? '' : ` (${idsText(all)})`;
  const ready = ['instance', 'node', 'workload'].includes(kind) ? t`, ${all.length - stated.length} ready` : '';
  return { answer: t`${counted}${names} in ${subject}${ready}${faults && `; ${faults}`}.`, details };
}

export function answerVersion(query: LiveQuery): DirectAnswer {
  const instances = askedInstances(query);
  if (instances.length === 0) return noInstances(query);
  if (query.entities.some(({ kind }) => kind === 'node') || instances.every(({ version }) => version === null))
    return unknownAnswer(t`I cannot tell: no integration reports a version of ${subjectText(query)}.`);
  const parts = [...Map.groupBy(instances, ({ workloadId }) => workloadId)].map(([id, own]) => {
    const versions = [...Map.groupBy(own, ({ version }) => version ?? t`unknown`)];
    const shown = versions.map(([version, { length }]) => (versions.length > 1 ? `${version} × ${length}` : version));
    const previous = indexInventory(query.inventory).workloads.get(id)?.previousVersion;
    const before = previous && versions.every(([version]) => version !== previous) ? t` (before: ${previous})` : '';
    return t`${query.entities[0]?.kind === 'instance' ? idsText(own) : id} runs ${shown.join(', ')}${before}`;
  });
  return { answer: `${listText(parts, '; ')}.`, details: instanceDetails(instances) };
}

export function answerPlacement(query: LiveQuery): DirectAnswer {
  const { entities, inventory, text } = query;
  const { nodes, instances: byId } = indexInventory(inventory);
  const placeOf = (id: string | null) => (id === null ? t`no node` : `${id} (${nodes.get(id)?.zoneId ?? '?'})`);
  const [first] = entities;
  if (first!.kind === 'node' && /\b(where|zone)\b|어디/.test(text))
    return { answer: t`${first!.id} is in ${nodes.get(first!.id)?.zoneId ?? '?'}.` };
  const instances =
    first!.kind === 'queue'
      ? groupsOf(query).flatMap(({ members }) => members.flatMap(({ instanceId }) => byId.get(instanceId) ?? []))
      : askedInstances(query);
  const details = instanceDetails(instances);
  if (instances.length === 0) return noInstances(query);
  const places = entities.filter(({ kind }) => ['node', 'zone', 'site'].includes(kind));
  if (places.length > 0) return { answer: t`${idsText(places)} hosts ${idsText(instances)}.`, details };
  return {
    answer: t`${subjectText(query)} is on ${listText(instances.map(({ nodeId }) => placeOf(nodeId)))}.`,
    details,
  };
}

export function groupsOf(query: LiveQuery): readonly ReplicaGroup[] {
  const { inventory, entities } = query;
  const entity = entities.find(({ kind }) => kind === 'queue') ?? entities[0];
  if (entity === undefined) return inventory.replicaGroups;
  if (entity.kind === 'queue') return replicaGroupsOfQueue(topologyOf(inventory), entity.id);
  if (entity.kind === 'replica-group') return inventory.replicaGroups.filter(({ id }) => id === entity.id);
  const ids = new Set(membersOf(query, entity).map(({ id }) => id));
  return inventory.replicaGroups.filter(({ members }) => members.some(({ instanceId }) => ids.has(instanceId)));
}

export function answerReplication(query: LiveQuery): DirectAnswer {
  const spare = ({ members, quorum }: ReplicaGroup) =>
    members.filter((one) => one.online && one.inSync).length - quorum;
  const parts = groupsOf(query)
    .toSorted((a, b) => spare(a) - spare(b))
    .map((group) => {
      const { id, leaderId, members, quorum } = group;
      if (/\b(lead|primary)|리더/.test(query.text))
        return leaderId === null ? t`No single leader of ${id} is reported` : t`${leaderId} leads ${id}`;
      const behind = members.filter((one) => !one.online || !one.inSync).map(({ instanceId }) => instanceId);
      const counts = t`${members.length - behind.length} of ${members.length} in sync, ${quorum} needed`;
      const state = spare(group) < 0 ? t`${id} has no quorum` : t`${id} has its quorum`;
      return `${state}: ${counts}${behind.length === 0 ? '' : t` (not in sync: ${listText(behind)})`}`;
    });
  if (parts.length === 0) return unknownAnswer(t`No replica group of ${subjectText(query)} is known.`);
  return { answer: `${listText(parts, '; ', 3)}.` };
}

export function answerRestarts(query: LiveQuery): DirectAnswer {
  const restarted = askedInstances(query)
    .filter(({ restarts }) => restarts > 0)
    .toSorted((a, b) => b.restarts - a.restarts);
  const each = restarted.map(({ id, restarts, startedAtMs }) =>
    startedAtMs === null
      ? `${id} × ${restarts}`
      : t`${id} × ${restarts} (last ${roughDuration(query.nowMs - startedAtMs)} ago)`,
  );
  const total = sum(restarted.map(({ restarts }) => restarts));
  const counted = t`Restarts of the present instances of ${subjectText(query)}: ${total}${total > 0 ? `; ${listText(each)}` : ''}.`;
  // An engine's counter starts again when the instance is replaced.
  const own = askedDecisions(query)
    .filter(({ actions }) => actions.size > 0)
    .map(decisionName);
  return { answer: own.length === 0 ? counted : `${t`The agent ran ${listText(own)}.`} ${counted}` };
}

export function answerFullestNodes(query: LiveQuery): DirectAnswer {
  const counts = [...Map.groupBy(askedInstances(query), ({ nodeId }) => nodeId)]
    .filter(([id]) => id !== null)
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([id, { length }]) => `${id}: ${countOfKind(length, 'instance')}`);
  return counts.length === 0 ? noInstances(query) : { answer: `${listText(counts, '; ', 3)}.` };
}

export function answerUptime(query: LiveQuery): DirectAnswer {
  const node = query.entities.find(({ kind }) => kind === 'node');
  const starts = node
    ? [{ id: node.id, startedAtMs: indexInventory(query.inventory).nodes.get(node.id)?.upSinceMs ?? null }]
    : askedInstances(query);
  const known = starts.flatMap(({ id, startedAtMs }) =>
    startedAtMs === null ? [] : { id, ms: query.nowMs - startedAtMs },
  );
  const order = /\b(oldest|longest)\b/.test(query.text) ? -1 : 1;
  const parts = known
    .toSorted((a, b) => order * (a.ms - b.ms))
    .map(({ id, ms }) => t`${id} started ${roughDuration(ms)} ago`);
  if (parts.length === 0) return unknownAnswer(t`No start time of ${subjectText(query)} is known.`);
  return { answer: `${listText(parts, '; ', 3)}.` };
}

export function answerCordons({ inventory }: LiveQuery): DirectAnswer {
  return { answer: t`Cordoned nodes: ${idsText(inventory.nodes.filter(({ cordoned }) => cordoned)) || t`none`}.` };
}
