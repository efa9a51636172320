import type { Remedy, ReportedCondition } from '../../../model/conditions/condition.ts';
import { diagnosisConfidenceMin, type RankedCause } from '../../../model/incident.ts';
import { deepestFirst, isProgramSignal, isRootFault, reachedIds, symptomCauses } from '../programs/signals.ts';
import { servicesBehind } from '../services/service-graph.ts';
import { causeOf, demotedBy, type EvidenceNumberer, explainedRatio } from './condition-causes.ts';
import { type DiagnosisContext, raisedSignalsOf } from './hypothesis.ts';

const listedMax = 3;

/** The built-in causes whose playbooks apply each remedy. */
const remediedCauses: Readonly<Record<Remedy, readonly string[]>> = {
  restart: [
    'instance-crash',
    'instance-hang',
    'unresponsive-service',
    'idle-consumers',
    'memory-leak',
    'resource-leak',
  ],
  rollback: ['bad-deploy', 'config-error'],
  memory: ['crash-loop'],
};

/** Whether a profile's finding is the reason behind a cause. */
function isReasonFor(condition: ReportedCondition, cause: RankedCause, { topology }: DiagnosisContext): boolean {
  const { program, entity, suspected } = condition;
  if (program === undefined || condition.severity === 4 || symptomCauses.has(condition.type)) return false;
  const services = servicesBehind(topology, cause.entity);
  const isFutile = program.futile.some((remedy) => remediedCauses[remedy].includes(cause.kind));
  if (isFutile && !suspected && services.includes(entity.id)) return true;
  if (!symptomCauses.has(cause.kind)) return false;
  const saysMore = cause.kind === 'load-surge' || (cause.condition !== undefined && !cause.suspected);
  if (saysMore && !isRootFault(condition)) return false;
  return cause.kind === 'traffic-lost' || reachedIds(condition).some((id) => services.includes(id));
}

/**
 * Lets a profile say why, where the other causes only say how a service fails. A confirmed fault demotes those, and so
 * withdraws their plans. Log text leaves them as they are.
 */
export function withProgramCauses(
  causes: readonly RankedCause[],
  context: DiagnosisContext,
  number: EvidenceNumberer,
): readonly RankedCause[] {
  const raised = raisedSignalsOf(context)
    .filter(isProgramSignal)
    .sort(deepestFirst)
    .filter(({ condition }, index, all) => all.findIndex((other) => other.condition.key === condition.key) === index)
    .slice(0, listedMax);
  const top = causes.find(({ confidence }) => confidence >= diagnosisConfidenceMin);
  const lead = raised.find(({ condition }) => top === undefined || isReasonFor(condition, top, context));
  // Beside a better explanation, a finding is only evidence, and triggers no built-in repair.
  const isSecondFault = (other: ReportedCondition) => isRootFault(other) && other.program?.remedy === undefined;
  const others = raised
    .filter((signal) => signal !== lead)
    .map((signal) => ({
      ...causeOf(signal, number),
      ...(!isSecondFault(signal.condition) && { confidence: explainedRatio }),
    }));
  if (lead === undefined) return [...causes, ...others];
  const { condition } = lead;
  // An engine's own finding carries the change that can be reverted.
  const isWithdrawn = (cause: RankedCause) =>
    isRootFault(condition) &&
    !condition.suspected &&
    cause.condition?.change === undefined &&
    isReasonFor(condition, cause, context);
  return [
    causeOf(lead, number),
    ...causes.map((cause) => (isWithdrawn(cause) ? demotedBy(cause, condition, number) : cause)),
    ...others,
  ];
}
