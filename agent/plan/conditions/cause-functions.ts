import { isSameEntity } from '../../../model/entity.ts';
import { canSignalTriggerAction, type Signal } from '../../../model/signal.ts';
import { activeSignals } from '../../analyze/run-detectors.ts';
import { servicesBehind, withAllCallers } from '../../analyze/services/service-graph.ts';
import { isServiceSymptom } from '../../analyze/services/symptoms.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { type ConditionFunction, type PlaybookConditionFacts, requireTopology } from './condition-facts.ts';
import { isHealthy } from './service-functions.ts';

export const causeCleared = 'cause.cleared()';

export const causeConditionFunctions: ConditionFunction[] = [
  {
    signature: 'cause.cleared(): bool',
    means:
      'the cause of the running plan no longer shows, and each service that the incident affected is measured to be healthy; false before the plan runs',
    call: isCauseCleared,
  },
];

function isCauseCleared(facts: PlaybookConditionFacts): boolean {
  if (facts.decision == null) return false;
  const { cause, incidentId } = facts.decision.plan;
  const scope = { monitor: facts.monitor, topology: requireTopology(facts) };
  const behind = ({ entity }: Pick<Signal, 'entity'>) => servicesBehind(scope.topology, entity);
  const seen = [...(facts.analysis.incidents.cases.get(incidentId)?.signals.values() ?? [])];
  const raised = activeSignals(facts.analysis);
  const isThere = (signal: Signal) =>
    isSameEntity(signal.entity, cause.entity) || behind(signal).includes(cause.entity.id);
  // Its callers' symptoms may have opened an incident of their own.
  const callers = withAllCallers(scope.topology, behind(cause));
  const symptoms = [...seen, ...raised.filter((signal) => behind(signal).some((id) => callers.has(id)))].filter(
    (signal) => isServiceSymptom(scope, signal),
  );
  const ofCause = [
    ...seen.filter((signal) => showsFault(signal) && canSignalTriggerAction(signal.kind) && signal.kind !== 'changed'),
    ...[...seen, ...raised].filter(({ condition }) => condition?.type === cause.kind),
  ].filter(isThere);
  return isHealthy(facts, {
    signals: [...ofCause, ...symptoms],
    workingIds: [...new Set([cause, ...symptoms].flatMap(behind))],
  });
}

/**
 * The `diagnose` of a generated playbook. Consumers stay diagnosed as idle while their backlog drains, and must not be
 * repaired again then.
 */
export function diagnoseFor(causes: readonly string[]): object | undefined {
  if (causes.some((cause) => cause !== 'idle-consumers')) return undefined;
  return { require: 1, of: ['signal.raised(target, "hung")', '!service.catchesUp(target.workload)'] };
}
