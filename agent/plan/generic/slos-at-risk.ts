import { isSameEntity } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { isSloAtRisk, type SloTrend, sloTrend } from '../../analyze/health/slo-trend.ts';
import type { PlaybookConditionFacts } from '../conditions/condition-facts.ts';

interface SloAtRisk {
  readonly slo: Slo;
  readonly trend: SloTrend;
  /** Onset of the first signal about the SLO. */
  readonly sinceMs: number;
}

/**
 * Wait this long before mitigating an at-risk SLO, in case the problem is transient. There is no wait if the SLO is
 * violated or a recent change is suspected.
 */
export const transientMs = 60_000;

/** The at-risk SLOs whose signals belong to an incident, earliest onset first. */
export function slosAtRisk(facts: PlaybookConditionFacts, incident: Incident): SloAtRisk[] {
  const own = facts.signals.filter(({ id }) => incident.signalIds.includes(id));
  const ownIds = new Set(own.map(({ entity }) => entity.id));
  return (facts.analysis.context?.slos ?? [])
    .filter(({ entity }) => ownIds.has(entity.id))
    .flatMap((slo) => {
      const onsets = own.filter(({ entity }) => isSameEntity(entity, slo.entity)).map((one) => one.sinceMs);
      const trend = onsets.length === 0 ? null : sloTrend(facts, slo);
      return trend !== null && isSloAtRisk(trend) ? [{ slo, trend, sinceMs: Math.min(...onsets) }] : [];
    })
    .sort((a, b) => a.sinceMs - b.sinceMs);
}
