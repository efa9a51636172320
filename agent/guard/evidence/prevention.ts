import { isCustomAction } from '../../../model/actions.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPreparationStep } from '../../../model/plan.ts';
import { isStatedCliff } from '../../../model/prediction/limit.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { sum } from '../../../model/statistics.ts';
import { dayMs } from '../../../model/time.ts';
import { type ResourceTrack, tracksOf } from '../../analyze/predict/resources/tracks.ts';
import { callersOf } from '../../analyze/services/service-graph.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import {
  type ConditionResult,
  type ConditionTest,
  dangerous,
  type EvidenceCase,
  met,
  ofEachWorkload,
  replicasIn,
  unmet,
  unobserved,
} from './evidence-case.ts';

/* The conditions under which a repair runs just before a failure, in place of the harm that would permit it afterwards. */

export const unreviewedCliff = phrase(
  'only the language model says that work fails at this limit; confirm that with homeostat review',
);

/** The guard reads the prediction as it is now. The plan only says which one it answers. */
const ofPrediction =
  (test: (track: ResourceTrack, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) => {
    const { prevents } = given.plan;
    const track =
      prevents &&
      tracksOf(given.resources, prevents.entity, prevents.metric).find(
        ({ isQueried, finding, predictor }) => isQueried === prevents.isQueried && finding && predictor.outlook?.growth,
      );
    return track ? test(track, given) : unobserved(phrase('no growth toward a limit is measured now'));
  };

export const nearsStatedCliff = ofPrediction(({ firstLimit, entity, type }) => {
  if (isStatedCliff(firstLimit) && !type.neverPages)
    return met(phrase('{0} nears a limit at which work fails'), entity.id);
  return firstLimit?.statedBy === 'model'
    ? unmet(unreviewedCliff)
    : unobserved(phrase('nothing says that work fails at the limit of {0}'), entity.id);
});

/** A restart must hit what consumes the resource: the client that holds a server's connections, and not that server. */
export const restartsConsumer = ofPrediction((track, { workloadIds, instances, topology }) => {
  const { holder, type, entity, workloadId, forecast } = track;
  const target = workloadIds.join(', ');
  if (forecast?.exhaustion?.pattern === 'load')
    return unmet(phrase('the usage follows the load, which a restart does not lower'));
  if (type.name === 'disk' || type.name === 'inodes') return unmet(phrase('a restart frees nothing on a volume'));
  if (holder?.id && !holder.instanceIds)
    return unobserved(phrase('only its own metrics suggest that {0} holds the connections'), holder.id);
  const clientIds = holder === null && type.isFreedByRestart ? [] : callersOf(topology, workloadId ?? '');
  const isConsumer = holder?.instanceIds
    ? instances.every(({ id }) => holder.instanceIds?.includes(id))
    : workloadIds.every((id) => (id === workloadId && holder === null) || clientIds.includes(id));
  return isConsumer
    ? met(phrase('{0} consumes what {1} runs out of'), target, entity.id)
    : unmet(phrase('{0} is not what consumes the resource of {1}'), target, entity.id);
});

export const raisesLimitThatRunsOut = ofPrediction(({ type, firstLimit, workloadId, entity }, { workloadIds }) =>
  type.name === 'memory' && firstLimit?.source === 'kernel' && workloadIds.every((id) => id === workloadId)
    ? met(phrase('it raises the limit that {0} nears'), entity.id)
    : unmet(phrase('it does not raise the limit that {0} nears'), entity.id),
);

/** An accepted repair may be aimed at the resource's workload, at the workload that consumes it, or at any caller. */
export const repairsConsumer = ofPrediction(({ workloadId, holder, consumer, entity }, { workloadIds, topology }) => {
  const related = [workloadId, holder?.id, consumer?.workloadId, ...callersOf(topology, workloadId ?? '')];
  const target = workloadIds.join(', ');
  return workloadIds.some((id) => related.includes(id))
    ? met(phrase('{0} consumes what {1} runs out of'), target, entity.id)
    : unmet(phrase('{0} is not what consumes the resource of {1}'), target, entity.id);
});

/** Only the name of a profile's resource or of a gauge says what it counts. */
const waitingWork = /queue|backlog|pending|waiting|unsent|unacked|spool|buffer|jobs|tasks|messages|requests/i;
/** A few are in flight at any moment, and any restart interrupts those. */
const inFlightMax = 10;

/** Work that waits inside a process is lost with it. Work that waits at a broker is not. */
export const losesNoWaitingWork = ofEachWorkload((id, { resources, targets, instances, nowMs }) => {
  const deletes = targets.some(({ action }) => isCustomAction(action) && action.definition.repair?.deletes);
  const isHit = ({ entity }: ResourceTrack) =>
    deletes || instances.some((one) => (entity.kind === 'instance' ? one.id : one.workloadId) === entity.id);
  const waiting = resources.tracks.values().find((track) => {
    const { workloadId, role, type, predictor, sampledAtMs, cadenceMs } = track;
    const isCurrent = workloadId === id && role === 'usage' && nowMs - sampledAtMs <= 4 * cadenceMs;
    return isCurrent && waitingWork.test(type.name) && predictor.used > inFlightMax && isHit(track);
  });
  return waiting === undefined
    ? met(phrase('no work is seen to wait in {0}'), id)
    : dangerous(unmet(phrase('work that waits in {0} would be lost: {1}'), id, waiting.type.name));
});

/** The next replica goes only once all the others serve. */
export const othersAreReady = ofEachWorkload((id, given) => {
  const other = replicasIn(given, id).find((one) => !given.instances.includes(one) && !isInstanceReady(one));
  return other ? unmet(phrase('{0} is not ready'), other.id) : met(phrase('it restarts one replica at a time'));
});

const timesPerDayMax = 2;

function earlierPreventionsOf(id: string, { plan, facts, nowMs }: EvidenceCase): ActionHistoryEntry[] {
  return actionsBefore(plan, facts.history, { by: 'agent', purpose: 'apply', afterMs: nowMs - dayMs }).filter(
    ({ evidence }) => evidence?.isPrevention && evidence.isProven && evidence.workloadIds.includes(id),
  );
}

/** Outsiders can cause growth, and with it these repairs. Replicas that leak together each count as their share of one. */
export const ranAtMostOnceToday = ofEachWorkload((id, given) => {
  const replicas = Math.max(1, given.topology.workloads.get(id)?.desired ?? 1);
  const shareOf = (actions: readonly Pick<ActionHistoryEntry, 'target'>[]) =>
    new Set(actions.flatMap(({ target }) => (target.kind === 'instance' ? target.id : []))).size / replicas || 1;
  const planned = given.plan.steps.filter((step) => !isPreparationStep(step)).map(({ action }) => action);
  const earlier = Map.groupBy(earlierPreventionsOf(id, given), ({ decisionId }) => decisionId);
  const onSameTarget = [...earlier.values()].filter((actions) =>
    actions.some(({ target }) => planned.some((action) => action.target.id === target.id)),
  );
  const times = sum([...earlier.values(), planned].map(shareOf));
  return times <= timesPerDayMax + 1e-9 && onSameTarget.length < timesPerDayMax
    ? met(phrase('a failure of {0} was prevented at most once in the last 24 h'), id)
    : unmet(
        phrase('a failure of {0} was already prevented twice in 24 h ({1}); fix the leak at its source'),
        id,
        [...earlier.keys()].join(', '),
      );
});

export const preventionHasNotFailed = ofEachWorkload((id, given) => {
  const failed = earlierPreventionsOf(id, given).find(
    ({ outcome, name }) => outcome === 'failed' && given.targets.some(({ action }) => action.name === name),
  );
  return failed
    ? dangerous(unmet(phrase('{0} has tried it, and the fault lasts'), `${failed.decisionId}`))
    : met(phrase('this move has not failed on {0}'), id);
});

/**
 * The engine would refuse the copy only at the last moment, when there may be no time left for another plan. The copy of a
 * client would open connections of its own to the server that has few left.
 */
export const mayBeCopied = ofEachWorkload((id, { topology, resources, plan: { prevents } }) => {
  const tracks = prevents ? tracksOf(resources, prevents.entity, prevents.metric) : [];
  if (prevents && tracks.some(({ holder }) => holder?.id === id))
    return unmet(phrase('a second replica of {0} would take more connections of {1}'), id, prevents.entity.id);
  return (topology.workloads.get(id)?.scaleRange?.max ?? 2) >= 2
    ? met(phrase('the engine can run a second replica of {0}'), id)
    : unmet(phrase('{0} cannot go above {1}, because a copy would share a host port or a volume'), id, 1);
});

/** A dependency that is only predicted to fail is still up. It may be the very server whose connections the target holds. */
export const ignoringPredictions =
  (test: ConditionTest): ConditionTest =>
  (given) =>
    test({ ...given, signals: given.signals.filter((signal) => exhaustionOfSignal(signal)?.isFull !== false) });

/** Applies a condition of added replicas to the temporary one alone. */
export const ofSecondReplica =
  (test: ConditionTest): ConditionTest =>
  (given) => {
    const steps = given.plan.steps.filter(isPreparationStep);
    const targets = given.targets.filter(({ sets }) => sets.replicas !== undefined);
    return test({ ...given, targets, plan: { ...given.plan, steps } });
  };
