import type { EntityRef } from '../../../model/entity.ts';
import type { Diagnosis } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { faultyDependencies } from '../../analyze/health/dependencies.ts';
import { programSource } from '../../analyze/programs/signals.ts';
import { isService, type ServiceScope } from '../../analyze/services/readings.ts';
import { servicesBehind, taskQueuesOf, workloadRef } from '../../analyze/services/service-graph.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { Veto } from '../candidate.ts';
import { conditionFacts, requireTopology } from '../conditions/condition-facts.ts';
import type { Fault } from '../moves/fault.ts';
import { explainsWhy, isCulprit, membersOf } from '../moves/workload-facts.ts';
import type { MoveEffect } from '../plan-effects.ts';
import { evidenceBehind } from '../sources/needed-trust.ts';

type Scope = Pick<ServiceScope, 'monitor' | 'topology'>;

const missesIt = phrase('it does not remove the diagnosed cause');

/** What rests only on a symptom gives way to what the diagnosis knows. */
export const missesCause: Veto = ({ draft, effect, evidence }, situation) => {
  if (evidence === 'guess')
    return effect && situation.fault && ignoresKnownCause(situation.fault, effect) ? templated(missesIt) : null;
  const { kind, entity } = draft.cause;
  const misses =
    kind === 'suspected-capacity'
      ? replicasCannotHelp
      : kind === 'suspected-change'
        ? rollbackCannotHelp
        : liesElsewhere;
  const isMissed = evidenceBehind(draft, situation).some((view) => {
    const topology = requireTopology(conditionFacts({ ...view, holds: [], nowMs: situation.nowMs }));
    return misses({ monitor: view.monitor, topology }, view.diagnosis, entity);
  });
  return isMissed || null;
};

export const restartedSinceOnset: Veto = ({ effect }, { fault }) =>
  effect?.kind === 'restart' &&
  fault !== null &&
  membersOf(fault, effect.workloadId).every(({ startedAtMs }) => (startedAtMs ?? 0) > fault.onsetMs)
    ? templated(phrase('{0} has restarted since the fault began'), effect.workloadId)
    : null;

function ignoresKnownCause(fault: Fault, { kind, workloadId }: MoveEffect): boolean {
  const program = fault.cause?.condition?.program;
  const isRemedy =
    kind === 'custom' || (isCulprit(fault, workloadId) ? program?.remedy === kind : program?.heldByClients);
  return fault.cause !== undefined && explainsWhy(fault.cause) && !isRemedy;
}

/** The leading cause, the measured services behind an entity, and their culprit if that is established. */
function blameOf(scope: Scope, { causes }: Diagnosis, entity: EntityRef) {
  // What a log says rules nothing in or out.
  const cause = causes.find(({ suspected, condition }) => !suspected || condition?.source !== programSource);
  const services = servicesBehind(scope.topology, entity).filter((id) => isService(scope, id));
  const [culprit] =
    cause && !cause.suspected && services.length > 0 ? servicesBehind(scope.topology, cause.entity) : [];
  return { cause, services, culprit, isOwn: culprit !== undefined && services.includes(culprit) };
}

function liesElsewhere(scope: Scope, diagnosis: Diagnosis, entity: EntityRef): boolean {
  const { cause, services, culprit, isOwn } = blameOf(scope, diagnosis, entity);
  if (cause === undefined || culprit === undefined || isOwn) return false;
  return cause.kind === 'load-surge' || faultyDependencies(scope.topology, services, { causes: [cause] }).length > 0;
}

export function rollbackCannotHelp(scope: Scope, diagnosis: Diagnosis, entity: EntityRef): boolean {
  const { cause, isOwn } = blameOf(scope, diagnosis, entity);
  return isOwn ? cause?.kind === 'load-surge' : liesElsewhere(scope, diagnosis, entity);
}

const notForLackOfReplicas = [
  'idle-consumers',
  'traffic-lost',
  'unresponsive-service',
  'failing-service',
  'bad-deploy',
];

/** They may even add to the load on the cause. */
export function replicasCannotHelp(scope: Scope, diagnosis: Diagnosis, entity: EntityRef): boolean {
  const { cause, services, isOwn } = blameOf(scope, diagnosis, entity);
  if (cause === undefined) {
    // Where demand is measured, the diagnosis has already asked whether the replicas are too few.
    const hasDemand = (id: string) =>
      taskQueuesOf(scope.topology, id).length > 0 ||
      findSeries(scope.monitor.series, workloadRef(id), 'call.rate') !== null;
    return services.some(hasDemand) && diagnosis.suspects?.[0]?.kind !== 'load-surge';
  }
  if (cause.kind === 'slow-sink' || liesElsewhere(scope, diagnosis, entity)) return true;
  return isOwn && (cause.condition?.program !== undefined || notForLackOfReplicas.includes(cause.kind));
}
