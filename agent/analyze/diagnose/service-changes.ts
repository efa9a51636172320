import type { ClusterEvent } from '../../../model/observation.ts';
import { signalTraits } from '../../../model/signal.ts';
import { servicesBehind, taskQueuesOf, workloadRef } from '../services/service-graph.ts';
import { rolloutSeenWithinMs } from '../services/symptoms.ts';
import { whyRollbackCannotHelp } from './engine-causes.ts';
import { type DiagnosisContext, findRaisedSignal, raisedSignalsOf } from './hypothesis.ts';
import { regressingRolloutOf, type ServiceState } from './service-state.ts';

/** Rates are averages, so they show the whole of a change only after this long. */
export const settlesMs = 75_000;

export function hasLostReplica(context: DiagnosisContext, service: ServiceState): boolean {
  return raisedSignalsOf(context).some(
    ({ kind, entity, model }) =>
      ((signalTraits[kind].instance !== undefined && model !== 'progress') || kind === 'members-missing') &&
      servicesBehind(context.topology, entity).includes(service.id),
  );
}

/** After a rollback or a restart, the samples still describe the replicas before it. */
export function isJustReplaced({ topology, nowMs }: DiagnosisContext, { id, onsetMs }: ServiceState): boolean {
  const sinceMs = Math.max(onsetMs + rolloutSeenWithinMs, nowMs - settlesMs);
  return topology.instancesOfWorkload.get(id)?.some(({ startedAtMs }) => (startedAtMs ?? 0) > sinceMs) ?? false;
}

/** An overloaded service still answers about as many requests as it used to. */
export const servesUsualLoad = ({ now, usual }: ServiceState): boolean =>
  now.donePerS * (1 - (now.failedRatio || 0)) >= usual.donePerS / 2;

/** The release or setting to which a service's trouble can be put down. */
export function changeBehind(context: DiagnosisContext, service: ServiceState): ClusterEvent | undefined {
  const { id, impairment, isBehind, hasLostTraffic, silence, errors } = service;
  // Requests queue inside an overloaded service, whereas a task takes no longer because others wait.
  const isLoad = service.hasSurge && taskQueuesOf(context.topology, id).length === 0 && servesUsualLoad(service);
  const burns = !hasLostTraffic && findRaisedSignal(context, workloadRef(id), 'slo-burn') !== undefined;
  if (isLoad || (impairment === null && silence === null && errors === null && (isBehind || !burns))) return undefined;
  const rollout = regressingRolloutOf(context, service);
  return rollout?.name === 'workload.deployed' && whyRollbackCannotHelp(context, id) ? undefined : rollout;
}
