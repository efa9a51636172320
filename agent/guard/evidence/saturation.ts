import { type ActionSpec, actionDoes, isCustomAction, settingsOf } from '../../../model/actions.ts';
import { changeHeading } from '../../../model/changes/change-lines.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { sum } from '../../../model/statistics.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { cpuLimitEvidence, isClearlyAbove, isSlower } from '../../analyze/diagnose/service-state.ts';
import { poolsBehind } from '../../analyze/services/pools.ts';
import {
  recentMean,
  recentMs,
  seriesFor,
  usualBefore,
  type Vitals,
  vitalsAt,
  vitalsBefore,
} from '../../analyze/services/readings.ts';
import { calleesOf } from '../../analyze/services/service-graph.ts';
import { failingAbove } from '../../analyze/services/symptoms.ts';
import { changeKeyOf } from '../../knowledge/outstanding.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { inverseActionOf } from '../inverse-action.ts';
import { hasRoomForAnother } from '../state-after/stranded.ts';
import {
  allMet,
  type ConditionResult,
  type ConditionTest,
  type EvidenceCase,
  met,
  ofEachWorkload,
  queueWaitingFor,
  replicasIn,
  unmet,
  unobserved,
} from './evidence-case.ts';
import { coresUsedBy } from './hang.ts';
import { dependenciesAreWell } from './shared-conditions.ts';

/** The longest back-off of a crash loop, and some. */
const killedWithinMs = 10 * minuteMs;
const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);

/** The replica count or the memory limit that an action sets; undefined if it sets anything else. */
export function sizeSetBy(action: ActionSpec | null | undefined): number | undefined {
  if (action?.target.kind !== 'workload' || isCustomAction(action)) return undefined;
  const { params } = action;
  return settingsOf(action).replicas ?? ('memoryBytes' in params ? (params.memoryBytes ?? undefined) : undefined);
}

interface Increase {
  readonly id: string;
  readonly isMemory: boolean;
  readonly from: number;
  readonly to: number;
  /** The owner's value. */
  readonly declared: number;
}

/** The actions that would set the present size, the new one, and the owner's. */
function sizesOf(action: ActionSpec, { facts, topology }: EvidenceCase): (ActionSpec | null)[] {
  const outstanding = facts.ledger?.get(`${changeKeyOf(action)}`);
  const present = inverseActionOf(action, topology).undo;
  return [present, action, outstanding?.endedAtMs === null ? outstanding.restore : present];
}

const ofEachIncrease =
  (test: (increase: Increase, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) =>
    allMet(
      given.plan.steps.map(({ action, undo }) => {
        const { id } = action.target;
        const [from, to, declared] = sizesOf(action, given).map(sizeSetBy);
        const setsCpu = 'cpuCores' in action.params && action.params.cpuCores !== null;
        if (!from || !to || !declared || to <= from || setsCpu || undo === null)
          return unmet(phrase('it does not only add replicas or memory that {0} can give back'), id);
        return test({ id, isMemory: settingsOf(action).replicas === undefined, from, to, declared }, given);
      }),
    );

export const isFull = ofEachIncrease(({ id, isMemory }, given) =>
  isMemory
    ? wasKilledAtLimit(id, given)
    : allMet([demandRose(id, given), isFullStage(id, given), dependenciesAreWell(given)]),
);

function wasKilledAtLimit(id: string, given: EvidenceCase): ConditionResult {
  const { facts, monitor, nowMs } = given;
  const raised = facts.history.findLast(
    ({ target, name }) => target.id === id && actionDoes(name, 'workload', 'changes-spec'),
  );
  const sinceMs = Math.max(nowMs - killedWithinMs, raised?.atMs ?? 0);
  const kills = monitor.events.filter(
    ({ name, observedAtMs }) => name === 'instance.killed-for-memory' && observedAtMs > sinceMs,
  );
  const killed = replicasIn(given, id).find(
    (instance) =>
      instance.exits.some(({ reason, atMs }) => reason === 'out-of-memory' && atMs > sinceMs) ||
      kills.some(({ entity }) => entity.id === instance.id),
  );
  return killed
    ? met(phrase('{0} was killed at its memory limit'), killed.id)
    : unmet(phrase('{0} was not killed at its present memory limit'), id);
}

/** A surge begins some time before its first symptom. */
const usualVitalsOf = (id: string, given: EvidenceCase): Vitals =>
  vitalsBefore(given, id, given.facts.causeSinceMs - recentMs);

function demandRose(id: string, given: EvidenceCase): ConditionResult {
  const arrivals = queuesReadBy(given.topology, id).flatMap((queue) =>
    seriesFor(given, { kind: 'queue', id: queue.id }, 'queue.enqueued'),
  );
  const [perS = Number.NaN, usualPerS = Number.NaN] =
    arrivals.length > 0
      ? [recentMean(given), usualBefore(given, given.facts.causeSinceMs - recentMs)].map((rateOf) =>
          sum(arrivals.map((series) => rateOf(series, true))),
        )
      : [vitalsAt(given, id).demandPerS, usualVitalsOf(id, given).demandPerS];
  if (Number.isNaN(perS + usualPerS)) return unobserved(phrase('the demand on {0} is not measured'), id);
  return (isClearlyAbove(perS, usualPerS) ? met : unmet)(
    phrase('the demand on {0} is {1}/s, and was {2}/s'),
    id,
    perS.toFixed(1),
    usualPerS.toFixed(1),
  );
}

/** A stage that does less than it used to, or whose tasks take longer, is held up by something else. Failures bring retries. */
function isFullStage(id: string, given: EvidenceCase): ConditionResult {
  const [now, usual] = [vitalsAt(given, id), usualVitalsOf(id, given)];
  const notFull = unmet(phrase('{0} is not measured to be the stage that is full'), id);
  const isBusy = (workloadId: string) => cpuLimitEvidence(given, workloadId);
  const keepsPace = now.donePerS * (1 - (now.failedRatio || 0)) >= usual.donePerS;
  if (!keepsPace || calleesOf(given.topology, id).some(isBusy)) return notFull;
  const atLimit = isBusy(id);
  if (atLimit) return { holds: true, why: atLimit };
  const queue = queueWaitingFor(given, id);
  const isHeldUp = isSlower(now.durationMs, usual.durationMs) || now.failedRatio > failingAbove(usual.failedRatio);
  // What hands its work to a pool may only wait for that.
  return queue === undefined || isHeldUp || poolsBehind(given, id).length > 0
    ? notFull
    : met(phrase('work waits for {0} in {1}'), id, queue);
}

/** The plan leads to at most this many times the owner's value. */
export const growsAtMost = (factor: number): ConditionTest =>
  ofEachIncrease(({ id, isMemory, to, declared }) => {
    const shown = (size: number) => (isMemory ? `${mebibytes(size)} MiB` : size);
    const result = to <= factor * declared ? met : unmet;
    return result(phrase('{0} gets {1}; its owner set {2}'), id, shown(to), shown(declared));
  });

/** The CPU limit that an action sets; undefined if it sets anything else. */
export function coresSetBy(action: ActionSpec | null | undefined): number | undefined {
  if (action?.target.kind !== 'workload' || isCustomAction(action) || sizeSetBy(action) !== undefined) return undefined;
  return 'cpuCores' in action.params ? (action.params.cpuCores ?? undefined) : undefined;
}

/** A higher CPU limit needs no room, because replicas that share a full node only run more slowly. */
export const raisesCoresAtMost =
  (factor: number): ConditionTest =>
  (given) =>
    allMet(
      given.plan.steps.map(({ action, undo }) => {
        const [from = 0, to = 0, declared = 0] = sizesOf(action, given).map(coresSetBy);
        const result = undo !== null && from > 0 && from < to && to <= factor * declared ? met : unmet;
        return result(phrase('{0} gets {1}; its owner set {2}'), action.target.id, `${to} CPU`, `${declared} CPU`);
      }),
    );

export const wasNotScaledDown = ofEachWorkload((id, { topology, facts }) => {
  const isRecent = ({ atMs }: { readonly atMs: number }) => facts.causeSinceMs - atMs < hourMs;
  const recorded = (topology.inventory.recordedChanges ?? []).filter(
    (change) => change.entity.id === id && change.traits.includes('replicas') && !change.isOwn && isRecent(change),
  );
  const cut = recorded.find(({ traits, ended }) => traits.includes('takes-away') && !ended);
  if (cut) return { holds: false, why: changeHeading(cut) };
  // An engine may report that somebody has scaled a workload, and record nothing that says which way.
  const wasScaled = facts.history.some(
    ({ did, target, atMs }) =>
      did?.code === 'changed-by-person' && did.values.did === 'scale' && target.id === id && isRecent({ atMs }),
  );
  return wasScaled && recorded.length === 0
    ? unobserved(phrase('somebody has scaled {0} in the last hour, perhaps down'), id)
    : met(phrase('nobody has scaled {0} down in the last hour'), id);
});

export const nodesHaveRoom = ofEachIncrease(({ id, isMemory, from, to }, given) => {
  const members = replicasIn(given, id);
  const bytesOf = (entity: EntityRef) =>
    sum(seriesFor(given, entity, 'memory.usage').map((series) => recentMean(given)(series, false) || 0));
  const usedBy = (instance: Instance) =>
    bytesOf({ kind: 'instance', id: instance.id }) || (instance.memoryLimitBytes ?? 0);
  const coresOf = (instances: readonly Instance[]) =>
    sum(instances.map((instance) => coresUsedBy(instance, given) || 0));
  if (!isMemory && members[0]?.placement)
    return hasRoomForAnother(members[0], given.topology.inventory, to - from)
      ? met(phrase('the nodes can schedule {0} more of {1}'), to - from, id)
      : unmet(phrase('no room for more of {0} is known'), id);
  return allMet(
    [...Map.groupBy(members, ({ nodeId }) => nodeId ?? '')].map(([nodeId, own]) => {
      const [node, all = []] = [given.topology.nodes.get(nodeId), given.topology.instancesOfNode.get(nodeId)];
      const growth = isMemory ? 0 : to / from - 1;
      const neededBytes = isMemory
        ? own.length * (to - from)
        : growth * sum(own.map((instance) => instance.memoryLimitBytes ?? usedBy(instance)));
      if (
        !node?.memoryBytes ||
        node.shortOf ||
        neededBytes === 0 ||
        (!isMemory && coresOf(all) + growth * coresOf(own) > node.cpuCores)
      )
        return unmet(phrase('no room for more of {0} is known'), id);
      const freeBytes = node.memoryBytes - Math.max(bytesOf({ kind: 'node', id: nodeId }), sum(all.map(usedBy)));
      return (neededBytes <= freeBytes ? met : unmet)(
        phrase('it needs {0} MiB, and {1} has {2} MiB free'),
        mebibytes(neededBytes),
        nodeId,
        mebibytes(freeBytes),
      );
    }),
  );
});

/** The limit `giveBack` checks that the plan leads back to the owner's value. */
export const returnsProvenAddition: ConditionTest = ({ targets, facts }) =>
  allMet(
    targets.map(({ action }) => {
      const ids = facts.ledger?.get(`${changeKeyOf(action)}`)?.decisionIds ?? [];
      const additions = facts.history.filter(
        ({ decisionId, planKind }) => decisionId && ids.includes(decisionId) && planKind !== 'give-back',
      );
      return additions.length > 0 && additions.every(({ evidence }) => evidence?.isProven)
        ? met(phrase('it gives back what {0} changed'), `${ids[0]}`)
        : unmet(phrase('{0} was not enlarged on this evidence'), action.target.id);
    }),
  );
