import { isSameEntity } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { isRouteSignal } from '../../../model/telemetry/route.ts';
import type { HealthScope } from '../../analyze/health/scope.ts';
import { isBacklogSymptom } from '../../analyze/health/symptoms.ts';
import { isService, type ServiceScope } from '../../analyze/services/readings.ts';
import { servicesBehind, withAllCallers } from '../../analyze/services/service-graph.ts';
import { isServiceSymptom } from '../../analyze/services/symptoms.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { queuesReadBy, type Topology } from '../../monitor/topology.ts';
import { actionsOf, isMachine, isRemedy, isScaling } from '../plan-purpose.ts';

export type AttemptKnowledge = Pick<Knowledge, 'incidents' | 'diagnoses' | 'signals' | 'clearedSignals' | 'decisions'>;

/** The signals that a plan is for: those that its proposer named, the harm to the work, and the evidence of its cause. */
export function symptomsOf(
  plan: Plan,
  changedIds: readonly string[],
  { telemetry }: HealthScope,
  knowledge: AttemptKnowledge,
): Signal[] {
  const named = signalsOf(knowledge, plan.verification.clears);
  const scope = telemetry?.analysis.context;
  if (!scope || !isRemedy(plan) || plan.verification.repairs?.isDeferred) return named;
  const search = { plan, changedIds, scope, knowledge };
  const found = [...new Set([...named, ...harmToWork(search), ...evidenceOfCause(search)])];
  if (found.length > 0 || plan.move === undefined) return found;
  // A move has no conditions of its own, and must not succeed only because its target is ready.
  return signalsOf(knowledge, knowledge.incidents.get(plan.incidentId)?.signalIds).filter(
    (signal) => signal.clearedAtMs === null && (showsFault(signal) || signal.condition !== undefined),
  );
}

interface Search {
  readonly plan: Plan;
  readonly changedIds: readonly string[];
  readonly scope: ServiceScope;
  readonly knowledge: AttemptKnowledge;
}

const signalsOf = ({ signals, clearedSignals }: AttemptKnowledge, ids: readonly string[] = []): Signal[] =>
  ids.flatMap((id) => signals.get(id) ?? clearedSignals.get(id) ?? []);
const isOn = (topology: Topology, workloadIds: readonly string[], { entity }: Signal): boolean =>
  servicesBehind(topology, entity).some((id) => workloadIds.includes(id));
const isOnTarget = (plan: Plan, { entity }: Signal): boolean =>
  actionsOf(plan).some(({ target }) => isSameEntity(target, entity));
const actsOnInstances = (plan: Plan): boolean => actionsOf(plan).every(({ target }) => target.kind === 'instance');

function harmToWork({ plan, changedIds, scope, knowledge }: Search): Signal[] {
  const { topology } = scope;
  const ofIncident = signalsOf(knowledge, knowledge.incidents.get(plan.incidentId)?.signalIds);
  // An incident may hold the symptoms of a second fault, and an order may have joined one that it has no bearing on.
  const blamedIds = plan.proposal === undefined ? servicesBehind(topology, plan.cause.entity) : [];
  const reachedIds = [...withAllCallers(topology, [...changedIds, ...blamedIds])];
  // A repair for a failing route may blame a client of its server, and is still judged by that route.
  const isForRoute = (signal: Signal) => plan.cause.kind === 'undiagnosed' && !plan.proposal && isRouteSignal(signal);
  const reached = ofIncident.filter((signal) => isOn(topology, reachedIds, signal) || isForRoute(signal));
  const ofChanged = knowledge.signals
    .values()
    .filter((signal) => isOn(topology, changedIds, signal) && !isBacklogSymptom(signal));
  // One instance answers neither for a peer that hangs, nor for the backlog of a stream or of another service.
  const isOfOthers = (signal: Signal) =>
    actsOnInstances(plan) &&
    (isBacklogSymptom(signal)
      ? !changedIds.some((id) => isService(scope, id))
      : signal.kind === 'hung' && !isOnTarget(plan, signal));
  const queueIds = actsOnInstances(plan)
    ? []
    : changedIds.flatMap((id) => queuesReadBy(topology, id)).map(({ id }) => id);
  return [
    ...[...(reached.length > 0 || plan.proposal ? reached : ofIncident), ...ofChanged].filter(
      (signal) => isServiceSymptom(scope, signal) && !isOfOthers(signal),
    ),
    ...ofIncident.filter((signal) => isBacklogSymptom(signal) && queueIds.includes(signal.entity.id)),
  ].filter(({ trust }) => trust !== 'pushed' || plan.trust === 'pushed');
}

/** More replicas only make up for a cause, and a node stays faulty after its work has left. */
function evidenceOfCause({ plan, changedIds, scope, knowledge }: Search): Signal[] {
  const { cause, incidentId, proposal, trust } = plan;
  if (proposal !== undefined || actionsOf(plan).every(isScaling)) return [];
  const ranked = knowledge.diagnoses
    .get(incidentId)
    ?.causes.find(({ kind, entity }) => kind === cause.kind && isSameEntity(entity, cause.entity));
  const isOwn = (signal: Signal) =>
    isOnTarget(plan, signal) ||
    isSameEntity(signal.entity, cause.entity) ||
    (!actsOnInstances(plan) && isOn(scope.topology, changedIds, signal));
  // Log text confirms only a plan that rests on it.
  const counts = (signal: Signal) =>
    signal.condition?.suspected || signal.trust === 'pushed'
      ? trust === 'pushed' && signal.condition?.type === cause.kind
      : showsFault(signal);
  return signalsOf(
    knowledge,
    ranked?.evidenceFor.flatMap(({ signalId }) => signalId ?? []),
  ).filter((signal) => isOwn(signal) && counts(signal) && signal.kind !== 'changed' && !isMachine(signal.entity));
}
