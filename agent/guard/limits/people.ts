import { type EntityKey, entityKey } from '../../../model/entity.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import type { PastAction } from '../../knowledge/track-record.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { passed, refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';
import { revertedBy } from './reverts.ts';

/** What a person holds, the agent observes and leaves alone: the entity itself and all that belongs to it. */
export function checkHolds(judged: Judged): Check {
  const reached = entitiesReached(judged);
  for (const hold of judged.facts.holds) {
    const leftMs = hold.untilMs - judged.nowMs;
    if (leftMs <= 0 || !reached.has(entityKey(hold.entity))) continue;
    const why = stated('target-held', { target: hold.entity.id, person: hold.personId, leftMs, why: hold.why });
    return refused('holds', 'deny', 'GUARD_HELD', why, leftMs);
  }
  return passed('holds', stated('nothing-held'));
}

/** One change is stamped twice, as an event and in the history, ms apart. */
const sameChangeMs = 250;

/** A person who is changing the same thing wins: the agent stands back for a while. */
export function checkPersonChange(judged: Judged): Check {
  const quietMs = judged.policy.limits.personQuiet;
  const reached = entitiesReached(judged);
  // The change that a revert takes back is no reason to refuse it: `checkReverts` asks instead. A later one is.
  const reverted = judged.actions.flatMap((action) => revertedBy(action, judged.facts.inventory));
  const sinceMs = Math.max(...reverted.map(({ atMs }) => atMs + sameChangeMs));
  let last: PastAction | null = null;
  for (const past of judged.facts.history) {
    if (past.by !== 'person' || past.atMs <= sinceMs || !reached.has(entityKey(past.target))) continue;
    if (last === null || past.atMs >= last.atMs) last = past;
  }
  const elapsedMs = judged.nowMs - (last?.atMs ?? Number.NEGATIVE_INFINITY);
  if (last === null || elapsedMs >= quietMs) return passed('personChange', stated('nobody-changes-it'));
  const change = last.did ?? stated('changed-by-person', { person: null, did: 'other', target: last.target.id });
  const why = stated('left-to-person', { change, agoMs: elapsedMs, untilMs: last.atMs + quietMs });
  return refused('personChange', 'deny', 'GUARD_PERSON_CHANGE', why, quietMs - elapsedMs);
}

/** The targets, the instances that the plan takes, and everything that those belong to. */
function entitiesReached({ actions, blast, facts }: Judged): Set<EntityKey> {
  const { inventory } = facts;
  const index = indexInventory(inventory);
  const reached = new Set<EntityKey>([entityKey({ kind: 'cluster', id: inventory.clusterId })]);
  const addNode = (id: string) => {
    reached.add(`node/${id}`);
    const zoneId = index.nodes.get(id)?.zoneId ?? '';
    reached.add(`zone/${zoneId}`);
    reached.add(`site/${index.zones.get(zoneId)?.siteId ?? ''}`);
  };
  for (const { target } of actions) {
    reached.add(entityKey(target));
    if (target.kind === 'node') addNode(target.id);
  }
  for (const id of blast.instances) {
    reached.add(`instance/${id}`);
    addNode(index.instances.get(id)?.nodeId ?? '');
  }
  for (const id of blast.workloads) reached.add(`workload/${id}`);
  for (const id of blast.replicaGroups) reached.add(`replica-group/${id}`);
  return reached;
}
