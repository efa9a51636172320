import type { Incident } from '../../../model/incident.ts';
import { lookSource } from '../../../model/investigation/look.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { isDoubt, type Signal } from '../../../model/signal.ts';
import { applicationOfIncident } from '../../analyze/services/incident-application.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { showsFault, showsHarm } from '../../analyze/signals/meaning.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { isHarmByModel } from '../../knowledge/model-advice.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { writtenDecisionsOf } from '../brief/earlier-steps.ts';
import { isForecast } from '../moves/fault.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';

/** A fact that is worth a new request to the model. `key` stays the same while only its numbers change. */
export interface BriefedFact {
  readonly kind: 'result' | 'change' | 'finding' | 'symptom';
  readonly key: string;
}

/** Harm that the model has found from a brief alone is worth a request with the tools. Any such request holds this fact. */
export const harmWithoutTools: BriefedFact = { kind: 'symptom', key: 'harm found without tools' };

export const isPredicted = (signals: readonly Signal[]): boolean =>
  signals.some(
    (signal) =>
      exhaustionOfSignal(signal) !== undefined || signal.condition?.dueAtMs !== undefined || isForecast(signal),
  );

/** The facts that matter in the brief of these incidents, which all belong to one application. */
export function briefedFactsOf(agent: AgentStateForPlanner, incidents: readonly Incident[]): BriefedFact[] {
  const { knowledge, monitor } = agent;
  if (monitor.inventory === null) return [];
  const topology = topologyOf(monitor.inventory);
  const applications = incidents.map((incident) => applicationOfIncident(monitor, incident));
  const results = incidents
    .flatMap((incident) => [
      ...incident.decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []),
      ...(agent.options.advice?.writesRepairs ? writtenDecisionsOf(knowledge, incident) : []),
    ])
    .filter(hasResult)
    .map(({ id }): BriefedFact => ({ kind: 'result', key: id }));
  const changes = (monitor.inventory.recordedChanges ?? [])
    .filter(({ isOwn, traits }) => !isOwn && !traits.includes('cosmetic'))
    .filter(({ workloadIds }) => workloadIds.some((id) => applications.includes(applicationOf(monitor, id))))
    .map(({ id }): BriefedFact => ({ kind: 'change', key: id }));
  const symptoms = incidents
    .flatMap(({ signalIds }) => signalIds.flatMap((id) => knowledge.signals.get(id) ?? []))
    .filter((signal) => showsFault(signal, 'any'))
    .map((signal): BriefedFact => {
      const place = servicesBehind(topology, signal.entity).join() || signal.entity.id;
      return signal.condition?.source === lookSource
        ? { kind: 'finding', key: `${signal.condition.type} ${place}` }
        : { kind: 'symptom', key: `${stageOf(signal)} ${place}` };
    });
  const isUnread = agent.options.advice?.investigate && incidents.some(({ id }) => isHarmByModel(knowledge, id));
  return [...results, ...changes, ...symptoms, ...(isUnread ? [harmWithoutTools] : [])];
}

/** Written steps also have one if a person has rejected them, or if they ended before any could run. */
function hasResult({ plan, actions, outcome, approval }: Decision): boolean {
  if (isWrittenPlan(plan)) return outcome !== null || approval?.state === 'rejected';
  return outcome !== null && actions.size > 0 && !isPageOnlyPlan(plan);
}

/** How far a workload's fault has come. Each stage is news, because other actions fit it and the guard permits others. */
function stageOf(signal: Signal): string {
  const { condition } = signal;
  if (showsHarm(signal)) return 'harm';
  if (isDoubt(signal)) return signal.id;
  if (isPredicted([signal])) return 'forecast';
  return condition !== undefined && showsFault(signal) ? `condition ${condition.type}` : 'symptom';
}
