import type { ActionSpec } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { isPage, isPatching, type Plan } from '../../../model/plan.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { passed, refused } from '../check.ts';
import type { ClusterFacts } from '../facts.ts';
import { givesBack } from '../giving-back.ts';
import { type Judged, prepare } from '../guard-input.ts';
import { takenBy } from '../taken.ts';
import { inFlightInScope } from './scope.ts';
import { surgeOf } from './surge.ts';
import { isolatesUnserved } from './unserved.ts';

/** Distinct targets of this plan and of plans in flight. */
export function checkTargetsAtOnce(judged: Judged): Check {
  const { plan, actions, policy, purpose } = judged;
  const own = purpose === 'undo' ? actions : plan.steps.map((step) => step.action);
  const isRecovery = givesBack(judged);
  // A page about an outage must not take the place of a start.
  const others = inFlightInScope(judged).filter((other) => !isRecovery || !isPage(other));
  // A host that is patched is one target, together with its units and groups.
  const targetsOf = (one: Plan, its: readonly ActionSpec[]) =>
    isPatching(one) ? [one.cause.entity] : its.map(({ target }) => target);
  const inFlight = others.flatMap((other) =>
    targetsOf(
      other,
      other.steps.map((step) => step.action),
    ),
  );
  const targets = new Set([...targetsOf(plan, own), ...inFlight].map(entityKey)).size;
  const max = policy.limits.targetsAtOnce;
  const numbers = stated('targets-at-once', { targets, max });
  if (targets <= max) return passed('limits.targetsAtOnce', numbers);
  const waitsItsTurn = isRecovery && new Set(own.map(({ target }) => entityKey(target))).size <= max;
  return refused('limits.targetsAtOnce', 'deny', 'GUARD_TARGETS_AT_ONCE', numbers, waitsItsTurn ? turnAgainMs : null);
}

/** When to look again whether the plans in flight have ended, ms. */
const turnAgainMs = 2_000;

/** Share of any one workload taken from its healthy members, work in flight included. */
export function checkCapacityAtOnce(judged: Judged): Check {
  const maxRatio = judged.policy.limits.capacityAtOnce;
  let largest = 0;
  for (const { workload, lost, inFlight } of lostByWorkload(judged)) {
    largest = Math.max(largest, (lost + inFlight) / Math.max(1, workload.desired));
  }
  const numbers = stated('capacity-at-once', { ratio: largest, maxRatio });
  if (largest <= maxRatio) return passed('limits.capacityAtOnce', numbers);
  return refused('limits.capacityAtOnce', 'deny', 'GUARD_CAPACITY', numbers);
}

/** Where a policy says nothing about a role, half of its members stay. */
const keepShareDefault = 0.5;

/** Healthy members that remain after the plan and the work in flight. What is down already costs nothing. */
export function checkKeepHealthy(judged: Judged): Check {
  const check = keepHealthy(judged);
  const { facts, actions } = judged;
  // A stalled instance may be hung or only waiting, so the limit must hold either way. Its own restart rests on a diagnosis of it.
  const diagnosed = new Set(actions.flatMap(({ target }) => (target.kind === 'instance' ? target.id : [])));
  const mayServe = facts.stalledInstances?.difference(diagnosed);
  if (!check.ok || !mayServe?.size) return check;
  const unhealthyInstances = facts.unhealthyInstances.difference(mayServe);
  const ifServing = keepHealthy(prepare({ ...judged, facts: { ...facts, unhealthyInstances } }));
  return ifServing.ok ? check : ifServing;
}

function keepHealthy(judged: Judged): Check {
  const said: Statement[] = [];
  for (const { workload, remaining } of lostByWorkload(judged)) {
    const min = leastHealthy(workload, judged);
    const numbers = stated('healthy-remain', { workload: workload.id, remaining, min, desired: workload.desired });
    if (remaining < min) return refused('limits.keepHealthy', 'deny', 'GUARD_CAPACITY', numbers);
    said.push(numbers);
  }
  return passed(
    'limits.keepHealthy',
    said.length === 0 ? stated('takes-no-healthy-member') : stated('each', { all: said }),
  );
}

function leastHealthy(workload: Workload, { policy }: Judged): number {
  const keep = policy.limits.keepHealthy[workload.role] ?? { share: keepShareDefault };
  return 'members' in keep ? keep.members : Math.ceil(keep.share * workload.desired);
}

interface Lost {
  readonly workload: Workload;
  /** Healthy members that this plan takes at once. */
  readonly lost: number;
  /** Healthy members that plans in flight take besides. */
  readonly inFlight: number;
  readonly remaining: number;
}

function lostByWorkload(judged: Judged): Lost[] {
  const { blast, facts, takenInFlight, oneByOne } = judged;
  const index = indexInventory(facts.inventory);
  const isHealthy = (id: string) => !facts.unhealthyInstances.has(id);
  const taken = new Set(blast.healthyInstances);
  const atOnce = taken.difference(oneByOne);
  const workloadIds = new Set([...taken].map((id) => index.instances.get(id)!.workloadId));
  const counted = [...workloadIds].filter((id) => !isolatesUnserved(judged, id));
  return counted.map((id): Lost => {
    const members = index.instancesOfWorkload.get(id) ?? [];
    const inFlight = members.filter((one) => isHealthy(one.id) && takenInFlight.has(one.id) && !atOnce.has(one.id));
    const left = members.filter((one) => isHealthy(one.id) && !atOnce.has(one.id) && !takenInFlight.has(one.id));
    const serving = left.filter(isServing);
    const workload = index.workloads.get(id) ?? unknownWorkload(id, members.length);
    const surge = surgeOf(id, judged);
    return {
      workload: { ...workload, desired: workload.desired + surge },
      lost: members.filter((one) => atOnce.has(one.id)).length + nextOf(left, oneByOne),
      inFlight: inFlight.length,
      remaining: serving.length + surge - nextOf(serving, oneByOne),
    };
  });
}

/** One member is gone at any time while they are replaced one by one. */
function nextOf(members: readonly Instance[], oneByOne: ReadonlySet<string>): number {
  return members.some((one) => oneByOne.has(one.id)) ? 1 : 0;
}

function isServing(instance: Instance): boolean {
  return instance.state === 'running' && instance.ready !== false;
}

/** An instance whose workload no source declares: every member that is seen is needed. */
function unknownWorkload(id: string, members: number): Workload {
  return { id, role: 'storage', desired: members, version: null, previousVersion: null, labels: {} };
}

/**
 * Healthy members are taken from one zone at a time, plans in flight included. Two are left out: a scale-in, which
 * removes members on purpose and whose engine spreads what remains; and members that are replaced one by one, where
 * nothing else is taken meanwhile.
 */
export function checkFailureDomain(judged: Judged): Check {
  const { actions, facts, policy, oneByOne } = judged;
  const name = 'limits.oneFailureDomainAtATime';
  if (!policy.limits.oneFailureDomainAtATime) return passed(name, stated('zones-not-limited'));
  const inFlight = inFlightInScope(judged).flatMap(({ steps }) => steps.map(({ action }) => action));
  const takenInFlight = new Set(inFlight.flatMap((one) => takenBy(one, facts.inventory).instanceIds));
  const interrupted = new Set([
    ...takenInFlight,
    ...actions.flatMap((one) => takenBy(one, facts.inventory).instanceIds),
  ]);
  const zones = zonesOf(interrupted, facts);
  const rolledAlone = actions.length === 1 && [...interrupted].every((id) => oneByOne.has(id));
  if (zones.length === 0) return passed(name, stated('no-zone-taken-from'));
  const taken = stated('zones-taken-from', { zones });
  if (zones.length === 1) return passed(name, taken);
  if (rolledAlone && takenInFlight.size === 0) return passed(name, stated('zones-taken-from-in-turn', { zones }));
  return refused(name, 'deny', 'GUARD_FAILURE_DOMAIN', taken);
}

/** Zones of the healthy ones among some instances. */
function zonesOf(ids: ReadonlySet<string>, { inventory, unhealthyInstances }: ClusterFacts): (string | Statement)[] {
  const index = indexInventory(inventory);
  const zones = new Map<string, string | Statement>();
  for (const id of ids) {
    const instance = index.instances.get(id);
    if (instance === undefined || unhealthyInstances.has(id)) continue;
    const zoneId = index.nodes.get(instance.nodeId ?? '')?.zoneId;
    if (zoneId === undefined)
      zones.set(`unknown/${instance.nodeId}`, stated('zone-unknown', { node: `${instance.nodeId}` }));
    else zones.set(zoneId, zoneId);
  }
  return [...zones].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, zone]) => zone);
}
