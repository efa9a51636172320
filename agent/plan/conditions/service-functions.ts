import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import { type HealthSubject, healthOf } from '../../analyze/health/health.ts';
import { wasDuringPastOutage } from '../../analyze/services/past-outage.ts';
import { levelsOf, type ServiceScope, seriesFor, vitalsAt, vitalsBefore } from '../../analyze/services/readings.ts';
import { callersOf, servicesBehind, taskQueuesOf } from '../../analyze/services/service-graph.ts';
import {
  isServiceSymptom,
  isTaskQueueBehind,
  rolloutSeenWithinMs,
  rolloutsOf,
} from '../../analyze/services/symptoms.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireInstance,
  requireTopology,
} from './condition-facts.ts';

const scopeOf = (facts: PlaybookConditionFacts): ServiceScope => ({ ...facts, topology: requireTopology(facts) });
const unknown = (metric: string, entity: string) => new NoDataError(statement('metric-unknown', { metric, entity }));

function symptomsOf(facts: PlaybookConditionFacts, workloadId: string): Signal[] {
  const scope = scopeOf(facts);
  return facts.signals.filter(
    (signal) => isServiceSymptom(scope, signal) && servicesBehind(scope.topology, signal.entity).includes(workloadId),
  );
}

export const serviceConditionFunctions: ConditionFunction[] = [
  {
    signature: 'service.healthy(string): bool',
    means:
      'the workload’s requests or tasks neither fail nor are slow; unknown without traffic or while its task queue grows; true if it has neither request metrics nor a task queue',
    call: (facts, id) => isHealthy(facts, { workingIds: [id], signals: symptomsOf(facts, id) }),
  },
  {
    signature: 'service.catchesUp(string): bool',
    means: 'each task queue of the workload is nearly empty or shrinking; true if it has none',
    call: catchesUp,
  },
  {
    signature: 'service.needed(string): double',
    means: 'replicas at which each gets as many requests as before the symptoms: two to four times the desired count',
    call: neededReplicas,
  },
  {
    signature: 'service.impairedBeforeRollout(string): bool',
    means: 'the symptoms of the workload began before its newest rollout, so the previous version had them too',
    call: wasImpairedBeforeRollout,
  },
  {
    signature: 'instance.completesWork(Entity): bool',
    means: 'the instance has finished a task since it started; without a counter of its own, its workload has',
    call: (facts, entity) => {
      const scope = scopeOf(facts);
      const { workloadId, startedAtMs } = requireInstance(facts, entity.id);
      const levels = seriesFor(scope, entity, 'work.completed').flatMap((id) =>
        levelsOf(scope, id, startedAtMs ?? 0, facts.nowMs).slice(1),
      );
      if (levels.length > 0) return levels.some(({ value }) => value > 0);
      const { donePerS } = vitalsAt(scope, workloadId);
      if (Number.isNaN(donePerS)) throw unknown('work.completed', entity.id);
      return donePerS > 0;
    },
  },
];

function catchesUp(facts: PlaybookConditionFacts, workloadId: string): boolean {
  return taskQueuesOf(requireTopology(facts), workloadId).every((queue) => isTaskQueueDraining(facts, queue));
}

export function isTaskQueueDraining(facts: PlaybookConditionFacts, queue: EntityRef): boolean {
  const isBehind = isTaskQueueBehind(scopeOf(facts), queue);
  if (isBehind === null) throw unknown('queue.depth', queue.id);
  return !isBehind;
}

/** Health as a playbook's condition. A growing backlog may have a cause of its own, so it is unknown, not false. */
export function isHealthy(facts: PlaybookConditionFacts, subject: HealthSubject): boolean {
  const { analysis, nowMs } = facts;
  // Conditions never read pushed telemetry.
  const scope = { topology: requireTopology(facts), nowMs, telemetry: { analysis, pushed: analysis } };
  const onsetMs = Math.min(nowMs, ...(subject.signals ?? []).map(({ sinceMs }) => sinceMs));
  const { state, evidence } = healthOf(scope, { ...subject, onsetMs, mayDrain: true });
  if (state === 'unknown' || (state === 'bad' && evidence.every(({ of }) => of === 'backlog')))
    throw new NoDataError(statement('each', { all: evidence.map(({ why }) => why) }));
  return state === 'good';
}

function neededReplicas(facts: PlaybookConditionFacts, workloadId: string): number {
  const scope = scopeOf(facts);
  const onsetMs = Math.min(facts.nowMs, ...symptomsOf(facts, workloadId).map(({ sinceMs }) => sinceMs));
  // A saturated service counts only the requests that it gets to, so its callers may know the demand better.
  const factors = [workloadId, ...callersOf(scope.topology, workloadId)]
    .map((id) => vitalsAt(scope, id).demandPerS / vitalsBefore(scope, id, onsetMs).demandPerS)
    .filter(Number.isFinite);
  if (factors.length === 0) throw unknown('call.rate', workloadId);
  // Whole multiples keep a fluctuating estimate from changing the plan.
  return (scope.topology.workloads.get(workloadId)?.desired ?? 0) * Math.min(4, Math.round(Math.max(2, ...factors)));
}

export function wasImpairedBeforeRollout(facts: PlaybookConditionFacts, workloadId: string): boolean {
  const rolledOutAtMs = rolloutsOf(facts, workloadId).at(-1)?.observedAtMs ?? 0;
  // Cleared symptoms count, because an incident and its diagnosis outlast them.
  const ofIncidents = [...facts.analysis.incidents.cases.values()].flatMap(({ signals }) => [...signals.values()]);
  const symptoms = symptomsOf({ ...facts, signals: [...facts.signals, ...ofIncidents] }, workloadId);
  if (symptoms.length === 0 || symptoms.some(({ sinceMs }) => sinceMs >= rolledOutAtMs - rolloutSeenWithinMs))
    return false;
  const onsetMs = Math.min(...symptoms.map(({ sinceMs }) => sinceMs));
  return !wasDuringPastOutage(scopeOf(facts), workloadId, rolledOutAtMs, onsetMs);
}
