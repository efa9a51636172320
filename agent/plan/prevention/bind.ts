import { isSameEntity } from '../../../model/entity.ts';
import { type Diagnosis, diagnosisConfidenceMin, type Incident, type RankedCause } from '../../../model/incident.ts';
import type { Plan } from '../../../model/plan.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { Signal } from '../../../model/signal.ts';
import { isMemoryLeak } from '../../analyze/diagnose/exhaustion-causes.ts';
import { isUrgentStage } from '../../knowledge/exhaustions.ts';
import { evaluateCondition, type PlaybookConditionFacts } from '../conditions/conditions.ts';
import type { Playbook } from '../playbooks/playbook.ts';
import { anyLeak, predictionsFor } from './predictions.ts';

const resourceOfCause: Readonly<Record<string, string>> = {
  'memory-leak': anyLeak,
  'resource-leak': anyLeak,
  'disk-fill': 'disk',
};

/** The prediction that a plan answers, and whether the plan still waits for its moment. */
export function preventionOf(
  { due = [] }: Playbook,
  { kind, entity }: RankedCause,
  facts: PlaybookConditionFacts,
): Pick<Plan, 'prevents' | 'waits'> {
  if (due.length === 0) return {};
  const unmet = due.find((condition) => evaluateCondition(condition, entity, facts).value !== true);
  const [found] = predictionsFor(facts, entity, resourceOfCause[kind]);
  const mayAsk = found === undefined || isUrgentStage(found.exhaustion.stage);
  return {
    ...(unmet !== undefined && { waits: { until: unmet, mayAsk } }),
    ...(found && {
      prevents: {
        entity,
        metric: found.track.metric,
        isQueried: found.track.isQueried,
        usedRatio: found.limit > 0 ? found.exhaustion.used / found.limit : 0,
        leftMs: found.leftMs,
      },
    }),
  };
}

/** The confidence of a leak that rests on its growth alone. */
const measuredLeakConfidence = 0.88;

/**
 * A cause for each leaking instance that the diagnosis does not name, because it blames a deploy or lists only a few
 * causes. The instance fails all the same. They rank below the leading cause, so that a rollback comes first.
 */
export function unnamedLeaks({ signalIds }: Incident, { causes }: Diagnosis, raised: readonly Signal[]): RankedCause[] {
  const belowLeading = Math.round(100 * (causes[0]?.confidence ?? 0) - 1) / 100;
  const confidence = Math.max(diagnosisConfidenceMin, Math.min(measuredLeakConfidence, belowLeading));
  return raised.flatMap((signal): RankedCause[] => {
    const { id, entity, explanation } = signal;
    if (exhaustionOfSignal(signal)?.pattern !== 'leak' || !signalIds.includes(id)) return [];
    const kind = isMemoryLeak(signal) ? 'memory-leak' : 'resource-leak';
    const isNamed = (cause: RankedCause) =>
      cause.kind === kind && isSameEntity(cause.entity, entity) && cause.confidence >= diagnosisConfidenceMin;
    const evidenceFor = [{ id: 'E1', signalId: id, text: explanation }];
    return causes.some(isNamed) ? [] : [{ kind, entity, confidence, evidenceFor, evidenceAgainst: [] }];
  });
}

/** Whether a cause is a predicted exhaustion, which pages by its time left and not through the fallback playbook. */
export function isPredictedCause({ kind, evidenceFor }: RankedCause): boolean {
  const isTrend = (signalId: string | null) => signalId?.startsWith('trend-to-limit:') === true;
  return Object.hasOwn(resourceOfCause, kind) && evidenceFor.some(({ signalId }) => isTrend(signalId));
}
