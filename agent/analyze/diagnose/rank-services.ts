import type { DiagnosisContext } from './hypothesis.ts';
import { type Culprit, rankCulprits, type Suspect } from './ranking.ts';
import { type Explanation, ExplanationGraph, isStuck } from './service-explanations.ts';
import type { ServiceState } from './service-state.ts';

export type RankedService = Culprit<ServiceState, Explanation>;

/** Lets a benchmark read the features, which no record holds. Nothing in the agent listens. */
export const rankingListeners = new Set<(suspects: readonly Suspect[], nowMs: number) => void>();

/**
 * Scores every service that may account for the victims' symptoms, and returns the fewest that account for all.
 * @param traced the edges that traces show; only for victims whose symptoms are themselves pushed
 */
export function rankServices(
  context: DiagnosisContext,
  victims: readonly ServiceState[],
  traced?: readonly Explanation[],
): RankedService[] {
  const graph = new ExplanationGraph(context, victims, traced);
  const suspects = suspectsIn(graph, victims);
  for (const listener of rankingListeners) listener(suspects, context.nowMs);
  return rankCulprits({ suspects, edges: graph.steps, victims: victims.map(({ id }) => id) }).map((culprit) => ({
    ...culprit,
    // An edge may know more of its cause, such as that it is frozen.
    suspect: culprit.path.at(-1)?.cause ?? culprit.suspect.service,
  }));
}

function suspectsIn(graph: ExplanationGraph, victims: readonly ServiceState[]) {
  const longestDelayMs = graph.steps.reduce((longest, { delayMs }) => Math.max(longest, delayMs), 0);
  const firstOnsetMs = victims.reduce((first, { onsetMs }) => Math.min(first, onsetMs), Infinity);
  const victimIds = new Set(victims.map(({ id }) => id));
  const explained = new Set(graph.steps.map(({ effect }) => effect.id));
  const byCause = Map.groupBy(graph.steps, ({ cause }) => cause.id);
  return graph.services.map((service) => {
    const { id, isDown, impairment } = service;
    const steps = byCause.get(id) ?? [];
    const features: Suspect['features'] = {
      down: isDown,
      stuck: !isDown && isStuck(service),
      impaired: impairment !== null && !isStuck(service),
      silent: service.silence !== null || steps.some(({ cause }) => cause.silence !== null),
      unreached: service.hasLostTraffic && impairment === null,
      logsErrors: service.errors !== null,
      named: steps.some(({ isNamed }) => isNamed),
      changed: service.wasChanged,
      delayShare: Math.max(0, ...steps.map(({ delayMs }) => delayMs)) / (longestDelayMs || 1),
      first: victimIds.has(id) && service.onsetMs === firstOnsetMs,
      unlinked: steps.length > 0 && !victimIds.has(id) && steps.every(({ link }) => link === 'none'),
      explained: explained.has(id),
    };
    return { id, service, features };
  });
}
