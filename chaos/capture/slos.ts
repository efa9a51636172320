import { t } from '../../model/messages/language.ts';
import type { MeasuredSlo } from '../../model/simulation/measured-cluster.ts';
import { sloErrorsMetric } from '../../model/telemetry/slo.ts';
import { clusterFileSchema } from '../../sim/scenario/cluster-file.ts';
import { writtenDuration, writtenId } from './notation.ts';
import type { QueueFlow } from './queues.ts';
import type { Survey } from './survey.ts';

export function sloEntries(survey: Survey, queues: readonly QueueFlow[]) {
  return survey.cluster.slos.flatMap((declared) => {
    const { slowAboveMs } = declared;
    const slo = slowAboveMs ? { ...declared, metric: 'work.latency', bound: slowAboveMs } : declared;
    const { id, entity, metric, direction, bound, target, windowMs } = slo;
    const entry = {
      id,
      [entity.kind]: writtenId(entity.id),
      metric,
      ...(metric !== sloErrorsMetric && { [direction]: bound }),
      target: Number(target.toPrecision(12)),
      window: writtenDuration(windowMs),
    };
    if (!hasSubject(survey, slo, queues) || !clusterFileSchema.shape.slos.safeParse([entry]).success) {
      survey.leaveOut('slo', id, t`${metric} of ${writtenId(entity.id)} is not simulated`, entity);
      return [];
    }
    if (metric === 'work.latency' || metric === 'call.failures') survey.expect(entity, metric);
    if (slowAboveMs) survey.assume('slos', id, 'metric', t`the 95th percentile stands for the share of slow requests`);
    else if (entity.kind === 'workload' && slo.errorRatio !== undefined)
      survey.expect(entity, 'call.failures', slo.errorRatio);
    return entry;
  });
}

function hasSubject(survey: Survey, { entity, metric }: MeasuredSlo, queues: readonly QueueFlow[]): boolean {
  const isOfQueue = metric.startsWith('queue.');
  if (entity.kind === 'queue')
    return (isOfQueue || metric === sloErrorsMetric) && queues.some(({ id }) => id === entity.id);
  return isOfQueue ? queues.some(({ consumers }) => consumers.includes(entity.id)) : survey.workloads.has(entity.id);
}
