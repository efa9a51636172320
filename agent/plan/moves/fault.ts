import type { Incident, RankedCause } from '../../../model/incident.ts';
import { lookSource } from '../../../model/investigation/look.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { aftermathMs } from '../../analyze/diagnose/rank-changes.ts';
import { healthOf } from '../../analyze/health/health.ts';
import { leadingTrack, tracksOf } from '../../analyze/predict/resources/tracks.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { isActivityStall, isServiceSymptom } from '../../analyze/services/symptoms.ts';
import { isAlertSymptom, isPushed } from '../../analyze/signals/trust.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { type ProposalContext, proposalContext } from '../proposals/context.ts';
import { isProposalRefusal } from '../proposals/refusal.ts';

/** An incident that does harm now. */
export interface Fault extends ProposalContext {
  readonly agent: AgentStateForPlanner;
  /** Has the queues and calls that only a metrics server knows. */
  readonly services: ServiceScope;
  readonly cause: RankedCause | undefined;
  /** Never empty. */
  readonly symptoms: readonly Signal[];
  readonly onsetMs: number;
}

export const isForecast = ({ kind }: Signal): boolean => kind === 'trend-to-limit' || kind === 'slo-at-risk';

/** Whether a signal is of a kind that a general move may cure. One failed replica is, though its peers keep work from harm. */
export function callsForRepair(services: ServiceScope, signal: Signal): boolean {
  const { kind, condition, severity } = signal;
  if (severity === 'info' || isPushed(signal) || isForecast(signal)) return false;
  if (condition !== undefined) return !condition.advisory && condition.dueAtMs === undefined;
  return (
    signalTraits[kind].instance !== undefined ||
    isAlertSymptom(signal) ||
    isActivityStall(signal) ||
    isServiceSymptom(services, signal)
  );
}

/**
 * The workload whose own metrics suggest that it holds what a signal says will run out; null if there is none. A client
 * that the server's sockets show is restarted by the playbooks for leaks.
 */
export function predictedHolderOf({ analysis }: AgentStateForPlanner, signal: Signal): string | null {
  if (exhaustionOfSignal(signal) === undefined) return null;
  const holder = leadingTrack(tracksOf(analysis.resources, signal.entity, signal.metric ?? ''))?.holder;
  return holder && !holder.instanceIds ? holder.id : null;
}

/** Null if the incident only predicts harm or is recovering. */
export function faultOf(agent: AgentStateForPlanner, incident: Incident, nowMs: number): Fault | null {
  const context = moveScopeOf(agent, incident, nowMs);
  if (context === null) return null;
  const { services } = context;
  const repairedAtMs = Math.max(
    ...incident.decisionIds
      .flatMap((id) => agent.knowledge.decisions.get(id) ?? [])
      .flatMap(({ plan, outcome }) => (outcome?.result === 'succeeded' && !isPageOnlyPlan(plan) ? outcome.atMs : [])),
  );
  const scope = { topology: services.topology, nowMs, telemetry: agent };
  // A shortage whose holder is known need not do harm first.
  const isTraced = context.diagnosis?.causes[0]?.condition?.source === lookSource;
  const symptoms = context.signals
    .filter(
      (signal) =>
        callsForRepair(services, signal) ||
        (isTraced && exhaustionOfSignal(signal)?.resource === 'connections') ||
        predictedHolderOf(agent, signal) !== null,
    )
    .filter(({ sinceMs }) => sinceMs > repairedAtMs || nowMs - repairedAtMs > aftermathMs)
    .filter((signal) => healthOf(scope, { signals: [signal], mayDrain: true }).state !== 'good');
  if (symptoms.length === 0) return null;
  const onsetMs = Math.min(...symptoms.map(({ sinceMs }) => sinceMs));
  return { ...context, symptoms, onsetMs };
}

/**
 * What a general move is drafted from if the incident need not do harm yet, as with a prediction. Each of its signals
 * counts as a symptom. Null if no general move may be made.
 */
export function moveScopeOf(agent: AgentStateForPlanner, incident: Incident, nowMs: number): Fault | null {
  const services = agent.analysis.context;
  if (services === null || isPushed(incident)) return null;
  const context = proposalContext(agent, incident.id, nowMs);
  if (isProposalRefusal(context) || context.signals.length === 0) return null;
  // A restart would destroy the evidence of an intrusion.
  if (context.signals.some(({ condition }) => condition?.security)) return null;
  const cause = context.diagnosis?.causes[0];
  return { ...context, agent, services, cause, symptoms: context.signals, onsetMs: incident.openedAtMs };
}
