import { isSameEntity } from '../../../model/entity.ts';
import { type Diagnosis, diagnosisConfidenceMin, type Incident, type RankedCause } from '../../../model/incident.ts';
import type { Plan } from '../../../model/plan.ts';
import { isMemoryLeak } from '../../analyze/diagnose/exhaustion-causes.ts';
import { isUrgentStage } from '../../knowledge/exhaustions.ts';
import { evaluateCondition, type PlaybookConditionFacts } from '../conditions/conditions.ts';
import type { Playbook } from '../playbooks/playbook.ts';
import { anyLeak, leakersOf, predictionsFor, predictionsOfSignals, preventionRecordOf } from './predictions.ts';

const resourceOfCause: Readonly<Record<string, string>> = {
  'memory-leak': anyLeak,
  'resource-leak': anyLeak,
  'disk-fill': 'disk',
};

/** The prediction that a plan answers, and whether the plan still waits for its moment. */
export function preventionOf(
  { due = [] }: Playbook,
  { kind, entity }: RankedCause,
  { signalIds }: Incident,
  facts: PlaybookConditionFacts,
): Pick<Plan, 'prevents' | 'waits'> {
  if (due.length === 0) return {};
  const unmet = due.find((condition) => evaluateCondition(condition, entity, facts).value !== true);
  // An instance may run out of several resources, each with an incident of its own.
  const ofIncident = { ...facts, signals: facts.signals.filter(({ id }) => signalIds.includes(id)) };
  const [found] = [ofIncident, facts].flatMap((scope) => predictionsFor(scope, entity, resourceOfCause[kind]));
  const mayAsk = found === undefined || isUrgentStage(found.exhaustion.stage);
  return {
    ...(unmet !== undefined && { waits: { until: unmet, mayAsk } }),
    ...(found && { prevents: preventionRecordOf(facts, found) }),
  };
}

/** The confidence of a leak that rests on its growth alone. */
const measuredLeakConfidence = 0.88;

/**
 * A cause for each leaking instance that the diagnosis does not name, because it blames a deploy, names the server
 * whose connections that instance holds, or lists only a few causes.
 * The instance fails all the same. They rank below the leading cause, so that a rollback comes first.
 */
export function unnamedLeaks(
  { signalIds }: Incident,
  { causes }: Diagnosis,
  facts: PlaybookConditionFacts,
): RankedCause[] {
  const belowLeading = Math.round(100 * (causes[0]?.confidence ?? 0) - 1) / 100;
  const confidence = Math.max(diagnosisConfidenceMin, Math.min(measuredLeakConfidence, belowLeading));
  return facts.signals
    .filter(({ id }) => signalIds.includes(id))
    .flatMap((signal) => {
      const kind = isMemoryLeak(signal) ? 'memory-leak' : 'resource-leak';
      const evidenceFor = [{ id: 'E1', signalId: signal.id, text: signal.explanation }];
      const isNamed = ({ entity }: RankedCause) =>
        causes.some(
          (one) => one.kind === kind && isSameEntity(one.entity, entity) && one.confidence >= diagnosisConfidenceMin,
        );
      return predictionsOfSignals(facts, [signal])
        .flatMap(leakersOf)
        .map(
          (id): RankedCause => ({
            kind,
            entity: { kind: 'instance', id },
            confidence,
            evidenceFor,
            evidenceAgainst: [],
          }),
        )
        .filter((cause) => !isNamed(cause));
    });
}

/** Whether a cause is a predicted exhaustion, which pages by its time left and not through the fallback playbook. */
export function isPredictedCause({ kind, evidenceFor }: RankedCause): boolean {
  const isTrend = (signalId: string | null) => signalId?.startsWith('trend-to-limit:') === true;
  return Object.hasOwn(resourceOfCause, kind) && evidenceFor.some(({ signalId }) => isTrend(signalId));
}
