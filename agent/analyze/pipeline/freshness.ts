import { freshnessMetric } from '../../../model/pipeline/stage.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { isSourceSilent } from '../../monitor/monitor.ts';
import type { Pipeline } from '../../monitor/pipeline/pipeline.ts';
import type { AnalysisContext } from '../signals/finding.ts';

/** Gives an SLO that names a stage, such as `connector/orders`, that stage's entity. */
export function withStageEntity(slo: Slo, pipeline: Pipeline): Slo {
  const found = slo.metric === freshnessMetric || slo.entity.kind === 'resource' ? pipeline.findForSlo(slo.entity) : [];
  return found.length === 1 ? { ...slo, entity: found[0]!.stage.entity } : slo;
}

/**
 * The indicator of a freshness SLO; null if unknown. It is no stored series, because its sawtooth would look like a
 * trend towards the bound before every run.
 */
export function freshnessFor({ monitor, nowMs }: AnalysisContext, { entity, bound }: Slo): number | null {
  const node = monitor.pipeline.nodeOf(entity);
  if (node === undefined || isSourceSilent(monitor, node.source, nowMs)) return null;
  // No stage is pushed.
  if (monitor.series === monitor.pushed.series) return null;
  // If no delivery was seen, the time of watching can prove a breach, but never that the SLO is met.
  return node.freshnessMs ?? ((node.watchedQuietMs ?? 0) > bound ? node.watchedQuietMs : null);
}
