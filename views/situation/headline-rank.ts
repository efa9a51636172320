import { twinResolutionMs } from '../../agent/guard/rehearsed.ts';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { edgesFrom } from '../../model/cluster/topology-edge.ts';
import { isSameEntity } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { minuteMs } from '../../model/time.ts';
import { sparedMsOf } from './benefit.ts';
import { explainsMissOf, raisedSignalsOf } from './impacts.ts';
import { isRefused } from './offers.ts';
import type { SituationSources } from './sources.ts';
import type { SituationImpact } from './types.ts';

const ranks = { shownToHelp: 0, addressesIt: 1, other: 2 } as const;

/** How surely a decision helps the SLO that the headline is about; lower is surer. */
export function headlineRank(sources: SituationSources, decision?: Decision, headline?: SituationImpact): number {
  if (!headline?.sloId || decision === undefined || isRefused(decision)) return ranks.other;
  const { plan } = decision;
  const incident = sources.knowledge.incidents.get(plan.incidentId);
  const signals = incident ? raisedSignalsOf(sources, incident) : [];
  const addresses =
    signals.some((signal) => explainsMissOf(headline.entity, signal)) ||
    edgesFrom(sources.inventory?.edges ?? [], plan.cause.entity).some(
      ({ kind, to }) => kind === 'consumes-from' && isSameEntity(to, headline.entity),
    );
  if (addresses) return sparedMsOf(plan) > 0 ? ranks.shownToHelp : ranks.addressesIt;
  // The twin sums the loss over all SLOs, so it cannot tell several apart.
  return sources.status?.slos.length === 1 && helpsSoon(plan) ? ranks.shownToHelp : ranks.other;
}

/** A later gain may come from preventing another fault. */
function helpsSoon(plan: Plan): boolean {
  const { rehearsal } = currentRehearsalOf(plan);
  const checkpoints = rehearsal.status === 'rehearsed' ? rehearsal.checkpoints : [];
  return checkpoints.some(
    ({ afterMs, doNothing, withPlan }) => afterMs <= 10 * minuteMs && doNothing[1] - withPlan[1] >= twinResolutionMs,
  );
}
