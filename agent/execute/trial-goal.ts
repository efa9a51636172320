import type { EffectKind } from '../../model/actions/effects.ts';
import { type ActionSpec, actionEntryOf, bringsInstanceUp, settingsOf } from '../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../model/entity.ts';
import { steadyMsMin } from '../../model/outcome.ts';
import { lastingChangeOf } from '../../model/outstanding-change.ts';
import { isPreparationStep, type Plan } from '../../model/plan.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';
import { type Signal, signalTraits } from '../../model/signal.ts';
import { minuteMs } from '../../model/time.ts';
import { type HealthSubject, healthOf } from '../analyze/health/health.ts';
import type { HealthScope } from '../analyze/health/reading.ts';
import { crashIntervalMs } from '../analyze/health/replicas.ts';
import { isBacklogSymptom, showsFault } from '../analyze/health/symptoms.ts';
import { isService } from '../analyze/services/readings.ts';
import { servicesBehind, withAllCallers } from '../analyze/services/service-graph.ts';
import { isServiceSymptom } from '../analyze/services/symptoms.ts';
import { changesRevertedBy } from '../guard/limits/reverts.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { externalCauses } from '../knowledge/relapse.ts';
import { queuesReadBy, type Topology } from '../monitor/topology.ts';

/** What a plan has to achieve, whoever made it. It is fixed before the first action. A playbook may only demand more. */
export interface TrialGoal extends HealthSubject {
  /** A repair must end its symptoms. Any other plan must only leave well what was well. */
  readonly isRepair: boolean;
  /** The workloads that the plan changes. */
  readonly changedIds: readonly string[];
  readonly steadyMs: number;
  readonly before: Topology;
}

export type TrialKnowledge = Pick<Knowledge, 'incidents' | 'diagnoses' | 'signals' | 'clearedSignals'>;

const steadyMsMax = 3 * minuteMs;

const does = (action: ActionSpec, ...kinds: EffectKind[]) =>
  actionEntryOf(action).effects.target.some((kind) => kinds.includes(kind));
export const isScaling = (action: ActionSpec): boolean => does(action, 'scales');
export const isRollback = (action: ActionSpec): boolean => settingsOf(action).version !== undefined;
const takesOutOfService = (action: ActionSpec) =>
  does(action, 'stops', 'restricts', 'hands-over') ||
  (settingsOf(action).replicas ?? settingsOf(action).warmReplicas) === 0;

/** Whether an action only buys time or clears the way, as a cordon or a pause does. */
const isHoldingAction = (action: ActionSpec) =>
  does(action, 'pages', 'reads', 'prepares') ||
  (does(action, 'restricts', 'hands-over') && !does(action, 'evicts')) ||
  lastingChangeOf(action)?.class === 'retention' ||
  action.name === 'workload.pause-rollout';

const actionsOf = ({ steps }: Plan) => steps.filter((step) => !isPreparationStep(step)).map(({ action }) => action);
const unique = (ids: readonly string[]) => [...new Set(ids)];

export function trialGoalOf(plan: Plan, scope: HealthScope, knowledge?: TrialKnowledge): TrialGoal {
  const { topology, nowMs } = scope;
  const { repairs, steadyMs = repairs?.steadyMs ?? 0, afterwards } = plan.verification;
  const actions = actionsOf(plan);
  const changedIds = unique([
    ...(repairs?.workloadIds ?? []),
    ...actions.flatMap((action) => workloadsChangedBy(action, topology)),
  ]);
  const runs = (id: string) => (topology.workloads.get(id)?.desired ?? 0) > 0;
  const signals = knowledge === undefined ? [] : symptomsOf(plan, changedIds, scope, knowledge);
  const common = { changedIds, before: topology, onsetMs: Math.min(nowMs, ...signals.map(({ sinceMs }) => sinceMs)) };
  if (signals.length === 0 && repairs === undefined && (knowledge === undefined || !isRemedy(plan) || plan.proposal)) {
    const isWell = (id: string) => healthOf(scope, { runningIds: [id], workingIds: [id] }).state === 'good';
    const wellIds =
      actions.some((action) => takesOutOfService(action) || isHoldingAction(action)) || isContainmentPlan(plan)
        ? []
        : changedIds.filter(isWell);
    return { ...common, isRepair: false, runningIds: wellIds, workingIds: wellIds, steadyMs };
  }
  const hurtIds = signals.flatMap(({ entity }) => servicesBehind(topology, entity));
  const instanceIds = actions.filter(({ name }) => bringsInstanceUp(name)).map(({ target }) => target.id);
  const wholeIds =
    repairs?.workloadIds ??
    actions
      .filter((action) => action.target.kind !== 'instance' && !isScaling(action) && !takesOutOfService(action))
      .flatMap((action) => workloadsChangedBy(action, topology));
  // A reader that its owner has scaled to zero says nothing about a repair, unless it is all that the plan is for.
  const isPatchOfIdle = repairs?.findingKeys.length === 0 && Object.keys(repairs.readyBefore ?? {}).length === 0;
  const expected = (id: string) => runs(id) || !(changedIds.some(runs) || isPatchOfIdle || repairs?.isDeferred);
  const runningIds = unique([...changedIds.filter(expected), ...hurtIds.filter(runs)]);
  return {
    ...common,
    isRepair: true,
    // The replicas themselves are judged, and a crash loop's signal outlasts it.
    signals: signals.filter((signal) => plan.verification.clears?.includes(signal.id) || !isInstanceState(signal)),
    conditionKeys: repairs?.findingKeys ?? [],
    instanceIds,
    runningIds,
    completeIds: wholeIds.filter(expected),
    workingIds: unique([...runningIds, ...hurtIds]),
    mayDrain: afterwards !== 'undo',
    steadyMs: Math.max(steadyMs, steadyMsOfRepair(plan, changedIds, scope)),
  };
}

const isInstanceState = ({ kind }: Signal) =>
  signalTraits[kind].instance !== undefined && signalTraits[kind].from === 'engine';

function workloadsChangedBy(action: ActionSpec, topology: Topology): readonly string[] {
  const readers = changesRevertedBy(action, topology.inventory).flatMap(({ affectedIds }) => affectedIds);
  return [...servicesBehind(topology, action.target), ...readers].filter((id) => topology.workloads.has(id));
}

/** Whether a plan is meant to end a fault that is there now. Work leaves a failing node in steps, of which only a drain is the last. */
function isRemedy(plan: Plan): boolean {
  const { kind, cause, prevents, proposal } = plan;
  if ((kind !== 'remediation' && kind !== 'proposal') || prevents || isContainmentPlan(plan)) return false;
  const actions = actionsOf(plan).filter((action) => !isHoldingAction(action));
  const isOfMachine = proposal === undefined && ['node', 'zone', 'site'].includes(cause.entity.kind);
  const isCure = ({ target }: ActionSpec) =>
    !isOfMachine || target.kind === 'node' || Object.hasOwn(plan.exits ?? {}, target.id);
  return cause.kind !== 'planned-restart' && actions.some(isCure);
}

/** The signals that a plan is for: those that its proposer named, the evidence of its cause, and the harm to the work. */
function symptomsOf(
  plan: Plan,
  changedIds: readonly string[],
  scope: HealthScope,
  knowledge: TrialKnowledge,
): Signal[] {
  const signalsOf = (ids: readonly string[] = []) =>
    ids.flatMap((id) => knowledge.signals.get(id) ?? knowledge.clearedSignals.get(id) ?? []);
  const named = signalsOf(plan.verification.clears);
  const context = scope.telemetry?.analysis.context;
  if (!context || !isRemedy(plan) || plan.verification.repairs?.isDeferred) return named;
  const { topology } = context;
  const actions = actionsOf(plan);
  const ofIncident = signalsOf(knowledge.incidents.get(plan.incidentId)?.signalIds);
  const isOn = (ids: readonly string[], { entity }: Signal) =>
    servicesBehind(topology, entity).some((id) => ids.includes(id));
  const isTarget = (entity: EntityRef) => actions.some(({ target }) => isSameEntity(target, entity));
  const isWhole = actions.some(({ target }) => target.kind !== 'instance');
  const queueIds = isWhole ? changedIds.flatMap((id) => queuesReadBy(topology, id)).map(({ id }) => id) : [];
  // An incident may hold the symptoms of a second fault, and an order may have joined one that it has no bearing on.
  const blamedIds = plan.proposal === undefined ? servicesBehind(topology, plan.cause.entity) : [];
  const reachedIds = [...withAllCallers(topology, [...changedIds, ...blamedIds])];
  const isUnlocated = plan.proposal === undefined && !ofIncident.some((signal) => isOn(reachedIds, signal));
  const isInReach = (signal: Signal) => isUnlocated || isOn(reachedIds, signal);
  const isOfPeer = ({ entity, kind }: Signal) => kind === 'hung' && !isWhole && !isTarget(entity);
  const isHarm = (signal: Signal) =>
    isServiceSymptom(context, signal) &&
    !isOfPeer(signal) &&
    (isWhole || !isBacklogSymptom(signal) || changedIds.some((id) => isService(context, id)));
  const harm = [
    ...ofIncident.filter(
      (signal) =>
        (isHarm(signal) && isInReach(signal)) || (isBacklogSymptom(signal) && queueIds.includes(signal.entity.id)),
    ),
    ...knowledge.signals
      .values()
      .filter((signal) => isOn(changedIds, signal) && !isBacklogSymptom(signal) && isHarm(signal)),
  ].filter(({ trust }) => trust !== 'pushed' || plan.trust === 'pushed');
  const evidence =
    plan.proposal !== undefined || actions.every(isScaling) ? [] : signalsOf(evidenceIdsOf(plan, knowledge));
  const isOwn = (signal: Signal) =>
    isTarget(signal.entity) || isSameEntity(signal.entity, plan.cause.entity) || (isWhole && isOn(changedIds, signal));
  // A node stays faulty after its work has left. Log text confirms only a plan that rests on it.
  const mustEnd = (signal: Signal) =>
    !['node', 'zone', 'site'].includes(signal.entity.kind) &&
    signal.kind !== 'changed' &&
    (signal.condition?.suspected || signal.trust === 'pushed'
      ? plan.trust === 'pushed' && signal.condition?.type === plan.cause.kind
      : showsFault(signal));
  return [...new Set([...named, ...harm, ...evidence.filter((signal) => isOwn(signal) && mustEnd(signal))])];
}

function evidenceIdsOf({ incidentId, cause }: Plan, { diagnoses }: TrialKnowledge): string[] {
  const ranked = diagnoses
    .get(incidentId)
    ?.causes.find(({ kind, entity }) => kind === cause.kind && isSameEntity(entity, cause.entity));
  return ranked?.evidenceFor.flatMap(({ signalId }) => signalId ?? []) ?? [];
}

/** A crash loop has ended once a process outlives its predecessors. What was stopped from outside gave no cause for doubt. */
function steadyMsOfRepair(plan: Plan, changedIds: readonly string[], { topology, nowMs }: HealthScope): number {
  const actions = actionsOf(plan);
  const wasKilled = ({ target }: ActionSpec) => plan.exits?.[target.id]?.kind === 'killed';
  if (
    changedIds.length === 0 ||
    externalCauses.has(plan.cause.kind) ||
    actions.every((action) => wasKilled(action) || isScaling(action))
  )
    return 0;
  // A mere start does not claim to end the crashes. The breaker counts those that follow.
  if (actions.every(({ target }) => Object.hasOwn(plan.exits ?? {}, target.id))) return steadyMsMin;
  const intervals = changedIds
    .flatMap((id) => topology.instancesOfWorkload.get(id) ?? [])
    .filter(({ id }) => actions.some(({ target }) => target.kind !== 'instance' || target.id === id))
    .map((instance) => 1.5 * crashIntervalMs(instance, nowMs));
  return Math.min(steadyMsMax, Math.max(steadyMsMin, ...intervals));
}
