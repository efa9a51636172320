import { isSameEntity } from '../../model/entity.ts';
import { causeTraits, type Incident, isBuiltInCause, pagedCauses, type RankedCause } from '../../model/incident.ts';
import type { Sli } from '../../model/telemetry/sli.ts';
import { hourMs, minuteMs, secondMs } from '../../model/time.ts';
import { servicesBehind } from '../analyze/services/service-graph.ts';
import { isTextSignal } from '../analyze/signals/trust.ts';
import { slisJudging } from '../analyze/slis/application-state.ts';
import { readSli } from '../analyze/slis/read-sli.ts';
import { raisedPages } from '../guard/escalation.ts';
import { causeOnsetMs } from '../guard/guard.ts';
import { pageHoldDownMs } from '../guard/limits/hold-down.ts';
import { isWorseThanDoingNothing } from '../guard/rehearsed.ts';
import { lastDecision } from '../knowledge/blocks.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { isPushedSli } from '../monitor/slis/ingest-work.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { Planner } from '../plan/planner-state.ts';
import { isPredictedCause } from '../plan/prevention/bind.ts';
import { isAbandoned } from '../plan/rehearsal/twin-requests.ts';
import { isAwaitingPlanEffect } from '../plan/settling.ts';

/** The confidence that a playbook needs by default, too. */
const confidenceMin = 0.6;
/** A cause that comes and goes opens a new incident each time. The pause between their pages doubles. */
const repeatPauseMs = { first: 15 * minuteMs, most: hourMs };
/** How long the rules may take to make a plan. */
export const planningMs = 3 * secondMs;

interface Scope {
  readonly knowledge: Knowledge;
  readonly monitor: Monitor;
  readonly planner: Pick<Planner, 'byIncident'>;
}

/** The diagnosed cause that has lasted, that will not pass by itself, and that the agent is doing nothing about. */
export function unrepairedCauseOf(scope: Scope, incident: Incident, nowMs: number): RankedCause | undefined {
  const { knowledge, monitor } = scope;
  const { id, signalIds } = incident;
  // A diagnosis outlives its signals.
  if (!signalIds.some((signalId) => knowledge.signals.has(signalId))) return undefined;
  if (hasRepair(scope, incident, nowMs)) return undefined;
  const onsetMsOf = (cause: RankedCause) =>
    causeOnsetMs(scope, { incidentId: id, cause }, nowMs, ({ sinceMs, flappedMs = 0 }) => sinceMs - flappedMs);
  return knowledge.diagnoses
    .get(id)
    ?.causes.find(
      (cause, rank) =>
        needsPerson(monitor, cause, rank === 0) &&
        nowMs - onsetMsOf(cause) >= Math.max(pageHoldDownMs, causeTraits[cause.kind]?.holdDownMs ?? 0) &&
        !wasPagedRecently(knowledge, incident, cause, nowMs),
    );
}

/**
 * Whether a cause is no more than a warning. That of pushed telemetry is, since it can be forged. That of a SEV4 is if its type
 * has declared that severity, if it rests on log text, or if a healthy system can show it too and it has not spread to a second
 * service or a queue.
 */
export function isMereWarning(
  { knowledge, monitor }: Scope,
  incident: Incident,
  cause: RankedCause,
  nowMs: number,
): boolean {
  const { kind, suspected, entity } = cause;
  if (incident.trust === 'pushed') return true;
  if (incident.severity < 4) return false;
  if (!isBuiltInCause(kind) || suspected) return true;
  if (!causeTraits[kind].mayBeHarmless) return false;
  if (monitor.observedInventory === null) return true;
  const topology = topologyOf(monitor.observedInventory);
  const own = servicesBehind(topology, entity);
  const services = { monitor, topology, nowMs };
  const isBadElsewhere = (sli: Sli) =>
    !own.includes(sli.workloadId) && !isPushedSli(sli) && readSli(services, sli).state === 'bad';
  if (slisJudging(services, own).some(isBadElsewhere)) return false;
  return !incident.signalIds
    .flatMap((id) => knowledge.signals.get(id) ?? [])
    .filter((signal) => signal.severity !== 'info' && signal.kind !== 'traffic-lost' && !isTextSignal(signal))
    .some((signal) => servicesBehind(topology, signal.entity).some((id) => !own.includes(id)));
}

/** Whether a repair is being chosen, is on offer, runs, or has just run. */
function hasRepair({ knowledge, planner }: Scope, incident: Incident, nowMs: number): boolean {
  const { id, state, waitsFor } = incident;
  if (waitsFor != null || state === 'acting' || state === 'verifying') return true;
  const rehearsal = planner.byIncident.get(id)?.pending?.request;
  if (rehearsal !== undefined && !isAbandoned(rehearsal, nowMs)) return true;
  const decision = lastDecision(knowledge, incident);
  if (decision === null) return false;
  // A prevention that becomes due is dropped, and made again in the next step.
  if (decision.plan.prevents && decision.actions.size === 0 && Math.abs(nowMs - incident.atMs) < planningMs)
    return true;
  if (state !== 'planned' && state !== 'waiting-approval') return isAwaitingPlanEffect(decision, nowMs);
  return decision.approval?.state !== 'expired' && !isWorseThanDoingNothing(decision.plan.rehearsal);
}

/** A resource that runs out pages by its time left instead. */
function needsPerson(monitor: Monitor, cause: RankedCause, isLeading: boolean): boolean {
  const { kind, condition, suspected, confidence } = cause;
  if (condition?.advisory || isPredictedCause(cause)) return false;
  if (isLeading && (suspected || !isBuiltInCause(kind))) return true;
  if (confidence < confidenceMin) return false;
  return kind === 'bad-deploy' ? isRolloutStuck(monitor, cause) : pagedCauses.some((paged) => paged === kind);
}

/** Whether a rollout is paused, or is unfinished and has no earlier version to return to. */
function isRolloutStuck({ inventory }: Monitor, { entity }: RankedCause): boolean {
  if (inventory === null) return false;
  const topology = topologyOf(inventory);
  return servicesBehind(topology, entity).some((id) => {
    const { rollout, previousVersion } = topology.workloads.get(id) ?? {};
    return rollout === 'paused' || (rollout !== undefined && !previousVersion);
  });
}

function wasPagedRecently(knowledge: Knowledge, { id }: Incident, { kind, entity }: RankedCause, nowMs: number) {
  const agesMs = [...knowledge.diagnoses]
    .filter(([other, { causes }]) => other !== id && causes[0]?.kind === kind && isSameEntity(causes[0].entity, entity))
    .flatMap(([other]) => raisedPages(knowledge, other).slice(0, 1))
    .map(({ atMs }) => Math.abs(nowMs - atMs))
    .filter((ageMs) => ageMs < 2 * repeatPauseMs.most);
  return Math.min(...agesMs) < Math.min(repeatPauseMs.most, repeatPauseMs.first * 2 ** (agesMs.length - 1));
}
