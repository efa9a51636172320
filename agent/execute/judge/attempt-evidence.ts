import { bringsInstanceUp, settingsOf } from '../../../model/actions.ts';
import { lastingChangeOf } from '../../../model/changes/outstanding-change.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { memoizeWeakById } from '../../../model/collections/memoize.ts';
import { type Instance, type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, RepairExpectation } from '../../../model/plan.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { faultyDependencies } from '../../analyze/health/dependencies.ts';
import { healthOf } from '../../analyze/health/health.ts';
import type { HealthReading } from '../../analyze/health/reading.ts';
import { readInstance, readyShareMin } from '../../analyze/health/replicas.ts';
import type { HealthScope } from '../../analyze/health/scope.ts';
import { servicesBehind, withAllCallees, withAllCallers } from '../../analyze/services/service-graph.ts';
import { raisedSignals } from '../../analyze/signals/lifecycle.ts';
import { isTextSignal } from '../../analyze/signals/trust.ts';
import { entitiesRequiredBy } from '../../monitor/required-entities.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { Execution } from '../execution.ts';
import { isScaling } from '../plan-purpose.ts';
import type { AttemptGoal } from './attempt-goal.ts';
import type { AttemptKnowledge } from './attempt-symptoms.ts';
import type { AttemptWatch } from './watch.ts';

/* What an attempt's result depends on besides health: is the change still there, what did it break, and what else broke? */

/** Why a plan's change is not in place; null if it is, or if the inventory cannot say. */
export function whyNotInPlace({ plan, applied, wasProposed }: Execution, topology: Topology): Statement | null {
  const patchedId = plan.verification.repairs?.targetId;
  if (topology.inventory.patchTargets?.some(({ entity, isOverwritten }) => isOverwritten && entity.id === patchedId))
    return templated(phrase('the object no longer has the patched values'));
  const actions = applied.flatMap((index) => plan.steps[index]?.action ?? []);
  const spec = [...new Map(actions.map((action) => [action.target.id, action])).values()].find((action) => {
    const workload = action.target.kind === 'workload' ? topology.workloads.get(action.target.id) : undefined;
    // An autoscaler sets the count, and a reconciler may give the same release another name.
    if (workload === undefined || wasProposed || (isScaling(action) && (workload.autoscaler || workload.serverless)))
      return false;
    const { version = workload.version } = settingsOf(action);
    return (
      version !== workload.version ||
      lastingChangeOf(action)?.isInForce?.(workload.id, topology, action.params) === false
    );
  });
  return spec === undefined
    ? null
    : templated(phrase('the change is not in place: {0}'), statement('action', { spec }));
}

/** The instances that a plan has restarted, replaced or added. A replacement may have another id. */
export function startedInstances(
  { steps }: Plan,
  { before, completeIds = [] }: AttemptGoal,
  topology: Topology,
): Instance[] {
  const membersOf = (workloadId = '') => topology.instancesOfWorkload.get(workloadId) ?? [];
  const addedTo = (workloadId?: string) => membersOf(workloadId).filter(({ id }) => !before.instances.has(id));
  const ofSteps = steps.flatMap(({ action }) => {
    const { kind, id } = action.target;
    if (bringsInstanceUp(action.name))
      return topology.instances.get(id) ?? addedTo(before.instances.get(id)?.workloadId);
    if (kind !== 'workload') return [];
    return isScaling(action) ? addedTo(id) : membersOf(id);
  });
  return [...new Set([...ofSteps, ...completeIds.flatMap((id) => membersOf(id))])];
}

/** With the usual back-off this takes over a minute, so a program may crash while its dependencies start. */
const restartsMax = 4;
/** A loop from before the change has backed off already. Its first exit may still be that of an older run. */
const restartsInLoopMax = 2;

/** An instance that keeps crashing with the change. */
export function readCrashes(
  { verification }: Plan,
  { before }: AttemptGoal,
  started: readonly Instance[],
  scope: HealthScope,
): HealthReading[] {
  const { workloads } = scope.topology;
  return started.flatMap((instance): HealthReading[] => {
    const { id, workloadId, version, restarts } = instance;
    const old = before.instances.get(id);
    const oldVersion = verification.repairs?.replacedVersions[workloadId] ?? old?.version;
    // Not by generation, which on Docker changes with every restart.
    const isSame = old !== undefined && oldVersion === version && restarts >= old.restarts;
    const count = restarts - (isSame ? old.restarts : 0);
    if (
      restarts < restartsMax ||
      count < (isSame && !isInstanceReady(old) ? restartsInLoopMax : restartsMax) ||
      readInstance(scope, instance).state === 'good' ||
      version !== workloads.get(workloadId)?.version
    )
      return [];
    const why = templated(phrase('{0} has restarted {1} times since the change'), id, count);
    return [{ state: 'bad', of: 'replicas', why, isFinal: true }];
  });
}

/** What a patch may have broken: a certain finding on a workload that it restarted, a new one on its object, or lost replicas. */
export function readSideEffects(expected: RepairExpectation, { inventory, workloads }: Topology): HealthReading[] {
  const lost = Object.entries(expected.readyBefore ?? {}).flatMap(([workload, wanted]): HealthReading[] => {
    // The patch itself may have lowered the desired count, as that of a DaemonSet.
    const desired = workloads.get(workload)?.desired ?? 0;
    const why = statement('awaits-replicas', { workload, ready: desired, desired: wanted });
    return desired < readyShareMin * wanted ? [{ state: 'bad', of: 'existence', why }] : [];
  });
  return [...readNewFindings(expected, inventory), ...lost];
}

function readNewFindings(
  { targetId, knownKeys, findingKeys, replacedVersions }: RepairExpectation,
  { conditions = [] }: Inventory,
): HealthReading[] {
  // The instances of a faulty workload may pass through other findings while they are replaced.
  const wasWell = knownKeys.length === 0 || Object.keys(replacedVersions).length === 0;
  return conditions.flatMap(({ key, entity: { id }, suspected, advisory, summary }): HealthReading[] => {
    const isNew = wasWell && !knownKeys.includes(key);
    if (
      advisory ||
      findingKeys.includes(key) ||
      !(Object.hasOwn(replacedVersions, id) ? !suspected : isNew && id === targetId)
    )
      return [];
    const why = templated(isNew ? phrase('reported since the patch: {0}') : phrase('still reported: {0}'), summary);
    return [{ state: 'bad', of: 'symptom', why, isFinal: isNew }];
  });
}

/** Whether an engine has reported a plan's fault anew since that time, on a workload that the plan changed. */
export function hasFaultReturned(
  { signals = [], changedIds }: AttemptGoal,
  { telemetry }: HealthScope,
  sinceMs: number,
): boolean {
  return signals.some(({ id, entity, condition, trust }) => {
    const track = telemetry?.analysis.tracks.get(id);
    const isCertain = condition !== undefined && !condition.suspected && trust === undefined;
    return isCertain && changedIds.includes(entity.id) && track?.signal != null && track.firstFoundMs > sinceMs;
  });
}

/** A fault of a dependency that the plan was not for. Only trusted evidence counts, so a forger cannot keep a bad change. */
export function secondFaultOf({ cause }: Plan, goal: AttemptGoal, scope: HealthScope): Statement | null {
  const topology = scope.telemetry?.analysis.context?.topology ?? scope.topology;
  const { changedIds, workingIds = [], before, onsetMs = scope.nowMs } = goal;
  const explained = withAllCallers(topology, [...changedIds, ...servicesBehind(topology, cause.entity)]);
  const measure = (id: string) => {
    if (explained.has(id)) return null;
    // What was down while the service worked is not what it needs.
    const hadReplicas = before.instancesOfWorkload.get(id)?.some((member) => goal.isRepair || isInstanceReady(member));
    const { readings } = healthOf(scope, { runningIds: hadReplicas ? [id] : [], workingIds: [id], onsetMs });
    // Missing work or samples show no fault of a dependency, but an exporter that gets no answer from it does.
    const fault = readings.find(({ state, why }) => state === 'bad' || why.code === 'exporter-unanswered');
    return fault?.why ?? null;
  };
  const why =
    workingIds.map(measure).find((found) => found !== null) ??
    faultyDependencies(topology, [...changedIds, ...workingIds], { measure })[0]?.measured;
  return why ? hiddenBy(why) : null;
}

export const hiddenBy = (fault: Statement): Statement =>
  templated(phrase('a second fault hides the result, so the change is kept: {0}'), fault);

/** An instance that was down this long before a fault began is not waiting for its turn. */
const oneOutageMs = 5 * minuteMs;

/** The keys of an instance and of those that it needs. Every plan that is being verified asks this about every fault. */
const withNeededInstances = memoizeWeakById((topology: Topology, id) =>
  [`instance/${id}`, ...entitiesRequiredBy(topology, { kind: 'instance', id })].filter((key) =>
    key.startsWith('instance/'),
  ),
);

/**
 * The instances that are still down and await their turn, while a plan brings back others for the same work. They are `peers` if
 * they are only further replicas without data, so that the plan's own can work without them. Null if there are none.
 */
export function othersDownOf(
  plan: Plan,
  { instanceIds = [], changedIds, onsetMs = 0 }: AttemptGoal,
  topology: Topology,
  knowledge?: AttemptKnowledge,
): 'peers' | 'needed' | null {
  if (knowledge === undefined || instanceIds.length === 0 || plan.proposal !== undefined) return null;
  // A restart of what was up brings nothing back, so only the work can show that it helped.
  if (instanceIds.every((id) => plan.blastRadius.healthyInstances.includes(id))) return null;
  const related = withAllCallees(topology, [...withAllCallers(topology, changedIds)]);
  const ownIds = knowledge.incidents.get(plan.incidentId)?.signalIds ?? [];
  const withNeeds = (id: string) => withNeededInstances(topology, id);
  const needed = new Set(instanceIds.flatMap(withNeeds));
  const down = knowledge.signals.values().filter(({ id, kind, entity, trust, sinceMs }) => {
    if (signalTraits[kind].instance !== 'down' || trust !== undefined || instanceIds.includes(entity.id)) return false;
    if (sinceMs < onsetMs - oneOutageMs) return false;
    return (
      ownIds.includes(id) ||
      servicesBehind(topology, entity).some((workloadId) => related.has(workloadId)) ||
      withNeeds(entity.id).some((key) => needed.has(key))
    );
  });
  const isPeer = ({ entity }: Signal) =>
    !topology.groupsOfInstance.get(entity.id)?.length &&
    servicesBehind(topology, entity).some(
      (id) => changedIds.includes(id) && !workloadHoldsData(topology.workloads.get(id)),
    );
  let found: 'peers' | null = null;
  for (const signal of down) {
    if (!isPeer(signal)) return 'needed';
    found = 'peers';
  }
  return found;
}

/** The started instances that have exited. A restart policy can bring one back between two readings, which only its count shows. */
export function readExits(
  { steps }: Plan,
  { before }: AttemptGoal,
  started: readonly Instance[],
  wereReady: AttemptWatch['restarts'],
): HealthReading[] {
  const exited = started.filter(({ id, state, restarts, startedAtMs, exits }) => {
    const count = wereReady.get(id);
    if (count !== undefined) return restarts > count || state === 'stopped' || state === 'crash-looping';
    const hasRun = startedAtMs !== null && startedAtMs !== before.instances.get(id)?.startedAtMs;
    return state === 'stopped' && hasRun && (exits.at(-1)?.atMs ?? 0) > startedAtMs;
  });
  // One exit is too little to undo a rollback or a scale-out.
  const isFinal = steps.every(({ undo }) => undo === null);
  return exited.map(({ id }) => ({
    state: 'bad',
    of: 'replicas',
    why: templated(
      wereReady.has(id) ? phrase('{0} was ready, but then exited') : phrase('{0} started, but then exited'),
      id,
    ),
    isFinal,
  }));
}

/** Errors that began after a plan did, in what it serves. Log text only casts doubt. */
export function readNewErrors({ changedIds, fixedAtMs }: AttemptGoal, { telemetry }: HealthScope): HealthReading[] {
  const context = telemetry?.analysis.context;
  if (!telemetry || !context) return [];
  const servedIds = withAllCallers(context.topology, changedIds);
  return raisedSignals(telemetry.analysis.tracks)
    .filter(({ kind, condition }) => kind === 'counter-started' || condition?.type === 'errors-logged')
    .filter(({ entity, sinceMs }) => sinceMs > fixedAtMs && servedIds.has(entity.id))
    .map((signal) => ({ state: isTextSignal(signal) ? 'unknown' : 'bad', of: 'symptom', why: signal.explanation }));
}
