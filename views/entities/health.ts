import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { modelAnswerOf } from '../../agent/knowledge/model-answer.ts';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import type { Job } from '../../model/cluster/job.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { ClusterNode, Instance, Inventory, ReplicaGroup } from '../../model/inventory.ts';
import { phrase, term, translated } from '../../model/messages/language.ts';
import type { EntitySources } from './sources.ts';
import { type EntityHealth, healthLevels } from './types.ts';

export type Standing = readonly [health: EntityHealth, state: string];

const stateTexts = new Map<string, string>([
  ['stale', phrase('no recent data')],
  ['anomalous', phrase('anomalous')],
  ['trend-to-limit', phrase('nearing its limit')],
  ['bad-work', phrase('unhealthy')],
  ['bad-deploy', phrase('bad deploy')],
  ['degraded', phrase('degraded')],
  ['down', phrase('none ready')],
  ['healthy', phrase('healthy')],
  ['idle', phrase('scaled to zero')],
  ['disconnected', phrase('disconnected')],
  ['offline', phrase('replica offline')],
  ['out-of-sync', phrase('out of sync')],
  ['no-quorum', phrase('no quorum')],
  ['pressure', phrase('short of resources')],
  ['rollout-rolling', phrase('rolling out')],
  ['rollout-paused', phrase('rollout paused')],
  ['rollout-stuck', phrase('rollout stuck')],
]);

export const entityStateText = (state: string): string =>
  stateTexts.has(state) ? translated(stateTexts.get(state)!) : term(state);

export const healthRank = (health: EntityHealth): number => healthLevels.indexOf(health);

/** The first of the worst. */
export const worstOf = (first: Standing, ...others: readonly (Standing | undefined)[]): Standing =>
  others.reduce<Standing>((worst, one) => (one && healthRank(one[0]) < healthRank(worst[0]) ? one : worst), first);

/** The worse health, under the name that says most. */
export function withFinding(own: Standing, found: Standing | undefined): Standing {
  if (found === undefined) return own;
  if (found[1] === 'anomalous' && own[0] !== 'ok') return [worstOf(own, found)[0], own[1]];
  return own[1] === 'degraded' ? worstOf(found, own) : worstOf(own, found);
}

function isSameService(inventory: Inventory, a: EntityRef, b: EntityRef): boolean {
  const serviceOf = ({ id }: EntityRef) => indexInventory(inventory).instances.get(id)?.workloadId ?? id;
  return serviceOf(a) === serviceOf(b);
}

/** What replica groups, diagnoses and signals say about entities, beyond their own state. */
export const findingsOf = memoizeWeak(({ knowledge, inventory }: EntitySources): ReadonlyMap<string, Standing> => {
  const found = new Map<string, Standing>();
  const add = (entity: EntityRef, standing: Standing) =>
    found.set(entityKey(entity), worstOf(found.get(entityKey(entity)) ?? standing, standing));
  for (const { members, hiddenBy } of inventory.replicaGroups) {
    for (const { instanceId: id, online, inSync, drained } of hiddenBy === undefined ? members : []) {
      if (!drained && !(online && inSync))
        add({ kind: 'instance', id }, online ? ['warning', 'out-of-sync'] : ['critical', 'offline']);
    }
  }
  const signals = [...knowledge.signals.values()].filter(({ severity }) => severity !== 'info');
  for (const { id, severity, signalIds } of openListedIncidents(knowledge)) {
    const cause = knowledge.diagnoses.get(id)?.causes[0];
    const culprit = modelAnswerOf(knowledge, id)?.culprit;
    // Once the model has blamed another workload, the guess of the rules marks nothing.
    if (cause && culprit && !isSameService(inventory, cause.entity, culprit)) continue;
    if (cause && signalIds.some((one) => knowledge.signals.has(one)))
      add(cause.entity, [severity <= 2 ? 'critical' : 'warning', cause.kind]);
  }
  for (const { entity, severity, kind, condition } of signals) {
    // A starved worker looks hung, so it takes a diagnosis to name an instance's fault.
    const isSymptom = entity.kind === 'instance' && condition === undefined && kind !== 'trend-to-limit';
    const isCritical = severity === 'critical' && !isSymptom;
    add(entity, isCritical ? ['critical', condition?.type ?? kind] : ['warning', condition?.type ?? 'anomalous']);
  }
  return found;
});

export function instanceStanding({ state, ready, networkAttached, unreadyByDesign, stoppedBy }: Instance): Standing {
  if (state === 'unknown') return ['unknown', state];
  if (state === 'crash-looping' || state === 'evicted') return ['critical', state];
  if (state === 'stopped') return [stoppedBy === 'operator' ? 'warning' : 'critical', state];
  if (state !== 'running') return [unreadyByDesign ? 'ok' : 'warning', state];
  if (!networkAttached) return ['critical', 'disconnected'];
  return ready === false && !unreadyByDesign ? ['warning', 'not-ready'] : ['ok', state];
}

export function nodeStanding({ state, transition, shortOf, cordoned }: ClusterNode): Standing {
  if (transition !== undefined) return ['ok', transition];
  if (state === 'not-ready') return ['critical', state];
  if (state === 'unknown') return ['unknown', state];
  if (shortOf?.length) return ['warning', 'pressure'];
  return cordoned && state === 'ready' ? ['warning', 'cordoned'] : ['ok', state];
}

export const jobStanding = ({ state }: Job): Standing => [
  state === 'failed' ? 'critical' : state === 'unknown' ? 'unknown' : 'ok',
  state,
];

export const inSyncCount = ({ members }: ReplicaGroup): number =>
  members.filter(({ online, inSync }) => online && inSync).length;

export function groupStanding(group: ReplicaGroup): Standing {
  if (group.hiddenBy !== undefined) return ['unknown', 'unknown'];
  const count = inSyncCount(group);
  if (count < group.quorum) return ['critical', 'no-quorum'];
  return count < group.members.filter(({ drained }) => !drained).length ? ['warning', 'degraded'] : ['ok', 'healthy'];
}

/** A whole is critical only if most of its parts are. */
export function standingOfParts(parts: readonly { readonly health: EntityHealth }[]): Standing {
  if (parts.every(({ health }) => health === 'ok')) return ['ok', 'healthy'];
  if (parts.every(({ health }) => health === 'ok' || health === 'unknown')) return ['unknown', 'unknown'];
  return [
    2 * parts.filter(({ health }) => health === 'critical').length > parts.length ? 'critical' : 'warning',
    'degraded',
  ];
}
