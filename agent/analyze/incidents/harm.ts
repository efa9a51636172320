import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { harmLastsMs, isDoubt, type Signal } from '../../../model/signal.ts';
import { countsOwnWork, type Sli, type SliState, sumWork } from '../../../model/telemetry/sli.ts';
import { isPushedSli } from '../../monitor/slis/ingest-work.ts';
import { slisNear } from '../../monitor/slis/sli-index.ts';
import { hasNoReadyReplica, queuesReadBy } from '../../monitor/topology.ts';
import { type ServiceScope, serviceDetectorName } from '../services/readings.ts';
import {
  calleesOf,
  callersOf,
  exportedBy,
  sendersOf,
  servicesBehind,
  withAllCallers,
} from '../services/service-graph.ts';
import { showsFault, showsHarm } from '../signals/meaning.ts';
import { isAlertSymptom, isPushed } from '../signals/trust.ts';
import { applicationStateOf, slisJudging } from '../slis/application-state.ts';
import { isWorkHarmed, readSliOfSignal, slisBeside } from '../slis/bad-work.ts';
import { rateSliOf } from '../slis/rate-slis.ts';
import { readSli, workStepsOf } from '../slis/read-sli.ts';
import type { TrackedIncident } from './incident-registry.ts';
import { mayExplainWork, workloadsOf } from './lost-work.ts';
import { onsetMsOf } from './timing.ts';

/**
 * Since when an incident has harmed work, or null if it does not now. Severity and paging both rest on this answer,
 * which does not depend on the policy or on any repair.
 * @param signals its raised signals, and the owner's alerts that show the same fault
 * @param isHarmByModel the language model has found that work is harmed. The harm then lasts as long as any symptom.
 */
export function harmSinceMsOf(
  scope: ServiceScope,
  tracked: TrackedIncident,
  signals: readonly Signal[],
  isHarmByModel: boolean,
): number | null {
  const symptoms = signals.filter(isPresentFault);
  const faults = symptoms.filter((signal) => !isDoubt(signal));
  const shown = signals.filter(showsHarm);
  const observedSinceMs = Math.min(
    badWorkSinceMs(scope, faults),
    outageSinceMs(scope, faults),
    onsetMsOf(isHarmByModel ? symptoms : []),
    onsetMsOf(shown.filter((signal) => isAlertSymptom(signal) || !isContradicted(scope, signal))),
  );
  // What began before the agent was watching counts from then, so that it has time to start what has crashed.
  const watchedSinceMs = Math.min(tracked.incident.openedAtMs, scope.monitor.beganAtMs ?? 0);
  const sinceMs = Math.min(
    Math.max(watchedSinceMs, observedSinceMs),
    ...shown.filter(({ harm }) => harm).map(reportedSinceMs),
    uncountedSymptomSinceMs(scope, tracked, faults),
    inheritedSinceMs(scope, tracked),
  );
  return Number.isFinite(sinceMs) ? sinceMs : null;
}

/** Whether an SLI, or a needed workload without a ready replica, shows that the faults behind these signals harm work. */
export function isCountedHarm(scope: ServiceScope, signals: readonly Signal[]): boolean {
  return Number.isFinite(Math.min(badWorkSinceMs(scope, signals), outageSinceMs(scope, signals)));
}

/** Conditions and levels are marked as harm after `harmLastsMs` of it, which may have begun before they were raised. */
const reportedSinceMs = ({ kind, sinceMs, atMs }: Signal): number =>
  kind === 'condition' || kind === 'level-high' ? Math.min(sinceMs, atMs - harmLastsMs) : sinceMs;

/** A forecast, advice or a gap in telemetry harms no work yet. An error in a log may be all that shows a fault. */
export function isPresentFault(signal: Signal): boolean {
  const { kind, condition } = signal;
  const isForecast = kind === 'trend-to-limit' || kind === 'slo-at-risk' || condition?.dueAtMs !== undefined;
  return (
    showsFault(signal, 'any') && !isPushed(signal) && !isForecast && !condition?.advisory && !kind.startsWith('data-')
  );
}

/** Since when an SLI whose work passes through the faulty workloads has shown harm. */
function badWorkSinceMs(scope: ServiceScope, faults: readonly Signal[]): number {
  if (faults.length === 0) return Infinity;
  const bad = slisJudging(scope, workloadsOf(scope, faults))
    .filter((sli) => !isPushedSli(sli))
    .map((sli) => readSli(scope, sli, { onsetMs: onsetMsOf(faults) }))
    .filter((reading) => isWorkHarmed(scope, reading) && mayExplainWork(scope, faults, reading));
  return onsetMsOf(bad);
}

/**
 * Since when work has been bad that was so before the agent restarted. The agent has lost the usual pace, and may take a stall
 * for a lull. So only good work ends that harm, and its clock goes on from the signal in the journal.
 */
function inheritedSinceMs(scope: ServiceScope, { incident, signals }: TrackedIncident): number {
  const beganAtMs = scope.monitor.beganAtMs ?? -Infinity;
  if (incident.openedAtMs >= beganAtMs) return Infinity;
  const lasts = (signal: Signal): boolean => {
    const reading = readSliOfSignal(scope, signal);
    if (reading === undefined || reading.reason === 'unmeasured') return false;
    const steps = workStepsOf(scope, reading.sli).filter(({ toMs }) => toMs > beganAtMs);
    return isWorkHarmed(scope, reading) || (steps.length > 0 && sumWork(steps).good === 0);
  };
  const inherited = [...signals.values()].filter(
    ({ kind, sinceMs, clearedAtMs }) =>
      kind === 'bad-work' && sinceMs < beganAtMs + steadyMsMin && (clearedAtMs ?? Infinity) >= beganAtMs,
  );
  const onsetMs = onsetMsOf(inherited.filter(lasts));
  // The first counts after the restart may raise the signal anew, and it then dates from them.
  return Number.isFinite(onsetMs) ? Math.min(onsetMs, incident.openedAtMs) : Infinity;
}

/** Since when a needed workload has had no ready replica, which is since its last replica failed. */
function outageSinceMs(scope: ServiceScope, faults: readonly Signal[]): number {
  const critical = faults.filter(({ severity }) => severity === 'critical');
  const down = workloadsOf(scope, critical).filter(
    (id) => hasNoReadyReplica(scope.topology, id) && isNeeded(scope, id),
  );
  return Math.min(
    ...down.map((id) => {
      const own = critical.filter((signal) => workloadsOf(scope, [signal]).includes(id));
      return Math.max(...[...Map.groupBy(own, ({ entity }) => entity.id).values()].map(onsetMsOf));
    }),
  );
}

/**
 * Where no count shows that a needed workload's work is good, a lasting symptom of its service or its program stands in
 * for the count. It does not tell when the harm began, so the time runs from the opening of the incident at the earliest.
 */
function uncountedSymptomSinceMs(scope: ServiceScope, tracked: TrackedIncident, faults: readonly Signal[]): number {
  const symptoms = faults.filter((signal) => {
    const { model, condition } = signal;
    const isOfProgram =
      (condition?.program !== undefined || condition?.type === 'errors-logged') && condition.severity <= 3;
    return (model === serviceDetectorName || isOfProgram) && !isContradicted(scope, signal);
  });
  // A counter also stops when demand ends, and logged errors may be harmless. They need an alert or a blamed change too.
  const isWeak = symptoms.every(({ kind, condition }) => kind === 'counter-stopped' || condition?.suspected);
  const cause = tracked.diagnosis?.causes[0]?.kind;
  if (isWeak && !faults.some(isAlertSymptom) && cause !== 'bad-deploy' && cause !== 'config-error') return Infinity;
  return Math.max(tracked.incident.openedAtMs, onsetMsOf(symptoms));
}

/** Whether a symptom is no harm after all, because the workloads behind it are not needed, or their work is good. */
function isContradicted(scope: ServiceScope, { entity }: Signal): boolean {
  const hasGoodWork = (id: string): boolean => {
    const counted = stateOf(scope, slisCovering(scope, id));
    // Consumers that work at their usual rate say nothing about a backlog.
    if (counted !== 'unknown' || entity.kind === 'queue') return counted === 'good';
    const ratesOf = (ids: Iterable<string>) => [...ids].flatMap((of) => rateSliOf(scope, of) ?? []).filter(canConfirm);
    const callers = withAllCallers(scope.topology, [id]).difference(new Set([id]));
    return [callers, [id]].some((ids) => stateOf(scope, ratesOf(ids)) === 'good');
  };
  const ids = servicesBehind(scope.topology, entity);
  return ids.length > 0 && ids.every((id) => !isNeeded(scope, id) || hasGoodWork(id));
}

/**
 * Not every dependency is known, so a workload is needed unless something shows otherwise: it only monitors, its engine
 * routes nothing to it, or it stands apart from a known graph of services whose work is good without it.
 */
function isNeeded(scope: ServiceScope, id: string): boolean {
  const { topology } = scope;
  if (callersOf(topology, id).length > 0) return !infrastructureName.test(id) && sendersOf(topology, id).length === 0;
  if (infrastructureName.test(id) || exportedBy(topology, id).length > 0) return false;
  if (topology.workloads.get(id)?.carriesNoService) return false;
  if (calleesOf(topology, id).length > 0 || queuesReadBy(topology, id).length > 0) return true;
  const others = slisBeside(scope, [id]).filter(countsOwnWork);
  const isGraphKnown = others.some(({ workloadId }) => calleesOf(topology, workloadId).length > 0);
  return !isGraphKnown || others.some(({ workloadId }) => workloadId === id) || stateOf(scope, others) !== 'good';
}

/**
 * The trusted SLIs that can show a workload's work to be good: its own, and those of the callers that wait for its
 * answer. The SLI of a service that only queues jobs for it is not among them.
 */
export function slisCovering({ monitor, topology }: ServiceScope, id: string): Sli[] {
  const waiting = withAllCallers(topology, [id]);
  return slisNear(monitor.work, waiting)
    .filter(canConfirm)
    .filter(({ workloadId }) => [workloadId, ...sendersOf(topology, workloadId)].some((served) => waiting.has(served)));
}

/** Real work may ask for more than a command probe does. */
const canConfirm = (sli: Sli): boolean => countsOwnWork(sli) && !sli.cannotConfirm;

const stateOf = (scope: ServiceScope, slis: readonly Sli[]): SliState =>
  applicationStateOf(slis.map((sli) => readSli(scope, sli)));
